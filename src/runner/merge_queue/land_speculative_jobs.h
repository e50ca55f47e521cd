/*
 * land_speculative_jobs.h - runs the checks ahead that land_speculative.h plans.
 *
 * Each is a process of its own (land_speculative_job.c), so it has its own slot, and the lander never waits for
 * its Git. It gets an order as an argument, and prints two lines: its result, and that this has passed. All
 * three are JSON objects. It ends with the lander's turn, or when the lander dies.
 */
#ifndef ST_LANDING_LAND_AHEAD_JOBS_H
#define ST_LANDING_LAND_AHEAD_JOBS_H

#include "runner/merge_queue/land_target.h"

struct lander;

/* What the lander is about to check. All is borrowed until land_ahead_pause(). */
struct land_ahead_need {
    const strata_landing *task;
    const struct land_target *target; /* zeroed if the task is only checked */
    const char *commit, *tree;        /* "": it has none */
};

void land_ahead_resume(struct lander *l, const struct land_ahead_need *need);
/* Hears the checks ahead, looks at the queue, and starts and stops checks. It never waits. Returns
 * whether the lander has to wait for one. Does nothing unless it is resumed. */
bool land_ahead_step(struct lander *l);
/* The checks go on, but nobody hears them. */
void land_ahead_pause(struct lander *l);
/* Stops all, and returns when they have ended. */
void land_ahead_end(struct lander *l);

#endif
