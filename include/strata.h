/*
 * strata.h - the C API of Strata: coordination for fleets of agents that share a workspace.
 *
 * Most programs need only these calls. Each is described in its header, in strata/.
 *
 *   base.h        strata_open()          open the workspace that `strata init` has created
 *                 strata_last_error()    get the message and the hint of a call that failed
 *                 strata_close()         close the handle
 *   facts.h       strata_write()         write facts; with `expect`, a compare-and-set
 *                 strata_fact_get()      read one attribute of an entity
 *   tasks.h       strata_task_add()      add a task
 *                 strata_task_next()     claim the best ready task, or wait for one
 *                 strata_task_finish()   end it as done or failed, or ask for a retry
 *   locks.h       strata_lock_acquire()  take a lock, with a TTL and a fencing token
 *                 strata_lock_release()  release it
 *   operations.h  strata_op_begin()      ask whether the effect with this idempotency key is to run
 *                 strata_op_report()     record its result
 *
 * examples/hello.c is a whole program. Build it with `pkg-config --cflags --libs strata`.
 *
 * One handle (strata *) is one open workspace; any number of processes may have the same one
 * open. No daemon is needed.
 *
 * Threads and fork()
 *   - A handle belongs to the process that opened it, and to one thread at a time. Threads may take
 *     turns; a turn includes reading the error and whatever was lent.
 *   - A call from a child of fork(), or during another thread's call, does nothing. It returns
 *     STRATA_USAGE, or false or NULL, and strata_last_error() tells that thread why.
 *   - In a child that does not exec, close the inherited handle and open a new one. That does not
 *     affect the parent. If you leave it open, the locks of a parent that is killed may stay taken.
 *   - A child that was forked in a callback must exec or _exit, and not return from it.
 *
 * Conventions
 *   - Functions return STRATA_OK (0) or a negative code; strata_last_error() then has a message
 *     and a hint. If a write fails with anything but STRATA_OUTCOME_UNKNOWN, nothing was recorded.
 *   - Texts are UTF-8 with a size in bytes beside them where they may be long; STRATA_NUL as
 *     size means "up to the NUL byte". Names (entities, attributes, counters): 1 to 255 bytes,
 *     no control characters, no space at either end. Agents: 1 to 64 of [A-Za-z0-9._-].
 *     Values: up to 65,536 bytes. strata_limits.h names the limits.
 *   - What a function gives out by pointer is *lent*: valid until the next call on the handle,
 *     in a visitor until it returns. A visitor must not call the handle; it returns 0 to go on
 *     and anything else to stop (a negative code becomes the function's result).
 *   - Times are milliseconds since 1970-01-01 UTC. "ms" in a name says so.
 *   - Structures that the caller fills start with `size`: set it to sizeof of the structure.
 */
#ifndef STRATA_H
#define STRATA_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "strata_limits.h"

#ifdef __cplusplus
extern "C" {
#endif

/* Each part may use those before it. */
/* clang-format off */
#include "strata/base.h"
#include "strata/facts.h"
#include "strata/agents.h"
#include "strata/workspace.h"
#include "strata/task_fields.h"
#include "strata/tasks.h"
#include "strata/plans.h"
#include "strata/pauses.h"
#include "strata/recurring.h"
#include "strata/landing.h"
#include "strata/import.h"
#include "strata/files.h"
#include "strata/operations.h"
#include "strata/once_tools.h"
#include "strata/locks.h"
#include "strata/budgets.h"
#include "strata/overview.h"
#include "strata/redact.h"
#include "strata/archive.h"
#include "strata/backup.h"
#include "strata/audit.h"
/* clang-format on */

#ifdef __cplusplus
}
#endif
#endif
