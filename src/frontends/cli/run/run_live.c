/*
 * run_live.c - the live lines of `strata run`: progress and cost, each job, the landing queue, pauses.
 *
 * They are read from the workspace each time, so they also show what other agents do. If a read fails,
 * its line is missing until the next time.
 */
#include "api/internal/merge_queue.h"
#include "frontends/cli/run/run_screen.h"

#include "actions/output/attempt_files.h"
#include "actions/output/run_waits.h"
#include "actions/output/summaries/report.h"
#include "api/internal/service_recovery.h"
#include "base/os/terminal.h"
#include "base/os/utf8_snprintf.h"
#include "base/util/text_scan.h"
#include "runner/host/retrying.h"

#include <inttypes.h>
#include <stdarg.h>
#include <sys/param.h>

/* Wider than usual terminals, which cut the rest. Bytes. */
#define LINE_SIZE 300
/* Of the tasks that wait to land. */
#define QUEUE_SHOWN 8
/* Of a title, if what its agent does has to fit behind it. Bytes, with the NUL. */
#define SHORT_TITLE_SIZE 32

struct live_frame {
    struct run_screen *screen;
    struct st_buf *out;
    size_t rows, count;
    uint64_t now_ms;
    const json_t *running; /* the attempts on this machine */
    char list[LINE_SIZE];  /* of the current line: costs, or tasks */
    size_t listed;
    struct run_seen_claim claims[RUN_JOBS_SHOWN];
};

static void CLI_PRINTF(2) add_line(struct live_frame *frame, const char *format, ...)
{
    if (frame->count == frame->rows)
        return;

    char line[LINE_SIZE];
    va_list args;
    va_start(args, format);
    st_vformat_whole(line, sizeof line, format, args);
    va_end(args);

    st_buf_printf(frame->out, "%s\n", say_cut(line, strlen(line), LINE_SIZE).text);
    frame->count++;
}

static void begin_list(struct live_frame *frame)
{
    frame->list[0] = '\0';
    frame->listed = 0;
}

/* --- progress and cost ------------------------------------------------------------------------ */

/* The first total of each name is where this run began. A budget's new period lowers its total. */
static void add_cost(struct live_frame *frame, const char *name, const char *unit, uint64_t total)
{
    json_t *costs_before = frame->screen->costs_before;
    if (frame->out == NULL)
        (void)json_object_set_new(costs_before, name, json_integer((json_int_t)total));

    uint64_t before = (uint64_t)json_integer_value(json_object_get(costs_before, name));
    uint64_t cost = total >= before ? total - before : total;
    size_t size = strlen(frame->list);
    if (cost > 0)
        (void)snprintf(frame->list + size, LINE_SIZE - size, ", %s %s",
                       strata_amount_text(cost).text, unit);
}

static int visit_counter(void *frame, const char *name, int64_t total)
{
    add_cost(frame, name, name + strlen(ST_COST_COUNTER_PREFIX), (uint64_t)MAX(total, 0));
    return 0;
}

static int visit_budget(void *frame, const strata_budget *budget)
{
    if (budget->agents[0] == '\0' && budget->tasks[0] == '\0')
        add_cost(frame, budget->name, budget->unit, budget->spent);
    return 0;
}

static void list_costs(strata *s, struct live_frame *frame)
{
    begin_list(frame);
    (void)strata_counter_each(s, ST_COST_COUNTER_PREFIX, visit_counter, frame);
    (void)strata_budget_each(s, NULL, visit_budget, frame);
}

static uint64_t growth(uint64_t now, uint64_t before)
{
    return now - MIN(now, before);
}

static void count_task(strata_task_totals *totals, const strata_task *t)
{
    enum strata_stage stage = strata_task_stage(t);
    totals->done += stage == STRATA_STAGE_DONE;
    totals->failed += stage == STRATA_STAGE_FAILED;
    totals->available += stage == STRATA_STAGE_READY;
    totals->unfinished += !t->finished;
}

/* With --task, the progress is that of the chosen tasks. */
static int read_totals(strata *s, const struct run_screen *screen, strata_task_totals *totals)
{
    const char *const *chosen = screen->settings->tasks;
    if (chosen == NULL)
        return strata_task_totals_get(s, totals);

    *totals = (strata_task_totals){0};
    for (; *chosen != NULL; chosen++) {
        strata_task t;
        int code = strata_task_get(s, *chosen, &t);
        if (code != STRATA_OK)
            return code;
        count_task(totals, &t);
    }
    return STRATA_OK;
}

static void add_progress(strata *s, struct live_frame *frame)
{
    strata_task_totals totals;
    if (read_totals(s, frame->screen, &totals) != STRATA_OK)
        return;

    const struct run_screen *screen = frame->screen;
    uint64_t done = growth(totals.done, screen->done_before);
    uint64_t failed = growth(totals.failed, screen->failed_before);
    list_costs(s, frame);
    add_line(frame, "%" PRIu64 " of %" PRIu64 " done, %" PRIu64 " failed, %" PRIu64 " ready; %s%s",
             done, done + failed + totals.unfinished, failed, totals.available,
             report_span(growth(frame->now_ms, screen->recorder.record.began_ms)).text,
             frame->list);
}

/* --- jobs ------------------------------------------------------------------------------------- */

/* A claim does not say when it began, so its age counts from the first frame that showed it. */
static uint64_t seen_since_ms(const struct live_frame *frame, uint64_t token)
{
    for (size_t i = 0; i < RUN_JOBS_SHOWN; i++)
        if (frame->screen->claims[i].token == token)
            return frame->screen->claims[i].since_ms;
    return frame->now_ms;
}

