/* work_loop.c - a worker's loop. It takes tasks by itself, or when its leader says so. */
#include "cli/base/git_call.h"
#include "cli/work/work_directory.h"
#include "cli/work/worker.h"
#include "host/retrying.h"
#include "store/system/process_link.h"

/* How long one look for work waits before signals are looked at. */
#define WAIT_STEP_MS        1000
#define WAIT_SERVER_STEP_MS 5000

static bool another_copy_decides(struct worker *w, int code)
{
    return code == STRATA_UNAVAILABLE && w->c->s != NULL &&
           strata_coordinator_here(w->c->s) == STRATA_UNAVAILABLE;
}

static int cannot_take(struct worker *w, int code)
{
    strata_error why = *reach_last_error(w->c->s);
    if (another_copy_decides(w, code))
        cli_note(w->c, "with --assigned, the worker waits here for tasks that are assigned to it");
    return cli_fail_with(w->c, code, &why);
}

static void begin_term(struct worker *w)
{
    w->attempt.term = child_term_begin(w->settings->term_ms, w->attempt.task.left_ms);
    w->attempt.renewed_ms = st_clock_ms(ST_CLOCK_BOOT);
}

static int take_unless_paused(struct worker *w, const strata_task_query *query, uint64_t wait_ms)
{
    if (host_awaits_recovery(cli_host(w->c)))
        return STRATA_TIMEOUT;

    int code =
        reach_task_next(w->c->s, query, wait_ms, w->settings->term_ms, w->run, &w->attempt.task);
    if (code != STRATA_OK || !host_awaits_recovery(cli_host(w->c)))
        return code;

    /* The call has waited through the recovery. */
    work_give_back(w, HOST_RECOVERY_PAUSE);
    return STRATA_TIMEOUT;
}

/* STRATA_TIMEOUT: nothing was ready within `wait_ms`, or a recovery pauses the workers. */
static int take(struct worker *w, const char *taker, uint64_t wait_ms)
{
    strata_task_query query = work_query(w->c, taker);
    uint64_t since_ms = st_clock_ms(ST_CLOCK_AWAKE);
    uint64_t patience_ms = cli_ms(w->c, &opt_wait, UINT64_MAX);
    uint64_t step_max = w->c->s != NULL ? WAIT_STEP_MS : WAIT_SERVER_STEP_MS;
    for (uint64_t left = wait_ms;;) {
        uint64_t step = left < step_max ? left : step_max;
        int code = take_unless_paused(w, &query, step);
        begin_term(w);
        if (cli_given(w->c, &opt_work_assigned) && another_copy_decides(w, code)) {
            strata_agent_sign(w->c->s, "next");
            st_sleep_ms(step);
            code = STRATA_TIMEOUT;
        }
        if (code != STRATA_TIMEOUT && host_try_again(cli_host(w->c), code, since_ms, patience_ms))
            continue;

        left -= step;
        if (code != STRATA_TIMEOUT || host_end_asked != 0 || left == 0)
            return code;
        if (host_awaits_recovery(cli_host(w->c)))
            return code;
    }
}

/* Waits until a person has cleared the doubt of a recovery. False: the worker ends instead. */
static bool outlast_recovery(struct worker *w, uint64_t wait_ms)
{
    if (!host_awaits_recovery(cli_host(w->c)))
        return true;

    cli_warn(w->c, "no task is taken: " HOST_RECOVERY_PAUSE);
    uint64_t since_ms = st_clock_ms(ST_CLOCK_AWAKE);
    while (host_awaits_recovery(cli_host(w->c))) {
        if (st_clock_ms(ST_CLOCK_AWAKE) - since_ms >= wait_ms || host_end_asked != 0)
            return false;

        strata_agent_sign(w->c->s, "next");
        st_sleep_ms(WAIT_STEP_MS);
    }
    return true;
}

static int work_alone(struct worker *w)
{
    uint64_t limit = w->settings->limit;
    uint64_t wait_ms = w->settings->follows ? UINT64_MAX : cli_ms(w->c, &opt_wait, 0);
    int status = 0;
    while (status == 0 && host_end_asked == 0 && (limit == 0 || w->tally.attempts < limit)) {
        if (!outlast_recovery(w, wait_ms))
            break;

        status = work_check_budget(w);
        if (status != 0)
            break;

        w->attempt = (struct work_attempt){0};
        int code = take(w, w->c->agent, wait_ms);
        if (code == STRATA_TIMEOUT && host_awaits_recovery(cli_host(w->c)))
            continue;
        if (code == STRATA_TIMEOUT)
            break;
        status = code == STRATA_OK ? work_attempt_run(w) : cannot_take(w, code);
    }
    return status;
}

