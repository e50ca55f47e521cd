/* home_leaks.h - see home_leaks.c. */
#ifndef ST_HOME_LEAKS_H
#define ST_HOME_LEAKS_H

#include "api/files/list/worktree.h"

/* The part of a client's home that keeps a path local. An unlisted path counts as shared here. */
enum st_home_part st_named_home_part(strata *s, const char *path);
/* Whether a directory has taken the file, although it is in such a part. */
bool st_entry_is_of_client(strata *s, const struct st_file_entry *e);

#endif
