/* worker_worktree.c - where a worker's command runs: in the task's own work tree, or in the shared one. */
#include "actions/output/remarks.h"
#include "api/commits/composed.h"
#include "api/internal/landing_exceptions.h"
#include "api/internal/lost_prerequisite.h"
#include "base/os/sandbox_relay.h"
#include "base/util/text_scan.h"
#include "runner/host/retrying.h"
#include "runner/scheduler/worker.h"
#include "runner/worktrees/task_worktree_live.h"
#include "runner/worktrees/worktree_pool.h"

/* How often the claim is looked at while Git or the set-up runs: below a sixth of any term. */
#define LOOK_MS 80
/* A worker that has to end still looks at the target, but does not wait for a long check. */
#define LAST_LOOK_MS 2000

/* A wrapper that cannot start would use up the attempts of all tasks. */
static int check_wrapper(struct worker *w)
{
    const struct work_attempt *a = &w->attempt;
    struct task_trees trees;
    if (!w->settings->has_trees || !a->rules.rule.lands || !task_trees_find(w->h, &trees))
        return host_error(w->h, STRATA_DENIED,
                          "use `strata run`, with a target branch: strata rules --land BRANCH",
                          "task %s must run in a sandbox, but has no worktree of its own",
                          a->task.id);

    uint64_t mark = st_checksum(a->rules.confine, strlen(a->rules.confine));
    ST_AUTO(tree_caller_release) struct tree_caller caller = {0};
    if (mark != w->tried_wrapper && !tree_confine_try(&caller, &trees, &a->rules))
        return host_error(w->h, STRATA_DENIED, TREE_CONFINE_HINT, "task %s cannot be sandboxed: %s",
                          a->task.id, caller.error);

    w->tried_wrapper = mark;
    return 0;
}

int work_read_landing(struct worker *w)
{
    struct work_attempt *a = &w->attempt;
    bool needs_rule = w->settings->has_trees || w->settings->gives_brief;
    if (!needs_rule || w->h->s == NULL)
        return 0;

    int code = tree_rules_read(w->h->s, a->task.id, w->settings->setup, &a->rules);
    if (code != STRATA_OK)
        return host_fail(w->h, code);

    const strata_landing_rule *rule = &a->rules.rule;
    if (rule->lands && !rule->known && w->settings->has_trees)
        return host_error(w->h, STRATA_DENIED, TREE_RULE_LACKING_HINT,
                          "task %s has to land, but %s", a->task.id,
                          tree_rules_lack(w->h, &a->rules));

    (void)snprintf(a->target, sizeof a->target, "%s", rule->lands ? rule->target : "");
    a->check = rule->checks && rule->known ? rule->check : NULL;
    return a->rules.confines ? check_wrapper(w) : 0;
}

static bool keeps_claim(void *worker)
{
    struct worker *w = worker;
    struct work_attempt *a = &w->attempt;
    uint64_t now_ms = st_clock_ms(ST_CLOCK_BOOT);
    if (now_ms - a->looked_ms >= LOOK_MS && a->stop == WORK_NOT_STOPPED) {
        a->looked_ms = now_ms;
        a->sign_ms = st_clock_ms(ST_CLOCK_AWAKE);
        work_tick(w);
    }
    return a->stop == WORK_NOT_STOPPED && !a->term.lost;
}

static void make_environment(struct worker *w)
{
    struct tree_environment *environment = &w->attempt.environment;
    tree_environment_make(w->h, &w->trees, environment);
    if (w->author != NULL)
        tree_environment_add_identity(environment, w->author);
}

/* The operator may have removed that code on purpose, so the task still starts. */
static void tell_of_lost_prerequisite(struct worker *w, struct st_buf *advice)
{
    const struct work_attempt *a = &w->attempt;
    struct st_lost_prerequisite lost;
    if (st_find_lost_prerequisite(w->h->s, a->task.id, NULL, &lost) != STRATA_OK) {
        host_warn(w->h, "cannot tell whether %s has the code that task %s needs: %s", a->target,
                  a->task.id, strata_last_error(w->h->s)->message);
        return;
    }
    if (lost.task[0] == '\0')
        return;

    const char *is = lost.is_certain ? "is" : "may be";
    const char *text = host_format(w->h,
                                   "depends on task %s, whose change %s missing from %s. To have "
                                   "that redone: strata undo %s --again",
                                   lost.task, is, a->target, lost.task);
    host_warn(w->h, "task %s %s", a->task.id, text);
    remark_write(w->h->s, a->task.id, "prerequisite", text);
    st_buf_printf(advice,
                  "The change of task %s %s missing from %s. If you need it, do not bring it "
                  "back yourself: ask the operator.\n\n",
                  lost.task, is, a->target);
}

static void tell_of_missing_sandbox(struct worker *w)
{
    const struct work_attempt *a = &w->attempt;
    if (!a->rules.wants_default_sandbox || task_tree_is_confined(&a->tree))
        return;

    if (a->rules.confines) {
        const char *text = "ran without a sandbox, because its worktree was made without one, and "
                           "has unfinished work";
        host_warn(w->h, "task %s %s", a->task.id, text);
        remark_write(w->h->s, a->task.id, "sandbox", text);
    } else if (!w->has_named_missing_sandbox) {
        /* The preflight has warned. A remark for each task would crowd the others out of the report. */
        w->has_named_missing_sandbox = true;
        remark_write(w->h->s, a->task.id, "sandbox",
                     "ran without a sandbox, like the rest of its run, because bubblewrap is "
                     "missing or cannot start");
    }
}

