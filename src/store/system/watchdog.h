/*
 * watchdog.h - the guardian of a command that must not outlive a term: it ends it also when the
 * wrapper cannot, as it was killed, is stopped, or waits for a disk.
 *
 * It is a process in a session of its own, so that what is sent to the wrapper, or to its group,
 * does not reach it. Before the term ends, or when the wrapper has died, it asks the command's
 * process group to end, and then ends it. Descendants that left the group are beyond its reach: they
 * see a token that is no longer current.
 *
 * All times are milliseconds on ST_CLOCK_BOOT, which counts suspend.
 */
#ifndef ST_WATCHDOG_H
#define ST_WATCHDOG_H

#include <stdbool.h>
#include <stdint.h>
#include <sys/types.h>

/* Between asking a command to end and killing it. Milliseconds: enough to remove a temporary file. */
#define ST_COMMAND_GRACE_MS 5000

struct st_watchdog {
    uint64_t until_ms; /* in: when it asks the group to end */
    uint64_t grace_ms; /* in: how much later it kills the group */
    pid_t pid;         /* of the guardian */
    int fd;            /* to it; its end tells that the wrapper has died */
};

/* False with errno. */
bool st_watchdog_start(struct st_watchdog *g, pid_t group);
void st_watchdog_extend(struct st_watchdog *g, uint64_t until_ms);
/* The command has ended. */
void st_watchdog_end(struct st_watchdog *g);

#endif
