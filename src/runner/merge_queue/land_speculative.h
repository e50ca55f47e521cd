/*
 * land_speculative.h - which results are checked ahead of the lander, as a pure function.
 *
 * While the lander is at one task, further trees check the next ones in the queue. Each result is made on
 * top of those before it, except those that are expected to go back. That is the *chain*. A check whose
 * base is no longer in the chain can give no result that the lander will need, so it is dropped.
 *
 * All this is only a guess. A pass goes into the memory of passed trees, and a failure goes nowhere. The
 * lander makes each result itself, and checks it unless that memory has it. So no decision here can let
 * work land or send it back.
 *
 * Hand-ins, trees and rules are numbers here, such as checksums. land_speculative_jobs.c carries the plans out.
 */
#ifndef ST_LANDING_LAND_AHEAD_H
#define ST_LANDING_LAND_AHEAD_H

#include "strata.h"

/* Checks that have ended stay in the chain until the lander reaches them. So there are more than jobs. */
#define LAND_AHEAD_MAX (2 * (size_t)STRATA_CHECK_JOBS_MAX)

enum land_ahead_state {
    LAND_AHEAD_MERGING,
    LAND_AHEAD_CHECKING,
    LAND_AHEAD_STOPPING, /* it was dropped, and has not ended yet */
    LAND_AHEAD_PASSED,
    LAND_AHEAD_FAILED, /* for whatever reason, also before it had a result */
};

/* A hand-in has at most one. */
struct land_ahead_check {
    uint64_t work, base;
    uint64_t result, rules; /* 0 until it has merged */
    enum land_ahead_state state;
};

struct land_ahead_view {
    size_t jobs; /* checks at once, with that of the lander's task */
    bool stacks; /* false: the tasks are only checked, so each result stands alone */
    /* The lander's task, and what it checks for that: the result, or else the target alone. */
    uint64_t work, target, result, rules;

    const uint64_t *queue; /* the other hand-ins, in the order of landing */
    const struct land_ahead_check *checks;
    size_t queue_count, check_count;
};

enum land_ahead_base { LAND_ON_TARGET, LAND_ON_RESULT, LAND_ON_CHECK };

struct land_ahead_start {
    size_t entry; /* of the queue */
    enum land_ahead_base on;
    size_t check; /* for LAND_ON_CHECK: the one whose result is the base */
    uint64_t base;
};

struct land_ahead_plan {
    /* For each check: stop it if it runs, and forget it once it has ended. */
    bool drops[LAND_AHEAD_MAX];
    bool starts; /* one at a time, since the next one needs its result */
    struct land_ahead_start start;
    bool lander_waits; /* for a check of its own task, rather than run it a second time */
};

bool land_ahead_runs(const struct land_ahead_check *check);
/* How many hand-ins of the queue a view with `jobs` may have. `limits` are the checks at once that their
 * own rules allow. */
size_t land_ahead_reach(size_t jobs, const size_t *limits, size_t count);
struct land_ahead_plan land_ahead_decide(const struct land_ahead_view *view);

#endif
