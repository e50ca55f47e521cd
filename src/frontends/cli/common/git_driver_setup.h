/* git_driver_setup.h - telling Git to merge files with `strata merge-driver`, and undoing that. */
#ifndef ST_GIT_DRIVER_SETUP_H
#define ST_GIT_DRIVER_SETUP_H

#include "frontends/cli/common/cli.h"

/* Whether git_driver_add() could be done. An exit status. */
int git_driver_check(struct cli *c);
/* For files of the patterns in c->repeated. Doing it again is harmless. */
[[nodiscard]] int git_driver_add(struct cli *c);
/* For the files that are tracked in the workspace, which is open. */
int git_driver_tracked(struct cli *c);
/* The same in an ephemeral clone, which has staged them already. A failure is only a warning. */
void git_driver_for_job(struct cli *c);
/* A new job in a reused folder shares no files yet, so the last job's driver must not merge them. */
[[nodiscard]] int git_driver_end_earlier_job(struct cli *c);
/* For the files that agents append to, and those that Strata writes, unless they have a driver. Then
 * two branches that add lines to one of them do not conflict. `common`: the repository's directory. */
bool git_driver_for_landing(struct cli *c, const char *common);
/* Both files are byte for byte as they were before. *removed: there was something. */
[[nodiscard]] int git_driver_remove(struct cli *c, bool *removed);
/* What a person has to do about the driver's entry, or NULL. */
const char *git_driver_advice(struct cli *c);
/* Whether Git merges all files of the worktree with Strata. */
bool git_driver_has_folder(struct cli *c);

#endif
