/* report.c - reads the events and costs of a period, and puts its report together; see report.h. */
#include "actions/output/summaries/report.h"

#include "actions/output/print_lines.h"
#include "actions/output/pull_request_output.h"
#include "actions/output/remarks.h"
#include "actions/output/summaries/diagnosis.h"
#include "actions/output/task_events.h"
#include "actions/output/task_output.h"
#include "actions/pending/cases.h"
#include "api/internal/file_history.h"
#include "base/util/text_scan.h"
#include "engine/causal/task.h"

#include <inttypes.h>
#include <stdlib.h>
#include <sys/param.h>

/* Events that one step back in the log covers. */
#define WINDOW 256

/* The jobs of a run that has crashed go on for some seconds, and then record their costs. */
#define AFTER_CRASH_MS 10000

struct report_period report_period_of(const struct run_record *run)
{
    uint64_t now_ms = MAX(out_now_ms(), run->began_ms);
    uint64_t until_ms = run->ended_ms != 0 ? run->ended_ms : now_ms;
    return (struct report_period){run->began_ms, until_ms, run};
}

uint64_t report_last_event_ms(struct report_period period)
{
    bool has_crashed = period.run != NULL && period.run->has_crashed;
    return has_crashed ? period.until_ms + AFTER_CRASH_MS : period.until_ms;
}

/* --- the log ---------------------------------------------------------------------------------- */

struct report_reading {
    struct report_period period;
    json_t *ended;       /* by task, the time of its last end in the period */
    json_t *added_later; /* its keys are the tasks that were added after the period */
    json_t *
        landings; /* by task, "no_code", "unchecked" or "not_landed", if it became done like that */
    json_t
        *costs; /* by "BUDGET UNIT", {"budget", "unit", "amount"} with the amount in millionths */
    json_t *set_aside; /* the same, for the spends whose cost is not known yet */
    json_t *flaky;     /* its keys are the tasks for which a check has passed only on a repeat */
    json_t *remarks;   /* see remarks_note() */
    json_t *handed_in; /* by task, since when it waits to land */
    json_t *queued;    /* see report_add_time() */
    uint64_t estimate; /* see REPORT_ESTIMATE_COUNTER */
    uint64_t stopped_count;  /* see ST_STOPPED_COUNTER */
    json_t *stopped_costs;   /* as `costs` */
    json_t *ended_elsewhere; /* those of `added_later` that another replica has ended */
    char own[80];            /* how the ids of this copy's records begin */
    uint64_t own_ms;         /* of the last of them that was read */
    uint64_t oldest_ms;      /* the workspace is known to have existed then */
};

/* The report has a list for each of these states. */
static bool is_end(const char *state)
{
    return st_task_finished(st_task_state_of(st_str_of(state)));
}

static bool is_within(struct report_period period, uint64_t ms)
{
    return ms >= period.since_ms && ms <= report_last_event_ms(period);
}

static void add_cost(json_t *costs, const char *budget, const char *unit, uint64_t amount)
{
    json_auto_t *key = json_sprintf("%s %s", budget, unit);
    out_need_memory(key != NULL);

    const json_t *before = json_object_get(costs, json_string_value(key));
    uint64_t sum = (uint64_t)json_integer_value(json_object_get(before, "amount"));
    sum = MIN(sum + MIN(amount, STRATA_AMOUNT_MAX), STRATA_AMOUNT_MAX);
    json_t *cost =
        json_pack("{s:s,s:s,s:I}", "budget", budget, "unit", unit, "amount", (json_int_t)sum);
    out_need_memory(json_object_set_new(costs, json_string_value(key), cost) == 0);
}

/* Stops at the first event of this copy. The newest event is always this copy's, because a copy records what it receives. */
static int note_own(void *arg, const strata_event *e)
{
    struct report_reading *r = arg;
    size_t size = strcspn(e->id, "-");
    if (!st_str_equal(st_str_of(r->own), (struct st_str){e->id, size}))
        return 0;

    r->own_ms = e->time_ms;
    return 1;
}

