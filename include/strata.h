/*
 * strata.h - the C API of Strata: coordination for fleets of agents that share a workspace.
 *
 * One handle (strata *) is one open workspace; any number of processes may have the same one
 * open. A handle is used by one thread at a time. No daemon is needed.
 *
 * Conventions
 *   - Functions return STRATA_OK (0) or a negative code; strata_last_error() then has a message
 *     and a hint. If a write fails with anything but STRATA_OUTCOME_UNKNOWN, nothing was recorded.
 *   - Texts are UTF-8 with a size in bytes beside them where they may be long; STRATA_NUL as
 *     size means "up to the NUL byte". Names (entities, attributes, counters): 1 to 255 bytes,
 *     no control characters, no space at either end. Agents: 1 to 64 of [A-Za-z0-9._-].
 *     Values: up to 65,536 bytes. strata_limits.h names the limits.
 *   - What a function gives out by pointer is *lent*: valid until the next call on the handle,
 *     in a visitor until it returns. A visitor must not call the handle; it returns 0 to go on
 *     and anything else to stop (a negative code becomes the function's result).
 *   - Times are milliseconds since 1970-01-01 UTC. "ms" in a name says so.
 *   - Structures that the caller fills start with `size`: set it to sizeof of the structure.
 */
#ifndef STRATA_H
#define STRATA_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "strata_limits.h"

