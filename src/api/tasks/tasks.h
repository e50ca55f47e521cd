/*
 * tasks.h - shared by the files that implement tasks and messages.
 *
 * In this folder, a "channel" is a named queue of tasks, and a "copy" is a copy of the workspace. The
 * fields of a task are in "the log", and its claim is in "the ledger". A record that repeats in the log
 * what the ledger has accepted "mirrors" it. A "mark" is what an agent last read (api/facts/facts.h).
 */
#ifndef ST_TASKS_H
#define ST_TASKS_H

#include "api/coordination/claims.h"
#include "api/coordination/earlier_entries.h"
#include "api/tasks/task_hooks.h"
#include "engine/causal/stage.h"
#include "engine/causal/task_fields.h"
#include "engine/core/own_entities.h"

/* "2026-11-26T09:00:00.000Z" */
#define ST_TIME_SIZE 32
/* False: after the year 9999. */
bool st_task_time(uint64_t ms, char out[ST_TIME_SIZE]);

/* Returns the query with all fields. The caller's struct may be from an older version, and
 * shorter. */
strata_task_query st_task_query_whole(const strata_task_query *q);
/* Whether a whole query takes tasks of this channel. */
bool st_task_query_has_channel(const strata_task_query *q, struct st_str channel);
/* A visitor that sets a bool, and stops at the first task. */
[[nodiscard]] int st_task_note_any(void *found, const strata_task *t);

/* A server acts for callers whose work is on another machine, so its handle has no directory. Such a
 * caller gets no task under a rule of landing. */
static inline bool st_task_can_hand_in(const strata *s)
{
    return s->dir != NULL;
}

/* The tasks that this agent may take now, unless they are claimed. */
struct st_candidates {
    char (*entities)[ST_NUMBERED_SIZE + 1]; /* best first; room for max */
    size_t max, count;
    bool all;           /* there are no more than these */
    bool assigned;      /* the first is for the agent on this copy, and needs no claim */
    bool only_assigned; /* input: list only such tasks */
    bool whole_crowd;   /* input: pass over no claimed task; see task_many_claims.h */
    bool passed_over;   /* some claimed tasks */
    bool needs_tree;    /* some were left out, because the handle cannot hand work in */
    bool ruled;         /* a limit or a rule of the workspace may apply to them */
};
int st_task_candidates(strata *s, const strata_task_query *q, struct st_candidates *c);

/* An operation on a task or message. entity NULL: the record's first new number. */
struct st_op st_task_op(enum st_op_kind kind, const char *entity, const char *attribute,
                        struct st_str value);
/* A record of the handle's agent. */
struct st_record st_task_record(const strata *s, struct st_op *ops, size_t count);

/* Until st_acting_end(), the handle writes in the name of `agent`, if that is a valid name. */
struct st_acting {
    strata *s;
    char own[ST_AGENT_SIZE_MAX + 1];
    uint64_t incarnation;
};
struct st_acting st_act_as(strata *s, const char *agent);
void st_acting_end(struct st_acting *a);

/* Sets an attribute, or removes it if the value is empty. Does not wait for the disk. */
[[nodiscard]] int st_task_note(strata *s, const char *entity, const char *attribute,
                               struct st_str value);
/* Sets the state without the ledger. `text` (may be NULL) is the result or the reason. */
[[nodiscard]] int st_task_set_state(strata *s, const char *id, const char *state, const char *text,
                                    enum st_mover by);

/* "#143@pi" */
void st_task_id_text(struct st_task_id id, char out[ST_NUMBERED_SIZE + 1]);

/* Brings the log and s->held up to date with the ledger, and begins a read. */
int st_task_begin(strata *s);

/* --- task_ledger_to_log.c -------------------------------------------------------------------------- */

/* In a cluster, a record reaches the other machines within a second. A command that needs it waits
 * so long. After a minute, its machine is taken to be cut off. */
#define ST_RECORDS_DUE_MS     1000
#define ST_RECORDS_OVERDUE_MS 60000
#define ST_RECORDS_LOOK_MS    10
/* Through a Git remote, such a record needs a push of its own. */
#define ST_RECORDS_PUSHED_MS 15000

