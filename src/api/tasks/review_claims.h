/* review_claims.h - what other files of the library need of the claims on reviews. */
#ifndef ST_REVIEW_CLAIMS_H
#define ST_REVIEW_CLAIMS_H

#include "api/tasks/tasks.h"

/* The agent that has claimed the review of a task, or "". Call it outside a read. */
void st_review_holder(strata *s, const char *id, char out[ST_AGENT_SIZE_MAX + 1]);
/* Ends the claim of any agent on a review. If that fails, the claim ends with its term. */
void st_review_end_claim(strata *s, const char *id);
/* Renews a review that the handle's agent holds. STRATA_TIMEOUT: it holds none. */
int st_review_resume(strata *s, const strata_task_query *q, uint64_t term_ms, uint64_t run,
                     strata_task_taken *out);
/* strata_review_blocking(), for the channels of a query, and as often as it is called. */
int st_review_find_blocking(strata *s, const strata_task_query *q, char id[STRATA_TASK_SIZE]);

#endif