#ifdef __cplusplus
extern "C" {
#endif

#define STRATA_VERSION "0.2.0"
#define STRATA_NUL     SIZE_MAX

enum {
    STRATA_OK = 0,
    STRATA_USAGE = -1,
    STRATA_INVALID = -2,
    STRATA_LIMIT = -3,
    STRATA_NOT_FOUND = -4,
    STRATA_CONFLICT = -5,
    STRATA_DENIED = -6,
    STRATA_NO_WORKSPACE = -7,
    STRATA_EXISTS = -8,
    STRATA_TIMEOUT = -9,
    STRATA_UNAVAILABLE = -10,
    STRATA_READ_ONLY = -11,
    STRATA_NO_SPACE = -12,
    STRATA_OUTCOME_UNKNOWN = -13,
    STRATA_IO = -14,
    STRATA_DAMAGED = -15,
    STRATA_VERSION_NEWER = -16,
    STRATA_NO_MEMORY = -17,
    STRATA_INTERRUPTED = -18,
    STRATA_INTERNAL = -19,
};

const char *strata_code_name(int code); /* "no_space"; static */
int strata_code_exit(int code);         /* exit status for programs: 0, 1, 2, 3, ... */
const char *strata_version(void);       /* of the library; static */

/* What an entity's name stands for. # and a digit begin a task or message; file: begins a
 * tracked file. */
enum { STRATA_ENTITY_FACT = 0, STRATA_ENTITY_NUMBERED, STRATA_ENTITY_DOCUMENT };
int strata_entity_kind(const char *entity);

typedef struct strata strata;

typedef struct strata_error {
    int code;
    char message[512];
    char hint[512]; /* what to do next; may be empty */
} strata_error;

/* --- set up ------------------------------------------------------------------------- */

typedef struct strata_init_options {
    size_t size;
    const char *state_dir; /* NULL: <git common dir>/strata in a Git repository, else .strata */
    const char *name;      /* of this replica for people; NULL: the host name */
    bool dry_run;
    const char *join;    /* the workspace that this remote of the clone carries; NULL: any */
    bool found;          /* a new workspace, whatever the remotes carry */
    uint32_t network_ms; /* timeout for one answer of a remote; 0: 20,000 */
} strata_init_options;

typedef struct strata_init_result {
    char state_dir[4096];
    char workspace[17]; /* id, hex */
    char replica[17];   /* id, hex */
    char name[65];
    bool created;      /* false: it was there already */
    bool joined;       /* another replica of an existing workspace */
    char remote[2048]; /* if joined: the remote; strata_sync() brings its records */
} strata_init_result;

/*
 * Creates a workspace in dir; a repeat is harmless. If a Git remote already has a workspace,
 * creates another copy of it.
 * STRATA_UNAVAILABLE: a remote is unreachable and no other has one; nothing was created.
 * STRATA_NOT_FOUND: `join` has none. STRATA_INVALID: the file system cannot hold a state.
 * After STRATA_OK, the texts of *error are empty, or a warning about the file system.
 */
int strata_init(const char *dir, const strata_init_options *options, strata_init_result *result,
                strata_error *error);

typedef struct strata_options {
    size_t size;
    const char *state_dir; /* NULL: found from dir, as in strata_init */
    const char *agent;     /* NULL: writes carry no agent */
    const char *program;   /* shown to processes that wait for a lock; NULL: "strata" */
    uint64_t incarnation;  /* which start of the agent; 0: none */
    uint32_t wait_ms;      /* longest wait for a lock or a flush; 0: 10,000 */
    bool read_only;
    uint32_t index_gap; /* ignored; it stays for programs that set it */
} strata_options;

/* Opens the workspace that dir (NULL: $STRATA_DIR, else the current directory) or one of its
 * parents belongs to. STRATA_NO_WORKSPACE when there is none. */
int strata_open(const char *dir, const strata_options *options, strata **out, strata_error *error);
void strata_close(strata *s);
const strata_error *strata_last_error(const strata *s);
/* Where the state is; lent for the life of the handle. */
const char *strata_state_dir(const strata *s);
/* Whether this handle can only read (the state directory is not writable here). */
bool strata_is_read_only(const strata *s);

/* The next notice for the user, such as a torn tail or a new epoch, or NULL. Lent. */
const char *strata_next_notice(strata *s);

/* --- writing ------------------------------------------------------------------------ */

enum strata_op_kind {
    STRATA_OP_OTHER = 0, /* in events only */
    STRATA_SET = 1,
    STRATA_UNSET,
    STRATA_ADD,
    STRATA_REMOVE,
    STRATA_COUNT,
    STRATA_BEAT,
    STRATA_SEEN, /* in events only: another replica's records were received */
    STRATA_ACK,  /* in events only: an overwrite was acknowledged */
    STRATA_EDIT, /* in events only: lines of a tracked file were changed */
};

typedef struct strata_op {
    int kind;           /* STRATA_SET .. STRATA_COUNT */
    const char *entity; /* or the counter's name */
    const char *attribute;
    const char *value;
    size_t value_size;
    bool link;     /* the value names an entity */
    int64_t delta; /* STRATA_COUNT: at most STRATA_DELTA_MAX either way */
} strata_op;

enum {
    STRATA_NO_FLUSH = 1, /* return before the write is on disk */
    STRATA_ANSWER = 2,   /* fill `written`: needs the index, costs a read */
};

typedef struct strata_expect {
    bool absent;       /* expect that there is no value */
    const char *value; /* else exactly this one */
    size_t value_size;
} strata_expect;

/* One value with its origin. Strings are lent. */
typedef struct strata_item {
    int kind; /* STRATA_ITEM_... */
    bool link;
    const char *value; /* NUL-terminated too */
    size_t value_size;
    uint64_t time_ms;
    const char *agent;   /* "" when none */
    const char *replica; /* name of the replica if known, else its id */
    char id[80];         /* of the write: <replica>-<epoch>-<counter>[.<op>] */
    bool shown;
} strata_item;

enum { STRATA_ITEM_VALUE = 0, STRATA_ITEM_ABSENT = 1, STRATA_ITEM_MEMBER = 2 };

/* What one operation did. */
typedef struct strata_written {
    char id[80];
    uint64_t time_ms;
    uint32_t replaced_count; /* values and absences that it replaced */
    strata_item replaced;    /* the one that was shown, when replaced_count > 0; lent */
    bool unseen;             /* the agent had read something older than what it replaced */
    bool changed;            /* add: not there before; remove: was there */
    int64_t total;           /* STRATA_COUNT: the counter afterwards */
} strata_written;

/*
 * Writes at most 1,024 operations as one atomic record. Without STRATA_NO_FLUSH, returns when
 * the record is on disk. `written` is an array of `count`, or NULL.
 * `expect` needs a single SET or UNSET. If the attribute shows another value or is pending, the
 * result is STRATA_CONFLICT, and nothing is recorded.
 */
int strata_write(strata *s, const strata_op *ops, size_t count, unsigned flags,
                 const strata_expect *expect, strata_written *written);

/* Returns when all earlier writes of all processes on this copy are on disk. */
int strata_flush(strata *s);

/* Updates the index ahead of the next read. If another process is doing that, does nothing. */
int strata_idle(strata *s);

/* Sends a heartbeat for the handle's agent. A new status is also a record. Not flushed. */
int strata_beat(strata *s, const char *status);

/* --- reading ------------------------------------------------------------------------ */

typedef struct strata_attribute {
    const char *entity, *attribute;
    const strata_item *items; /* values and absences first, then members */
    size_t count;
    const strata_item *shown; /* NULL: absent, or a set of members */
    bool present;
    bool pending;
} strata_attribute;

/* Reads an attribute, and notes that the agent has read it. as_of_ms 0: now.
 * STRATA_NOT_FOUND: there is nothing to show; *out is still filled. */
int strata_fact_get(strata *s, const char *entity, const char *attribute, uint64_t as_of_ms,
                    strata_attribute *out);

typedef struct strata_fact_query {
    size_t size;
    const char *entity;       /* NULL: all */
    const char *attribute;    /* NULL: all */
    const char *agent;        /* shown value or a member written by; NULL: all */
    uint64_t since_ms;        /* shown value or a member written at or after; 0: all */
    uint64_t until_ms;        /* at or before; 0: all */
    uint64_t as_of_ms;        /* the state as it was then; 0: now */
    const char *after_entity; /* go on after (entity, attribute) of an earlier page */
    const char *after_attribute;
    size_t limit;     /* 0: no limit */
    bool with_absent; /* attributes without a value too */
    bool facts_only;  /* without tasks, messages and tracked files, unless `entity` names one */
} strata_fact_query;

int strata_fact_each(strata *s, const strata_fact_query *query,
                     int (*visit)(void *arg, const strata_attribute *a), void *arg);

/* STRATA_NOT_FOUND when it was never counted (total 0). */
int strata_counter_get(strata *s, const char *name, int64_t *total);
int strata_counter_each(strata *s, const char *prefix,
                        int (*visit)(void *arg, const char *name, int64_t total), void *arg);

/* One operation of one record, as history and log show it. Strings are lent. */
typedef struct strata_event {
    uint64_t cursor; /* position in this replica's order of application; for strata_events */
    char id[80];
    uint64_t time_ms;
    const char *agent;
    const char *replica;
    int kind;                       /* STRATA_SET ... */
    const char *entity, *attribute; /* "" where they do not apply; count: entity is the name */
    const char *value;              /* beat: the status; other: the operation as JSON */
    size_t value_size;
    bool link;
    int64_t delta;
    bool current; /* history: still a current value, absence or member */
    bool first;   /* nothing was known here of this attribute before */
    /* For an edit of a tracked file: each removed line after a "-", and each added line after a
     * "+". Else NULL. In the history, the kind is STRATA_SET, and the value is the whole text
     * after the edit. */
    const char *changes;
    size_t changes_size;
} strata_event;

/* What happened to an entity, or to one attribute of it (else NULL), newest first. */
int strata_history(strata *s, const char *entity, const char *attribute, size_t limit,
                   int (*visit)(void *arg, const strata_event *e), void *arg);

/* Events after a cursor in order of arrival here (0: from the first), at most limit (0: all).
 * *next is the cursor to go on from: subscribe by polling. */
int strata_events(strata *s, uint64_t after, size_t limit, uint64_t *next,
                  int (*visit)(void *arg, const strata_event *e), void *arg);
/* The cursor after the newest event. */
int strata_events_end(strata *s, uint64_t *cursor);
/* Sleeps until there is probably something after the cursor, at most wait_ms. */
int strata_events_wait(strata *s, uint64_t after, uint32_t wait_ms);

/* Full-text search over entities, attributes and current values (all words must occur). */
int strata_search(strata *s, const char *words, size_t limit,
                  int (*visit)(void *arg, const strata_attribute *a), void *arg);

typedef struct strata_agent {
    const char *agent;
    const char *replica;
    const char *status;   /* "" when none was given */
    uint64_t status_ms;   /* since when it has this status; 0: none */
    uint64_t beat_ms;     /* last sign of life */
    uint64_t age_ms;      /* how long ago that was by this machine's clock */
    int state;            /* STRATA_AGENT_...: of its process, by its last sign of life */
    uint64_t incarnation; /* of its registration; 0: not registered */
    uint64_t tasks;       /* how many it has claimed, as far as this copy knows */
} strata_agent;

enum {
    STRATA_AGENT_ALIVE = 0,  /* a sign of life within 2 minutes */
    STRATA_AGENT_SILENT = 1, /* within an hour */
    STRATA_AGENT_GONE = 2,
};

/* Leases the agent's name until an hour after its last command. *incarnation identifies this
 * start: pass it in the strata_options of later handles.
 * STRATA_CONFLICT: the name is registered. With takeover the call succeeds, and the ledger
 * refuses new requests of the earlier incarnation. */
int strata_agent_register(strata *s, bool takeover, uint64_t *incarnation);
int strata_agent_retire(strata *s);

int strata_agent_each(strata *s, int (*visit)(void *arg, const strata_agent *a), void *arg);

/* --- what waits for a decision -------------------------------------------------------- */

enum { STRATA_PENDING_CONFLICT = 0, STRATA_PENDING_UNSEEN = 1 };

typedef struct strata_pending {
    char id[80]; /* for strata_resolve; short, stable while it is pending */
    int kind;
    const char *entity, *attribute;
    const strata_item *items; /* conflict: all candidates, numbered from 1;
                               * unseen: [0] the overwritten value, [1] the new one */
    size_t count;
} strata_pending;

int strata_pending_each(strata *s, int kind, size_t limit,
                        int (*visit)(void *arg, const strata_pending *p), void *arg);

enum { STRATA_TAKE_NUMBER, STRATA_TAKE_LATEST, STRATA_TAKE_VALUE };

typedef struct strata_resolution {
    size_t size;
    int take;
    size_t number;     /* STRATA_TAKE_NUMBER: 1.. */
    const char *value; /* STRATA_TAKE_VALUE */
    size_t value_size;
    bool link;
} strata_resolution;

/* Settles a pending item with one write that supersedes all current candidates. For an unseen
 * overwrite, a NULL resolution acknowledges it. STRATA_NOT_FOUND: no such item. */
int strata_resolve(strata *s, const char *id, const strata_resolution *resolution,
                   strata_written *written);
/* Settles the conflicts of an entity (NULL: all) by their latest values. *count: how many. */
int strata_resolve_all(strata *s, const char *entity, size_t *count);

/*
 * Records the conflicts of a file merge as pending, and flushes them. Each is an attribute of
 * "file:<path>", named by its place and STRATA_MERGE_MARK. Settling one does not write the file.
 * A value that is too long or not text is left out. *kept: how many were recorded.
 */
#define STRATA_MERGE_MARK " (merge)"
typedef struct strata_merge_value {
    const char *text; /* NULL: there is nothing on this side */
    size_t size;
} strata_merge_value;
typedef struct strata_merge_conflict {
    const char *place; /* in the file: a record and its field, or a line */
    strata_merge_value taken, other;
} strata_merge_conflict;
int strata_merge_keep(strata *s, const char *path, const strata_merge_conflict *list, size_t count,
                      size_t *kept);

/* --- the workspace --------------------------------------------------------------------- */

typedef struct strata_replica_info {
    const char *id;
    const char *name; /* "" when unknown */
    uint64_t records; /* applied here, from all its epochs */
    uint64_t last_ms; /* time of its last record */
    int64_t ahead_ms; /* suspect clock: how far ahead of ours its last record is; else 0 */
    bool self;
    const char *version; /* of Strata; "0.1.0" if the copy has recorded none */
} strata_replica_info;

typedef struct strata_status {
    const char *workspace, *replica, *name, *state_dir; /* lent */
    uint32_t epoch;                                     /* ordinal */
    char digest[33];                                    /* of the visible state, hex */
    uint64_t records;                                   /* applied here */
    uint64_t attributes;  /* known attributes of entities, absent ones included */
    uint64_t pending;     /* conflicts */
    uint64_t unseen;      /* overwritten unseen */
    uint64_t waiting;     /* records of others that wait for a predecessor */
    uint64_t quarantined; /* bytes in quarantine */
    uint64_t log_size;    /* bytes */
    const strata_replica_info *replicas;
    size_t replica_count;
    bool read_only;
    bool index_behind; /* the index was not writable: this answer came from the log */
} strata_status;

int strata_status_get(strata *s, strata_status *out);

typedef struct strata_finding {
    int severity;     /* 0 fine, 1 worth knowing, 2 needs repair */
    const char *what; /* one line */
    const char *path; /* "" when none */
    bool fixed;
} strata_finding;

/* Reads and checks all logs. With fix, repairs what it can without loss: it moves data aside,
 * and never deletes it. STRATA_DAMAGED: a finding of severity 2 remains. */
int strata_doctor(strata *s, bool fix, int (*visit)(void *arg, const strata_finding *f), void *arg);

/* Whether a write could be made now: takes the append lock, verifies the tail, writes nothing. */
int strata_check(strata *s);

/*
 * Repairs a log whose flushed part is damaged, so that strata_open() or every write returns
 * STRATA_DAMAGED. Keeps the records before the damage, and moves the rest to quarantine. If
 * another copy has those records, strata_merge_state() brings them back.
 */
int strata_repair(const char *dir, const strata_options *options, strata_error *error);

typedef struct strata_merge_result {
    uint64_t records; /* new here */
    uint64_t writers; /* epochs they came from */
    uint64_t waiting; /* found, but a predecessor is missing */
    uint64_t pending_before, pending_after;
} strata_merge_result;

/* Receives the logs of another copy. dir is its state directory, or a directory that has one.
 * STRATA_CONFLICT: it is another workspace. `adopt` accepts that, unless both have tasks or
 * messages, whose numbers would collide. */
int strata_merge_state(strata *s, const char *dir, bool adopt, strata_merge_result *out);

/* --- exchange through Git ------------------------------------------------------------------- */

/*
 * A sync receives what other copies have published in a Git repository, and publishes this
 * copy's records on refs/strata/<replica>. It leaves Git's index and branches alone. It sends
 * nothing until a person has agreed to the remote. It needs the git program and a workspace in a
 * Git repository. You may interrupt and repeat it at any time.
 */
typedef struct strata_sync_offer {
    const char *remote, *url;
    uint64_t records; /* that become readable there */
    uint64_t entries; /* of the ledger, with results of operations; 0: none, or not asked for */
} strata_sync_offer;

typedef struct strata_sync_options {
    size_t size;
    const char *dir;     /* finds the repository if the state is elsewhere; NULL: "." */
    const char *remote;  /* name of a remote of the clone, or an address or a path */
    bool dry_run;        /* only report what a sync would do now */
    bool take_only;      /* only receive; needs no agreement */
    bool agreed;         /* a person agrees to the remote now */
    uint32_t network_ms; /* longest wait for one answer of the remote; 0: 600,000 */
    /* Called if the remote is not yet agreed to. Returns 1 for yes, 0 for no. NULL: no. */
    int (*ask)(void *arg, const strata_sync_offer *offer);
    /* Called at each step; may be NULL. */
    void (*progress)(void *arg, const char *step);
    void *arg; /* of both */
    /* From now on, also send the ledger, for reading and for moves of the coordinator. This
     * needs its own agreement, once. */
    bool ledger;
    bool
        if_written; /* skip the sync if this copy has written nothing since its last one with the remote */
    uint32_t total_ms; /* longest wait for all answers of the remote together; 0: no limit */
} strata_sync_options;

typedef struct strata_sync_refusal {
    const char *ref, *why;
} strata_sync_refusal;

typedef struct strata_sync_result {
    const char *remote, *url; /* lent, as are the refusals */
    uint64_t sent;    /* records of this copy that were not there before (dry run: would be) */
    uint64_t taken;   /* records received */
    uint64_t changed; /* dry run: copies that have published something new */
    uint64_t waiting; /* found, but a predecessor is missing */
    uint64_t pending_before, pending_after;
    const strata_sync_refusal *refused; /* references that could not be used */
    size_t refused_count;
    uint64_t ledger_sent, ledger_taken; /* entries of the ledger */
} strata_sync_result;

/*
 * Updates the files of the work tree with what it receives, before it sends.
 * STRATA_DENIED: the remote is not agreed to, or it refuses the reference.
 * STRATA_UNAVAILABLE, STRATA_TIMEOUT: the remote is unreachable, or another sync runs here.
 * STRATA_CONFLICT: the remote has another workspace.
 * STRATA_DAMAGED: some references are unusable (`refused`); the rest was exchanged.
 */
int strata_sync(strata *s, const strata_sync_options *options, strata_sync_result *out);
/* Visits the remotes that a person has agreed to. */
int strata_sync_remotes(strata *s, int (*visit)(void *arg, const char *remote), void *arg);
/* --- layer 2: tasks ------------------------------------------------------------------------ */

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
    uint64_t waits;         /* how many of them are not settled */
    bool finished, pending; /* pending: one of its fields has a conflict */
    const char *imported;   /* fields of another tracker, as JSON (see strata_task_import) */
    size_t imported_size;
    const char *holder;      /* the agent that has claimed it */
    uint64_t token, left_ms; /* of that claim */
    uint64_t retries;
} strata_task;

