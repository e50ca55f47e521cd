/* work_end.c - what becomes of a task when its worker's command has ended. */
#include "cli/work/worker.h"
#include "host/retrying.h"
#include "output/commit_message.h"
#include "store/system/alloc.h"

#include <inttypes.h>

/* EX_TEMPFAIL of sysexits.h. */
#define STATUS_NOT_NOW 75
/* A client without a login or its tools gives up within this time. Real work takes longer. */
#define QUICK_MS 60000

void work_show(struct worker *w, enum run_event_kind kind, const char *text)
{
    struct run_event event = {
        .kind = kind, .task = w->attempt.task.id, .agent = w->c->agent, .text = text};
    if (w->settings->is_run)
        run_screen_event(w->c, &event);
}

static void report(struct worker *w, enum job_news news, const char *reason)
{
    struct work_attempt *a = &w->attempt;
    a->report.news = news;
    a->report.was_quick =
        a->stop == WORK_NOT_STOPPED && st_clock_ms(ST_CLOCK_AWAKE) - a->began_ms < QUICK_MS;
    out_clean(reason, a->report.reason, sizeof a->report.reason);
}

/* --- ending the task -------------------------------------------------------------------------- */

/* The library records the commit of its handle's directory. So the end needs a handle in the tree. */
static int finish_in_tree(struct worker *w, const strata_task_end *end, strata_error *why)
{
    strata_options options = cli_open_options(w->c);
    options.state_dir = strata_state_dir(w->c->s);
    strata *s;
    int code = strata_open(w->attempt.tree.path.text, &options, &s, why);
    if (code != STRATA_OK)
        return code;

    code = strata_task_finish(s, end, NULL);
    *why = *strata_last_error(s);
    strata_close(s);
    return code;
}

static int finish(struct worker *w, const char *state, struct st_str text, strata_error *why)
{
    struct work_attempt *a = &w->attempt;
    bool has_commit = a->tree.is_locked && strcmp(state, "done") == 0;
    strata_task_end end = {.size = sizeof end,
                           .id = a->task.id,
                           .token = a->task.token,
                           .state = state,
                           .text = text.p,
                           .text_size = text.n,
                           .retry_in_ms = cli_ms(w->c, &opt_retry_in, 0),
                           .commit = has_commit ? "HEAD" : NULL};
    uint64_t since_ms = st_clock_ms(ST_CLOCK_AWAKE);
    int code;
    do {
        code = has_commit ? finish_in_tree(w, &end, why) : reach_task_finish(w->c->s, &end);
        if (!has_commit)
            *why = *reach_last_error(w->c->s);
    } while (host_try_again(cli_host(w->c), code, since_ms, HOST_PATIENCE_MS));

    cli_notices(w->c);
    return code;
}

static int status_of_end(struct worker *w, int code, const strata_error *why)
{
    if (code == STRATA_CONFLICT)
        cli_warn(w->c, "%s", why->message);
    return code == STRATA_OK || code == STRATA_CONFLICT ? 0 : cli_fail_with(w->c, code, why);
}

/* After a failed attempt, the rules of the task decide whether it gets another one. */
static int fail(struct worker *w, const char *reason)
{
    struct work_attempt *a = &w->attempt;
    if (a->is_review) {
        work_give_back(w, reason);
        report(w, JOB_FAILED, reason);
        work_show(w, RUN_GIVEN_BACK, reason);
        return 0;
    }

    strata_error why;
    int code = finish(w, a->retries ? "retry" : "failed", st_str_of(reason), &why);

    strata_task t;
    bool is_open =
        a->retries && reach_task_get(w->c->s, a->task.id, &t) == STRATA_OK && !t.finished;
    work_tally_add(&w->tally, a->task.id, is_open ? WORK_GIVEN_BACK : WORK_FAILED);
    if (code == STRATA_OK) {
        report(w, JOB_FAILED, reason);
        work_show(w, is_open ? RUN_RETRY : RUN_FAILED, reason);
    }
    return status_of_end(w, code, &why);
}

static void show_handed_in(struct worker *w)
{
    strata_task t;
    if (w->settings->is_run && reach_task_get(w->c->s, w->attempt.task.id, &t) == STRATA_OK) {
        bool is_done = strcmp(t.state, "done") == 0;
        bool has_landed = is_done && w->attempt.target[0] != '\0' && w->attempt.let_go_ms != 0;
        if (!has_landed)
            work_show(w, is_done ? RUN_DONE : RUN_HANDED_IN, NULL);
    }
    report(w, JOB_SUCCEEDED, "");
    work_tally_add(&w->tally, w->attempt.task.id, WORK_DONE);
}