/* "": the agent is no job of this machine, or has printed nothing yet. */
static const char *doing_of(const struct live_frame *frame, const char *agent)
{
    for (size_t i = 0; i < json_array_size(frame->running); i++) {
        const json_t *attempt = json_array_get(frame->running, i);
        if (strcmp(out_json_get(attempt, "job"), agent) == 0)
            return out_json_get(attempt, "doing");
    }
    return "";
}

static void add_job(struct live_frame *frame, const char *agent, uint64_t token, const char *task,
                    const char *what)
{
    size_t index = frame->listed++;
    if (index >= RUN_JOBS_SHOWN)
        return;

    uint64_t since_ms = seen_since_ms(frame, token);
    frame->claims[index] = (struct run_seen_claim){token, since_ms};

    const char *doing = doing_of(frame, out_holder(agent));
    struct out_excerpt title;
    (void)out_clean(what, title.text, doing[0] != '\0' ? SHORT_TITLE_SIZE : sizeof title.text);
    add_line(frame, "  %-18s %7s  task %s  %s%s%s", out_holder(agent),
             report_span(growth(frame->now_ms, since_ms)).text, task, title.text,
             doing[0] != '\0' ? "  > " : "", doing);
}

static int visit_claimed(void *frame, const strata_task *t)
{
    add_job(frame, t->holder, t->token, t->id, t->title);
    return 0;
}

static int visit_lock(void *frame, const strata_lock *lock)
{
    struct st_str task = st_str_of(lock->name);
    if (st_take_text(&task, ST_REVIEW_LOCK_PREFIX))
        add_job(frame, lock->holder, lock->token, task.p, "(its review)");
    return 0;
}

static void add_jobs(strata *s, struct live_frame *frame)
{
    strata_task_query claimed = {.size = sizeof claimed, .view = STRATA_TASKS_CLAIMED};
    begin_list(frame);
    if (strata_task_each(s, &claimed, visit_claimed, frame) != STRATA_OK ||
        strata_lock_each(s, visit_lock, frame) != STRATA_OK)
        return;

    memcpy(frame->screen->claims, frame->claims, sizeof frame->claims);
    if (frame->listed > RUN_JOBS_SHOWN)
        add_line(frame, "  and %zu more jobs", frame->listed - RUN_JOBS_SHOWN);
}

/* --- queues and pauses ------------------------------------------------------------------------ */

static int list_task(struct live_frame *frame, const char *id)
{
    size_t size = strlen(frame->list);
    bool is_beyond = frame->listed == QUEUE_SHOWN;
    (void)snprintf(frame->list + size, LINE_SIZE - size, "%s%s", size > 0 ? ", " : "",
                   is_beyond ? "..." : id);
    frame->listed++;
    return is_beyond;
}

static int visit_review(void *frame, const strata_task *t)
{
    return list_task(frame, t->id);
}

static void add_reviews(strata *s, struct live_frame *frame)
{
    strata_task_query in_review = {.size = sizeof in_review, .view = STRATA_TASKS_IN_REVIEW};
    begin_list(frame);
    (void)strata_task_each(s, &in_review, visit_review, frame);
    if (frame->listed > 0)
        add_line(frame, "  in review: %s", frame->list);
}

static int visit_landing(void *frame, const strata_landing *landing)
{
    return list_task(frame, landing->id);
}

static void add_landings(strata *s, struct live_frame *frame)
{
    begin_list(frame);
    (void)strata_landing_each(s, visit_landing, frame);
    if (frame->listed == 0)
        return;

    struct st_lander lander;
    if (st_lander_get(s, &lander) == STRATA_OK && lander.task[0] != '\0')
        add_line(frame, "  to land: %s; %s: %s for %s", frame->list, lander.task, lander.step,
                 report_span(growth(frame->now_ms, lander.since_ms)).text);
    else
        add_line(frame, "  to land: %s", frame->list);
}

static int visit_pause(void *frame, const strata_pause *pause)
{
    const char *channel = pause->channel != NULL ? pause->channel : "";
    add_line(frame, "  %s%spaused until %s: %s", channel, channel[0] != '\0' ? " is " : "",
             pause->until_ms != 0 ? st_local_time(pause->until_ms).text : "`strata resume`",
             pause->reason != NULL && pause->reason[0] != '\0' ? pause->reason : "no reason given");
    return 0;
}

static int visit_wait(void *arg, const struct run_wait *wait)
{
    struct live_frame *frame = arg;
    if (wait->ends_ms > frame->now_ms)
        add_line(frame, "  %s waits until %s: %s", wait->name, st_local_time(wait->ends_ms).text,
                 wait->reason);
    return 0;
}

static void add_pauses(strata *s, struct live_frame *frame)
{
    (void)strata_pause_each(s, visit_pause, frame);
    if (st_recovery_is_open(s))
        add_line(frame, "  paused: %s", HOST_RECOVERY_PAUSE);
    (void)run_waits_each(s, visit_wait, frame);
}

void run_live_begin(strata *s, struct run_screen *screen)
{
    strata_task_totals totals;
    if (read_totals(s, screen, &totals) == STRATA_OK) {
        screen->done_before = totals.done;
        screen->failed_before = totals.failed;
    }

    screen->costs_before = json_object();
    list_costs(s, &(struct live_frame){.screen = screen});
}

size_t run_live_lines(strata *s, struct run_screen *screen, size_t rows, struct st_buf *out)
{
    struct live_frame frame = {.screen = screen, .out = out, .rows = rows, .now_ms = out_now_ms()};
    json_auto_t *running = attempts_running(s);
    frame.running = running;

    add_progress(s, &frame);
    add_jobs(s, &frame);
    add_reviews(s, &frame);
    add_landings(s, &frame);
    add_pauses(s, &frame);
    return frame.count;
}
