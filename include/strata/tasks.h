/* tasks.h - layer 2: tasks and messages. Include it through strata.h. */
#ifndef STRATA_TASKS_H
#define STRATA_TASKS_H

/* --- tasks ------------------------------------------------------------------------------------ */

/*
 * Tasks and messages have numbers: "143" from the founding copy, "143@pi-3f9a2c" from another.
 * Functions also accept a leading # and a shortened suffix ("143@pi"). If that is ambiguous,
 * they return STRATA_INVALID.
 * A task's fields are facts of the entity "#143", with history, conflicts and search.
 * strata_write() refuses to write them.
 */
#define STRATA_TASK_SIZE 96 /* of a name, with the NUL byte */
/* The prefix of keys that Strata makes for new lines of a list. They are not for people. */
#define STRATA_KEY_OF_LINE "line:"

/* A task follows its own rules, then those of its groups, its channel and the workspace. 0 means
 * that a rule is not set. In a change, 0 keeps a rule, and STRATA_RULE_REMOVE removes it. */
typedef struct strata_rules {
    uint64_t review;     /* STRATA_YES: finished work waits until it is accepted; STRATA_NO */
    uint64_t term_ms;    /* how long a claim lasts without a sign of work; default: 10 minutes */
    uint64_t timeout_ms; /* how long one attempt may take */
    uint64_t attempts;   /* default: STRATA_TASK_RETRIES */
    uint64_t at_once;    /* the most claims within this group, channel or workspace */
} strata_rules;

enum { STRATA_YES = 1, STRATA_NO = 2 };
#define STRATA_RULE_REMOVE UINT64_MAX

typedef struct strata_task_new {
    size_t size;
    const char *title;
    const char *channel, *agent, *parent, *key; /* NULL: none. agent: "ann" or "ann@pi" */
    int priority;                               /* 0 (first) to 4; STRATA_PRIORITY_NONE: 2 */
    uint64_t not_before_ms;                     /* not ready before; 0: at once */
    const char *data;                           /* up to 65,536 bytes; NULL: none */
    size_t data_size;
    const char *const *after; /* the tasks that it waits for */
    size_t after_count;       /* at most 1,000 */
    strata_rules rules;
    bool group; /* no agent gets it; it is done when its parts are done */
    /* Fields by name, with STRATA_FIELD_ON_ADD. Each replaces the member of the same meaning. */
    const strata_field_value *values;
    size_t value_count;
} strata_task_new;

#define STRATA_PRIORITY_NONE (-1)

/* Writes one record. If a task already has the key, sets *existed and returns that task's name.
 * flags: STRATA_NO_FLUSH. Without key, parent and after, it does not read the state. */
int strata_task_add(strata *s, const strata_task_new *task, unsigned flags,
                    char id[STRATA_TASK_SIZE], bool *existed);

/* One task. Strings are lent, "" when there is nothing. */
typedef struct strata_task {
    const char *id; /* "143" */
    const char *title;
    const char *state; /* ready, claimed, waiting, deferred, done, failed, cancelled,
                        * or the word that holds it */
    const char *channel, *agent, *parent, *key, *result, *reason, *author;
    int priority;
    uint64_t not_before_ms, created_ms;
    const char *data, *checkpoint;
    size_t data_size, checkpoint_size, result_size;
    const char *const *depends; /* names */
    size_t depends_count;
    uint64_t waits;         /* how many of them are not settled; also counts parts and groups */
    bool finished, pending; /* pending: one of its fields has a conflict */
    bool group, in_review;  /* in_review: its work waits to be accepted; the state is "review" */
    const char *imported;   /* fields of another tracker, as JSON (see strata_task_import) */
    size_t imported_size;
    const char *holder;      /* the agent that has claimed it */
    uint64_t token, left_ms; /* of that claim */
    uint64_t retries;
} strata_task;

/* The stage of a task that the library has filled in, also within a listing. Decide by this, and only
 * show `state`: someone may have held the task with a word such as "deferred". Since 0.6.0. */
enum strata_stage strata_task_stage(const strata_task *t);
/* "ready", "held" and so on; static. NULL: there is no such stage. Since 0.6.0. */
const char *strata_stage_word(enum strata_stage stage);

