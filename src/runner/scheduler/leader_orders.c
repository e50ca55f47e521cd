/* leader_orders.c - carries out the orders of the pure leader, and gives its notices their words. */
#include "api/internal/worker_attempts.h"
#include "runner/scheduler/leader_process.h"

#include "actions/output/run_waits.h"
#include "api/internal/remote_ledger.h"
#include "base/os/process_link.h"
#include "runner/host/retrying.h"
#include "runner/scheduler/unused_worktrees.h"

#include <errno.h>
#include <inttypes.h>

/* --- notices ---------------------------------------------------------------------------------- */

void leader_show(struct leader_process *p, enum run_event_kind kind, const char *task,
                 const char *text)
{
    const struct run_display *display = &p->settings->display;
    display->show(display->screen, &(struct run_event){.kind = kind, .task = task, .text = text});
}

static void show_pause(struct leader_process *p, const char *text, uint64_t until_ms)
{
    const struct run_display *display = &p->settings->display;
    display->show(display->screen,
                  &(struct run_event){.kind = RUN_PAUSED, .text = text, .until_ms = until_ms});
}

static void show_refusal(struct leader_process *p)
{
    char text[sizeof p->words.refused_target + 128];
    (void)snprintf(text, sizeof text,
                   "the push to %s is refused, so no more agents start; see `strata pending`",
                   p->words.refused_target);
    show_pause(p, text, 0);
}

/* Why the last job that has reported could not go on. */
struct leader_reason {
    char text[JOB_REASON_SIZE + JOB_WORDS_SIZE + 2];
};

static struct leader_reason reason_of_report(const struct leader_process *p)
{
    const struct job_report *report = &p->report;
    bool adds_words = report->client_words[0] != '\0' &&
                      report->outcome.cause != CAUSE_USAGE_LIMIT &&
                      strstr(report->reason, report->client_words) == NULL;

    struct leader_reason reason;
    if (adds_words)
        (void)snprintf(reason.text, sizeof reason.text, "%s: %s", report->reason,
                       report->client_words);
    else
        (void)snprintf(reason.text, sizeof reason.text, "%s", report->reason);
    return reason;
}

static void tell(struct leader_process *p, const struct leader_order *order)
{
    switch (order->notice) {
    case NOTICE_FINISHING:
        leader_show(p, RUN_NOTE, NULL,
                    "the running jobs finish; a second Ctrl-C gives their tasks back");
        break;
    case NOTICE_REVIEW_LEFT:
        leader_show(p, RUN_WAITS, leader_task_name(p, order->task),
                    "its review is left to an operator");
        break;
    case NOTICE_JOB_KILLED:
        host_warn(p->h, "%s was killed; another job takes its place", p->jobs[order->job].name);
        break;
    case NOTICE_TOO_MANY_DEATHS:
        p->status_of_deaths = host_error(
            p->h, STRATA_IO,
            "find out what kills them, such as a lack of memory, before you start the run again",
            "%d jobs in a row were killed", LEADER_DEATHS_MAX);
        break;
    case NOTICE_LIMIT_MET:
        show_pause(p, reason_of_report(p).text, order->ms);
        break;
    case NOTICE_LIMIT_MET_ELSEWHERE:
        show_pause(p, host_format(p->h, "another run has paused: %s", p->words.wait), order->ms);
        break;
    case NOTICE_LIMIT_OVER:
        leader_show(p, RUN_RESUMED, NULL, "the wait is over");
        break;
    case NOTICE_PAUSED:
        show_pause(p, p->words.pause, p->words.pause_ends_ms);
        break;
    case NOTICE_PAUSE_OVER:
        leader_show(p, RUN_RESUMED, NULL, "the pause has ended");
        break;
    case NOTICE_RECOVERY:
        show_pause(p, HOST_RECOVERY_PAUSE, 0);
        break;
    case NOTICE_RECOVERY_OVER:
        leader_show(p, RUN_RESUMED, NULL, "the recovery is complete");
        break;
    case NOTICE_PUSH_REFUSED:
        show_refusal(p);
        break;
    case NOTICE_REFUSAL_OVER:
        leader_show(p, RUN_RESUMED, NULL, "no push is refused any more");
        break;
    }
}

/* --- processes -------------------------------------------------------------------------------- */

struct task_choice {
    struct leader_process *p;
    uint32_t task;
};

