/* diagnosis_lists.c - the tasks that need an operator, and diagnoses as text; see diagnosis.h. */
#include "actions/output/summaries/diagnosis.h"

#include "actions/output/tones.h"
#include "base/os/utf8_snprintf.h"

#include <stdlib.h>
#include <sys/param.h>

/* A waiting task rarely needs an operator, and a large plan has many. `status` and `pending` must stay quick,
 * so they read only a few, unless no task is ready, failed or held. The report reads all. */
#define WAITING_READ_MAX 20

static int count_state(void *counts, const strata_task *t)
{
    json_int_t count = json_integer_value(json_object_get(counts, t->state)) + 1;
    return json_object_set_new(counts, t->state, json_integer(count)) == 0 ? STRATA_OK
                                                                           : STRATA_NO_MEMORY;
}

int count_held_states(strata *s, uint64_t held, json_t **out)
{
    strata_task_query query = {.size = sizeof query, .view = STRATA_TASKS_HELD, .limit = held};
    *out = json_object();
    return held > 0 ? strata_task_each(s, &query, count_state, *out) : STRATA_OK;
}

static int collect(strata *s, int view, uint64_t count, struct task_facts_list *list)
{
    strata_task_query query = {.size = sizeof query, .view = view, .limit = count};
    return count > 0 ? strata_task_each(s, &query, task_facts_collect, list) : STRATA_OK;
}

static int collect_candidates(struct diagnoser *d, struct task_facts_list *list)
{
    strata_task_totals totals;
    int code = strata_task_totals_get(d->s, &totals);
    if (code != STRATA_OK || totals.unfinished == 0)
        return code;

    code = diagnoser_read_workspace(d);
    if (code == STRATA_OK)
        code = collect(d->s, STRATA_TASKS_HELD, totals.held, list);

    bool ready_tasks_may_stall = json_array_size(d->pauses) > 0 || d->empty_budget.text[0] != '\0';
    if (code == STRATA_OK && ready_tasks_may_stall)
        code = collect(d->s, STRATA_TASKS_READY, totals.available, list);

    bool has_other_cause = totals.ready > 0 || totals.failed > 0 || totals.held > 0;
    uint64_t waiting = has_other_cause ? MIN(totals.waiting, WAITING_READ_MAX) : totals.waiting;
    if (code == STRATA_OK)
        code = collect(d->s, STRATA_TASKS_BLOCKED, waiting, list);
    return code;
}

/* Of the waiting tasks, only a group can need an operator without having a pending item. */
static bool may_stall(const struct task_facts *t)
{
    if (task_facts_is_no_work(t))
        return false;
    return t->stage != STRATA_STAGE_WAITING || t->is_group;
}

/* A pause or a budget stalls many tasks in the same way, and most of them may be beyond the limit. So all
 * diagnoses of one kind share a number, which this raises. */
static void count_alike(json_t *counts, json_t *diagnosis)
{
    json_auto_t *kind =
        json_pack("[O,O,O]", json_object_get(diagnosis, "state"), json_object_get(diagnosis, "why"),
                  json_object_get(diagnosis, "steps"));
    char *key = json_dumps(kind, JSON_COMPACT);
    out_need_memory(key != NULL);
    if (json_object_get(counts, key) == NULL)
        out_need_memory(json_object_set_new(counts, key, json_integer(0)) == 0);

    json_t *count = json_object_get(counts, key);
    free(key);
    (void)json_integer_set(count, json_integer_value(count) + 1);
    out_need_memory(json_object_set(diagnosis, "alike", count) == 0);
}

json_t *diagnose_stalled(strata *s, size_t limit)
{
    ST_AUTO(task_facts_list_release) struct task_facts_list list = {0};
    ST_AUTO(diagnoser_release) struct diagnoser d = {.s = s};
    json_auto_t *tasks = json_array(), *alike = json_object();
    json_int_t count = 0;

    int code = collect_candidates(&d, &list);
    for (size_t i = 0; i < list.count && code == STRATA_OK; i++) {
        json_auto_t *diagnosis = NULL;
        if (may_stall(&list.tasks[i]))
            code = task_diagnose(&d, &list.tasks[i], &diagnosis);
        if (diagnosis == NULL)
            continue;

        const struct task_cause_row *cause = &task_causes[diagnosis_cause(diagnosis)];
        if (!cause->needs_you || cause->has_pending_item)
            continue;

        count++;
        count_alike(alike, diagnosis);
        if (limit == 0 || json_array_size(tasks) < limit)
            out_need_memory(json_array_append(tasks, diagnosis) == 0);
    }

    if (count == 0)
        return NULL;
    return json_pack("{s:I,s:O}", "count", count, "tasks", tasks);
}

/* --- text ------------------------------------------------------------------------------------- */

struct out_excerpt diagnosis_task(const json_t *diagnosis)
{
    const json_t *seq = json_object_get(diagnosis, "seq");
    if (json_is_string(seq))
        return out_excerpt(json_string_value(seq));

    struct out_excerpt number;
    (void)snprintf(number.text, sizeof number.text, "%" JSON_INTEGER_FORMAT,
                   json_integer_value(seq));
    return number;
}

struct say_words diagnosis_line(const json_t *diagnosis)
{
    struct say_words line;
    st_format_whole(line.text, sizeof line.text, "task %s \"%.204s\" (%.204s): %.2048s",
                    diagnosis_task(diagnosis).text, out_json_get(diagnosis, "title"),
                    out_json_get(diagnosis, "state"), out_json_get(diagnosis, "why"));
    return line;
}

void diagnosis_put_steps(FILE *f, const char *before, const json_t *diagnosis)
{
    const json_t *steps = json_object_get(diagnosis, "steps");
    for (size_t i = 0; i < json_array_size(steps); i++) {
        const json_t *step = json_array_get(steps, i);
        say_put(f, "%s%s: ", before, out_json_get(step, "label"));
        tone_line(f, TONE_ACCENT, "%s", out_json_get(step, "command"));
    }
}

void diagnosis_put_stalled(FILE *f, const json_t *stalled)
{
    const json_t *tasks = json_object_get(stalled, "tasks");
    for (size_t i = 0; i < json_array_size(tasks); i++) {
        const json_t *diagnosis = json_array_get(tasks, i);
        if (i > 0)
            (void)fputc('\n', f);

        tone_line(f, TONE_HEADING, "%s", diagnosis_line(diagnosis).text);
        diagnosis_put_steps(f, "  > ", diagnosis);
    }
}
