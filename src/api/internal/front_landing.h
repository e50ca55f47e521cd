/* front_landing.h - what `reopen --fresh` and `undo` record for the runner. */
#ifndef ST_FRONT_LANDING_H
#define ST_FRONT_LANDING_H

/* A flag of strata_task_update(), for a reopening. The task forgets its work, and gets ST_FRESH. */
#define ST_UPDATE_FRESH (1U << 19)
/* Each write of this attribute outdates the task's worktrees on all machines. */
#define ST_FRESH "fresh"

/* With a commit behind it, an attribute of ST_LANDING_ENTITY: Strata has made this revert for an operator.
 * The value is a link to its task. */
#define ST_OWN_REVERT "revert "

/* Refuses a `commit` of strata_task_end that Git does not know, and records nothing. */
int st_task_check_revision(strata *s, const char *revision);

#endif
