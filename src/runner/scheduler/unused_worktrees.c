/* unused_worktrees.c - see unused_worktrees.h. */
#include "runner/scheduler/unused_worktrees.h"

#include "base/os/file_replace.h"
#include "runner/worktrees/worktree_pool.h"

/* A run with few jobs must not empty the pool of a usual one. */
#define IDLE_BOUND_MIN 8

/* The kept worktrees that this run has not used. */
struct old_trees {
    const struct spare_trees *spare;
    size_t count;
    const char *last; /* the line about one of them */
};

struct spare_listing {
    const struct task_trees *trees;
    void (*found)(void *arg, const char *task, bool has_directory);
    void *arg;
};

static int note_entry(void *arg, const char *name)
{
    const struct spare_listing *listing = arg;
    const char *dir = listing->trees->dir.text;
    if (name[0] == '.' || tree_pool_has_entry(listing->trees, name))
        return 0;

    if (st_is_directory(st_path_in(dir, "%s", name).text)) {
        listing->found(listing->arg, name, true);
        return 0;
    }

    const char *ending = strrchr(name, '.');
    if (ending == NULL || strcmp(ending, ".lock") != 0)
        return 0;

    char task[STRATA_TASK_SIZE];
    (void)snprintf(task, sizeof task, "%.*s", (int)(ending - name), name);
    if (!st_exists(st_path_in(dir, "%s", task).text))
        listing->found(listing->arg, task, false);
    return 0;
}

void spare_trees_list(const struct task_trees *trees,
                      void (*found)(void *arg, const char *task, bool has_directory), void *arg)
{
    const struct st_env *env = st_env_posix();
    (void)env->list(env->ctx, trees->dir.text, note_entry,
                    &(struct spare_listing){trees, found, arg});
}

static void name_kept(struct own_tree *tree, struct old_trees *old)
{
    strata_task t;
    bool is_kept = task_tree_is_ready(tree) || task_tree_is_cut_off(tree);
    if (!is_kept || strata_task_get(tree->s, tree->task, &t) != STRATA_OK)
        return;

    enum strata_stage stage = strata_task_stage(&t);
    const char *state = stage == STRATA_STAGE_DONE ? "is done" : "is cancelled";

    const char *text = host_format(tree->h, "task %s is not done, so its worktree is kept: %s",
                                   tree->task, tree->path.text);
    bool is_closed = t.finished && stage != STRATA_STAGE_FAILED;
    if (is_closed)
        text = host_format(tree->h, "task %s %s, but its worktree has work that has not landed: %s",
                           tree->task, state, tree->path.text);

    uint64_t used_ms =
        (uint64_t)st_file_mtime_ns(task_tree_file(tree, ".lock").text) / ST_NS_PER_MS;
    tree->says_only_news = used_ms < old->spare->began_ms;
    if (tree->says_only_news) {
        old->count++;
        old->last = text;
    } else if (is_closed) {
        host_warn(tree->h, "%s", text);
    } else {
        host_note(tree->h, "%s", text);
    }

    if (t.finished)
        (void)task_tree_note_place(tree, text);
    (void)task_tree_name_left_work(tree, "");
}

/* A job that was killed has not looked at the target. `old` NULL: a kept worktree is not named. */
static void tidy(const struct spare_trees *spare, const char *task, struct old_trees *old)
{
    struct tree_rules rules = {0};
    struct own_tree tree = {
        .h = spare->h, .s = spare->h->s, .trees = spare->trees, .task = task, .rules = &rules};
    bool has_tree = st_exists(task_tree_file(&tree, "").text);
    bool has_rules = has_tree && tree_rules_read(tree.s, task, spare->setup, &rules) == STRATA_OK;

    if (has_rules && task_tree_lock(&tree, false)) {
        tree.target = rules.rule.target;
        tree.caller.goes_on = spare->goes_on;
        task_tree_notice_bypass(&tree);
        tree_slot_release();

        tree.caller.goes_on = NULL;
        if (!task_tree_remove_if_landed(&tree) && old != NULL)
            name_kept(&tree, old);
    }
    task_tree_release(&tree);
    tree_rules_release(&rules);
}

bool spare_tree_is_due(const struct spare_trees *spare, const char *task)
{
    struct own_tree tree = {.trees = spare->trees, .task = task};
    strata_task t;
    if (!st_exists(task_tree_file(&tree, "").text) ||
        strata_task_get(spare->h->s, task, &t) != STRATA_OK)
        return false;
    return t.finished || task_tree_is_watched(&tree);
}

/* A job needs a worktree for its task, one for the task that is landing, and one if the merge queue lags. */
static void trim_pool(const struct spare_trees *spare)
{
    size_t needed = 3 * (size_t)spare->jobs;
    tree_pool_trim(spare->h->s, spare->trees, needed > IDLE_BOUND_MIN ? needed : IDLE_BOUND_MIN);
}

void spare_tree_remove(const struct spare_trees *spare, const char *task)
{
    tidy(spare, task, NULL);
    trim_pool(spare);
}

/* To release a tree that is gone removes its lock. */
void spare_tree_remove_remains(strata *s, const struct task_trees *trees, const char *task)
{
    struct own_tree tree = {.s = s, .trees = trees, .task = task};
    if (task_tree_lock(&tree, false))
        task_tree_forget_if_gone(&tree);
    task_tree_release(&tree);
}

static void tidy_at_end(void *arg, const char *task, bool has_directory)
{
    struct old_trees *old = arg;
    if (has_directory)
        tidy(old->spare, task, old);
}

void spare_trees_name_kept(struct spare_trees *spare)
{
    struct old_trees old = {.spare = spare};
    spare_trees_list(spare->trees, tidy_at_end, &old);
    trim_pool(spare);
    if (old.count > 1)
        old.last = host_format(spare->h, "%zu worktrees of earlier runs are kept", old.count);
    if (old.count > 0)
        host_note(spare->h, "%s (`strata clean --dry-run` lists what can go)", old.last);
}

/* To look at a watched worktree may take a whole check, so that is left to a run. */
static void remove_if_landed(void *arg, const char *task, bool has_directory)
{
    const struct spare_trees *spare = arg;
    if (!has_directory)
        spare_tree_remove_remains(spare->h->s, spare->trees, task);
    else if (!task_tree_is_watched(&(struct own_tree){.trees = spare->trees, .task = task}))
        spare_tree_remove(spare, task);
}

void spare_trees_remove_landed(struct host *h)
{
    struct task_trees trees;
    if (!task_trees_find(h, &trees))
        return;

    /* Git runs in the caller's worktree, so that must not go. */
    bool is_called_in_one = st_is_same_file(st_path_in(trees.folder, "..").text, trees.dir.text);
    if (!is_called_in_one)
        spare_trees_list(&trees, remove_if_landed, &(struct spare_trees){.h = h, .trees = &trees});
}
