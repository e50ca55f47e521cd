/*
 * diagnosis.h - why is this task not done, and what would move it?
 *
 * `report`, `status`, `list`, `show`, `pending` and the dashboard all ask task_diagnose(). Its answer is
 * derived from the workspace as it is now, and is never stored:
 *
 *     {"seq", "title", "state", "cause", "needs_you", "why", "steps": [{"label", "command", "argv"}]}
 *
 * `state` is the word that `list` shows. A task that waits for others also has "blocker": the task at the
 * far end of that wait, preferably one that needs an operator. The first step is the usual way forward.
 * Words in capitals are for the operator to replace.
 */
#ifndef ST_OUTPUT_DIAGNOSIS_H
#define ST_OUTPUT_DIAGNOSIS_H

#include "actions/output/escapes_and_times.h"
#include "actions/output/json.h"
#include "actions/output/print_lines.h"
#include "api/internal/attention.h"

/* In the order of a report: what needs an operator comes first. */
enum task_cause {
    TASK_FAILED,
    TASK_QUESTION,
    TASK_REVIEW,
    TASK_GUARDED,
    TASK_ON_HOLD,
    TASK_UNDONE,
    TASK_PAUSED,
    TASK_OVER_BUDGET,
    TASK_MERGE_PAUSED,
    TASK_RULES_MISSING,
    TASK_NOT_MERGED,
    TASK_PULL_REQUEST,
    TASK_PULL_REQUEST_ENDED,
    TASK_SILENT_AGENT,
    TASK_CYCLE,
    TASK_UNKNOWN_DEPENDENCY,
    TASK_NOT_SYNCED,
    TASK_EMPTY_GROUP,
    TASK_BLOCKED,
    TASK_RUNNING,
    TASK_MERGING,
    TASK_SUBMITTED,
    TASK_DEFERRED,
    TASK_ASSIGNED,
    TASK_READY,
    TASK_WAITING,
    TASK_NOT_ARRIVED,
    TASK_DUPLICATE,
    TASK_RECURRING,
    TASK_NO_WORK,
    TASK_CAUSES
};

struct task_cause_row {
    const char *name, *heading;
    bool needs_you;
    bool has_pending_item; /* actions/pending/cases.h lists it too */
};
extern const struct task_cause_row task_causes[TASK_CAUSES];

/* What a diagnosis needs of a task. A listing lends its tasks and may not call the library, so it collects these. */
struct task_facts {
    char id[STRATA_TASK_SIZE], parent[STRATA_TASK_SIZE];
    char channel[STRATA_NAME_SIZE_MAX + 1];
    struct out_excerpt title, state;
    struct out_excerpt reason; /* its first line */
    struct out_excerpt agent;  /* that has claimed it, or else for which it is */
    enum strata_stage stage;
    uint64_t not_before_ms;
    bool is_group, is_rule, is_undone, is_undo;
    bool is_reported;       /* its end waits for the coordinator */
    bool has_saved_outcome; /* the same, and no agent has claimed it since */
};
struct task_facts task_facts_of(const strata_task *t);
/* Whether an import has put it on hold as a record of something else, such as a message. */
bool task_facts_is_no_work(const struct task_facts *t);

struct task_facts_list {
    struct task_facts *tasks;
    size_t count, cap;
};
/* A visitor of tasks. */
int task_facts_collect(void *list, const strata_task *t);
void task_facts_list_release(struct task_facts_list *list);

/* Remembers what many diagnoses have in common. Set `s`, and zero the rest. */
struct diagnoser {
    strata *s;
    json_t *pauses, *usage_limits; /* NULL: the workspace is not read yet */
    bool has_had_run, run_is_active;
    bool coordinator_is_elsewhere;
    struct out_excerpt
        empty_budget; /* that has ended the last run, and still has no room; "": none */
    json_t *blockers; /* by task, the diagnosis of its blocker */
    struct st_known_claims claims;
};
void diagnoser_release(struct diagnoser *d);

/* Sets *out to a new diagnosis, or to NULL if the task is done or cancelled. Returns a code of strata.h. */
int task_diagnose(struct diagnoser *d, const struct task_facts *t, json_t **out);
/* Reads what the diagnoses have in common, unless it has done so. Returns a code of strata.h. */
int diagnoser_read_workspace(struct diagnoser *d);
enum task_cause diagnosis_cause(const json_t *diagnosis);

/* --- diagnosis_lists.c ------------------------------------------------------------------------ */

/* The tasks that only an operator can move, and that have no pending item. Returns a new
 * {"count", "tasks"}, with up to `limit` diagnoses (0: all).
 * NULL: there is none. An overview must also work while the ledger cannot be read, so an error ends the list. */
json_t *diagnose_stalled(strata *s, size_t limit);
/* Sets *out to a new object: for each state of the tasks that strata_task_totals calls held, how many have it. */
int count_held_states(strata *s, uint64_t held, json_t **out);

/* The task's number as a word. */
struct out_excerpt diagnosis_task(const json_t *diagnosis);
/* task 4 "TITLE" (held): WHY */
struct say_words diagnosis_line(const json_t *diagnosis);
/* One line for each step: BEFORE LABEL: COMMAND */
void diagnosis_put_steps(FILE *f, const char *before, const json_t *diagnosis);
/* Each task of diagnose_stalled(), in the form of a pending item. */
void diagnosis_put_stalled(FILE *f, const json_t *stalled);

#endif
