/*
 * commit_guard.h - keeps the repository of a folder that is shared as a whole from publishing what stays local.
 *
 * One hook refuses a commit. It is reference-transaction, because `--no-verify` skips pre-commit. Another refuses a
 * push, for the commits that are older than an exception, or that `git commit` has not made.
 */
#ifndef ST_COMMIT_GUARD_H
#define ST_COMMIT_GUARD_H

#include "frontends/cli/common/cli.h"

/* The names of `strata hook`. */
#define GUARD_COMMIT_HOOK "git-commit"
#define GUARD_PUSH_HOOK   "git-push"

/* Reads the hook's standard input, and returns its exit code. */
int commit_guard_run(struct cli *c, bool is_push);

#endif
