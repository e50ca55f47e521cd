/* leftovers_git.c - the work trees and references that Strata has left; see leftovers.h. */
#include "api/commits/git_target.h"
#include "runner/scheduler/leftovers.h"

#include "api/commits/git_run_branch.h"
#include "api/commits/git_span.h"
#include "api/commits/git_tree.h"
#include "base/git/git_branch_names.h"
#include "base/util/text_scan.h"
#include "runner/scheduler/unused_worktrees.h"
#include "runner/worktrees/worktree_pool.h"

static void keep(struct leftover_walk *w, const char *name, const char *what,
                 enum leftover_state state, const char *why)
{
    w->has_kept = true;
    leftover_tell(w, name, what, state, why);
}

static void tell_spare(struct leftover_walk *w, const char *name, const char *what, bool is_gone)
{
    if (w->removes && !is_gone)
        w->has_kept = true;
    leftover_tell_spare(w, name, what, is_gone);
}

/* Git refuses a tree that is broken or confined, but forgets one that is gone. */
static void remove_scratch_tree(struct leftover_walk *w, const char *path)
{
    ST_AUTO(tree_caller_release) struct tree_caller caller = {0};
    st_tree_remove(path);
    (void)st_git_do(tree_git_in(&caller, w->trees.root), "worktree", "remove", "-ff", path);
}

/* Git runs in the caller's tree. If that went, nothing after it could be judged. */
static bool keep_if_caller_is_in(struct leftover_walk *w, const char *tree, const char *what)
{
    char real[ST_PATH_SIZE];
    bool is_in = st_real_path(tree, real) && strcmp(real, w->trees.folder) == 0;
    if (is_in)
        keep(w, tree, what, LEFTOVER_IN_USE, "you are in it");
    return is_in;
}

/* --- the trees of tasks ----------------------------------------------------------------------- */

/* These are for a trial of the run or of the wrapper, and for a check of the target. No agent works there. */
static bool is_scratch(const char *name)
{
    return strcmp(name, "trial") == 0 || strcmp(name, "wrapper") == 0 ||
           st_text_starts(st_str_of(name), "target-");
}

static void judge_locked_tree(struct leftover_walk *w, struct own_tree *t, const char *what)
{
    if (keep_if_caller_is_in(w, t->path.text, what))
        return;

    if (is_scratch(t->task)) {
        if (w->removes)
            remove_scratch_tree(w, t->path.text);
        tell_spare(w, t->path.text, what, !st_exists(t->path.text));
        return;
    }

    const char *work = task_tree_why_needed(t);
    if (work != NULL) {
        keep(w, t->path.text, what, LEFTOVER_HOLDS_WORK, work);
        return;
    }

    bool is_gone = w->removes && task_tree_remove_if_spare(t);
    tell_spare(w, t->path.text, what, is_gone);
}

static void judge_tree(struct leftover_walk *w, const char *task)
{
    struct tree_rules rules = {0};
    struct own_tree tree = {
        .h = w->h, .s = w->h->s, .trees = &w->trees, .task = task, .target = "", .rules = &rules};
    if (tree_rules_read(tree.s, task, NULL, &rules) == STRATA_OK)
        tree.target = rules.rule.target;

    const char *what = "the worktree of a check";
    st_git_task_branch(w->trees.root, task, tree.branch, sizeof tree.branch);
    if (!is_scratch(task))
        what = host_format(w->h, "the worktree of task %s, with the branch %s", task, tree.branch);

    if (!w->is_busy && task_tree_lock(&tree, false)) {
        judge_locked_tree(w, &tree, what);
    } else {
        w->is_busy = true;
        keep(w, task_tree_file(&tree, "").text, what, LEFTOVER_IN_USE, LEFTOVER_BUSY);
    }
    task_tree_release(&tree);
    tree_rules_release(&rules);
}

static void judge_pool(struct leftover_walk *w)
{
    struct st_pathname idle = st_path_in(w->trees.dir.text, POOL_IDLE);
    const char *what = "the idle worktrees of --reuse-trees";
    if (!st_exists(idle.text))
        return;

    if (w->is_busy) {
        keep(w, idle.text, what, LEFTOVER_IN_USE, LEFTOVER_BUSY);
        return;
    }
    if (w->removes)
        tree_pool_trim(w->h->s, &w->trees, 0);
    tell_spare(w, idle.text, what, !st_exists(idle.text));
}

