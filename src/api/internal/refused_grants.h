/* refused_grants.h - the locks and keys that this worktree was refused because of an outdated file. */
#ifndef ST_REFUSED_GRANTS_H
#define ST_REFUSED_GRANTS_H

#include "strata.h"

/* An operator answers by setting such an attribute of ST_GRANT_ANSWERS_ENTITY. "": that answer does not apply. */
struct st_refused_grant {
    const char *grant; /* "lock NAME" or "key KEY" */
    const char *path;
    const char *cause;  /* a word, such as "in-doubt" */
    const char *reason; /* continues a sentence about the file */
    const char *remedy;
    const char *go_on, *move, *dismiss;
    uint64_t since_ms;
};

/* Visits those whose cause lasts, and that an operator can answer. The visitor borrows each. */
void st_refused_grant_each(strata *s, void (*visit)(void *arg, const struct st_refused_grant *r),
                           void *arg);

#endif
