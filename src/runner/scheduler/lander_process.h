/* lander_process.h - `strata land --follow` beside a leader's jobs, and the events that it prints. */
#ifndef ST_RUN_LANDER_PROCESS_H
#define ST_RUN_LANDER_PROCESS_H

#include "base/os/process.h"
#include "runner/host/host.h"
#include "runner/merge_queue/landing_events.h"
#include "runner/scheduler/unused_worktrees.h"

struct run_lander {
    /* Called within run_lander_read() and run_lander_stop(). */
    void (*hear)(void *arg, const struct landing_event *event);
    void *arg;

    struct host *h;
    bool runs;
    int link; /* while it runs; see runner/merge_queue/land_precedence.h */
    struct st_process process;
    struct st_buf event, message; /* the parts of their lines that have come */
};

/* `setup` is that of --setup, or NULL. False with errno. */
bool run_lander_start(struct host *h, struct run_lander *l, const char *setup, bool gives_turns);
/* Starts a `strata land` that only does spare_tree_remove(), and prints no event. */
bool run_tidier_start(const struct spare_trees *spare, struct run_lander *l, const char *task);
/* Tells it that the task's precedence has lapsed. */
void run_lander_lapse(struct run_lander *l, const char *task);
/* What to wait on; -1: nothing. */
int run_lander_fd(const struct run_lander *l);
/* Does not wait. Returns whether the lander has just ended. */
bool run_lander_read(struct run_lander *l);
void run_lander_stop(struct run_lander *l);

#endif
