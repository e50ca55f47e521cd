/* report.c - the tasks, cases and costs of a report; see report.h. */
#include "actions/output/summaries/report.h"

#include "actions/output/print_lines.h"
#include "actions/output/pull_request_output.h"
#include "actions/output/range_output.h"
#include "actions/output/remarks.h"
#include "actions/output/task_events.h"
#include "actions/output/task_output.h"
#include "actions/pending/cases.h"
#include "base/os/file_io.h"
#include "engine/causal/task.h"

#include <inttypes.h>
#include <stdlib.h>
#include <sys/param.h>

/* Events that one step back in the log covers. */
#define WINDOW 256

#define LAST_RUN_FILE     "last-run"
#define LAST_RUN_SIZE_MAX 64

/* --- the last run ----------------------------------------------------------------------------- */

bool report_note_run(strata *s, struct report_period period)
{
    char text[LAST_RUN_SIZE_MAX];
    (void)snprintf(text, sizeof text, "%" PRIu64 " %" PRIu64 "\n", period.since_ms,
                   period.until_ms);
    return st_file_write(st_path_in(strata_state_dir(s), LAST_RUN_FILE).text, ST_FILE_OVERWRITE,
                         st_str_of(text));
}

bool report_last_run(strata *s, struct report_period *out)
{
    struct st_str rest = {0};
    char *text = st_file_read(st_path_in(strata_state_dir(s), LAST_RUN_FILE).text,
                              LAST_RUN_SIZE_MAX, &rest.n);
    rest.p = text;
    bool is_whole = text != NULL && st_take_digits(&rest, STRATA_NUMBER_MAX, &out->since_ms) &&
                    st_take_text(&rest, " ") &&
                    st_take_digits(&rest, STRATA_NUMBER_MAX, &out->until_ms) &&
                    st_take_text(&rest, "\n");
    free(text);
    return is_whole && (out->until_ms == 0 || out->until_ms >= out->since_ms);
}

/* --- the log ---------------------------------------------------------------------------------- */

struct report_reading {
    struct report_period period;
    json_t *ended; /* by task, the time of its last end in the period */
    json_t
        *costs; /* by "BUDGET UNIT", {"budget", "unit", "amount"} with the amount in millionths */
    json_t *set_aside; /* the same, for the spends whose cost is not known yet */
    json_t *flaky;     /* its keys are the tasks for which a check has passed only on a repeat */
    json_t *remarks;   /* see remarks_note() */
    json_t *handed_in; /* by task, since when it waits to land */
    json_t *queued;    /* see report_add_time() */
    uint64_t estimate; /* see REPORT_ESTIMATE_COUNTER */
    char own[80];      /* how the ids of this copy's records begin */
    uint64_t own_ms;   /* of the last of them that was read */
};

/* The report has a list for each of these states. */
static bool is_end(const char *state)
{
    return st_task_finished(st_task_state_of(st_str_of(state)));
}

static bool is_within(struct report_period period, uint64_t ms)
{
    return ms >= period.since_ms && ms <= period.until_ms;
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
    if (r->own[0] == '\0')
        (void)snprintf(r->own, sizeof r->own, "%.*s", (int)size, e->id);
    if (!st_str_equal(st_str_of(r->own), (struct st_str){e->id, size}))
        return 0;

    r->own_ms = e->time_ms;
    return 1;
}

