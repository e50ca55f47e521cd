/*
 * leader.h - the decisions of a run's leader. Pure: events and the time in, orders out.
 *
 * The caller begins with LEADER_BEGIN, and carries out each step's orders in turn. An order that leads on
 * is the last of its step, and exactly one of them is open at any time:
 *
 *     LIST_TREES    a TREE_FOUND for each tree, then TURN
 *     LOOK          a LEADING_SEEN for each task with precedence, then SAW
 *     READ_OUTLOOK  OUTLOOK
 *     FIND_REVIEW   REVIEW_FOUND
 *     WAIT          what the jobs, the lander and the person do within `ms`, then TURN
 *     EXIT          nothing
 *
 * Steps for all other events give no such order. They come while the leader waits, or say that an order
 * has had a certain result.
 *
 * A task is a number from 1 that the caller chooses; 0 means none. Jobs 0 to jobs - 1 work, and as many
 * after them review. The leader stores nothing: a new one starts from what the workspace and the trees say.
 *
 * Invariants: at most one job is asked at a time. No more than `jobs` are asked or busy. None is asked
 * while a brake is on, or after the run has begun to end. No task is reviewed while a job works on it.
 */
#ifndef ST_RUN_LEADER_H
#define ST_RUN_LEADER_H

#include "engine/causal/stage.h"
#include "runner/merge_queue/landing_events.h"
#include "runner/scheduler/attempt_verdict.h"

/* What its own jobs and its lander do, the leader hears at once. For anything else it looks this often. */
#define LEADER_LOOK_MS 500
/* A review without a verdict uses no attempt of the task. After so many, it is left to a person. */
#define LEADER_REVIEW_TRIES_MAX 3
/* A release with a new checkpoint uses no attempt. So many in one run are a loop, not progress. */
#define LEADER_RELEASES_MAX 20
/* Jobs that die so often in a row would die again. */
#define LEADER_DEATHS_MAX 8
/* Two tasks can both be hard. If so many fail quickly in a row, the fault lies elsewhere. */
#define LEADER_QUICK_TASKS_MAX 3
/* A run waits this long for a remote that cannot be fetched. Then nobody is mending that. */
#define LEADER_REMOTE_MS_MAX (6ull * 3600 * 1000)
/* In place of an exit status: too many jobs were killed. */
#define LEADER_STATUS_DEATHS (-1)

struct leader_time {
    uint64_t awake_ms, wall_ms;
};

/* --- events ----------------------------------------------------------------------------------- */

/* What a look at the workspace shows. */
struct leader_sight {
    bool has_work_to_land;
    bool queue_is_halted, lander_has_task; /* any lander, not only the leader's own */
    bool push_is_refused, remote_is_away;  /* for a target that a task is to land on */

    bool pauses_are_unread;
    bool is_paused;  /* by `strata pause`, in a channel that the leader takes from */
    bool is_stopped; /* the case of LEADER_STOP is open */
    bool awaits_recovery;

    bool has_no_limit;       /* the fact of LEADER_STORE_LIMIT is certainly absent */
    bool has_changed;        /* a record has come since the last LEADER_READ_OUTLOOK */
    uint64_t limit_ends_ms;  /* that fact; 0: absent or unread */
    uint64_t waits_since_ms; /* and what it has of LEADER_STORE_LIMIT's since_ms */
};

/* The unfinished tasks of the leader's channels. */
struct leader_outlook {
    uint64_t ready, claimed, waiting; /* ready: but for a pause, or a limit of tasks at once */
    uint64_t due_soon;                /* deferred to a time in this night */
    uint64_t in_review, free_reviews;
    uint64_t claimed_anywhere; /* in all channels */
    bool is_unread;            /* then all counts are 0 */
};

/* Whether a task or a review is free, but for a brake. */
bool outlook_has_ready(const struct leader_outlook *n);
/* Whether one may become free without a person: time will tell, or another agent is at work. */
bool outlook_may_get_more(const struct leader_outlook *n);

enum leader_event_kind {
    LEADER_BEGIN,
    LEADER_TURN,
    LEADER_LEADING_SEEN, /* task, stage, attempts */
    LEADER_SAW,          /* sight */
    LEADER_OUTLOOK,      /* outlook */
    LEADER_REVIEW_FOUND, /* task: the first free review that leader_may_review(), or 0 */