/* Whether a code says that another copy decides, or that the cluster has not answered. */
static inline bool st_task_undecided(const strata *s, int code)
{
    return code == STRATA_UNAVAILABLE ||
           (strata_ledger_is_shared(s) &&
            (code == STRATA_OUTCOME_UNKNOWN || code == STRATA_TIMEOUT));
}
/* In a cluster: mirrors a change of one task whose record is overdue, even if it has left the outbox.
 * If the change is `needed`, the log has it afterwards. */
[[nodiscard]] int st_task_mirror_one(strata *s, const char *entity, bool needed);
/* Within a read: the highest position that any machine has mirrored, and its record (may be NULL). */
enum st_code st_task_mirrored(strata *s, const char *entity, uint64_t *position,
                              struct st_dot *dot);
/* Mirrors all that the ledger has accepted, and the log lacks. */
[[nodiscard]] int st_task_mirror_all(strata *s);
/* The same after a command that the ledger has accepted. It never fails. */
int st_task_accepted(strata *s);

/* --- task_reports.c ----------------------------------------------------------------------- */

/* Stores an end until the copy that decides has seen it. STRATA_CONFLICT: this claim already has
 * another report. */
[[nodiscard]] int st_task_report(strata *s, const struct st_claim_end *end);
/* Refuses, without a write, an end that st_task_report() would refuse. */
int st_task_may_report(strata *s, const struct st_claim_end *end);
/* Takes back a report that this replica has made without a claim. STRATA_CONFLICT, without a message: it is
 * another one. The caller holds the lock of the reports. */
[[nodiscard]] int st_task_report_withdraw(strata *s, const char *entity);
/* Submits the reports of other copies to the ledger. If another copy decides, does nothing. */
int st_task_reports_decide(strata *s);
bool st_task_reports_wait(strata *s);
/* On a Git remote, a process holds this lock while it writes or decides a series of reports, so that no other one
 * pushes a part of them. It only saves pushes, so a caller goes on without it. Returns a descriptor, or -1. */
int st_task_reports_lock(strata *s, uint64_t wait_ms);
bool st_task_reports_are_locked(const strata *s);

/* --- taking and ending ------------------------------------------------------------------------ */

/* Reads a task and its rules, with all that the ledger has accepted. */
struct st_task_now {
    char entity[ST_NUMBERED_SIZE + 1];
    strata_task t; /* its strings are lent until the next read */
    strata_rules rules;
    bool ahead;    /* it waits, and an agent has claimed it to work ahead */
    bool may_land; /* a rule of landing applies */
    bool reported; /* the ledger has yet to decide about a report of its end */
};
int st_task_now(strata *s, const char *id, struct st_task_now *out);
/* The same from the log alone. It decides no report. */
int st_task_as_logged(strata *s, const char *id, struct st_task_now *out);
/* Refuses a saved end if the task's state would refuse the command now. The ledger knows no states. */
int st_task_check_saved_end(strata *s, const struct st_claim_end *end);
/* Refuses a command, because the task is finished or in review. */
int st_task_over(strata *s, const strata_task *t);
/* Refuses to claim or finish a group. */
int st_task_refuse_group(strata *s, const char *id);
/* The same for a task that st_task_recurs(). */
int st_task_refuse_recurring(strata *s, const strata_task *t);
/* Refuses to set the state "done" for a task that must land. */
int st_task_refuse_unlanded(strata *s, const char *entity);
/* Within a read, for a record that sets the state "done" and has room for one more operation: applies
 * the hook `instead_of_done`. */
int st_task_divert_done(strata *s, const char *entity, const char *agent, struct st_record *r);
/* The claim that a command without a token means: that of this agent, even if it has lapsed. If the
 * task is unclaimed and no claim is `needed`, *token stays 0. */
int st_task_own_token(strata *s, const char *entity, bool needed, uint64_t *token);
/* Ends an attempt that did not succeed. If a rule grants more attempts, the task is ready again. */
int st_task_attempt_failed(strata *s, const char *entity, uint64_t token, const char *reason);

/* A claim that the ledger has just granted. */
struct st_grant {
    struct st_claim claim;
    uint64_t asked_ms; /* the term that the caller asked for; 0: none */
    bool ahead;        /* the task waits */
    bool by_script;    /* see ST_TERM_SHORT_MS */
    bool goes_on;      /* the agent held the task already, so a pause does not concern it */
    /* From st_grant_read(). */
    bool paused;
    strata_rules rules;
    uint64_t retries;
    bool left, was_ahead, shares_key;
};
/* Within a read. */
enum st_code st_grant_read(strata *s, struct st_grant *g);
/* Applies the rules, and fills *out. After an error the claim is given back. ST_GRANT_REFUSED: a
 * limit forbids it; the handle's error says which. */
