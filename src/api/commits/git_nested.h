/* git_nested.h - finds work in the submodules and nested repositories of a task's worktree. No commit can hold it. */
#ifndef ST_GIT_NESTED_H
#define ST_GIT_NESTED_H

#include "base/git/git.h"

/* ST_CONFLICT, with the remedy in g->fault: one has edits, new files, or commits that its remotes lack. Ignored
 * repositories count too, but not caches, nor what the setup did. `g` must find its repository by itself. */
enum st_code st_git_refuse_nested_work(struct st_git *g, const char *tree);

#endif
