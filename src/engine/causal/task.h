/*
 * task.h - layer 2: what facts about tasks and messages mean, and the rows that answer for them.
 *
 * A task or a message is an entity `#143` or, made on another replica than the founding one,
 * `#143@pi-3f9a2c`. It has attributes like any entity (state.h), so conflicts,
 * history and merging are those of facts:
 *
 *   title        what is to be done; an entity with a title is a task
 *   state        none or "open"; "done", "failed", "cancelled" (finished); anything else holds it
 *   depends      members, links to tasks: it is not ready before each is done or cancelled
 *   channel      none: "default"                   agent     its assignee, maybe `ann@pi`
 *   priority     "0" (first) to "4"; none: 2       not_before  RFC 3339, UTC
 *   key          chosen by its author, to prevent a duplicate; see task_same_key.h
 *   message, to  a message and its recipient; `acknowledged`: the message was read
 *   reported     an outcome that an agent reported on a copy that does not decide
 *   place        a number that orders it within its priority; none: by the task's number
 *   parent       the task that it is a part of
 *   group        no agent gets it; `complete`: a record has noted that all its parts are settled
 *   at_once      a group's limit on claims         attempt  the running attempt has a timeout
 *   submitted    with the state "review": this agent's work waits to be accepted
 *   data, result, reason, checkpoint, retries, ...  no meaning here; task_fields.c lists them all
 *
 * The derived rows follow these rules. If some live values of `state` are finished, the latest of
 * them is the state of the task; only a write that supersedes it reopens the task. Otherwise the
 * shown value is the state. A dependency is settled when it is done or cancelled. A dependency that
 * is unknown, failed or not a task is not settled. A task is ready when it has a title and no
 * message, is open, and all its dependencies are settled. The reader compares not_before with the
 * clock.
 *
 * The groups around a task are its parent, that one's parent and so on, as long as they are groups.
 * Such a group holds the task up if it is on hold, failed or cancelled, or has a dependency that is
 * not settled. Its not_before applies to the task too.
 *
 * Rows (all begin with 'q'; not visible state: no part of the digest). An ID is the number, 8
 * bytes big-endian, the suffix, and a NUL byte, so that IDs sort by number:
 *   't' ID                              the summary of one task or message
 *   'o' ID                              tasks that are not finished
 *   'b' ID                              open tasks that wait for others
 *   'r' channel 0 agent 0 priority, u64 place, ID     ready, without not_before
 *   'd' u64 not_before, ID              ready, with it (ms)
 *   'D' as 'r', with u64 not_before before the ID     the same tasks, best first
 *   'v' target entity 0 ID              ID depends on the target
 *   'k' key 0 ID                        tasks with this key
 *   'i' agent 0 ID                      messages not acknowledged; the summary has no more of them
 *   'I' agent 0                         varint: how many
 *   'f' ID                              tasks that have failed
 *   'w' ID                              has a report that is not yet accepted or refused
 *   'p' parent entity 0 ID              ID is a part of the parent
 *   'a' ID                              in review
 *   'l' ID                              unfinished groups with at_once
 *   'c' ID                              needs a record: it has `attempt`, or `complete` is outdated
 *   'h' ID                              open tasks that are folded into a twin
 *   's' ID                              the first task of each disputed key
 *   'n'                                 struct st_task_totals
 * Finishing a task costs in proportion to what depends on it, a new dependency is one row and one
 * count; no change reads more than it changes.
 */
#ifndef ST_CORE_TASK_H
#define ST_CORE_TASK_H

#include "engine/core/state.h"

struct st_task_id {
    uint64_t number;
    struct st_str suffix; /* "": of the founding replica */
};

/* False for anything but the canonical spelling. The suffix is lent by the entity. */
bool st_task_id_parse(struct st_str entity, struct st_task_id *out);
void st_task_id_add(struct st_buf *out, struct st_task_id id); /* "#143@pi-3f9a2c" */

enum st_task_state {
    ST_TASK_OPEN,
    ST_TASK_HELD, /* any other word, by hand */
    ST_TASK_DONE,
    ST_TASK_FAILED,
    ST_TASK_CANCELLED,
};

static inline bool st_task_finished(enum st_task_state s)
{
    return s >= ST_TASK_DONE;
}

enum st_task_state st_task_state_of(struct st_str value); /* "": open */
/* Whether a wins over b, of two live values of `state`. */
bool st_task_state_better(const struct st_item *a, const struct st_item *b);

#define ST_PRIORITY_MAX     4
#define ST_PRIORITY_DEFAULT 2
#define ST_CHANNEL_DEFAULT  "default"

/* The groups around a task that count. Plans are far flatter, and a cycle of parents ends here. */
#define ST_GROUP_DEPTH_MAX 16

/* What a summary says about the other tasks of its key; see task_same_key.h. */
struct st_twin_summary {
    bool shares_key; /* if not, all members are zero */
    bool disputed, worked, aside;
    struct st_str lead; /* the entity that it is folded into, lent by the row; "": none */
    enum st_task_state lead_state;
    uint64_t waits, parts, open_parts; /* of the task and its twins together */
};

struct st_task {
    bool is_task, is_message, acknowledged, reported;
    bool is_group, complete, limited, timed, submitted, says_review;
    bool held_up; /* by a group around it */
    enum st_task_state state;
    uint8_t priority;
    uint64_t waits;             /* dependencies that are not settled */
    uint64_t parts, open_parts; /* open: not settled */
    uint64_t place, not_before_ms, groups_not_before_ms;
    struct st_str channel, agent, key, to, parent; /* lent by the row; "" when there is none */
    struct st_twin_summary twin;
};

static inline bool st_task_folded(const struct st_task *t)
{
    return t->twin.lead.n > 0;
}

