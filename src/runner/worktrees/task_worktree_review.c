/*
 * task_worktree_review.c - keeps a reviewer's edits out of a task's work; see task_worktree.h.
 *
 * A reviewer works in the task's tree, and may leave probes and notes there. It may also be killed. So a
 * file notes the commit that it was given, and the next attempt goes back to that.
 */
#include "runner/worktrees/task_worktree.h"

#include "base/util/text_scan.h"

#include <stdlib.h>

bool task_tree_note_review(struct own_tree *t)
{
    struct st_pathname note = task_tree_file(t, TREE_REVIEWED);
    if (st_exists(note.text))
        return true;
    if (!st_git_do(task_git(t), "rev-parse", "HEAD"))
        return false;

    /* Without the note, as on a full disk, the review still works. */
    (void)st_file_write(note.text, ST_FILE_APPEND, st_buf_str(&t->caller.out));
    return true;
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
    struct st_pathname note = task_tree_file(t, TREE_REVIEWED);
    char *reviewed = st_file_read(note.text, ST_TREE_BASES_SIZE_MAX, NULL);
    if (reviewed == NULL)
        return true;

    reviewed[strcspn(reviewed, "\n")] = '\0';
    bool is_undone = !task_tree_is_ready(t) || !st_object_id_valid(reviewed) ||
                     is_as_reviewed(t, reviewed) || put_aside(t, reviewed, advice);
    free(reviewed);

    if (is_undone)
        (void)st_file_remove(note.text);
    return is_undone;
}
