/*
 * leader_suspect_tasks.c - tasks whose own requests may be what the service fails at. Pure, as leader.c is.
 *
 * If such a task were the probe after each pause, no other would ever start. So a task that has met an
 * outage, or exited with 75, twice in a row is a *suspect*, and is taken only if no other task is ready.
 *
 * In a real outage, each task that is tried becomes one. So when a probe gets through, the suspects get
 * their places back, but only once.
 */
#include "runner/scheduler/leader_internal.h"

#define NOT_NOWS_OF_SUSPECT 2

uint32_t leader_suspicion(const struct leader *l, uint32_t task)
{
    uint32_t not_nows = leader_task_of(l, task).not_nows;
    return not_nows >= NOT_NOWS_OF_SUSPECT ? not_nows : 0;
}

bool suspects_exist(const struct leader *l)
{
    for (uint32_t task = 1; task <= l->task_count; task++)
        if (leader_suspicion(l, task) > 0)
            return true;
    return false;
}

void suspects_job_ended(struct leader_turn *t, const struct leader_event *report)
{
    struct leader_task *row = leader_task_row(t->l, report->task);
    const struct job_outcome *outcome = &report->outcome;
    if (outcome->news == JOB_SUCCEEDED || outcome->news == JOB_FAILED) {
        row->not_nows = 0;
        row->was_cleared = false;
        return;
    }

    /* Other causes lie with the account or the machine. Status 75 names none, so it may lie with the task. */
    bool may_be_of_task = outcome->cause == CAUSE_SERVICE || outcome->cause == CAUSE_NONE;
    if (outcome->news != JOB_NOT_NOW || !may_be_of_task)
        return;

    row->not_nows++;

    /* It will not get on, so no other work should wait for it. */
    if (row->was_cleared)
        precedence_lapse(t, report->task);
}

void suspects_clear(struct leader *l)
{
    for (uint32_t task = 1; task <= l->task_count; task++) {
        struct leader_task *row = leader_task_row(l, task);
        if (leader_suspicion(l, task) == 0 || row->was_cleared)
            continue;

        row->not_nows = NOT_NOWS_OF_SUSPECT - 1;
        row->was_cleared = true;
    }
}
