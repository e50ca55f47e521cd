/* worker_loop.c - a worker's loop. It takes tasks by itself, or when its leader says so. */
#include "actions/output/remarks.h"
#include "actions/tasks/partial_work.h"
#include "actions/tasks/planned_twice.h"
#include "api/internal/front_rules.h"
#include "api/internal/remote_ledger.h"
#include "api/internal/unplaced_task.h"
#include "api/internal/worker_attempts.h"
#include "base/os/job_note.h"
#include "base/os/process_link.h"
#include "base/util/alloc.h"
#include "base/util/text_scan.h"
#include "engine/causal/stage.h"
#include "engine/core/stored_phrases.h"
#include "runner/host/retrying.h"
#include "runner/scheduler/worker.h"
#include "runner/scheduler/worker_directory.h"

#include <errno.h>

/* How long one look for work waits before signals are looked at. */
#define WAIT_STEP_MS        1000
#define WAIT_SERVER_STEP_MS 5000

static bool another_copy_decides(struct worker *w, int code)
{
    return code == STRATA_UNAVAILABLE && w->h->s != NULL &&
           strata_coordinator_here(w->h->s) == STRATA_UNAVAILABLE;
}

static int cannot_take(struct worker *w, int code)
{
    strata_error why = *reach_last_error(w->h->s);
    if (another_copy_decides(w, code))
        host_note(w->h, "with --assigned, the worker waits here for tasks that are assigned to it");
    return host_fail_with(w->h, code, &why);
}

static void begin_term(struct worker *w)
{
    w->attempt.term = child_term_begin(w->settings->term_ms, w->attempt.task.left_ms);
    w->attempt.renewed_ms = st_clock_ms(ST_CLOCK_BOOT);
}

/* Mostly no task is ready, which needs no words. But these tasks are, and no waiting will bring them. */
static void name_tasks_out_of_reach(struct worker *w)
{
    const char *why = reach_last_error(w->h->s)->message;
    if (w->has_named_out_of_reach || strstr(why, ST_TASKS_NEED_TREE) == NULL)
        return;

    host_note(w->h, ST_TASKS_NEED_TREE);
    w->has_named_out_of_reach = true;
}

static int take_unless_paused(struct worker *w, const strata_task_query *query, uint64_t wait_ms)
{
    if (host_awaits_recovery(w->h))
        return STRATA_TIMEOUT;

    work_let_others_wake(w);
    int code =
        reach_task_next(w->h->s, query, wait_ms, w->settings->term_ms, w->run, &w->attempt.task);
    if (code == STRATA_TIMEOUT)
        name_tasks_out_of_reach(w);
    if (code != STRATA_OK || !host_awaits_recovery(w->h))
        return code;

    /* The call has waited through the recovery. */
    work_give_back(w, HOST_RECOVERY_PAUSE);
    return STRATA_TIMEOUT;
}

/* STRATA_TIMEOUT: nothing was ready within `wait_ms`, or a recovery pauses the workers. */
static int take(struct worker *w, const char *taker, uint64_t wait_ms)
{
    strata_task_query query = work_query(w->settings, taker);
    uint64_t since_ms = st_clock_ms(ST_CLOCK_AWAKE);
    uint64_t patience_ms = w->settings->patience_ms;
    uint64_t step_max = w->h->s != NULL ? WAIT_STEP_MS : WAIT_SERVER_STEP_MS;
    for (uint64_t left = wait_ms;;) {
        uint64_t step = left < step_max ? left : step_max;
        int code = take_unless_paused(w, &query, step);
        begin_term(w);
        if (w->settings->awaits_assigned && another_copy_decides(w, code)) {
            strata_agent_sign(w->h->s, "next");
            st_sleep_ms(step);
            code = STRATA_TIMEOUT;
        }
        if (code != STRATA_TIMEOUT && host_try_again(w->h, code, since_ms, patience_ms))
            continue;

        left -= step;
        if (code != STRATA_TIMEOUT || host_end_asked != 0 || left == 0)
            return code;
        if (host_awaits_recovery(w->h))
            return code;
    }
}

/* Waits until a person has cleared the doubt of a recovery. False: the worker ends instead. */
static bool outlast_recovery(struct worker *w, uint64_t wait_ms)
{
    if (!host_awaits_recovery(w->h))
        return true;

    host_warn(w->h, "no task is taken: " HOST_RECOVERY_PAUSE);
    uint64_t since_ms = st_clock_ms(ST_CLOCK_AWAKE);
    while (host_awaits_recovery(w->h)) {
        if (st_clock_ms(ST_CLOCK_AWAKE) - since_ms >= wait_ms || host_end_asked != 0)
            return false;

        strata_agent_sign(w->h->s, "next");
        st_sleep_ms(WAIT_STEP_MS);
        (void)st_remote_ledger_await(w->h->s, ST_AWAITS_RECORD);
    }
    return true;
}

