/* landing.h - checks the tasks that are handed in, and puts their commits on the target. */
#ifndef ST_LANDING_H
#define ST_LANDING_H

#include "host/host.h"
#include "landing/landing_events.h"

/* How an attempt at a task has ended. */
enum land_outcome {
    LAND_ENDED,   /* the task has left the queue */
    LAND_AGAIN,   /* something has changed meanwhile: begin anew */
    LAND_BUSY,    /* another lander works on the target */
    LAND_RED,     /* the target itself fails the check */
    LAND_EDITS,   /* a person's work is in the way */
    LAND_TROUBLE, /* the check cannot run, or Git fails */
    LAND_REFUSED, /* the remote can be read, but refuses the push */
    LAND_UNKNOWN, /* this machine lacks the target or the check */
    LAND_FAILED,  /* a call of the library has failed; see `error` */
};

struct landing_options {
    bool follows;          /* goes on when the queue is empty */
    uint64_t wait_ms;      /* otherwise: how long it tries a task that cannot land now */
    bool serves_run;       /* the run has warned of all that it could know at its start */
    const char *run_setup; /* see tree_rules_read() */

    void *arg;
    void (*report)(void *arg, const struct landing_event *event);
    /* Lets Git merge lines that two branches have appended. `common`: the repository's directory. */
    bool (*set_up_merge_driver)(void *arg, const char *common);
};

struct landing_summary {
    size_t event_count, done_count, returned_count, left_count;
    enum land_outcome obstacle; /* why the first task that is left cannot land; else LAND_ENDED */
    const char *target;         /* of that task; see host_format() */
};

/* Works the queue until no task can land, or a signal comes. Returns 0, or what host_fail() has. */
int landing_work(struct host *host, const struct landing_options *options,
                 struct landing_summary *summary);

#endif
