/* land_prepare.c - gives the check what a task's agent had: included files, the set-up, the environment. */
#include "landing/lander.h"

#include <errno.h>

/* In Git's directory of the scratch tree: the commit that was last prepared there. */
#define LAST_CHECKED "strata-checked"

struct check_run {
    struct lander *lander;
    const strata_landing *task;
    const char *subject;
    struct tree_environment environment;
    struct land_checked setup; /* how the set-up has ended */
};

static void announce(struct check_run *run)
{
    struct lander *l = run->lander;
    strata_lander_step(l->host->s, run->task->id, "checking");
    const char *text = land_format(&l->git, "checking %s", run->subject);
    land_report(l, run->task,
                (struct landing_event){.kind = LANDING_CHECKING, .explanation = text});
}

static struct land_checked run_script(struct check_run *run, const char *name, const char *script,
                                      const char *dir)
{
    struct lander *l = run->lander;
    if (!st_is_directory(dir))
        return (struct land_checked){
            .verdict = LAND_CHECK_MISSING,
            .how = land_format(&l->git, "found no folder %s", l->rules.folder),
            .tail = ""};

    struct land_command command = {.name = name,
                                   .script = script,
                                   .dir = dir,
                                   .subject = run->subject,
                                   .environment = &run->environment};
    return land_command_run(l, run->task, &command);
}

static struct land_checked run_check(struct check_run *run, const char *tree)
{
    struct st_pathname dir = tree_start_dir(tree, &run->lander->rules);
    return run_script(run, "check", run->task->rule.check, dir.text);
}

/* --- preparing the scratch tree --------------------------------------------------------------- */

static bool run_setup(void *arg, const char *dir)
{
    struct check_run *run = arg;
    run->setup = run_script(run, "set-up", run->lander->rules.setup, dir);
    return run->setup.verdict == LAND_CHECK_PASSED;
}

static bool keep_turn(void *lander)
{
    land_turn_keep(lander);
    return true;
}

static struct land_checked lacks_files(struct lander *l, const char *why)
{
    return (struct land_checked){.verdict = LAND_CHECK_BROKEN,
                                 .how = land_format(&l->git, "has no files: %s", why),
                                 .tail = ""};
}

/* A set-up fails if the task has broken it, but also if a registry is down. As with a missing command,
 * only a new check of the target tells the two apart. */
static struct land_checked failed_setup(const struct check_run *run)
{
    struct land_checked checked = run->setup;
    if (checked.verdict == LAND_CHECK_FAILED || checked.verdict == LAND_CHECK_TIMED_OUT)
        checked.verdict = LAND_CHECK_MISSING;
    checked.how =
        land_format(&run->lander->git, "did not start, because the set-up %s", checked.how);
    return checked;
}

/* Build tools leave what they have made from a source that is gone, and a test could still load that. So
 * ignored files stay only while each file of the last check is still there. */
static bool may_have_orphans(struct lander *l, const char *tree, const char *commit)
{
    struct land_hash last;
    if (st_file_head(st_git_own_file(tree, LAST_CHECKED).text, last.text, sizeof last.text) < 0)
        return false;

    return !land_is_hash(last.text) ||
           land_git(&l->git, tree, "diff-tree", "-r", "--quiet", "--no-renames", "--diff-filter=D",
                    last.text, commit, NULL) != 0;
}

static struct land_checked prepare_and_check(struct check_run *run, struct tree_caller *caller,
                                             const char *commit)
{
    struct lander *l = run->lander;
    const struct land_scratch *scratch = &l->turn.scratch;
    const char *tree = scratch->tree.text;
    struct tree_preparation preparation = {.caller = caller,
                                           .root = l->trees.root,
                                           .tree = tree,
                                           .rules = &l->rules,
                                           .run_setup = run_setup,
                                           .arg = run};

    bool would_repeat_setup =
        l->rules.setup_runs_once && tree_has_had_setup(tree) && tree_setup_is_due(&preparation);
    bool needs_fresh_tree = would_repeat_setup || may_have_orphans(l, tree, commit);
    if (needs_fresh_tree && !land_scratch_show_fresh(&l->git, scratch, commit))
        return lacks_files(l, l->git.trouble);
    if (!st_file_write(st_git_own_file(tree, LAST_CHECKED).text, ST_FILE_OVERWRITE,
                       st_str_of(commit)))
        return lacks_files(l, strerror(errno));

    enum tree_prepared prepared = tree_prepare(&preparation);
    if (prepared == TREE_TROUBLE)
        return lacks_files(l, caller->error);
    if (prepared == TREE_SETUP_FAILED)
        return failed_setup(run);

    /* Files that Git does not ignore are removed before the next check, so that needs the set-up. */
    if (caller->out.n > 0)
        tree_setup_forget(tree);
    return run_check(run, tree);
}

struct land_checked land_check_scratch(struct lander *l, const strata_landing *task,
                                       const char *commit, const char *subject)
{
    if (!l->serves_run && !l->has_warned)
        tree_warn_of_borrowing(l->host, &l->trees, &l->rules);
    l->has_warned = true;

    struct check_run run = {.lander = l, .task = task, .subject = subject};
    tree_environment_make(l->host, &l->trees, &l->rules, &run.environment);
    tree_environment_add(&run.environment, land_format(&l->git, "STRATA_TASK=%s", task->id));
    struct st_git git = land_git_runner(&l->git);
    struct tree_caller caller = {.goes_on = keep_turn, .arg = l, .git = &git};

    announce(&run);
    struct land_checked checked = prepare_and_check(&run, &caller, commit);
    tree_caller_release(&caller);
    tree_environment_release(&run.environment);
    return checked;
}

struct land_checked land_check_in_place(struct lander *l, const strata_landing *task)
{
    struct check_run run = {.lander = l, .task = task, .subject = task->dir};
    tree_environment_add(&run.environment, tree_slot_setting());
    tree_environment_add(&run.environment, land_format(&l->git, "STRATA_TASK=%s", task->id));

    announce(&run);
    return run_check(&run, task->dir);
}
