/*
 * land_later.h - work that has reached the target, and on which other tasks have built since.
 *
 * A task stays done if a later one changes its lines. The order in which the lander looks at the two must
 * not matter. So what other tasks have changed is neither a revert nor a conflict. These questions pass all
 * tasks, so they are asked only about work that would otherwise go back.
 *
 * A commit that only takes back the work, or one of its commits, is a revert whoever has made it.
 *
 * And a later task may have removed the work because it broke the target. So work that no lander has put
 * there must also pass the check without those changes.
 */
#ifndef ST_LANDING_LAND_LATER_H
#define ST_LANDING_LAND_LATER_H

#include "runner/merge_queue/land_merge.h"

/* As land_merge_confirm(), but without the changes that other tasks have made since `to`. If that
 * matters, it sets m->whole. */
enum land_merged land_confirm_beneath_tasks(struct land_git *g, struct land_merge *m,
                                            const char *from, const char *to);
/* The result of another task that was built on m->commit, and has brought it to the base. NULL: none. */
const char *land_find_carrier(struct land_git *g, const struct land_merge *m);

#endif