/* Records of other copies may arrive late, so only this copy's own tell where the period begins. */
static int find_first_event(strata *s, struct report_reading *r, uint64_t *after)
{
    int code = strata_events_end(s, after);
    (void)snprintf(r->own, sizeof r->own, "%s", st_own_replica_id(s));
    r->own_ms = UINT64_MAX;

    while (code == STRATA_OK && *after > 0 && r->own_ms >= r->period.since_ms) {
        uint64_t size = MIN(*after, WINDOW);
        *after -= size;
        code = st_events_between(s, *after, *after + size, note_own, r);
    }
    return code;
}

static void end_wait(struct report_reading *r, const char *task, uint64_t time_ms)
{
    json_t *since = json_object_get(r->handed_in, task);
    if (since != NULL)
        out_need_memory(
            json_array_append_new(r->queued, json_pack("[O,I]", since, (json_int_t)time_ms)) == 0);
}

static void note_wait(struct report_reading *r, const strata_event *e)
{
    const char *task = e->entity + 1;
    end_wait(r, task, e->time_ms);
    if (strcmp(e->value, "landing") == 0)
        out_need_memory(
            json_object_set_new(r->handed_in, task, json_integer((json_int_t)e->time_ms)) == 0);
    else
        (void)json_object_del(r->handed_in, task);
}

static bool sets_task(const strata_event *e, const char *attribute)
{
    return task_events_is(e) && e->kind == STRATA_SET && !e->repeats &&
           strcmp(e->attribute, attribute) == 0;
}

/* A record that makes a task done writes "state" first, then "landed", and then "checked". */
static void note_end(struct report_reading *r, const strata_event *e)
{
    const char *task = e->entity + 1;
    if (sets_task(e, "state"))
        (void)json_object_del(r->landings, task);
    if (sets_task(e, "state") && is_end(e->value)) {
        (void)json_object_del(r->ended, task); /* keeps the order of the ends */
        out_need_memory(json_object_set_new(r->ended, task, out_json_time(e->time_ms)) == 0);
    }

    if (sets_task(e, "landed") && strcmp(e->value, "no code") == 0)
        (void)json_object_set_new(r->landings, task, json_string("no_code"));
    if (sets_task(e, "landed") && st_text_starts(st_str_of(e->value), "on "))
        (void)json_object_set_new(r->landings, task, json_string("unchecked"));
    if (sets_task(e, "landed") && strcmp(e->value, "waived") == 0)
        (void)json_object_set_new(r->landings, task, json_string("not_landed"));
    if (sets_task(e, "checked"))
        (void)json_object_del(r->landings, task);
}

/* A run's report shows its tasks as they stand now. */
static void note_after_run(struct report_reading *r, const strata_event *e)
{
    if (sets_task(e, "title") && e->first)
        (void)json_object_set_new(r->added_later, e->entity + 1, json_true());

    bool is_of_other = !st_text_starts(st_str_of(e->id), r->own);
    if (task_events_is(e) && json_object_get(r->added_later, e->entity + 1) == NULL)
        note_end(r, e);
    else if (is_of_other && sets_task(e, "state") && is_end(e->value))
        (void)json_object_set_new(r->ended_elsewhere, e->entity + 1, json_true());
    remarks_note(r->remarks, e);
}

static void note_stopped(struct report_reading *r, const strata_event *count)
{
    struct st_str unit = st_str_of(count->entity);
    if (strcmp(count->entity, ST_STOPPED_COUNTER) == 0)
        r->stopped_count++;
    else if (st_take_text(&unit, ST_STOPPED_COST_COUNTER_PREFIX))
        add_cost(r->stopped_costs, "", unit.p, (uint64_t)count->delta);
}

