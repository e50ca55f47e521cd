/* guard_settings.c - where Git must not publish what stays local, and what an operator has allowed. See front_git.h. */
#include "api/files/list/entry_state.h"
#include "api/files/list/linked_worktree.h"
#include "api/internal/front_git.h"

bool st_git_needs_guard(strata *s)
{
    if (st_exists(st_path_in(s->log.dir, ST_SHARE_FILE).text))
        return true;
    if (!st_files_find(s))
        return false;
    return st_path_is_in_whole_directory(s, "./") || st_files_is_whole_in_main_tree(s, "./");
}

void st_paths_allowed_in_commits(struct st_git *git, struct st_buf *out)
{
    (void)st_git_ask(git, out, "config", "-z", "--get-all", ST_GIT_ALLOWED_SETTING);
}

bool st_path_is_allowed_in_commits(struct st_str allowed, const char *path)
{
    while (allowed.n > 0)
        if (st_path_is_within(path, st_take_until(&allowed, '\0').p))
            return true;
    return false;
}
