/*
 * undo_duplicates.h - tasks that have made the same change.
 *
 * If the target has a task's change already, the task is done without a commit of its own there. Its
 * change may then be another task's too, and the revert of either takes off both.
 */
#ifndef ST_UNDO_TWINS_H
#define ST_UNDO_TWINS_H

#include "api/landing/undo_survey.h"

/* Outside a read. Adds the twins of the tasks that are taken off to the sharers. */
int st_undo_find_twins(strata *s, struct st_git *git, struct st_undo_survey *survey);

#endif
