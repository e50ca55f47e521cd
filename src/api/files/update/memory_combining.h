/* memory_combining.h - see memory_combining.c. */
#ifndef ST_MEMORY_COMBINING_H
#define ST_MEMORY_COMBINING_H

#include "api/files/list/worktree.h"

struct st_combining {
    strata *s;
    const char *name;         /* of the shared folder, below the top */
    const char *earlier_name; /* a shared folder that the local one has just left; may be NULL */
    const char *local;        /* the absolute path of the other folder, in projects/ */
    bool is_one_way;          /* the shared folder is about to be removed, so it gets no notes */
    struct st_str earlier;    /* the `sums` of the last call for these folders */
    struct st_buf
        *sums; /* gets a line for each file that both have now, and for each line of the index */
    bool was_apart;   /* the shared folder may never have had the earlier texts */
    bool has_renamed; /* private */
};

/* Appends the `sums` of one file. `path` is its shared one. */
void st_memory_add_sums(const char *path, struct st_str text, struct st_buf *out);
/* Needs the lock. */
[[nodiscard]] int st_memory_combine(struct st_combining *m);

#endif
