/* run_brakes.c - see run_brakes.h. */
#include "cli/work/run_brakes.h"

#include "cli/work/run_screen.h"
#include "host/retrying.h"
#include "lib/cluster/service_recovery.h"

#include <inttypes.h>
#include <stdlib.h>

#define USAGE_LIMITS "strata:usage-limit"

/* A limit may end in a minute or in days. A probe costs nothing, so two in an hour do no harm. */
#define PAUSE_MS_FIRST 60000
#define PAUSE_MS_MAX   (30ull * 60 * 1000)
#define PAUSE_MS_MIN   100
/* No client has a longer period than a month, so a later end is a misreading. */
#define NAMED_MS_MAX (32ull * 24 * 3600 * 1000)
/* A client at its limit says so at its first request. A probe that lasts this long has got through. */
#define PROBE_MS 60000
/* Two tasks can both be hard. */
#define QUICK_TASKS_MAX 3

void run_announce(struct cli *c, int kind, const char *task, const char *text, uint64_t until_ms)
{
    char until[OUT_STAMP_SIZE] = "";
    if (until_ms != 0)
        out_stamp(until_ms, until);

    struct run_event event = {
        .kind = (enum run_event_kind)kind, .task = task, .text = text, .until_ms = until_ms};
    if (cli_is(c, "run"))
        run_screen_event(c, &event);
    else if (text != NULL)
        cli_note(c, "%s%s%s", text, until_ms != 0 ? "; paused until " : "", until);
    (void)cli_flush(c);
}

/* --- usage limits ----------------------------------------------------------------------------- */

static void store_limit(struct run_brakes *b, uint64_t ends_ms)
{
    char value[24];
    (void)snprintf(value, sizeof value, "%" PRIu64, ends_ms);
    strata_op op = {.kind = STRATA_UNSET, .entity = USAGE_LIMITS, .attribute = b->attribute};
    if (ends_ms != 0) {
        op.kind = STRATA_SET;
        op.value = value;
        op.value_size = STRATA_NUL;
    }
    b->limit_is_stored = strata_write(b->c->s, &op, 1, 0, NULL, NULL) == STRATA_OK && ends_ms != 0;
    b->limit_ends_ms = ends_ms;
}

static void end_limit(struct run_brakes *b)
{
    store_limit(b, 0);
    b->pause_ms = 0;
    run_announce(b->c, RUN_RESUMED, NULL, "the usage limit is over", 0);
}

static void read_limit(struct run_brakes *b)
{
    strata_attribute fact;
    int code = strata_fact_get(b->c->s, USAGE_LIMITS, b->attribute, 0, &fact);

    /* Another leader's probe has got through, or a person knows better. */
    if (code == STRATA_NOT_FOUND && b->limit_is_stored)
        end_limit(b);
    if (code != STRATA_OK || fact.shown == NULL)
        return;

    uint64_t ends_ms = strtoull(fact.shown->value, NULL, 10);
    if (ends_ms <= b->limit_ends_ms)
        return;

    b->limit_ends_ms = ends_ms;
    b->limit_is_stored = true;
    b->limit_met_ms = st_clock_ms(ST_CLOCK_AWAKE);
    if (ends_ms > out_now_ms())
        run_announce(b->c, RUN_PAUSED, NULL, "another run has met a usage limit", ends_ms);
}

static uint64_t next_pause_ms(struct run_brakes *b)
{
    uint64_t first_ms = cli_ms(b->c, &opt_retry_in, PAUSE_MS_FIRST);
    uint64_t ms = 2 * b->pause_ms < PAUSE_MS_MAX ? 2 * b->pause_ms : PAUSE_MS_MAX;
    if (ms < first_ms)
        ms = first_ms;
    b->pause_ms = ms < PAUSE_MS_MIN ? PAUSE_MS_MIN : ms;
    return b->pause_ms;
}

static bool is_probe(const struct run_brakes *b, uint64_t asked_ms)
{
    return b->limit_ends_ms != 0 && asked_ms > b->limit_met_ms;
}

