/*
 * landing_events.h - what a lander tells: its events, and their one JSON form
 * (docs/reference/json.md).
 *
 * `strata land` prints them, and `strata run` reads the lines of the lander that it has started.
 */
#ifndef ST_LANDING_EVENTS_H
#define ST_LANDING_EVENTS_H

#include <stdbool.h>

struct json_t;

enum landing_event_kind {
    LANDING_NO_EVENT, /* the line that was read is no event */
    LANDING_CHECKING, /* a check begins */
    LANDING_LANDED,   /* the task is done, and its work is on the target as `commit` */
    LANDING_CHECKED,  /* the task is done, and had nothing to land */
    LANDING_RETURNED, /* the task goes back to an agent; after its last attempt, it has failed */
    LANDING_DELAYED,  /* "waiting": another lander or a person's edits are in the way */
    LANDING_HALTED,   /* "holding": the target itself fails the check at `commit` */
    LANDING_TROUBLE,  /* the check cannot run, Git fails, or this machine lacks the rule */
    LANDING_IDLE,     /* no task can land now */
};

enum landing_reason {
    LANDING_NO_REASON,
    LANDING_WAS_PRESENT,    /* landed: the target had the work already */
    LANDING_NEEDLESS,       /* checked: there was no check either */
    LANDING_UNCOMMITTED,    /* returned */
    LANDING_CONFLICT,       /* returned */
    LANDING_UNRELATED,      /* returned: no history in common with the target */
    LANDING_EMPTY,          /* returned: its commits change nothing */
    LANDING_REMOVED,        /* returned: its work has been taken off the target, or reverted */
    LANDING_LOST,           /* returned: only a machine that is gone has its commit */
    LANDING_CHECK_FAILED,   /* returned */
    LANDING_CHECK_TIMEOUT,  /* returned */
    LANDING_OTHER_LANDER,   /* delayed */
    LANDING_EDITS,          /* delayed */
    LANDING_RULE_UNKNOWN,   /* trouble */
    LANDING_PRECEDENCE,     /* delayed: another task keeps its turn */
    LANDING_GUARDED,        /* delayed: it touches guarded files, and waits for a person */
    LANDING_CHANGES_WANTED, /* returned: by a review of its pull request, or by the forge's CI */
    LANDING_REQUEST_OPEN,   /* delayed: its pull request waits for the forge */
    LANDING_REQUEST_CLOSED, /* delayed: it waits for a person */
    LANDING_REQUEST_UNCONFIRMED, /* delayed: the same; the forge says "merged", but Git does not */
    LANDING_REQUEST_LIMIT, /* delayed: too many are open, or the forge takes no questions now */
};

/* The texts are borrowed. A missing one is NULL or ""; the reader always gives "". */
struct landing_event {
    enum landing_event_kind kind;
    enum landing_reason reason;
    const char *task, *target, *commit;
    const char *text;        /* one line for a person: "goes back: it has no commit to land" */
    const char *explanation; /* the same without what the kind says: "it has no commit to land" */
};

/* The stored word of a reason, such as "conflict". NULL: there is none. */
const char *landing_reason_word(enum landing_reason reason);

/* A new reference, or NULL without memory. Only the form for a run has the explanation. */
struct json_t *landing_event_to_json(const struct landing_event *event, bool is_for_run);
/* The texts live as long as `json`, which may be NULL. */
struct landing_event landing_event_from_json(const struct json_t *json);

#endif
