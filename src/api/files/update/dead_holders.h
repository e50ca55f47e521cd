/*
 * dead_holders.h - the holders of locks that have died with shared files.
 *
 * Such a holder may have changed any file that its lock depends on, and no release has carried that. Only its machine can tell. So that
 * machine records its edits, and then sets the attribute "recorded-<fencing token>" of ST_REPLICAS_ENTITY.
 * A replica's records arrive in order, so whoever has that attribute has the edits.
 */
#ifndef ST_DEAD_HOLDERS_H
#define ST_DEAD_HOLDERS_H

#include "api/files/list/worktree.h"

/* Whether the machine of that holder has said so. Not within a read. */
bool st_dead_holder_is_settled(strata *s, uint64_t token);

#endif