/* The task may have got its dependency after the partial work, or was claimed before its agent's last message. */
static int await_rests(struct worker *w, bool *must_wait)
{
    const strata_task_taken *task = &w->attempt.task;
    const char *why = NULL;
    bool has_rest;
    int code = partial_work_link(w->h->s, &has_rest);
    if (code == STRATA_OK && has_rest)
        code = st_task_set_aside(w->h->s, task->id, task->token, &why);

    *must_wait = why != NULL;
    return code;
}

static bool lands(strata *s, const char *task)
{
    strata_landing_rule rule;
    return strata_landing_rule_get(s, task, &rule) == STRATA_OK && rule.lands;
}

/* The task whose agent has added another one. */
struct task_adder {
    const char *id; /* NULL: no agent of a run has */
    bool has_worktree;
};

/* The remark follows the task by a moment. Until then, its author is still at work. */
static struct task_adder adder_of(struct worker *w, const char *id)
{
    strata *s = w->h->s;
    strata_task t;
    struct st_job_note job;
    if (strata_task_get(s, id, &t) == STRATA_OK &&
        st_job_note_of_agent(strata_state_dir(s), t.author, &job) && job.has_tree &&
        job.began_ms <= t.created_ms)
        return (struct task_adder){host_format(w->h, "%s", job.task), true};

    struct st_str remark = remark_read(s, id, REMARK_ADDED);
    if (!st_take_text(&remark, ST_PHRASE_ADDED_BY))
        return (struct task_adder){0};

    const char *adder = host_format(w->h, "%s", remark.p);
    return (struct task_adder){adder, lands(s, adder)};
}

/* Why the user cannot have meant the task to edit the checkout. *why NULL: that may be meant. */
static int find_misplacement(struct worker *w, const char **why)
{
    const char *id = w->attempt.task.id;
    ST_AUTO(st_buf_release) struct st_buf channels = {.alloc = st_alloc_libc()};
    struct st_rule_exemptions exempt;
    int code = st_task_lacks_channel(w->h->s, id, &channels);
    if (code == STRATA_OK)
        code = st_rules_exempt(w->h->s, id, &exempt);

    *why = NULL;
    if (code != STRATA_OK || exempt.of_target || lands(w->h->s, id))
        return code;
    if (channels.n > 0)
        *why = host_format(w->h, "It has no channel, and only these have landing rules: %s",
                           st_buf_text(&channels));
    else if (adder_of(w, id).has_worktree)
        *why = "An agent in a worktree added it, but it has no target branch";
    return STRATA_OK;
}

/* The task waits for the answer. `why` is for the run's output. */
static int ask_operator(struct worker *w, const char *question, const char *why, bool *must_wait)
{
    const strata_task_taken *task = &w->attempt.task;
    int code = strata_task_ask(w->h->s, task->id, task->token, question);
    *must_wait = code == STRATA_OK;
    if (*must_wait)
        work_show(w, RUN_WAITS, host_format(w->h, "%s; asks an operator", why));
    return code;
}

/* Its agent would edit the user's checkout, and no check would run. Only the user knows its project. */
static int await_channel(struct worker *w, bool *must_wait)
{
    const strata_task_taken *task = &w->attempt.task;
    const char *why;
    int code = find_misplacement(w, &why);
    if (why == NULL)
        return code;

    const char *question = host_format(
        w->h,
        "Which project is it for? %s. Run `strata update %s --channel NAME`, or "
        "`strata rules --task %s --land BRANCH`, and then answer. With `--land none`, it edits "
        "your checkout.",
        why, task->id, task->id);
    return ask_operator(w, question, "has no landing rule", must_wait);
}

/* Otherwise an agent could have a further task do what its own rule forbids. */
static int await_restraints(struct worker *w, bool *must_wait)
{
    const strata_task_taken *task = &w->attempt.task;
    const char *adder = adder_of(w, task->id).id;
    const char *option = NULL;
    int code =
        adder != NULL ? st_task_lacks_restraint(w->h->s, task->id, adder, &option) : STRATA_OK;
    if (option == NULL)
        return code;

    const char *question =
        host_format(w->h,
                    "Which rule is it to have? The agent of task %s added it, but it lacks that "
                    "task's `%s`. Set that or turn it off with `strata rules --task %s`, and then "
                    "answer.",
                    adder, option, task->id);
    return ask_operator(w, question, "has a weaker rule than the task that added it", must_wait);
}

