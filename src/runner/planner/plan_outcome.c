/* plan_outcome.c - gives the tasks of an answer what the dry run of their import has found. */
#include "runner/planner/plan.h"

/* A task that is finished or running waits for nothing, whatever dependencies it has. */
static bool awaits_start(const struct plan_task *task)
{
    enum strata_stage stage = task->outcome->stage;
    return task->begun == NULL && stage != STRATA_STAGE_DONE && stage != STRATA_STAGE_FAILED &&
           stage != STRATA_STAGE_CANCELLED;
}

static void take_dependencies(struct plan *p, const struct st_map *by_key, struct plan_task *task)
{
    const struct st_import_report *outcome = task->outcome;

    /* The import may have found that the same lines are new work in another section. */
    if (task->begun != NULL && strcmp(task->begun->id, outcome->id) != 0)
        task->begun = NULL;
    task->is_kept = !awaits_start(task);
    task->waits = plan_take(p, outcome->depends_count, sizeof(struct plan_task *));
    task->wait_count = 0;

    for (size_t i = 0; i < outcome->depends_count && !task->is_kept; i++) {
        size_t number = st_map_get(by_key, 0, st_str_of(outcome->depends[i]));
        if (number != 0)
            task->waits[task->wait_count++] = p->order[number - 1];
    }
}

void plan_take_outcome(struct plan *p, const struct import_changes *outcome)
{
    struct st_map by_key = {0};
    p->outcome = outcome;
    for (size_t i = 0; i < p->task_count; i++) {
        p->order[i]->outcome = &outcome->tasks[i];
        *st_map_at(&by_key, 0, st_str_of(p->order[i]->key)) = i + 1;
    }

    for (struct plan_task *task = p->tasks; task < p->tasks + p->task_count; task++)
        take_dependencies(p, &by_key, task);
    out_need_memory(st_map_release(&by_key));

    for (struct plan_task *task = p->tasks; task < p->tasks + p->task_count; task++)
        if (task->outcome->effect != STRATA_IMPORT_ADDS)
            task->key = plan_format(p, "%s", task->outcome->key);
    plan_order(p);
}

bool plan_replaces(const struct st_import_report *task)
{
    return task->place == ST_LEFT_FILE && task->stage == STRATA_STAGE_CANCELLED;
}