static int weigh_task(void *arg, const strata_task *t)
{
    struct task_choice *choice = arg;
    if (strata_task_stage(t) != STRATA_STAGE_READY || t->group)
        return STRATA_OK;

    uint32_t task = leader_task_number(choice->p, t->id);
    const struct leader *l = choice->p->leader;
    if (choice->task == 0 || leader_suspicion(l, task) < leader_suspicion(l, choice->task))
        choice->task = task;
    return leader_suspicion(l, task) == 0;
}

/* 0: none is ready. */
static uint32_t least_suspect_task(struct leader_process *p)
{
    struct task_choice choice = {.p = p};
    strata_task_query query = work_query(p->settings, p->name);
    query.flags = STRATA_QUERY_UNPAUSED;
    (void)strata_task_each(p->h->s, &query, weigh_task, &choice);
    return choice.task;
}

static void ask_job(struct leader_process *p, const struct leader_order *order)
{
    struct run_job *job = &p->jobs[order->job];
    job->reviews = order->job >= p->settings->jobs;
    if (order->is_new && !run_job_start(p->h, p->settings, job, p->name)) {
        int status = host_error(p->h, STRATA_IO, NULL, "cannot start a job: %s", strerror(errno));
        leader_hear(
            p, (struct leader_event){.kind = LEADER_JOB_DIED, .job = order->job, .status = status});
        return;
    }

    uint32_t task = order->is_choosy ? least_suspect_task(p) : order->task;
    struct job_order message = {.reviews = job->reviews,
                                .takes_any = order->is_choosy,
                                .is_alone = order->is_alone,
                                .amount = order->amount};
    (void)snprintf(message.task, sizeof message.task, "%s", leader_task_name(p, task));
    (void)snprintf(message.taker, sizeof message.taker, "%s", p->name);

    /* If it has died, its link says so. */
    (void)st_link_send(job->link, &message, sizeof message);
}

static void start_lander(struct leader_process *p)
{
    p->lander_is_idle = false;
    if (run_lander_start(p->h, &p->lander, p->settings->setup, p->settings->is_run))
        return;

    host_warn(p->h, "cannot start `strata land`: %s", strerror(errno));
    leader_hear(p, (struct leader_event){.kind = LEADER_LANDER_ENDED});
}

/* All jobs are told first, so that they end their commands side by side. */
static void dismiss_all(struct leader_process *p)
{
    size_t job_count = 2 * (size_t)p->settings->jobs;
    for (size_t i = 0; i < job_count; i++)
        run_job_dismiss(&p->jobs[i]);

    run_lander_stop(&p->lander);
    for (size_t i = 0; i < job_count; i++)
        (void)run_job_finish(&p->jobs[i]);
    leader_tidy_close(p);
}

/* --- the workspace ---------------------------------------------------------------------------- */

static void store_limit(struct leader_process *p, const struct leader_order *order)
{
    struct leader_reason reason = reason_of_report(p);
    struct run_wait wait = {.name = p->limit_attribute,
                            .reason = reason.text,
                            .ends_ms = order->ms,
                            .since_ms = order->since_ms};
    if (run_wait_store(p->h->s, &wait) != STRATA_OK)
        leader_hear(p, (struct leader_event){.kind = LEADER_LIMIT_UNSTORED});
}

static const char *reason_of_stop(struct leader_process *p, enum job_cause cause)
{
    if (cause == CAUSE_NONE)
        return host_format(p->h, "%d tasks failed quickly in a row; the last: %s",
                           LEADER_QUICK_TASKS_MAX, p->report.reason);

    const char *remedy = cause == CAUSE_LOGIN ? "log in with the client" : "add credit";
    const char *next = p->settings->follows ? "run `strata resume`" : "start the run again";
    return host_format(p->h, "%s (%s, and %s)", reason_of_report(p).text, remedy, next);
}

static void stop(struct leader_process *p, enum job_cause cause)
{
    const char *reason = reason_of_stop(p, cause);
    strata_pause pause = {.size = sizeof pause, .worker = p->name, .reason = reason};
    if (strata_pause_begin(p->h->s, &pause) != STRATA_OK)
        host_warn(p->h, "the pending item was not recorded: %s",
                  strata_last_error(p->h->s)->message);
    show_pause(p, reason, 0);
    (void)out_clean(reason, p->words.stop, sizeof p->words.stop);
}

static void resume(struct leader_process *p)
{
    bool ended;
    strata_pause pause = {.size = sizeof pause, .worker = p->name};
    (void)strata_pause_end(p->h->s, &pause, &ended);
}

