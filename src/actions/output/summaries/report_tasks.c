/*
 * report_tasks.c - the tasks of a report; see report.h.
 *
 * Each task is in one list, by its present state: "done", "failed" or "cancelled" if it has ended in the period,
 * and otherwise a group of "causes" if it is neither done nor cancelled. Beyond the limit, a list has only the
 * numbers of its tasks.
 */
#include "actions/output/summaries/report.h"

#include "actions/output/attempt_files.h"
#include "actions/output/print_lines.h"
#include "actions/output/range_output.h"
#include "actions/output/summaries/diagnosis.h"
#include "actions/output/task_output.h"
#include "base/util/text_scan.h"

#include <stdlib.h>

/* --- lists ------------------------------------------------------------------------------------ */

static json_t *list_new(void)
{
    return json_pack("{s:i,s:[],s:[]}", "count", 0, "tasks", "rest");
}

/* Counts the task. False: the list is full, and has taken only its number. */
static bool list_has_room_for(json_t *list, const char *id, size_t limit)
{
    json_t *count = json_object_get(list, "count");
    (void)json_integer_set(count, json_integer_value(count) + 1);
    if (limit == 0 || json_array_size(json_object_get(list, "tasks")) < limit)
        return true;

    out_need_memory(json_array_append_new(json_object_get(list, "rest"), json_string(id)) == 0);
    return false;
}

static void list_append(json_t *list, json_t *entry)
{
    out_need_memory(json_array_append(json_object_get(list, "tasks"), entry) == 0);
}

/* Replaces an array of task numbers with their text, or removes it if it is empty. */
static void shorten_numbers(json_t *object, const char *key)
{
    const json_t *numbers = json_object_get(object, key);
    if (json_array_size(numbers) == 0)
        (void)json_object_del(object, key);
    else
        out_need_memory(json_object_set_new(object, key, report_task_numbers(numbers)) == 0);
}

/* --- tasks that have ended -------------------------------------------------------------------- */

struct report_listing {
    strata *s;
    size_t limit;
    uint64_t until_ms;
    struct diagnoser diagnoser;
    json_t *report;
    json_t *groups[TASK_CAUSES];
};

static void set_text(json_t *entry, const char *key, const char *text)
{
    if (text[0] != '\0')
        out_need_memory(json_object_set_new(entry, key, json_string(text)) == 0);
}

static void add_last_words(strata *s, const char *id, json_t *entry)
{
    json_auto_t *attempts = attempts_of_task(s, id);
    const char *words = out_json_get(attempt_last_work(attempts), "last_words");
    struct out_excerpt line = report_summary_of(st_str_of(words));
    if (strstr(out_json_get(entry, "reason"), line.text) == NULL)
        set_text(entry, "last_words", line.text);
}

static int add_way_forward(struct report_listing *l, const struct task_facts *t, json_t *entry)
{
    json_auto_t *diagnosis = NULL;
    int code = task_diagnose(&l->diagnoser, t, &diagnosis);
    if (diagnosis != NULL)
        out_need_memory(json_object_set(entry, "steps", json_object_get(diagnosis, "steps")) == 0);

    add_last_words(l->s, t->id, entry);
    return code;
}

static int append_ended(struct report_listing *l, const strata_task *t, json_t *time, json_t *list)
{
    struct task_facts facts = task_facts_of(t);
    bool has_landed = strata_task_value(t, "landed")[0] != '\0';
    json_auto_t *entry = json_pack(
        "{s:o,s:s,s:O,s:s,s:s,s:s}", "seq", out_json_task_name(t->id), "title", facts.title.text,
        "time", time, "commit", strata_task_value(t, "commit"), "landed",
        out_excerpt(strata_task_value(t, "landed")).text, "reason", facts.reason.text);
    list_append(list, entry);

    if (out_json_get_ms(entry, "time") > l->until_ms)
        out_need_memory(json_object_set_new(entry, "after_run", json_true()) == 0);
    if (facts.stage == STRATA_STAGE_DONE)
        set_text(entry, "summary",
                 report_summary_of((struct st_str){t->result, t->result_size}).text);

    int code = facts.stage == STRATA_STAGE_FAILED ? add_way_forward(l, &facts, entry) : STRATA_OK;
    return code == STRATA_OK && has_landed ? out_change_set(l->s, facts.id, 0, entry) : code;
}

/* A task that was reopened since has no end. Only the tasks that are shown are read in full. */
static int add_ended(struct report_listing *l, const char *id, json_t *time)
{
    const char *end;
    bool is_group;
    int code = strata_task_end_get(l->s, id, &end, &is_group);
    if (code != STRATA_OK || end[0] == '\0' || is_group)
        return code;

    json_t *list = json_object_get(l->report, end);
    if (!list_has_room_for(list, id, l->limit))
        return STRATA_OK;

    strata_task t;
    code = strata_task_get(l->s, id, &t);
    return code == STRATA_OK ? append_ended(l, &t, time, list) : code;
}

