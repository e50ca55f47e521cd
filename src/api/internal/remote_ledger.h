/* remote_ledger.h - the ledger on a Git remote, for Strata's own programs. Unless it moves the ledger, a
 * function also accepts a workspace with another engine, and NULL for a server's. */
#ifndef ST_REMOTE_LEDGER_H
#define ST_REMOTE_LEDGER_H

#include "strata.h"

/* Lends the name of the remote that has the ledger, or NULL. Keeps the handle's error. */
const char *st_remote_ledger_name(strata *s);
/* Fetches new entries and records. A handle that calls it in a loop asks only every few seconds. */
int st_remote_ledger_refresh(strata *s);
/* Has the background process fetch for the next seconds. Never waits. */
void st_remote_ledger_keep_current(strata *s);
bool st_remote_ledger_is_stopped(strata *s);
/* When this machine last had all entries, on the wall clock. 0: not since the boot. */
uint64_t st_remote_ledger_fetched_ms(strata *s);

/* The default duration of a lease that lasts `usual_ms` on the other engines. */
uint64_t st_lease_default_ms(strata *s, uint64_t usual_ms);
/* When to renew a lease next, on the boot clock. */
uint64_t st_lease_renewal_ms(strata *s, uint64_t term_ms, uint64_t renewed_ms);

/* Syncs, which asks for consent, and moves the ledger to that remote. With a `reason`, it is a recovery. */
int st_remote_ledger_move_in(strata *s, strata_sync_options sync, const char *person,
                             const char *reason);
/* Makes this replica the coordinator. It refuses while an operation runs on another machine. */
int st_remote_ledger_move_out(strata *s, const char *person);
/* For a new replica: joining such a workspace is the consent to push there. */
int st_remote_ledger_consent(strata *s);

/* The hidden command that calls st_background_run(), and its program. The default is on the PATH. */
#define ST_BACKGROUND_COMMAND "ledger-background"
void st_background_set_program(bool (*find)(char *path));
/* Returns when nothing is left to do, or at once if another process does it. The handle has no agent. */
void st_background_run(strata *s);

#endif
