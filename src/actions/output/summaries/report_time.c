/*
 * report_time.c - how the time of a report divided, and its chart.
 *
 * A job lasts as long as its claim on a task or a review, a check as long as a lander's lock, and a pause as its fact says.
 * Each moment counts once, for the first that applies: work, a check, a pause, or else waiting. So
 * the four parts add up to the period, less the time before the workspace's first record.
 *
 * The queue *delays* the work while a lander is busy, no job works, and more tasks wait to land than checks
 * may run. With enough checks at once, that time would be gone.
 */
#include "actions/output/summaries/report.h"

#include "actions/output/print_lines.h"
#include "base/util/alloc.h"
#include "engine/causal/task.h"

#include <stdlib.h>
#include <sys/param.h>

/* Bars of the chart: enough for a narrow screen, and a quarter of an hour each in one day. */
#define STEPS 96
/* In all lanes together. More would be thinner than a pixel. */
#define TURNS_MAX 2000
/* Entries that one step back in the ledger covers. A read that starts at a multiple of it skips none. */
#define WINDOW 256
/* A claim that began earlier than this before the period counts from its first renewal after that. */
#define LOOK_BACK_MS (3600ull * 1000)

#define LANDER_LOCK ST_LAND_LOCK_PREFIX

/* A delay is worth a line if it has this length, and this share of the time of work and checks. */
#define DELAY_MS_MIN      10000
#define DELAY_PERCENT_MIN 5

/* The chart has the first three. The last level is the waiting tasks, less the further checks allowed. */
enum report_lane { LANE_JOBS, LANE_CHECKS, LANE_PAUSES, LANES, LANE_BACKLOG = LANES };

/* The beginning or the end of a span. */
struct report_edge {
    uint64_t time_ms;
    enum report_lane lane;
    int change;
};

struct report_spans {
    struct report_period period;
    struct report_edge *edges;
    size_t count, cap;
    uint64_t attempts;
    json_t *open
        [LANES];   /* by key: of a lease, [begun, last sign, agent]; of a pause, its next change */
    json_t *turns; /* by job, its turns at tasks; NULL: nobody asks for them */
    size_t turn_count; /* also those beyond TURNS_MAX */
};

static void add_level(struct report_spans *spans, enum report_lane lane, int level,
                      uint64_t from_ms, uint64_t to_ms)
{
    from_ms = MAX(from_ms, spans->period.since_ms);
    to_ms = MIN(to_ms, spans->period.until_ms);
    if (from_ms >= to_ms)
        return;

    out_need_memory(st_grow(&spans->edges, &spans->cap, spans->count + 2, sizeof *spans->edges));
    spans->edges[spans->count++] = (struct report_edge){from_ms, lane, level};
    spans->edges[spans->count++] = (struct report_edge){to_ms, lane, -level};
}

static void add_span(struct report_spans *spans, enum report_lane lane, uint64_t from_ms,
                     uint64_t to_ms)
{
    add_level(spans, lane, 1, from_ms, to_ms);
}

/* --- claims and locks ------------------------------------------------------------------------- */

static uint64_t time_at(const json_t *lease, size_t index)
{
    return (uint64_t)json_integer_value(json_array_get(lease, index));
}

static void note_sign(json_t *open, const char *key, const char *agent, uint64_t time_ms)
{
    const json_t *lease = json_object_get(open, key);
    uint64_t begun_ms = lease != NULL ? time_at(lease, 0) : time_ms;
    json_t *holder =
        lease != NULL ? json_incref(json_array_get(lease, 2)) : out_json_text(agent, strlen(agent));
    json_t *times = json_pack("[I,I,o]", (json_int_t)begun_ms, (json_int_t)time_ms, holder);
    out_need_memory(json_object_set_new_nocheck(open, key, times) == 0);
}

static void add_turn(struct report_spans *spans, const char *key, const json_t *lease)
{
    uint64_t from_ms = MAX(time_at(lease, 0), spans->period.since_ms);
    uint64_t to_ms = MIN(time_at(lease, 1), spans->period.until_ms);
    if (from_ms > to_ms)
        return;

    spans->turn_count++;
    if (spans->turn_count > TURNS_MAX)
        return;

    const char *job = json_string_value(json_array_get(lease, 2));
    if (json_object_get(spans->turns, job) == NULL)
        out_need_memory(json_object_set_new(spans->turns, job, json_array()) == 0);

    struct st_str task = st_str_of(key);
    bool is_review = st_take_text(&task, ST_REVIEW_LOCK_PREFIX);
    (void)st_take_text(&task, "#");
    json_t *turn =
        json_pack("{s:o,s:b,s:o,s:o}", "task", out_json_text(task.p, task.n), "review", is_review,
                  "began", out_json_time(from_ms), "ended", out_json_time(to_ms));
    out_need_memory(json_array_append_new(json_object_get(spans->turns, job), turn) == 0);
}

