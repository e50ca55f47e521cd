/* run_preflight.c - see run_preflight.h. */
#include "cli/work/run_preflight.h"

#include "trees/task_tree.h"

static bool target_exists(struct own_tree *t)
{
    return task_tree_find_target(t, true) &&
           tree_git(&t->caller, t->trees->root, "cat-file", "-e", t->start, NULL) == 0;
}

static void name_unseen_work(struct cli *c, struct own_tree *t)
{
    const char *root = t->trees->root;
    if (tree_git(&t->caller, root, "merge-base", "--is-ancestor", "HEAD", t->start, NULL) == 1)
        cli_note(c, "agents start from %s, which lacks commits of your branch", t->target);

    const char *names;
    if (strata_uncommitted_files(c->s, &names) == STRATA_OK && names[0] != '\0')
        cli_note(c,
                 "agents do not see what you have not committed, and a task that changes such a "
                 "file cannot land: %s",
                 names);
}

int run_preflight(struct cli *c, const struct work_settings *settings)
{
    struct task_trees trees;
    strata_landing_rule rule;
    if (!settings->has_trees || !task_trees_find(cli_host(c), &trees) ||
        strata_landing_rule_get(c->s, NULL, &rule) != STRATA_OK || !rule.lands || !rule.known)
        return 0;

    const char *target = cli_format(c, "%s", rule.target);
    struct own_tree t = {.s = c->s, .trees = &trees, .target = target};

    /* Without the target, each task would use up its attempts before any agent has started. */
    int status = 0;
    if (target_exists(&t))
        name_unseen_work(c, &t);
    else
        status = cli_error(c, STRATA_INVALID,
                           "`git branch --all` lists the branches; a new repository needs a first "
                           "commit. To name another: strata rules --land BRANCH",
                           "tasks are to land on %s, but there is no such branch", target);

    tree_caller_release(&t.caller);
    return status;
}