/* STRATA_NOT_FOUND. */
int strata_task_get(strata *s, const char *id, strata_task *out);

enum strata_task_view {
    STRATA_TASKS_READY = 0,  /* by priority, then number */
    STRATA_TASKS_UNFINISHED, /* by number, as the others */
    STRATA_TASKS_BLOCKED,    /* wait for something */
    STRATA_TASKS_FINISHED,
    STRATA_TASKS_ALL,
    STRATA_TASKS_GIVEN_UP, /* failed after STRATA_TASK_RETRIES times: a person decides */
};

typedef struct strata_task_query {
    size_t size;
    int view;
    const char *channel; /* NULL: all */
    const char *agent;   /* NULL: all; else this agent's tasks and unassigned ones */
    const char *parent;  /* NULL: all */
    const char *after;   /* by number: go on after this one */
    size_t limit;        /* 0: no limit */
} strata_task_query;

int strata_task_each(strata *s, const strata_task_query *query,
                     int (*visit)(void *arg, const strata_task *t), void *arg);

/* Visits at most `limit` open dependencies. One that has not arrived has the state "unknown". */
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
} strata_task_change;

/* A finished task can be reopened, and a failed one cancelled. The same end again succeeds, and
 * writes nothing. Any other state or end is STRATA_CONFLICT. STRATA_NOT_FOUND: no such task. */