static void add_lease(struct report_spans *spans, enum report_lane lane, const char *key,
                      const json_t *lease)
{
    add_span(spans, lane, time_at(lease, 0), time_at(lease, 1));
    if (lane == LANE_JOBS && spans->turns != NULL)
        add_turn(spans, key, lease);
}

/* A lapse may be noticed hours after the crash. So each lease ends with its last sign. */
static void end_lease(struct report_spans *spans, enum report_lane lane, const char *key)
{
    const json_t *lease = json_object_get(spans->open[lane], key);
    if (lease == NULL)
        return;

    add_lease(spans, lane, key, lease);
    (void)json_object_del(spans->open[lane], key);
}

/* LANES: the lock has no place in a report. */
static enum report_lane lane_of_lock(const char *name)
{
    if (strncmp(name, ST_REVIEW_LOCK_PREFIX, strlen(ST_REVIEW_LOCK_PREFIX)) == 0)
        return LANE_JOBS;
    return strncmp(name, LANDER_LOCK, strlen(LANDER_LOCK)) == 0 ? LANE_CHECKS : LANES;
}

static int visit_command(void *arg, const strata_command *k)
{
    struct report_spans *spans = arg;
    bool finishes = strcmp(k->command, "claim-finish") == 0;
    bool is_claim =
        strcmp(k->kind, "claim") == 0 || finishes || strcmp(k->command, "claim-checkpoint") == 0;
    enum report_lane lane = is_claim ? LANE_JOBS : lane_of_lock(k->key);
    bool counts = is_claim || (strcmp(k->kind, "lock") == 0 && lane != LANES);
    if (!counts || strcmp(k->verdict, "done") != 0)
        return 0;

    bool lapses = strcmp(k->command, "lease-lapse") == 0;
    bool begins = strcmp(k->command, "lease-acquire") == 0 &&
                  json_object_get(spans->open[lane], k->key) == NULL;
    if (begins && is_claim && k->time_ms >= spans->period.since_ms &&
        k->time_ms <= report_last_event_ms(spans->period))
        spans->attempts++;

    if (!lapses)
        note_sign(spans->open[lane], k->key, k->agent, k->time_ms);
    if (lapses || finishes || strcmp(k->command, "lease-release") == 0)
        end_lease(spans, lane, k->key);
    return 0;
}

static int note_time(void *newest_ms, const strata_command *k)
{
    *(uint64_t *)newest_ms = MAX(*(uint64_t *)newest_ms, k->time_ms);
    return 0;
}

/* Whether one of so many entries may concern the period. */
static int has_recent(strata *s, uint64_t after, uint64_t count, uint64_t since_ms, bool *is_recent)
{
    uint64_t newest_ms = 0;
    int code = strata_commands(s, after, count, note_time, &newest_ms);
    *is_recent = newest_ms + LOOK_BACK_MS >= since_ms;
    return code;
}

/* The clocks of machines differ, so only a whole window of old entries ends the search. But its first
 * entry mostly shows that it is recent. */
static int find_first_entry(strata *s, uint64_t since_ms, uint64_t *after)
{
    strata_coordinator ledger = {0};
    uint64_t dropped = 0;
    int code = strata_coordinator_get(s, &ledger);
    if (code == STRATA_OK)
        code = strata_commands_dropped(s, &dropped);

    *after = ledger.position;
    for (bool is_recent = true; code == STRATA_OK && is_recent && *after > dropped;) {
        uint64_t end = *after;
        uint64_t start = (end - MIN(end, WINDOW)) / WINDOW * WINDOW;
        *after = MAX(start, dropped);

        code = has_recent(s, *after, 1, since_ms, &is_recent);
        if (code == STRATA_OK && !is_recent)
            code = has_recent(s, *after, end - *after, since_ms, &is_recent);
    }
    return code;
}

