/*
 * worktree_conflicts.c - keeps the files of an open merge's conflicts across a set-up.
 *
 * Git cannot restore such a file, because its index has only the sides. And a later time would count as
 * the agent's decision (task_worktree_conflicts.c). So copies with the times wait in Git's directory of the tree.
 */
#include "runner/worktrees/worktree_setup.h"

#include <errno.h>

#define COPIES_DIR "strata-conflicts"

/* If `from` is missing, `to` is missing afterwards. */
static bool copy_exactly(const struct tree_preparation *p, const char *from, const char *to)
{
    st_tree_remove(to);
    if (!st_exists(from) && !st_is_link(from))
        return true;
    if (!st_directory_make_above(to, 0777))
        return tree_call_fail(p->caller, "cannot write %s: %s", to, strerror(errno));

    const char *const argv[] = {"cp", "-pP", "--", from, to, NULL};
    return tree_call(p->caller, p->tree, argv) == 0;
}

static struct st_pathname copy_of(const struct tree_preparation *p, size_t index)
{
    return st_path_in(st_git_own_file(p->tree, COPIES_DIR).text, "%zu", index);
}

bool tree_conflicts_save(const struct tree_preparation *p, struct st_buf *names)
{
    if (!st_exists(st_git_own_file(p->tree, "MERGE_HEAD").text))
        return true;
    if (!st_git_do(tree_git_in(p->caller, p->tree), "diff", "-z", "--name-only", "--diff-filter=U"))
        return false;

    /* A submodule is a folder, and only a set-up can check it out. */
    for (struct st_str rest = st_buf_str(&p->caller->out); rest.n > 0;) {
        struct st_str name = st_take_until(&rest, '\0');
        struct st_pathname file = st_path_in(p->tree, "%s", name.p);
        if (st_is_link(file.text) || !st_is_directory(file.text))
            st_buf_add(names, name.p, name.n + 1);
    }
    out_need_memory(!names->failed);

    size_t index = 0;
    for (struct st_str rest = st_buf_str(names); rest.n > 0; index++) {
        struct st_pathname file = st_path_in(p->tree, "%s", st_take_until(&rest, '\0').p);
        if (!copy_exactly(p, file.text, copy_of(p, index).text))
            return false;
    }
    return true;
}

bool tree_conflicts_restore(const struct tree_preparation *p, struct st_str names)
{
    for (size_t index = 0; names.n > 0; index++) {
        struct st_pathname file = st_path_in(p->tree, "%s", st_take_until(&names, '\0').p);
        if (!copy_exactly(p, copy_of(p, index).text, file.text))
            return false;
    }
    return true;
}
