/* service_local_reports.h - tells the cluster what only this machine can see. */
#ifndef ST_SERVICE_TENDING_H
#define ST_SERVICE_TENDING_H

#include "strata.h"

/* One call looks at so many claims. So an idle service costs little, however many are held. */
#define ST_TENDED_CLAIMS_MAX 64

/* Where the next call goes on among the claims. All zero: at the first one. */
struct st_tending {
    char place[STRATA_AGENT_SIZE_MAX + STRATA_NAME_SIZE_MAX + 3];
    size_t place_size;
    bool
        renews_all; /* set by the caller: also the leases that have more than half of their time left */
    /* What the last call has found on this machine. */
    bool has_commands; /* that run with a lease or as an operation */
    bool has_agents;   /* that are at work, and hold a lease */
    bool has_failed;   /* one of its requests has */
};

/* Call it about once a second, with a writable handle that has no agent. It may wait for the ledger.
 * What fails is left to the next call. */
void st_service_tend(strata *s, struct st_tending *progress);
/* The part about leases and operations. It sends a request only if it has something to report. */
void st_tend_holdings(strata *s, struct st_tending *progress);

#endif
