/* service_tending.h - tells the cluster what only this machine can see. */
#ifndef ST_SERVICE_TENDING_H
#define ST_SERVICE_TENDING_H

#include "strata.h"

/* Call it about once a second, with a writable handle that has no agent. It may wait for the ledger.
 * What fails is left to the next call. */
void st_service_tend(strata *s);

#endif
