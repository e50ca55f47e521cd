/*
 * kind_cycle.c - the cases of tasks that wait for each other.
 *
 * Commands refuse a cycle, so it takes two replicas, or a dependency on a line that comes later. The
 * search is costly, and `status` and `prime` run it. So it begins only when the plan stands still, and
 * it is bounded.
 */
#include "actions/pending/cases_internal.h"

#include <string.h>

/* The waiting tasks that one search looks at. `strata blocked` shows cycles among all of them. */
#define SEARCHED_MAX 2000
#define ARROW        " -> "

/* --- finding ---------------------------------------------------------------------------------- */

struct cycle_search {
    struct case_search *all;
    json_t *on_path; /* by task: true while the walk is behind it, false afterwards */
    json_t *judged;  /* the tasks that need no further case */
};

static int note_waiting(void *ids, const strata_task *t)
{
    if (t->waits == 0)
        return STRATA_OK;
    return json_array_append_new(ids, json_string(t->id)) == 0 ? STRATA_OK : STRATA_NO_MEMORY;
}

/* A comment or a new priority makes no new cycle. */
static int note_time(void *arg, const strata_event *e)
{
    uint64_t *linked_ms = arg;
    bool is_creation = e->first && strcmp(e->attribute, "title") == 0;
    bool is_link = e->kind == STRATA_ADD && strcmp(e->attribute, "depends") == 0;
    if ((is_creation || is_link) && e->time_ms > *linked_ms)
        *linked_ms = e->time_ms;
    return 0;
}

/* The parts of "1 -> 2 -> 1". In a long cycle, one of them is no task. */
static json_t *steps_of(const char *cycle)
{
    json_t *steps = json_array();
    for (const char *end = strstr(cycle, ARROW); end != NULL; end = strstr(cycle, ARROW)) {
        steps = out_json_append(steps, json_stringn(cycle, (size_t)(end - cycle)));
        cycle = end + strlen(ARROW);
    }
    return out_json_append(steps, json_string(cycle));
}

/* A group and its part seem to wait for each other too. So the library judges what the walk found. */
static int judge(struct cycle_search *x, const char *id)
{
    if (json_object_get(x->judged, id) != NULL)
        return STRATA_OK;
    (void)json_object_set_new(x->judged, id, json_true());

    const char *lent = "";
    int code = strata_task_cycle(x->all->s, id, &lent);
    if (code != STRATA_OK || lent[0] == '\0')
        return code == STRATA_LIMIT ? STRATA_OK : code;

    json_auto_t *cycle = json_string(lent);
    json_auto_t *steps = steps_of(lent);
    if (cycle == NULL || steps == NULL)
        return STRATA_NO_MEMORY;
    for (size_t i = 0; i < json_array_size(steps); i++)
        (void)json_object_set(x->judged, json_string_value(json_array_get(steps, i)), cycle);

    char entity[STRATA_TASK_SIZE + 1];
    uint64_t linked_ms = 0;
    (void)snprintf(entity, sizeof entity, "#%s", id);
    (void)strata_history(x->all->s, entity, NULL, 0, note_time, &linked_ms);
    return case_add(x->all, CASE_CYCLE, NULL, id, linked_ms,
                    out_json_line("tasks wait for each other: %s", json_string_value(cycle)),
                    json_pack("{s:O}", "cycle", cycle));
}

/* Puts the task back on the stack, as [ID], to be left after all that it waits for. */
static int enter(struct cycle_search *x, const char *id, json_t *stack)
{
    if (json_object_set_new(x->on_path, id, json_true()) != 0 ||
        json_array_append_new(stack, json_pack("[s]", id)) != 0)
        return STRATA_NO_MEMORY;
    return strata_task_waits_for(x->all->s, id, SEARCHED_MAX, note_waiting, stack);
}