/* --- as a job --------------------------------------------------------------------------------- */

/* STRATA_TIMEOUT: another agent was faster. */
static int take_review(struct worker *w, const char *task)
{
    w->attempt.is_review = true;
    int code =
        strata_review_claim(w->c->s, task, 0, w->settings->term_ms, w->run, &w->attempt.task);
    begin_term(w);
    return code == STRATA_OK ? code : STRATA_TIMEOUT;
}

static void tell_leader(struct worker *w, struct job_report *report)
{
    (void)cli_flush(w->c);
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
    if (w->shares_budget && work_budget_check(&w->budget, NULL) == STRATA_DENIED)
        return 0;

    int code = order->reviews ? take_review(w, order->task) : take(w, order->taker, 0);
    if (code != STRATA_OK)
        return code == STRATA_TIMEOUT ? 0 : cannot_take(w, code);

    /* A task for AGENT@COPY has no claim, so each job would take it. */
    if (w->attempt.task.token == 0 && !order->is_alone)
        return 0;

    int status = w->shares_budget ? 0 : work_check_budget(w);
    if (status != 0) {
        work_give_back(w, "the budget has no room for it");
        return status;
    }

    tell_leader(w, &(struct job_report){.news = JOB_BEGAN});
    return work_attempt_run(w);
}

static int work_for_leader(struct worker *w)
{
    struct job_order order;
    int status = 0;
    while (status == 0 && host_end_asked == 0 && st_link_receive(w->link, &order, sizeof order)) {
        w->attempt = (struct work_attempt){.report = {.news = JOB_NOTHING}};
        status = follow_order(w, &order);
        w->attempt.report.status = status;
        tell_leader(w, &w->attempt.report);
    }
    return status;
}

/* --- beginning and ending --------------------------------------------------------------------- */

static int find_trees(struct worker *w)
{
    if (!w->settings->has_trees)
        return 0;
    if (!task_trees_find(cli_host(w->c), &w->trees))
        return cli_error(w->c, STRATA_IO, "set HOME or XDG_STATE_HOME",
                         "there is no place for work trees");

    /* Git would refuse each commit, but only after the agent has done its work. */
    bool in_git = st_exists(st_path_in(w->trees.root, ".git").text);
    if (in_git && git_call(w->c, "var", "GIT_COMMITTER_IDENT", NULL) == NULL)
        w->author = cli_format(w->c, "GIT_AUTHOR_NAME=%s", w->c->agent);

    w->program = child_find(cli_host(w->c), w->settings->program);
    return 0;
}

static int work(struct worker *w)
{
    struct work_directory directory;
    const char *state_dir = w->c->s != NULL ? strata_state_dir(w->c->s) : NULL;
    while (!work_directory_make(&directory, state_dir))
        if (!host_wait_for_room(cli_host(w->c)))
            return cli_cannot_write(w->c, state_dir != NULL ? state_dir : directory.path.text);
    w->checkpoint = cli_format(w->c, "%s/checkpoint", directory.path.text);

    int status = host_awaits_recovery(cli_host(w->c)) ? 0 : work_check_new_keys(w);
    if (status == 0)
        status = find_trees(w);
    reach_beat(w->c->s);
    host_watch_signals();
    if (status == 0)
        status = w->link >= 0 ? work_for_leader(w) : work_alone(w);

    work_directory_remove(&directory);
    if (!w->settings->is_run)
        work_tally_print(&w->tally, w->c);
    work_tally_release(&w->tally);
    return status;
}

int work_until_end(struct cli *c, const struct work_settings *settings)
{
    struct worker w = {
        .c = c, .settings = settings, .link = -1, .run_fd = -1, .budget = work_budget_of(c)};
    if (cli_given(c, &opt_work_link))
        w.link = st_link_adopt(
            (int)cli_number(c, "--job-link", cli_value(c, &opt_work_link), INT32_MAX));
    if (cli_open_with_room(c) != 0)
        return c->status;

    int code;
    do
        code = reach_run_begin(c->s, &w.run, &w.run_fd);
    while (code == STRATA_NO_SPACE && host_try_again(cli_host(c), code, 0, 0));

    int status = code == STRATA_OK || code == STRATA_UNAVAILABLE ? work(&w) : cli_fail(c, code);
    if (w.run_fd >= 0)
        strata_run_end(c->s, w.run, w.run_fd);
    return status;
}
