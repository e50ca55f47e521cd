/*
 * lock_order.h - in which order machines get a lock whose ledger is on a Git remote.
 *
 * The ledger has no queue, so a free lock goes to the first push, and all other pushes are in vain. But the
 * machines that had the lock while this one last waited for it are probably waiting again. Until they have had it
 * once more, they are *ahead*, and this machine takes the lock only if it stays free. So the machines go round.
 *
 * A machine that takes the lock again and again may never notice a waiter. So that waiter sends a signal.
 *
 * That is only a courtesy: no rule of the ledger depends on it. With any other engine, these functions change nothing.
 */
#ifndef ST_LOCK_ORDER_H
#define ST_LOCK_ORDER_H

#include "api/coordination/ledger_access.h"

/* One request for a lock. Times are on the boot clock. */
struct st_lock_waiter {
    strata *s;
    uint64_t name; /* a checksum */
    uint64_t asked_ms, wait_ms;
    uint64_t last_asked_ms, last_granted_ms; /* of this machine's last wait; 0: none is recent */

    uint64_t token, changed_ms; /* the lease's token, and since when it is free */
    uint64_t holder;            /* the machine that was last seen with the lock */
    bool is_passed_over;        /* that has had it twice in a row */
    uint64_t heard_ns, poll_ms; /* the last fetch, and the time from it to the next one */
};

struct st_lock_waiter st_lock_waiter_begin(strata *s, const char *name, uint64_t wait_ms);
/* Takes each reading of the lease. Returns whether the lock is to be left to others for now. */
bool st_lock_waiter_defers(struct st_lock_waiter *w, const struct st_lease *lease);
/* Fetches, if that is due. */
int st_lock_waiter_await(struct st_lock_waiter *w);
void st_lock_waiter_granted(const struct st_lock_waiter *w);

#endif
