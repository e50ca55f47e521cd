/*
 * dead_jobs.h - records that what dead ephemeral clones held has ended.
 *
 * A fresh clone tells that from the times of their entries. An archive drops those, and the wait would begin anew.
 */
#ifndef ST_DEAD_JOBS_H
#define ST_DEAD_JOBS_H

#include "api/handle/handle.h"

/* Lets their leases lapse, and puts their operations in doubt. The ledger is open. Resets the arena. */
[[nodiscard]] int st_dead_jobs_record(strata *s);

#endif
