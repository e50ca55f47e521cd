/*
 * commit_guard.h - keeps a repository that `share` has created, or a clone of one, from publishing what stays local.
 *
 * One hook refuses a commit. It is reference-transaction, because `--no-verify` skips pre-commit. Another refuses a
 * push, for the commits that are older than an exception, or that `git commit` has not made.
 *
 * COMMIT_GUARD_FILE in Git's common directory says "on" or "off". That is decided once. "off" is for a repository
 * of the user's own: if `share` has run there, the hooks guard only the exceptions.
 */
#ifndef ST_COMMIT_GUARD_H
#define ST_COMMIT_GUARD_H

#include "base/os/file_io.h"
#include "frontends/cli/common/cli.h"

#define COMMIT_GUARD_FILE "strata-guard"
/* The names of `strata hook`. */
#define GUARD_COMMIT_HOOK "git-commit"
#define GUARD_PUSH_HOOK   "git-push"

/* For these three, `mark` is the path of that file. */
bool commit_guard_is_on(const char *mark);
/* What is decided, or would be. A repository without commits tells nothing, so `if_empty` counts then. */
bool commit_guard_is_due(struct cli *c, const char *mark, bool if_empty);
/* False with errno. */
bool commit_guard_decide(const char *mark, bool is_on);

/* Reads the hook's standard input, and returns its exit code. */
int commit_guard_run(struct cli *c, bool is_push);
/* For a guarded repository whose hooks cannot run: makes Git leave out the files with the plainest such names. */
void commit_guard_ignore_credentials(struct cli *c);

#endif