/* The rule or the repositories may have changed since the task's earlier work. */
static bool earlier_work_fits(struct own_tree *t)
{
    if (!st_target_has_members(t->target) || !task_tree_is_ready(t) || task_tree_is_outdated(t))
        return true;

    enum st_code fit = st_composed_check_work(task_git(t), "HEAD", t->target);
    if (fit != ST_CONFLICT && fit != ST_NOT_FOUND)
        return true; /* entering repairs a worktree that Git cannot read */
    return tree_call_fail(&t->caller, "%s. Or drop that work: strata reopen %s --fresh",
                          host_format(t->h, "%s", t->caller.fault.message), t->task);
}

bool work_enter_tree(struct worker *w, const char *commit, struct st_buf *advice)
{
    struct work_attempt *a = &w->attempt;
    if (!w->settings->has_trees || a->target[0] == '\0')
        return true;

    st_relay_begin();
    make_environment(w);
    a->tree = (struct own_tree){
        .h = w->h,
        .s = w->h->s,
        .trees = &w->trees,
        .task = a->task.id,
        .target = a->target,
        .rules = &a->rules,
        .command = {w->program, w->settings->client, w->settings->arguments},
        .caller = {.goes_on = keeps_claim, .arg = w, .environment = a->environment.list}};
    if (!task_tree_lock(&a->tree, true))
        return false;

    /* The last job in this tree may have been killed. */
    task_tree_notice_bypass(&a->tree);
    if (!earlier_work_fits(&a->tree))
        return false;

    tree_pool_join(&a->tree);
    if (!tree_git_conclude(&a->tree.caller,
                           task_tree_enter(&a->tree, commit, a->is_review, advice)))
        return false;

    tell_of_missing_sandbox(w);
    a->git_variable = tree_git_variable(&a->environment, task_tree_lend_live_files(&a->tree));
    if (!a->is_review)
        tell_of_lost_prerequisite(w, advice);
    return task_tree_watch_target(&a->tree, w->agent);
}

/* --- an agent that has moved the target ------------------------------------------------------- */

/* Unlike keeps_claim(), this goes on after the command was stopped, and without a claim. */
static bool goes_on_looking(void *worker)
{
    struct worker *w = worker;
    struct work_attempt *a = &w->attempt;
    uint64_t now_ms = st_clock_ms(ST_CLOCK_BOOT);
    work_keep_claim(w);

    if (a->dismissed_ms == 0 && (host_end_asked != 0 || work_is_dismissed(w)))
        a->dismissed_ms = now_ms;
    return a->dismissed_ms == 0 || now_ms - a->dismissed_ms < LAST_LOOK_MS;
}

bool work_find_bypass(struct worker *w, struct tree_bypass *bypass)
{
    struct own_tree *tree = &w->attempt.tree;
    tree->caller.goes_on = goes_on_looking;
    bool is_found = task_tree_find_bypass(tree, bypass);
    tree->caller.goes_on = keeps_claim;
    return is_found;
}

void work_open_bypass(struct worker *w, const struct tree_bypass *bypass)
{
    struct own_tree *tree = &w->attempt.tree;
    tree->caller.goes_on = goes_on_looking;
    const char *text = task_tree_open_bypass(tree, bypass);
    tree->caller.goes_on = keeps_claim;

    if (!w->settings->is_run)
        host_warn(w->h, "%s", text);
    work_show(w, RUN_NOTE, text);
}

struct bypass_search {
    const char *task;
    char *commit;
};

static int note_bypassed_commit(void *arg, const struct st_landing_bypass *bypass)
{
    const struct bypass_search *search = arg;
    if (strcmp(bypass->task, search->task) == 0)
        (void)snprintf(search->commit, ST_OBJECT_ID_SIZE, "%.*s",
                       (int)strcspn(bypass->commits, " \n"), bypass->commits);
    return 0;
}

bool work_bypassed_commit(struct worker *w, char commit[ST_OBJECT_ID_SIZE])
{
    commit[0] = '\0';
    struct bypass_search search = {w->attempt.task.id, commit};
    (void)st_landing_bypass_each(w->h->s, note_bypassed_commit, &search);
    return st_object_id_valid(commit);
}

/* --- leaving ---------------------------------------------------------------------------------- */

void work_leave_tree(struct worker *w)
{
    struct work_attempt *a = &w->attempt;

    a->tree.caller.goes_on = NULL;
    if (a->tree.is_locked) {
        st_fd_touch(a->tree.lock_fd); /* tells the leader that this run has used the worktree */
        task_tree_settle_stashes(&a->tree);
        task_tree_pass_on(&a->tree);
    }

    st_relay_end();
    task_tree_release(&a->tree);
    tree_environment_release(&a->environment);
    tree_rules_release(&a->rules);
    a->check = NULL;
}
