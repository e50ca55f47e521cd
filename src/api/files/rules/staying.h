/*
 * staying.h - names the files that stay local because of a rule that the user has not written.
 *
 * The scan that finds such a name gives one notice, and adds the path and a NUL to <home>/named-local. Nobody may
 * see the notices of a service, so `status` names these paths too, until they are shared or excepted.
 */
#ifndef ST_STAYING_H
#define ST_STAYING_H

#include "api/files/rules/candidates.h"

/* Whether the user may be surprised that this candidate is skipped. */
bool st_staying_may_surprise(strata *s, const struct st_path_candidate *c);
/* Under the lock: tells of those among such candidates that are new. */
void st_staying_tell(strata *s, const struct st_path_candidates *skipped);

#endif
