/* git_running.h - finds a Git command that is working on the files or the index of a worktree. */
#ifndef ST_GIT_RUNNING_H
#define ST_GIT_RUNNING_H

#include "base/pure/buffer.h"

struct st_running_git {
    const char *command; /* such as "pull". NULL: none is running */
    uint32_t process;
    uint64_t age_ms;
};

/* The youngest such command, apart from the ancestors of this process, which wait for it.
 * A Git of another user or in another container cannot be seen. */
struct st_running_git st_git_find_running(const char *root);
/* Whether the nearest such ancestor is a merge that keeps the branch's commits. */
bool st_git_is_making_merge_commit(void);

/* The name of that command, if these arguments, each with a NUL behind it, run one. Otherwise NULL. Pure. */
const char *st_git_command_on_files(struct st_str arguments);

#endif
