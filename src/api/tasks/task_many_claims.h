/*
 * task_many_claims.h - lets `next` pass over very many claimed tasks without looking at their holders.
 *
 * A claimed task stays among the ready ones, and whether its holder lives costs a file or two to find
 * out. In a crowd, `next` does that only for the best few, unless it finds no other task. Any other
 * claim of a dead holder ends with its term, or when the service of a cluster notices.
 */
#ifndef ST_TASK_MANY_CLAIMS_H
#define ST_TASK_MANY_CLAIMS_H

#include "api/handle/handle.h"
#include "base/util/hash_map.h"
#include "engine/causal/task.h"

/* Up to this many claims are no crowd: looking at all their holders takes about a millisecond. */
#define ST_CROWD_MIN 128
/* So many of the best tasks of each channel and agent are never passed over. */
#define ST_CROWD_FRONT 8

struct st_crowd {
    struct st_buf names; /* each with its NUL */
    struct st_map tasks; /* empty: there is no crowd */
};

/* Reads which tasks the ledger counts as claimed. If that fails, there is no crowd. Not within a read. */
void st_crowd_read(strata *s, struct st_crowd *out);
bool st_crowd_has(const struct st_crowd *crowd, struct st_task_id id);
void st_crowd_release(struct st_crowd *crowd);

#endif