static void warn(void *host, const char *sentence)
{
    host_warn(host, "%s", sentence);
}

/* Gives the claim back if the task must not begin after all. */
static int check_taken(struct worker *w, bool *must_wait)
{
    *must_wait = false;
    if (w->h->s == NULL || w->attempt.is_review)
        return 0;

    uint64_t since_ms = st_clock_ms(ST_CLOCK_AWAKE);
    struct planned_twice_listener listener = {warn, w->h};
    int code;
    do {
        code = planned_twice_check(w->h->s, &w->attempt.task, listener, must_wait);
        if (code == STRATA_OK && !*must_wait && w->settings->gives_brief)
            code = await_rests(w, must_wait);
        if (code == STRATA_OK && !*must_wait && w->settings->is_run)
            code = await_channel(w, must_wait);
        if (code == STRATA_OK && !*must_wait && w->settings->is_run)
            code = await_restraints(w, must_wait);
    } while (host_try_again(w->h, code, since_ms, HOST_PATIENCE_MS));

    if (code == STRATA_OK)
        return 0;

    int status = host_fail(w->h, code);
    work_give_back(w, "its worker could not continue");
    return status;
}

static int run_attempt(struct worker *w)
{
    work_last_words_await(w);
    bool must_wait;
    int status = check_taken(w, &must_wait);
    if (status != 0 || must_wait) {
        w->attempt.report.outcome.news = JOB_CALLED_OFF;
        return status;
    }

    int lock = work_last_words_begin(w);
    do {
        w->attempt.begins_again = false;
        status = work_attempt_run(w);
    } while (w->attempt.begins_again);

    work_last_words_end(w, lock);
    work_excuse_lapse(w);

    /* With --not-now, the leader pauses. Otherwise the same task would fail again at once. */
    bool needs_room = w->attempt.report.outcome.cause == CAUSE_DISK && !w->settings->knows_not_now;
    if (status == 0 && needs_room)
        (void)work_wait_for_room(w);
    return status;
}

static int work_alone(struct worker *w)
{
    uint64_t limit = w->settings->limit;
    uint64_t wait_ms = w->settings->follows ? UINT64_MAX : w->settings->wait_ms;
    int status = 0;
    while (status == 0 && host_end_asked == 0 && (limit == 0 || w->attempts < limit)) {
        if (!outlast_recovery(w, wait_ms))
            break;

        status = work_check_budget(w);
        if (status != 0)
            break;

        w->attempt = (struct work_attempt){0};
        int code = take(w, w->agent, wait_ms);
        if (code == STRATA_TIMEOUT && host_awaits_recovery(w->h))
            continue;
        if (code == STRATA_TIMEOUT)
            break;
        status = code == STRATA_OK ? run_attempt(w) : cannot_take(w, code);
    }
    return status;
}

/* --- as a job --------------------------------------------------------------------------------- */

/* STRATA_TIMEOUT: another agent was faster. */
static int take_review(struct worker *w, const char *task)
{
    w->attempt.is_review = true;
    work_let_others_wake(w);
    int code =
        strata_review_claim(w->h->s, task, 0, w->settings->term_ms, w->run, &w->attempt.task);
    begin_term(w);
    return code == STRATA_OK ? code : STRATA_TIMEOUT;
}

static int take_as_ordered(struct worker *w, const struct job_order *order)
{
    if (order->reviews)
        return take_review(w, order->task);
    if (order->task[0] == '\0')
        return take(w, order->taker, 0);

    int code = work_take_named(w, order);
    if (code != STRATA_OK && order->takes_any)
        return take(w, order->taker, 0);

    begin_term(w);
    return code;
}

static void tell_leader(struct worker *w, struct job_report *report)
{
    w->settings->display.flush(w->settings->display.screen);
    memcpy(report->task, w->attempt.task.id, sizeof report->task);
    report->amount = w->budget.amount;
    (void)st_link_send(w->link, report, sizeof *report);
}

