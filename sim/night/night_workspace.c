/* night_workspace.c - the model of the workspace. Each move of a task must be in the table of stages. */
#include "night.h"

void night_record(struct night *n)
{
    n->leader.has_news = true;
    if (n->lander.phase == LANDER_RESTS) {
        n->lander.phase = LANDER_LOOKS;
        n->lander.wakes_ms = 0;
    }
}

static void leave_queue(struct night_workspace *w, unsigned task)
{
    uint8_t kept = 0;
    for (unsigned i = 0; i < w->queue_count; i++)
        if (w->queue[i] != task)
            w->queue[kept++] = w->queue[i];

    ST_ASSERT(kept + 1 == w->queue_count);
    w->queue[kept] = 0;
    w->queue_count = kept;
}

static void set_stage(struct night *n, unsigned task, enum strata_stage to, enum st_mover by)
{
    struct night_task *t = &n->tasks[task];
    night_say("task %u is %s", task, st_stages[to].word);
    night_require(t->stage != to && st_stage_may_move(t->stage, to, by),
                  "tasks move by the table of stages");

    if (t->stage == STRATA_STAGE_LANDING)
        leave_queue(&n->workspace, task);
    if (to == STRATA_STAGE_LANDING)
        n->workspace.queue[n->workspace.queue_count++] = (uint8_t)task;

    t->stage = (uint8_t)to;
    t->claimant = 0;
}

void night_task_move(struct night *n, unsigned task, enum strata_stage to, enum st_mover by)
{
    set_stage(n, task, to, by);
    night_record(n);
    if (to != STRATA_STAGE_DONE)
        return;

    night_require(night_target_has_task(n, task),
                  "a task is done only when its work is on the target");
    for (unsigned later = task + 1; later < n->plan->tasks; later++)
        if (n->plan->after[later] == task + 1 && n->tasks[later].stage == STRATA_STAGE_WAITING)
            set_stage(n, later, STRATA_STAGE_READY, ST_BY_STRATA);
}

void night_task_hand_in(struct night *n, unsigned task)
{
    struct night_task *t = &n->tasks[task];
    night_require(t->tree.work != WORK_IS_ABSENT || t->has_bypass_case,
                  "a task without a change is not handed in");

    t->work = t->tree.work;
    t->token++;
    night_task_move(n, task, STRATA_STAGE_LANDING, ST_BY_WORKER);
}

bool night_task_use_attempt(struct night *n, unsigned task, enum st_mover by)
{
    n->tasks[task].attempts++;
    bool has_more = n->tasks[task].attempts < n->plan->attempts;
    night_task_move(n, task, has_more ? STRATA_STAGE_READY : STRATA_STAGE_FAILED, by);
    return has_more;
}

void night_task_open_bypass(struct night *n, unsigned task)
{
    struct night_task *t = &n->tasks[task];
    night_say("opens the case of a bypass");
    night_require(t->has_unseen_bypass, "only an agent's move of the target opens its case");

    t->has_unseen_bypass = false;
    t->has_bypass_case = true;
}

void night_task_read_watch(struct night *n, unsigned task)
{
    if (n->tasks[task].has_unseen_bypass)
        night_task_open_bypass(n, task);
}

bool night_task_is_finished(const struct night *n, unsigned task)
{
    enum strata_stage stage = n->tasks[task].stage;
    return stage == STRATA_STAGE_DONE || stage == STRATA_STAGE_FAILED ||
           stage == STRATA_STAGE_CANCELLED;
}

unsigned night_count_tasks(const struct night *n, enum strata_stage stage)
{
    unsigned count = 0;
    for (unsigned task = 0; task < n->plan->tasks; task++)
        count += n->tasks[task].stage == stage;
    return count;
}
