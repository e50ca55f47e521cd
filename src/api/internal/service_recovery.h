/*
 * service_recovery.h - what is left to do after `cluster recover`: the keys in doubt, and the ledgers
 * of the machines that joined later. Functions return STRATA_OK, or a code with the error in the handle.
 */
#ifndef ST_SERVICE_RECOVERY_H
#define ST_SERVICE_RECOVERY_H

#include "strata.h"

/* --- service_recovery.c ----------------------------------------------------------------------- */

/* Whether this copy is in a cluster whose unknown keys are in doubt. Sends no request, and keeps the
 * handle's error. */
bool st_recovery_is_open(strata *s);
/* Whether the operation is in doubt only because the lost part of the ledger may have started it. */
bool st_recovery_is_unstarted(const strata_operation *o);
/* Settles such keys for a retry, and then does what strata_coordinator_clear() does. If one of them
 * is not such a key, nothing is changed. */
int st_recovery_clear(strata *s, const char *const *keys, size_t count, const char *person,
                      const char *evidence);

/* --- quarantined_ledger.c --------------------------------------------------------------------- */

/* An operation whose start or result is only in a ledger in quarantine. Lent for the visit. */
struct st_lost_operation {
    const char *key, *command; /* "": the command was not recorded */
    const char *state;         /* there: "committed", "in doubt" or "pruned" */
    uint64_t started_ms;
    bool started_twice; /* this copy's ledger has another start of the same run */
};

/* Whether an entry of strata_quarantine_each() is a whole ledger. */
bool st_quarantined_is_ledger(const strata *s, const char *name);
/* By key. The visitor must not call the handle. */
int st_quarantined_each(strata *s, const char *name,
                        int (*visit)(void *arg, const struct st_lost_operation *o), void *arg);

struct st_lost_counts {
    uint64_t recorded; /* these do not run again */
    uint64_t others;   /* this copy's ledger has another start or command under their keys */
};
/* Records their starts and results in this copy's ledger. A repeat is harmless. */
[[nodiscard]] int st_quarantined_restore(strata *s, const char *name, const char *person,
                                         bool dry_run, struct st_lost_counts *out);

/* --- api/quarantine.c ------------------------------------------------------------------------- */

/* Whether the replica has ever had its ledger on a Git remote. */
bool st_quarantine_may_have_replaced(const strata *s);
/* Whether a recovery has found this entry on such a remote. */
bool st_quarantined_is_replaced(const char *name);
/* Restores those entries. Notices tell of that, and of what stays in quarantine. */
void st_quarantine_restore_replaced(strata *s, const char *person);

#endif