static struct st_str answer_of(const struct worker *w)
{
    const struct work_attempt *a = &w->attempt;
    bool is_of_client = w->settings->gives_brief && a->result.has_answer;
    struct st_str answer = st_buf_str(is_of_client ? &a->result.answer : &a->child.out);
    while (answer.n > 0 && answer.p[answer.n - 1] == '\n')
        answer.n--;
    return answer;
}

static bool commit_work(struct work_attempt *a, bool *changed)
{
    ST_AUTO(st_buf_release) struct st_buf message = {.alloc = st_alloc_libc()};
    commit_message_write(a->rules.message, a->task.id, a->title, &message);
    out_need_memory(!message.failed);

    bool lands_by_rebase = strcmp(a->rules.rule.method, "rebase") == 0;
    return task_tree_commit(&a->tree, message.p, lands_by_rebase, changed);
}

static int hand_in(struct worker *w)
{
    struct work_attempt *a = &w->attempt;
    bool changed = true;
    if (a->tree.is_locked && !commit_work(a, &changed))
        return work_fail_in_tree(w, "its work could not be committed");

    /* A client that was denied its tools also exits with 0. */
    if (!changed)
        return fail(w, "the agent changed nothing, and did not say `strata done --no-code`");

    strata_error why;
    int code = finish(w, "done", answer_of(w), &why);

    /* The rule for landing refuses this work, for example because it is not committed. */
    bool is_refused = code == STRATA_DENIED || code == STRATA_INVALID || code == STRATA_CONFLICT;
    if (is_refused && a->task.token != 0 && work_standing(w) == WORK_HOLDS)
        return fail(w, why.message);

    if (code == STRATA_OK)
        show_handed_in(w);
    else
        work_tally_add(&w->tally, a->task.id, WORK_DONE);
    return status_of_end(w, code, &why);
}

/* --- attempts that do not count --------------------------------------------------------------- */

static bool is_dismissed(const struct worker *w)
{
    return w->attempt.stop == WORK_DISMISSED || host_end_asked != 0;
}

static int give_back(struct worker *w, const char *why)
{
    work_give_back(w, why);
    work_show(w, RUN_GIVEN_BACK, why);
    return 0;
}

static int note_loss(struct worker *w)
{
    struct work_attempt *a = &w->attempt;
    a->report.lost_claim = true;
    if (a->stop == WORK_CALLED_OFF) {
        cli_warn(w->c, "%s; the command was stopped", a->why.message);
        work_tally_add(&w->tally, a->task.id, WORK_FAILED);
    } else {
        cli_warn(w->c, "%s was lost: its claim could not be renewed in time; the command was ended",
                 a->task.id);
    }
    return 0;
}

int work_fail_in_tree(struct worker *w, const char *what)
{
    struct work_attempt *a = &w->attempt;
    if (a->stop == WORK_CALLED_OFF || a->term.lost)
        return note_loss(w);
    if (is_dismissed(w))
        return give_back(w, "its worker was stopped");

    char reason[TREE_ERROR_SIZE + 64];
    (void)snprintf(reason, sizeof reason, "%s: %s", what, a->tree.caller.error);
    return fail(w, reason);
}

bool work_is_not_now(const struct worker *w)
{
    return w->attempt.child.process.status == STATUS_NOT_NOW || w->attempt.result.limited;
}

static int say_not_now(struct worker *w)
{
    struct work_attempt *a = &w->attempt;
    const char *why =
        a->result.limited ? "the client has reached a usage limit" : "the command said \"not now\"";
    report(w, JOB_NOT_NOW, why);
    a->report.until_ms = a->result.limit_ends_ms;
    return give_back(w, why);
}

static void name_not_now(struct worker *w)
{
    if (!w->has_named_not_now)
        cli_warn(
            w->c,
            "the command of task %s %s; with --not-now, the worker would pause, and use no attempt",
            w->attempt.task.id,
            w->attempt.result.limited ? "has reached a usage limit" : "exited with 75");
    w->has_named_not_now = true;
}

/* True: the task was put on hold during the run, or has to wait for another. */
static bool set_aside(struct worker *w)
{
    struct work_attempt *a = &w->attempt;
    const char *why = NULL;
    uint64_t since_ms = st_clock_ms(ST_CLOCK_AWAKE);
    int code;
    do
        code = reach_task_set_aside(w->c->s, a->task.id, a->task.token, &why);
    while (host_try_again(cli_host(w->c), code, since_ms, HOST_PATIENCE_MS));
    if (why == NULL)
        return false;

    if (!w->settings->is_run)
        cli_note(w->c, "%s is not done: it %s", a->task.id, why);
    work_show(w, RUN_WAITS, why);
    report(w, JOB_SUCCEEDED, "");
    work_tally_add(&w->tally, a->task.id, WORK_SET_ASIDE);
    return true;
}

