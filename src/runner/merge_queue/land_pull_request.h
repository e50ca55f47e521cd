/*
 * land_pull_request.h - landing through a pull request, under the rule `via`. land_steps.h orders the steps.
 *
 *   land_pull_request.c         carries them out, and keeps the record of the pull request
 *   land_pull_request_later.c   merges the work, also if a pull request has landed an earlier form of it
 *   land_branch.c          the task's branch on the remote, which is never pushed with force
 *   land_forge.c           calls the rule's command
 *   land_confirm.c         finds the change on the target, however the forge has merged it
 *
 * The name of the branch follows from the task and from how many it has used up. And the command opens
 * a pull request only for a branch that has none. So each step can be repeated, by any lander.
 */
#ifndef ST_LANDING_LAND_REQUEST_H
#define ST_LANDING_LAND_REQUEST_H

#include "api/internal/pull_requests.h"
#include "runner/merge_queue/land_merge.h"
#include "runner/merge_queue/land_steps.h"
#include "runner/merge_queue/land_target.h"

struct lander;

/* For one attempt. Set the first five members. The texts come from land_format(). */
struct land_request {
    struct lander *lander;
    const strata_landing *task;
    struct land_target *target;
    struct land_merge *merge;
    bool is_needed;

    struct st_landing_request record;
    struct land_hash
        head; /* of the branch on the remote, when it was last read; "": it is missing */
    struct land_hash own;  /* the result without what people have pushed */
    bool must_update;      /* the forge merges the branch only once that has the target's tip */
    bool keeps_branch;     /* the result was checked, but needs no push */
    bool has_others;       /* the branch has changes of people that the task's commit lacks */
    const char *complaint; /* after LAND_SAID_CHANGES: the forge's text, from land_quote() */
    struct land_hash hint; /* after LAND_SAID_MERGED: the forge's commit, if it has named one */
    bool head_has_landed; /* after the confirmation: the branch has nothing that the target lacks */
};

/* --- land_pull_request.c --------------------------------------------------------------------------- */

struct land_step_event land_request_obey(struct land_request *r, struct land_order order);
/* The branch's heads since the task's work last changed, with spaces between. NULL: the library has failed. */
const char *land_request_heads(struct land_request *r);
/* The task is about to be done. If that is not through its pull request, this gives the request up. */
void land_request_end(struct land_request *r);

/* --- land_pull_request_later.c --------------------------------------------------------------------- */

/* The target has got r->record.work as `landed`, but the task has handed in another commit since. */
void land_request_note_part(struct land_request *r, const char *landed);
/* land_merge() and land_branch_join(), for r->merge. */
enum land_merged land_request_merge(struct land_request *r);

/* --- land_branch.c ---------------------------------------------------------------------------- */

/* Sets r->head. */
bool land_branch_read(struct land_request *r);
/* Replaces the result of r->merge with one that also has the branch's head in its history. */
enum land_merged land_branch_join(struct land_request *r);
/* For a branch that has the task's work: whether the forge cannot merge it as it is. A question. */
bool land_branch_needs_update(struct land_request *r);
enum land_moved land_branch_push(struct land_request *r);
/* Unless it has moved since it was read. A failure only leaves it behind. */
void land_branch_remove(struct land_request *r);
/* The head that the forge keeps for the pull request, also after the branch is gone. "": none is known. */
struct land_hash land_branch_last_head(struct land_request *r);

/* --- land_forge.c ----------------------------------------------------------------------------- */

struct land_forge_answer {
    enum land_answer said; /* LAND_SAID_WAITING and the like, or LAND_HINDERED */
    enum land_outcome hindrance;
    const char *address, *commit;
    struct st_str text;
    bool is_behind;
    const char *notice; /* see ST_REQUEST_NOTICE; "": none */
};

/* If the forge takes no questions now, the hindrance is LAND_REQUESTED, and lander->later_ms is set. */
struct land_forge_answer land_forge_ask(struct land_request *r);

/* --- land_confirm.c --------------------------------------------------------------------------- */

/* 1: the target has got the change of the pull request, in the commits from *from to *to. 0: it has not.
 * -1: Git has failed. */
int land_confirm_request(struct land_request *r, struct land_hash *from, struct land_hash *to);

#endif