static void extend_if_open(struct report_spans *spans, enum report_lane lane, const char *key)
{
    if (json_object_get(spans->open[lane], key) != NULL)
        note_sign(spans->open[lane], key, "", spans->period.until_ms);
}

static int visit_claimed(void *spans, const strata_task *t)
{
    char key[STRATA_TASK_SIZE + 1];
    (void)snprintf(key, sizeof key, "#%s", t->id);
    extend_if_open(spans, LANE_JOBS, key);
    return 0;
}

static int visit_lock(void *spans, const strata_lock *lock)
{
    enum report_lane lane = lane_of_lock(lock->name);
    if (lane != LANES)
        extend_if_open(spans, lane, lock->name);
    return 0;
}

static int read_leases(strata *s, struct report_spans *spans)
{
    strata_task_query claimed = {.size = sizeof claimed, .view = STRATA_TASKS_CLAIMED};
    uint64_t after;
    int code = find_first_entry(s, spans->period.since_ms, &after);
    if (code == STRATA_OK)
        code = strata_commands(s, after, 0, visit_command, spans);
    if (code == STRATA_OK)
        code = strata_task_each(s, &claimed, visit_claimed, spans);
    if (code == STRATA_OK)
        code = strata_lock_each(s, visit_lock, spans);

    for (enum report_lane lane = LANE_JOBS; lane <= LANE_CHECKS; lane++)
        for (void *at = json_object_iter(spans->open[lane]); at != NULL;
             at = json_object_iter_next(spans->open[lane], at))
            add_lease(spans, lane, json_object_iter_key(at), json_object_iter_value(at));
    return code == STRATA_UNAVAILABLE ? STRATA_OK : code; /* a copy without a ledger */
}

/* --- pauses ----------------------------------------------------------------------------------- */

/* A history runs from the newest event. A pause ends as planned, or with the event before it. */
static void add_pause(struct report_spans *spans, const strata_event *e, uint64_t planned_ms)
{
    json_t *changes = spans->open[LANE_PAUSES];
    const json_t *next = json_object_get(changes, e->attribute);
    uint64_t changed_ms = next != NULL ? (uint64_t)json_integer_value(next) : UINT64_MAX;
    if (e->kind == STRATA_SET)
        add_span(spans, LANE_PAUSES, e->time_ms, MIN(planned_ms, changed_ms));

    json_t *time = json_integer((json_int_t)e->time_ms);
    out_need_memory(json_object_set_new_nocheck(changes, e->attribute, time) == 0);
}

static int visit_usage_limit(void *spans, const strata_event *e)
{
    struct st_str value = {e->value, e->value_size};
    uint64_t planned_ms;
    add_pause(spans, e, st_take_digits(&value, STRATA_NUMBER_MAX, &planned_ms) ? planned_ms : 0);
    return 0;
}

/* api/tasks/task_pauses.c describes the value. */
static int visit_rule(void *spans, const strata_event *e)
{
    struct st_str attribute = st_str_of(e->attribute);
    if (!st_str_equal(st_take_until(&attribute, ' '), ST_STR("paused")))
        return 0;

    struct st_str value = {e->value, e->value_size};
    struct st_str until = st_take_until(&value, '\n');
    uint64_t planned_ms;
    bool has_end = st_take_text(&until, "until ") && st_time_parse(until, &planned_ms);
    add_pause(spans, e, has_end ? planned_ms : UINT64_MAX);
    return 0;
}

static int read_pauses(strata *s, struct report_spans *spans)
{
    int code = strata_history(s, ST_USAGE_LIMIT_ENTITY, NULL, 0, visit_usage_limit, spans);
    if (code == STRATA_OK || code == STRATA_NOT_FOUND)
        code = strata_history(s, ST_RULES_ENTITY, NULL, 0, visit_rule, spans);
    return code == STRATA_NOT_FOUND ? STRATA_OK : code;
}

/* --- the queue -------------------------------------------------------------------------------- */

struct check_jobs_history {
    struct report_spans *spans;
    json_t *changes; /* by attribute, the time of its next change */
};

