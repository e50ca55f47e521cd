/* locking.h - see locking.c. */
#ifndef ST_LOCKING_H
#define ST_LOCKING_H

#include "api/files/list/worktree.h"

/* Takes the lock, loads the list, and recovers from an interrupted write. After STRATA_OK, call
 * st_files_end(): it saves the list, unlocks, and returns `code` or its own error. If something was
 * recorded, a temporary failure becomes STRATA_OUTCOME_UNKNOWN. */
int st_files_begin(strata *s);
[[nodiscard]] int st_files_end(strata *s, int code);
/* As st_files_begin(), but it waits as long as the lock goes from one process to the next. */
int st_files_begin_in_turn(strata *s);
/* As st_files_begin(), for an update: it waits only for ST_FILES_WAIT_MS. */
int st_files_begin_update(strata *s);

#endif
