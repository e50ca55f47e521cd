/* removal_repair.h - see removal_repair.c. */
#ifndef ST_REMOVAL_REPAIR_H
#define ST_REMOVAL_REPAIR_H

#include "api/files/list/worktree.h"

/* Needs the lock. */
[[nodiscard]] int st_removals_close_repaired(strata *s);

#endif
