/* task_worktree_nested.c - other repositories inside a task's tree; see task_worktree.h.
 *
 * Of such a repository, a commit has only the name of one commit. So its files do not land, and they
 * would be lost with the tree. */
#include "runner/worktrees/task_worktree.h"

#include "base/util/alloc.h"

#include <errno.h>

#define GITLINK_MODE "160000"
/* In Git's directory of the tree: where the submodules were when the agent started. */
#define SUBMODULES_FILE "strata-submodules"

static bool is_submodule(struct own_tree *t, const char *path)
{
    struct st_members members;
    const struct st_member *m =
        task_tree_members(t, &members) ? st_member_with_path(&members, path) : NULL;
    return st_git_do(task_member_git(t, m), "--literal-pathspecs", "submodule", "status", "--",
                     m != NULL ? path + strlen(m->name) + 1 : path);
}

static bool has_unpushed_commit(struct own_tree *t, const char *path)
{
    struct st_pathname dir = st_path_in(t->path.text, "%s", path);
    if (!st_exists(st_path_in(dir.text, ".git").text))
        return false;

    bool is_listed = st_git_do(tree_git_in(&t->caller, dir.text), "rev-list", "-1", "HEAD", "--not",
                               "--remotes");
    return !is_listed || t->caller.out.n > 0;
}

/* Leaves a line "COMMIT PATH" in t->caller.out for each submodule that is checked out. */
static bool list_submodules(struct own_tree *t)
{
    return st_exists(task_tree_file(t, "/.gitmodules").text) &&
           st_git_do(task_git(t), "submodule", "--quiet", "foreach",
                     "printf '%s %s\\n' \"$(git rev-parse HEAD)\" \"$sm_path\"");
}

void task_tree_follow_submodules(struct own_tree *t)
{
    /* Without a path, Git would also clone those that only the person's tree has checked out. */
    const char *update = "git -C \"$toplevel\" --literal-pathspecs submodule --quiet update "
                         "--checkout --recursive -- \"$sm_path\" || :";
    if (st_exists(task_tree_file(t, "/.gitmodules").text))
        (void)st_git_do(task_git(t), "submodule", "--quiet", "foreach", update);
}

bool task_tree_note_submodules(struct own_tree *t)
{
    return !list_submodules(t) ||
           st_git_own_file_write(t->path.text, SUBMODULES_FILE, st_buf_str(&t->caller.out)) ||
           tree_call_fail(&t->caller, "cannot write " SUBMODULES_FILE ": %s", strerror(errno));
}

void task_tree_unmoved_submodules(struct own_tree *t, json_t *paths)
{
    struct st_pathname noted = st_git_own_file(t->path.text, SUBMODULES_FILE);
    if (!st_exists(noted.text) || !list_submodules(t))
        return;

    for (char *rest = t->caller.out.p; rest != NULL;) {
        const char *line = strsep(&rest, "\n");
        const char *space = strchr(line, ' ');
        if (space != NULL && st_file_has_line(noted.text, line))
            (void)json_object_set_new_nocheck(paths, space + 1, json_true());
    }
}

bool task_tree_refuse_nested(struct own_tree *t, const char *path)
{
    return tree_call_fail(&t->caller,
                          "%s is a Git repository of its own, so its files would not land; remove "
                          "the .git in it, or add it to .gitignore",
                          path);
}

static bool check_link(struct own_tree *t, const char *path)
{
    if (!is_submodule(t, path))
        return tree_call_fail(&t->caller,
                              "%s is committed as a Git repository of its own, so its files would "
                              "not land; run `git rm --cached` on it, and remove the .git in it",
                              path);
    if (has_unpushed_commit(t, path))
        return tree_call_fail(&t->caller, "the submodule %s has a commit that its remote lacks",
                              path);
    return true;
}

bool task_tree_check_links(struct own_tree *t, struct st_str raw_diff)
{
    /* Further calls of Git replace the output that `raw_diff` may point into. */
    ST_AUTO(st_buf_release) struct st_buf diff = {.alloc = st_alloc_libc()};
    st_buf_add_str(&diff, raw_diff);
    out_need_memory(!diff.failed);

    /* An entry is ":OLD-MODE NEW-MODE ...", a NUL, the path and a NUL. */
    for (struct st_str rest = st_buf_str(&diff); rest.n > 0;) {
        struct st_str entry = st_take_until(&rest, '\0');
        const char *path = st_take_until(&rest, '\0').p;
        (void)st_take_until(&entry, ' ');
        if (st_take_text(&entry, GITLINK_MODE) && !check_link(t, path))
            return false;
    }
    return true;
}

bool task_tree_holds_no_repository(struct own_tree *t)
{
    if (!task_tree_has_no_left_work(t) || !st_git_do(task_git(t), "ls-files", "--stage", "-z"))
        return false;

    ST_AUTO(st_buf_release) struct st_buf entries = {.alloc = st_alloc_libc()};
    st_buf_add_str(&entries, st_buf_str(&t->caller.out));
    out_need_memory(!entries.failed);

    /* An entry is "MODE OBJECT STAGE", a tab and the path. */
    for (struct st_str rest = st_buf_str(&entries); rest.n > 0;) {
        struct st_str entry = st_take_until(&rest, '\0');
        struct st_str mode = st_take_until(&entry, '\t');
        if (!st_take_text(&mode, GITLINK_MODE))
            continue;

        bool is_filled = st_exists(st_path_in(t->path.text, "%s/.git", entry.p).text);
        if (is_filled && !check_link(t, entry.p))
            return false;
    }
    return true;
}
