/*
 * worker_machine.c - a worker on a machine whose disk is full, or that has slept.
 *
 * Neither is a task's fault. So a step that has failed for lack of room is repeated, and a claim that has
 * lapsed meanwhile is given back. Otherwise the next agent that takes the task would count the lapse.
 */
#include "host/retrying.h"
#include "run/worker.h"
#include "store/system/alloc.h"
#include "store/system/disk_room.h"

#include <errno.h>

/* A step may lack room on a disk that is not quite full. Its pauses double, and so many take 8 minutes.
 * Then the leader should know. */
#define REPEATS_MAX 10
/* Two clocks are not read at one instant. So only a greater difference between them is a sleep. */
#define SLEEP_MS_MIN 1000
/* A worker that has lost its term ends its command within a tenth of it, and then gives its task back. */
#define WAKING_PARTS_OF_TERM 4
#define WAKING_MS_MAX        10000

/* --- the disk --------------------------------------------------------------------------------- */

/* A worker with STRATA_URL has no state directory and no trees. */
static bool disk_is_full(const struct worker *w)
{
    if (w->h->s != NULL && st_disk_is_full(strata_state_dir(w->h->s)))
        return true;
    if (!w->settings->has_trees)
        return false;
    return st_disk_is_full(w->trees.dir.text) || st_disk_is_full(w->trees.root);
}

void work_look_at_disk(struct worker *w)
{
    if (disk_is_full(w))
        w->attempt.saw_full_disk = true;
}

bool work_lacked_room(struct worker *w, const char *error)
{
    /* Git removes a file that it could not finish. Then only its words show that the disk was full. */
    bool says_so =
        strstr(error, strerror(ENOSPC)) != NULL || strstr(error, strerror(EDQUOT)) != NULL;
    if (says_so)
        w->attempt.saw_full_disk = true;

    work_look_at_disk(w);
    return w->attempt.saw_full_disk;
}

bool work_wait_for_room(struct worker *w)
{
    do {
        if (!host_pause_for_room(w->h))
            return false;
        work_keep_claim(w);
    } while (disk_is_full(w));
    return true;
}

bool work_should_repeat_step(struct worker *w)
{
    struct work_attempt *a = &w->attempt;
    if (!work_lacked_room(w, a->tree.caller.error) || a->repeats == REPEATS_MAX)
        return false;

    for (unsigned pauses = 1u << a->repeats++; pauses > 0; pauses--) {
        bool has_claim = a->stop == WORK_NOT_STOPPED && !a->term.lost;
        if (!has_claim || !work_wait_for_room(w))
            return false;
    }
    a->saw_full_disk = false;
    return true;
}

/* --- sleep ------------------------------------------------------------------------------------ */

uint64_t work_asleep_ms(void)
{
    uint64_t awake_ms = st_clock_ms(ST_CLOCK_AWAKE);
    uint64_t boot_ms = st_clock_ms(ST_CLOCK_BOOT);
    return boot_ms > awake_ms ? boot_ms - awake_ms : 0;
}

static bool has_slept(const struct worker *w)
{
    return work_asleep_ms() > w->asleep_ms + SLEEP_MS_MIN;
}

void work_let_others_wake(struct worker *w)
{
    if (has_slept(w)) {
        uint64_t pause_ms = w->settings->term_ms / WAKING_PARTS_OF_TERM;
        st_sleep_ms(pause_ms < WAKING_MS_MAX ? pause_ms : WAKING_MS_MAX);
    }
    w->asleep_ms = work_asleep_ms();
}

/* A lapse stays one, even if its holder gives the task back. But a checkpoint revives the claim, unless
 * another agent has taken the task. So this stores the checkpoint that the task has. */
static bool revive_claim(struct worker *w)
{
    const strata_task_taken *task = &w->attempt.task;
    ST_AUTO(st_buf_release) struct st_buf checkpoint = {.alloc = st_alloc_libc()};
    strata_task t;
    (void)work_store_checkpoint(w);
    if (reach_task_get(w->h->s, task->id, &t) != STRATA_OK)
        return false;

    st_buf_add(&checkpoint, t.checkpoint, t.checkpoint_size);
    out_need_memory(!checkpoint.failed);
    int code;
    do
        code = reach_task_checkpoint(w->h->s, task->id, task->token, st_buf_str(&checkpoint),
                                     w->settings->term_ms);
    while (host_try_again(w->h, code, 0, 0));
    return code == STRATA_OK;
}

void work_excuse_lapse(struct worker *w)
{
    struct work_attempt *a = &w->attempt;
    bool has_lapsed = a->task.token != 0 && st_clock_ms(ST_CLOCK_BOOT) >= a->term.until_ms;
    bool is_unjudged = a->report.outcome.news == JOB_CALLED_OFF;
    if (!has_lapsed || !is_unjudged || !(has_slept(w) || a->saw_full_disk))
        return;

    const char *why = has_slept(w) ? "the machine has slept" : "the disk was full";
    if (a->is_review || !revive_claim(w))
        return;

    work_give_back(w, why);
    a->report.outcome.lost_claim = false;
    work_show(w, RUN_GIVEN_BACK, why);
}
