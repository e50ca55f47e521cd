/*
 * exceptions.h - the files and folders that `--except` and `untrack` keep local.
 *
 * The store (rule_store.h) has a name on each line. A worktree copies them to its list whenever it takes its lock,
 * and so before it records anything. Older releases and backups know only that copy.
 *
 * A lost line must publish nothing. So `track` notes the name in <state>/views/ended-exceptions, and only then do
 * the other worktrees drop their copies. The main worktree puts each other missing line back.
 */
#ifndef ST_EXCEPTIONS_H
#define ST_EXCEPTIONS_H

#include "api/files/list/worktree.h"

/* These three need the lock. The first and the last may move the entries. */
int st_exceptions_follow(strata *s);
/* Makes an exception of this list count for the whole replica. */
[[nodiscard]] int st_exception_store(strata *s, struct st_file_entry *exception);
/* Sets *is_ended if there was one with this name. */
[[nodiscard]] int st_exception_end(strata *s, const char *name, bool *is_ended);

/* Unless the list has this exception, adds it, and drops the entries that it covers. False: out of memory. */
bool st_exception_apply(struct st_file_list *list, const char *root, const char *name);
/* The same for all stored ones. */
bool st_exceptions_apply(strata *s, struct st_file_list *list);

/* st_repository_excepts(), but an exception for all of `folder` does not count. */
bool st_repository_excepts_below(const char *root, const char *folder, const char *path);

#endif