int strata_task_update(strata *s, const char *id, const strata_task_change *change, unsigned flags);

/* Adds or removes the dependency of id on `on`. *changed: the call changed something.
 * STRATA_CONFLICT: it would make a cycle, which the message shows. */
int strata_task_depend(strata *s, const char *id, const char *on, bool remove, bool *changed);

/* The shortest cycle through a task, as "1 -> 2 -> 1", or "". Lent. If it has more than 16
 * tasks, the text names the first 10 and the last 5, with "... 984 more ..." between them. */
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
} strata_task_end;

/* After this many retries, a task has failed. */
#define STRATA_TASK_RETRIES 5

/* Ends the task in `end` (NULL: none), then claims the best ready task of the query. It ignores
 * the query's view, limit and after.
 * term_ms 0: an hour, which the agent's calls extend. run: 0, or from strata_run_begin(). With a
 * run, the claim also ends with the process, and the process must renew it.
 * STRATA_TIMEOUT: no task was free within wait_ms; the message says why.
 * STRATA_UNAVAILABLE: another copy decides, or a read timed out.
 * After any error, out->ended says whether the end is recorded. */
int strata_task_next(strata *s, const strata_task_query *query, uint64_t wait_ms, uint64_t term_ms,
                     uint64_t run, const strata_task_end *end, strata_task_taken *out);