static int list_ended(struct report_listing *l, json_t *ended)
{
    static const char *const lists[] = {"done", "failed", "cancelled", NULL};
    for (const char *const *name = lists; *name != NULL; name++)
        out_need_memory(json_object_set_new(l->report, *name, list_new()) == 0);

    for (void *at = json_object_iter(ended); at != NULL; at = json_object_iter_next(ended, at)) {
        int code = add_ended(l, json_object_iter_key(at), json_object_iter_value(at));
        if (code != STRATA_OK && code != STRATA_NOT_FOUND)
            return code;
    }

    for (const char *const *name = lists; *name != NULL; name++)
        shorten_numbers(json_object_get(l->report, *name), "rest");
    return STRATA_OK;
}

/* --- tasks that are not done ------------------------------------------------------------------ */

struct open_tasks {
    json_t *rules, *parents;      /* both by task */
    struct task_facts_list *list; /* NULL: the tasks are only counted */
};

static int note_open(void *arg, const strata_task *t)
{
    struct open_tasks *open = arg;
    const strata_recurrence *recurrence = strata_task_recurrence(t);
    bool is_rule = recurrence != NULL && recurrence->is_rule;
    json_t *list = is_rule ? open->rules : open->parents;
    if (json_object_set_new(list, t->id, json_string(t->parent)) != 0)
        return STRATA_NO_MEMORY;
    return open->list != NULL ? task_facts_collect(open->list, t) : STRATA_OK;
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
    struct open_tasks open = {rules, parents, NULL};
    query.view = STRATA_TASKS_UNFINISHED;
    int code = strata_task_each(s, &query, note_open, &open);

    *count = 0;
    for (void *at = json_object_iter(parents); at != NULL; at = json_object_iter_next(parents, at))
        *count += !is_part_of_rule(&open, json_object_iter_key(at));
    return code;
}

static int add_to_group(struct report_listing *l, const struct task_facts *t)
{
    json_auto_t *diagnosis = NULL;
    int code = task_diagnose(&l->diagnoser, t, &diagnosis);
    if (diagnosis == NULL)
        return code;

    enum task_cause cause = diagnosis_cause(diagnosis);
    const struct task_cause_row *row = &task_causes[cause];
    if (l->groups[cause] == NULL) {
        json_t *group = out_json_set(list_new(), "cause", json_string(row->name));
        group = out_json_set(group, "heading", json_string(row->heading));
        l->groups[cause] = out_json_set(group, "needs_you", json_boolean(row->needs_you));
    }

    if (list_has_room_for(l->groups[cause], t->id, l->limit))
        list_append(l->groups[cause], diagnosis);
    return code;
}

static int group_unfinished(struct report_listing *l)
{
    ST_AUTO(task_facts_list_release) struct task_facts_list list = {0};
    json_auto_t *rules = json_object();
    json_auto_t *parents = json_object();
    struct open_tasks open = {rules, parents, &list};
    strata_task_query query = {.size = sizeof query, .view = STRATA_TASKS_UNFINISHED};
    int code = strata_task_each(l->s, &query, note_open, &open);

    json_int_t count = 0;
    for (size_t i = 0; i < list.count && code == STRATA_OK; i++) {
        if (is_part_of_rule(&open, list.tasks[i].id))
            continue;
        count++;
        code = add_to_group(l, &list.tasks[i]);
    }

    out_need_memory(json_object_set_new(l->report, "unfinished", json_integer(count)) == 0);
    return code;
}

static int group_other_failures(struct report_listing *l, const json_t *ended)
{
    ST_AUTO(task_facts_list_release) struct task_facts_list list = {0};
    strata_task_query query = {.size = sizeof query, .view = STRATA_TASKS_FAILED};
    int code = strata_task_each(l->s, &query, task_facts_collect, &list);
    for (size_t i = 0; i < list.count && code == STRATA_OK; i++) {
        const struct task_facts *t = &list.tasks[i];
        bool is_listed = json_object_get(ended, t->id) != NULL && !t->is_group;
        if (!is_listed)
            code = add_to_group(l, t);
    }
    return code;
}

int report_add_tasks(strata *s, struct report_period period, json_t *ended, size_t limit,
                     json_t *report)
{
    struct report_listing l = {.s = s,
                               .limit = limit,
                               .until_ms = report_last_event_ms(period),
                               .diagnoser.s = s,
                               .report = report};
    int code = list_ended(&l, ended);
    if (code == STRATA_OK)
        code = group_other_failures(&l, ended);
    if (code == STRATA_OK)
        code = group_unfinished(&l);
    diagnoser_release(&l.diagnoser);

    json_auto_t *causes = json_array();
    for (enum task_cause cause = 0; cause < TASK_CAUSES; cause++) {
        if (l.groups[cause] == NULL)
            continue;
        shorten_numbers(l.groups[cause], "rest");
        causes = out_json_append(causes, l.groups[cause]);
    }

    if (json_array_size(causes) > 0)
        out_need_memory(json_object_set(report, "causes", causes) == 0);
    return code;
}
