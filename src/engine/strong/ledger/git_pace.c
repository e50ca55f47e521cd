/* git_pace.c - see git_pace.h. */
#include "engine/strong/ledger/git_pace.h"

#include <sys/param.h>

/* A signal costs a push. So it follows only this many lost races, and this much time. */
#define SIGNAL_RACES    2
#define SIGNAL_AFTER_MS 3000
/* Older wins are forgiven, and older losses forgotten. */
#define ROUNDS_OWED_MAX 2
/* A request that has only the time for this many turns is in a hurry. */
#define TURNS_KEPT 4

static bool is_recent(uint64_t then_ms, uint64_t now_ms)
{
    return then_ms != 0 && now_ms - then_ms < ST_GIT_RIVALRY_MS;
}

static bool is_losing(const struct st_git_pace *pace, uint64_t now_ms)
{
    return pace->races > 0 && is_recent(pace->last_lost_ms, now_ms);
}

/* The pause grows with the rivals, which spreads them out. It shrinks with each loss, so the request that
 * has waited longest is likely to win next. */
static void back_off(struct st_git_pace *pace, struct st_git_race race)
{
    if (!is_losing(pace, race.ended_ms)) {
        pace->races = 0;
        pace->first_lost_ms = race.began_ms;
    }
    pace->races++;
    pace->last_lost_ms = race.ended_ms;

    uint64_t window_ms = MIN(pace->turn_ms * race.rivals / (2 * pace->races), ST_GIT_PAUSE_MS_MAX);
    pace->next_ms = race.ended_ms + race.random % (window_ms + 1);
}

/* Each win owes every machine a turn, counted from when the request began. So a machine that has waited
 * long goes on at once, and one that had the ref to itself makes up for some of that. */
static void yield(struct st_git_pace *pace, struct st_git_race race)
{
    uint64_t now_ms = race.ended_ms;
    bool has_signal = is_recent(pace->signal_ms, now_ms);
    uint64_t turn_ms = has_signal ? MAX(pace->turn_ms, pace->signal_turn_ms) : pace->turn_ms;
    uint64_t round_ms = turn_ms * (race.rivals + 1);

    uint64_t asked_ms = is_losing(pace, now_ms) ? pace->first_lost_ms : race.began_ms;
    bool has_lost = is_recent(pace->last_lost_ms, now_ms);
    if (has_lost && pace->owed_ms != 0) /* turns that it missed before its last win count too */
        asked_ms -= MIN(ROUNDS_OWED_MAX * round_ms, asked_ms);

    uint64_t latest_ms = now_ms + MIN(ROUNDS_OWED_MAX * round_ms, ST_GIT_PAUSE_MS_MAX);
    pace->owed_ms = MIN(MAX(pace->owed_ms, asked_ms) + round_ms, latest_ms);

    bool is_contended = has_signal || has_lost;
    pace->next_ms = is_contended ? pace->owed_ms : 0;
    pace->races = 0;
}

void st_git_pace_note(struct st_git_pace *pace, struct st_git_race race)
{
    /* A turn may skip its fetch, and a lost push may end early. So the estimate falls only slowly. */
    uint64_t took_ms = race.ended_ms - race.began_ms;
    pace->turn_ms = MAX(took_ms, (3 * pace->turn_ms + took_ms) / 4);

    race.rivals = MAX(race.rivals, 1);
    if (race.is_won)
        yield(pace, race);
    else
        back_off(pace, race);
}

void st_git_pace_hear_signal(struct st_git_pace *pace, uint64_t turn_ms, uint64_t now_ms)
{
    pace->signal_ms = now_ms;
    pace->signal_turn_ms = MIN(turn_ms, ST_GIT_PAUSE_MS_MAX);
}

static bool is_hurried(const struct st_git_pace *pace, uint64_t now_ms, uint64_t limit_ms)
{
    return now_ms + TURNS_KEPT * pace->turn_ms >= limit_ms;
}

bool st_git_pace_may_signal(const struct st_git_pace *pace, uint64_t now_ms, uint64_t turn_ms)
{
    bool others_yield_enough =
        is_recent(pace->signal_ms, now_ms) && pace->signal_turn_ms >= turn_ms * 2 / 3;
    return !others_yield_enough && !is_recent(pace->signalled_ms, now_ms);
}

bool st_git_pace_needs_signal(const struct st_git_pace *pace, uint64_t now_ms, uint64_t limit_ms)
{
    uint64_t races_min = is_hurried(pace, now_ms, limit_ms) ? SIGNAL_RACES + 1 : SIGNAL_RACES;
    bool keeps_losing =
        pace->races >= races_min && pace->last_lost_ms - pace->first_lost_ms >= SIGNAL_AFTER_MS;
    return keeps_losing && st_git_pace_may_signal(pace, now_ms, pace->turn_ms);
}

bool st_git_pace_pauses(const struct st_git_pace *pace, uint64_t now_ms, uint64_t asked_ms,
                        uint64_t limit_ms)
{
    bool is_in_first_half = 2 * now_ms < asked_ms + limit_ms;
    return now_ms < pace->next_ms && is_in_first_half && !is_hurried(pace, now_ms, limit_ms);
}
