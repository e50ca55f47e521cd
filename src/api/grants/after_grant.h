/* after_grant.h - the next holder's part of grants.c. */
#ifndef ST_AFTER_GRANT_H
#define ST_AFTER_GRANT_H

#include "api/grants/grant_step.h"

/* Whether the record is missing here, and its replica may still send it. Not within a read. */
bool st_record_is_awaited(strata *s, struct st_dot record);
/* Waits for the records that releases have named, and writes the files. `lease_ms` is the duration of the grant;
 * 0: it has none. */
void st_grant_bring_files(struct st_grant_step *step, uint64_t lease_ms);
/* After that, if the grant stands: warns of what is missing. */
void st_grant_warn_of_files(struct st_grant_step *step);

#endif
