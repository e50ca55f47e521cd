/* facts.h - layer 1: facts, counters, history and conflicts. Include it through strata.h. */
#ifndef STRATA_FACTS_H
#define STRATA_FACTS_H

/* --- writing ---------------------------------------------------------------------------------- */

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

/*
 * Some of Strata's own facts are for a person: a write that would lift a person's pause or the rule for
 * reviews, or answer a case, fails with STRATA_DENIED. With `asks`, the caller has made sure that a person
 * asks for the writes that follow. Returns the earlier setting. Put that back before files are updated,
 * because an edit of a view may be anyone's. Since 0.6.0.
 */
bool strata_person_asks(strata *s, bool asks);
/* STRATA_DENIED: that would refuse this operation now. Writes nothing. Since 0.6.0. */
int strata_person_check(strata *s, const strata_op *op);

/* Returns when all earlier writes of all processes on this copy are on disk. */
int strata_flush(strata *s);

/* Updates the index ahead of the next read. If another process is doing that, does nothing. */
int strata_idle(strata *s);

/* Sends a heartbeat for the handle's agent. A new status is also a record, which is flushed. */
int strata_beat(strata *s, const char *status);

/* --- reading ---------------------------------------------------------------------------------- */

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
    bool repeats; /* strata_events: it sets a task's state or checkpoint to what it was */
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
/* The same, but it finds a message only if `agent` (NULL: any) is its sender or recipient. With an
 * agent and a limit, it does not wait long for the text index: a notice says how much is missing. */
int strata_search_for(strata *s, const char *agent, const char *words, size_t limit,
                      int (*visit)(void *arg, const strata_attribute *a), void *arg);

typedef struct strata_search_query {
    size_t size;
    const char *words;
    const char *agent; /* as for strata_search_for() */
    size_t limit;      /* 0: all */
    bool partial;      /* if nothing has all the words, visit what has some, the best first */
} strata_search_query;

/* A line of a value in which a search found a word. */
typedef struct strata_match_line {
    size_t number;    /* from 1 */
    const char *text; /* without its line end, and without a NUL */
    size_t size;
    size_t
        offset; /* bytes up to the end of the first word, or beginning of a word, that was found */
} strata_match_line;

/* A match has at most so many lines: those with the most words. */
#define STRATA_MATCH_LINES_MAX 10

typedef struct strata_match {
    const strata_attribute *attribute;
    bool partial;                   /* it lacks some of the words */
    const strata_match_line *lines; /* of the shown value, in their order */
    size_t line_count;              /* 0: the words are only in the names, or in members */
    size_t more_line_count;         /* further lines with a word */
} strata_match;

/* A search that also says where the words are. The match is lent for the visit. */
int strata_search_each(strata *s, const strata_search_query *query,
                       int (*visit)(void *arg, const strata_match *match), void *arg);

/* --- what waits for a decision ---------------------------------------------------------------- */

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

/* The id of a conflict, a dot, and a checksum of its values. With this id, strata_resolve() returns
 * STRATA_CONFLICT if the values have changed. */
void strata_pending_exact_id(const strata_pending *p, char out[80]);
/* Settles a pending item with one write that supersedes all current candidates. For an unseen
 * overwrite, a NULL resolution acknowledges it. STRATA_NOT_FOUND: no such item. */
int strata_resolve(strata *s, const char *id, const strata_resolution *resolution,
                   strata_written *written);
/* For a conflict that is no longer pending: the cursor of the last event that wrote its place.
 * STRATA_NOT_FOUND: none of the recent events did. */
int strata_pending_settled(strata *s, const char *id, uint64_t *cursor);
/* Lets one process at a time check a case and answer it. Close *fd to let the next one in.
 * STRATA_TIMEOUT: another process kept its turn for wait_ms. */
int strata_answer_turn(strata *s, uint32_t wait_ms, int *fd);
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

#endif