/* STRATA_TIMEOUT: another agent holds the task. STRATA_CONFLICT: it is finished. */
int strata_task_claim(strata *s, const char *id, uint64_t term_ms, uint64_t run,
                      strata_task_taken *out);
/* STRATA_CONFLICT: the token is not current; the message names the holder. */
int strata_task_release(strata *s, const char *id, uint64_t token);
int strata_task_renew(strata *s, const char *id, uint64_t token, uint64_t term_ms);
/* Also renews the claim. */
int strata_task_checkpoint(strata *s, const char *id, uint64_t token, const char *text, size_t size,
                           uint64_t term_ms);
/* *accepted false: another copy decides; the report is kept for it. */
int strata_task_finish(strata *s, const strata_task_end *end, bool *accepted);
/* Reopens a finished task, in the ledger too. */
int strata_task_reopen(strata *s, const char *id, const char *reason);

/* Begins a run for a long-lived process. If the process dies, its claims with this run are free
 * at once. A child that inherits fd holds them too. */
int strata_run_begin(strata *s, uint64_t *run, int *fd);
void strata_run_end(strata *s, uint64_t run, int fd);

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
    const char *not_before; /* RFC 3339, UTC; NULL: none */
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

/* --- layer 2: messages --- */

typedef struct strata_message {
    const char *id; /* strings are lent */
    const char *from, *to, *text;
    size_t text_size;
    uint64_t time_ms;
    const char *data; /* "" when there is none */
    size_t data_size;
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
} strata_message_new;
/* The same with data for the agent's program beside the text. */
int strata_message_post(strata *s, const strata_message_new *message, char id[STRATA_TASK_SIZE]);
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
    uint64_t claimed;   /* live claims; none where another copy decides */
    uint64_t to_be_had; /* available: ready, and neither claimed nor deferred */
} strata_task_totals;

/* The cost grows with the claims, and with the tasks whose not_before time has come. */
int strata_task_totals_get(strata *s, strata_task_totals *out);

/* --- files: views and tracked files ------------------------------------------------------- */

/*
 * A view is a block of Markdown that shows a part of the state: "heartbeat", "facts" or "queue".
 * strata_files_update() records edits of its lines. Strata keeps the text outside the block. See
 * docs/views.md.
 */
typedef struct strata_view {
    const char *name;    /* strings are lent */
    const char *subject; /* facts: of this entity only; queue: of this channel; "" for all */
    const char *path;    /* relative to the work tree */
    bool committed; /* Git has the file: written after edits, and by strata_view_render() only */
} strata_view;

typedef struct strata_view_options {
    size_t size;
    const char *name;
    const char *subject; /* NULL: none */
    const char *path;    /* relative to the current directory; NULL: the view's usual file */
    bool committed;
} strata_view_options;

/* Adds the view and writes it. STRATA_EXISTS; STRATA_CONFLICT: the usual file has instructions for
 * agents, see the hint. */
int strata_view_add(strata *s, const strata_view_options *options, strata_view *out);
/* Records the view's edits, then removes its block. If that empties the file, deletes it.
 * subject and path may be NULL. STRATA_NOT_FOUND: no such view. */
