/* removal_review.h - see removal_review.c. */
#ifndef ST_REMOVAL_REVIEW_H
#define ST_REMOVAL_REVIEW_H

#include "api/files/list/worktree.h"

/* Under the lock. */

void st_removals_watch(strata *s, uint64_t interrupted_ms);

/* An operator has asked for what is removed under this lock, so it is not reported. */
void st_removals_are_ordered(strata *s);
/* Reports large removals, and closes the reports of repaired ones. False: try again later. */
bool st_removals_review(strata *s);

#endif
