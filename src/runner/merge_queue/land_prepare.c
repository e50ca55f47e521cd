/* land_prepare.c - gives the check what a task's agent had: included files, the set-up, the environment. */
#include "api/internal/merge_queue.h"
#include "runner/merge_queue/lander.h"

#include "base/os/file_replace.h"
#include "base/os/trace.h"
#include "base/util/text_scan.h"
#include "runner/merge_queue/land_sandbox.h"
#include "runner/merge_queue/land_stale.h"
#include "runner/merge_queue/land_warm.h"

#include <errno.h>
#include <stdlib.h>

/* In Git's directory of the scratch tree: the files that were last included there. */
#define LAST_INCLUDED "strata-included"
/* Also there: it was used after a failed fresh check, so it may have a build of the broken commit. */
#define SINGLE_USE "strata-single-use"

struct check_run {
    struct lander *lander;
    const strata_landing *task;
    const char *subject;
    struct tree_environment environment;
    struct land_checked setup; /* how the set-up has ended */
    bool has_run_setup;
    bool is_warm; /* the worktree may have had an old build */
};

/* Nobody hears of a check ahead until the lander waits for it. */
void land_announce_check(struct lander *l, const strata_landing *task, const char *subject)
{
    if (l->options->order_ahead != NULL)
        return;

    st_lander_step(l->host->s, task->id, "checking");
    const char *text = land_format(&l->git, "checking %s", subject);
    land_report(l, task, (struct landing_event){.kind = LANDING_CHECKING, .explanation = text});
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
                                   .is_setup = script == l->rules.setup,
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
    run->has_run_setup = true;
    run->setup = run_script(run, "setup", run->lander->rules.setup, dir);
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
        land_format(&run->lander->git, "did not start, because the setup %s", checked.how);
    return checked;
}

/* Build tools leave what they have made from a source that is gone, and a test could still load that. So
 * ignored files stay only while each file of the last check is still there. */
static bool may_have_orphans(struct lander *l, const char *tree, const char *commit)
{
    struct land_hash last;
    if (st_file_head(st_git_own_file(tree, LAND_LAST_CHECKED).text, last.text, sizeof last.text) <
        0)
        return errno != ENOENT;

    return !st_object_id_valid(last.text) ||
           !st_git_do(land_git_in(&l->git, tree), "diff-tree", "-r", "--quiet", "--no-renames",
                      "--diff-filter=D", "--ignore-submodules=none", last.text, commit);
}

/* The same holds for an included file, which the set-up may also have built into something. */
static bool has_lost_included(const struct tree_preparation *p)
{
    json_auto_t *included = tree_name_set(p->included);
    size_t size = 0;
    char *last =
        st_file_read(st_git_own_file(p->tree, LAST_INCLUDED).text, ST_FILE_SIZE_MAX, &size);

    bool has_lost = last == NULL && errno != ENOENT;
    for (struct st_str rest = {last, last != NULL ? size : 0}; rest.n > 0 && !has_lost;)
        has_lost = json_object_get(included, st_take_until(&rest, '\0').p) == NULL;
    free(last);
    return has_lost;
}

static bool is_single_use(const struct tree_preparation *p)
{
    return p->rules->is_cold || st_exists(st_git_own_file(p->tree, SINGLE_USE).text);
}

static bool note_inputs(const struct tree_preparation *p, const char *commit)
{
    if (p->rules->is_cold && !st_git_own_file_write(p->tree, SINGLE_USE, ST_STR("")))
        return false;

    return st_git_own_file_write(p->tree, LAND_LAST_CHECKED, st_str_of(commit)) &&
           st_git_own_file_write(p->tree, LAST_INCLUDED, p->included);
}

/* Whether the worktree can serve as it is, or after what earlier checks have built is deleted. */
static bool keep_setup(struct lander *l, const struct tree_preparation *p, const char *commit)
{
    bool would_repeat_setup =
        l->rules.setup_runs_once && tree_has_had_setup(p->tree) && tree_setup_is_due(p);
    if (is_single_use(p) || would_repeat_setup || has_lost_included(p))
        return false;
    return !may_have_orphans(l, p->tree, commit) || land_stale_remove_builds(p);
}

static bool show_fresh(struct lander *l, struct tree_caller *caller, const char *commit)
{
    if (l->rules.confines)
        return land_confined_show(l, caller, commit, true);
    return land_scratch_show_fresh(&l->git, &l->turn.scratch, commit);
}

static bool empty_tree(struct lander *l, const struct tree_preparation *p, const char *commit)
{
    bool is_emptied =
        l->rules.reuses_trees && !is_single_use(p) && land_stale_remove_all(p, commit);
    return is_emptied || show_fresh(l, p->caller, commit);
}

const char *land_check_tree(struct lander *l)
{
    return l->rules.confines ? land_confined_tree(l) : l->turn.scratch.tree.text;
}

bool land_check_tree_show(struct lander *l, const struct tree_preparation *p, const char *commit,
                          bool is_fresh)
{
    if (is_fresh)
        return show_fresh(l, p->caller, commit);

    bool is_shown = l->rules.confines ? land_confined_show(l, p->caller, commit, false)
                                      : land_scratch_show(&l->git, &l->turn.scratch, commit);
    return is_shown && (keep_setup(l, p, commit) || empty_tree(l, p, commit));
}

enum tree_prepared land_check_tree_prepare(const struct tree_preparation *p, const char *commit)
{
    bool is_first = !st_exists(st_git_own_file(p->tree, LAND_LAST_CHECKED).text);
    if (!note_inputs(p, commit)) {
        tree_call_fail(p->caller, "%s", strerror(errno));
        return TREE_TROUBLE;
    }

