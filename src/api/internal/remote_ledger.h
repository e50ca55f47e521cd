/* remote_ledger.h - the ledger on a Git remote, for Strata's own programs. Unless it moves the ledger, a
 * function also accepts a workspace with another engine, and NULL for a server's. */
#ifndef ST_REMOTE_LEDGER_H
#define ST_REMOTE_LEDGER_H

#include "strata.h"

/* The traits of engine.h. These keep the handle's error. */
bool st_lib_is_slow(strata *s);
bool st_lib_carries_records(strata *s);
bool st_lib_has_service(strata *s);

/* Lends the name of the remote that has the ledger, or NULL. It is for messages and for calls of Git;
 * to choose a behaviour, use a trait. Keeps the handle's error. */
const char *st_remote_ledger_name(strata *s);
/* Whether that workspace has such a ledger. It is not opened. Both paths may be NULL. */
bool st_remote_ledger_is_at(const char *dir, const char *state_dir);
/* Fetches new entries and records. A handle that calls it in a loop asks only every few seconds. */
int st_remote_ledger_refresh(strata *s);
/* Has the background process fetch for the next seconds. Never waits. */
void st_remote_ledger_keep_current(strata *s);

enum st_awaited {
    /* Only the remote can end the wait. So the caller fetches, even if that takes long. */
    ST_AWAITS_ENTRY,
    /* This machine can end it too. So the caller fetches only if no background process does. */
    ST_AWAITS_RECORD,
};
/* Every loop that waits for other agents calls this between two looks, at least every three seconds. Then
 * the machine fetches every few seconds. Returns the error of a fetch. Not within a read. */
int st_remote_ledger_await(strata *s, enum st_awaited what);
/* Whether this machine has not reached the remote for as long as makes it count as gone. */
bool st_remote_ledger_is_lost(strata *s);

/* For a new handle whose `wait_ms` is the time for a task, lock or key. That still limits the requests to a remote
 * or a cluster, but no longer shortens the waits for local locks and for the disk. */
void st_lib_wait_is_for_work(strata *s);
/* For a caller that its client stops: requests go on after lost races until then, and never longer. The
 * time is on ST_CLOCK_AWAKE; 0: none. */
void st_remote_ledger_set_deadline(strata *s, uint64_t deadline_ms);
/* `tell` is called once if a release finds the remote away, and keeps trying. */
void st_release_on_retries(strata *s, void (*tell)(void *arg), void *arg);
bool st_remote_ledger_is_stopped(strata *s);
/* When this machine last had all entries, on the wall clock. 0: not since the boot. */
uint64_t st_remote_ledger_fetched_ms(strata *s);
/* Returns when the remote has all records of this replica. */
[[nodiscard]] int st_remote_ledger_send(strata *s);

/* Whether the ledger has ended or reopened a task, and the record of that has yet to arrive. */
bool st_task_outcome_is_awaited(strata *s);
/* The machine that has handed a task in. With another engine, it counts as this one. */
enum st_sender { ST_SENDER_HERE, ST_SENDER_PRESENT, ST_SENDER_GONE };
enum st_sender st_task_sender(strata *s, const char *id);
/* Whether another machine has handed it in within the last seconds. */
bool st_task_has_just_arrived(strata *s, const char *id);

/* Agents on different machines may have one name, and only its own machine knows whether one has ended.
 * In the `kinds` of strata_holding_each(), this leaves out what other state directories have got. */
#define ST_HOLDS_ONLY_HERE 0x10000u
/* Whether an agent's name means the agent of that name on this machine. In a cluster, it means all. */
bool st_names_are_local(strata *s);
/* For a task that the handle has just read: whether that agent of this machine has claimed it. */
bool st_task_is_claimed_by(const strata *s, const strata_task *t, const char *agent);
/* For such a task: the name of the other machine that has claimed it, or "". Lent like the task. */
const char *st_task_other_machine(strata *s, const strata_task *t);
/* For an operation that the handle has just read: whether another machine has begun it. */
bool st_operation_is_elsewhere(strata *s, const char *key);

/* The default duration of a lease that lasts `usual_ms` on the other engines. */
uint64_t st_lease_default_ms(strata *s, uint64_t usual_ms);
/* When to renew a lease next, on the boot clock. */
uint64_t st_lease_renewal_ms(strata *s, uint64_t term_ms, uint64_t renewed_ms);
/* Has the background process renew a lease once, in its next round. Never waits. False: the ledger is
 * on no remote, so the caller renews it. Call st_lease_forget() when the lease has ended. */
bool st_lease_renew_later(strata *s, uint64_t token);
void st_lease_forget(strata *s, uint64_t token);

/* Syncs, which asks for consent, and moves the ledger to that remote. With a `reason`, it is a recovery.
 * `is_same_repository` only confirms that the remote is the ledger's home. */
[[nodiscard]] int st_remote_ledger_move_in(strata *s, strata_sync_options sync, const char *person,
                                           const char *reason, bool is_same_repository);
/* The first move of a workspace, with the consent to that remote. It publishes no record, so a workspace whose
 * ledger the remote refuses leaves nothing there. */
int st_remote_ledger_begin(strata *s, strata_sync_options sync, const char *person);
/* Whether the records may go to the present URL of that remote, and with them a ledger that is in no cluster. */
bool st_remote_has_consent(strata *s, const char *remote);
/* Makes this replica the coordinator. It refuses while an operation runs on another machine. */
[[nodiscard]] int st_remote_ledger_move_out(strata *s, const char *person);
/* For a new replica: joining such a workspace is the consent to push there. */
int st_remote_ledger_consent(strata *s);

/* For `uninit`: from now on, only a sync or a strong operation uses the remote. Ends the background process. */
[[nodiscard]] int st_remote_ledger_leave(strata *s);
bool st_remote_ledger_is_left(const strata *s);
/* For `init`. Returns whether the replica had left. */
bool st_remote_ledger_return(const char *state_dir);

/* The hidden command that calls st_background_run(), and its program. The default is on the PATH. */
#define ST_BACKGROUND_COMMAND "ledger-background"
void st_background_set_program(bool (*find)(char *path));
/* If that process runs, makes it end, and starts one of this program. */
void st_background_replace(strata *s);
/* For a command that syncs: its writes do not start that process, since the sync sends them. */
void st_background_leave_to_sync(strata *s);
/* Ends that. If the sync has left such writes unsent, it starts the process. */
void st_background_resume(strata *s);
/* Returns when nothing is left to do, or at once if another process does it. The handle has no agent. */
void st_background_run(strata *s);

#endif
