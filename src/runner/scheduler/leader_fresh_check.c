/*
 * leader_fresh_check.c - checks the last commit of a run once more, in a fresh worktree.
 *
 * A reused worktree has what earlier checks and setups have built, and that can make a broken commit pass. Any task
 * since the last fresh check (land_warm.h) may have been the first to depend on it. So unless the commit passes, each
 * gets a remark, and the report begins with that. The remarks of a failure reach all clones, and keep them from
 * reusing worktrees (tree_rules_read()) until a pass removes them. Only a check that ran on the same branch is a pass.
 */
#include "api/internal/landing_exceptions.h"
#include "runner/scheduler/leader_process.h"

#include "actions/output/remarks.h"
#include "actions/output/summaries/report.h"
#include "api/internal/held_tasks.h"
#include "base/util/text_scan.h"
#include "engine/core/stored_phrases.h"
#include "runner/merge_queue/land_warm.h"
#include "runner/scheduler/fresh_fix.h"
#include "runner/scheduler/fresh_verdict.h"
#include "runner/worktrees/failing_target.h"
#include "runner/worktrees/worktree_pool.h"

#define DRAW_MS 500
/* How often an idle run looks at a branch that has failed. For a remote's branch, that takes a fetch. */
#define WATCH_MS        2000
#define WATCH_REMOTE_MS 30000

/* Beside the STRATA_BYPASS_*: the check is left to a later run, or to another clone. */
#define NOT_NOW (-1)

struct fresh_checks {
    struct leader_process *p;
    bool (*goes_on)(void *arg);
    struct land_git git;
    json_t *notes;    /* see land_warm_read() */
    json_t *failures; /* see remarks_find_fresh_failures() */
    json_t *commits;  /* by each task of those two: the commit that has landed, or has failed */
    json_t *fixes;    /* by each open task for a fix: its target branch */
    json_t *verdicts; /* by a target branch and its check: a STRATA_BYPASS_*, or NOT_NOW */
};

struct fresh_check {
    struct fresh_checks *all;
    struct leader_process *p;
    uint64_t drawn_ms;
    struct own_tree tree; /* only to name the task and its rules */
    json_t *tasks;        /* that have landed on its target branch */
    struct fresh_facts facts;
    char commit[ST_OBJECT_ID_SIZE], tip[ST_OBJECT_ID_SIZE];
};

static bool keeps_going(void *arg)
{
    struct fresh_check *check = arg;
    const struct run_display *display = &check->p->settings->display;
    uint64_t now_ms = st_clock_ms(ST_CLOCK_AWAKE);
    if (now_ms - check->drawn_ms >= DRAW_MS) {
        check->drawn_ms = now_ms;
        display->draw(display->screen);
    }
    return check->all->goes_on(NULL);
}

static bool is_below_tip(struct fresh_check *check, const char *commit)
{
    return check->tip[0] != '\0' &&
           st_git_is_ancestor(land_root(&check->all->git), commit, check->tip);
}

/* The rule may have changed since a failure, or differ between clones. So a failure names its own branch. */
static bool is_of_branch(struct fresh_checks *all, const char *task, const char *target)
{
    const json_t *failure = json_object_get(all->failures, task);
    if (failure != NULL)
        return strcmp(remark_failure_of(failure).target, target) == 0;

    strata_landing_rule rule;
    return strata_landing_rule_get(all->p->h->s, task, &rule) != STRATA_OK ||
           strcmp(rule.target, target) == 0;
}

/* Leaves out what an operator has taken off a local branch. Our copy of a remote's branch may be behind, so it proves
 * no such thing. False: Git has failed. */
