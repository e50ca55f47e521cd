/*
 * tasks.h - what the files of the tasks share beyond handle.h: how a task's end is put to the
 * ledger.
 */
#ifndef ST_TASKS_H
#define ST_TASKS_H

#include "lib/ledger/claims.h"

/* "2026-11-26T09:00:00.000Z" */
#define ST_TIME_SIZE 32
/* False: after the year 9999. */
bool st_task_time(uint64_t ms, char out[ST_TIME_SIZE]);

/* With all fields, as the caller's may be of an older version, and shorter: what is passed on inside is
 * whole. */
strata_task_query st_task_query_whole(const strata_task_query *q);

/* What this agent may take now, but for claims. */
struct st_candidates {
    char (*entities)[ST_NUMBERED_SIZE + 1]; /* best first; room for max */
    size_t max, count;
    bool all;           /* there are no more than these */
    bool assigned;      /* the first is for the agent on this copy, and needs no claim */
    bool only_assigned; /* wanted: nothing else */
};
int st_task_candidates(strata *s, const strata_task_query *q, struct st_candidates *c);

/* "#143@pi" */
void st_task_id_text(struct st_task_id id, char out[ST_NUMBERED_SIZE + 1]);

/* Begins a read; what the ledger knows comes first. */
int st_task_begin(strata *s);

/* --- task_outcomes.c ------------------------------------------------------------------------------- */

/* Copies all that the ledger has accepted, and the channels lack. */
int st_task_copy_all(strata *s);
/* Within a read: the shown value, and what is live beside it in s->read. "" when there is none. */
enum st_code st_task_shown(strata *s, const char *entity, const char *attribute, struct st_str *out,
                           struct st_attribute *a);
/* The same as a number. dot: of the record that said so; may be NULL. */
enum st_code st_task_shown_number(strata *s, const char *entity, const char *attribute,
                                  uint64_t *out, struct st_dot *dot);

/* --- task_remote_ends.c ---------------------------------------------------------------------------- */

/* Keeps an end until the copy that decides has seen it. STRATA_CONFLICT: another one of this claim is
 * kept. */
int st_task_report(strata *s, const struct st_claim_end *end);
/* Puts to the ledger what others have reported; where another copy decides nothing happens. */
int st_task_reports_decide(strata *s);

/* --- task_claims.c ----------------------------------------------------------------------------- */

void st_task_taken(const struct st_claim *c, strata_task_taken *out);
/* Gives back a claim that was just granted, and clears it in *taken. Returns `why`, with the handle's
 * error as it was, or STRATA_OUTCOME_UNKNOWN if the claim may still stand. */
int st_task_give_back(strata *s, const char *entity, strata_task_taken *taken, int why);

/*
 * An end as the ledger takes it. A task that may be tried again is given back with a text that says
 * from when on: "NOT_BEFORE_MS\nREASON", 0 for at once.
 */
struct st_task_ending {
    struct st_claim_end end; /* its strings: `text`, or of who asked */
    struct st_buf text;
};

/* `retried`: how often it was tried again before; after the last time it has failed. To be released
 * also when it fails. */
int st_task_ending_init(strata *s, struct st_task_ending *e, const char *entity,
                        const strata_task_end *asked, uint64_t retried);
void st_task_ending_release(struct st_task_ending *e);
/* Says in the channel that it may be tried again, where no ledger is asked. */
int st_task_tell_retry(strata *s, const char *entity, uint64_t retried, struct st_str text);
/* Any text: one without a time is all reason. */
void st_task_retry_parse(struct st_str text, uint64_t *not_before_ms, struct st_str *reason);

/* --- task_write.c, task_read.c, task_graph.c ------------------------------------------------------- */

/* Finds the task or message that a caller means; entity gets "#143". Within a read. */
int st_number_find(strata *s, const char *id, char entity[ST_NUMBERED_SIZE + 1]);
/* The same of a task; what is a message is refused. */
int st_task_find(strata *s, const char *id, char entity[ST_NUMBERED_SIZE + 1]);
/* The name of an entity "#143" without the #, lent; "" when it is none. */
const char *st_task_name(strata *s, struct st_str entity);
/* The first task with this key; ST_NOT_FOUND. */
enum st_code st_task_keyed(strata *s, const char *key, char entity[ST_NUMBERED_SIZE + 1]);
/* What is known of it, summary and attributes. ST_NOT_FOUND; *out lent by the arena. */
enum st_code st_task_fill(strata *s, struct st_str entity, strata_task *out);
/* Looks at them anew, into s->held. Not within a read. */
int st_task_held(strata *s);
/* NULL: nobody has it. */
const struct st_held_one *st_task_holder(const strata *s, struct st_str entity);
/* Whether a claim on it would be right as it stands in the channel. Within a read. */
enum st_code st_task_may_take(strata *s, const strata_task_query *q, struct st_str entity,
                              bool *may);
/* Copies into the channels what the ledger has accepted, and decides about reports. */
int st_task_settle(strata *s);
/* Whether an agent's name is one on a certain copy. */
static inline bool st_task_assigned(const char *agent)
{
    return strchr(agent, '@') != NULL;
}

/* Whether `to` can be reached from `from` along what each waits for: then *path gets the names,
 * from first to last. ST_LIMIT: too many to look at. */
enum st_code st_task_path(strata *s, struct st_str from, struct st_str to, const char **path);

#endif
