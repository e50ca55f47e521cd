/* lander.h - what the files of this folder share. landing.h explains them. */
#ifndef ST_LANDING_LANDER_H
#define ST_LANDING_LANDER_H

#include "runner/host/child.h"
#include "runner/host/host.h"
#include "runner/merge_queue/land_guards.h"
#include "runner/merge_queue/land_merge.h"
#include "runner/merge_queue/land_precedence.h"
#include "runner/merge_queue/land_pull_request.h"
#include "runner/merge_queue/land_queue.h"
#include "runner/merge_queue/land_retries.h"
#include "runner/merge_queue/land_speculative_jobs.h"
#include "runner/merge_queue/land_target.h"
#include "runner/merge_queue/landing.h"
#include "runner/worktrees/worktree_setup.h"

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
    struct land_ahead *ahead; /* NULL: it has checked nothing ahead in this turn */
    strata_error error;       /* after LAND_FAILED */
    struct land_queue queue;
    struct land_precedence precedence;
    struct json_t *guarded; /* its keys are the tasks that waited for a person at the last look */
    uint64_t busy_until_ms; /* it asks a Git remote for no turn before this; ST_CLOCK_AWAKE */
    uint64_t later_ms;      /* after LAND_REQUESTED: the forge takes no questions for that long */
    size_t event_count, done_count, returned_count;
    size_t lost_count; /* of those returned, the ones that have only lost a race */
};

/* --- land_loop.c ------------------------------------------------------------------------------ */

/* Works the queue. Returns the code of l->error if a call of the library has failed for good. */
int land_loop_run(struct lander *l, struct landing_summary *summary);

/* --- land_lock.c ------------------------------------------------------------------------------ */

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
/* The merge of the task with the tip of this target, which is borrowed. Needs l->rules. */
struct land_merge land_merge_of(struct lander *l, const strata_landing *task,
                                const struct land_target *target);

/* --- land_check.c ----------------------------------------------------------------------------- */

/* The texts come from land_format(). */
struct land_checked {
    enum land_verdict verdict;
    const char *how;  /* "ended with status 2" */
    const char *tail; /* the first and last lines of its output */
    enum land_upset upset;
};

/* For a wait on behalf of a task. Set the first two members. */
struct land_watch {
    struct lander *lander;
    const strata_landing *task;
    uint64_t looked_ms;
};

/* Call it often: it keeps the turn. False: the lander has to end, has lost its turn, or the task has left. */
bool land_goes_on(struct land_watch *watch);

struct land_command {
    const char *name; /* "check" or "set-up" */
    const char *script, *dir;
    const char *subject; /* says in the output what is checked */
    const struct tree_environment *environment;
    bool is_setup; /* its daemons may serve later checks, so they stay */
};

/* Runs the check or its set-up, within the check's time limit. */
struct land_checked land_command_run(struct lander *l, const strata_landing *task,
                                     const struct land_command *command);
/* Puts the end of a failed check behind the task's output again, after that of another check. */
void land_check_recall(struct lander *l, const strata_landing *task,
                       const struct land_checked *run);

/* --- land_prepare.c --------------------------------------------------------------------------- */

struct land_subject {
    const char *commit, *tree; /* "": the task's directory is checked, as that is */
    const char *name;
    bool is_shown; /* the scratch tree has its files already */
    bool is_target;
    bool afresh; /* even if the tree has passed before */
};

/* The worktree of the checks, and the two steps before each. With these, a trial leaves its build there. Of the
 * lander, they need only host, trees, rules, git and turn.scratch. */
const char *land_check_tree(struct lander *l);
bool land_check_tree_show(struct lander *l, const struct tree_preparation *p, const char *commit,
                          bool is_fresh);
enum tree_prepared land_check_tree_prepare(const struct tree_preparation *p, const char *commit);

/* Tells that a check of this subject begins. */
void land_announce_check(struct lander *l, const strata_landing *task, const char *subject);
/* Prepares the scratch tree, which shows the subject, and runs the check there. */
struct land_checked land_check_scratch(struct lander *l, const strata_landing *task,
                                       const struct land_subject *subject);
/* Runs the check in the directory where the task was handed in, as that is. */
struct land_checked land_check_in_place(struct lander *l, const strata_landing *task);

/* --- land_check_verdict.c --------------------------------------------------------------------------- */

/* Meanwhile, it keeps the checks ahead going. `target` is zeroed if the task is only checked. */
struct land_checked land_verdict_on(struct lander *l, const strata_landing *task,
                                    const struct land_target *target, struct land_subject subject);
/* Only the runs of the check: it neither reads nor fills the memory of passed trees. */
struct land_checked land_check_with_repeats(struct lander *l, const strata_landing *task,
                                            struct land_subject subject);

/* Whether the disk of the repository or of the trees is full. */
bool land_lacks_room(const struct lander *l);
/* False: see land_goes_on(). */
bool land_wait_for_room(struct lander *l, const strata_landing *task);

/* --- land_speculative_job.c ------------------------------------------------------------------------- */

/* Does one check ahead, instead of working the queue. */
void land_ahead_job_run(struct lander *l, const char *order);

/* --- land_message.c --------------------------------------------------------------------------- */

/* For land_merge.message. NULL: the template has no part that needs the agent. */
const char *land_message_of(struct lander *l, const strata_landing *task);

/* --- land_sign.c ------------------------------------------------------------------------------ */

/* If the user signs commits, replaces m->result with a signed copy, which has the same tree. `ancestor`
 * becomes its own copy too; it may be NULL. */
bool land_sign(struct land_git *g, struct land_merge *m, struct land_hash *ancestor);

/* --- land_remarks.c --------------------------------------------------------------------------- */

/* Notes for the report what is remarkable about work that has landed. It ignores all failures. */
void land_remark(struct lander *l, const strata_landing *task, struct land_range work);

/* --- lander.c --------------------------------------------------------------------------------- */

/* The texts of the copy come from land_format(). */
strata_landing land_task_copy(struct land_git *g, const strata_landing *task);
/* Tells the first line of the event's explanation, and sets its other texts. `task` may be NULL. */
void land_report(struct lander *l, const strata_landing *task, struct landing_event event);

/* --- land_advice.c ---------------------------------------------------------------------------- */

/* What the agent of a task reads when it comes back; see land_format(). */
struct land_advice {
    const char *cause; /* whole lines, if there are steps */
    const char *steps; /* "": the cause says what to do */
};

struct land_advice land_conflict_text(struct lander *l, const strata_landing *task,
                                      const struct land_target *target,
                                      const struct land_merge *merge);
/* Text from outside, bounded and without control characters. Each line begins with a bar. */
const char *land_quote(struct land_git *g, struct st_str text);
struct land_advice land_changes_text(struct lander *l, const struct land_request *r);
/* The advice as one text, with what the agent must know of commits that people have pushed. */
const char *land_text_with_branch(const struct land_request *r, struct land_advice advice);
/* For the reasons that are neither a conflict nor a failed check. */
const char *land_refusal_text(struct lander *l, const strata_landing *task,
                              enum landing_reason reason);
/* `target` is NULL if the task is only checked. */
struct land_advice land_failure_text(struct lander *l, const strata_landing *task,
                                     const struct land_target *target,
                                     const struct land_merge *merge,
                                     const struct land_checked *run);

#endif
