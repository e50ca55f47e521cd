/*
 * land_queue.h - which task is tried next, and what happens to one that cannot land now, as a pure
 * function from a state, an event and the time to orders.
 *
 * Such a task is *set aside*, in memory only, and the queue goes on. So a fix gets its turn while the
 * target is red. Each target has one case in `pending` for as long as one of its tasks is set aside
 * for a reason that needs a person.
 *
 * The caller begins with a look at the workspace, and carries the orders out in turn. If the last one
 * is a question, its answer is the next event. Otherwise, and after any failure, it looks again.
 * land_loop.c does that. A copy of the state needs its own `asides`; there are no other pointers.
 */
#ifndef ST_LANDING_LAND_QUEUE_H
#define ST_LANDING_LAND_QUEUE_H

#include "base/pure/buffer.h"
#include "runner/merge_queue/land_steps.h"
#include "strata.h"

/* Of a commit's hash, with the NUL byte. */
#define LAND_COMMIT_SIZE 65
/* For one event. Cases that are over and do not fit are closed at the next look. */
#define LAND_QUEUE_ORDERS_MAX 16

/* How soon a lander asks the forge again about a pull request. The pause grows to ten times that. */
#define LAND_ASK_PAUSE_MS 60000

/* A task that is handed in. The texts are borrowed. */
struct land_entry {
    const char *task, *target;
    uint64_t token;
    bool has_precedence; /* see land_precedence.h; work that is held back is no entry */
};

/* A target as the check would see it. */
struct land_sighting {
    char commit[LAND_COMMIT_SIZE]; /* "": it was not read */
    uint64_t rules_mark;           /* see tree_rules_mark() */
};

struct land_aside {
    char task[STRATA_TASK_SIZE], target[STRATA_NAME_SIZE_MAX + 1];
    uint64_t token;
    enum land_outcome why;
    char red[LAND_COMMIT_SIZE]; /* for LAND_RED: the target's commit */
    unsigned tries;             /* that have ended for this reason */
    uint64_t due_ms;
    bool has_case;
    bool has_had_turn; /* it needs a person, and was tried since the last rest or end of a task */
    bool is_queued;    /* during a look: it has been found */
};

struct land_queue {
    const struct st_alloc *alloc;
    bool follows;      /* it goes on when no task is left to try */
    uint64_t until_ms; /* no task that needs a person is tried again after this */
    uint64_t ask_pause_ms;

    struct land_aside *asides;
    size_t count, cap;
    struct land_sighting red; /* the last target that has failed its check */
    bool has_said_idle;       /* and nothing since */
};

enum land_queue_event_kind {
    LAND_QUEUE_LOOKED,
    LAND_QUEUE_TARGET_READ,
    LAND_QUEUE_ATTEMPT_ENDED,
};

struct land_queue_event {
    enum land_queue_event_kind kind;

    /* Of a look: the tasks in the order of landing, and the targets that have a case. */
    const struct land_entry *entries;
    const char *const *cases;
    size_t entry_count, case_count;

    /* Of the two answers. */
    struct land_entry entry;
    struct land_sighting target;
    enum land_outcome outcome; /* of an attempt; never LAND_FAILED */
    bool has_told;             /* the attempt has reported an event */
    bool has_lost_race;        /* of LAND_RETURNED */
    uint64_t later_ms;         /* of LAND_REQUESTED: the forge takes no questions for that long */
};

enum land_queue_order_kind {
    LAND_QUEUE_READ_TARGET,     /* a question: of the chosen task */
    LAND_QUEUE_ATTEMPT,         /* a question: see land_steps.h */
    LAND_QUEUE_TRACE_ASIDE,     /* note in the trace that the task is set aside, after `tries` */
    LAND_QUEUE_TELL_ASIDE,      /* report `why` the task is set aside */
    LAND_QUEUE_OPEN_CASE,       /* for the task, because of `why` */
    LAND_QUEUE_CLOSE_CASE,      /* of `target`, if it has one */
    LAND_QUEUE_GIVE_PRECEDENCE, /* to the task */
    LAND_QUEUE_END_PRECEDENCE,
    LAND_QUEUE_END_TURN,
    LAND_QUEUE_SAY_IDLE,
    LAND_QUEUE_REST, /* until the workspace changes, or `until_ms`; UINT64_MAX: no limit */
    LAND_QUEUE_END,
};

struct land_queue_order {
    enum land_queue_order_kind kind;
    enum land_outcome why;
    unsigned tries;
    const char *target; /* one of the event's texts */
    uint64_t until_ms;
};

struct land_queue_orders {
    struct land_queue_order list[LAND_QUEUE_ORDERS_MAX];
    size_t count;
    size_t chosen; /* if a look leads to a question: the index of its entry */
};

/* Unless it follows, the queue tries a task that needs a person for `wait_ms`. */
struct land_queue land_queue_begin(const struct st_alloc *alloc, bool follows, uint64_t wait_ms,
                                   uint64_t now_ms);
void land_queue_release(struct land_queue *q);

/* False: out of memory. */
bool land_queue_next(struct land_queue *q, const struct land_queue_event *event, uint64_t now_ms,
                     struct land_queue_orders *orders);
/* Whether a check of this target would only fail again. */
bool land_queue_knows_red(const struct land_queue *q, const struct land_sighting *target);

#endif
