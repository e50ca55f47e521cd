/* linked_worktree.h - see linked_worktree.c. */
#ifndef ST_LINKED_WORKTREE_H
#define ST_LINKED_WORKTREE_H

#include "api/files/list/worktree.h"

/* Whether this is the worktree of a task of `run`. */
bool st_files_is_tree_of_task(const strata *s);
/* Whether this is the scratch tree of a lander, and the main tree tracks the file. */
bool st_files_tracked_for_lander(strata *s, const char *path);
/* Whether this is the tree of a task of `run`, and the main tree tracks or has lent the file. If the tree follows such a
 * file, it has the lines of all authors, and is no part of the task's work. `main_list` is a cache, empty at first. */
bool st_files_is_lent_to_task(strata *s, struct st_file_list *main_list, const char *path);

/* An empty directory in a task's worktree. No commit can have it, and `git clean` removes it with the live files. */
#define ST_CLEAN_SENTINEL ".strata-live"
/* Then st_files_inherit() takes the live files anew. */
bool st_files_were_cleaned(const strata *s);

/* Whether this is a linked worktree without an edit of its own. */
bool st_files_only_mirror(const strata *s);
/* Whether this is a further worktree, and the main one tracks a directory above the file with `--all`. */
bool st_files_is_whole_in_main_tree(strata *s, const char *path);

bool st_files_is_linked_worktree(const strata *s);
/* The file in which a linked worktree notes its own edits. */
struct st_pathname st_files_own_edit_mark(const strata *s);
/* A check has to see exactly the commit, so Strata writes nothing into the tree of a lander. */
bool st_files_is_tree_of_lander(const strata *s);
/* Adds the entries of the main worktree's list "files" or "tracked". */
void st_files_load_main_list(strata *s, const char *name, struct st_file_list *out);
/* What a task's worktree has inherited. A file stays lent even if the main tree deletes it. */
struct st_pathname st_files_lent_list(const strata *s);

#endif
