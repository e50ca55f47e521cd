/* land_cherry_picks.h - copies of a task's commits on the target, and commits that only resemble them. */
#ifndef ST_LANDING_LAND_PICKS_H
#define ST_LANDING_LAND_PICKS_H

#include "runner/merge_queue/land_merge.h"

/*
 * A person may have picked a commit of the task. If they or the task have changed its lines since, the work
 * as a whole conflicts with the pick, or leaves what the task has taken back. Then this applies the commits
 * one by one, and skips each that the base has built on. `tree` is the scratch tree.
 *
 * True: that has set m->tree and m->skips_picks. False: the merge of the whole work stands.
 */
[[nodiscard]] bool land_apply_around_picks(struct land_git *g, const char *tree,
                                           struct land_merge *m, bool has_conflict);
/* After a conflict: whether the base got all the commits as one, and has built on that. Then sets m->tree. */
bool land_skip_squashed(struct land_git *g, struct land_merge *m);
/* After a clean merge that changes the base: whether that had all the work once, under other ids. Then the
 * merge would add a moved file again, or bring reverted work back. */
bool land_was_copied(struct land_git *g, const struct land_merge *m);

#endif
