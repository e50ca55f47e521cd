/*
 * leader_precedence.c - when a task's precedence lapses; see runner/merge_queue/land_precedence.h. Pure, as leader.c is.
 *
 * Other work waits for such a task. So it keeps its precedence only while this run is getting on with it.
 * News of jobs and of the lander comes in any order, so the leader goes by the task's stage at each look.
 * The lander may have ended a precedence already; to hear of its lapse does no harm then.
 */
#include "runner/scheduler/leader_internal.h"

bool leader_has_precedence(const struct leader *l, uint32_t task)
{
    return leader_task_of(l, task).precedence != PRECEDENCE_NONE;
}

void precedence_begin(struct leader *l, const struct leader_event *news)
{
    struct leader_task *row = leader_task_row(l, news->task);
    row->precedence = PRECEDENCE_UNDER_WAY;
    row->attempts = news->attempts;
}

uint32_t precedence_find(const struct leader *l, enum leader_precedence kind)
{
    for (uint32_t task = 1; task <= l->task_count; task++)
        if (leader_task_of(l, task).precedence == kind)
            return task;
    return 0;
}

void precedence_lapse(struct leader_turn *t, uint32_t task)
{
    if (task == 0 || !leader_has_precedence(t->l, task))
        return;

    struct leader_task *row = leader_task_row(t->l, task);
    row->precedence = PRECEDENCE_NONE;
    row->attempts = 0;
    t->l->lander.news_ms = t->now.awake_ms;
    leader_give(t, (struct leader_order){.kind = LEADER_END_PRECEDENCE, .task = task});
}

static enum leader_precedence precedence_at(const struct leader_turn *t,
                                            const struct leader_event *seen)
{
    const struct leader *l = t->l;
    bool has_failed = seen->attempts > leader_task_of(l, seen->task).attempts;
    if (has_failed)
        return PRECEDENCE_NONE;
    if (seen->stage == STRATA_STAGE_LANDING || leader_job_has_task(l, seen->task))
        return PRECEDENCE_UNDER_WAY;

    if (leader_is_ending(l) || brakes_allowed_jobs(t) == 0)
        return PRECEDENCE_NONE;
    if (seen->stage == STRATA_STAGE_READY)
        return PRECEDENCE_AWAITS_JOB;

    bool gets_review = seen->stage == STRATA_STAGE_REVIEW && l->settings.reviews &&
                       leader_may_review(l, seen->task);
    return gets_review ? PRECEDENCE_AWAITS_REVIEW : PRECEDENCE_NONE;
}

void precedence_see(struct leader_turn *t, const struct leader_event *seen)
{
    ST_ASSERT(leader_has_precedence(t->l, seen->task));
    enum leader_precedence kind = precedence_at(t, seen);
    if (kind == PRECEDENCE_NONE)
        precedence_lapse(t, seen->task);
    else
        leader_task_row(t->l, seen->task)->precedence = (uint8_t)kind;
}