/* Records of other copies may arrive late, so only this copy's own tell where the period begins. */
static int find_first_event(strata *s, struct report_reading *r, uint64_t *after)
{
    uint64_t next;
    int code = strata_events_end(s, after);
    if (code == STRATA_OK && *after > 0)
        code = strata_events(s, *after - 1, 1, &next, note_own, r);

    while (code == STRATA_OK && *after > 0 && r->own_ms >= r->period.since_ms) {
        uint64_t size = MIN(*after, WINDOW);
        *after -= size;
        code = strata_events(s, *after, (size_t)size, &next, note_own, r);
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

static int visit_event(void *arg, const strata_event *e)
{
    struct report_reading *r = arg;
    if (!is_within(r->period, e->time_ms))
        return 0;

    struct st_str unit = st_str_of(e->entity);
    if (e->kind == STRATA_COUNT && e->delta > 0 && st_take_text(&unit, ST_COST_COUNTER_PREFIX))
        add_cost(r->costs, "", unit.p, (uint64_t)e->delta);

    if (e->kind == STRATA_COUNT && e->delta > 0 && strcmp(e->entity, REPORT_ESTIMATE_COUNTER) == 0)
        r->estimate = MIN(r->estimate + (uint64_t)e->delta, STRATA_AMOUNT_MAX);

    struct st_str task = st_str_of(e->entity);
    if (e->kind == STRATA_COUNT && e->delta > 0 && st_take_text(&task, ST_FLAKY_COUNTER_PREFIX))
        (void)json_object_set_new(r->flaky, task.p, json_true());

    remarks_note(r->remarks, e);

    bool sets_state = task_events_is(e) && e->kind == STRATA_SET && !e->repeats &&
                      strcmp(e->attribute, "state") == 0;
    if (sets_state)
        note_wait(r, e);
    if (sets_state && is_end(e->value)) {
        (void)json_object_del(r->ended, e->entity + 1); /* keeps the order of the ends */
        out_need_memory(json_object_set_new(r->ended, e->entity + 1, out_json_time(e->time_ms)) ==
                        0);
    }
    return 0;
}

static int read_log(strata *s, struct report_reading *r)
{
    uint64_t after, next;
    int code = find_first_event(s, r, &after);
    if (code == STRATA_OK)
        code = strata_events(s, after, 0, &next, visit_event, r);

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

/* --- tasks and cases -------------------------------------------------------------------------- */

/* The further lines of a reason are output, and advice for the agent. */
static struct out_excerpt first_line(const char *text)
{
    char line[2 * sizeof(struct out_excerpt)];
    (void)snprintf(line, sizeof line, "%.*s", (int)strcspn(text, "\n"), text);
    return out_excerpt(line);
}

static void list_task(json_t *tasks, const strata_task *t, json_t *time)
{
    json_t *entry = json_pack("{s:o,s:s,s:O,s:s,s:s,s:s}", "seq", out_json_task_name(t->id),
                              "title", out_excerpt(t->title).text, "time", time, "commit",
                              strata_task_value(t, "commit"), "landed",
                              out_excerpt(strata_task_value(t, "landed")).text, "reason",
                              first_line(t->reason).text);
    out_need_memory(json_array_append_new(tasks, entry) == 0);
}

/* A task that was reopened since is in no list. Only the tasks that are shown are read in full. */
static int add_ended(strata *s, const char *id, json_t *time, size_t limit, json_t *report)
{
    const char *end;
    bool is_group;
    int code = strata_task_end_get(s, id, &end, &is_group);
    if (code != STRATA_OK || end[0] == '\0' || is_group)
        return code;

    const json_t *list = json_object_get(report, end);
    json_t *count = json_object_get(list, "count");
    json_t *tasks = json_object_get(list, "tasks");
    (void)json_integer_set(count, json_integer_value(count) + 1);
    if (limit != 0 && json_array_size(tasks) >= limit)
        return STRATA_OK;

    strata_task t;
    code = strata_task_get(s, id, &t);
    if (code != STRATA_OK)
        return code;

    list_task(tasks, &t, time);
    if (strata_task_value(&t, "landed")[0] == '\0')
        return STRATA_OK;
    return out_change_set(s, id, 0, json_array_get(tasks, json_array_size(tasks) - 1));
}

static int list_ended(strata *s, json_t *ended, size_t limit, json_t *report)
{
    for (void *at = json_object_iter(ended); at != NULL; at = json_object_iter_next(ended, at)) {
        int code =
            add_ended(s, json_object_iter_key(at), json_object_iter_value(at), limit, report);
        if (code != STRATA_OK && code != STRATA_NOT_FOUND)
            return code;
    }
    return STRATA_OK;
}

struct open_tasks {
    json_t *rules, *parents; /* both by task */
};

static int note_open(void *arg, const strata_task *t)
{
    struct open_tasks *open = arg;
    const strata_recurrence *recurrence = strata_task_recurrence(t);
    bool is_rule = recurrence != NULL && recurrence->is_rule;
    json_t *list = is_rule ? open->rules : open->parents;
    return json_object_set_new(list, t->id, json_string(t->parent)) == 0 ? STRATA_OK
                                                                         : STRATA_NO_MEMORY;
}

/* A recurring rule never ends, and neither do the parts that each of its occurrences gets. */
static bool is_part_of_rule(const struct open_tasks *open, const char *task)
{
    for (size_t steps = 0; task[0] != '\0' && steps <= json_object_size(open->parents); steps++) {
        if (json_object_get(open->rules, task) != NULL)
            return true;
        task = out_json_get(open->parents, task);
    }
    return false;
}

int report_count_unfinished(strata *s, strata_task_query query, uint64_t *count)
{
    json_auto_t *rules = json_object();
    json_auto_t *parents = json_object();
    struct open_tasks open = {rules, parents};
    query.view = STRATA_TASKS_UNFINISHED;
    int code = strata_task_each(s, &query, note_open, &open);

    *count = 0;
    for (void *at = json_object_iter(parents); at != NULL; at = json_object_iter_next(parents, at))
        *count += !is_part_of_rule(&open, json_object_iter_key(at));
    return code;
}

static int add_present(strata *s, size_t limit, json_t *report)
{
    uint64_t unfinished;
    json_auto_t *waiting = NULL;
    int code = report_count_unfinished(s, (strata_task_query){.size = sizeof(strata_task_query)},
                                       &unfinished);
    if (code == STRATA_OK)
        code = cases_list(s, &(struct case_query){.limit = limit, .brief = true}, &waiting);
    if (code != STRATA_OK)
        return code;

    const json_t *all = json_object_get(waiting, "cases");
    json_t *cases = json_array();
    for (size_t i = 0; i < json_array_size(all); i++) {
        const json_t *one = json_array_get(all, i);
        cases = out_json_append(cases, json_pack("{s:s,s:s}", "id", out_json_get(one, "id"),
                                                 "title", out_json_get(one, "title")));
    }

    json_auto_t *present =
        json_pack("{s:{s:O,s:o},s:I}", "waiting", "count", json_object_get(waiting, "total"),
                  "cases", cases, "unfinished", (json_int_t)unfinished);
    out_need_memory(json_object_update(report, present) == 0);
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

/* Such a task is in no list and has no case, but it keeps the tasks after it from starting. */
static int remark_if_dropped(void *remarks, const strata_task *t)
{
    bool is_undone =
        strata_task_value(t, "undone")[0] != '\0' && strata_task_value(t, "landed")[0] == '\0';
    if (!is_undone || strata_task_stage(t) != STRATA_STAGE_HELD)
        return STRATA_OK;

    json_t *text = out_json_line("is undone, so the tasks after it wait for `strata reopen %s` or "
                                 "`strata cancel %s`: %s",
                                 t->id, t->id, out_excerpt(t->title).text);
    json_t *remark = json_pack("{s:o,s:s,s:o}", "seq", out_json_task_name(t->id), "kind", "undone",
                               "text", text);
    return json_object_set_new(remarks, t->id, remark) == 0 ? STRATA_OK : STRATA_NO_MEMORY;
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

int report_make(strata *s, struct report_period period, size_t limit, json_t **out)
{
    json_auto_t *ended = json_object();
    json_auto_t *costs = json_object();
    json_auto_t *set_aside = json_object();
    json_auto_t *flaky = json_object();
    json_auto_t *remarks = json_object();
    json_auto_t *handed_in = json_object();
    json_auto_t *queued = json_array();
    json_auto_t *report = json_pack(
        "{s:o,s:o,s:{s:i,s:[]},s:{s:i,s:[]},s:{s:i,s:[]}}", "since", out_json_time(period.since_ms),
        "until", out_json_time(period.until_ms), "done", "count", 0, "tasks", "failed", "count", 0,
        "tasks", "cancelled", "count", 0, "tasks");
    out_need_memory(ended != NULL && costs != NULL && report != NULL);

    struct report_reading reading = {.period = period,
                                     .ended = ended,
                                     .costs = costs,
                                     .set_aside = set_aside,
                                     .flaky = flaky,
                                     .remarks = remarks,
                                     .handed_in = handed_in,
                                     .queued = queued};
    int code = read_log(s, &reading);
    if (code == STRATA_OK)
        code = list_ended(s, ended, limit, report);
    if (code == STRATA_OK)
        code = add_present(s, limit, report);
    if (code == STRATA_OK)
        code = add_requests(s, report);
    strata_task_query unfinished = {.size = sizeof unfinished, .view = STRATA_TASKS_UNFINISHED};
    if (code == STRATA_OK)
        code = strata_task_each(s, &unfinished, remark_if_dropped, remarks);
    if (code == STRATA_OK)
        code = read_budgets(s, &reading);
    if (code == STRATA_OK)
        code = add_flaky(s, flaky, limit, report);
    if (code == STRATA_OK)
        code = report_add_time(s, period, queued, report);
    if (code == STRATA_OK)
        code = report_add_nights(s, report);
    if (code != STRATA_OK)
        return code;

    remarks_add(report, remarks, limit);
    out_need_memory(json_object_set_new(report, "costs", list_of_costs(costs)) == 0);
    if (json_object_size(set_aside) > 0)
        out_need_memory(json_object_set_new(report, "set_aside", list_of_costs(set_aside)) == 0);
    if (reading.estimate > 0) {
        json_t *tokens = json_string(strata_amount_text(reading.estimate).text);
        out_need_memory(json_object_set_new(report, "estimated_tokens", tokens) == 0);
    }

    out_need_memory(json_object_set_new(report, "summary", report_summary(report)) == 0);
    *out = json_incref(report);
    return STRATA_OK;
}