    LEADER_JOB_REPORTED, /* job, task, outcome, amount, status */
    LEADER_JOB_DIED,     /* job; status: not 0 if it has said why, or could not be started */
    LEADER_LANDER_SAID,  /* landing, task, has_conflict; with that, attempts */
    LEADER_LANDER_ENDED, /* or it could not be started */
    LEADER_INTERRUPTED,  /* is_urgent: a second Ctrl-C, or another signal */

    LEADER_TREE_FOUND,     /* task, has_directory; without one, only its lock was found */
    LEADER_TASK_FAILED,    /* task; LEADER_FAIL_TASK has done that */
    LEADER_LIMIT_UNSTORED, /* LEADER_STORE_LIMIT has failed */
};

struct leader_event {
    enum leader_event_kind kind;
    uint32_t job, task;
    int status;      /* not 0: the job has said why it cannot go on, and exits with this */
    uint64_t amount; /* the highest cost that the job has seen */
    struct job_outcome outcome;
    struct leader_sight sight;
    struct leader_outlook outlook;
    enum landing_event_kind landing;
    enum strata_stage stage;
    uint32_t attempts; /* that the task has used */
    bool has_directory, is_urgent, has_conflict;
    bool is_outdated; /* with JOB_NOTHING: other machines may still bring work */
};

/* --- orders ----------------------------------------------------------------------------------- */

enum leader_notice {
    NOTICE_FINISHING,   /* after the first Ctrl-C */
    NOTICE_REVIEW_LEFT, /* task */
    NOTICE_JOB_KILLED,  /* job */
    NOTICE_TOO_MANY_DEATHS,
    NOTICE_LIMIT_MET,           /* ms: its end */
    NOTICE_LIMIT_MET_ELSEWHERE, /* ms: its end */
    NOTICE_LIMIT_OVER,
    NOTICE_PAUSED,
    NOTICE_PAUSE_OVER,
    NOTICE_RECOVERY,
    NOTICE_RECOVERY_OVER,
    NOTICE_PUSH_REFUSED,
    NOTICE_REFUSAL_OVER,
};

enum leader_order_kind {
    LEADER_ASK_JOB, /* job, is_new, is_choosy, is_alone, amount; task: the one to take or review, or 0 */
    LEADER_REAP_JOB, /* job; it exits by itself */
    LEADER_START_LANDER,
    LEADER_END_PRECEDENCE, /* task; see runner/merge_queue/land_precedence.h */
    LEADER_DISMISS_ALL,    /* ends the jobs, which give their tasks back, and the lander */
    LEADER_TELL,           /* notice */

    LEADER_STORE_LIMIT, /* ms: its end, on the wall clock; 0 removes the fact. since_ms */
    LEADER_STOP,        /* opens the case of a `cause`; without one, that of quick failures */
    LEADER_RESUME,      /* closes it */
    LEADER_REFUND,      /* task, count: gives it so many attempts back */
    LEADER_FAIL_TASK,   /* task, count of its releases; only if it is ready */

    LEADER_REMOVE_TREE,    /* task; only if it is finished, unlocked, and nothing would be lost */
    LEADER_REMOVE_REMAINS, /* task: Git's entry, and then the lock, of a tree that is gone */

    /* These lead on. */
    LEADER_LIST_TREES,
    LEADER_LOOK,
    LEADER_READ_OUTLOOK,
    LEADER_FIND_REVIEW,
    LEADER_WAIT, /* ms */
    LEADER_EXIT, /* see `status` and `interrupts` of the leader */
};

struct leader_order {
    enum leader_order_kind kind;
    enum leader_notice notice;
    uint32_t job, task, count;
    bool is_new;    /* the job has to be started first */
    bool is_choosy; /* of any task, the job is to take one with the least leader_suspicion() */
    bool is_alone;  /* no other job has set money aside, so a refusal of the budget is final */
    enum job_cause cause;
    uint64_t ms, amount;
    uint64_t since_ms; /* the beginning of a wait that names no end; 0: it names one */
};

#define LEADER_ORDERS_MAX 12

struct leader_orders {
    size_t count;
    struct leader_order list[LEADER_ORDERS_MAX];
};

/* --- the state -------------------------------------------------------------------------------- */