#define ST_GRANT_REFUSED 9
[[nodiscard]] int st_grant_keep(strata *s, struct st_grant *g, strata_task_taken *out);
/* Returns `why`, with the handle's error as it was, or STRATA_OUTCOME_UNKNOWN if the claim may
 * still stand. */
int st_grant_give_back(strata *s, const struct st_grant *g, int why);

/* The text of a retry is "NOT_BEFORE_MS\nREASON"; the time 0 means at once. */

/* Records a retry in the log, without the ledger. */
[[nodiscard]] int st_task_write_retry(strata *s, const char *entity, uint64_t retried,
                                      struct st_str text);
/* Accepts any text. If it has no time, all of it is the reason. */
void st_task_retry_parse(struct st_str text, uint64_t *not_before_ms, struct st_str *reason);

/* --- task_reopen.c ---------------------------------------------------------------------------- */

/* For a caller that opens the task in the log, and then calls st_task_follow_reopening(). Refuses
 * without an effect if the ledger would refuse. Otherwise undoes what a cancellation left behind. */
int st_task_prepare_reopening(strata *s, const char *entity);
/* If the log has opened a task that is finished in the ledger, opens it there too. */
int st_task_follow_reopening(strata *s, const char *entity, bool *opened);
/* The same in two halves, for a command that must not wait for a Git remote. There the first does nothing,
 * and the ledger follows when an agent asks for the task, or ends it without a claim. */
void st_task_offer_reopening(strata *s, const char *entity);
int st_task_complete_reopening(strata *s, const char *entity);

/* --- task_review.c ---------------------------------------------------------------------------- */

/* Refuses a text that cannot be a comment. `what` names it in the error. */
int st_comment_check(strata *s, const char *what, const char *text);
/* The operation that adds a comment, and room for its text. */
struct st_comment {
    struct st_op *op;
    struct st_buf text;
};
void st_comment_release(struct st_comment *c);
/* A check for st_lib_append(): keeps the comment from replacing an equal one. */
int st_comment_make_distinct(strata *s, void *comment);
/* Sends a comment that is recorded to the task's holder, unless that is "" or the author. */
void st_comment_tell(strata *s, const char *holder, const char *entity, const char *text);

/* --- messages.c ------------------------------------------------------------------------------- */

/* The record with which a resumed request has marked messages as read. NULL: there is none. */
const struct st_earlier_record *st_messages_read_earlier(const strata *s);

/* --- finding and reading ---------------------------------------------------------------------- */

/* The result of a read of the index as a code of the API. */
static inline int st_task_code(strata *s, enum st_code got)
{
    if (got != ST_OK)
        st_lib_index_fault(s, got);
    return got;
}
/* Within a read: the shown value, and what is live beside it in s->read. "" when there is none. */
enum st_code st_task_shown(strata *s, const char *entity, const char *attribute, struct st_str *out,
                           struct st_attribute *a);
/* The same as a number. *dot (may be NULL): the record that wrote it. */
enum st_code st_task_shown_number(strata *s, const char *entity, const char *attribute,
                                  uint64_t *out, struct st_dot *dot);
/* Within a read: the attribute, if the record that wrote the task's state wrote it too. Otherwise
 * out->value is empty. It is lent by s->read. */
enum st_code st_task_beside_state(strata *s, const char *entity, const char *attribute,
                                  struct st_item *out);
/* The number that a text begins with, or 0. */
uint64_t st_task_number_in(struct st_str text);
/* Whether the task has ended in this way. */
static inline bool st_task_is(const strata_task *t, enum st_task_state end)
{
    return t->finished && st_task_state_of(st_str_of(t->state)) == end;
}
/* Whether its work is handed in, and waits for a review or for its landing. */
static inline bool st_task_is_handed_in(const strata_task *t)
{
    return t->in_review || strata_task_is_landing(t);
}
/* Whether no agent has anything left to do on it. */
static inline bool st_task_has_ended(const strata_task *t)
{
    return !st_stage_has_move(strata_task_stage(t), ST_BY_WORKER);
}
/* Whether it has a schedule, even a paused one. Its occurrences have none. */
static inline bool st_task_recurs(const strata_task *t)
{
    const strata_recurrence *recurrence = strata_task_recurrence(t);
    return recurrence != NULL && recurrence->is_rule;
}
/* Reads the summary of a task or message, as st_task_read() does. */
enum st_code st_task_summary(strata *s, const char *entity, struct st_task *out);
/* Within a read. A task that cannot be read is no group. */
static inline bool st_task_is_group(strata *s, const char *entity)
{
    struct st_task t;
    return st_task_summary(s, entity, &t) == ST_OK && t.is_group;
}
/* Finds the next task or message in the rows whose key is list(name) and an ID (engine/causal/task.h).
 * `entity` is the previous one, or "". ST_NOT_FOUND: there are no more. */
