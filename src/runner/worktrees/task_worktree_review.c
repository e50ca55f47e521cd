/*
 * task_worktree_review.c - keeps a reviewer's edits out of a task's work; see task_worktree.h.
 *
 * A reviewer works in the task's tree, and may leave probes and notes there. It may also be killed. So the
 * state has the commit that it was given, and the next attempt goes back to that.
 */
#include "runner/worktrees/task_worktree.h"

#include "base/util/text_scan.h"

bool task_tree_note_review(struct own_tree *t)
{
    if (task_tree_has(t, ST_TREE_REVIEWED))
        return true;
    return st_git_do(task_git(t), "rev-parse", "HEAD") &&
           task_tree_set(t, ST_TREE_REVIEWED, st_buf_str(&t->caller.out));
}

static bool is_as_reviewed(struct own_tree *t, const char *reviewed)
{
    char head[ST_OBJECT_ID_SIZE];
    return task_tree_is_clean(t) && st_git_resolve(task_git(t), "HEAD", head) &&
           strcmp(head, reviewed) == 0;
}

static bool put_aside(struct own_tree *t, const char *reviewed, struct st_buf *advice)
{
    char commit[ST_OBJECT_ID_SIZE];
    const char *message = host_format(t->h, "Left by the review of task %s", t->task);
    const char *branch = task_tree_keep_on_branch(t, message, commit);
    if (branch == NULL)
        return false;

    const char *text = host_format(
        t->h, "the review of task %s has left edits, which are on the branch %s", t->task, branch);
    if (!task_tree_name_place(t, text))
        return tree_call_fail(&t->caller, "cannot note where the edits of the review are");

    st_buf_printf(advice,
                  "The reviewer's edits are not part of the work. They are on the branch %s.\n",
                  branch);

    /* A reset removes only files that the index has. */
    return st_git_do(task_git(t), "read-tree", "--reset", commit) &&
           st_git_do(task_git(t), "reset", "--quiet", "--hard", reviewed);
}

bool task_tree_undo_review(struct own_tree *t, struct st_buf *advice)
{
    ST_AUTO(st_tree_state_release) struct st_tree_state state = {0};
    if (!task_tree_read_state(t, &state))
        return false;
    if (!state.parts[ST_TREE_REVIEWED].is_set)
        return true;

    const char *line = st_tree_state_text(&state, ST_TREE_REVIEWED).p;
    const char *reviewed = host_format(t->h, "%.*s", (int)strcspn(line, "\n"), line);
    bool is_undone = !task_tree_is_ready(t) || !st_object_id_valid(reviewed) ||
                     is_as_reviewed(t, reviewed) || put_aside(t, reviewed, advice);
    return is_undone && task_tree_unset(t, ST_TREE_REVIEWED);
}