static int visit_event(void *arg, const strata_event *e)
{
    struct report_reading *r = arg;
    r->oldest_ms = MIN(r->oldest_ms, e->time_ms);
    if (r->period.run != NULL && e->time_ms > report_last_event_ms(r->period))
        note_after_run(r, e);
    if (!is_within(r->period, e->time_ms))
        return 0;

    struct st_str unit = st_str_of(e->entity);
    if (e->kind == STRATA_COUNT && e->delta > 0 && st_take_text(&unit, ST_COST_COUNTER_PREFIX))
        add_cost(r->costs, "", unit.p, (uint64_t)e->delta);

    if (e->kind == STRATA_COUNT && e->delta > 0 && strcmp(e->entity, REPORT_ESTIMATE_COUNTER) == 0)
        r->estimate = MIN(r->estimate + (uint64_t)e->delta, STRATA_AMOUNT_MAX);

    if (e->kind == STRATA_COUNT && e->delta > 0)
        note_stopped(r, e);

    struct st_str task = st_str_of(e->entity);
    if (e->kind == STRATA_COUNT && e->delta > 0 && st_take_text(&task, ST_FLAKY_COUNTER_PREFIX))
        (void)json_object_set_new(r->flaky, task.p, json_true());

    remarks_note(r->remarks, e);

    if (sets_task(e, "state"))
        note_wait(r, e);
    if (task_events_is(e))
        note_end(r, e);
    return 0;
}

/* The events of this part may have been dropped, but it still shows the workspace's age. */
static int note_archive(void *oldest_ms, const strata_archive_part *part)
{
    *(uint64_t *)oldest_ms = MIN(*(uint64_t *)oldest_ms, part->last_ms);
    return 0;
}

static int read_log(strata *s, struct report_reading *r)
{
    uint64_t after, next;
    r->oldest_ms = r->period.run != NULL ? r->period.since_ms : r->period.until_ms;
    int code = find_first_event(s, r, &after);
    if (code == STRATA_OK)
        code = strata_events(s, after, 0, &next, visit_event, r);
    if (code == STRATA_OK && r->oldest_ms > r->period.since_ms)
        code = strata_archive_each(s, note_archive, &r->oldest_ms);

    for (void *at = json_object_iter(r->handed_in); at != NULL;
         at = json_object_iter_next(r->handed_in, at))
        end_wait(r, json_object_iter_key(at), r->period.until_ms);
    return code;
}

/* --- budgets ---------------------------------------------------------------------------------- */

static int visit_spend(void *arg, const strata_spend *spend)
{
    struct report_reading *r = arg;
    if (!is_within(r->period, spend->time_ms))
        return 0;

    if (spend->state == STRATA_SPEND_SPENT)
        add_cost(r->costs, spend->budget, spend->unit, spend->spent);
    else if (spend->set_aside > 0)
        add_cost(r->set_aside, spend->budget, spend->unit, spend->set_aside);
    return 0;
}

static int note_budget(void *names, const strata_budget *budget)
{
    return json_object_set_new(names, budget->name, json_true()) == 0 ? 0 : STRATA_NO_MEMORY;
}

static int read_budgets(strata *s, struct report_reading *r)
{
    json_auto_t *names = json_object();
    int code = strata_budget_each(s, NULL, note_budget, names);
    for (void *at = json_object_iter(names); at != NULL && code == STRATA_OK;
         at = json_object_iter_next(names, at))
        code = strata_spend_each(s, json_object_iter_key(at), visit_spend, r);
    return code == STRATA_UNAVAILABLE ? STRATA_OK : code; /* a copy without a ledger */
}

static json_t *list_of_costs(json_t *costs)
{
    json_t *list = json_array();
    for (void *at = json_object_iter(costs); at != NULL; at = json_object_iter_next(costs, at)) {
        json_t *cost = json_incref(json_object_iter_value(at));
        uint64_t amount = (uint64_t)json_integer_value(json_object_get(cost, "amount"));
        cost = out_json_set(cost, "amount", json_string(strata_amount_text(amount).text));
        list = out_json_append(list, cost);
    }
    return list;
}