enum st_code st_task_list_next(strata *s, void (*list)(struct st_buf *, struct st_str),
                               const char *name, char entity[ST_NUMBERED_SIZE + 1]);
/* Finds and reads a task, in a read of its own. */
int st_task_look(strata *s, const char *id, char entity[ST_NUMBERED_SIZE + 1], strata_task *out);
/* Finds the task or message that a caller means; entity gets "#143". Within a read. */
int st_number_find(strata *s, const char *id, char entity[ST_NUMBERED_SIZE + 1]);
/* The same, but refuses a message. */
int st_task_find(strata *s, const char *id, char entity[ST_NUMBERED_SIZE + 1]);
/* The name of an entity "#143" without the #, lent; "" when it is none. NULL: out of memory. */
const char *st_task_name(strata *s, struct st_str entity);
/* The task that this key names, or the first of several; ST_NOT_FOUND. */
enum st_code st_task_keyed(strata *s, const char *key, char entity[ST_NUMBERED_SIZE + 1]);
/* Reads a task's summary and attributes into *out, lent by the arena. Or ST_NOT_FOUND. */
enum st_code st_task_fill(strata *s, struct st_str entity, strata_task *out);
/* NULL: a word that is not in the summary holds the task. */
const char *st_task_state_word(const struct st_task *t, bool claimed, uint64_t now_ms);
/* Reads the live claims into s->held. Call it outside a read. */
int st_task_held(strata *s);
/* The same, for a caller that will fill only this task. It may leave out the claims of other tasks. */
int st_task_held_for(strata *s, const char *id);
/* NULL: the task is not claimed. */
const struct st_held_one *st_task_holder(const strata *s, struct st_str entity);
/* Whether the log allows a claim on the task. Within a read. */
enum st_code st_task_may_take(strata *s, const strata_task_query *q, const char *entity, bool *may);
/* Mirrors what the ledger has accepted, and decides about reports. */
[[nodiscard]] int st_task_settle(strata *s);
static inline bool st_task_blank(const char *text)
{
    return text == NULL || text[strspn(text, " \t\r\n")] == '\0';
}
/* Whether the name has the form agent@copy. */
static inline bool st_task_assigned(const char *agent)
{
    return strchr(agent, '@') != NULL;
}

/* --- agent_places.c, messages.c --------------------------------------------------------------- */

/* An agent is known if it has left a note here, or lately written something on any replica. So is one
 * that holds something or is in the list of agents. */
int st_agent_is_known(strata *s, const char *agent, bool *known);
/* STRATA_NOT_FOUND: no replica has that name. */
int st_agent_check_replica(strata *s, const char *replica);
/* As st_task_list_next(), for the messages to an agent: anywhere, or on this replica. */
enum st_code st_inbox_next(strata *s, const char *agent, char entity[ST_NUMBERED_SIZE + 1]);

struct st_assignee {
    char agent[ST_AGENT_SIZE_MAX + 1];
    char replica[ST_AGENT_SIZE_MAX + 1]; /* "": any */
};
/* False if the text is neither AGENT nor AGENT@REPLICA. */
bool st_assignee_parse(const char *text, struct st_assignee *out);

/* --- task_graph.c ----------------------------------------------------------------------------- */

/* The groups around a task, the nearest first. Within a read. */
struct st_groups {
    size_t count;
    char entities[ST_GROUP_DEPTH_MAX][ST_NUMBERED_SIZE + 1];
};
enum st_code st_task_groups(strata *s, const char *entity, struct st_groups *out);

