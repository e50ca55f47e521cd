/*
 * land_precedence.h - a task of a run loses the race against other tasks at most once.
 *
 * If a task's work conflicts because other work has landed first, it has *lost a race*. That uses no
 * attempt, and the task keeps its turn, which the code calls *precedence*. While its agent resolves the
 * conflict, work that changes one of the same files is *held back*: the queue does not see it.
 *
 * Precedence must never block the night. So it lives only in the memory of a run's lander, and two
 * pure functions end it:
 *
 *   land_queue.h    when the resolved work has landed, has been refused, or needs a person
 *   runner/scheduler/leader.h    when the attempt has failed, or no job can take the task; it says so over a link
 */
#ifndef ST_LANDING_LAND_PRECEDENCE_H
#define ST_LANDING_LAND_PRECEDENCE_H

#include "strata.h"

#include <stdbool.h>

struct json_t;
struct land_merge;
struct lander;

/* The one message from a leader to its lander: this task's precedence has lapsed. */
struct land_lapse {
    char task[STRATA_TASK_SIZE];
};

/* The keys of each object are tasks. */
struct land_precedence {
    int link;                 /* to the leader; -1: no task gets precedence */
    struct json_t *conflicts; /* the target's commit at the task's last conflict */
    struct json_t *leading;   /* the tasks with precedence, each with its change */
    struct json_t *changes;   /* of the tasks in the queue: {"token", "target", "files"} */
    struct json_t *held_back; /* at the last look; each with the task that it waits for */
};

struct land_precedence land_precedence_begin(int link);
void land_precedence_release(struct land_precedence *p);

/* Notes the conflict of this merge. False: it uses an attempt, since the task has not resolved its last
 * conflict, or has nothing to do with a run. */
[[nodiscard]] bool land_note_lost_race(struct lander *l, const strata_landing *task,
                                       const struct land_merge *merge);
/* Does nothing unless a run gives turns. */
void land_precedence_give(struct lander *l, const strata_landing *task);
void land_precedence_end(struct lander *l, const char *task);
bool land_has_precedence(const struct lander *l, const char *task);
/* Reads what the leader has sent. Returns whether a precedence has lapsed. */
bool land_precedence_hear(struct lander *l);

/* Decides for each task of a look whether it is held back, and tells of those that are new. */
void land_hold_back(struct lander *l, const strata_landing *tasks, size_t count);
bool land_is_held_back(const struct lander *l, const char *task);
/* Shows to `top` and `status` whether a lander that rests holds work back. */
void land_show_held_back(struct lander *l);

#endif
