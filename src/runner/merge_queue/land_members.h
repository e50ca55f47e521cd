/*
 * land_members.h - moves the branches of several repositories to a result of the composed one, all or none.
 *
 * No two repositories change at the same instant. So all are inspected first, and a journal is flushed before the
 * first one moves. Whoever finds that journal finishes the move. See api/commits/composed.h.
 */
#ifndef ST_LAND_MEMBERS_H
#define ST_LAND_MEMBERS_H

#include "runner/merge_queue/land_target.h"

/* In place of land_target_move(). */
enum land_moved land_members_move(struct host *h, struct land_git *g,
                                  const struct land_scratch *scratch,
                                  const struct land_target *target, const char *task,
                                  const char *result);
/* LAND_MOVED: no move is unfinished any more. The caller has the guard of `scratch`. */
enum land_moved land_members_finish(struct host *h, struct land_git *g,
                                    const struct land_scratch *scratch);

#endif
