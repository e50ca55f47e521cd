/*
 * shared_tasks.h - lets a command decide on the tasks of all clones, if the ledger is on a Git remote. With another
 * ledger, these do nothing. If the remote cannot be reached, they warn, and the command goes on with what is here.
 */
#ifndef ST_CLI_SHARED_TASKS_H
#define ST_CLI_SHARED_TASKS_H

#include "frontends/cli/common/cli.h"

/* Before a command decides what to write. */
void shared_tasks_fetch(struct cli *c);
/* For a command that only reads: gives up after a few seconds. */
void shared_tasks_fetch_briefly(struct cli *c);
/* After it has written. */
void shared_tasks_push(struct cli *c);

/* A model words its tasks anew each time, so those of two clones would not count as the same. Between these two calls,
 * no other clone writes a proposal or an undo. The first also fetches, and returns an exit status. *token 0: it has no
 * lock. The second also pushes. */
int shared_tasks_lock(struct cli *c, uint64_t *token);
void shared_tasks_unlock(struct cli *c, uint64_t token);

#endif