static void meet_limit(struct run_brakes *b, const struct job_report *report, uint64_t asked_ms)
{
    uint64_t now_ms = out_now_ms();
    bool is_named = report->until_ms > now_ms && report->until_ms - now_ms < NAMED_MS_MAX;

    /* The jobs that were running meet the same limit. That is no reason for a longer pause. */
    bool is_news = b->limit_ends_ms == 0 || asked_ms > b->limit_met_ms;
    if (!is_news && !(is_named && report->until_ms > b->limit_ends_ms))
        return;

    store_limit(b, is_named ? report->until_ms : now_ms + next_pause_ms(b));
    b->limit_met_ms = st_clock_ms(ST_CLOCK_AWAKE);
    run_announce(b->c, RUN_PAUSED, NULL, report->reason, b->limit_ends_ms);
}

/* --- quick failures --------------------------------------------------------------------------- */

static void refund(struct run_brakes *b, const char *task, json_int_t count)
{
    for (json_int_t i = 0; i < count; i++)
        if (strata_task_refund(b->c->s, task, "several tasks failed quickly in a row") != STRATA_OK)
            cli_warn(b->c, "task %s did not get its attempt back: %s", task,
                     strata_last_error(b->c->s)->message);
    run_announce(b->c, RUN_GIVEN_BACK, task,
                 cli_is(b->c, "run") ? "its failure does not count" : NULL, 0);
}

static void stop(struct run_brakes *b, const char *last_reason)
{
    char reason[JOB_REASON_SIZE + 128];
    (void)snprintf(reason, sizeof reason,
                   "%d tasks failed quickly in a row, as with an expired login; the last: %s",
                   QUICK_TASKS_MAX, last_reason);
    strata_pause pause = {.size = sizeof pause, .worker = b->name, .reason = reason};
    if (strata_pause_begin(b->c->s, &pause) != STRATA_OK)
        cli_warn(b->c, "the case was not opened: %s", strata_last_error(b->c->s)->message);
    b->has_stopped = true;
    run_announce(b->c, RUN_PAUSED, NULL, reason, 0);

    for (void *at = json_object_iter(b->quick_failures); at != NULL;
         at = json_object_iter_next(b->quick_failures, at))
        refund(b, json_object_iter_key(at), json_integer_value(json_object_iter_value(at)));
    json_object_clear(b->quick_failures);
}

static void count_quick_failure(struct run_brakes *b, const struct job_report *report)
{
    if (b->has_stopped) {
        refund(b, report->task, 1);
        return;
    }

    json_int_t count = json_integer_value(json_object_get(b->quick_failures, report->task));
    out_need_memory(json_object_set_new(b->quick_failures, report->task, json_integer(count + 1)) ==
                    0);
    if (json_object_size(b->quick_failures) >= QUICK_TASKS_MAX)
        stop(b, report->reason);
}

/* --- pauses ----------------------------------------------------------------------------------- */

struct pauses {
    const struct run_brakes *b;
    strata_task_query query;
    bool stops, pauses;
    uint64_t until_ms;
    char text[JOB_REASON_SIZE];
};

static bool takes_from(const strata_task_query *q, const char *channel)
{
    bool found = q->channel == NULL ? q->channel_count == 0 : strcmp(q->channel, channel) == 0;
    for (size_t i = 0; i < q->channel_count; i++)
        found = found || strcmp(q->channels[i], channel) == 0;
    return found;
}

static int note_pause(void *arg, const strata_pause *pause)
{
    struct pauses *p = arg;
    if (pause->worker != NULL) {
        p->stops = p->stops || strcmp(pause->worker, p->b->name) == 0;
        return STRATA_OK;
    }
    if (p->pauses || (pause->channel != NULL && !takes_from(&p->query, pause->channel)))
        return STRATA_OK;

    const char *scope = pause->channel != NULL ? "the channel " : "the workspace";
    const char *channel = pause->channel != NULL ? pause->channel : "";
    const char *reason = pause->reason != NULL ? pause->reason : "";
    const char *before_reason = reason[0] != '\0' ? ": " : "";
    (void)snprintf(p->text, sizeof p->text, "%s%.80s is paused%s%.100s; `strata resume` ends that",
                   scope, channel, before_reason, reason);
    p->pauses = true;
    p->until_ms = pause->until_ms;
    return STRATA_OK;
}

static void read_pauses(struct run_brakes *b)
{
    struct pauses p = {.b = b, .query = work_query(b->c, NULL)};
    if (strata_pause_each(b->c->s, note_pause, &p) != STRATA_OK)
        return;

    if (p.pauses && !b->is_paused)
        run_announce(b->c, RUN_PAUSED, NULL, p.text, p.until_ms);
    if ((b->is_paused && !p.pauses) || (b->has_stopped && !p.stops))
        run_announce(b->c, RUN_RESUMED, NULL, "the pause has ended", 0);
    b->is_paused = p.pauses;
    b->has_stopped = p.stops && b->settings->knows_not_now;
}

