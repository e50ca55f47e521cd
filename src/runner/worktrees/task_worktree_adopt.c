/*
 * task_worktree_adopt.c - puts a task's worktree on work that another machine has handed in; see task_worktree.h.
 *
 * Later attempts here rebase and squash that commit, so Git cannot tell that the worktree has its work.
 * Its state lists the adopted commits instead.
 */
#include "api/commits/git_target.h"
#include "api/internal/merge_queue.h"
#include "runner/worktrees/task_worktree.h"

#include "api/commits/change_record.h"
#include "api/internal/work_elsewhere.h"
#include "base/git/git_branch_names.h"
#include "base/util/text_scan.h"

bool task_tree_has_adopted(const struct own_tree *t, const char *commit)
{
    return task_tree_has_line(t, ST_TREE_ADOPTED, commit);
}

static bool is_at(struct own_tree *t, const char *commit)
{
    char head[ST_OBJECT_ID_SIZE];
    return st_git_resolve(task_git(t), "HEAD", head) && strcmp(head, commit) == 0 &&
           task_tree_is_committed(t);
}

bool task_tree_suits_review(struct own_tree *t, const char *commit)
{
    if (commit[0] == '\0' || !strata_ledger_is_shared(t->s))
        return true;
    return task_tree_is_ready(t) && is_at(t, commit);
}

/* --- keeping this machine's work -------------------------------------------------------------- */

static bool name_kept(struct own_tree *t, const char *branch, struct st_buf *advice)
{
    st_buf_printf(advice, "Older work of this machine is on the branch %s.\n\n", branch);
    const char *text = host_format(
        t->h,
        "task %s was submitted from another machine; this machine's older work is on the branch %s",
        t->task, branch);
    return task_tree_name_place(t, text) ||
           tree_call_fail(&t->caller, "cannot note where the older work is");
}

static bool is_superseded(struct own_tree *t, const char *tip, const char *commit)
{
    struct st_git *git = task_root_git(t);
    bool was_handed_in = task_tree_has_adopted(t, tip) ||
                         st_git_has_commit(git, host_format(t->h, ST_LANDING_PINS "%s", tip));
    return was_handed_in || st_git_is_ancestor(git, tip, commit) ||
           st_git_is_ancestor(git, tip, t->start);
}

static bool keep_commits(struct own_tree *t, const char *tip, const char *commit,
                         struct st_buf *advice)
{
    if (is_superseded(t, tip, commit))
        return true;

    const char *branch = host_format(t->h, "%sleft-%s-%.12s",
                                     st_git_branch_prefix(t->trees->root, NULL), t->task, tip);
    return st_git_do(task_root_git(t), "branch", "--force", "--no-track", branch, tip) &&
           name_kept(t, branch, advice);
}

static bool keep_edits(struct own_tree *t, struct st_buf *advice)
{
    char snapshot[ST_OBJECT_ID_SIZE];
    const char *message = host_format(t->h, "Unfinished work of task %s", t->task);
    const char *branch = task_tree_keep_on_branch(t, message, snapshot);

    /* A reset removes only files that the index has. */
    return branch != NULL && name_kept(t, branch, advice) &&
           st_git_do(task_git(t), "read-tree", "--reset", snapshot);
}

/* --- adopting --------------------------------------------------------------------------------- */

static bool move_to(struct own_tree *t, const char *commit, struct st_buf *advice)
{
    const char *branch = host_format(t->h, "refs/heads/%s", t->branch);
    char tip[ST_OBJECT_ID_SIZE];
    bool has_branch = st_git_resolve(task_root_git(t), branch, tip);
    if (has_branch && !keep_commits(t, tip, commit, advice))
        return false;
    if (!task_tree_is_ready(t))
        return st_git_do(task_root_git(t), "update-ref", branch, commit);

    if (task_tree_is_rebasing(t))
        return tree_call_fail(&t->caller, "a rebase was left unfinished");

    bool is_all_on_branch = has_branch && is_at(t, tip);
    if (!task_tree_has_no_nested_work(t) || (!is_all_on_branch && !keep_edits(t, advice)))
        return false;
    if (!task_tree_is_on_own_branch(t) && !st_git_do(task_git(t), "symbolic-ref", "HEAD", branch))
        return false;
    if (!st_git_do(task_git(t), "reset", "--quiet", "--hard", commit))
        return false;

    task_tree_follow_submodules(t);
    return true;
}

/* The work may stand on commits that were taken off the target before this machine saw them. */
static bool read_bases(struct own_tree *t, struct st_bases *known)
{
    strata_attribute bases;
    const char *entity = host_format(t->h, "#%s", t->task);
    int code = strata_fact_get(t->s, entity, ST_LANDING_BASES, 0, &bases);
    if (code != STRATA_OK && code != STRATA_NOT_FOUND)
        return tree_call_fail(&t->caller, "%s", strata_last_error(t->s)->message);

    if (code == STRATA_OK && bases.shown != NULL)
        st_bases_read(st_str_of(bases.shown->value), known);
    return true;
}

static bool adopt(struct own_tree *t, const char *commit, struct st_buf *advice)
{
    struct st_bases known = {0};
    ST_AUTO(st_tree_state_release) struct st_tree_state state = {0};
    if (!task_tree_fetch_branch(t) || !move_to(t, commit, advice) || !read_bases(t, &known) ||
        !task_tree_begin_change(t, &state))
        return false;

    if (known.fork[0] != '\0')
        st_tree_state_add_line(&state, ST_TREE_BASES, known.fork);
    for (size_t i = 0; i < known.left_out_count; i++)
        st_tree_state_add_line(&state, ST_TREE_BASES, known.left_out[i]);
    st_tree_state_set(&state, ST_TREE_COMMITTED, ST_STR(""));
    st_tree_state_add_line(&state, ST_TREE_ADOPTED, commit);
    return task_tree_end_change(t, &state);
}

bool task_tree_adopt_for_review(struct own_tree *t, const char *commit, struct st_buf *advice)
{
    if (task_tree_suits_review(t, commit))
        return true;
    if (!task_tree_fetch_branch(t))
        return false;
    if (!st_git_target_fetch_pin(task_root_git(t), &t->place, commit))
        return tree_call_fail(&t->caller,
                              "the commit %.12s cannot be fetched; review it later, or on the "
                              "machine that made it",
                              commit);
    return adopt(t, commit, advice);
}

bool task_tree_adopt_for_attempt(struct own_tree *t, struct st_buf *advice)
{
    struct st_work_elsewhere work;
    if (st_work_elsewhere_read(t->s, t->task, &work) != STRATA_OK)
        return tree_call_fail(&t->caller, "%s", strata_last_error(t->s)->message);

    bool is_due = work.commit[0] != '\0' && !task_tree_has_adopted(t, work.commit);
    bool is_missing = is_due && !st_git_target_fetch_pin(task_root_git(t), &t->place, work.commit);
    if (is_missing || work.has_unpushed)
        st_buf_add_text(advice,
                        "An earlier attempt ran on another machine. Its changes are on that "
                        "machine and not here, whatever a checkpoint or a comment says. Look at "
                        "the files, and do every part of the task that they lack.\n\n");
    return !is_due || is_missing || adopt(t, work.commit, advice);
}
