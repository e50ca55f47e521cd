/*
 * attempt_verdict.h - what becomes of a task when its command has ended. Pure: events in, orders out.
 *
 * A job makes one verdict for each attempt, and carries out its orders in turn. The last order of a step
 * is VERDICT_END, or a question, whose answer is the next event. The way of work that succeeds is:
 *
 *     COMMAND_ENDED -> LOOK_AT_TARGET                       only if it watches that, however it has ended
 *     TARGET_SEEN   -> STORE_CHECKPOINT, READ_STANDING      is the task still ours?
 *     STANDING      -> SET_ASIDE                            was it held meanwhile?
 *     ASIDE         -> COMMIT                               only in a tree of its own
 *     COMMITTED     -> HAND_IN
 *     FINISHED      -> SHOW, COUNT, END
 *
 * Any other way ends with FAIL, which uses an attempt, with GIVE_BACK, which uses none, with
 * ASK_PERSON, or with none of these, because the claim is gone. So a verdict ends its claim at most once. The job then reports `outcome`.
 */
#ifndef ST_RUN_VERDICT_H
#define ST_RUN_VERDICT_H

#include "base/pure/buffer.h"
#include "runner/clients/job_cause.h"

/* --- what a job reports to its leader --------------------------------------------------------- */

enum job_news {
    JOB_NOTHING,
    JOB_BEGAN,
    /* The ends. */
    JOB_SUCCEEDED,
    JOB_FAILED, /* it has used an attempt; a review has no verdict */
    JOB_NOT_NOW,
    JOB_CALLED_OFF, /* the task was cancelled, lost or given back, which says nothing of the agent */
};

struct job_outcome {
    uint64_t until_ms; /* of JOB_NOT_NOW, on the wall clock; 0: no time was named */
    enum job_news news;
    enum job_cause cause; /* of JOB_NOT_NOW; CAUSE_NONE: the command has only exited with 75 */
    bool lost_claim;      /* during the attempt, as when the agent has released the task */
    bool was_quick;       /* it failed by itself, before it could have done much */
    bool awaits_budget;   /* of JOB_NOTHING: other attempts have set the money aside */
    bool has_stepped;     /* the model has answered; the job adds this to the verdict */
};

/* --- events ----------------------------------------------------------------------------------- */

/* EX_TEMPFAIL of sysexits.h. */
#define VERDICT_STATUS_NOT_NOW 75
/* A client without a login or its tools gives up within this time. Real work takes longer. */
#define VERDICT_QUICK_MS 60000

/* Why the worker has ended its command. */
enum work_stop {
    WORK_NOT_STOPPED,
    WORK_CALLED_OFF, /* the task is no longer the worker's */
    WORK_SILENT,
    WORK_DISMISSED, /* by its leader */
};

/* Whether the task is still the worker's. A command may hand it in itself, or ask a person. */
enum claim_standing { WORK_CLAIMED, WORK_HANDED_IN, WORK_ASKS, WORK_TAKEN_AWAY };

/* The workspace's answer to VERDICT_HAND_IN, VERDICT_ASK_PERSON or VERDICT_FAIL. */
enum verdict_answer {
    VERDICT_ACCEPTED,
    VERDICT_REFUSED,  /* as the rule for landing does with work that is not committed */
    VERDICT_CONFLICT, /* usually, the claim has gone */
    VERDICT_BROKEN,   /* any other error */
};

struct verdict_command {
    uint64_t limit_ends_ms; /* as the client named it, on the wall clock; 0: it did not */
    enum job_cause cause;   /* why it has failed; CAUSE_NONE: it has not, or by its own fault */
    int status, signal;
    bool could_not_start, timed_out;
    /* What the client has printed. */
    bool client_failed, client_said_why;
    bool was_denied;     /* a command that its agent wanted to run */
    bool has_used_share; /* it has stopped itself at its share of the budget */
};

enum verdict_event_kind {
    /* A verdict begins with one of these two. */
    VERDICT_COMMAND_ENDED, /* command */
    VERDICT_TREE_FAILED,   /* before the command could start; also an answer to VERDICT_COMMIT */

    VERDICT_TARGET_SEEN, /* has_bypassed */
    VERDICT_STANDING,    /* standing, awaits_recovery */
    VERDICT_ASIDE,       /* is_set_aside */
    VERDICT_COMMITTED,   /* has_changes, has_bypassed */
    VERDICT_FINISHED,    /* answer; after VERDICT_FAIL also gets_retry */
};

struct verdict_event {
    enum verdict_event_kind kind;

    /* These can change during any order, so each event has them. */
    enum work_stop stop;
    bool term_is_lost;  /* the claim was not renewed in time */
    bool got_signal;    /* that asks the worker to end */
    bool disk_was_full; /* at some time of the attempt */

    struct verdict_command command;
    enum claim_standing standing;
    enum verdict_answer answer;
    bool awaits_recovery, is_set_aside, has_changes, gets_retry;
    /* The agent has put commits on the target: in this attempt, or for VERDICT_COMMITTED in any. */
    bool has_bypassed;
};