/* The start or the end of a task. */
struct st_moment {
    const char *entity;
    bool end;
};
/* STRATA_CONFLICT, with the cycle, if `first` already waits for `then`. Within a read. */
int st_task_may_precede(strata *s, struct st_moment first, struct st_moment then);
/* Fills d->effects. Within a read. */
enum st_code st_task_effects(strata *s, const char *entity, strata_task_details *d);

/* --- task_rules.c, task_concurrency_limit.c -------------------------------------------------------------- */

/* The rules that apply to a task. at_once is the nearest limit. Within a read. */
enum st_code st_task_rules(strata *s, const char *entity, strata_rules *out);
static inline bool st_task_last_attempt(const strata_rules *r, uint64_t retries)
{
    return retries + 1 >= (r->attempts != 0 ? r->attempts : STRATA_TASK_RETRIES);
}
/* Warns if the task is for agent@copy, and has a limit that needs a claim. */
void st_rules_warn_if_unclaimed(strata *s, const char *id);

/* Removes from a list the tasks that a limit on claims has no room for. If it removes one, the
 * handle's error says why. It counts the claims whose token is below `token`, and `spare` more. */
int st_at_once_filter(strata *s, char (*entities)[ST_NUMBERED_SIZE + 1], size_t *count,
                      uint64_t token, uint64_t spare);
/* STRATA_TIMEOUT: the claims on other tasks fill a limit of this one. */
int st_at_once_check_others(strata *s, const char *entity, uint64_t spare);

/* --- task_upkeep.c ---------------------------------------------------------------------------- */

/* Finishes and reopens groups, and ends the attempts that have run out of time. */
[[nodiscard]] int st_task_upkeep(strata *s);
/* `why` is the reason of the group, or NULL. */
int st_task_cancel_parts(strata *s, const char *group, const char *why);
/* Opens the parts that were cancelled with the group. */
int st_task_reopen_parts(strata *s, const char *group);
/* The value of `submitted` for an agent, which may have no name. */
static inline struct st_str st_task_submitter(const char *agent)
{
    return st_str_of(agent[0] != '\0' ? agent : "-");
}

/* --- task_handover.c -------------------------------------------------------------------------- */

/* Notes what an agent leaves to the next holder, and releases its reservations for the task.
 * why NULL: it gave the task back; then there is a note only if it leaves files. `here`: the agent
 * worked on this machine. */
[[nodiscard]] int st_task_leave(strata *s, const char *entity, const char *agent, bool here,
                                const char *why);
/* Reads that note into d->left_... Within a read. */
enum st_code st_task_left(strata *s, const char *entity, strata_task_details *d);
/* Reserves those paths for the handle's agent, as far as they are free. */
void st_task_inherit_paths(strata *s, const char *entity);
/* Releases an agent's reservations, except those that another of its tasks may need. Appends their
 * patterns to `paths` (may be NULL). */
[[nodiscard]] int st_task_release_paths(strata *s, const char *entity, const char *agent,
                                        struct st_buf *paths);
/* Why the handle's agent lost the task, lent; NULL if it did not. */
const char *st_task_loss(strata *s, const char *entity);
/* Passes on `code`. If it is a refusal for an agent that lost the task, the error explains that. */
int st_task_explain_loss(strata *s, const char *entity, int code);

/* --- task_commits.c ------------------------------------------------------------------------------ */

/* Records the commit of finished work, unless the task is over. revision: see strata_task_end. */
[[nodiscard]] int st_task_record_done(strata *s, const struct st_task_now *now,
                                      const char *revision);
/* The same for the HEAD that a holder leaves in `dir`, unless an earlier holder got further. */
[[nodiscard]] int st_task_record_left(strata *s, const char *entity, const char *dir);
/* Whether `dir` belongs to the repository that the handle was opened in. */
bool st_task_tree_is_ours(const strata *s, const char *dir);
/* The uncommitted changes of such a work tree, lent; "" if none are known. Runs git. */
const char *st_task_uncommitted(strata *s, const char *dir);
/* Within a read: fills d->commit and d->branch. With `missing`, lists the commits that the work tree may lack. */
enum st_code st_task_commits(strata *s, const char *entity, bool missing, strata_task_details *d);
/* Within a read: appends the done tasks whose commits this one builds on, each with a NUL behind it. */
enum st_code st_task_prerequisites(strata *s, const char *entity, struct st_buf *names);
/* After st_task_commits(): asks Git which of them it lacks, and what is uncommitted in d->left_tree. */
void st_task_ask_git(strata *s, strata_task_details *d);

#endif
