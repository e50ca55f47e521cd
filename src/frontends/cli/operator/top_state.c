/* top_state.c - what `strata top` has read, and the case that is open. */
#include "actions/output/summaries/diagnosis.h"
#include "actions/output/task_output.h"
#include "actions/output/timeline.h"
#include "actions/pending/cases.h"
#include "frontends/cli/operator/top.h"

#include "actions/output/landing_output.h"
#include "actions/output/pause_output.h"
#include "actions/output/run_waits.h"

/* Rows of each list: more than a person scrolls through. `/` searches all tasks. */
#define ROWS_MAX 200

void top_open_case(struct top *t, size_t index)
{
    const json_t *cases = json_object_get(t->waiting, "cases");
    size_t count = json_array_size(cases);
    t->open_index = index < count ? index : count - (count > 0);
    top_replace(&t->open, json_incref(json_array_get(cases, t->open_index)));
    top_replace(&t->settled, NULL);
    t->chosen = 0;
    st_buf_reset(&t->typed);
}

json_t *top_answer(const struct top *t)
{
    return t->chosen > 0 ? json_array_get(json_object_get(t->open, "answers"), t->chosen - 1)
                         : NULL;
}

json_t *top_input(const struct top *t)
{
    json_t *input = json_object_get(top_answer(t), "input");
    return json_is_object(input) ? input : NULL;
}

json_t *top_arguments(const struct top *t)
{
    json_t *argv = json_copy(json_object_get(top_answer(t), "argv")), *input = top_input(t);
    bool names_file =
        json_is_true(json_object_get(input, "reads_files")) && st_buf_text(&t->typed)[0] == '@';
    json_auto_t *text = cli_string(st_buf_text(&t->typed));
    if (input != NULL && t->typed.n > 0)
        out_need_memory(text != NULL &&
                        json_array_set_new(
                            argv, (size_t)json_integer_value(json_object_get(input, "index")),
                            json_sprintf("%s%s", names_file ? "@" : "", json_string_value(text))) ==
                            0);
    return argv;
}

/* Finds the open case in a new list, or learns how it was settled. */
static void follow_open_case(struct top *t)
{
    const json_t *cases = json_object_get(t->waiting, "cases");
    const char *id = out_json_get(t->open, "id");
    json_auto_t *entry = NULL;
    for (size_t i = 0; i < json_array_size(cases); i++) {
        json_t *one = json_array_get(cases, i);
        if (strcmp(out_json_get(one, "id"), id) != 0)
            continue;
        if (!json_equal(json_object_get(one, "answers"), json_object_get(t->open, "answers"))) {
            t->chosen = 0;
            t->answered_ms = top_now_ms(); /* the person has not read the new values yet */
            out_clean("The values have changed; choose again.", t->message, sizeof t->message);
        }
        t->open_index = i;
        top_replace(&t->open, json_incref(one));
        top_replace(&t->settled, NULL);
        return;
    }
    if (t->open == NULL) {
        top_open_case(t, t->open_index);
    } else if (t->settled == NULL) {
        (void)case_settled(t->c->s, id, &entry);
        t->settled = entry != NULL ? out_json_line("Settled: %s", out_json_get(entry, "text"))
                                   : json_string("This item is no longer pending.");
    }
}

static int note_agent(void *list, const strata_agent *a)
{
    static const char *const states[] = {[STRATA_PRESENCE_UNKNOWN] = "unknown",
                                         [STRATA_PRESENCE_ACTIVE] = "active",
                                         [STRATA_PRESENCE_WAITING] = "waiting",
                                         [STRATA_PRESENCE_SILENT] = "silent",
                                         [STRATA_PRESENCE_ENDED] = "ended"};
    return cli_append(list, json_pack("{s:s,s:s,s:s,s:o,s:o}", "agent", a->agent, "state",
                                      states[a->presence.state], "text", a->presence.text, "status",
                                      cli_string(a->status), "since", out_json_time(a->status_ms)));
}

static int note_task(void *columns, int column, const strata_task *task)
{
    return cli_append(json_array_get(columns, (size_t)column),
                      out_json_set(out_json_task(task, false), "id", json_string(task->id)));
}

int top_read(struct top *t)
{
    strata *s = t->c->s;
    json_auto_t *waiting = NULL, *holders = NULL, *timeline = NULL;
    json_auto_t *agents = json_array(), *tasks = json_pack("[[],[],[],[],[]]");
    int code = cases_list(s, &(struct case_query){.limit = ROWS_MAX, .for_people = true}, &waiting);
    json_auto_t *pauses = NULL;
    if (code == STRATA_OK)
        code = out_pauses(s, &pauses);
    json_auto_t *waits = NULL;
    if (code == STRATA_OK)
        code = run_waits_json(s, &waits);
    json_auto_t *landing = NULL;
    if (code == STRATA_OK)
        code = out_landing_glance(s, NULL, &landing);
    if (code == STRATA_OK)
        code = cases_holders(s, &holders);
    if (code == STRATA_OK)
        code = strata_agent_each(s, note_agent, agents);
    if (code == STRATA_OK)
        code = strata_task_board(s, t->find.n > 0 ? t->find.p : NULL, ROWS_MAX, t->task_counts,
                                 note_task, tasks);
    if (code == STRATA_OK && t->view == TOP_TIMELINE)
        code = out_timeline(
            s, &(struct out_timeline_query){.hides_own_data = true, .limit = ROWS_MAX}, &timeline);
    out_clean(code != STRATA_OK ? strata_last_error(s)->message : "", t->trouble,
              sizeof t->trouble);
    if (code != STRATA_OK)
        return code;

    json_t *stalled = diagnose_stalled(s, ROWS_MAX);
    if (stalled != NULL)
        out_need_memory(json_object_set_new(waiting, "stalled", stalled) == 0);
    top_replace(&t->waiting, json_incref(waiting));
    top_replace(&t->pauses, json_incref(pauses));
    top_replace(&t->waits, json_incref(waits));
    top_replace(&t->landing, json_incref(landing));
    top_replace(&t->holders, json_incref(holders));
    top_replace(&t->agents, json_incref(agents));
    top_replace(&t->tasks, json_incref(tasks));
    top_replace(&t->timeline, json_incref(timeline));
    t->disk = full_disk_text(t->c);
    follow_open_case(t);
    return STRATA_OK;
}

void top_release(struct top *t)
{
    json_t *const all[] = {t->waiting, t->holders, t->agents, t->tasks,  t->timeline, t->open,
                           t->settled, t->undo,    t->screen, t->pauses, t->waits,    t->landing};
    for (size_t i = 0; i < sizeof all / sizeof(json_t *); i++)
        json_decref(all[i]);
    st_buf_release(&t->typed);
    st_buf_release(&t->find);
}