/* Whether lists and totals have it. */
static inline bool st_task_counts(const struct st_task *t)
{
    return t->is_task && !t->is_message && !st_task_folded(t);
}

/* The state that other tasks go by. */
static inline enum st_task_state st_task_joint_state(const struct st_task *t)
{
    return st_task_folded(t) ? t->twin.lead_state : t->state;
}

static inline bool st_task_settled(const struct st_task *t)
{
    enum st_task_state state = st_task_joint_state(t);
    return state == ST_TASK_DONE || state == ST_TASK_CANCELLED;
}

static inline uint64_t st_task_dependency_waits(const struct st_task *t)
{
    return t->twin.shares_key ? t->twin.waits : t->waits;
}

/* The parts of twins are mostly twins themselves. So those of the others count last. */
static inline uint64_t st_task_open_parts(const struct st_task *t)
{
    return t->open_parts > 0 ? t->open_parts : t->twin.open_parts;
}

/* All that it waits for. An open group without open parts waits for one. */
static inline uint64_t st_task_waits(const struct st_task *t)
{
    uint64_t open_parts = st_task_open_parts(t);
    uint64_t parts = open_parts > 0 ? open_parts : t->state == ST_TASK_OPEN;
    return st_task_dependency_waits(t) + t->held_up + (t->is_group ? parts : 0);
}

static inline bool st_task_ready(const struct st_task *t)
{
    return st_task_counts(t) && t->state == ST_TASK_OPEN && st_task_waits(t) == 0;
}

static inline bool st_task_holds_up_parts(const struct st_task *t)
{
    enum st_task_state state = st_task_joint_state(t);
    bool waits = st_task_dependency_waits(t) > 0;
    return t->is_group && (state == ST_TASK_OPEN ? waits : state != ST_TASK_DONE);
}

/* Whether a record has to finish the group, or to open it again. */
static inline bool st_task_group_due(const struct st_task *t)
{
    if (!t->is_group || st_task_folded(t))
        return false;
    if (t->complete)
        return st_task_open_parts(t) > 0;

    bool has_parts = t->parts > 0 || t->twin.parts > 0;
    return t->state == ST_TASK_OPEN && has_parts && st_task_open_parts(t) == 0 &&
           st_task_dependency_waits(t) == 0;
}

static inline bool st_task_in_review(const struct st_task *t)
{
    return t->says_review && t->submitted;
}

static inline uint64_t st_task_not_before(const struct st_task *t)
{
    return t->not_before_ms > t->groups_not_before_ms ? t->not_before_ms : t->groups_not_before_ms;
}

/* The distance between the places of two tasks that follow each other, and were never moved. */
#define ST_PLACE_STEP (UINT64_C(1) << 16)
uint64_t st_task_place(const struct st_task *t, struct st_task_id id);

static inline bool st_task_in_inbox(const struct st_task *t)
{
    return t->is_message && !t->acknowledged && t->to.n > 0;
}

struct st_task_totals {
    uint64_t tasks, unfinished, ready, messages; /* messages: not acknowledged */
    uint64_t waiting, deferred; /* of the open ones; deferred: ready, with a not_before */
    uint64_t failed, cancelled;
};

/* RFC 3339 in UTC with seconds and maybe milliseconds, as the program writes it. */
bool st_time_parse(struct st_str text, uint64_t *ms);

/* --- reading; rows are lent as by the store --------------------------------------------------- */

/* ST_NOT_FOUND if the task or message is unknown. */
enum st_code st_task_read(const struct st_kv *kv, struct st_str entity, struct st_buf *scratch,
                          struct st_task *out);
enum st_code st_task_totals_read(const struct st_kv *kv, struct st_task_totals *out);

/* Keys and prefixes, appended to out. */
void st_task_key(struct st_buf *out, struct st_task_id id); /* 't' ID */
void st_task_key_ready(struct st_buf *out, char list, struct st_str channel, struct st_str agent);
void st_task_key_dependents(struct st_buf *out, struct st_str target);
void st_task_key_parts(struct st_buf *out, struct st_str parent);
void st_task_key_keyed(struct st_buf *out, struct st_str key);
void st_task_key_inbox(struct st_buf *out, struct st_str agent);
void st_task_key_inbox_count(struct st_buf *out, struct st_str agent);
/* Takes an ID off the end of a key: the ID begins at `at`. */
bool st_task_id_take(struct st_str key, size_t at, struct st_task_id *out);
/* Splits the key of a row 'r' or 'D'. */
struct st_task_ready_key {
    struct st_str channel, agent;
    uint8_t priority;
    uint64_t place, not_before_ms;
    struct st_task_id id;
};
bool st_task_ready_split(struct st_str key, struct st_task_ready_key *out);
bool st_task_deferred_split(struct st_str key, uint64_t *not_before_ms, struct st_task_id *id);
enum st_code st_task_decode(struct st_str row, struct st_task *out);

void st_task_key_dependent(struct st_buf *out, struct st_str target, struct st_task_id id);

/* The kinds of rows that list a task, depending on its summary. */
#define ST_TASK_SHARED_KEY_LISTS "hs" /* these only if it shares its key */
#define ST_TASK_LISTS            "obrdDfkiwpalc"
/* Appends the key of the task in one of these lists. Appends nothing if the task is not in it. */
void st_task_key_listed(struct st_buf *out, char list, const struct st_task *t,
                        struct st_task_id id);

/* Whether Strata keeps this attribute of a task only for itself. Text for people leaves it out. */
bool st_task_attribute_is_internal(const char *attribute);

void st_task_encode(struct st_buf *out, const struct st_task *t);
void st_task_totals_encode(struct st_buf *out, const struct st_task_totals *t);

#endif