static void refund(struct leader_process *p, const char *task, uint32_t count)
{
    for (uint32_t i = 0; i < count; i++)
        if (st_task_refund(p->h->s, task, "several tasks failed quickly in a row") != STRATA_OK)
            host_warn(p->h, "task %s did not get its attempt back: %s", task,
                      strata_last_error(p->h->s)->message);

    leader_show(p, RUN_GIVEN_BACK, task, p->settings->is_run ? "its failure does not count" : NULL);
}

static void fail_task(struct leader_process *p, const struct leader_order *order)
{
    const char *task = leader_task_name(p, order->task);
    strata_task t;
    bool is_ready = strata_task_get(p->h->s, task, &t) == STRATA_OK &&
                    strata_task_stage(&t) == STRATA_STAGE_READY;
    if (!is_ready)
        return;

    char reason[64];
    (void)snprintf(reason, sizeof reason, "it was given back %" PRIu32 " times in one run",
                   order->count);
    strata_task_end end = {.size = sizeof end,
                           .id = task,
                           .state = "failed",
                           .text = reason,
                           .text_size = strlen(reason)};
    if (strata_task_finish(p->h->s, &end, NULL) != STRATA_OK)
        return;

    leader_show(p, RUN_FAILED, task, reason);
    leader_hear(p, (struct leader_event){.kind = LEADER_TASK_FAILED, .task = order->task});
}

/* --- questions -------------------------------------------------------------------------------- */

static void look(struct leader_process *p)
{
    st_remote_ledger_keep_current(p->h->s);
    (void)strata_events_end(p->h->s, &p->look_cursor);
    for (uint32_t task = 1; task <= p->leader->task_count; task++)
        if (leader_has_precedence(p->leader, task))
            leader_hear(p, leader_task_read(p, task));

    leader_hear(p, (struct leader_event){.kind = LEADER_SAW, .sight = leader_sight_read(p)});
}

static void read_outlook(struct leader_process *p)
{
    (void)strata_events_end(p->h->s, &p->outlook_cursor);
    struct leader_outlook outlook = leader_outlook_read(p->h, p->settings, p->name, p->reviewer);
    leader_hear(p, (struct leader_event){.kind = LEADER_OUTLOOK, .outlook = outlook});
}

struct review_search {
    struct leader_process *p;
    uint32_t task;
};

static int note_review(void *arg, const strata_task *t)
{
    struct review_search *search = arg;
    uint32_t task = leader_task_number(search->p, t->id);
    if (!leader_may_review(search->p->leader, task))
        return STRATA_OK;

    search->task = task;
    return 1;
}

static void find_review(struct leader_process *p)
{
    struct review_search search = {.p = p};
    strata_task_query query = work_query(p->settings, p->reviewer);
    query.flags = STRATA_QUERY_UNPAUSED;
    (void)strata_review_each(p->h->s, &query, note_review, &search);
    leader_hear(p, (struct leader_event){.kind = LEADER_REVIEW_FOUND, .task = search.task});
}

/* --- one order -------------------------------------------------------------------------------- */

void leader_obey(struct leader_process *p, const struct leader_order *order)
{
    const char *task = leader_task_name(p, order->task);
    switch (order->kind) {
    case LEADER_ASK_JOB:
        ask_job(p, order);
        break;
    case LEADER_REAP_JOB:
        (void)run_job_finish(&p->jobs[order->job]);
        break;
    case LEADER_START_LANDER:
        start_lander(p);
        break;
    case LEADER_END_PRECEDENCE:
        run_lander_lapse(&p->lander, task);
        break;
    case LEADER_DISMISS_ALL:
        dismiss_all(p);
        break;
    case LEADER_TELL:
        tell(p, order);
        break;
    case LEADER_STORE_LIMIT:
        store_limit(p, order);
        break;
    case LEADER_STOP:
        stop(p, order->cause);
        break;
    case LEADER_RESUME:
        resume(p);
        break;
    case LEADER_REFUND:
        refund(p, task, order->count);
        break;
    case LEADER_FAIL_TASK:
        fail_task(p, order);
        break;
    case LEADER_REMOVE_TREE:
        leader_tidy(p, task);
        break;
    case LEADER_REMOVE_REMAINS:
        spare_tree_remove_remains(p->h->s, &p->trees, task);
        break;
    case LEADER_LOOK:
        look(p);
        break;
    case LEADER_READ_OUTLOOK:
        read_outlook(p);
        break;
    case LEADER_FIND_REVIEW:
        find_review(p);
        break;
    case LEADER_LIST_TREES:
    case LEADER_WAIT:
    case LEADER_EXIT:
        p->next = *order;
        break;
    }
}
