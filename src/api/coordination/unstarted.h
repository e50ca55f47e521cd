/*
 * unstarted.h - frees the key of an attempt that gave up before it started its command.
 *
 * The ledger records a start before the command runs. If the answer is lost, or a signal comes first, only
 * the executor knows that nothing ran. It leaves a note under the number of its run, which no other attempt
 * has. A missing note proves nothing: after `kill -9`, the operation is in doubt.
 *
 * Whoever finds the note ends that grant, and settles it for a retry. Every release knows these commands.
 */
#ifndef ST_UNSTARTED_H
#define ST_UNSTARTED_H

#include "api/coordination/ledger_access.h"

/* If the last grant of the operation has not started its command: whether no other attempt may have. Pure. */
bool st_unstarted_may_free(const struct st_head *h, const struct st_operation *o);

/* Frees the key of a grant that no caller has got. False: it stays, as an earlier run may be in doubt. */
[[nodiscard]] bool st_unstarted_free(strata *s, uint64_t token);

enum st_unstarted_outcome { ST_UNSTARTED_NONE, ST_UNSTARTED_SENT, ST_UNSTARTED_LEFT };
/* Acts on all notes, and removes them. Keeps the handle's error. Needs an open ledger. */
enum st_unstarted_outcome st_unstarted_send(strata *s);

#endif
