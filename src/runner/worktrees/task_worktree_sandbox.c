/*
 * task_worktree_sandbox.c - keeps a task's confined tree and the person's repository in step; see task_worktree.h.
 *
 * Each has its own references. The target is copied into the tree, and the task's branch out of it.
 */
#include "api/commits/git_harm.h"
#include "api/commits/git_target.h"
#include "runner/worktrees/task_worktree.h"

bool task_tree_is_confined(const struct own_tree *t)
{
    return st_tree_is_confined(t->path.text);
}

static struct confinement confinement_of(struct own_tree *t)
{
    return (struct confinement){.caller = &t->caller,
                                .root = t->trees->root,
                                .tree = t->path.text,
                                .state_dir = strata_state_dir(t->s),
                                .rules = t->rules,
                                .command = t->command};
}

static struct st_pathname branch_of(const struct own_tree *t)
{
    return st_path_in("refs/heads", "%s", t->branch);
}

/* Git's files answer in the usual case, without a process. False: there is no such reference. */
static bool read_ref(struct own_tree *t, const char *dir, const char *ref,
                     char id[ST_OBJECT_ID_SIZE])
{
    if (st_git_ref_read(st_path_in(dir, ".git").text, ref, id))
        return true;
    return st_git_resolve(tree_git_in(&t->caller, dir), ref, id) || tree_git_failed(&t->caller);
}

bool task_tree_make_confined(struct own_tree *t, const char *start, bool is_detached)
{
    /* Git may still list an earlier tree at this place, which was not confined. */
    if (!task_tree_is_confined(t) && st_exists(t->path.text)) {
        st_tree_remove(t->path.text);
        task_tree_forget_if_gone(t);
    }

    char id[ST_OBJECT_ID_SIZE];
    if (!read_ref(t, t->trees->root, start, id))
        return false;

    struct confinement c = confinement_of(t);
    struct st_pathname branch = branch_of(t);
    return tree_confined_make(&c, is_detached ? NULL : branch.text, id);
}

static bool has_no_ignored_work(struct own_tree *t)
{
    ST_AUTO(earlier_files_release) struct earlier_files earlier = {0};
    return task_tree_read_earlier(t, &earlier) && json_object_size(earlier.of_agents) == 0;
}

bool task_tree_confine(struct own_tree *t)
{
    if (task_tree_is_confined(t)) {
        struct confinement c = confinement_of(t);
        return !task_tree_is_ready(t) || tree_confine(&c);
    }
    if (!t->rules->confines || !task_tree_is_ready(t))
        return true;

    /* The tree is older than the rule. It is made again from its branch. */
    bool branch_has_all = task_tree_is_committed(t) && task_tree_can_be_made_again(t);

    /* Nobody has asked for the default sandbox, so it must not cost work, or stop the task. */
    if (t->rules->wants_default_sandbox && !(branch_has_all && has_no_ignored_work(t)))
        return true;
    if (!branch_has_all || !task_tree_name_left_work(t, ""))
        return tree_call_fail(&t->caller,
                              "%s was created before the sandbox rule (--confine), and has work "
                              "that the branch %s lacks; an operator must commit it there",
                              t->path.text, t->branch);
    return task_tree_unset(t, ST_TREE_READY);
}

bool task_tree_copy_target(struct own_tree *t)
{
    if (!task_tree_is_confined(t) || t->start == NULL)
        return true;

    char tip[ST_OBJECT_ID_SIZE];
    if (!read_ref(t, t->trees->root, t->start, tip))
        return false;

    char copy[ST_OBJECT_ID_SIZE];
    bool is_current =
        st_git_ref_read(task_tree_common_dir(t).text, t->start, copy) && strcmp(copy, tip) == 0;
    if (is_current)
        return true;

    struct confinement c = confinement_of(t);
    sandbox_prefetch(&c, tip);
    return st_git_do(task_git(t), "update-ref", t->start, tip);
}

bool task_tree_fetch_commit(struct own_tree *t, const char *commit, const char *ref)
{
    char tip[ST_OBJECT_ID_SIZE];
    return !task_tree_is_confined(t) ||
           ((t->start != NULL || task_tree_find_target(t, false)) &&
            read_ref(t, t->trees->root, t->start, tip) &&
            tree_confined_fetch(&t->caller, t->trees->root, t->path.text, commit, tip, ref));
}

bool task_tree_fetch_branch(struct own_tree *t)
{
    char commit[ST_OBJECT_ID_SIZE];
    struct st_pathname branch = branch_of(t);
    if (!task_tree_is_confined(t) || !task_tree_is_ready(t) ||
        !read_ref(t, t->path.text, branch.text, commit))
        return st_git_answered(task_git(t)) == ST_OK;

    bool is_current =
        st_file_has_line(st_path_in(t->trees->root, ".git/%s", branch.text).text, commit);
    return is_current || task_tree_fetch_commit(t, commit, branch.text);
}

/* Within the wrapper, `strata done` can pin its commit only in the tree, and has no login to push it. */
void task_tree_pass_on(struct own_tree *t)
{
    strata_task_details d = {.size = sizeof d};
    if (!task_tree_is_confined(t) || !task_tree_fetch_branch(t) || t->place.remote[0] == '\0' ||
        strata_task_describe(t->s, t->task, 0, &d) != STRATA_OK || d.task.finished ||
        !st_object_id_valid(d.commit))
        return;

    char commit[ST_OBJECT_ID_SIZE];
    char pin[sizeof ST_LANDING_PINS + ST_OBJECT_ID_SIZE];
    (void)snprintf(commit, sizeof commit, "%s", d.commit);
    (void)snprintf(pin, sizeof pin, ST_LANDING_PINS "%s", commit);
    if (!st_exists(st_git_own_file(t->path.text, pin).text))
        return;

    struct st_git git;
    const char *const args[] = {"push", "--quiet", "--no-follow-tags", "--", t->place.remote,
                                pin,    NULL};
    st_git_init_at(&git, ST_GIT_FOR_LANDING, t->trees->root, &t->caller.fault);
    if (!task_tree_fetch_commit(t, commit, pin) ||
        !st_git_is_harmless(&git, commit, t->place.ref) ||
        st_git_must(&git, &(struct st_git_call){.args = args, .network = true}) != ST_OK)
        host_warn(t->h, "the commit of task %s is not on %s, so only this machine can land it",
                  t->task, t->place.remote);
}
