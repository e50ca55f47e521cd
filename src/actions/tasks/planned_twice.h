/*
 * planned_twice.h - of two tasks that replicas have made of the same lines, without seeing each other's, one is built.
 *
 * The second task may arrive at any time, even with the answer to a claim. So whoever has claimed a task looks for
 * such pairs before the work begins, and puts one task of each on hold.
 */
#ifndef ST_PLANNED_TWICE_H
#define ST_PLANNED_TWICE_H

#include "strata.h"

/* Gets a sentence for each task that is put on hold. */
struct planned_twice_listener {
    void (*warn)(void *arg, const char *sentence);
    void *arg;
};

/* *is_set_aside: the claim is given back, and nobody may work on the task. Returns a code of strata.h, and ends all
 * loans of the handle. */
int planned_twice_check(strata *s, const strata_task_taken *taken,
                        struct planned_twice_listener listener, bool *is_set_aside);

#endif
