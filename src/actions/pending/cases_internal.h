/*
 * cases_internal.h - one case of cases.h while it is built. An `int` is a code of strata.h.
 *
 * A visitor may not call the handle. So some kinds are first collected, and then read.
 */
#ifndef ST_CASES_INTERNAL_H
#define ST_CASES_INTERNAL_H

#include "actions/pending/cases.h"

/* Blocked tasks that a case names; it counts all of them. */
#define CASE_BLOCKED_NAMED 20
/* Enough of a line to decide about it. Bytes. */
#define CASE_LINE_SHOWN 500
/* An operator need not hear of a case that ends by itself within this time. */
#define CASE_PATIENCE_MS (3600 * 1000ULL)

struct found_case {
    enum case_kind kind;
    json_t *json;        /* the brief members, until the case is described */
    const char *subject; /* lent by `json` */
    uint64_t since_ms;
    json_t *evidence, *answers, *aliases;
    json_t *blocked; /* the tasks by their ids; the first ones have their titles */
    size_t blocked_count;
    size_t rank; /* orders the conflicts of files, which follow other items; 0: it is none */
    bool comes_last;
    bool is_listed; /* within the limit of the query */
    bool failed;    /* memory ran out; as with st_buf, the caller checks it once */
};

struct case_search {
    strata *s;
    const struct case_query *query;
    struct found_case *list;
    size_t count, cap;
    bool ledger_damaged; /* so the kinds that need the ledger cannot be read */
};

/* --- case_kinds.c: the three steps ------------------------------------------------------------ */

int cases_find(struct case_search *all);
int case_weigh(strata *s, struct found_case *c); /* fills `blocked` */
int case_describe(strata *s, struct found_case *c);

/* --- kind_NAME.c: the same steps for its kinds ------------------------------------------------ */

int budget_cases_find(struct case_search *all);
int budget_case_describe(strata *s, struct found_case *c);

int bypass_cases_find(struct case_search *all);
int bypass_case_weigh(strata *s, struct found_case *c);
int bypass_case_describe(strata *s, struct found_case *c);
/* Sets *out to a new object. Its keys are the commits of which such a case says that they fail. */
int bypass_cases_failures(strata *s, json_t **out);

int command_cases_find(struct case_search *all);
int missed_period_cases_find(struct case_search *all);
int missed_period_case_describe(struct found_case *c);
int command_case_describe(strata *s, struct found_case *c);

int conflict_cases_find(struct case_search *all);
int conflict_case_describe(strata *s, struct found_case *c);

int cycle_cases_find(struct case_search *all);
int cycle_case_describe(strata *s, struct found_case *c);

int file_cases_find(struct case_search *all);
int file_case_describe(strata *s, struct found_case *c);
/* Leaves out the files that have an `unshared` item among `other_items`. */
int unreceived_cases_find(struct case_search *all, json_t *other_items);
int unreceived_case_describe(struct found_case *c);
int privacy_cases_find(struct case_search *all);
int ignored_case_describe(strata *s, struct found_case *c);
int owner_case_describe(strata *s, struct found_case *c);
int outdated_cases_find(struct case_search *all);
int outdated_case_describe(struct found_case *c);

int deletion_cases_find(struct case_search *all);
int deletion_case_describe(strata *s, struct found_case *c);

int dependency_cases_find(struct case_search *all);
int dependency_case_weigh(strata *s, struct found_case *c);
int dependency_case_describe(strata *s, struct found_case *c);
/* Whether some task waits for a dependency that is or was unclear. */
bool dependency_any_unclear(strata *s);

int late_cases_find(struct case_search *all);
int late_case_describe(strata *s, struct found_case *c);

int replica_cases_find(struct case_search *all);
int replica_case_describe(strata *s, struct found_case *c);
/* Those whose subjects begin with "git-". The evidence has the replica's state before the second call. */
int replica_git_cases_find(struct case_search *all);
void replica_git_case_describe(struct found_case *c);
/* The one with this subject. */
#define CASE_FORMAT_SUBJECT "format"
int format_case_find(struct case_search *all);
void format_case_describe(struct found_case *c);
/* Those with a "notice" in the evidence. */
int notice_cases_find(struct case_search *all);
void notice_case_describe(struct found_case *c);
/* Those with a "job" in the evidence. */
int reworded_job_cases_find(struct case_search *all);
void reworded_job_case_describe(struct found_case *c);

int stranded_cases_find(struct case_search *all);
int stranded_case_describe(strata *s, struct found_case *c);

int guarded_cases_find(struct case_search *all);
int guarded_case_describe(strata *s, struct found_case *c);

int pull_request_cases_find(struct case_search *all);
int pull_request_case_describe(strata *s, struct found_case *c);

int key_cases_find(struct case_search *all);
int key_case_describe(strata *s, struct found_case *c);

int landing_cases_find(struct case_search *all);
int landing_case_weigh(strata *s, struct found_case *c);
int landing_case_describe(strata *s, struct found_case *c);
/* Notes the tasks that wait to land on the target of the evidence. */
int landing_case_blocks_queue(strata *s, struct found_case *c);

int operation_cases_find(struct case_search *all);
int operation_case_weigh(strata *s, struct found_case *c);
int operation_case_describe(strata *s, struct found_case *c);

