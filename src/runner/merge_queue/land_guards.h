/*
 * land_guards.h - work that touches guarded files lands only with a person's yes.
 *
 * The lander judges what the target would become, before any of it runs. So it does not matter by which
 * commits, renames or merges a file has changed. Parts of the work that the target has already count too.
 * The rules file is always guarded, and so is what api/commits/git_harm.h finds in the commits that would land.
 *
 * The *content* of such work is a hash over the path of each guarded file that it touches, with the mode and
 * the object before and after. A yes names that hash, so it holds for no other change.
 */
#ifndef ST_LANDING_LAND_GUARDS_H
#define ST_LANDING_LAND_GUARDS_H

#include "api/commits/change_record.h"
#include "runner/merge_queue/land_git.h"
#include "runner/merge_queue/land_steps.h"

struct lander;

/* Two commits, which are borrowed. `from` NULL: there is no change. */
struct land_range {
    const char *from, *to;
};

/* The change of work that the target has as the commit `landed`. */
struct land_range land_range_of_present(struct land_git *g, const strata_landing *task,
                                        const struct st_bases *bases, const char *landed);

/* Both need l->rules. The first changes nothing, and is also false if it cannot tell. */
bool land_guards_let_pass(struct lander *l, const strata_landing *task,
                          const struct st_bases *bases, struct land_range change);
/* False: *why is LAND_AGAIN if the task now waits for a person, or else LAND_TROUBLE or LAND_FAILED. */
bool land_guards_judge(struct lander *l, const strata_landing *task, const struct st_bases *bases,
                       struct land_range change, enum land_outcome *why);

#endif
