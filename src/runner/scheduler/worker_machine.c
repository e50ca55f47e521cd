/*
 * worker_machine.c - a worker on a machine whose disk is full, or that has slept.
 *
 * Neither is a task's fault. So a step that has failed for lack of room is repeated, and a claim that has
 * lapsed meanwhile is given back. Otherwise the next agent that takes the task would count the lapse. If one
 * has done so already, the attempt is refunded. A worker that was killed can do neither, so its lapse counts.
 */
#include "api/internal/worker_attempts.h"
#include "base/os/disk_space.h"
#include "engine/core/stored_phrases.h"
#include "runner/host/retrying.h"
#include "runner/scheduler/worker.h"

/* A step may lack room on a disk that is not quite full. Its pauses double, and so many take 8 minutes.
 * Then the leader should know. */
#define REPEATS_MAX 10
/* Two clocks are not read at one instant. So only a greater difference between them is a sleep. */
#define SLEEP_MS_MIN 1000
/* A worker that has lost its term ends its command within a tenth of it, and then gives its task back. */
#define WAKING_PARTS_OF_TERM 4
#define WAKING_MS_MAX        10000
/* An agent counts a lapse just after it has taken the task. From another machine, that arrives later. */
#define COUNT_WAIT_MS 10000
#define COUNT_LOOK_MS 50

/* --- the disk --------------------------------------------------------------------------------- */

/* A worker with STRATA_URL has no state directory and no trees. */
static bool disk_is_full(const struct worker *w)
{
    if (w->h->s != NULL && st_disk_is_full(strata_state_dir(w->h->s)))
        return true;
    if (!w->settings->has_trees)
        return false;
    return st_disk_is_full(w->trees.dir.text) || st_disk_is_full(w->trees.folder);
}

void work_look_at_disk(struct worker *w)
{
    if (disk_is_full(w))
        w->attempt.saw_full_disk = true;
}

bool work_lacked_room(struct worker *w, const char *error)
{
    if (host_says_disk_full(error))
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

/* --- a claim that has lapsed ------------------------------------------------------------------ */

/* A task that another agent has given up since must stay failed. */
static bool has_failed_by_this_attempt(const struct worker *w, const strata_task *t)
{
    struct st_str reason = st_str_of(t->reason);
    bool has_lapsed =
        st_take_text(&reason, w->agent) && st_take_text(&reason, ST_PHRASE_UNFINISHED);
    bool is_ours = has_lapsed || strcmp(t->reason, WORK_TIMED_OUT) == 0;
    return is_ours && strata_task_stage(t) == STRATA_STAGE_FAILED;
}

/* False: the attempt has not been counted. */
static bool await_count(struct worker *w)
{
    const struct work_attempt *a = &w->attempt;
    uint64_t since_ms = st_clock_ms(ST_CLOCK_AWAKE);
    strata_task t;
    while (strata_task_get(w->h->s, a->task.id, &t) == STRATA_OK) {
        if (t.finished)
            return has_failed_by_this_attempt(w, &t);
        if (t.retries > a->used_before)
            return true;

        bool is_overdue = st_clock_ms(ST_CLOCK_AWAKE) - since_ms >= COUNT_WAIT_MS;
        if (is_overdue || host_end_asked != 0 || work_is_dismissed(w))
            break;
        st_sleep_ms(COUNT_LOOK_MS);
    }
    return false;
}

/* A server offers no refund, and without a limit of attempts nobody counts. */
static bool refund(struct worker *w, const char *why)
{
    if (w->h->s == NULL || !w->attempt.retries || !await_count(w))
        return false;

    int code;
    do
        code = st_task_refund(w->h->s, w->attempt.task.id, why);
    while (host_try_again(w->h, code, 0, 0));
    return code == STRATA_OK;
}

/* NULL: the lapse counts. A job stops renewing a claim that was taken away, so that is no standstill. */
static const char *excuse_of_lapse(const struct worker *w)
{
    if (has_slept(w))
        return "the machine was asleep";
    if (w->attempt.saw_full_disk)
        return "the disk was full";

    bool has_stood_still = w->settings->is_run && w->attempt.stop != WORK_CALLED_OFF;
    return has_stood_still ? "its job was stalled" : NULL;
}

void work_excuse_lapse(struct worker *w)
{
    struct work_attempt *a = &w->attempt;
    const char *why = excuse_of_lapse(w);
    bool is_unjudged = a->report.outcome.news == JOB_CALLED_OFF;
    if (why == NULL || !is_unjudged || a->is_review)
        return;

    bool is_excused = false;
    if (a->stop == WORK_CALLED_OFF && has_slept(w) && work_has_timed_out(w)) {
        /* The rule --timeout goes by the wall clock, so even a short sleep takes from that time. */
        is_excused = refund(w, why);
    } else if (work_has_lapsed(w)) {
        (void)work_store_checkpoint(w);
        int code = work_give_back(w, why);
        is_excused = code == STRATA_OK || (code == STRATA_CONFLICT && refund(w, why));
    }
    if (!is_excused)
        return;

    /* A task may be what makes its job stand still. So the leader counts that as it counts a release. */
    a->report.outcome.lost_claim = !has_slept(w) && !a->saw_full_disk;
    work_show(w, RUN_GIVEN_BACK, why);
}
