/* lander.h - what the files of this folder share. landing.h explains them. */
#ifndef ST_LANDING_LANDER_H
#define ST_LANDING_LANDER_H

#include "host/child.h"
#include "host/host.h"
#include "landing/land_merge.h"
#include "landing/land_queue.h"
#include "landing/land_target.h"
#include "landing/landing.h"
#include "trees/tree_prepare.h"

/* The right to land on one target: its lock in the ledger, and the guard of its scratch tree. */
struct land_turn {
    char *target; /* NULL: the lander has no turn */
    uint64_t token, renewed_ms;
    struct child_term term;
    struct land_scratch scratch;
};

struct lander {
    struct host *host;
    bool follows, serves_run; /* these three come from the options */
    const char *run_setup;
    const struct landing_options *options;
    struct task_trees trees;
    struct tree_rules rules; /* of the current task */
    bool has_warned;
    struct land_git git; /* after LAND_RED to LAND_REFUSED, git.trouble says why */
    uint64_t run;
    int run_fd;
    struct land_turn turn;
    strata_error error; /* after LAND_FAILED */
    struct land_queue queue;
    size_t event_count, done_count, returned_count;
};

/* --- land_loop.c ------------------------------------------------------------------------------ */

/* Works the queue. Returns the code of l->error if a call of the library has failed for good. */
int land_loop_run(struct lander *l, struct landing_summary *summary);

/* --- land_turn.c ------------------------------------------------------------------------------ */

/* Keeps the turn if it is for this target. False: *why is LAND_BUSY, LAND_TROUBLE or LAND_FAILED. */
bool land_turn_take(struct lander *l, const char *target, enum land_outcome *why);
/* Renews the lock if that is due. The argument is the lander. */
void land_turn_keep(void *lander);
/* Asks the ledger whether the lock is still ours. */
bool land_turn_confirm(struct lander *l);
void land_turn_end(struct lander *l);
/* Keeps the error of the last call of the library, and returns LAND_FAILED. */
enum land_outcome land_failed(struct lander *l);

/* --- land_attempt.c --------------------------------------------------------------------------- */

/* Needs l->rules. Sets *target to what it has read of the target. */
enum land_outcome land_attempt(struct lander *l, const strata_landing *task,
                               struct land_sighting *target);
struct land_sighting land_sighting_of(const struct lander *l, const struct land_target *target);

/* --- land_check.c ----------------------------------------------------------------------------- */

/* The texts come from land_format(). */
struct land_checked {
    enum land_verdict verdict;
    const char *how;  /* "ended with status 2" */
    const char *tail; /* the last lines of its output */
};

struct land_command {
    const char *name; /* "check" or "set-up" */
    const char *script, *dir;
    const char *subject; /* says in the output what is checked */
    const struct tree_environment *environment;
};

/* Runs the check or its set-up, within the check's time limit. */
struct land_checked land_command_run(struct lander *l, const strata_landing *task,
                                     const struct land_command *command);
/* Puts the end of a failed check behind the task's output again, after that of another check. */
void land_check_recall(struct lander *l, const strata_landing *task,
                       const struct land_checked *run);

/* --- land_prepare.c --------------------------------------------------------------------------- */

/* Prepares the scratch tree, which shows `commit`, and runs the check there. */
struct land_checked land_check_scratch(struct lander *l, const strata_landing *task,
                                       const char *commit, const char *subject, bool is_target);
/* Runs the check in the directory where the task was handed in, as that is. */
struct land_checked land_check_in_place(struct lander *l, const strata_landing *task);

/* --- lander.c --------------------------------------------------------------------------------- */

/* Tells the first line of the event's explanation, and sets its other texts. `task` may be NULL. */
void land_report(struct lander *l, const strata_landing *task, struct landing_event event);

/* --- land_advice.c ---------------------------------------------------------------------------- */

/* What the agent of a task reads when it comes back; see land_format(). */
const char *land_conflict_text(struct lander *l, const strata_landing *task,
                               const struct land_target *target, const struct land_merge *merge);
/* `target` is NULL if the task is only checked. */
const char *land_failure_text(struct lander *l, const strata_landing *task,
                              const struct land_target *target, const struct land_merge *merge,
                              const struct land_checked *run);

#endif