static bool find_last_commit(struct fresh_check *check)
{
    struct land_git *g = &check->all->git;
    struct st_git *git = land_root(g);
    struct st_git_target target;
    if (st_git_target_find(git, check->tree.target, &target) != ST_OK)
        return land_git_failed(g);

    bool is_local = target.remote[0] == '\0';
    struct fresh_facts *facts = &check->facts;
    if (check->tree.rules->is_cold)
        facts->may_be_behind = st_git_target_fetch(git, &target) != ST_OK;
    if (!st_git_resolve(git, target.ref, check->tip))
        check->tip[0] = '\0';

    json_t *commits = check->all->commits;
    for (void *at = json_object_iter(commits); at != NULL;
         at = json_object_iter_next(commits, at)) {
        const char *task = json_object_iter_key(at);
        const char *commit = json_string_value(json_object_iter_value(at));
        if (!is_of_branch(check->all, task, check->tree.target))
            continue;

        bool is_here = st_git_has_commit(git, commit);
        if (json_object_get(check->all->failures, task) != NULL) {
            facts->has_failure = true;
            facts->has_moved_since |= !st_text_starts(st_str_of(check->tip), commit);
            facts->may_be_behind |= is_local && !is_here;
        } else if (!is_here || (is_local && !is_below_tip(check, commit))) {
            continue;
        } else if (check->commit[0] == '\0' || !st_git_is_ancestor(git, commit, check->commit)) {
            (void)snprintf(check->commit, sizeof check->commit, "%s", commit);
        }
        facts->has_warm_work |= json_object_get(check->all->notes, task) != NULL;
        check->tasks = out_json_append(check->tasks, json_string(task));
    }

    if (facts->has_failure)
        memcpy(check->commit, check->tip, sizeof check->commit);
    return land_git_answered(g);
}

/* What has passed in the reused worktrees proves nothing any more. */
static void forget_warm_checks(struct fresh_check *check)
{
    struct leader_process *p = check->p;
    land_scratch_forget(&check->all->git, p->trees.dir.text, check->tree.target,
                        check->tree.rules->check_jobs);
    st_tree_remove(st_path_in(p->trees.dir.text, "trial" TREE_PASSED).text);
    tree_pool_trim(p->h->s, &p->trees, 0);
}

static void tell(struct fresh_check *check, const char *kind, const char *text, const char *output)
{
    struct host *h = check->p->h;
    leader_show(check->p, RUN_NOTE, NULL, text);

    const char *task = NULL;
    for (size_t i = 0; i < json_array_size(check->tasks); i++) {
        task = json_string_value(json_array_get(check->tasks, i));
        remark_write(h->s, task, kind, text);
    }

    const char *all = host_format(h, "--- %s:\n%s\n", text, output);
    strata_output_writer *writer = strata_output_begin(h->s, STRATA_OUTPUT_TASK, task);
    strata_output_add(writer, all, strlen(all));
    strata_output_end(writer, false);
}

static int note_fix(void *fixes, const strata_task *t)
{
    struct st_str target = fresh_fix_target(t);
    if (target.n > 0)
        (void)json_object_set_new(fixes, t->id, json_stringn(target.p, target.n));
    return STRATA_OK;
}

/* Updates all->fixes. If that fails, the next run sees to them. */
static void find_fixes(struct fresh_checks *all)
{
    strata_task_query query = {.size = sizeof query, .view = STRATA_TASKS_UNFINISHED};
    (void)strata_task_each(all->p->h->s, &query, note_fix, all->fixes);
    query.view = STRATA_TASKS_FAILED;
    (void)strata_task_each(all->p->h->s, &query, note_fix, all->fixes);
}

static bool has_fix_task(struct fresh_check *check)
{
    json_t *fixes = check->all->fixes;
    find_fixes(check->all);
    for (void *at = json_object_iter(fixes); at != NULL; at = json_object_iter_next(fixes, at))
        if (strcmp(json_string_value(json_object_iter_value(at)), check->tree.target) == 0)
            return true;
    return false;
}

static void cancel_needless_fixes(struct fresh_checks *all)
{
    struct host *h = all->p->h;
    json_t *fixes = all->fixes;
    find_fixes(all);
    for (void *at = json_object_iter(fixes); at != NULL; at = json_object_iter_next(fixes, at)) {
        const char *target = json_string_value(json_object_iter_value(at));
        json_auto_t *failures = json_object();
        int code = remarks_find_fresh_failures(h->s, target, failures);
        if (code == STRATA_OK && json_object_size(failures) == 0)
            (void)fresh_fix_cancel(h, json_object_iter_key(at), target);
    }
}