    if (!tree_renew_members(p->caller, p->root, p->tree))
        return TREE_TROUBLE;

    enum tree_prepared prepared = tree_prepare(p);
    if (prepared != TREE_PREPARED)
        return prepared;

    /* Files that Git does not ignore are removed before the next check, so that needs the set-up. */
    bool has_unignored = p->caller->out.n > 0;
    if (has_unignored && !tree_setup_forget(p->tree)) {
        tree_call_fail(p->caller, "%s", strerror(errno));
        return TREE_TROUBLE;
    }
    if (!has_unignored && is_first)
        land_stale_note_setup(p);
    return prepared;
}

static struct land_checked prepare_and_check(struct check_run *run,
                                             const struct tree_preparation *p, const char *commit)
{
    enum tree_prepared prepared = land_check_tree_prepare(p, commit);
    if (prepared == TREE_TROUBLE)
        return lacks_files(run->lander, p->caller->error);
    if (prepared == TREE_SETUP_FAILED)
        return failed_setup(run);
    return run_check(run, p->tree);
}

static bool has_leftovers(struct lander *l, const char *tree)
{
    return !st_git_do(land_git_in(&l->git, tree), "ls-files", "--others", "--directory") ||
           l->git.out.n > 0;
}

/* Whether an earlier check has left anything. If not, the tree is as good as a fresh one. */
static bool is_used(struct lander *l, const char *tree)
{
    return tree_has_had_setup(tree) || has_leftovers(l, tree);
}

/* What earlier checks have left or removed may cause a failure. To rule that out costs a cold build. So
 * we do it unless the failure is a task's usual one: its check has failed after a sound set-up. */
static bool may_be_fault_of_tree(const struct check_run *run, enum land_verdict verdict,
                                 bool is_target)
{
    bool has_failed = verdict == LAND_CHECK_FAILED || verdict == LAND_CHECK_TIMED_OUT ||
                      verdict == LAND_CHECK_MISSING;
    bool has_setup = run->lander->rules.setup[0] != '\0';
    bool has_passed_setup = run->has_run_setup && run->setup.verdict == LAND_CHECK_PASSED;
    return has_failed && (is_target || (has_setup && !has_passed_setup));
}

static struct land_checked check_in_fit_tree(struct check_run *run, struct tree_caller *caller,
                                             const char *commit, bool is_target)
{
    struct lander *l = run->lander;
    const char *tree = land_check_tree(l);
    if (l->rules.confines && !land_confined_show(l, caller, commit, false))
        return lacks_files(l, l->git.trouble);

    struct tree_preparation p = {.caller = caller,
                                 .root = l->trees.root,
                                 .tree = tree,
                                 .rules = &l->rules,
                                 .run_setup = run_setup,
                                 .arg = run};
    ST_AUTO(st_buf_release) struct st_buf included = st_buf_new();
    if (!tree_list_included(&p, &included))
        return lacks_files(l, caller->error);
    p.included = st_buf_str(&included);

    bool is_kept = keep_setup(l, &p, commit);
    if (!is_kept && !empty_tree(l, &p, commit))
        return lacks_files(l, l->git.trouble);

    bool was_used = is_kept && is_used(l, tree);
    run->is_warm = l->rules.reuses_trees || (was_used && has_leftovers(l, tree));
    struct land_checked checked = prepare_and_check(run, &p, commit);
    bool is_upset = checked.upset != LAND_NOT_UPSET;
    if (!was_used || is_upset || !may_be_fault_of_tree(run, checked.verdict, is_target))
        return checked;

    ST_TRACE("land: tries %s again in a fresh worktree", run->subject);
    run->subject = land_format(&l->git, "%s, again in a fresh worktree", run->subject);

    /* A failure of the target pauses the queue, so it must not come from a damaged Git directory either. */
    bool is_fresh = is_target ? show_fresh(l, caller, commit) : empty_tree(l, &p, commit);
    return is_fresh ? prepare_and_check(run, &p, commit) : lacks_files(l, l->git.trouble);
}

struct land_checked land_check_scratch(struct lander *l, const strata_landing *task,
                                       const struct land_subject *subject)
{
    if (!l->serves_run && !l->has_warned)
        tree_warn_of_borrowing(l->host, &l->trees);
    l->has_warned = true;

    struct check_run run = {.lander = l, .task = task, .subject = subject->name};
    tree_environment_make(l->host, &l->trees, &run.environment);
    tree_environment_add(&run.environment, land_format(&l->git, "STRATA_TASK=%s", task->id));
    struct tree_caller caller = {.goes_on = keep_turn, .arg = l, .git = land_root(&l->git)};

    land_announce_check(l, task, run.subject);
    struct land_checked checked =
        check_in_fit_tree(&run, &caller, subject->commit, subject->is_target);
    tree_caller_release(&caller);
    tree_environment_release(&run.environment);

    bool needs_fresh_check = checked.verdict == LAND_CHECK_PASSED && run.is_warm &&
                             !subject->is_target && task->rule.lands;
    if (needs_fresh_check && !land_warm_note(&l->git, &l->turn.scratch, task->id))
        return lacks_files(l, l->git.trouble);
    return checked;
}

struct land_checked land_check_in_place(struct lander *l, const strata_landing *task)
{
    if (l->rules.confines)
        return lacks_files(l, "a sandboxed check needs a commit");

    struct check_run run = {.lander = l, .task = task, .subject = task->dir};
    tree_environment_add(&run.environment, tree_slot_setting());
    tree_environment_add(&run.environment, land_format(&l->git, "STRATA_TASK=%s", task->id));

    land_announce_check(l, task, run.subject);
    return run_check(&run, task->dir);
}
