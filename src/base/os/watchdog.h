/*
 * watchdog.h - ends a command that must not outlive its term, even if the wrapper was killed, is
 * stopped, or waits for a disk.
 *
 * The watchdog is a process in its own session, so signals to the wrapper or its group do not reach
 * it. Before the term ends, or when the wrapper has died, it asks the command's process group to
 * end, and then kills it. Without a mark, descendants that left the group are beyond its reach:
 * they see a token that is no longer current.
 *
 * All times are milliseconds on ST_CLOCK_BOOT, which counts suspend.
 */
#ifndef ST_WATCHDOG_H
#define ST_WATCHDOG_H

#include "base/os/descendants.h"

/* Between asking a command to end and killing it. Milliseconds: enough to remove a temporary
 * file. */
#define ST_COMMAND_GRACE_MS 5000

struct st_watchdog {
    uint64_t until_ms;                  /* in: when it asks the group to end */
    uint64_t grace_ms;                  /* in: how much later it kills the group */
    uint64_t mark;                      /* in: of the command; see process_mark.h; 0: none */
    struct st_descendants *descendants; /* in: these stand for the group; may be NULL */
    pid_t pid;                          /* of the watchdog */
    int fd;                             /* to the watchdog; it closes if the wrapper dies */
};

/* False with errno. */
bool st_watchdog_start(struct st_watchdog *g, pid_t group);
void st_watchdog_extend(struct st_watchdog *g, uint64_t until_ms);
/* The command has ended. */
void st_watchdog_end(struct st_watchdog *g);

#endif
