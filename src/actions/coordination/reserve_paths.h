/* reserve_paths.h - what `reserve` and `reserve release` show to a front end. */
#ifndef ST_ACTIONS_RESERVE_PATHS_H
#define ST_ACTIONS_RESERVE_PATHS_H

#include "actions/dispatch/action.h"

/* For more files, reserve their directory: the ledger compares each with all others. */
#define RESERVE_PATHS_MAX 256

/* The `shown` of both actions. It is there as soon as the paths are understood, so also if another
 * agent holds them. */
struct reserve_paths {
    const char *patterns[RESERVE_PATHS_MAX]; /* from the root of the work tree, each once */
    uint64_t tokens[RESERVE_PATHS_MAX];      /* of the new reservations */
    size_t count;
};

#endif
