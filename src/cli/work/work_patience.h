/* work_patience.h - when a worker repeats a call that has failed, and the signal that ends that. */
#ifndef ST_CLI_WORK_PATIENCE_H
#define ST_CLI_WORK_PATIENCE_H

#include "cli/base/cli.h"

#include <signal.h>

/* How long a worker that has a task waits for a slow disk. After that, a person should look. */
#define WORK_PATIENCE_MS (10ull * 60 * 1000)

/* The signal that has asked the worker to end; 0: none. work_watch_signals() lets signals set it. */
extern volatile sig_atomic_t work_end_asked;
void work_watch_signals(void);

/* Whether to repeat a call that returned `code`. If so, pauses first. A slow disk or lock gets
 * `patience_ms` from `since_ms`, on ST_CLOCK_AWAKE. A full disk gets as long as it takes. */
bool work_try_again(struct cli *c, int code, uint64_t since_ms, uint64_t patience_ms);
/* The same after a system call has failed: true only if errno says that the disk is full. */
bool work_wait_for_room(struct cli *c);
/* After a recovery, each task that needs a new key would fail. So workers pause, for this reason. */
#define WORK_RECOVERY_PAUSE                                                                        \
    "the cluster was recovered; a person ends this pause in `strata pending`"
/* Whether that pause is in force. A worker with STRATA_URL does not learn of it. */
bool work_is_paused(const struct cli *c);
/* cli_open(), but waits while a full disk allows only reads. */
int work_open(struct cli *c);

#endif
