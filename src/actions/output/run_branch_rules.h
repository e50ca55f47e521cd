/* run_branch_rules.h - the targets that have the rule --from; see api/commits/git_run_branch.h. */
#ifndef ST_OUTPUT_NIGHT_RULES_H
#define ST_OUTPUT_NIGHT_RULES_H

#include "actions/output/json.h"

/* Sets *out to a new object. For each such target, it has "from", and the "channel" or the "task" whose rule
 * that is; both are "" for the workspace. Returns a code of strata.h. */
int out_night_rules(strata *s, json_t **out);

#endif
