/*
 * run_records.h - what this replica remembers of its latest runs. Nothing is flushed or synced.
 *
 * Each run has the file <state>/runs/BEGAN_MS. The run locks it, and touches it as a heartbeat. The file
 * stays empty until the run ends, so an empty file without a lock means a crash. Otherwise it has these lines:
 *
 *     ENDED_MS idle|worked last|early CAUSE
 *     TEXT
 *     HINT
 *     BUDGET
 *
 * Runs that overlap share one report. So a run that joins an active one takes over its BEGAN_MS, and a run that
 * ends `early`, while another is active, leaves the report to that one.
 *
 * Only the active runs, the last run and the last run that worked are kept.
 */
#ifndef ST_OUTPUT_RUN_RECORDS_H
#define ST_OUTPUT_RUN_RECORDS_H

#include "actions/output/json.h"
#include "actions/output/print_lines.h"

/* Why a run has ended. docs/reference/report.md lists the causes. */
struct run_ending {
    char cause[24];
    char text[400];                        /* follows "The run ended because" */
    char hint[300];                        /* "": there is none */
    char budget[STRATA_NAME_SIZE_MAX + 1]; /* that has refused the next task; "": none */
    bool is_idle;                          /* it started no agent, and landed nothing */
};

/* The times are on the wall clock. */
struct run_record {
    uint64_t began_ms;
    uint64_t ended_ms; /* 0: it is active. After a crash, its last heartbeat */
    bool has_crashed, has_ended_early;
    struct run_ending ending;
};

/* --- writing: false means errno --------------------------------------------------------------- */

struct run_recorder {
    struct run_record record; /* with the time at which this run itself began */
    uint64_t stored_began_ms;
    int fd; /* holds the lock; -1: the run is not recorded */
    uint64_t heartbeat_ms;
};

bool run_recorder_begin(strata *s, struct run_recorder *recorder);
/* Cheap; call it often. */
void run_recorder_heartbeat(struct run_recorder *recorder);
/* Completes the record, even if it cannot store it. */
[[nodiscard]] bool run_recorder_end(strata *s, struct run_recorder *recorder,
                                    const struct run_ending *ending);

/* --- reading ---------------------------------------------------------------------------------- */

enum run_choice {
    RUN_LATEST,        /* an active run, or else the one that ended last */
    RUN_LATEST_WORKED, /* the same among the runs that were not idle */
    RUN_LAST_ENDED,    /* by itself, without a crash */
    RUN_CHOICES
};

/* False: there is no such run. */
bool run_record_find(strata *s, enum run_choice choice, struct run_record *out);

/* A new {"active", "began", "ended", "cause", "text", "idle"}, with "hint" if it has one. */
json_t *run_record_json(const struct run_record *run);
/* For such an object: "ended at 2026-12-29 03:27 because no task was left to do". */
struct say_words run_record_state(const json_t *run);

#endif