/* --- orders ----------------------------------------------------------------------------------- */

enum verdict_reason {
    REASON_NONE,
    /* These use an attempt. */
    REASON_SILENT,
    REASON_TIMED_OUT,
    REASON_CLIENT_SAID, /* its own words */
    REASON_SIGNAL,
    REASON_STATUS,
    REASON_CLIENT_FAILED,
    REASON_UNDECIDED, /* the reviewer neither accepted nor rejected */
    REASON_UNPREPARED,
    REASON_UNCOMMITTED,
    REASON_UNCHANGED,
    REASON_REFUSED,
    /* These do not. */
    REASON_COULD_NOT_START,
    REASON_DISMISSED,
    REASON_RECOVERY,
    REASON_NOT_NOW,
    REASON_USAGE_LIMIT,
    REASON_SERVICE,
    REASON_LOGIN,
    REASON_CREDIT,
    REASON_DISK,
    REASON_STALE_LOGIN,
    REASON_SHARE,
};

enum verdict_scene {
    SCENE_HANDED_IN,
    SCENE_REVIEWED,
    SCENE_ASKS,
    SCENE_WAS_DENIED,
    SCENE_SET_ASIDE,
    SCENE_RETRY,      /* reason */
    SCENE_FAILED,     /* reason */
    SCENE_GIVEN_BACK, /* reason */
    SCENE_CALLED_OFF,
    SCENE_TERM_LOST,
    SCENE_CONFLICT,
    SCENE_NOT_NOW_IGNORED, /* reason */
};

/* For the sums that `work` prints at its end. */
enum work_outcome { WORK_DONE, WORK_FAILED, WORK_GIVEN_BACK, WORK_SET_ASIDE, WORK_OUTCOMES };

enum verdict_order_kind {
    VERDICT_OPEN_BYPASS, /* checks the target, and opens the case */
    VERDICT_STORE_CHECKPOINT,
    VERDICT_KEEP_LAST_WORDS, /* as the result of a task that its agent has handed in without one */
    VERDICT_GIVE_BACK,       /* reason; ends the claim, and uses no attempt */
    VERDICT_SHOW,            /* scene, reason */
    VERDICT_COUNT,           /* count */

    /* Questions, with their answers. */
    VERDICT_READ_STANDING,  /* VERDICT_STANDING */
    VERDICT_LOOK_AT_TARGET, /* VERDICT_TARGET_SEEN */
    VERDICT_SET_ASIDE,      /* VERDICT_ASIDE; ends the claim if the task is held, or has to wait */
    VERDICT_COMMIT,         /* VERDICT_COMMITTED or VERDICT_TREE_FAILED */
    VERDICT_HAND_IN,        /* VERDICT_FINISHED */
    VERDICT_ASK_PERSON,     /* VERDICT_FINISHED; about the denied commands; uses no attempt */
    VERDICT_FAIL, /* VERDICT_FINISHED; reason; asks for a retry if the attempt `retries` */

    VERDICT_END, /* reason, is_fatal */
};

struct verdict_order {
    enum verdict_order_kind kind;
    enum verdict_reason reason;
    enum verdict_scene scene;
    enum work_outcome count;
    bool is_fatal; /* the worker says why it cannot go on, and exits */
};

#define VERDICT_ORDERS_MAX 4

struct verdict_orders {
    size_t count;
    struct verdict_order list[VERDICT_ORDERS_MAX];
};

/* --- the state -------------------------------------------------------------------------------- */

struct verdict_attempt {
    uint64_t began_ms; /* on ST_CLOCK_AWAKE */
    bool is_review;
    bool has_claim; /* a task that is assigned to AGENT@COPY has none */
    bool has_tree;
    bool watches_target;
    bool retries; /* a failure gives the task back, while it has attempts */
    bool has_leader;
    bool gives_brief; /* so the command is an agent, which may end its claim itself */
    bool knows_not_now;
};

enum verdict_phase {
    VERDICT_IS_NEW,
    VERDICT_LOOKS_AT_TARGET,
    VERDICT_READS_STANDING,
    VERDICT_SETS_ASIDE,
    VERDICT_COMMITS,
    VERDICT_HANDS_IN,
    VERDICT_WAS_REFUSED,
    VERDICT_ASKS_PERSON,
    VERDICT_FAILS,
    VERDICT_IS_OVER,
};

/* To begin one, set `attempt`, and zero the rest. It has no pointers. */
struct verdict {
    struct verdict_attempt attempt;
    struct verdict_command command;
    struct job_outcome outcome; /* complete at VERDICT_END */
    enum verdict_phase phase;
    enum verdict_reason reason;
    enum verdict_answer refusal;
};

/* `now_ms` is on ST_CLOCK_AWAKE. */
struct verdict_orders verdict_decide(struct verdict *v, const struct verdict_event *event,
                                     uint64_t now_ms);
bool verdict_is_not_now(const struct verdict_command *command);

#endif