/* Any field of a task that the library has filled in, also within a listing. Lent, like the task's
 * strings. A rule is the task's own, not an inherited one. "": the task has no such value, or the
 * field is internal or a list. NULL: there is no such field. */
const char *strata_task_value(const strata_task *t, const char *name);

/* STRATA_NOT_FOUND. */
int strata_task_get(strata *s, const char *id, strata_task *out);
/* How the task has ended, at a fraction of that cost: "done", "failed", "cancelled", or "" if it is
 * not finished. The text is static. STRATA_NOT_FOUND. Since 0.6.0. */
int strata_task_end_get(strata *s, const char *id, const char **end, bool *is_group);

enum strata_task_view {
    STRATA_TASKS_READY = 0,  /* by priority, then number */
    STRATA_TASKS_UNFINISHED, /* by number, as the others */
    STRATA_TASKS_BLOCKED,    /* wait for something */
    STRATA_TASKS_FINISHED,
    STRATA_TASKS_ALL,
    STRATA_TASKS_GIVEN_UP, /* failed in its last attempt: a person decides */
    STRATA_TASKS_FAILED,
    STRATA_TASKS_IN_REVIEW,
    STRATA_TASKS_CLAIMED,
    STRATA_TASKS_TO_REVIEW, /* in review, and not the work of the query's agent */
    STRATA_TASKS_HELD,      /* what strata_task_totals counts as held; since 0.7.0 */
};

enum {
    STRATA_QUERY_ONE = 1,       /* take no task while the agent holds one that it can work on */
    STRATA_QUERY_REVIEWS = 2,   /* see strata_wait() */
    STRATA_QUERY_EXTENDED = 4,  /* the agent's commands also extend a term below 10 minutes */
    STRATA_QUERY_UNPAUSED = 64, /* a listing leaves out what is paused, as taking always does */
};

typedef struct strata_task_query {
    size_t size;
    int view;
    const char *channel;         /* NULL: all */
    const char *agent;           /* NULL: all; else this agent's tasks and unassigned ones */
    const char *parent;          /* NULL: all */
    const char *after;           /* by number: go on after this one */
    size_t limit;                /* 0: no limit */
    unsigned flags;              /* STRATA_QUERY_... */
    const char *const *channels; /* further channels; a task fits if it is in any of them */
    size_t channel_count;
    /* Since 0.7.0. Only these tasks, each as in strata_task.id; ends with NULL. NULL: all. */
    const char *const *only;
} strata_task_query;

int strata_task_each(strata *s, const strata_task_query *query,
                     int (*visit)(void *arg, const strata_task *t), void *arg);

/* Visits at most `limit` tasks that it waits for: open dependencies, groups that hold it up, and the
 * open parts of a group. One that has not arrived has the state "unknown". */
int strata_task_waits_for(strata *s, const char *id, size_t limit,
                          int (*visit)(void *arg, const strata_task *t), void *arg);

/* NULL keeps a field, and "" clears it. UINT64_MAX keeps not_before_ms, and STRATA_PRIORITY_NONE
 * keeps the priority. */
typedef struct strata_task_change {
    size_t size;
    const char *title, *channel, *agent, *parent;
    const char *state; /* "open", "done", "failed", "cancelled", or any word that holds it */
    const char *result, *reason, *data, *checkpoint;
    size_t result_size, data_size, checkpoint_size;
    int priority;
    uint64_t not_before_ms;
    strata_rules rules;
    int group;       /* STRATA_YES, STRATA_NO; 0 keeps it */
    bool unfinished; /* the state "open" only ends a hold, and does not reopen the task */
    /* Fields by name, with STRATA_FIELD_ON_UPDATE. Each replaces the member of the same meaning. */
    const strata_field_value *values;
    size_t value_count;
    const char *comment; /* as in strata_task_comment(); NULL: none */
    bool reopen;         /* as strata_task_reopen(); then there must be no state */
    bool by_person;      /* a person asks, so the task may leave a rule of landing */
} strata_task_change;

/* A change that keeps every field. A zeroed one would set the priority 0, and remove not_before. */
strata_task_change strata_task_no_change(void);

/* Checks the whole change, and then writes it as one record. A refused change has no effect.
 * A finished task can be reopened, and a failed one cancelled. The same end again succeeds, and
 * writes nothing. Any other state or end is STRATA_CONFLICT. STRATA_NOT_FOUND: no such task. */