static int follow_order(struct worker *w, const struct job_order *order)
{
    if (order->amount > w->budget.amount)
        w->budget.amount = order->amount;

    /* Whether the budget is used up matters only if there is work for it. */
    w->shares_budget = !order->is_alone;
    w->budget.is_for_review = false;
    bool lacks_room = work_budget_check(&w->budget, NULL) == STRATA_DENIED;
    if (lacks_room && (w->shares_budget || work_budget_is_in_use(w))) {
        w->attempt.report.outcome.awaits_budget = true;
        return 0;
    }

    int code = take_as_ordered(w, order);
    if (code != STRATA_OK)
        return code == STRATA_TIMEOUT ? 0 : cannot_take(w, code);

    /* A task for AGENT@COPY has no claim, so each job would take it. */
    if (w->attempt.task.token == 0 && !order->is_alone)
        return 0;

    w->budget.is_for_review = w->attempt.is_review;
    int status = w->shares_budget ? 0 : work_check_budget(w);
    if (status != 0) {
        work_give_back(w, "the budget has no room for it");
        return status;
    }

    tell_leader(w, &(struct job_report){.outcome.news = JOB_BEGAN});
    return run_attempt(w);
}

static int work_for_leader(struct worker *w)
{
    struct job_order order;
    int status = 0;
    st_job_note_set_end(strata_state_dir(w->h->s), w->agent, 0);
    while (status == 0 && host_end_asked == 0 && st_link_receive(w->link, &order, sizeof order)) {
        w->attempt = (struct work_attempt){.report.outcome.news = JOB_NOTHING};
        status = follow_order(w, &order);
        w->attempt.report.status = status;
        w->attempt.report.failure = w->h->last_failure;
        tell_leader(w, &w->attempt.report);
    }

    st_job_note_set_end(strata_state_dir(w->h->s), w->agent, out_now_ms());
    return status;
}

/* --- beginning and ending --------------------------------------------------------------------- */

static bool git_knows_committer(struct host *h)
{
    ST_AUTO(tree_caller_release) struct tree_caller caller = {0};
    return st_git_do(tree_git_in(&caller, host_dir(h)), "var", "GIT_COMMITTER_IDENT");
}

static int find_trees(struct worker *w)
{
    if (!w->settings->has_trees)
        return 0;
    if (!task_trees_find(w->h, &w->trees))
        return host_error(w->h, STRATA_IO, "set HOME or XDG_STATE_HOME",
                          "there is no directory for worktrees");

    /* Git would refuse each commit, but only after the agent has done its work. */
    bool in_git = st_exists(st_path_in(w->trees.root, ".git").text);
    if (in_git && !git_knows_committer(w->h))
        w->author = host_format(w->h, "GIT_AUTHOR_NAME=%s", w->agent);

    w->program = child_find(w->h, w->settings->program);
    return 0;
}

static int work(struct worker *w)
{
    struct work_directory directory;
    const char *state_dir = w->h->s != NULL ? strata_state_dir(w->h->s) : NULL;
    work_drop_useless_checkpoints(w);
    while (!work_directory_make(&directory, state_dir))
        if (!host_wait_for_room(w->h))
            return host_error(w->h, STRATA_IO, NULL, "cannot write %s: %s",
                              state_dir != NULL ? state_dir : directory.path.text, strerror(errno));
    w->checkpoint = host_format(w->h, "%s/" WORK_CHECKPOINT, directory.path.text);
    w->attempt_note = host_format(w->h, "%s/" WORK_ATTEMPT_NOTE, directory.path.text);

    int status = host_awaits_recovery(w->h) ? 0 : work_check_new_keys(w);
    if (status == 0)
        status = find_trees(w);
    reach_beat(w->h->s);
    host_watch_signals();
    if (status == 0)
        status = w->link >= 0 ? work_for_leader(w) : work_alone(w);

    work_directory_remove(&directory);
    w->settings->display.sum_up(w->settings->display.screen);
    return status;
}

int work_until_end(struct host *h, const struct work_settings *settings)
{
    struct worker w = {.h = h,
                       .settings = settings,
                       .agent = h->open_options.agent,
                       .link = settings->link,
                       .run_fd = -1,
                       .asleep_ms = work_asleep_ms(),
                       .budget = work_budget_of_attempts(h, &settings->budget)};
    host_end_waits_with(w.link);

    int code;
    do
        code = reach_run_begin(h->s, &w.run, &w.run_fd);
    while (host_try_again(h, code, 0, 0));

    int status = code == STRATA_OK || code == STRATA_UNAVAILABLE ? work(&w) : host_fail(h, code);
    if (w.run_fd >= 0)
        strata_run_end(h->s, w.run, w.run_fd);
    return status;
}
