/* git_maintenance.h - Git's housekeeping, which Strata's fetches leave out to save a process each. */
#ifndef ST_GIT_MAINTENANCE_H
#define ST_GIT_MAINTENANCE_H

#include "base/git/git.h"

/* At most once an hour, lets Git pack the clone if Git finds that necessary. Git does that in the
 * background. <state>/sync/maintained keeps the time. A failure is not reported. */
void st_git_maintain_if_due(const char *git_dir, const char *state_dir);

#endif