/* --- what needs an operator ------------------------------------------------------------------- */

/* NULL: the report has no task with that cause. Lent. */
static const json_t *tasks_with_cause(const json_t *report, enum task_cause cause)
{
    const json_t *groups = json_object_get(report, "causes");
    for (size_t i = 0; i < json_array_size(groups); i++)
        if (diagnosis_cause(json_array_get(groups, i)) == cause)
            return json_object_get(json_array_get(groups, i), "tasks");
    return NULL;
}

/* Whether the report says the same of the item's task. An open pull request may have an item that says more. */
static bool is_about_task(const json_t *report, const json_t *one)
{
    static const enum case_kind kinds[] = {CASE_FAILED, CASE_REVIEW, CASE_QUESTION, CASE_GUARDED};
    const char *kind = out_json_get(one, "kind");
    for (size_t i = 0; i < sizeof kinds / sizeof *kinds; i++)
        if (strcmp(kind, case_kind_names[kinds[i]]) == 0)
            return true;
    if (strcmp(kind, case_kind_names[CASE_REQUEST]) != 0)
        return false;

    const json_t *ended = tasks_with_cause(report, TASK_PULL_REQUEST_ENDED);
    for (size_t i = 0; i < json_array_size(ended); i++)
        if (strcmp(diagnosis_task(json_array_get(ended, i)).text, out_json_get(one, "subject")) ==
            0)
            return true;
    return false;
}

static json_t *list_of_items(const json_t *report, const json_t *all, bool with_tasks, size_t limit)
{
    json_t *cases = json_array();
    json_int_t count = 0;
    for (size_t i = 0; i < json_array_size(all); i++) {
        const json_t *one = json_array_get(all, i);
        if (!with_tasks && is_about_task(report, one))
            continue;

        count++;
        if (limit == 0 || json_array_size(cases) < limit)
            cases = out_json_append(cases, json_pack("{s:s,s:s}", "id", out_json_get(one, "id"),
                                                     "title", out_json_get(one, "title")));
    }
    return json_pack("{s:I,s:o}", "count", count, "cases", cases);
}

/* The same count as in `strata pending`: its items, and the tasks that need an operator without one. */
static json_int_t count_needs(const json_t *report, size_t items)
{
    const json_t *groups = json_object_get(report, "causes");
    json_int_t count = (json_int_t)items;
    for (size_t i = 0; i < json_array_size(groups); i++) {
        const json_t *group = json_array_get(groups, i);
        const struct task_cause_row *cause = &task_causes[diagnosis_cause(group)];
        if (cause->needs_you && !cause->has_pending_item)
            count += json_integer_value(json_object_get(group, "count"));
    }
    return count;
}

static int add_pending(strata *s, size_t limit, json_t *report)
{
    json_auto_t *pending = NULL;
    int code = cases_list(s, &(struct case_query){.brief = true}, &pending);
    if (code != STRATA_OK)
        return code;

    const json_t *all = json_object_get(pending, "cases");
    json_auto_t *members =
        json_pack("{s:o,s:o,s:I}", "waiting", list_of_items(report, all, true, limit),
                  "other_waiting", list_of_items(report, all, false, limit), "needs_you",
                  count_needs(report, json_array_size(all)));
    out_need_memory(json_object_update(report, members) == 0);
    return STRATA_OK;
}

/* The rule bounds their number, so all are listed. */
static int add_requests(strata *s, json_t *report)
{
    json_auto_t *requests = NULL;
    int code = out_requests_open(s, &requests);
    if (json_array_size(requests) > 0)
        out_need_memory(json_object_set(report, "requests", requests) == 0);
    return code;
}

/* --- what is worth a look --------------------------------------------------------------------- */

