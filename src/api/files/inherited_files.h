/* inherited_files.h - what a further work tree of a repository takes from the main one. */
#ifndef ST_INHERITED_FILES_H
#define ST_INHERITED_FILES_H

#include "api/files/tracked/tracked.h"

/* For a work tree without a list of files. Takes the lock. */
int st_files_inherit(strata *s);
/* Whether this is the worktree of a task of `run`. */
bool st_files_is_tree_of_task(const strata *s);
/* Whether this is the scratch tree of a lander, and the main tree tracks the file. */
bool st_files_tracked_for_lander(strata *s, const char *path);
/* Whether this is the tree of a task of `run`, and the main tree tracks or has lent the file. If the tree follows such a
 * file, it has the lines of all authors, and is no part of the task's work. `main_list` is a cache, empty at first. */
bool st_files_is_lent_to_task(strata *s, struct st_file_list *main_list, const char *path);
/* Whether this is the worktree of a task, and the file is code. */
bool st_tracked_has_to_land(const struct st_tracked *t);
/* An empty directory in a task's worktree. No commit can have it, and `git clean` removes it with the live files. */
#define ST_CLEAN_SENTINEL ".strata-live"
/* Then st_files_inherit() takes the live files anew. */
bool st_files_were_cleaned(const strata *s);
/* Fills an empty list with the entries that this would take from the main tree. */
void st_files_heritage(strata *s, struct st_file_list *out);

/* Strata writes the lines of all authors into each tree's tracked files. So a further tree notes when it
 * first has an edit of its own. Until then, it only mirrors the others. A task's also notes each edited file. */
void st_files_note_own_edit(const struct st_tracked *t);
bool st_files_only_mirror(const strata *s);
/* Whether this is a further worktree, and the main one tracks a directory above the file with `--all`. */
bool st_files_is_whole_in_main_tree(strata *s, const char *path);

#endif
