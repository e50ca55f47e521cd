/* sync_pace.c - see sync_pace.h. */
#include "engine/sync/sync_pace.h"

#include <string.h>
#include <sys/param.h>

#define MINUTE_MS UINT64_C(60000)

/* For so long after a change, it looks at the shortest interval. */
#define ACTIVE_MS   (10 * MINUTE_MS)
#define LOOK_MS_MIN UINT64_C(3000)
#define LOOK_MS_MAX UINT64_C(30000)
/* Afterwards, the interval is this part of the time without a change. */
#define IDLE_DIVISOR 60

/* Neither a confirmation nor one busy machine takes the last pushes, which a change of any machine needs. */
#define RESERVED_PUSHES 2
#define RIVALRY_MS      (5 * MINUTE_MS)
/* Claims or many machines may use up all pushes. So nothing waits for longer. */
#define PATIENCE_MS (2 * MINUTE_MS)
/* Of the machines that wait for room, the one that has just pushed hesitates so long, and the others less. */
#define HESITATION_MS 8000
/* Machines that have pushed together would do so again. So each adds a random time of up to this. */
#define SPREAD_MS 8000

static void add_time(struct st_push_times *times, uint64_t now_ms)
{
    memmove(times->ms + 1, times->ms, sizeof times->ms - sizeof *times->ms);
    times->ms[0] = now_ms;
}

void st_sync_pace_note_push(struct st_sync_pace *pace, bool is_own, uint64_t now_ms)
{
    add_time(&pace->all, now_ms);
    if (is_own) {
        add_time(&pace->own, now_ms);
        return;
    }
    pace->rival_ms = now_ms;
    pace->active_ms = now_ms;
}

/* From when on one more push keeps to `limit` a minute. Machines that push together can exceed it, and
 * the longer periods make up for that. */
static uint64_t room_ms(const struct st_push_times *times, unsigned limit)
{
    uint64_t at_ms = 0;
    for (unsigned minutes = 1; minutes <= ST_PACE_MINUTES; minutes++) {
        uint64_t last_to_expire_ms = times->ms[minutes * limit - 1];
        if (last_to_expire_ms != 0)
            at_ms = MAX(at_ms, last_to_expire_ms + minutes * MINUTE_MS);
    }
    return at_ms;
}

static uint64_t hesitation_ms(const struct st_sync_pace *pace, uint64_t at_ms)
{
    uint64_t since_own_ms = MIN(at_ms - MIN(pace->own.ms[0], at_ms), PATIENCE_MS);
    uint64_t random = ((pace->seed ^ pace->own.ms[0]) * UINT64_C(0x9e3779b97f4a7c15)) >> 32;
    return HESITATION_MS * (PATIENCE_MS - since_own_ms) / PATIENCE_MS + random % SPREAD_MS;
}

static uint64_t change_ms(const struct st_sync_pace *pace)
{
    uint64_t at_ms = room_ms(&pace->all, ST_PUSHES_A_MINUTE);
    bool has_rival = pace->rival_ms != 0 && pace->changed_ms < pace->rival_ms + RIVALRY_MS;
    if (has_rival) {
        unsigned share = ST_PUSHES_A_MINUTE - RESERVED_PUSHES;
        at_ms = MAX(at_ms, room_ms(&pace->own, share));
        if (at_ms > pace->changed_ms)
            at_ms += hesitation_ms(pace, at_ms);
    }
    return MIN(MAX(at_ms, pace->changed_ms), pace->changed_ms + PATIENCE_MS);
}

static uint64_t confirmation_ms(const struct st_sync_pace *pace)
{
    uint64_t at_ms = room_ms(&pace->all, ST_PUSHES_A_MINUTE - RESERVED_PUSHES);
    uint64_t quiet_ms = MAX(pace->owed_ms, pace->rival_ms) + ST_CONFIRM_PAUSE_MS;
    return MIN(MAX(at_ms, quiet_ms), pace->owed_ms + PATIENCE_MS);
}

/* A round sends all that waits. So while a change waits, a confirmation goes with it. */
uint64_t st_sync_pace_send_ms(const struct st_sync_pace *pace)
{
    if (pace->changed_ms != 0)
        return change_ms(pace);
    return pace->owed_ms != 0 ? confirmation_ms(pace) : UINT64_MAX;
}

uint64_t st_sync_pace_due_ms(const struct st_sync_pace *pace)
{
    if (pace->looked_ms == 0)
        return 0;
    if (pace->failures > 0)
        return pace->looked_ms + MIN(LOOK_MS_MIN << MIN(pace->failures, 4), LOOK_MS_MAX);

    uint64_t idle_ms = pace->looked_ms - MIN(pace->active_ms, pace->looked_ms);
    uint64_t interval_ms =
        idle_ms < ACTIVE_MS ? LOOK_MS_MIN : MIN(idle_ms / IDLE_DIVISOR, LOOK_MS_MAX);
    return MIN(pace->looked_ms + interval_ms, st_sync_pace_send_ms(pace));
}
