/* fork_internal.h - shared by the files that repair a forked log (fork_repair.h). */
#ifndef ST_FORK_INTERNAL_H
#define ST_FORK_INTERNAL_H

#include "base/util/arena.h"
#include "engine/store/log/fork_repair.h"
#include "engine/store/log/log_internal.h"

/* One log of the local branch. Its records after `keep`, up to `end`, move to the new epoch. */
struct st_fork_cut {
    struct st_writer writer;
    uint64_t keep, end;
    uint64_t *to; /* of record keep + 1 + i: its new counter; 0: there is none */
};

struct st_fork {
    struct st_log *log;
    struct st_identity next; /* of the new epoch */
    struct st_fork_cut cuts[ST_FORK_LOGS_MAX];
    size_t count;
    uint64_t low, high; /* both branches may have used the numbers low + 1 to high */
    bool trying;        /* nothing is written */
    /* the new epoch's log */
    struct st_tail tail;
    struct st_vector context; /* of the tail, without the epoch itself */
    uint64_t records;         /* written again */
    struct st_buf names;      /* the new names in one record */
    struct st_arena lists;    /* its new vectors and dots */
    bool hidden;              /* a snapshot hides where the logs part, so they cannot be repaired */
};

enum st_code st_fork_no_memory(struct st_fork *m);
/* Puts the logs of the local branch into m->cuts, the earliest first. If there are none, nothing
 * needs a repair. `tail` is the end of the current log. */
enum st_code st_fork_find(struct st_fork *m, const char *published, uint64_t tail);
/* The writer of the new epoch. */
struct st_writer st_fork_writer(const struct st_fork *m);
/* Writes the new epoch's log; `trying` makes it a dry run. ST_CONFLICT: no repair is possible. */
[[nodiscard]] enum st_code st_fork_rewrite(struct st_fork *m, bool trying);

#endif