/* --- the verdict ------------------------------------------------------------------------------ */

/* False: the command has not failed. */
static bool describe_failure(const struct worker *w, char reason[JOB_REASON_SIZE])
{
    const struct work_attempt *a = &w->attempt;
    const struct st_process *p = &a->child.process;
    bool client_failed = w->settings->gives_brief && a->result.failed;
    char span[OUT_AGE_SIZE];
    out_span(w->settings->silence_ms, span);

    if (a->stop == WORK_SILENT)
        (void)snprintf(reason, JOB_REASON_SIZE, "the agent showed no sign for %s, and was ended",
                       span);
    else if (a->child.timed_out)
        (void)snprintf(reason, JOB_REASON_SIZE, "timed out");
    else if (client_failed && a->result.error[0] != '\0')
        (void)snprintf(reason, JOB_REASON_SIZE, "%s", a->result.error);
    else if (p->signal != 0)
        (void)snprintf(reason, JOB_REASON_SIZE, "ended by signal %d", p->signal);
    else if (p->status != 0)
        (void)snprintf(reason, JOB_REASON_SIZE, "exit status %d", p->status);
    else if (client_failed)
        (void)snprintf(reason, JOB_REASON_SIZE, "the client reported an error");
    else
        return false;
    return true;
}

static void show_verdict(struct worker *w)
{
    strata_task t;
    bool is_read = reach_task_get(w->c->s, w->attempt.task.id, &t) == STRATA_OK;
    if (is_read && strcmp(t.state, "done") == 0 && w->attempt.target[0] == '\0')
        work_show(w, RUN_DONE, NULL);
    else if (is_read && strcmp(t.state, "failed") == 0)
        work_show(w, RUN_FAILED, "the review rejected its last attempt");
    else if (is_read && !t.finished && strcmp(t.state, "landing") != 0)
        work_show(w, RUN_SENT_BACK, "the review rejected it");
}

/* True: the agent has ended its own claim, so its exit status no longer matters. */
static bool has_let_go(struct worker *w)
{
    struct work_attempt *a = &w->attempt;
    enum work_standing standing = work_standing(w);

    /* A quick command releases its task and ends before any look has noticed that. */
    a->report.lost_claim = standing == WORK_TAKEN_AWAY;

    if (standing == WORK_ASKS) {
        work_show(w, RUN_WAITS, "asks a person");
        work_tally_add(&w->tally, a->task.id, WORK_SET_ASIDE);
    } else if (standing == WORK_HANDED_IN && a->is_review) {
        show_verdict(w);
    } else if (standing == WORK_HANDED_IN && w->settings->gives_brief) {
        show_handed_in(w);
    } else {
        return false;
    }
    report(w, JOB_SUCCEEDED, "");
    return true;
}

int work_conclude(struct worker *w)
{
    struct work_attempt *a = &w->attempt;
    const struct st_process *p = &a->child.process;
    if (a->stop == WORK_CALLED_OFF)
        return note_loss(w);
    if (p->error != 0) {
        work_give_back(w, "its command could not run");
        return cli_refuse_program(w->c, p->argv[0], p->error);
    }

    while (!a->term.lost && !work_store_checkpoint(w) &&
           host_try_again(cli_host(w->c), STRATA_NO_SPACE, 0, 0))
        continue;
    if (has_let_go(w))
        return 0;
    if (a->term.lost)
        return note_loss(w);

    /* A client that is asked to end may exit with 0, although it is not done. */
    char reason[JOB_REASON_SIZE];
    bool failed = describe_failure(w, reason);
    if (is_dismissed(w) && (failed || w->link >= 0))
        return give_back(w, "its worker was stopped");

    if (failed && host_awaits_recovery(cli_host(w->c)))
        return give_back(w, HOST_RECOVERY_PAUSE);
    if (work_is_not_now(w) && w->settings->knows_not_now)
        return say_not_now(w);
    if (work_is_not_now(w))
        name_not_now(w);

    if (a->is_review)
        return fail(w, failed ? reason : "the reviewer neither accepted nor rejected the work");
    if ((!failed || w->settings->gives_brief) && set_aside(w))
        return 0;
    return failed ? fail(w, reason) : hand_in(w);
}
