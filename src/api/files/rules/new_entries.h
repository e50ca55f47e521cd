/* new_entries.h - see new_entries.c. */
#ifndef ST_NEW_ENTRIES_H
#define ST_NEW_ENTRIES_H

#include "api/files/list/worktree.h"

/* Adds a copy of the entry to the list. NULL: the list is full, or the file is erased; see the error. */
struct st_file_entry *st_files_add(strata *s, const struct st_file_entry *entry);

#endif