/* The new task has the channel of the last one that landed, so that the same rules apply to it. */
static void ask_for_fix(struct fresh_check *check, const char *finding)
{
    struct host *h = check->p->h;
    size_t count = json_array_size(check->tasks);
    const char *last = json_string_value(json_array_get(check->tasks, count - 1));
    const char *data = host_format(h, "%s" ST_PHRASE_FIX_DATA " `strata output %s` has the output.",
                                   finding, last);
    strata_task_new fix = {.size = sizeof fix,
                           .title = host_format(h, "Make %s pass its check", check->tree.target),
                           .data = data,
                           .data_size = strlen(data)};

    strata_task t;
    if (strata_task_get(h->s, last, &t) == STRATA_OK && t.channel[0] != '\0')
        fix.channel = host_format(h, "%s", t.channel);

    char id[STRATA_TASK_SIZE];
    const char *question = host_format(h, "%s" ST_PHRASE_FIX_QUESTION, finding);
    if (st_task_add_asking(h->s, &fix, 0, question, id, NULL) != STRATA_OK)
        host_warn(h, "`strata pending` will not show that %s: %s", finding,
                  strata_last_error(h->s)->message);
}

static const char *subject_of(const struct fresh_check *check, const char *commit)
{
    return host_format(check->p->h, "%s (%.*s)", check->tree.target, REPORT_COMMIT_SHOWN, commit);
}

static int check_commit(struct fresh_check *check, const char *commit, char output[TREE_ERROR_SIZE])
{
    struct host *h = check->p->h;
    const char *subject = subject_of(check, commit);
    leader_show(check->p, RUN_NOTE, NULL,
                host_format(h, "checking %s in a fresh worktree", subject));

    uint64_t began_ms = st_clock_ms(ST_CLOCK_AWAKE);
    int result = ST_BYPASS_UNCHECKED;
    for (unsigned tries = 0; tries <= check->tree.rules->check_retries && check->all->goes_on(NULL);
         tries++) {
        result = task_tree_check_commit(&check->tree, commit, output);
        if (result != ST_BYPASS_FAILS)
            break;
    }

    struct say_words span = say_span(st_clock_ms(ST_CLOCK_AWAKE) - began_ms);
    if (result == ST_BYPASS_PASSES)
        leader_show(check->p, RUN_NOTE, NULL,
                    host_format(h, "%s passes in a fresh worktree, after %s", subject, span.text));
    return result;
}

/* A later commit may have fixed it. If that gets a verdict, it becomes check->commit. */
static int check_commit_or_tip(struct fresh_check *check, char output[TREE_ERROR_SIZE])
{
    int result = check_commit(check, check->commit, output);
    if (result == ST_BYPASS_PASSES || strcmp(check->commit, check->tip) == 0 ||
        !is_below_tip(check, check->commit))
        return result;

    char of_tip[TREE_ERROR_SIZE];
    int later = check_commit(check, check->tip, of_tip);
    if (later == ST_BYPASS_UNCHECKED)
        return result;

    memcpy(check->commit, check->tip, sizeof check->commit);
    memcpy(output, of_tip, sizeof of_tip);
    return later;
}

/* ST_BYPASS_NO_CHECK: the branch or its new commits are gone. */
static int judge(struct fresh_check *check)
{
    struct host *h = check->p->h;
    if (!find_last_commit(check)) {
        host_warn(h, "cannot check %s in a fresh worktree: %s", check->tree.target,
                  check->all->git.trouble);
        return ST_BYPASS_UNCHECKED;
    }
    if (check->commit[0] == '\0')
        return ST_BYPASS_NO_CHECK;

    check->facts.has_fix_task = has_fix_task(check);
    if (!fresh_check_is_due(check->facts))
        return NOT_NOW;

    char output[TREE_ERROR_SIZE] = "the run was stopped";
    int result = check_commit_or_tip(check, output);
    check->facts.has_fix_task = has_fix_task(check); /* another run may have added one meanwhile */
    struct fresh_orders orders = fresh_check_decide(check->facts, result);

    const char *subject = subject_of(check, check->commit);
    const char *finding = host_format(h, "%s" ST_PHRASE_FRESH_FAILED, subject);
    if (orders.records_failure) {
        tell(check, REMARK_FRESH_FAILED, finding, output);
        failing_target_note(h, check->tree.rules, check->commit, output);
    } else if (result != ST_BYPASS_PASSES) {
        bool is_setup = st_text_starts(st_str_of(output), TREE_SETUP_FAILURE);
        const char *why = is_setup ? " (the setup failed)" : "";
        tell(check, REMARK_FRESH_UNKNOWN,
             host_format(h, "%s could not be checked in a fresh worktree%s", subject, why), output);
    } else {
        failing_target_note(h, check->tree.rules, check->commit, NULL);
    }

    if (orders.offers_fix)
        ask_for_fix(check, finding);
    if (orders.discards_worktrees)
        forget_warm_checks(check);
    return result;
}