int strata_view_remove(strata *s, const char *name, const char *subject, const char *path);
int strata_view_each(strata *s, int (*visit)(void *arg, const strata_view *v), void *arg);

/* Whether a text has a view in it. */
bool strata_has_view(const char *text, size_t size);

/* Both sides changed this place. `line` counts from 1 in ours. The texts are borrowed. */
typedef void strata_overlap_visit(void *arg, size_t line, const char *base, size_t base_size,
                                  const char *ours, size_t ours_size, const char *theirs,
                                  size_t theirs_size);
/*
 * Merges three texts with views (base, ours, theirs) for Git. Outside the views it merges by
 * lines, and keeps both versions of an overlap. If the state has seen both sides of a view, it
 * records their edits and renders the state. Otherwise it merges the view's lines, and the next
 * strata_files_update() repairs the view.
 * Without a workspace, s is NULL. The caller frees *merged with free(3).
 */
int strata_view_merge(strata *s, const char *const texts[3], const size_t sizes[3],
                      strata_overlap_visit *overlap, void *arg, char **merged, size_t *size);

typedef struct strata_files_result {
    size_t taken_in; /* edits that became records */
    size_t written;  /* files */
} strata_files_result;

enum {
    STRATA_FILES_EDITS = 1,  /* only record edits; write only edited files */
    STRATA_FILES_ALL = 2,    /* look into every file, whatever its times say */
    STRATA_FILES_RENDER = 4, /* write views that Git has, too */
};

/*
 * Merges three commits of a tracked file (base, ours, theirs) for Git. If the records of both
 * sides are here, the result is the shared text. Otherwise it keeps the lines of both. The
 * caller frees *merged with free(3). STRATA_NOT_FOUND: the file is not tracked here.
 */
int strata_file_merge(strata *s, const char *path, const char *const texts[3],
                      const size_t sizes[3], char **merged, size_t *size);

/*
 * Shares the lines of a file with all copies (docs/tracked-files.md). Strata compares an edit
 * with what its author had read (strata_file_seen), else with the text last written. The file
 * has up to 64 MB of UTF-8, and a line up to 245,760 bytes.
 * path is relative to the current directory. A pattern also covers files that appear later.
 */
int strata_track(strata *s, const char *path);
int strata_untrack(strata *s, const char *path);
/* A tracked file, or a pattern; lent while it is visited. */
typedef struct strata_tracked {
    const char *path; /* from the top of the work tree */
    bool pattern;
    bool held; /* Git put its text there; Strata leaves it until it is edited */
} strata_tracked;
/* Visits the tracked files and patterns of the work tree. */
int strata_file_each(strata *s, int (*visit)(void *arg, const strata_tracked *file), void *arg);
/* Makes the file's current text the shared text. Lines that it lacks are removed on all copies. */
int strata_file_take(strata *s, const char *path);
/* Notes that the handle's agent has read the file. Its next edit is compared with this text. */
int strata_file_seen(strata *s, const char *path);
/* Appends a line of at most 65,536 bytes with one write, and flushes it. The file need not exist
 * or be tracked. */
int strata_append(strata *s, const char *path, const char *text, size_t size);

/* Records the edits of views and tracked files, and writes the files that changed. If there is
 * nothing to do, it costs one stat(2) for each file. strata_next_notice() reports problems with
 * single files. result may be NULL. */
int strata_files_update(strata *s, unsigned flags, strata_files_result *result);

/*
 * Sleeps until a view, a tracked file or the state may have changed. After STRATA_OK, call
 * strata_files_update(); if *all is set, events were lost, so pass STRATA_FILES_ALL.
 * STRATA_TIMEOUT: nothing changed within wait_ms. Uses inotify(7) until strata_close().
 */
int strata_files_wait(strata *s, uint32_t wait_ms, bool *all);

/* --- layer 3: once-only operations -------------------------------------------------------- */

/*
 * An operation is an external effect that must not happen twice, such as a payment. All its
 * callers use the same key. See docs/ledger.md.
 * 1. Call strata_op_begin(). Only the caller that gets STRATA_OP_RUN may act.
 * 2. Call strata_op_report(). If it is certain that nothing happened, call strata_op_refuse().
 * If the caller dies in between, the operation is in doubt until a person settles it.
 */
enum strata_op_class {
    STRATA_NAKED = 0,  /* the effect cannot be looked up (the default) */
    STRATA_KEYED,      /* the service takes a key of ours and removes repeats, for a time */
    STRATA_QUERYABLE,  /* a check command tells whether it happened */
    STRATA_IDEMPOTENT, /* doing it twice is harmless */
};

enum strata_op_state {
    STRATA_OP_UNKNOWN = 0, /* no such key */
    STRATA_OP_PROPOSED,
    STRATA_OP_GRANTED,
    STRATA_OP_EXECUTING,
    STRATA_OP_COMMITTED,
    STRATA_OP_FAILED,
    STRATA_OP_EXPIRED,
    STRATA_OP_IN_DOUBT,
};
const char *strata_op_state_name(int state); /* "in_doubt"; static */

typedef struct strata_operation {
    const char *key; /* strings are lent */
    int state;
    int op_class;
    uint64_t token;
    uint32_t attempts, runs;
    const char *holder;
    bool needs_approval, approved;
    bool alive; /* granted or executing: its process still runs */
    uint64_t proposed_ms, started_ms, ended_ms;
    const void *result;
    size_t result_size;
    const char *evidence, *person;
} strata_operation;