/* Programs know this remark from before the report had "causes". */
static void remark_on_undone(const json_t *report, json_t *remarks)
{
    const json_t *tasks = tasks_with_cause(report, TASK_UNDONE);
    for (size_t i = 0; i < json_array_size(tasks); i++) {
        const json_t *task = json_array_get(tasks, i);
        json_t *remark = json_pack("{s:O,s:s,s:s}", "seq", json_object_get(task, "seq"), "kind",
                                   "undone", "text", "is undone, so the tasks after it wait");
        out_need_memory(json_object_set_new(remarks, diagnosis_task(task).text, remark) == 0);
    }
}

/* Sets the member `kind` if some task has become done like that. */
static void add_landings(json_t *landings, const char *kind, json_t *report)
{
    json_auto_t *ids = json_array();
    for (void *at = json_object_iter(landings); at != NULL;
         at = json_object_iter_next(landings, at))
        if (strcmp(json_string_value(json_object_iter_value(at)), kind) == 0)
            ids = out_json_append(ids, json_string(json_object_iter_key(at)));
    if (json_array_size(ids) == 0)
        return;

    json_t *member = json_pack("{s:I,s:o}", "count", (json_int_t)json_array_size(ids), "numbers",
                               report_task_numbers(ids));
    out_need_memory(json_object_set_new(report, kind, member) == 0);
}

/* --- flaky checks ----------------------------------------------------------------------------- */

static json_t *entry_of_check(json_t *list, const char *check)
{
    for (size_t i = 0; i < json_array_size(list); i++)
        if (strcmp(out_json_get(json_array_get(list, i), "check"), check) == 0)
            return json_array_get(list, i);

    json_t *entry = json_pack("{s:s,s:i,s:[]}", "check", check, "count", 0, "tasks");
    out_need_memory(json_array_append_new(list, entry) == 0);
    return entry;
}

/* The log never has the command of a check. So it comes from the task's rule on this machine. */
static int add_flaky(strata *s, json_t *flaky, size_t limit, json_t *report)
{
    json_auto_t *list = json_array();
    for (void *at = json_object_iter(flaky); at != NULL; at = json_object_iter_next(flaky, at)) {
        const char *task = json_object_iter_key(at);
        strata_landing_rule rule;
        int code = strata_landing_rule_get(s, task, &rule);
        if (code == STRATA_NOT_FOUND || code == STRATA_INVALID || code == STRATA_USAGE)
            continue; /* anyone can add to a counter */
        if (code != STRATA_OK)
            return code;

        json_t *entry = entry_of_check(list, out_excerpt(rule.check).text);
        json_t *count = json_object_get(entry, "count");
        json_t *tasks = json_object_get(entry, "tasks");
        (void)json_integer_set(count, json_integer_value(count) + 1);
        if (limit == 0 || json_array_size(tasks) < limit)
            out_need_memory(json_array_append_new(tasks, out_json_task_name(task)) == 0);
    }

    if (json_array_size(list) > 0)
        out_need_memory(json_object_set(report, "flaky", list) == 0);
    return STRATA_OK;
}

/* --- the whole -------------------------------------------------------------------------------- */

static struct report_reading reading_new(struct report_period period)
{
    return (struct report_reading){.period = period,
                                   .ended = json_object(),
                                   .added_later = json_object(),
                                   .landings = json_object(),
                                   .costs = json_object(),
                                   .set_aside = json_object(),
                                   .stopped_costs = json_object(),
                                   .ended_elsewhere = json_object(),
                                   .flaky = json_object(),
                                   .remarks = json_object(),
                                   .handed_in = json_object(),
                                   .queued = json_array()};
}

static void reading_release(struct report_reading *r)
{
    json_t *const all[] = {r->ended,     r->added_later,   r->landings,       r->costs,
                           r->set_aside, r->flaky,         r->remarks,        r->handed_in,
                           r->queued,    r->stopped_costs, r->ended_elsewhere};
    for (size_t i = 0; i < sizeof all / sizeof *all; i++)
        json_decref(all[i]);
}