struct leader_settings {
    uint64_t limit;          /* of attempts; 0: none */
    uint64_t wait_ms;        /* how long `work` waits for a task, unless it follows */
    uint64_t first_pause_ms; /* after "not now" */
    uint32_t jobs;
    bool is_run, follows, has_trees, knows_not_now, lands, reviews;
};

enum leader_job_state { JOB_ABSENT, JOB_IDLE, JOB_ASKED, JOB_BUSY };

struct leader_job {
    uint64_t asked_ms;
    uint32_t task;
    uint8_t state;    /* enum leader_job_state */
    bool knows_limit; /* it was asked after the usage limit was last met */
};

/* What a task with precedence waits for; see leader_precedence.c. */
enum leader_precedence {
    PRECEDENCE_NONE,
    PRECEDENCE_UNDER_WAY,
    PRECEDENCE_AWAITS_JOB,
    PRECEDENCE_AWAITS_REVIEW
};

struct leader_task {
    uint32_t releases;
    uint32_t attempts; /* that it had used when it got precedence */
    uint32_t not_nows; /* in a row; see leader_suspect_tasks.c */
    bool was_cleared;
    uint8_t precedence; /* enum leader_precedence */
    uint8_t review_tries;
    bool has_spare_tree; /* its tree is still to be looked at for removal */
};

enum leader_login { LOGIN_UNTRIED, LOGIN_WORKS, LOGIN_IN_DOUBT };

/* What keeps the leader from asking jobs; see leader_limits.c. */
struct leader_brakes {
    uint64_t limit_ends_ms;  /* on the wall clock; 0: there is no usage limit */
    uint64_t pause_ms;       /* the last one that no client named */
    uint64_t waits_since_ms; /* on the wall clock: the first of those in a row; 0: none */
    struct leader_quick_failure {
        uint32_t task, count;
    } quick_failures[LEADER_QUICK_TASKS_MAX]; /* in a row */
    uint8_t login;                            /* enum leader_login */
    bool limit_is_stored, has_stopped, is_paused, is_refused, awaits_recovery;
};

struct leader_lander {
    uint64_t news_ms;         /* its last event, or the last hand-in */
    uint64_t remote_since_ms; /* while it `awaits_remote`: since when nothing has landed */
    uint32_t deaths;          /* since it last finished with a task */
    bool awaits_remote;
    bool runs, is_busy;
};

enum leader_phase {
    LEADER_IS_NEW,
    LEADER_WAITS,
    LEADER_LOOKS,
    LEADER_READS_OUTLOOK,
    LEADER_FINDS_REVIEW,
    LEADER_TIDIES, /* its jobs and its lander have ended */
    LEADER_IS_OVER,
};

/* One block of leader_size() bytes without pointers, so it can be copied and hashed. Times are on
 * ST_CLOCK_AWAKE, unless they say otherwise. Others only read it. */
struct leader {
    struct leader_settings settings;
    struct leader_brakes brakes;
    struct leader_lander lander;
    uint64_t attempts, amount;
    uint64_t looked_ms, worked_ms, outlook_ms;
    uint32_t task_count, spare_trees, deaths;
    enum leader_phase phase;
    int status;         /* of the first job that could not go on, or LEADER_STATUS_DEATHS */
    uint8_t interrupts; /* 1: the jobs finish; 2: they are dismissed */
    bool is_ending;

    bool should_ask;   /* something may have become ready since a job last found nothing */
    bool is_last_ask;  /* nothing was under way before the job was asked */
    bool is_exhausted; /* and it found nothing */

    bool has_outlook; /* that is still fresh */
    bool has_ready, may_get_more;

    struct leader_job jobs[]; /* 2 * settings.jobs; then a struct leader_task for each task */
};

size_t leader_size(uint32_t jobs, uint32_t task_count);
/* `l` has leader_size() bytes. */
void leader_init(struct leader *l, const struct leader_settings *settings, uint32_t task_count);
/* After the caller has enlarged the block to leader_size() for more tasks. */
void leader_grow(struct leader *l, uint32_t task_count);

void leader_decide(struct leader *l, const struct leader_event *event, struct leader_time now,
                   struct leader_orders *orders);
bool leader_may_review(const struct leader *l, uint32_t task);
/* 0: nothing speaks against the task. See leader_suspect_tasks.c. */
uint32_t leader_suspicion(const struct leader *l, uint32_t task);
bool leader_has_precedence(const struct leader *l, uint32_t task);

#endif
