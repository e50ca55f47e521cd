/*
 * fork_internal.h - shared by the files that mend a forked log (fork_repair.h):
 *   fork_repair.c           the steps, and going on after a death
 *   fork_find.c      whether there is a fork, and which logs belong to it
 *   fork_rewrite.c   its records as the beginning of a new epoch
 */
#ifndef ST_FORK_INTERNAL_H
#define ST_FORK_INTERNAL_H

#include "store/log/fork_repair.h"
#include "store/log/log_internal.h"

/* One log of the forked life: its records after `keep`, up to `end`, move. */
struct st_fork_cut {
    struct st_writer writer;
    uint64_t keep, end;
    uint64_t *to; /* of record keep + 1 + i: its new counter; 0: there is none */
};

struct st_fork {
    struct st_log *log;
    struct st_identity next; /* of the new epoch */
    struct st_fork_cut cuts[ST_MEND_LOGS_MAX];
    size_t count;
    uint64_t low, high; /* numbers above, up to: both lives may have given them */
    bool trying;        /* nothing is written */
    /* the new epoch's log */
    int fd;
    struct st_tail tail;
    struct st_vector context; /* of the tail, without the epoch itself */
    uint64_t records;         /* written again */
    struct st_buf out;        /* behind what is in the file */
    struct st_record_scratch scratch;
    struct st_buf names;
    struct st_vector *vectors; /* "seen" of the operations of one record */
    size_t vector_count;
    struct st_dot *dots; /* "at" of them */
};

enum st_code st_fork_no_memory(struct st_fork *m);
/* Leaves the logs of the forked life in m->cuts, the earliest first; none: there is nothing to
 * mend. `tail`: the end of the current log. */
enum st_code st_fork_find(struct st_fork *m, const char *published, uint64_t tail);
/* Who writes the new epoch. */
struct st_writer st_fork_writer(const struct st_fork *m);
/* Writes the new epoch's log; trying: only as if. ST_CONFLICT: it cannot be mended. */
enum st_code st_fork_rewrite(struct st_fork *m, bool trying);

#endif