static int verdict_for(struct fresh_checks *all, const char *task)
{
    struct leader_process *p = all->p;
    ST_AUTO(tree_rules_release) struct tree_rules rules = {0};
    int code = tree_rules_read(p->h->s, task, p->settings->setup, &rules);
    bool is_retargeted = code == STRATA_OK && !is_of_branch(all, task, rules.rule.target);
    if (code == STRATA_NOT_FOUND ||
        is_retargeted) /* a failure outlives its tasks and their rules */
        code = tree_rules_read(p->h->s, NULL, p->settings->setup, &rules);
    if (code != STRATA_OK) {
        host_warn(p->h, "cannot tell whether task %s needs a check in a fresh worktree: %s", task,
                  strata_last_error(p->h->s)->message);
        return ST_BYPASS_UNCHECKED;
    }
    if (!rules.rule.checks || !rules.rule.lands)
        return ST_BYPASS_NO_CHECK;
    if (!rules.rule.known && json_object_get(all->notes, task) != NULL) {
        host_warn(p->h, "cannot check task %s in a fresh worktree: %s", task,
                  tree_rules_lack(p->h, &rules));
        return ST_BYPASS_UNCHECKED;
    }
    if (!rules.rule.known || !is_of_branch(all, task, rules.rule.target))
        return NOT_NOW;

    const char *key = host_format(p->h, "%s %016llx", rules.rule.target,
                                  (unsigned long long)tree_rules_mark(&rules));
    if (json_object_get(all->verdicts, key) != NULL)
        return (int)json_integer_value(json_object_get(all->verdicts, key));

    struct fresh_check check = {.all = all, .p = p, .tasks = json_array()};
    check.tree = (struct own_tree){.h = p->h,
                                   .s = p->h->s,
                                   .trees = &p->trees,
                                   .task = task,
                                   .target = rules.rule.target,
                                   .rules = &rules,
                                   .caller = {.goes_on = keeps_going, .arg = &check}};
    int result = judge(&check);
    json_decref(check.tasks);
    tree_slot_release();
    out_need_memory(json_object_set_new_nocheck(all->verdicts, key, json_integer(result)) == 0);
    return result;
}

/* A task that has not landed yet stays in the notes. An archived one is too old to blame. */
static bool find_commits(struct fresh_checks *all)
{
    strata *s = all->p->h->s;
    for (void *at = json_object_iter(all->notes); at != NULL;
         at = json_object_iter_next(all->notes, at)) {
        const char *task = json_object_iter_key(at);
        strata_task_details d = {.size = sizeof d};
        int code = strata_task_describe(s, task, 0, &d);
        if (code != STRATA_OK && code != STRATA_NOT_FOUND)
            return land_trouble(&all->git, "%s", strata_last_error(s)->message);

        bool is_done = code == STRATA_OK && strata_task_stage(&d.task) == STRATA_STAGE_DONE;
        if (is_done && st_object_id_valid(d.commit))
            out_need_memory(json_object_set_new(all->commits, task, json_string(d.commit)) == 0);
    }

    if (remarks_find_fresh_failures(s, NULL, all->failures) != STRATA_OK)
        return land_trouble(&all->git, "%s", strata_last_error(s)->message);
    for (void *at = json_object_iter(all->failures); at != NULL;
         at = json_object_iter_next(all->failures, at)) {
        struct fresh_failure failure = remark_failure_of(json_object_iter_value(at));
        all->commits =
            out_json_set(all->commits, json_object_iter_key(at), json_string(failure.commit));
    }
    return true;
}

