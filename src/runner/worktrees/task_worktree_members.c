/* task_worktree_members.c - a task's worktree with several repositories; see task_worktree.h. */
#include "runner/worktrees/task_worktree.h"

#include "base/util/text_scan.h"

bool task_tree_members(const struct own_tree *t, struct st_members *members)
{
    return st_members_of_worktree(t->path.text, members);
}

struct st_git *task_member_git(struct own_tree *t, const struct st_member *m)
{
    return m != NULL ? tree_git_in(&t->caller, st_path_in(t->path.text, "%s", m->name).text)
                     : task_git(t);
}

bool task_tree_align(struct own_tree *t, enum st_leading leading)
{
    return tree_align_members(&t->caller, t->trees->root, t->path.text, leading);
}

bool task_tree_has_no_left_work(struct own_tree *t)
{
    return st_composed_refuse_left_work(task_git(t)) == ST_OK || tree_git_failed(&t->caller);
}

void task_tree_name_members(struct own_tree *t, struct st_buf *advice)
{
    struct st_members members;
    if (!task_tree_members(t, &members))
        return;

    st_buf_add_text(advice, "Each of these folders is a Git repository of its own:");
    ST_EACH_MEMBER (m, &members)
        st_buf_printf(advice, " %s/", m->name);
    st_buf_printf(
        advice,
        ". Run Git in them as in `git -C %s status`, and use `cd` only if that is denied. "
        "Your changes land in all of them together, and a change outside them cannot land.\n\n",
        members.list[0].name);
}