void leftover_task_trees(struct leftover_walk *w)
{
    judge_pool(w);
    json_auto_t *names = tree_names_in(w->trees.dir.text);
    for (size_t i = 0; i < json_array_size(names); i++) {
        const char *name = json_string_value(json_array_get(names, i));
        struct st_pathname path = st_path_in(w->trees.dir.text, "%s", name);
        if (tree_pool_has_entry(&w->trees, name))
            continue;

        bool is_tree = st_is_directory(path.text);
        if (is_tree && strcmp(name, ST_GIT_LANDERS_DIR) != 0)
            judge_tree(w, name);

        /* A person may have saved a tree's work beside it, as with `git diff >../2.patch`. */
        if (!is_tree && !task_trees_own_file(name) && st_exists(path.text))
            keep(w, path.text, "a file", LEFTOVER_HOLDS_WORK, "Strata has not written it");
    }
}

/* --- the lander's trees ----------------------------------------------------------------------- */

/* The lander empties these before each check. So they hold no work. */
void leftover_check_trees(struct leftover_walk *w)
{
    const char *what = "the worktree of a check";
    struct st_pathname dir = st_path_in(w->trees.dir.text, ST_GIT_LANDERS_DIR);
    json_auto_t *names = tree_names_in(dir.text);
    for (size_t i = 0; i < json_array_size(names); i++) {
        struct st_pathname tree =
            st_path_in(dir.text, "%s", json_string_value(json_array_get(names, i)));
        if (!st_is_directory(tree.text))
            continue;

        if (w->is_busy) {
            keep(w, tree.text, what, LEFTOVER_IN_USE, LEFTOVER_BUSY);
            continue;
        }
        if (keep_if_caller_is_in(w, tree.text, what))
            continue;

        if (w->removes)
            remove_scratch_tree(w, tree.text);
        tell_spare(w, tree.text, what, !st_exists(tree.text));
    }
}

/* After `git worktree repair`, a check worktree no longer names the old place, but leads to this repository. */
static bool is_repaired(const struct leftover_walk *w, const char *tree)
{
    return !st_tree_is_confined(tree) &&
           st_is_same_file(st_git_own_file(tree, "../..").text, w->common);
}

static void judge_former_place(struct leftover_walk *old)
{
    bool has_moved = false;
    bool has_repaired = false;
    struct st_pathname checks = st_path_in(old->trees.dir.text, ST_GIT_LANDERS_DIR);
    json_auto_t *names = tree_names_in(checks.text);
    for (size_t i = 0; i < json_array_size(names); i++) {
        struct st_pathname tree =
            st_path_in(checks.text, "%s", json_string_value(json_array_get(names, i)));
        has_moved |= task_tree_is_of_former_place(old->h, &old->trees, tree.text);
        has_repaired |= is_repaired(old, tree.text);
    }
    if (!has_moved && !has_repaired)
        return;

    /* A repaired one looks like that of a second workspace in this repository, whose queue may be using it. */
    json_auto_t *locks = json_array();
    if (!has_moved && old->locks == NULL) {
        old->locks = locks;
        old->is_busy = !leftover_take_guards(old);
    }

    judge_pool(old);
    leftover_check_trees(old);
    leftover_unlock(locks);
    old->locks = NULL;
}

void leftover_former_places(struct leftover_walk *w)
{
    struct st_git_tree repository;
    if (!st_git_tree_open(w->trees.root, &repository))
        return;

    struct st_pathname all = w->trees.dir;
    *strrchr(all.text, '/') = '\0';
    json_auto_t *folders = tree_names_in(all.text);
    for (size_t i = 0; i < json_array_size(folders); i++) {
        struct leftover_walk old = *w;
        memcpy(old.common, repository.common, sizeof old.common);
        old.trees.dir = st_path_in(all.text, "%s", json_string_value(json_array_get(folders, i)));
        if (strcmp(old.trees.dir.text, w->trees.dir.text) != 0)
            judge_former_place(&old);
    }
}

static void forget_tree(void *walk, const char *task, bool has_directory)
{
    const struct leftover_walk *w = walk;
    if (!has_directory)
        spare_tree_remove_remains(w->h->s, &w->trees, task);
}

/* Git still lists a tree that a person has deleted. And a lander's tree may lie beside its notes. */
void leftover_forget_trees(struct leftover_walk *w)
{
    spare_trees_list(&w->trees, forget_tree, w);

    json_auto_t *names = tree_names_in(st_path_in(w->common, ST_GIT_LANDERS_DIR).text);
    for (size_t i = 0; i < json_array_size(names); i++) {
        const char *name = json_string_value(json_array_get(names, i));
        remove_scratch_tree(w, st_path_in(w->trees.dir.text, ST_GIT_LANDERS_DIR "/%s", name).text);
        remove_scratch_tree(w, st_path_in(w->common, ST_GIT_LANDERS_DIR "/%s/tree", name).text);
    }
}

/* --- references ------------------------------------------------------------------------------- */

struct reference {
    const char *name, *commit;
    const char *tree; /* that has it checked out; "": none */
};

