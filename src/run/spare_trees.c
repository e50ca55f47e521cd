/* spare_trees.c - see spare_trees.h. */
#include "run/spare_trees.h"

struct spare_listing {
    const struct task_trees *trees;
    void (*found)(void *arg, const char *task, bool has_directory);
    void *arg;
};

static int note_entry(void *arg, const char *name)
{
    const struct spare_listing *listing = arg;
    const char *dir = listing->trees->dir.text;
    if (name[0] == '.')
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

void spare_tree_remove(strata *s, const struct task_trees *trees, const char *task)
{
    strata_landing_rule rule;
    char target[STRATA_NAME_SIZE_MAX + 1];
    struct own_tree tree = {.s = s, .trees = trees, .task = task, .target = target};
    bool has_tree = st_exists(task_tree_file(&tree, "").text);
    if (!has_tree || strata_landing_rule_get(s, task, &rule) != STRATA_OK)
        return;

    (void)snprintf(target, sizeof target, "%s", rule.target);
    if (task_tree_lock(&tree, false))
        (void)task_tree_remove_if_landed(&tree);
    task_tree_release(&tree);
}

/* To release a tree that is gone removes its lock. */
void spare_tree_remove_remains(strata *s, const struct task_trees *trees, const char *task)
{
    struct own_tree tree = {.s = s, .trees = trees, .task = task};
    if (task_tree_lock(&tree, false))
        task_tree_forget_if_gone(&tree);
    task_tree_release(&tree);
}

struct kept_trees {
    struct host *h;
    const struct task_trees *trees;
};

static int name_if_kept(void *arg, const char *name)
{
    const struct kept_trees *kept = arg;
    struct own_tree tree = {.s = kept->h->s, .trees = kept->trees, .task = name};
    strata_task t;
    bool is_done = name[0] != '.' && task_tree_is_ready(&tree) &&
                   strata_task_get(tree.s, name, &t) == STRATA_OK &&
                   strata_task_stage(&t) == STRATA_STAGE_DONE;

    /* Another run that has locked the tree may be about to remove it. */
    if (is_done && task_tree_lock(&tree, false))
        host_warn(kept->h, "task %s is done, but its work tree has more that has not landed: %s",
                  name, tree.path.text);
    task_tree_release(&tree);
    return 0;
}

void spare_trees_name_kept(struct host *h, const struct task_trees *trees)
{
    const struct st_env *env = st_env_posix();
    (void)env->list(env->ctx, trees->dir.text, name_if_kept, &(struct kept_trees){h, trees});
}
