/* old_local_state.h - brings the local files of earlier releases into today's form, so that no reader knows another. */
#ifndef ST_OLD_LOCAL_STATE_H
#define ST_OLD_LOCAL_STATE_H

#include "base/os/file_io.h"

/* In the state directory, and in the user's: nothing old is left there. */
#define ST_MIGRATED_FILE "migrated"

/* After the first time, this costs two looks at a file, unless it `checks_again`, as it must after a restore.
 * It fails only if a kept worktree's state stays unreadable although it may be written. `run` would take that
 * worktree for an unfinished one, and create it afresh. */
enum st_code st_old_local_state_migrate(const char *state_dir, bool checks_again,
                                        struct st_fault *fault);

#endif
