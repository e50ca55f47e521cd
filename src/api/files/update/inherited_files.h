/* inherited_files.h - what a further work tree of a repository takes from the main one. */
#ifndef ST_INHERITED_FILES_H
#define ST_INHERITED_FILES_H

#include "api/files/list/worktree.h"

/* For a work tree without a list of files. Takes the lock. */
int st_files_inherit(strata *s);

/* Fills an empty list with the entries that this would take from the main tree. */
void st_files_heritage(strata *s, struct st_file_list *out);

#endif