/* Depth first: a task that the walk meets again on its own path closes a cycle. */
static int walk_from(struct cycle_search *x, json_t *start)
{
    json_auto_t *stack = json_pack("[O]", start);
    int code = stack != NULL ? STRATA_OK : STRATA_NO_MEMORY;
    while (code == STRATA_OK && json_array_size(stack) > 0) {
        size_t top = json_array_size(stack) - 1;
        json_auto_t *step = json_incref(json_array_get(stack, top));
        (void)json_array_remove(stack, top);

        bool leaves = json_is_array(step);
        const char *id = json_string_value(leaves ? json_array_get(step, 0) : step);
        const json_t *on_path = json_object_get(x->on_path, id);
        if (leaves)
            (void)json_object_set_new(x->on_path, id, json_false());
        else if (json_is_true(on_path))
            code = judge(x, id);
        else if (on_path == NULL && json_object_size(x->on_path) < SEARCHED_MAX)
            code = enter(x, id, stack);
    }
    return code;
}

static bool search_is_due(const struct case_search *all)
{
    /* An answer stays valid when other work arrives. */
    if (all->query->id != NULL)
        return strncmp(all->query->id, "cycle:", strlen("cycle:")) == 0;

    strata_task_totals tasks;
    if (strata_task_totals_get(all->s, &tasks) != STRATA_OK)
        return false;
    bool stands_still = tasks.waiting > 0 && tasks.available == 0 && tasks.claimed == 0;
    if (!stands_still)
        return false;

    strata_status status;
    bool has_replicas = strata_status_get(all->s, &status) == STRATA_OK && status.replica_count > 1;
    return has_replicas || dependency_any_unclear(all->s);
}

int cycle_cases_find(struct case_search *all)
{
    if (!search_is_due(all))
        return STRATA_OK;

    json_auto_t *waiting = json_array();
    json_auto_t *on_path = json_object();
    json_auto_t *judged = json_object();
    struct cycle_search x = {all, on_path, judged};
    strata_task_query q = {.size = sizeof q, .view = STRATA_TASKS_BLOCKED, .limit = SEARCHED_MAX};
    int code = strata_task_each(all->s, &q, note_waiting, waiting);
    for (size_t i = 0; i < json_array_size(waiting) && code == STRATA_OK; i++)
        code = walk_from(&x, json_array_get(waiting, i));
    return code;
}

/* --- describing ------------------------------------------------------------------------------- */

static bool depends_on(const strata_task *t, const char *id)
{
    for (size_t i = 0; i < t->depends_count; i++)
        if (strcmp(t->depends[i], id) == 0)
            return true;
    return false;
}

/* Offers to remove the step from the task to the next one, unless a group only implies it. */
static void offer_removal(struct found_case *c, const strata_task *t, const char *next)
{
    char name[32], label[2 * STRATA_TASK_SIZE + 32];
    struct case_call call = {{"dep", "remove"}, {next}, .subject = t->id};
    (void)snprintf(name, sizeof name, "remove-%zu", json_array_size(c->answers) + 1);

    if (depends_on(t, next)) {
        (void)snprintf(label, sizeof label, "%s does not wait for %s", t->id, next);
    } else if (strcmp(t->parent, next) == 0) {
        (void)snprintf(label, sizeof label, "%s is not a subtask of %s", t->id, next);
        call.options[1] = "--kind";
        call.options[2] = "parent";
    } else {
        return;
    }
    case_offer(c, (struct case_answer[]){{name, label, .call = call}, {0}});
}

int cycle_case_describe(strata *s, struct found_case *c)
{
    json_auto_t *steps = steps_of(out_json_get(c->evidence, "cycle"));
    if (steps == NULL)
        return STRATA_NO_MEMORY;

    for (size_t i = 0; i + 1 < json_array_size(steps); i++) {
        strata_task t;
        if (strata_task_get(s, json_string_value(json_array_get(steps, i)), &t) != STRATA_OK)
            continue;

        char label[STRATA_TASK_SIZE + 8];
        (void)snprintf(label, sizeof label, "task %s", t.id);
        case_show(c, label, t.title);
        offer_removal(c, &t, json_string_value(json_array_get(steps, i + 1)));
    }

    case_offer(c, (struct case_answer[]){{"cancel", "Cancel", .call.command = {"cancel"}}, {0}});
    case_say_meanwhile(c, "None of these tasks becomes ready.");
    return STRATA_OK;
}
