/*
 * run_brakes.h - what keeps a leader from starting jobs: a usage limit, quick failures, a pause, or a
 * remote that refuses the push.
 *
 * The end of a usage limit is a fact. So it binds all leaders of that name on this copy, and outlasts
 * them. The fact stays until one job, the probe, has got through.
 */
#ifndef ST_CLI_RUN_BRAKES_H
#define ST_CLI_RUN_BRAKES_H

#include "cli/work/job_link.h"
#include "cli/work/work_settings.h"

struct run_brakes {
    struct cli *c;
    const struct work_settings *settings;
    const char *name; /* of the leader */
    const char *attribute;

    uint64_t limit_ends_ms; /* on the wall clock; 0: there is no limit */
    uint64_t limit_met_ms;  /* on ST_CLOCK_AWAKE */
    uint64_t pause_ms;      /* the last one that no client named */
    bool limit_is_stored;

    json_t *quick_failures; /* in a row: for each task, how many */
    bool has_stopped;       /* after those, until a person resumes */
    bool is_paused;         /* by `strata pause`, in a channel that the leader takes from */
    bool is_refused;        /* by the remote, so no work could land */
    bool awaits_recovery;   /* until a person has cleared its doubt */
};

void run_brakes_begin(struct run_brakes *b, const char *name);
void run_brakes_release(struct run_brakes *b);
/* Reads what other processes have recorded. */
void run_brakes_look(struct run_brakes *b);
/* How many jobs may be at work now. */
unsigned run_brakes_jobs(const struct run_brakes *b);
/* `asked_ms`: when the job was started, on ST_CLOCK_AWAKE. */
void run_brakes_job_ended(struct run_brakes *b, const struct job_report *report, bool reviews,
                          uint64_t asked_ms);
void run_brakes_job_runs(struct run_brakes *b, uint64_t asked_ms);

/* An event of the leader: on the screen of `run`, or as a note of `work`. */
void run_announce(struct cli *c, int kind, const char *task, const char *text, uint64_t until_ms);

#endif