static int note_target(void *targets, const char *channel, const char *task,
                       const strata_landing_rule *rule)
{
    (void)channel;
    (void)task;
    if (rule->target[0] != '\0')
        tree_name_set_add(targets, rule->target);
    return 0;
}

json_t *leftover_targets(struct leftover_walk *w)
{
    json_t *targets = json_object();
    (void)strata_landing_rule_each(w->h->s, note_target, targets);
    return targets;
}

bool leftover_is_on_a_target(struct leftover_walk *w, json_t *targets, const char *ref,
                             const char *commit)
{
    ST_AUTO(tree_caller_release) struct tree_caller caller = {0};
    struct st_git *git = tree_git_in(&caller, w->trees.root);
    bool is_on_one = false;
    for (void *at = json_object_iter(targets); at != NULL;
         at = json_object_iter_next(targets, at)) {
        struct st_git_target target;
        if (st_git_target_find(git, json_object_iter_key(at), &target) != ST_OK)
            continue;

        /* A branch that is a target has all its commits on a target, and is still their only place. */
        if (strcmp(target.ref, ref) == 0)
            return false;

        if (st_git_is_ancestor(tree_git_in(&caller, w->trees.root), commit, target.ref))
            is_on_one = true;
    }
    return is_on_one;
}

static bool goes_with_its_tree(const struct leftover_walk *w, const char *name)
{
    struct st_str task = st_str_of(name);
    return st_git_take_own_branch(&task, "task-") &&
           st_is_directory(st_path_in(w->trees.dir.text, "%s", task.p).text);
}

static void judge_reference(struct leftover_walk *w, json_t *targets, const struct reference *ref)
{
    bool is_pin = !st_text_starts(st_str_of(ref->name), "refs/heads/");
    const char *what = is_pin ? "a commit that was submitted" : "a branch";
    if (goes_with_its_tree(w, ref->name))
        return;

    if (w->is_busy) {
        keep(w, ref->name, what, LEFTOVER_IN_USE, LEFTOVER_BUSY);
    } else if (ref->tree[0] != '\0' && st_exists(ref->tree)) {
        keep(w, ref->name, what, LEFTOVER_IN_USE,
             host_format(w->h, "it is checked out in %s", ref->tree));
    } else if (!leftover_is_on_a_target(w, targets, ref->name, ref->commit)) {
        keep(w, ref->name, what, LEFTOVER_HOLDS_WORK, TREE_HAS_COMMITS);
    } else {
        ST_AUTO(tree_caller_release) struct tree_caller caller = {0};
        bool is_gone = w->removes && st_git_do(tree_git_in(&caller, w->trees.root), "update-ref",
                                               "-d", ref->name, ref->commit);
        tell_spare(w, ref->name, what, is_gone);
    }
}

static const char *take_word(struct leftover_walk *w, struct st_str *rest, char end)
{
    struct st_str word = st_take_until(rest, end);
    return host_format(w->h, "%.*s", (int)word.n, word.p);
}

static void name_data(struct leftover_walk *w, const char *prefix, const char *what)
{
    ST_AUTO(tree_caller_release) struct tree_caller caller = {0};
    bool is_listed =
        st_git_do(tree_git_in(&caller, w->trees.root), "for-each-ref", "--count=1", prefix);
    if (is_listed && caller.out.n > 0)
        leftover_tell(w, prefix, what, LEFTOVER_STAYS, "they are a part of your data");
}

void leftover_references(struct leftover_walk *w)
{
    json_auto_t *targets = leftover_targets(w);

    ST_AUTO(tree_caller_release) struct tree_caller caller = {0};
    if (!st_git_do(tree_git_in(&caller, w->trees.root), "for-each-ref",
                   "--format=%(refname) %(objectname) %(worktreepath)", BRANCHES_OF_TASKS,
                   ST_LANDING_PINS, ST_GIT_KEPT)) {
        keep(w, "refs/heads/strata/", "the branches of tasks", LEFTOVER_STAYS,
             host_format(w->h, "%s", caller.error));
        return;
    }

    for (struct st_str rest = st_buf_str(&caller.out); rest.n > 0;) {
        struct reference ref;
        ref.name = take_word(w, &rest, ' ');
        ref.commit = take_word(w, &rest, ' ');
        ref.tree = take_word(w, &rest, '\n');
        judge_reference(w, targets, &ref);
    }

    /* They may have records that this copy has not taken in, and the next sync builds on them. */
    name_data(w, "refs/strata/", "the references of `strata sync`");
    name_data(w, "refs/strata-remote/", "the references of `strata sync`");
    name_data(w, ST_GIT_NIGHTS, "the commits of earlier runs, here and on the remote");
}
