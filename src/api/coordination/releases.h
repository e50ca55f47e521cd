/*
 * releases.h - how long a release keeps trying on a Git remote.
 *
 * Others wait for a release, and its holder has finished. So it never pauses for other machines, and outlasts lost
 * races whatever the handle's wait is. A lock, and the key of a command that has run here, also outlast an outage.
 * The end of a task does not, because it is saved and sent later.
 */
#ifndef ST_RELEASES_H
#define ST_RELEASES_H

#include "api/coordination/ledger_access.h"

/* The first command that ends a lock, a claim, a reservation or the run of a key; NULL. */
const struct st_command *st_release_among(const struct st_command *commands, size_t count);
/* Until st_releasing_end(), all requests of the handle count as part of this release. Not within a read. */
void st_releasing_begin(strata *s, const struct st_command *release);
void st_releasing_end(strata *s);

#endif