/* api/landing/landing_rule_parts.h describes the attribute. A rule of any scope counts for all tasks. */
static int visit_check_jobs(void *arg, const strata_event *e)
{
    struct check_jobs_history *history = arg;
    struct st_str attribute = st_str_of(e->attribute);
    if (!st_str_equal(st_take_until(&attribute, ' '), ST_STR("check_jobs")))
        return 0;

    const json_t *next = json_object_get(history->changes, e->attribute);
    uint64_t changed_ms = next != NULL ? (uint64_t)json_integer_value(next) : UINT64_MAX;
    struct st_str value = {e->value, e->value_size};
    uint64_t jobs = 0;
    if (e->kind == STRATA_SET && st_take_digits(&value, STRATA_CHECK_JOBS_MAX, &jobs) && jobs > 1)
        add_level(history->spans, LANE_BACKLOG, 1 - (int)jobs, e->time_ms, changed_ms);

    json_t *time = json_integer((json_int_t)e->time_ms);
    out_need_memory(json_object_set_new_nocheck(history->changes, e->attribute, time) == 0);
    return 0;
}

static int read_backlog(strata *s, const json_t *queued, struct report_spans *spans)
{
    if (json_array_size(queued) == 0)
        return STRATA_OK;

    for (size_t i = 0; i < json_array_size(queued); i++) {
        const json_t *wait = json_array_get(queued, i);
        add_span(spans, LANE_BACKLOG, time_at(wait, 0), time_at(wait, 1));
    }

    json_auto_t *changes = json_object();
    struct check_jobs_history history = {.spans = spans, .changes = changes};
    int code = strata_history(s, ST_LANDING_ENTITY, NULL, 0, visit_check_jobs, &history);
    return code == STRATA_NOT_FOUND ? STRATA_OK : code;
}

/* --- sums ------------------------------------------------------------------------------------- */

struct report_sums {
    struct report_period period;
    uint64_t oldest_ms, step_ms;
    uint64_t part_ms[LANES + 1]; /* the last is waiting */
    uint64_t job_ms, delay_ms;
    uint64_t steps_ms[LANES][STEPS];
};

static int by_time(const void *a, const void *b)
{
    uint64_t first = ((const struct report_edge *)a)->time_ms;
    uint64_t second = ((const struct report_edge *)b)->time_ms;
    return (first > second) - (first < second);
}

/* Adds a stretch in which nothing begins or ends. */
static void add_stretch(struct report_sums *sums, const int64_t levels[LANES + 1], uint64_t from_ms,
                        uint64_t to_ms)
{
    if (from_ms == to_ms)
        return;

    size_t part = 0;
    while (part < LANES && levels[part] == 0)
        part++;
    if (part == LANES)
        from_ms = MIN(MAX(from_ms, sums->oldest_ms), to_ms);
    sums->part_ms[part] += to_ms - from_ms;
    sums->job_ms += (uint64_t)levels[LANE_JOBS] * (to_ms - from_ms);
    if (part == LANE_CHECKS && levels[LANE_PAUSES] == 0 && levels[LANE_BACKLOG] > 1)
        sums->delay_ms += to_ms - from_ms;

    while (from_ms < to_ms) {
        uint64_t step = (from_ms - sums->period.since_ms) / sums->step_ms;
        uint64_t end_ms = MIN(to_ms, sums->period.since_ms + (step + 1) * sums->step_ms);
        for (size_t lane = 0; lane < LANES; lane++) {
            int64_t level = lane == LANE_JOBS ? levels[lane] : MIN(levels[lane], 1);
            sums->steps_ms[lane][step] += (uint64_t)level * (end_ms - from_ms);
        }
        from_ms = end_ms;
    }
}

static void sum_up(struct report_spans *spans, struct report_sums *sums)
{
    if (spans->count > 0)
        qsort(spans->edges, spans->count, sizeof *spans->edges, by_time);

    int64_t levels[LANES + 1] = {0};
    uint64_t from_ms = spans->period.since_ms;
    for (size_t i = 0; i < spans->count; i++) {
        const struct report_edge *edge = &spans->edges[i];
        add_stretch(sums, levels, from_ms, edge->time_ms);
        levels[edge->lane] += edge->change;
        from_ms = edge->time_ms;
    }
    add_stretch(sums, levels, from_ms, spans->period.until_ms);
}

/* The mean level of each step, in hundredths. */
static json_t *series_of(const struct report_sums *sums, enum report_lane lane)
{
    json_t *series = json_array();
    uint64_t left_ms = sums->period.until_ms - sums->period.since_ms;
    for (size_t step = 0; left_ms > 0; step++) {
        uint64_t size_ms = MIN(left_ms, sums->step_ms);
        uint64_t mean = (sums->steps_ms[lane][step] * 100 + size_ms / 2) / size_ms;
        series = out_json_append(series, json_integer((json_int_t)mean));
        left_ms -= size_ms;
    }
    return series;
}