typedef struct strata_op_request {
    size_t size;
    const char *key;
    const void *parameters; /* what is done: the same key with others is refused */
    size_t parameters_size;
    int op_class;
    uint64_t valid_for_ms; /* STRATA_KEYED: how long the service remembers the key; 0: for ever */
    bool needs_approval;
    uint64_t term_ms; /* 0: the caller holds `executor` until it reports. Else it may exit, and
                       * counts as alive for this long after each call */
    bool only_grant;  /* do not start it yet: strata_op_start() before the call is made */
} strata_op_request;

enum {
    STRATA_OP_RUN = 1,  /* do it now, with the token */
    STRATA_OP_REPLAY,   /* done before: here is the result */
    STRATA_OP_BUSY,     /* another executor is running it */
    STRATA_OP_DOUBT,    /* in doubt: do not retry, do not use another key */
    STRATA_OP_MISMATCH, /* the key stands for something else */
    STRATA_OP_APPROVAL, /* a person has to approve it first */
    STRATA_OP_ENDED,    /* failed, rejected or expired: nothing happened */
    STRATA_OP_PRUNED,   /* known before, its result was removed */
};

typedef struct strata_op_answer {
    int answer;                 /* STRATA_OP_RUN ... */
    uint64_t token;             /* STRATA_OP_RUN */
    int executor;               /* STRATA_OP_RUN: a locked descriptor that children inherit;
                                 * while a process has it, the operation cannot be settled */
    strata_operation operation; /* its current state */
} strata_op_answer;

/* Looks the key up. If the operation is to run, grants and starts it, and flushes that.
 * STRATA_UNAVAILABLE: this copy does not decide; nothing was recorded. */
int strata_op_begin(strata *s, const strata_op_request *request, strata_op_answer *answer);
/* After only_grant: records on disk that the effect may happen. A second call gets
 * STRATA_CONFLICT. If the caller did not get STRATA_OK, it must not act. */
int strata_op_start(strata *s, const char *key, uint64_t token);
/* Renews the term. STRATA_CONFLICT: the token is not current. */
int strata_op_renew(strata *s, const char *key, uint64_t token, uint64_t term_ms);
/* Commits the operation with a result of at most 131,072 bytes. On STRATA_OK or STRATA_CONFLICT,
 * it closes `executor`. After any other error, the caller keeps `executor` and can safely report
 * again. */
int strata_op_report(strata *s, const char *key, uint64_t token, const void *result,
                     size_t result_size, int executor);
/* The service said no, or the call was never made: nothing happened, and `proof` shows it. */
int strata_op_refuse(strata *s, const char *key, uint64_t token, const char *proof, int executor);
/* The outcome is not known and will not be: the operation is in doubt from now on. */
int strata_op_abandon(strata *s, const char *key, uint64_t token, int executor);

/* STRATA_NOT_FOUND. An operation whose process has died shows as in doubt. */
int strata_op_get(strata *s, const char *key, strata_operation *out);
int strata_op_each(strata *s, int state, const char *after, size_t limit,
                   int (*visit)(void *arg, const strata_operation *o), void *arg);

enum { STRATA_SETTLE_COMMITTED, STRATA_SETTLE_FAILED, STRATA_SETTLE_RETRY };
/* For a named person. STRATA_CONFLICT: the operation is not in doubt.
 * STRATA_UNAVAILABLE: one of its processes may still run. */
int strata_op_settle(strata *s, const char *key, int outcome, const char *person,
                     const char *evidence, const void *result, size_t result_size);
int strata_op_decide(strata *s, const char *key, bool approve, const char *person,
                     const char *reason);
int strata_op_again(strata *s, const char *key, const char *person, const char *reason);
/* Commits a queryable operation in doubt, because its check found the effect.
 * STRATA_UNAVAILABLE: one of its processes still runs. STRATA_DENIED: it is not queryable. */
int strata_op_checked(strata *s, const char *key, const char *evidence, const void *result,
                      size_t result_size);
/* Forgets the results of operations that ended more than older_than_ms ago. Their keys stay
 * known, so they do not run again. *count: how many. */
int strata_op_prune(strata *s, uint64_t older_than_ms, uint64_t *count);

/* --- layer 3: the coordinator ----------------------------------------------------------------- */

typedef struct strata_coordinator {
    bool here;           /* this copy of the workspace decides */
    uint64_t generation; /* grows with every move */
    uint64_t position;   /* entries of the ledger that are known here */
    char head[33];       /* their checksum, hex; equal heads mean equal ledgers */
    bool doubt;          /* a forced move left unknown keys in doubt */
    bool sealed;         /* this ledger has ended: `successor` goes on */
    char successor[256]; /* the place that goes on, or that began this generation; may be "" */
    char place[96];      /* this place, as `strata coordinator move --to` wants it */
} strata_coordinator;

int strata_coordinator_get(strata *s, strata_coordinator *out);
/* STRATA_OK: this copy decides. STRATA_UNAVAILABLE: it does not, and the error says what to do.
 * Lists of operations, locks and reservations then show the ledger as last received. */
int strata_coordinator_here(strata *s);
/*
 * A planned move, for a named person. If the other copy's `dir` is reachable, call
 * strata_coordinator_hand_over() on the coordinator. Otherwise:
 * 1. Call strata_coordinator_seal() with the other copy's `place`. Now no copy decides.
 * 2. Bring the ledger there, with strata_merge_state() or a sync.
 * 3. Call strata_coordinator_accept() there.
 * STRATA_CONFLICT: the ledger is not sealed for that place.
 * STRATA_UNAVAILABLE: this copy does not decide.
 */
int strata_coordinator_hand_over(strata *s, const char *dir, const char *person,
                                 const char *reason);
