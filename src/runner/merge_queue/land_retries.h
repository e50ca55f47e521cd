/*
 * land_retries.h - whether a check that has not passed runs again, as a pure function.
 *
 * If the machine has upset a run, that run says nothing about the work, so it is repeated for free. Any
 * other failure uses one of the rule's retries. A check that passes after such a failure is *flaky*.
 */
#ifndef ST_LANDING_LAND_REPEAT_H
#define ST_LANDING_LAND_REPEAT_H

#include "runner/merge_queue/land_steps.h"

/* The work itself may fill the disk each time, so the free repeats of one check must end too. */
#define LAND_UPSETS_MAX 3

enum land_upset { LAND_NOT_UPSET, LAND_SLEPT, LAND_DISK_WAS_FULL };

/* Of one check. It begins with zeros, apart from `retries`. */
struct land_repeats {
    unsigned retries; /* that are left */
    unsigned upsets;
    bool has_failed;
    /* When the check is over. */
    enum land_verdict verdict;
    bool is_flaky;
};

/* Takes the end of a run. Returns whether another one follows. */
bool land_repeats_next(struct land_repeats *r, enum land_verdict verdict, enum land_upset upset);

#endif
