/*
 * sigbus.h - the last resort against SIGBUS.
 *
 * The library asks for room before it stores into a mapped file, but the disk can fill up between the two. The
 * program then waits for room, and at last ends with an error. To other processes that is a process that was
 * stopped, then killed: the state survives both at any point.
 */
#ifndef ST_SIGBUS_H
#define ST_SIGBUS_H

#include "cli/cli.h"

/* The process may hold a lock, so this is well below the 10 s that others wait for one. Seconds. */
#define BUS_WAIT_S 3

/* Borrows `c` until the process ends. `records`: the command may record something. `wraps`: its exit status is
 * that of a command that it runs. */
void bus_catch(struct cli *c, bool records, bool wraps);

#endif
