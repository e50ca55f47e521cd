/* giving_up.h - for a program that is asked to end between strata_op_begin() and the start of its command.
 * The attempt is that of the handle's current or last strata_op_begin(), if it has no lease. */
#ifndef ST_GIVING_UP_H
#define ST_GIVING_UP_H

#include "strata.h"

/* After a signal, the time to get the answer and to free the key or lock. Docker kills after 10 s. Seconds. */
#define ST_GIVE_UP_GRACE_S 8

/* Notes durably that the attempt never starts its command. The caller must keep that promise. A signal
 * handler may call it. False: no attempt may have a key, or the note could not be written. */
bool st_attempt_give_up(strata *s);
/* The same, and frees the key now if the ledger answers. `executor` is that of the grant, or -1. */
void st_attempt_return_key(strata *s, int executor);
/* From now on, neither function applies to the attempt. `s` may be NULL. */
void st_attempt_will_start(strata *s);

/* Whether this process's last request for a lock is under way, or was granted. A signal handler may call it. */
bool st_lock_may_be_granted(void);

#endif
