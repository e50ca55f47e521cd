/* after_grant.h - the next holder's part of grants.c. */
#ifndef ST_AFTER_GRANT_H
#define ST_AFTER_GRANT_H

#include "api/grants/grant_step.h"

/* Waits for the records that releases have named, and writes the files. Warns of what is missing. `lease_ms` is
 * the duration of the grant; 0: it has none. */
void st_grant_bring_files(struct st_grant_step *step, uint64_t lease_ms);

#endif
