/* composed_rule.h - a landing rule with several repositories; see api/commits/composed.h. */
#ifndef ST_COMPOSED_RULE_H
#define ST_COMPOSED_RULE_H

#include "base/os/file_io.h"
#include "strata.h"

/* The place of the workspace's composed repository, which need not exist. False: the user has no home. */
bool st_composed_place(const strata *s, struct st_pathname *root);
/* The same, but false unless tasks land there. */
bool st_composed_is_used(const strata *s, struct st_pathname *root);

/* False: no task is between the moves of its repositories' branches. */
bool st_composed_find_move(const strata *s, char task[STRATA_NAME_SIZE_MAX + 1]);
/* Only its landing finishes that move. So the task must stay in the merge queue, and keep its target. */
int st_composed_refuse_move(strata *s, const char *task);

/* Refuses a change after which the rules would ask for something that several repositories cannot do. */
int st_composed_check_change(strata *s, const strata_landing_change *change);
/* Checks the rules in the same way, and then sets the composed repository up, or takes it out of use. A worktree of
 * Strata leaves that to the user's folder. */
int st_composed_follow_rule(strata *s);

#endif
