/*
 * land_steps.h - the steps of one attempt to land a task, as a pure function.
 *
 *   1. take the turn of the target, and read the target
 *   2. merge the task's commit with it, unless the target has the work already
 *   3. check the result; if that fails, check the target alone, to find whose fault it is
 *   4. look at the turn, the rule, the task and its token again, and record the base and the result
 *   5. move the target, if it is still at the base
 *   6. end the task
 *
 * If the target has the work already, the target itself is checked, and only step 6 is left. No record
 * tells who has put the work there, so it never counts without that check.
 *
 * After a kill, the next attempt starts from the top, and finds the recorded result on the target. So a
 * commit lands once, even if a squash has hidden it.
 *
 * Under the rule `via`, the forge moves the target. Steps 4 to 6 are then:
 *
 *   4. look at the turn and the rule again, push the result to the task's branch, and note that
 *   5. ask the forge, which opens the pull request of that branch unless there is one
 *
 * While the task has a pull request, each attempt asks first. It goes on with step 2 only if the branch
 * lacks the work, or it or the target has moved. A push restarts CI and may void approvals, so step 4 leaves
 * the branch alone unless there is new work, or the forge cannot merge it as it is.
 *
 * After "merged", Git has to confirm the change. That records the
 * result, so the next attempt finds the work on the target. A task gets another branch only after that,
 * or from a person. So it never has two pull requests.
 *
 * Each order gets exactly one event as its answer. No step depends on the time: whoever runs the check
 * watches its limit. The state is plain data. land_attempt.c carries the orders out.
 */
#ifndef ST_LANDING_LAND_STEPS_H
#define ST_LANDING_LAND_STEPS_H

#include "runner/merge_queue/landing_events.h"

/* How an attempt at a task has ended. */
enum land_outcome {
    LAND_DONE,      /* the task is done */
    LAND_RETURNED,  /* the task has gone back to an agent */
    LAND_AGAIN,     /* something has changed meanwhile: begin anew */
    LAND_BUSY,      /* another lander works on the target */
    LAND_RED,       /* the target itself fails the check */
    LAND_EDITS,     /* a person's work is in the way */
    LAND_TROUBLE,   /* the check cannot run, or Git fails */
    LAND_REFUSED,   /* the remote can be read, but refuses the push */
    LAND_AWAY,      /* the remote cannot be fetched */
    LAND_UNKNOWN,   /* this machine lacks the target or the check */
    LAND_FAILED,    /* a call of the library has failed */
    LAND_REQUESTED, /* its pull request waits for the forge, or for a person */
    LAND_FULL,      /* too many pull requests are open */
};

enum land_verdict {
    LAND_CHECK_PASSED,
    LAND_CHECK_FAILED,
    LAND_CHECK_TIMED_OUT,
    LAND_CHECK_MISSING, /* its set-up failed, or the shell found no such command, or may not run it */
    LAND_CHECK_BROKEN,  /* it could not start, was killed from outside, or said "not now" */
    LAND_CHECK_STOPPED, /* by us: the lander has to end, has lost its turn, or the task has left */
};

/* The orders, each with its answers. All but the checks may also get LAND_HINDERED. */
enum land_step {
    LAND_TAKE_TURN,   /* LAND_OK */
    LAND_READ_TARGET, /* LAND_OK, LAND_KNOWN_RED */
    LAND_FIND_WORK, /* on the target: LAND_PRESENT, LAND_ABSENT, LAND_RECORD_FITS, LAND_REMOVED, LAND_EMPTY */
    LAND_MERGE, /* LAND_OK, LAND_PRESENT, LAND_CONFLICT, LAND_UNRELATED, LAND_REMOVED, LAND_EMPTY */
    LAND_CHECK_RESULT, /* LAND_CHECK_ENDED */
    LAND_CHECK_TARGET, /* alone: LAND_CHECK_ENDED */
    LAND_FETCH_WORK,   /* of a task that is only checked: LAND_OK */
    LAND_CHECK_WORK,   /* its commit, or else its directory: LAND_CHECK_ENDED */
    LAND_LOOK_AGAIN,   /* at the turn and the rule: LAND_OK */
    LAND_RECORD,       /* if the task still has its token: LAND_OK */
    LAND_MOVE,         /* LAND_OK */
    LAND_UNPIN,        /* LAND_OK */
    LAND_END_TASK,     /* as done: LAND_OK */
    LAND_SEND_BACK,    /* LAND_OK */
    LAND_READ_REQUEST, /* in the records: LAND_ABSENT, LAND_OK, LAND_OUTDATED */
    LAND_ASK, /* the forge: LAND_SAID_WAITING, LAND_SAID_CHANGES, LAND_SAID_CLOSED, LAND_SAID_MERGED */
    LAND_COMPARE,   /* the branch with the target: LAND_OK, LAND_OUTDATED */
    LAND_PUSH,      /* the result to the branch, if that needs it: LAND_OK */
    LAND_NOTE_PUSH, /* LAND_OK */
    LAND_CONFIRM, /* that the target has the branch's change, and record it: LAND_PRESENT, LAND_ABSENT */
    LAND_RETIRE, /* the branch: LAND_OK */
    LAND_AWAIT,  /* note what the pull request waits for: LAND_OK */
    LAND_FINISH, /* the attempt is over, and takes no more events */
};

enum land_answer {
    LAND_OK,
    LAND_HINDERED,    /* the step was not taken; see `hindrance` */
    LAND_KNOWN_RED,   /* the target was read, and has failed this check before */
    LAND_PRESENT,     /* the target has the task's work */
    LAND_ABSENT,      /* as far as records and notes know */
    LAND_RECORD_FITS, /* absent, but an earlier attempt has made a result on this same target */
    LAND_CONFLICT,
    LAND_UNRELATED, /* the commit and the target share no history */
    LAND_REMOVED,   /* the work was on the target, and is no longer */
    LAND_EMPTY,     /* the task's commits change nothing */
    LAND_LOST,      /* of LAND_MERGE: only a machine that is gone has the commit */
    LAND_CHECK_ENDED,
    LAND_OUTDATED,     /* the branch lacks the work that is handed in, or the target's tip */
    LAND_SAID_WAITING, /* also if the task has gone back once for the changes that are wanted */
    LAND_SAID_CHANGES,
    LAND_SAID_CLOSED,
    LAND_SAID_MERGED,
};

struct land_step_event {
    enum land_answer answer;
    enum land_outcome hindrance; /* of LAND_HINDERED */
    enum land_verdict verdict;   /* of LAND_CHECK_ENDED */
};

struct land_order {
    enum land_step step;
    enum landing_reason reason; /* of LAND_END_TASK, LAND_SEND_BACK and LAND_AWAIT */
    enum land_outcome outcome;  /* of LAND_FINISH */
    bool afresh;                /* of LAND_CHECK_TARGET: even if the target has passed before */
};

/* What the task and its rule ask for. */
struct land_plan {
    bool is_rule_known; /* on this machine */
    bool lands, checks;
    bool has_commit;
    bool needs_request;
};

struct land_steps {
    struct land_plan plan;
    struct land_order order;   /* the one that awaits its answer */
    enum land_verdict verdict; /* on the result */
    bool is_known_red;
    bool has_passed, is_recorded, has_moved, was_present;
    bool has_request, request_has_work, may_push, has_pushed;
};

/* Both return the next order. */
struct land_order land_steps_begin(struct land_steps *steps, struct land_plan plan);
struct land_order land_steps_next(struct land_steps *steps, struct land_step_event event);

#endif
