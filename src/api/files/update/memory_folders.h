/* memory_folders.h - see memory_folders.c. */
#ifndef ST_MEMORY_FOLDERS_H
#define ST_MEMORY_FOLDERS_H

#include "api/files/list/worktree.h"

/* Whether a request waits, or a mirror may differ. Reads no note, and needs no lock. */
bool st_memory_folders_are_due(strata *s);
/* Does that work, under the lock. If one folder fails, it continues with the others. */
int st_memory_folders_follow(strata *s);
/* Gives the mirrors what was written under the lock, before it is released. A failure is a notice. */
void st_memory_mirrors_refresh(strata *s);

#endif
