/* retrying.h - when a worker repeats a call that has failed, and the signal that ends that. */
#ifndef ST_HOST_RETRYING_H
#define ST_HOST_RETRYING_H

#include "runner/host/host.h"

#include <signal.h>

/* How long a worker that has a task waits for a slow disk. After that, a person should look. */
#define HOST_PATIENCE_MS (10ull * 60 * 1000)

/* The signal that has asked the worker to end; 0: none. host_watch_signals() lets signals set it. */
extern volatile sig_atomic_t host_end_asked;
void host_watch_signals(void);

/* Whether to repeat a call that returned `code`. If so, pauses first. A slow disk or lock gets
 * `patience_ms` from `since_ms`, on ST_CLOCK_AWAKE. A full disk gets as long as it takes. */
bool host_try_again(struct host *h, int code, uint64_t since_ms, uint64_t patience_ms);
/* The same after a system call has failed: true only if errno says that the disk is full. */
bool host_wait_for_room(struct host *h);
/* Pauses once for a disk that is known to be full. False: the worker has to end. */
bool host_pause_for_room(struct host *h);
/* Git removes a file that it could not finish. Then only its words show that the disk was full. */
bool host_says_disk_full(const char *output);
/* From now on, a wait for room also ends when this descriptor can be read. */
void host_end_waits_with(int fd);
/* After a recovery, each task that needs a new key would fail. So workers pause, for this reason. */
#define HOST_RECOVERY_PAUSE                                                                        \
    "the cluster was recovered; an operator can end this pause in `strata pending`"
/* Whether that pause is in force. A worker with STRATA_URL does not learn of it. */
bool host_awaits_recovery(const struct host *h);

#endif