static bool check_all(struct fresh_checks *all)
{
    if (!land_warm_read(&all->git, all->notes) || !find_commits(all)) {
        host_warn(all->p->h, "cannot tell which tasks need a check in a fresh worktree: %s",
                  all->git.trouble);
        return false;
    }

    bool have_passed = true;
    for (void *at = json_object_iter(all->commits); at != NULL;
         at = json_object_iter_next(all->commits, at)) {
        const char *task = json_object_iter_key(at);
        int verdict = verdict_for(all, task);
        have_passed &= verdict != ST_BYPASS_FAILS && verdict != ST_BYPASS_UNCHECKED;
        if (verdict == ST_BYPASS_UNCHECKED || verdict == NOT_NOW)
            continue;

        remark_write(all->p->h->s, task, REMARK_FRESH_UNKNOWN, NULL);
        if (verdict == ST_BYPASS_PASSES && json_object_get(all->failures, task) != NULL)
            remark_write(all->p->h->s, task, REMARK_FRESH_FAILED, NULL);

        const char *notes = out_json_get(all->notes, task);
        if (notes[0] != '\0' && !land_warm_settle(&all->git, notes, task))
            host_warn(all->p->h, "the next run checks task %s again: %s", task, all->git.trouble);
    }

    cancel_needless_fixes(all);
    return have_passed;
}

bool leader_failed_branch_has_moved(struct leader_process *p, bool (*goes_on)(void *arg))
{
    uint64_t now_ms = st_clock_ms(ST_CLOCK_AWAKE);
    if (now_ms < p->watch_due_ms || !p->settings->is_run || !p->leader->settings.has_trees)
        return false;

    ST_AUTO(tree_caller_release) struct tree_caller caller = {.goes_on = goes_on};
    json_auto_t *all = json_object();
    json_auto_t *seen = json_object();
    uint64_t before = p->unchecked_tips;
    p->unchecked_tips = 0;
    p->watch_due_ms = now_ms + WATCH_MS;
    (void)remarks_find_fresh_failures(p->h->s, NULL, all);
    for (void *at = json_object_iter(all); at != NULL; at = json_object_iter_next(all, at)) {
        struct fresh_failure failure = remark_failure_of(json_object_iter_value(at));
        if (json_object_get(seen, failure.target) != NULL)
            continue;

        (void)json_object_set_new(seen, failure.target, json_true());
        struct st_git *git = tree_git_in(&caller, p->trees.root);
        struct st_git_target target;
        (void)st_git_target_find(git, failure.target, &target);
        if (target.remote[0] != '\0')
            p->watch_due_ms = now_ms + WATCH_REMOTE_MS;

        char tip[ST_OBJECT_ID_SIZE];
        bool has_tip =
            st_git_target_fetch(git, &target) == ST_OK && st_git_resolve(git, target.ref, tip);
        if (has_tip && !st_text_starts(st_str_of(tip), failure.commit))
            p->unchecked_tips += st_checksum(tip, strlen(tip));
    }
    return p->unchecked_tips != 0 && p->unchecked_tips != before;
}

void leader_check_afresh(struct leader_process *p, bool (*goes_on)(void *arg))
{
    if (!p->settings->is_run || !p->leader->settings.has_trees)
        return;

    json_auto_t *notes = json_object();
    json_auto_t *commits = json_object();
    json_auto_t *failures = json_object();
    json_auto_t *fixes = json_object();
    json_auto_t *verdicts = json_object();
    struct fresh_checks all = {.p = p,
                               .goes_on = goes_on,
                               .notes = notes,
                               .failures = failures,
                               .commits = commits,
                               .fixes = fixes,
                               .verdicts = verdicts};
    land_git_open(&all.git, p->h);
    p->has_failed_afresh = !check_all(&all);
    land_git_close(&all.git);
}
