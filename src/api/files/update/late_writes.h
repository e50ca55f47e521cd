/* late_writes.h - see late_writes.c. */
#ifndef ST_LATE_WRITES_H
#define ST_LATE_WRITES_H

#include "api/files/list/worktree.h"

/* Records what programs have written to such files, or puts it aside. Needs the lock. */
void st_late_writes_record(strata *s);

#endif
