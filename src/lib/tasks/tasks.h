/* tasks.h - shared by the files that implement tasks and messages. */
#ifndef ST_TASKS_H
#define ST_TASKS_H

#include "lib/ledger/claims.h"

/* "2026-11-26T09:00:00.000Z" */
#define ST_TIME_SIZE 32
/* False: after the year 9999. */
bool st_task_time(uint64_t ms, char out[ST_TIME_SIZE]);

/* Returns the query with all fields. The caller's struct may be from an older version, and
 * shorter. */
strata_task_query st_task_query_whole(const strata_task_query *q);

/* The tasks that this agent may take now, unless they are claimed. */
struct st_candidates {
    char (*entities)[ST_NUMBERED_SIZE + 1]; /* best first; room for max */
    size_t max, count;
    bool all;           /* there are no more than these */
    bool assigned;      /* the first is for the agent on this copy, and needs no claim */
    bool only_assigned; /* input: list only such tasks */
};
int st_task_candidates(strata *s, const strata_task_query *q, struct st_candidates *c);

/* An operation on a task or message. entity NULL: the record's first new number. */
struct st_op st_task_op(enum st_op_kind kind, const char *entity, const char *attribute,
                        struct st_str value);
/* A record of the handle's agent. */
struct st_record st_task_record(const strata *s, struct st_op *ops, size_t count);

/* "#143@pi" */
void st_task_id_text(struct st_task_id id, char out[ST_NUMBERED_SIZE + 1]);

/* Brings the channels and s->held up to date with the ledger, and begins a read. */
int st_task_begin(strata *s);

/* --- task_outcomes.c -------------------------------------------------------------------------- */

/* Copies all that the ledger has accepted, and the channels lack. */
int st_task_copy_all(strata *s);
/* Within a read: the shown value, and what is live beside it in s->read. "" when there is none. */
enum st_code st_task_shown(strata *s, const char *entity, const char *attribute, struct st_str *out,
                           struct st_attribute *a);
/* The same as a number. *dot (may be NULL): the record that wrote it. */
enum st_code st_task_shown_number(strata *s, const char *entity, const char *attribute,
                                  uint64_t *out, struct st_dot *dot);

/* --- task_remote_ends.c ----------------------------------------------------------------------- */

/* Stores an end until the copy that decides has seen it. STRATA_CONFLICT: this claim already has
 * another report. */
int st_task_report(strata *s, const struct st_claim_end *end);
/* Submits the reports of other copies to the ledger. If another copy decides, does nothing. */
int st_task_reports_decide(strata *s);

/* --- taking and ending ------------------------------------------------------------------------ */

void st_task_taken(const struct st_claim *c, strata_task_taken *out);
/* Gives back a claim that was just granted, and clears it in *taken. Returns `why`, with the
 * handle's error as it was, or STRATA_OUTCOME_UNKNOWN if the claim may still stand. */
int st_task_give_back(strata *s, const char *entity, strata_task_taken *taken, int why);

/* The text of a retry is "NOT_BEFORE_MS\nREASON"; the time 0 means at once. */

/* Records a retry in the channel, without the ledger. */
int st_task_write_retry(strata *s, const char *entity, uint64_t retried, struct st_str text);
/* Accepts any text. If it has no time, all of it is the reason. */
void st_task_retry_parse(struct st_str text, uint64_t *not_before_ms, struct st_str *reason);

/* --- finding and reading ---------------------------------------------------------------------- */

/* The result of a read of the index as a code of the API. */
static inline int st_task_code(strata *s, enum st_code got)
{
    if (got != ST_OK)
        st_lib_index_fault(s, got);
    return got;
}
/* Reads the summary of a task or message, as st_task_read() does. */
enum st_code st_task_summary(strata *s, const char *entity, struct st_task *out);
/* Finds the next task or message in the rows whose key is list(name) and an ID (core/task.h).
 * `entity` is the previous one, or "". ST_NOT_FOUND: there are no more. */
enum st_code st_task_list_next(strata *s, void (*list)(struct st_buf *, struct st_str),
                               const char *name, char entity[ST_NUMBERED_SIZE + 1]);
/* Finds and reads a task, in a read of its own. */
int st_task_look(strata *s, const char *id, char entity[ST_NUMBERED_SIZE + 1], strata_task *out);
/* Finds the task or message that a caller means; entity gets "#143". Within a read. */
int st_number_find(strata *s, const char *id, char entity[ST_NUMBERED_SIZE + 1]);
/* The same, but refuses a message. */
int st_task_find(strata *s, const char *id, char entity[ST_NUMBERED_SIZE + 1]);
/* The name of an entity "#143" without the #, lent; "" when it is none. */
const char *st_task_name(strata *s, struct st_str entity);
/* The first task with this key; ST_NOT_FOUND. */
enum st_code st_task_keyed(strata *s, const char *key, char entity[ST_NUMBERED_SIZE + 1]);
/* Reads a task's summary and attributes into *out, lent by the arena. Or ST_NOT_FOUND. */
enum st_code st_task_fill(strata *s, struct st_str entity, strata_task *out);
/* Reads the live claims into s->held. Call it outside a read. */
int st_task_held(strata *s);
/* NULL: the task is not claimed. */
const struct st_held_one *st_task_holder(const strata *s, struct st_str entity);
/* Whether the channel allows a claim on the task. Within a read. */
enum st_code st_task_may_take(strata *s, const strata_task_query *q, const char *entity, bool *may);
/* Copies into the channels what the ledger has accepted, and decides about reports. */
int st_task_settle(strata *s);
/* Whether the name has the form agent@copy. */
static inline bool st_task_assigned(const char *agent)
{
    return strchr(agent, '@') != NULL;
}

/* If dependencies lead from `from` to `to`, *path gets the names on the way. ST_NOT_FOUND: they do
 * not. ST_LIMIT: too many to search. */
enum st_code st_task_path(strata *s, struct st_str from, struct st_str to, const char **path);

#endif
