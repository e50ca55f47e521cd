/* idle_advice.h - what an agent can do when no task is ready. */
#ifndef ST_OUTPUT_IDLE_ADVICE_H
#define ST_OUTPUT_IDLE_ADVICE_H

#include "actions/output/summaries/prime.h"

struct out_advice {
    char text[640];
};

/* Offers the handle's agent a review, or else the task of a silent agent. "": there is neither.
 * Only the channels of the query count, and nothing that is paused. */
struct out_advice out_idle_advice(strata *s, const strata_task_query *query,
                                  enum out_interface interface);

/* For an agent that works on a task: once, a review that blocks all other work. Usually "". */
struct out_advice out_blocking_review(strata *s, enum out_interface interface);

#endif