static json_t *members_of(struct report_spans *spans, uint64_t oldest_ms)
{
    uint64_t period_ms = spans->period.until_ms - spans->period.since_ms;
    struct report_sums sums = {.period = spans->period,
                               .oldest_ms = oldest_ms,
                               .step_ms = MAX((period_ms + STEPS - 1) / STEPS, 1)};
    sum_up(spans, &sums);

    json_t *time = json_pack(
        "{s:I,s:I,s:I,s:I,s:I}", "work_ms", (json_int_t)sums.part_ms[LANE_JOBS], "check_ms",
        (json_int_t)sums.part_ms[LANE_CHECKS], "pause_ms", (json_int_t)sums.part_ms[LANE_PAUSES],
        "wait_ms", (json_int_t)sums.part_ms[LANES], "job_ms", (json_int_t)sums.job_ms);
    json_t *chart = json_pack("{s:I,s:o,s:o,s:o}", "step_ms", (json_int_t)sums.step_ms, "jobs",
                              series_of(&sums, LANE_JOBS), "checks", series_of(&sums, LANE_CHECKS),
                              "pauses", series_of(&sums, LANE_PAUSES));
    json_t *members = json_pack("{s:I,s:o,s:o}", "attempts", (json_int_t)spans->attempts, "time",
                                time, "chart", chart);

    uint64_t busy_ms = sums.part_ms[LANE_JOBS] + sums.part_ms[LANE_CHECKS];
    if (sums.delay_ms < DELAY_MS_MIN || sums.delay_ms * 100 < busy_ms * DELAY_PERCENT_MIN)
        return members;
    return out_json_set(members, "queue_delay_ms", json_integer((json_int_t)sums.delay_ms));
}

static struct report_spans spans_new(struct report_period period)
{
    ST_ASSERT(period.since_ms <= period.until_ms);
    struct report_spans spans = {.period = period};
    for (size_t lane = 0; lane < LANES; lane++) {
        spans.open[lane] = json_object();
        out_need_memory(spans.open[lane] != NULL);
    }
    return spans;
}

static void spans_release(struct report_spans *spans)
{
    for (size_t lane = 0; lane < LANES; lane++)
        json_decref(spans->open[lane]);
    json_decref(spans->turns);
    free(spans->edges);
}

/* Under pull requests, no checks run ahead. So more of them at once would not help. */
static bool can_check_ahead(strata *s)
{
    strata_landing_settings settings = {.size = sizeof settings};
    return strata_landing_settings_get(s, NULL, &settings) != STRATA_OK || settings.via[0] == '\0';
}

int report_add_time(strata *s, struct report_period period, uint64_t oldest_ms,
                    const json_t *queued, json_t *report)
{
    struct report_spans spans = spans_new(period);
    int code = read_leases(s, &spans);
    if (code == STRATA_OK)
        code = read_pauses(s, &spans);
    if (code == STRATA_OK)
        code = read_backlog(s, queued, &spans);
    if (code == STRATA_OK) {
        json_auto_t *members = members_of(&spans, oldest_ms);
        if (!can_check_ahead(s))
            (void)json_object_del(members, "queue_delay_ms");
        out_need_memory(json_object_update(report, members) == 0);
    }

    spans_release(&spans);
    return code;
}

int report_add_lanes(strata *s, struct report_period period, json_t *report)
{
    struct report_spans spans = spans_new(period);
    spans.turns = json_object();
    out_need_memory(spans.turns != NULL);
    int code = read_leases(s, &spans);

    json_t *lanes = json_array();
    for (void *at = json_object_iter(spans.turns); at != NULL;
         at = json_object_iter_next(spans.turns, at))
        lanes = out_json_append(lanes, json_pack("{s:s,s:O}", "job", json_object_iter_key(at),
                                                 "turns", json_object_iter_value(at)));

    json_auto_t *members =
        json_pack("{s:o,s:b}", "lanes", lanes, "lanes_cut", spans.turn_count > TURNS_MAX);
    out_need_memory(json_object_update(json_object_get(report, "chart"), members) == 0);
    spans_release(&spans);
    return code;
}
