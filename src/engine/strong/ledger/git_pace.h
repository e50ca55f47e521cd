/*
 * git_pace.h - when a machine may take its next turn at a contended ref. Pure.
 *
 * A push fails if another one has arrived since the fetch before it. So a machine that pushes without a break
 * beats every slower one, and never learns of it. Three rules share the ref:
 *
 *   - A machine that loses a race backs off, the less the longer it has been losing.
 *   - A machine that keeps losing sends a *signal*, with the duration of its turns.
 *   - A machine that has lately lost a race or seen a signal *yields* after a win: one turn for each machine.
 *
 * So a machine without rivals never pauses. All times are in milliseconds on one clock; 0: never.
 */
#ifndef ST_GIT_PACE_H
#define ST_GIT_PACE_H

#include <stdbool.h>
#include <stdint.h>

/* A lost race, a signal or another machine's push is evidence of a rival for this long. */
#define ST_GIT_RIVALRY_MS 60000
/* No pause is longer. */
#define ST_GIT_PAUSE_MS_MAX 15000

struct st_git_pace {
    uint64_t turn_ms; /* how long a fetch and a push take here */
    uint64_t next_ms; /* the end of the current pause */
    uint64_t owed_ms; /* when the rivals have had their turns for all wins so far */
    uint64_t races;   /* lost in a row, */
    uint64_t first_lost_ms, last_lost_ms;
    uint64_t signal_ms, signal_turn_ms; /* when the last signal came, and its sender's turn_ms */
    uint64_t signalled_ms;              /* when this machine has sent one */
};

/* A turn that has pushed. */
struct st_git_race {
    bool is_won;
    uint64_t began_ms, ended_ms;
    uint64_t rivals; /* other machines that have pushed lately */
    uint64_t random;
};

void st_git_pace_note(struct st_git_pace *pace, struct st_git_race race);
void st_git_pace_hear_signal(struct st_git_pace *pace, uint64_t turn_ms, uint64_t now_ms);
/* False: a recent signal has asked for turns of about that length. */
bool st_git_pace_may_signal(const struct st_git_pace *pace, uint64_t now_ms, uint64_t turn_ms);
/* These are for a request that began at `asked_ms`, and must be done by `limit_ms`. */
bool st_git_pace_needs_signal(const struct st_git_pace *pace, uint64_t now_ms, uint64_t limit_ms);
bool st_git_pace_pauses(const struct st_git_pace *pace, uint64_t now_ms, uint64_t asked_ms,
                        uint64_t limit_ms);

#endif
