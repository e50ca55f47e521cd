/* diagnosis_lists.c - the tasks that need an operator, and diagnoses as text; see diagnosis.h. */
#include "actions/output/summaries/diagnosis.h"

#include "actions/output/pause_output.h"
#include "base/os/utf8_snprintf.h"

#include <sys/param.h>

/* `status` and `pending` must stay quick with a large imported backlog. So they read this many tasks of
 * each kind. The report reads all. */
#define TASKS_READ_MAX 500

static void count_state(json_t *states, const char *state, json_int_t more)
{
    json_int_t count = json_integer_value(json_object_get(states, state)) + more;
    out_need_memory(json_object_set_new(states, state, json_integer(count)) == 0);
}

static int collect(strata *s, int view, uint64_t count, struct task_facts_list *list)
{
    strata_task_query query = {
        .size = sizeof query, .view = view, .limit = MIN(count, TASKS_READ_MAX)};
    return count > 0 ? strata_task_each(s, &query, task_facts_collect, list) : STRATA_OK;
}

int count_held_states(strata *s, uint64_t held, json_t **out)
{
    ST_AUTO(task_facts_list_release) struct task_facts_list list = {0};
    int code = collect(s, STRATA_TASKS_HELD, held, &list);

    *out = json_object();
    for (size_t i = 0; i < list.count; i++)
        count_state(*out, list.tasks[i].state.text, 1);
    if (held > list.count)
        count_state(*out, strata_stage_word(STRATA_STAGE_HELD), (json_int_t)(held - list.count));
    return code;
}

/* A ready task needs an operator only in a pause. A waiting one rarely does, and to find that out is costly.
 * So those are read only if no agent has anything to do. */
static int collect_candidates(strata *s, struct task_facts_list *list)
{
    strata_task_totals totals;
    json_auto_t *pauses = NULL;
    int code = strata_task_totals_get(s, &totals);
    if (code != STRATA_OK || totals.unfinished == 0)
        return code;

    code = collect(s, STRATA_TASKS_HELD, totals.held, list);
    if (code == STRATA_OK)
        code = out_pauses(s, &pauses);
    if (code == STRATA_OK && json_array_size(pauses) > 0)
        code = collect(s, STRATA_TASKS_READY, totals.available, list);
    if (code == STRATA_OK && totals.ready == 0)
        code = collect(s, STRATA_TASKS_BLOCKED, totals.waiting, list);
    return code;
}

json_t *diagnose_stalled(strata *s, size_t limit)
{
    ST_AUTO(task_facts_list_release) struct task_facts_list list = {0};
    ST_AUTO(diagnoser_release) struct diagnoser d = {.s = s};
    json_auto_t *tasks = json_array();
    json_auto_t *states = json_object();
    json_int_t count = 0;

    int code = collect_candidates(s, &list);
    for (size_t i = 0; i < list.count && code == STRATA_OK; i++) {
        json_auto_t *diagnosis = NULL;
        code = task_diagnose(&d, &list.tasks[i], &diagnosis);
        if (diagnosis == NULL)
            continue;

        const struct task_cause_row *cause = &task_causes[diagnosis_cause(diagnosis)];
        if (!cause->needs_you || cause->has_pending_item)
            continue;

        count++;
        count_state(states, out_json_get(diagnosis, "state"), 1);
        if (limit == 0 || json_array_size(tasks) < limit)
            out_need_memory(json_array_append(tasks, diagnosis) == 0);
    }

    if (count == 0)
        return NULL;
    return json_pack("{s:I,s:O,s:O}", "count", count, "states", states, "tasks", tasks);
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

static const char *verb_for(const json_t *diagnosis)
{
    enum task_cause cause = diagnosis_cause(diagnosis);
    if (cause == TASK_FAILED)
        return "has";
    return cause == TASK_REVIEW ? "is in" : "is";
}

struct say_words diagnosis_line(const json_t *diagnosis)
{
    struct say_words line;
    st_format_whole(line.text, sizeof line.text, "task %s (%.204s) %s %.204s: %.2048s",
                    diagnosis_task(diagnosis).text, out_json_get(diagnosis, "title"),
                    verb_for(diagnosis), out_json_get(diagnosis, "state"),
                    out_json_get(diagnosis, "why"));
    return line;
}

void diagnosis_put_steps(FILE *f, const char *before, const json_t *diagnosis)
{
    const json_t *steps = json_object_get(diagnosis, "steps");
    for (size_t i = 0; i < json_array_size(steps); i++) {
        const json_t *step = json_array_get(steps, i);
        say_line(f, "%s%s: %s", before, out_json_get(step, "label"), out_json_get(step, "command"));
    }
}

void diagnosis_put_stalled(FILE *f, const json_t *stalled)
{
    const json_t *tasks = json_object_get(stalled, "tasks");
    for (size_t i = 0; i < json_array_size(tasks); i++) {
        const json_t *diagnosis = json_array_get(tasks, i);
        if (i > 0)
            (void)fputc('\n', f);

        say_line(f, "%s", diagnosis_line(diagnosis).text);
        diagnosis_put_steps(f, "  > ", diagnosis);
    }
}