int strata_task_update(strata *s, const char *id, const strata_task_change *change, unsigned flags);

/* Adds or removes the dependency of id on `on`. *changed: the call changed something.
 * STRATA_CONFLICT: it would make a cycle, which the message shows. */
int strata_task_depend(strata *s, const char *id, const char *on, bool remove, bool *changed);

/* The shortest cycle through a task, as "1 -> 2 -> 1", or "". Lent. If it has more than 16
 * tasks, the text names the first 10 and the last 5, with "... 984 more ..." between them. A task
 * that is done or cancelled breaks a cycle. */
int strata_task_cycle(strata *s, const char *id, const char **cycle);

/*
 * A claim has a token. The ledger accepts checkpoints and one end, with the current token only.
 * In a call, token 0 means the live claim of the handle's agent. A task for `agent@copy` needs
 * no claim. If another copy decides, claims fail with STRATA_UNAVAILABLE.
 */
typedef struct strata_task_taken {
    char id[STRATA_TASK_SIZE];
    uint64_t token;   /* 0: needs no claim */
    uint64_t left_ms; /* until the claim lapses unless it is extended */
    bool ended;       /* strata_task_next: `end` is recorded, even if no task was free */
} strata_task_taken;

typedef struct strata_task_end {
    size_t size;
    const char *id;
    uint64_t token;
    const char *state; /* "done", "failed", or "retry": failed, but may be tried again */
    const char
        *text; /* result or reason; NULL: none. Strata keeps the first 65,536 bytes, and stores a
                * byte that is not text as \x and two hex digits. */
    size_t text_size;
    uint64_t retry_in_ms; /* "retry": not ready before */
    const char *commit;   /* "done": a revision of Git; NULL: HEAD, if there is one; "": none */
    bool no_code;         /* "done": the task has nothing to land (landing.h) */
} strata_task_end;

/* Unless a rule says otherwise, a task has failed after this many attempts. */
#define STRATA_TASK_RETRIES 5

/* Ends the task in `end` (NULL: none), then claims the best ready task of the query. It ignores
 * the query's view, limit and after.
 * term_ms 0: as the rules say. run: 0, or from strata_run_begin(). With a
 * run, the claim also ends with the process, and the process must renew it.
 * STRATA_TIMEOUT: no task was free within wait_ms; the message says why. With STRATA_QUERY_ONE,
 * out->id may name the task that the agent holds.
 * STRATA_UNAVAILABLE: another copy decides, or a read timed out.
 * After any error, out->ended says whether the end is recorded. */
int strata_task_next(strata *s, const strata_task_query *query, uint64_t wait_ms, uint64_t term_ms,
                     uint64_t run, const strata_task_end *end, strata_task_taken *out);
/* STRATA_TIMEOUT: another agent holds the task. STRATA_CONFLICT: it is finished. */
int strata_task_claim(strata *s, const char *id, uint64_t term_ms, uint64_t run,
                      strata_task_taken *out);
/* If a rule limits the attempts, a release without a new checkpoint uses one.
 * STRATA_CONFLICT: the token is not current; the message names the holder. */
int strata_task_release(strata *s, const char *id, uint64_t token);
/* term_ms 0: the term that the claim has. */
int strata_task_renew(strata *s, const char *id, uint64_t token, uint64_t term_ms);
/* Also renews the claim. */
int strata_task_checkpoint(strata *s, const char *id, uint64_t token, const char *text, size_t size,
                           uint64_t term_ms);
/* *accepted false: another copy decides; the report is kept for it. */
int strata_task_finish(strata *s, const strata_task_end *end, bool *accepted);
/* Reopens a finished task, in the ledger too. */
int strata_task_reopen(strata *s, const char *id, const char *reason);

/* Tasks that copies added with the same key and title are one task. If work began on two of them,
 * the other keeps its result, and its value "same_as" names the one that counts. Such a key is in
 * dispute, and so is a key of tasks with different titles. This visits those tasks, key by key. */
int strata_task_disputes(strata *s, int (*visit)(void *arg, const strata_task *t), void *arg);
/* Ends the dispute: the key names this task. The others stay. */
int strata_task_keep(strata *s, const char *id);

/* Begins a run for a long-lived process. If the process dies, its claims with this run are free
 * at once. A child that inherits fd holds them too. */