int strata_coordinator_seal(strata *s, const char *place, const char *person, const char *reason);
int strata_coordinator_accept(strata *s, const char *person);
/*
 * For a named person: if the coordinator is gone for good, makes this copy decide. The end of
 * the old ledger may be missing. So every unfinished operation and every unknown key is in doubt
 * from now on.
 */
int strata_coordinator_force(strata *s, const char *person, const char *reason);
/*
 * Declares that this state was rolled back in a way that Strata cannot see, as with the snapshot of a whole
 * machine. The copy goes on in a new epoch. If it decides, this is a forced move to itself, which
 * records `by` and `reason`. It never makes a copy decide that did not.
 */
int strata_restored(strata *s, const char *by, const char *reason);

/* One command of the ledger, lent for the visit. Unused fields are "" or 0. */
typedef struct strata_command {
    uint64_t position; /* of its entry; several commands may be one entry */
    uint64_t time_ms;
    const char *agent, *command; /* command: "propose", "settle", "lease-acquire", ... */
    const char *key;             /* operation, lock, task, pattern */
    const char *kind;            /* of a lease: "lock", "claim", "agent", "path" */
    const char *op_class;        /* propose */
    uint64_t token;
    const char *outcome; /* settle, claim-finish: "committed", "failed", "retry" */
    const char *person, *evidence;
    const char *successor; /* seal, generation: a place */
    uint64_t generation;
    bool forced, by_check;
    uint64_t result_size; /* bytes of its result */
    bool alternative;     /* applies only if no earlier alternative of the entry was granted */
    const char *tree;     /* of a reservation: the id of its work tree */
    /* "done"; "same": nothing changed; "skipped": an earlier alternative was granted. Not
     * carried out: "refused", "mismatch", "stale", "held", "ended", "pruned", "person",
     * "sealed", "invalid". "": the command is from a newer version. */
    const char *verdict;
} strata_command;

/* Visits the commands of at most `limit` entries (0: all) after position `after`. A command is a
 * request; its verdict says whether it was carried out. */
int strata_commands(strata *s, uint64_t after, uint64_t limit,
                    int (*visit)(void *arg, const strata_command *c), void *arg);

/* Reads the whole ledger and checks its chain of checksums.
 * STRATA_DAMAGED: it is broken, or differs from the index; the error says where. */
int strata_log_verify(strata *s, strata_coordinator *out);

/* --- layer 3: locks ------------------------------------------------------------------------- */

typedef struct strata_lock {
    const char *name, *holder; /* lent */
    uint64_t token;            /* grows with every grant of anything */
    bool held;
    uint64_t left_ms; /* until it lapses, by this machine's clock */
    uint64_t since_ms;
} strata_lock;

/* STRATA_TIMEOUT: timed out after wait_ms; *out names the holder.
 * run: 0, or from strata_run_begin(). With a run, the lock also ends when all processes that
 * have its descriptor are dead. */
int strata_lock_acquire(strata *s, const char *name, uint64_t ttl_ms, uint64_t wait_ms,
                        uint64_t run, strata_lock *out);
/* STRATA_CONFLICT: the token is not the current one; the lock is lost. */
int strata_lock_renew(strata *s, const char *name, uint64_t token, uint64_t ttl_ms);
int strata_lock_release(strata *s, const char *name, uint64_t token);
int strata_lock_each(strata *s, int (*visit)(void *arg, const strata_lock *l), void *arg);
/* STRATA_CONFLICT: the lock is not held with this token. STRATA_OK is only advice, because the
 * lock may be lost right afterwards. */
int strata_fence(strata *s, const char *name, uint64_t token);

/* --- layer 3: reservations of paths ---------------------------------------------------------- */

typedef struct strata_reservation {
    const char *pattern, *holder, *reason; /* lent */
    const char *tree;                      /* which work tree: an id */
    bool here;                             /* of the work tree that was asked for */
    bool shared;
    uint64_t token, left_ms, since_ms;
} strata_reservation;

#define STRATA_PATH_SIZE 4096 /* PATH_MAX, with the NUL byte */

/* Finds the root of the work tree of dir (NULL: the current directory). The root has .git or
 * .strata; if there is none, it is dir itself. False: dir does not exist. */
bool strata_work_tree(const char *dir, char tree[STRATA_PATH_SIZE]);

/* The same for a file, which need not be there, and its path from that root. */
bool strata_work_tree_of(const char *file, char tree[STRATA_PATH_SIZE],
                         char path[STRATA_PATH_SIZE]);

typedef struct strata_reserve_request {
    size_t size;
    const char *tree;    /* path of the work tree's root; its files are not those of another */
    const char *pattern; /* relative to the root; see docs/ledger.md */
    const char *reason;  /* may be NULL */
    bool shared;
    uint64_t ttl_ms; /* at most 30 days */
} strata_reserve_request;

/* Reserves the paths for the handle's agent. A repeat renews the term.
 * STRATA_TIMEOUT: another agent has some of them in this work tree; the message names it. */
int strata_reserve(strata *s, const strata_reserve_request *request, uint64_t *token);
/* STRATA_CONFLICT: there is none with this token. */
int strata_reserve_release(strata *s, const char *tree, const char *pattern, uint64_t token);
/* Visits all reservations, those that cover `path`, or those that overlap `pattern`. */
int strata_reserve_each(strata *s, const char *tree, const char *path, const char *pattern,
                        int (*visit)(void *arg, const strata_reservation *r), void *arg);

#ifdef __cplusplus
}
#endif
#endif
