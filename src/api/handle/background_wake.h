/* background_wake.h - starting the process that tends a ledger on a Git remote, and leaving it notes.
 * With another engine, none of this has an effect. */
#ifndef ST_BACKGROUND_WAKE_H
#define ST_BACKGROUND_WAKE_H

#include "api/handle/handle.h"

/* A handle wakes it at most this often, so it must stay for longer. */
#define ST_BACKGROUND_WAKE_MS 1000

/* Starts the process unless it runs, or in the place of one that fails. No lock of a log may be held. */
void st_background_wake_for_holder(strata *s);
/* The same, but not in an ephemeral clone, where the process only renews what the clone holds. */
void st_background_wake(strata *s);
/* The same after a write, unless the handle is about to sync. */
void st_background_wake_for_record(strata *s);
/* The same for a strong operation, which needs it even after `uninit`, and in an ephemeral clone. */
void st_background_wake_for_ledger(strata *s);
/* Whether a wait cannot rely on it: the clone is ephemeral, or none runs although this handle has woken it. */
bool st_background_is_missing(strata *s);
/* The descriptor that holds its lock, or -1. */
int st_background_lock(strata *s);

/* Each note is a time on the boot clock. */
#define ST_NOTE_AWAITED "awaited" /* a command waits for news */
#define ST_NOTE_URGENT  "urgent"  /* other machines may wait for the records up to now */
#define ST_NOTE_SENT    "sent"    /* a push carried only records */
#define ST_NOTE_FAILING "failing" /* since then, the remote has not served the process */
void st_background_note(strata *s, const char *note);
/* False: there was no such note. */
[[nodiscard]] bool st_background_remove_note(strata *s, const char *note);
/* 0: never. */
uint64_t st_background_noted_ms(strata *s, const char *note);
/* The last call of st_lease_renew_later(), by any process. */
uint64_t st_background_renewal_asked_ms(strata *s, uint64_t token);

#endif
