/*
 * land_run_branch.h - landing on a night's branch, under the rule --from; see api/commits/git_run_branch.h.
 *
 * Before a run, and before `land` works the queue, the source is merged into the branch (land_run_branch_start.c).
 * That takes the turn, the check and the push of any landing, but needs no record: after a kill, either the
 * branch has the source, or the next start merges it.
 *
 * If the merge conflicts or fails the check, it becomes a *merge task*. Its tree of `run` has the merge begun
 * (runner/worktrees/task_worktree_source.c). Whatever the method, it lands as it is, so the branch gets the source as an
 * ancestor.
 */
#ifndef ST_LANDING_LAND_NIGHT_H
#define ST_LANDING_LAND_NIGHT_H

#include "api/commits/git_run_branch.h"
#include "runner/merge_queue/lander.h"

/* These need l->rules. Without the rule --from, they add nothing to landing. */

/* As land_target_read(), but creates a night's branch that is missing. */
bool land_night_read(struct lander *l, const char *name, struct land_target *out);
/* Notes where the branch is now. A failure only leaves an older note. */
void land_night_keep(struct lander *l);
/* Takes the source's own changes out of the change of a merge task. It leaves change->to in the scratch
 * tree. False: Git has failed. */
bool land_night_own_change(struct lander *l, struct land_range *change);

/* Creates the branch if it is missing, and fetches it and its source. */
bool land_night_ensure(struct lander *l, struct st_git_night *night);
/* Merges the source into what the scratch tree shows, and sets the results of `m`. */
enum land_merged land_night_merge_source(struct land_git *g, const struct land_scratch *scratch,
                                         struct land_merge *m, const char *source);
/* land_merge() for a merge task. */
enum land_merged land_night_merge_task(struct land_git *g, const struct land_scratch *scratch,
                                       struct land_merge *m);

/* --- land_run_branch_start.c ----------------------------------------------------------------------- */

/* Brings each night's branch up to date. If Git or the check cannot run, it only warns. Returns the code of
 * l->error if a call of the library has failed. */
int land_nights_start(struct lander *l, json_t *nights);

#endif