int recurring_cases_find(struct case_search *all);
int recurring_case_describe(strata *s, struct found_case *c);

int request_cases_find(struct case_search *all);
int request_case_weigh(strata *s, struct found_case *c);
int request_case_describe(strata *s, struct found_case *c);

int silent_cases_find(struct case_search *all);
int silent_case_weigh(strata *s, struct found_case *c);
int silent_case_describe(strata *s, struct found_case *c);

int stop_cases_find(struct case_search *all);
int stop_case_describe(strata *s, struct found_case *c);

int task_cases_find(struct case_search *all);
int task_case_weigh(strata *s, struct found_case *c);
int task_case_describe(strata *s, struct found_case *c);

/* These are in kind_recovery.c. In a cluster, each ledger in quarantine is a case. */
int quarantine_cases_find(struct case_search *all);
int quarantine_case_describe(strata *s, struct found_case *c);
/* Adds what is left, and the answer that settles the unstarted keys, to the case "new-keys". */
int new_keys_case_describe(strata *s, struct found_case *c);

/* The stops with the subject CASE_REMOTE_REFUSES. */
int refusal_cases_find(struct case_search *all);
void refusal_case_describe(struct found_case *c);

static inline bool case_is_stop(const struct found_case *c)
{
    return (CASE_STOP_KINDS & 1U << c->kind) != 0;
}

/* --- case_building.c -------------------------------------------------------------------------- */

bool case_is_wanted(const struct case_search *all, enum case_kind kind);
/* Takes title and evidence. id NULL: KIND:SUBJECT:TIME. */
int case_add(struct case_search *all, enum case_kind kind, const char *id, const char *subject,
             uint64_t since_ms, json_t *title, json_t *evidence);
/* The case that was just added. */
struct found_case *case_last(struct case_search *all);
json_t *case_id_json(enum case_kind kind, const char *subject, uint64_t number);
/* Adds the alias KIND:SUBJECT:NUMBER. */
void case_alias(struct found_case *c, const char *subject, uint64_t number);
/* Marks a case that needs no operator yet. */
void case_can_wait(struct found_case *c);
void case_release(struct found_case *c);

/* Takes the value. */
void case_set(struct found_case *c, json_t *object, const char *key, json_t *value);
/* Adds a text to what people see of the evidence, unless it is empty. */
void case_show(struct found_case *c, const char *label, const char *text);
/* Shows the "files" of the evidence, if there are several. */
void case_show_files(strata *s, struct found_case *c);
/* Shows the kept output of the subject. `kind` is STRATA_OUTPUT_TASK or STRATA_OUTPUT_OPERATION. */
int case_show_output(strata *s, struct found_case *c, int kind);
/* Adds the task that is the subject to the evidence. Lends its details. */
int case_read_task(strata *s, struct found_case *c, strata_task_details *out);
/* What happens as long as nobody answers. */
void case_say_meanwhile(struct found_case *c, const char *text);
/* Sets *event to a new object, if the fact was ever written. It does not count as a read by the agent. */
int case_last_write(strata *s, const char *entity, const char *attribute, json_t **event);

/* A visitor that adds the task's title to an object, under its id. */
int case_note_title(void *titles, const strata_task *t);
/* Notes the tasks that wait for this one. */
int case_blocks_dependents(strata *s, struct found_case *c, const char *id);
/* Notes the task itself too, unless it is done or cancelled. "": none. */
int case_blocks_task(strata *s, struct found_case *c, const char *id);

/* The subject of the case goes between the command and its options. */
struct case_call {
    const char *command[3], *options[7];
    const char *subject;    /* in place of that of the case; "": none */
    bool unguarded;         /* it is safe at any time, so it goes without --case */
    const json_t *operands; /* an array of further subjects; may be NULL */
};
struct case_answer {
    const char *name, *label;
    struct case_call call;
    const char *input;     /* the question, if the last option stands for what the person types */
    bool reads_files;      /* that option reads @FILE and `-` */
    struct case_call undo; /* only if it brings back exactly the earlier state */
    bool terminal;         /* the page does not run it */
};
/* The list ends with a NULL name. */
void case_offer(struct found_case *c, const struct case_answer *answers);

/* --- case_identity.c -------------------------------------------------------------------------- */

/* Notes a record that tells of the case. The earliest gives it its id and its time. */
void case_add_write(struct found_case *c, uint64_t time_ms);
/* Sets the id and the time of a case that lasts while the attribute's first word stays the same. */
int case_trace_origin(strata *s, struct found_case *c, const char *entity, const char *attribute);
/* The time for which the number in the id of a task's case stands. */
uint64_t case_task_time_ms(strata *s, const char *task, uint64_t number);

/* --- case_text.c ------------------------------------------------------------------------------ */

void case_put_answers(FILE *f, const json_t *answers);

/* --- overlaps.c ------------------------------------------------------------------------------- */

/* Counts an overlap for its file. `tallies` begins as an empty object. */
int overlap_tally(json_t *tallies, const strata_pending *p);
/* After all are counted: adds "whole_file" to those that were found, if their file has several. */
int overlaps_add_whole_files(struct case_search *all, const json_t *tallies);

/* --- refused_push.c --------------------------------------------------------------------------- */

/* A new string with the ways past a protected branch, as commands for the rule of this target. */
json_t *refused_push_advice(strata *s, const char *target);

#endif
