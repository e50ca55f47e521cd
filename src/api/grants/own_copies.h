/*
 * own_copies.h - the shared files that a linked worktree does not follow.
 *
 * Its committed files and its new ones travel by commit, and it inherits the others only once (inherited_files.c).
 * So no grant can carry them. Code is left out here, because nobody expects it to travel otherwise.
 * In the main worktree, these functions visit nothing.
 */
#ifndef ST_OWN_COPIES_H
#define ST_OWN_COPIES_H

#include "api/handle/handle.h"

typedef void st_own_copy_visit(void *arg, const char *path, const char *reason);

/* Visits those that are missing here, or differ from the shared text. */
void st_own_copies_each_differing(strata *s, st_own_copy_visit *visit, void *arg);
/* Visits those that have been written here since that time, and are not staged. Runs Git. */
void st_own_copies_each_changed(strata *s, uint64_t since_ms, st_own_copy_visit *visit, void *arg);

#endif
