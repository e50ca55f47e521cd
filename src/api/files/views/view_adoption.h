/* view_adoption.h - see view_adoption.c. */
#ifndef ST_VIEW_ADOPTION_H
#define ST_VIEW_ADOPTION_H

#include "api/files/list/worktree.h"

/* Keeps a copy of the entry's file, takes in its tasks or statuses, and writes its first version. */
[[nodiscard]] int st_view_adopt(strata *s, struct st_file_entry *e, strata_adoption *out);
/* Records any edit. Then removes the marker, or with `restore` writes the copy back. */
int st_view_give_back(strata *s, struct st_file_entry *e, bool restore);
/* For a queue that is a block: reports once that tasks stand outside of it. */
void st_view_note_outside(strata *s, const struct st_file_entry *e, struct st_str text);

#endif