static void add_costs(const struct report_reading *r, json_t *report)
{
    json_t *costs = list_of_costs(r->costs);
    out_need_memory(json_object_set_new(report, "costs", costs) == 0);
    if (json_array_size(costs) > 0)
        out_need_memory(json_object_set_new(report, "cost_totals", report_cost_totals(costs)) == 0);
    if (json_object_size(r->set_aside) > 0)
        out_need_memory(json_object_set_new(report, "set_aside", list_of_costs(r->set_aside)) == 0);
    if (r->estimate > 0) {
        json_t *tokens = json_string(strata_amount_text(r->estimate).text);
        out_need_memory(json_object_set_new(report, "estimated_tokens", tokens) == 0);
    }
    if (r->stopped_count > 0) {
        json_auto_t *booked = list_of_costs(r->stopped_costs);
        json_t *stopped = json_pack("{s:I,s:o}", "count", (json_int_t)r->stopped_count, "estimates",
                                    report_cost_totals(booked));
        out_need_memory(json_object_set_new(report, "stopped", stopped) == 0);
    }
}

int report_make(strata *s, struct report_period period, size_t limit, json_t **out)
{
    ST_AUTO(reading_release) struct report_reading reading = reading_new(period);
    json_t *run = period.run != NULL ? run_record_json(period.run) : NULL;
    json_auto_t *report = json_pack("{s:o,s:o,s:o*}", "since", out_json_time(period.since_ms),
                                    "until", out_json_time(period.until_ms), "run", run);
    out_need_memory(report != NULL);

    int code = read_log(s, &reading);
    if (code == STRATA_OK)
        code = report_add_tasks(s, period, reading.ended, limit, report);
    if (code == STRATA_OK)
        code = add_pending(s, limit, report);
    if (code == STRATA_OK)
        code = add_requests(s, report);
    if (code == STRATA_OK)
        code = read_budgets(s, &reading);
    if (code == STRATA_OK)
        code = add_flaky(s, reading.flaky, limit, report);
    if (code == STRATA_OK)
        code = report_add_time(s, period, reading.oldest_ms, reading.queued, report);
    if (code == STRATA_OK)
        code = report_add_nights(s, report);
    if (code != STRATA_OK)
        return code;

    remark_on_undone(report, reading.remarks);
    remarks_add_fresh_checks(s, report, reading.remarks);
    remarks_add(report, reading.remarks, limit);
    add_landings(reading.landings, "no_code", report);
    add_landings(reading.landings, "unchecked", report);
    add_landings(reading.landings, "not_landed", report);
    add_costs(&reading, report);

    json_int_t ended_count = (json_int_t)json_object_size(reading.ended_elsewhere);
    if (ended_count > 0)
        report = out_json_set(report, "ended_elsewhere", json_integer(ended_count));

    out_need_memory(json_object_set_new(report, "summary", report_summary(report)) == 0);
    *out = json_incref(report);
    return STRATA_OK;
}

static void remove_from_tasks(const json_t *list)
{
    static const char *const quotes[] = {"reason", "last_words", "summary", "why", "steps", NULL};
    const json_t *tasks = json_object_get(list, "tasks");
    for (size_t i = 0; i < json_array_size(tasks); i++)
        for (const char *const *key = quotes; *key != NULL; key++)
            (void)json_object_del(json_array_get(tasks, i), *key);
}

void report_remove_quotes(json_t *report)
{
    remove_from_tasks(json_object_get(report, "done"));
    remove_from_tasks(json_object_get(report, "failed"));

    const json_t *groups = json_object_get(report, "causes");
    for (size_t i = 0; i < json_array_size(groups); i++)
        remove_from_tasks(json_array_get(groups, i));
    (void)json_object_del(json_object_get(report, "run"), "text");
}
