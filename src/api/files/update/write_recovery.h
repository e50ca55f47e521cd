/* write_recovery.h - see write_recovery.c. */
#ifndef ST_WRITE_RECOVERY_H
#define ST_WRITE_RECOVERY_H

#include "api/files/list/worktree.h"

/* Cleans up after a process that died while it replaced a file. Needs the lock. */
int st_files_recover(strata *s);

#endif