int strata_run_begin(strata *s, uint64_t *run, int *fd);
void strata_run_end(strata *s, uint64_t run, int fd);

/* A link of this kind makes the item a group. Its key is the item's own. */
#define STRATA_LINK_GROUP "strata:group"
/* The key of this link is one that an earlier import may have given the item. */
#define STRATA_LINK_FORMER_KEY "strata:former-key"

/* A task of another tracker. */
typedef struct strata_task_item {
    const char *key; /* its name there: a second import finds it by that */
    const char *title;
    const char *state;   /* as in strata_task_change; NULL: open */
    const char *agent;   /* NULL: none */
    const char *channel; /* NULL: none */
    int priority;
    const char *data; /* NULL: none */
    size_t data_size;
    const char *imported; /* its other fields, kept unchanged; NULL: none */
    size_t imported_size;
    const char *parent; /* a key; NULL: none */
    const struct strata_task_link {
        const char *kind; /* "depends", or any other attribute */
        const char *key;  /* or "#143": a task that is there */
    } * links;
    size_t link_count;
    const char *not_before; /* RFC 3339, UTC; NULL: none; "" also clears that of a known task */
} strata_task_item;

typedef struct strata_task_imported {
    uint64_t added, changed, same;
    uint64_t unknown; /* links to unknown keys, which are left out */
    uint64_t records;
} strata_task_imported;

/* Checks all items before it writes. If a key is known, updates that task. A repeat is harmless,
 * and dry_run writes nothing. STRATA_CONFLICT: the items have a cycle. */
int strata_task_import(strata *s, const strata_task_item *items, size_t count, bool dry_run,
                       strata_task_imported *out);

/* --- messages --------------------------------------------------------------------------------- */

typedef struct strata_message {
    const char *id; /* strings are lent */
    const char *from, *to, *text;
    size_t text_size;
    uint64_t time_ms;
    const char *data; /* "" when there is none */
    size_t data_size;
    bool question;
    const char *answers; /* the message that it answers, or "" */
} strata_message;

/* The message stays in the agent's inbox, on every copy, until it is acknowledged.
 * STRATA_NOT_FOUND: unknown agent; `create` sends it anyway. STRATA_LIMIT: the inbox is full. */
int strata_message_send(strata *s, const char *to, const char *text, size_t size, bool create,
                        char id[STRATA_TASK_SIZE]);
typedef struct strata_message_new {
    size_t size;
    const char *to;
    const char *text, *data; /* up to 65,536 bytes each; data may be NULL */
    size_t text_size, data_size;
    bool create;
    const char *answers; /* a message; then `to` may be NULL, for its sender */
    bool question;       /* the sender waits for an answer */
} strata_message_new;
/* The same with data for the agent's program beside the text. */
int strata_message_post(strata *s, const strata_message_new *message, char id[STRATA_TASK_SIZE]);
/* Sends a copy to every other agent that is not gone, and ignores message->to. A notice names each
 * inbox that is full. STRATA_NOT_FOUND: no agent got it. */
int strata_message_post_all(strata *s, const strata_message_new *message,
                            void (*sent)(void *arg, const char *to, const char *id), void *arg);
/* The inbox of an agent, the oldest first. */
int strata_message_each(strata *s, const char *agent, size_t limit,
                        int (*visit)(void *arg, const strata_message *m), void *arg);
/* STRATA_NOT_FOUND: no such message. Doing it again is harmless. */
int strata_message_ack(strata *s, const char *const *ids, size_t count);

typedef struct strata_task_totals {
    uint64_t tasks, unfinished, messages; /* messages: not acknowledged */
    uint64_t ready;             /* open, and waiting for nothing: also claimed, and deferred ones */
    uint64_t waiting, deferred; /* for others; for a time that is still to come */
    uint64_t held;              /* by a state such as "blocked" */
    uint64_t done, failed, cancelled;
    uint64_t claimed; /* live claims; none where another copy decides */
    union {
        uint64_t available; /* ready, and neither claimed nor deferred */
        uint64_t to_be_had; /* its earlier name */
    };
} strata_task_totals;

/* The cost grows with the claims, and with the tasks whose not_before time has come. */
int strata_task_totals_get(strata *s, strata_task_totals *out);

#endif