static void read_recovery(struct run_brakes *b)
{
    bool is_open = st_recovery_is_open(b->c->s);
    if (is_open && !b->awaits_recovery)
        run_announce(b->c, RUN_PAUSED, NULL, HOST_RECOVERY_PAUSE, 0);
    if (!is_open && b->awaits_recovery)
        run_announce(b->c, RUN_RESUMED, NULL, "the recovery is complete", 0);
    b->awaits_recovery = is_open;
}

/* --- a remote that refuses the push ----------------------------------------------------------- */

struct refusal {
    json_t *targets;
    char target[STRATA_NAME_SIZE_MAX + 1]; /* one of them that a task waits for; "": none */
};

static int note_refusal(void *arg, const strata_landing_halt *halt)
{
    struct refusal *r = arg;
    if (halt->push_refused)
        (void)json_object_set_new_nocheck(r->targets, halt->target, json_true());
    return 0;
}

static int note_refused_task(void *arg, const strata_landing *task)
{
    struct refusal *r = arg;
    if (json_object_get(r->targets, task->rule.target) == NULL)
        return 0;

    (void)snprintf(r->target, sizeof r->target, "%s", task->rule.target);
    return 1;
}

/* Only a lander closes the case, and one runs only while a task waits. So a case without one is old. */
static void read_refusals(struct run_brakes *b)
{
    json_auto_t *targets = json_object();
    struct refusal r = {.targets = targets};
    (void)strata_landing_hold_each(b->c->s, note_refusal, &r);
    if (json_object_size(targets) > 0)
        (void)strata_landing_each(b->c->s, note_refused_task, &r);

    char text[sizeof r.target + 128];
    bool is_refused = r.target[0] != '\0';
    (void)snprintf(text, sizeof text,
                   "the push to %s is refused, so no more agents start; see `strata pending`",
                   r.target);
    if (is_refused && !b->is_refused)
        run_announce(b->c, RUN_PAUSED, NULL, text, 0);
    if (!is_refused && b->is_refused)
        run_announce(b->c, RUN_RESUMED, NULL, "no push is refused any more", 0);
    b->is_refused = is_refused;
}

/* --- all of them ------------------------------------------------------------------------------ */

void run_brakes_begin(struct run_brakes *b, const char *name)
{
    strata_status status;
    bool is_known = strata_status_get(b->c->s, &status) == STRATA_OK;
    b->name = name;
    b->attribute = cli_format(b->c, "%s@%s", name, is_known ? status.name : "here");
    b->quick_failures = json_object();

    /* To start the command again is an answer to its case. */
    bool ended;
    strata_pause pause = {.size = sizeof pause, .worker = name};
    (void)strata_pause_end(b->c->s, &pause, &ended);
}

void run_brakes_release(struct run_brakes *b)
{
    json_decrefp(&b->quick_failures);
}

void run_brakes_look(struct run_brakes *b)
{
    read_pauses(b);
    read_recovery(b);
    if (b->settings->lands)
        read_refusals(b);
    if (b->settings->knows_not_now)
        read_limit(b);
}

unsigned run_brakes_jobs(const struct run_brakes *b)
{
    if (b->has_stopped || b->is_refused || b->awaits_recovery || out_now_ms() < b->limit_ends_ms)
        return 0;
    return b->limit_ends_ms != 0 ? 1 : b->settings->jobs;
}

void run_brakes_job_runs(struct run_brakes *b, uint64_t asked_ms)
{
    if (is_probe(b, asked_ms) && st_clock_ms(ST_CLOCK_AWAKE) - asked_ms >= PROBE_MS)
        end_limit(b);
}

void run_brakes_job_ended(struct run_brakes *b, const struct job_report *report, bool reviews,
                          uint64_t asked_ms)
{
    if (!b->settings->knows_not_now || report->news == JOB_CALLED_OFF)
        return;
    if (report->news == JOB_NOT_NOW) {
        meet_limit(b, report, asked_ms);
        return;
    }

    if (is_probe(b, asked_ms))
        end_limit(b);
    if (report->news != JOB_FAILED || !report->was_quick)
        json_object_clear(b->quick_failures);
    else if (!reviews)
        count_quick_failure(b, report);
}
