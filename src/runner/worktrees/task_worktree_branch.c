/* task_worktree_branch.c - the branch of a task's tree, and how it follows the target; see task_worktree.h. */
#include "runner/worktrees/task_worktree.h"
#include "runner/worktrees/task_worktree_live.h"

/* With these options, a rebase drops a commit only if that changes nothing. */
#define SKIPPING_NOTHING "--merge", ST_GIT_KEEP_ALIKE, "--empty=drop"

struct st_git *task_git(struct own_tree *t)
{
    return tree_git_in(&t->caller, t->path.text);
}

struct st_git *task_root_git(struct own_tree *t)
{
    return tree_git_in(&t->caller, t->trees->root);
}

bool task_tree_is_on_own_branch(const struct own_tree *t)
{
    char line[sizeof t->branch + 24];
    (void)snprintf(line, sizeof line, "ref: refs/heads/%s", t->branch);
    return st_file_has_line(st_git_own_file(t->path.text, "HEAD").text, line);
}

bool task_tree_leave_other_branch(struct own_tree *t)
{
    char branch[sizeof t->branch + 16];
    (void)snprintf(branch, sizeof branch, "refs/heads/%s", t->branch);
    if (task_tree_is_on_own_branch(t) || task_tree_is_rebasing(t))
        return true;

    /* The task's branch follows only if it has no work that this would drop. */
    bool can_follow = st_git_is_ancestor(task_git(t), branch, "HEAD") ||
                      st_git_is_ancestor(task_git(t), branch, t->start);
    if (!can_follow)
        return st_git_do(task_git(t), "update-ref", "--no-deref", "HEAD", "HEAD");
    return st_git_do(task_git(t), "update-ref", branch, "HEAD") &&
           st_git_do(task_git(t), "symbolic-ref", "HEAD", branch);
}

bool task_tree_note_base(struct own_tree *t, const char *revision)
{
    char id[ST_OBJECT_ID_SIZE];
    if (!st_git_ref_read(task_tree_common_dir(t).text, revision, id) &&
        !st_git_resolve(task_git(t), revision, id))
        return st_git_answered(task_git(t)) == ST_OK || tree_git_failed(&t->caller);

    ST_AUTO(st_tree_state_release) struct st_tree_state state = {0};
    if (!task_tree_begin_change(t, &state))
        return false;

    st_tree_state_add_line(&state, ST_TREE_BASES, id);
    return task_tree_end_change(t, &state);
}

void task_tree_reset(struct own_tree *t, const char *commit)
{
    if (!st_git_do(task_git(t), "reset", "--quiet", "--hard", commit))
        st_git_no_answer(task_git(t), NULL);
}

bool task_tree_find_work(struct own_tree *t, struct st_git_work *work)
{
    char own[ST_PATH_SIZE];
    char common[ST_PATH_SIZE];
    if (!st_git_own_dir(t->path.text, own) || !st_git_common_dir(own, common))
        return tree_call_fail(&t->caller, "%s is not a Git worktree", t->path.text);

    char project[ST_PATH_SIZE];
    bool has_own_repository = task_tree_is_confined(t) && st_git_own_dir(t->trees->root, own) &&
                              st_git_common_dir(own, project);

    ST_AUTO(st_tree_state_release) struct st_tree_state state = {0};
    if (!task_tree_read_state(t, &state))
        return false;

    struct st_git *git = task_git(t);
    struct st_git_work_query query = {.common_dir = common,
                                      .project_dir = has_own_repository ? project : NULL,
                                      .commit = "HEAD",
                                      .tip = t->start,
                                      .ref = t->start,
                                      .bases = st_tree_state_text(&state, ST_TREE_BASES).p};
    return st_git_work_find(git, &query, work) == ST_OK || tree_git_failed(&t->caller);
}

/* A merge of the target itself would keep what a person has taken off it. So this makes a commit with the
 * target's files, whose history also has those commits. Its merge removes them from the tree. */
static bool make_stand_in(struct own_tree *t, const struct st_git_work *work,
                          char commit[ST_OBJECT_ID_SIZE])
{
    char files[ST_GIT_REF_SIZE + 8];
    (void)snprintf(files, sizeof files, "%s^{tree}", t->start);
    const char *args[2 * ST_GIT_LEFT_OUT_MAX + 8] = {
        "commit-tree", "--no-gpg-sign", "-m", t->target, "-p", t->start};
    size_t count = 6;
    for (size_t i = 0; i < work->left_out_count; i++) {
        args[count++] = "-p";
        args[count++] = work->left_out[i];
    }
    args[count] = files;

    struct st_git *git = task_git(t);
    return st_git_make(git, (struct st_git_call){.args = args}, commit) == ST_OK &&
           task_tree_note_base(t, commit);
}

/* A rebase keeps the history linear. But it drops the edits in a merge, and an agent can resolve a merge just
 * by editing files. */
void task_tree_bring_in_target(struct own_tree *t)
{
    if (t->rules->merges_source) {
        task_tree_merge_source(t);
        return;
    }

    if (t->is_from_target)
        return;

    /* Git merges one thing at a time. The lander merges the target in any case. */
    task_tree_merge_request(t);
    struct st_git_work work = {0};
    if (task_tree_is_merging(t) || !task_tree_find_work(t, &work))
        return;

    bool leaves_out = work.left_out_count > 0;
    if (!leaves_out && st_git_is_ancestor(task_git(t), t->start, "HEAD"))
        return;

    task_tree_drop_committed_live_files(t);

    /* Only Strata's own files have changed. If the task has no commits, it simply starts anew. */
    task_tree_reset(t, work.count == 0 ? t->start : "HEAD");
    bool is_done = work.count == 0;

    if (!is_done && !work.has_merges && !task_tree_has_commits_of_people(t)) {
        is_done = st_git_do(task_git(t), "rebase", "--quiet", SKIPPING_NOTHING, "--onto", t->start,
                            work.start[0] != '\0' ? work.start : t->start);
        if (!is_done && task_tree_is_rebasing(t) && !st_git_do(task_git(t), "rebase", "--abort"))
            st_git_no_answer(task_git(t), NULL);
    }

    char stand_in[ST_OBJECT_ID_SIZE];
    if (!is_done && (!leaves_out || make_stand_in(t, &work, stand_in)))
        (void)st_git_do(task_git(t), "merge", "--quiet", "--no-edit", "--ff",
                        leaves_out ? stand_in : t->start);
    task_tree_follow_submodules(t);
}
