/* front_stats.h - the figures of `status` that strata.h lacks. It is not installed. */
#ifndef ST_FRONT_STATS_H
#define ST_FRONT_STATS_H

#include "strata.h"

struct st_stats {
    uint64_t eventual, causal; /* records of all replicas that are known here */
    uint64_t strong;           /* entries of the ledger */
    uint64_t since_ms;         /* where these three begin; 0: with the workspace */
    uint64_t synced_ms;        /* this replica's last successful sync; 0: none is known */
};

/* Returns a code of strata.h. */
int st_stats_get(strata *s, struct st_stats *out);

#endif
