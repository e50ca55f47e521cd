/* shared_files.h - the answers that cover the files of all replicas. Each needs an open workspace, and an `int`
 * is the exit code. */
#ifndef ST_CLI_SHARED_FILES_H
#define ST_CLI_SHARED_FILES_H

#include "frontends/cli/common/cli.h"

/* `track --shared` */
int shared_files_list(struct cli *c);
/* Names the shared files that this worktree does not track, if there are any. */
void shared_files_note_untracked(struct cli *c, strata *s);
/* An ephemeral clone vanishes after its sync. So this names the files that it has made or deleted in the folder
 * of the shared ones, and does not track. */
void shared_files_warn_left_behind(struct cli *c);

/* `log FILE --patch`. `given` NULL: all files. */
int shared_files_versions(struct cli *c, const char *given, uint64_t since_ms);
/* `diff FILE ... --since T` */
int shared_files_diff(struct cli *c, uint64_t since_ms, bool only_sizes);
/* A view has no versions. If this is one, fails with the command that shows its changes. */
int shared_files_refuse_view(struct cli *c, const char *given);

#endif
