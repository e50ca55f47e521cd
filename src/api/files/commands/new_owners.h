/* new_owners.h - see new_owners.c. */
#ifndef ST_NEW_OWNERS_H
#define ST_NEW_OWNERS_H

#include "api/files/list/worktree.h"

/* Both need the lock. `path` is below the top. It is linked/memory/OWNER for an answer, which sets *is_answer. */
int st_new_owner_answer(strata *s, const char *path, bool agrees, bool *is_answer);
int st_new_owners_agree_to_all(strata *s);

#endif
