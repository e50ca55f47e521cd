/*
 * own_copies.h - the shared files that a linked worktree does not follow.
 *
 * Its committed files and its new ones travel by commit, and it inherits the others only once (inherited_files.c).
 * So no grant can carry them. Code is left out here, because nobody expects it to travel otherwise.
 * In the main worktree, these functions visit nothing.
 */
#ifndef ST_OWN_COPIES_H
#define ST_OWN_COPIES_H

#include "api/files/rules/stuck_files.h"

#define ST_OWN_COPY_REASON "not shared in a linked worktree"

typedef void st_own_copy_visit(void *arg, const char *path, const char *reason);

/* Visits those that are missing here, or differ from the shared text. */
void st_own_copies_each_differing(strata *s, st_own_copy_visit *visit, void *arg);
/* Whether it is one of those, and HEAD lacks the shared text too. May run Git. */
bool st_own_copy_is_behind(strata *s, const char *path);
/* Visits those that have been written here since that time, and are not staged or else are `needed`. Each of
 * those paths ends with a NUL. Runs Git. */
void st_own_copies_each_changed(strata *s, uint64_t since_ms, struct st_str needed,
                                st_own_copy_visit *visit, void *arg);
/* Whether it is such a change, and the shared text has changed since. A linked worktree cannot report that its
 * commit has been merged, so this is the only sign. */
bool st_own_copy_is_merged(strata *s, const struct st_stuck_file *file);

#endif
