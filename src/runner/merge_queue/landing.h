/*
 * landing.h - checks the tasks that are handed in, and puts their commits on the target.
 *
 * Under a rule of landing, `done` only hands a task in, with its commit. A *lander* then merges that
 * commit with the target in a scratch tree, runs the check on the result, and moves the target to it.
 * Only then is the task done. After a conflict or a failed check, it goes back to an agent. If the fault
 * is not the task's, it is set aside, and a case asks a person for help.
 *
 * The queue is the state of the tasks in the ledger, and each step can be repeated. So a lander keeps
 * nothing that it could lose, and may be killed at any moment. Three things keep that safe:
 *
 *   the turn     a lock in the ledger gives a target to one lander at a time
 *   the token    differs for each hand-in, so a lander cannot end work that was replaced meanwhile
 *   the record   names the result before the target moves, so the next lander sees that it has landed
 *
 * The decisions are pure functions, which sim/night/ explores. Thin code carries their orders out:
 *
 *   decides        what                                          carries out
 *   land_queue.h   the next task; pauses, cases, a red target    land_loop.c
 *   land_steps.h   the steps of one attempt, and who is at fault land_attempt.c
 *   land_retries.h  whether a check runs again                    land_check_verdict.c
 *   land_speculative.h   which results further trees check meanwhile   land_speculative_jobs.c
 *
 * land_lock.c takes the turn. land_merge.c makes the result in the scratch tree (land_scratch.c).
 * land_prepare.c and land_check.c run the check there. land_target.c moves the target, also if a person
 * has it checked out (land_checkout.c, land_edits.c). land_advice.c tells an agent how to go on, and
 * landing_events.h has what a lander tells a person or a run. Under a run, a task that has lost a race
 * keeps its turn: land_precedence.h. land_run_branch.h has the rule --from.
 * Under --via, land_pull_request.h takes the place of the move.
 */
#ifndef ST_LANDING_H
#define ST_LANDING_H

#include "runner/host/host.h"
#include "runner/merge_queue/land_steps.h"

/* Of the command of a check ahead. */
#define LANDING_WORDS_MAX 12

struct landing_options {
    bool follows;            /* goes on when the queue is empty */
    uint64_t wait_ms;        /* otherwise: how long it tries a task that cannot land now */
    uint64_t ask_pause_ms;   /* in place of LAND_ASK_PAUSE_MS; 0: that */
    bool serves_run;         /* the run has warned of all that it could know at its start */
    const char *run_setup;   /* see tree_rules_read() */
    const char *order_ahead; /* if set, this process does only that check ahead */
    json_t *nights;          /* if set, it only merges their sources in; see out_night_rules() */
    int run_link;            /* see land_precedence.h; -1: no run gives turns */

    void *arg;
    /* Sets the words of a command that calls landing_work() with this `order_ahead`. */
    void (*command_ahead)(void *arg, const char *order, const char *argv[LANDING_WORDS_MAX]);
    void (*report)(void *arg, const struct landing_event *event);
    /* Lets Git merge lines that two branches have appended. `common`: the repository's directory. */
    bool (*set_up_merge_driver)(void *arg, const char *common);
};

struct landing_summary {
    size_t event_count, done_count, returned_count, left_count;
    size_t guarded_count;       /* of those left, the ones that touch guarded files */
    enum land_outcome obstacle; /* why the first task that is left cannot land; else LAND_DONE */
    const char *target;         /* of that task; see host_format() */
};

/* Works the queue until no task can land, or a signal comes. Returns 0, or what host_fail() has. */
int landing_work(struct host *host, const struct landing_options *options,
                 struct landing_summary *summary);

#endif
