/*
 * stored_phrases.h - the English that is part of a format.
 *
 * Some released records and errors have a text, and no field for its kind. Their readers tell the kind by
 * these phrases, also in what an older version has stored. So a phrase never changes, and both its writer
 * and its reader take it from here. Give a new kind a field instead.
 */
#ifndef ST_STORED_PHRASES_H
#define ST_STORED_PHRASES_H

/* The reason of a task that the merge queue has sent back; see actions/output/return_reason.h. */
#define ST_PHRASE_MORE_OUTPUT  "(more: strata output "
#define ST_PHRASE_STEPS_GO_ON  "To go on:\n  strata claim "
#define ST_PHRASE_STEPS_COMMIT "\nCommit the work, and run `strata done "
#define ST_PHRASE_STEPS_REDO   "\nRedo the work on a branch that starts there"
#define ST_PHRASE_STEPS_DONE   ", and run: strata done "

/* The reason after a lost claim, behind the agent's name. */
#define ST_PHRASE_UNFINISHED " did not finish"
/* Why an agent has left a task, if it gave no reason. */
#define ST_PHRASE_GIVEN_BACK "given back"
/* The text of a paused merge queue, between the names of an agent and a lock. */
#define ST_PHRASE_HOLDS_LOCK " holds the lock "
/* The text of a paused merge queue begins so if the signing key is its cause. */
#define ST_PHRASE_CANNOT_SIGN "commits cannot be signed"
/* The text of a paused merge queue has this behind a task whose landing was interrupted. */
#define ST_PHRASE_LANDED_ONLY_IN " has landed only in "

/* The question of a task that waits under --hold-added. */
#define ST_PHRASE_ADDED "May this new task run? Reply yes, or cancel it."
/* The remark on a task that an agent of a run has added, before the agent's own task. */
#define ST_PHRASE_ADDED_BY "was added by the agent of task "

/* A failed fresh check is "BRANCH (COMMIT)" and this phrase. The question and the data of the task for a fix go on
 * with the next two. */
#define ST_PHRASE_FRESH_FAILED " fails its check in a fresh worktree"
#define ST_PHRASE_FIX_QUESTION ". Reply yes to have an agent fix it, or cancel this task."
#define ST_PHRASE_FIX_DATA     ". It passed only on what earlier builds had left."

/* Strata's messages to an agent begin with one of these, and then name the task. */
#define ST_PHRASE_COMMENT    "On task "
#define ST_PHRASE_REJECTION  "I reject your work on task "
#define ST_PHRASE_TAKEOVER   "I have taken over task "
#define ST_PHRASE_HANDOVER   "I hand task "
#define ST_PHRASE_TASK       "Task "
#define ST_PHRASE_NOT_LANDED "did not land, and " /* behind that name */

/* The error of an import, before and behind the key of the first task. */
#define ST_PHRASE_CYCLE      "a cycle: "
#define ST_PHRASE_SELF_CYCLE " waits for itself"

#endif
