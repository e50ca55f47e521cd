/* holdings.h - releasing an agent's reservations and locks as a part of another entry. */
#ifndef ST_HOLDINGS_H
#define ST_HOLDINGS_H

#include "lib/ledger/ledger_access.h"

/* Within a read: adds the commands of strata_holdings_release() to the request, until it has
 * count_max commands. Their names are kept in the arena. */
enum st_code st_request_releases(strata *s, struct st_request *request, const char *agent,
                                 unsigned kinds, size_t count_max);

#endif
