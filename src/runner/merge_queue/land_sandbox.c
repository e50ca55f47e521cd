/* land_sandbox.c - see land_sandbox.h. */
#include "runner/merge_queue/land_sandbox.h"

#include "api/commits/git_target.h"
#include "runner/merge_queue/lander.h"
#include "runner/worktrees/sandbox.h"

const char *land_confined_tree(struct lander *l)
{
    return land_format(&l->git, "%s-confined", l->turn.scratch.tree.text);
}

bool land_confined_show(struct lander *l, struct tree_caller *caller, const char *commit,
                        bool is_fresh)
{
    struct land_git *g = &l->git;
    const char *tree = land_confined_tree(l);
    struct confinement c = {.caller = caller,
                            .root = l->trees.root,
                            .tree = tree,
                            .state_dir = strata_state_dir(l->host->s),
                            .rules = &l->rules};

    bool is_usable = !is_fresh && st_exists(st_path_in(tree, ".git/HEAD").text);
    if (is_usable && tree_confine(&c) && land_check_out(g, tree, commit))
        return true;

    g->trouble = NULL;
    if (!tree_confined_make(&c, NULL, commit))
        return land_trouble(g, "%s", caller->error);
    return land_check_out(g, tree, commit);
}

struct pin_search {
    struct land_git *git;
    const char *commit, *known, *pin;
};

static int fetch_if_pinned(void *arg, const char *name)
{
    const struct pin_search *search = arg;
    struct land_git *g = search->git;
    struct st_pathname tree = st_path_in(g->trees_dir, "%s", name);
    if (!st_tree_is_confined(tree.text) || !st_exists(st_git_own_file(tree.text, search->pin).text))
        return 0;

    /* Unless the agent has handed the commit in by itself, its job has fetched it. */
    ST_AUTO(tree_caller_release) struct tree_caller caller = {.git = land_root(g)};
    return st_git_do(tree_git_in(&caller, g->root), "update-ref", search->pin, search->commit) ||
           tree_confined_fetch(&caller, g->root, tree.text, search->commit, search->known,
                               search->pin);
}

void land_confined_fetch(struct land_git *g, const struct land_target *target, const char *commit)
{
    const struct st_env *env = st_env_posix();
    struct pin_search search = {g, commit, target->tip.text,
                                land_format(g, ST_LANDING_PINS "%s", commit)};
    if (g->trees_dir != NULL && !st_exists(st_path_in(g->common, "%s", search.pin).text))
        (void)env->list(env->ctx, g->trees_dir, fetch_if_pinned, &search);
}
