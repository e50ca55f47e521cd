/*
 * plan.h - `strata plan`: a model splits a plan in prose into tasks, and Strata verifies the split.
 *
 * The model is not trusted. It gets the plan with numbered lines, and answers with numbers. So it
 * cannot reword a line, and a line that it drops is noticed. Its own words are only titles, names of
 * files and reasons, and none of them is ever read as a rule or a command. It may choose among the user's channels.
 *
 *   plan_text.c         decodes the plan, and cuts it into lines
 *   plan_earlier.c      finds the tasks of an earlier version of the plan, by the rules of plan_identity.c
 *   plan_begun.c        marks the lines of those that are running or done
 *   plan_prompt.c       words the prompts for the model
 *   plan_client.c       starts the client, books its cost, and gives it its errors once
 *   plan_answer_json.c  finds the JSON object in the answer
 *   plan_answer.c       reads it, and gives each line its one owner
 *   plan_flaws.c        finds what is legal, but looks like a mistake
 *   plan_order.c        refuses cycles, sorts the tasks into steps, and finds those with the same files
 *   plan_file.c         copies the lines into a proposal, which actions/import_export/plan_proposal.h reads
 *   plan_outcome.c      tells each task what a dry run of that import would make of it
 *
 * An idea takes one prompt more: the model first writes the plan. The tasks always reach the workspace
 * by an import of the proposal (api/internal/import_merge.h), so a saved proposal gives the same result.
 *
 * Nothing here reads options or prints. If there is no memory, the process ends.
 */
#ifndef ST_PLAN_PLAN_H
#define ST_PLAN_PLAN_H

#include "actions/import_export/import_changes.h"
#include "base/util/hash_map.h"
#include "base/util/text_scan.h"
#include "runner/clients/agent_costs.h"
#include "runner/host/host.h"
#include "runner/scheduler/worker_budget.h"

/* Several times what a model reads at once. Bytes. */
#define PLAN_SIZE_MAX ((size_t)4 * 1024 * 1024)
/* Several times what a model writes at once. Bytes. */
#define PLAN_ANSWER_SIZE_MAX ((size_t)1024 * 1024)
/* More than a user can judge. Each task has one bit for each other task. */
#define PLAN_TASKS_MAX 2000
/* Of one task: enough for a change of a whole folder. */
#define PLAN_FILES_MAX 200
/* An id, a title, a reason or the name of a file. Bytes. */
#define PLAN_WORDS_SIZE_MAX 400
/* After so many errors, more would not help the model. */
#define PLAN_FAULTS_MAX 20

enum plan_use { PLAN_UNUSED, PLAN_IN_TASK, PLAN_COMMON, PLAN_LEFT_OUT };

/* Lines that the answer has put together: a task, the common text, or what is left out. */
struct plan_part {
    enum plan_use use;
    const char *name;   /* for errors */
    const char *why;    /* it is left out */
    size_t first, last; /* lines, from 1; 0: it has none. See plan_line.next_of_part. */
    size_t size;        /* of its text */
};

struct plan_line {
    struct st_str text; /* without its end */
    size_t next_filled; /* the first line from this one on that is not blank; or past the last */
    const struct plan_earlier *begun; /* the task of an earlier planning that has begun with it */
    /* From the answer. A blank line has no owner. */
    struct plan_part *owner;
    size_t next_of_part; /* 0: it is the last */
};

/* A task of the workspace that came from the same plan. */
struct plan_earlier {
    const char *id, *key, *title;
    struct st_str text;
    enum strata_stage stage;
    bool is_planned;  /* `strata plan` has made it, and not an import */
    bool has_begun;   /* it is running or done, so it takes no new text */
    bool is_replaced; /* a later proposal has cancelled it */
    bool is_in_text;  /* the plan still has most of its lines */
    bool is_ticked;   /* it has not begun or ended, but the plan has all its boxes ticked */
    size_t first_line, last_line; /* in the plan, unless it has begun; 0: unknown */
    bool is_listed;               /* a task of the last answer stands for it */
};

/* How a text compares with the tasks of a plan, apart from the replaced ones. */
struct plan_likeness {
    size_t task_count, unfinished_count, cancelled_count;
    size_t kept_count, kept_unfinished_count; /* the text has most of their lines */
    size_t repeated_count;                    /* kept and done, but not ticked in the text */
    size_t kept_size, text_size;              /* bytes of the kept lines, and of all */
    bool shares_line;                         /* with any task */
    bool had_heading, keeps_heading;          /* the outermost one above its tasks */
};

enum plan_verdict { PLAN_IS_UNCLEAR, PLAN_IS_SAME, PLAN_IS_NEW };

/* A plan that the text may or may not be a version of. */
struct plan_doubt {
    const char *name; /* NULL: there is no doubt */
    size_t kept_count, task_count;
    bool has_other_heading;
};

enum plan_flaw_kind {
    PLAN_OPEN_WORK,     /* an open box, or the heading of a task, is in no task */
    PLAN_CUT_CODE,      /* the block of code goes on elsewhere */
    PLAN_STRAY_HEADING, /* the text below the heading is in another task */
};

struct plan_flaw {
    enum plan_flaw_kind kind;
    size_t line;
};

struct plan_task {
    struct plan_part part;
    const char *id;  /* in the answer */
    const char *key; /* in the proposal */
    const char *title;
    const char *person;  /* what an operator must decide first; NULL: nothing */
    const char *channel; /* one of plan.channels; NULL: none */
    int priority;        /* that the model has read; or STRATA_PRIORITY_NONE */
    const char **files;
    size_t file_count;
    struct plan_task **needs;
    size_t need_count, need_cap;
    const struct plan_earlier *begun; /* the task is this one, and adds nothing */
    /* From plan_take_outcome(). Users may have changed the dependencies, so these can differ from the needs. */
    const struct st_import_report *outcome;
    struct plan_task **waits; /* NULL: the needs count */
    size_t wait_count;
    bool is_kept; /* it is running or finished */
    /* From plan_order(). */
    size_t number;             /* its place in plan.order, from 1 */
    size_t step;               /* from 1; one more than that of what it needs. 0: it is kept. */
    struct plan_task *longest; /* the need with the highest step; or NULL */
};

/* A channel with landing rules of its own, and so a project of the repository. "": the part is not set. */
struct plan_channel {
    const char *name, *folder, *target, *check;
    struct plan_channel *next;
};

/* Two tasks that may run at the same time, and change the same file. */
struct plan_clash {
    struct plan_task *first, *second;
    const char *file;
    size_t file_count; /* that they share */
};

/* A zeroed one is empty. It owns all that it points to. */
struct plan {
    const char *name;        /* under which the workspace knows it */
    struct st_str text;      /* plain */
    const char *digest;      /* of the text as it was read, see actions/output/plan_files.h */
    struct plan_line *lines; /* from 1; one more stands behind the last */
    size_t line_count;

    /* For the prompts. Each may be NULL, and the last three have an entry on each line. */
    const char *check, *guard, *guard_existing, *design_files;
    struct plan_channel *channels;

    /* From plan_find_earlier(). */
    const char
        *former_name; /* the plan is a copy of the one with this name, or has moved; else NULL */
    bool is_new;      /* the tasks that have its name are of another plan: */
    struct plan_likeness old_plan;
    bool is_chosen;          /* by the user */
    struct plan_doubt doubt; /* then the text counts as the plan of its own name */
    struct plan_earlier *earlier;
    size_t earlier_count, earlier_cap;
    struct st_map begun_lines; /* see plan_has_begun_with() */

    /* From the last answer. */
    struct plan_task *tasks;
    size_t task_count;
    struct plan_part common, *left_out;
    size_t left_out_count;
    const char *faults[PLAN_FAULTS_MAX];
    size_t fault_count;
    struct plan_task **order; /* all tasks, by step */
    struct plan_clash *clashes;
    size_t clash_count;
    struct plan_flaw *flaws; /* from plan_find_flaws() */
    size_t flaw_count;
    const struct import_changes *outcome; /* borrowed, from plan_take_outcome() */

    uint64_t work; /* lines and links that were visited; tests count it */
    struct st_arena memory;
};

/* --- plan_text.c ------------------------------------------------------------------------------ */

void plan_release(struct plan *p);
/* Zeroed. Both live as long as the plan. */
void *plan_take(struct plan *p, size_t count, size_t size);
const char *plan_format(struct plan *p, const char *format, ...) OUT_PRINTF(2);
/* Copies the bytes as plain text. Returns why they are no plan, or NULL. */
const char *plan_read_text(struct plan *p, struct st_str bytes);
/* "3-9, 12". Blank lines do not end a range. */
const char *plan_ranges(struct plan *p, const struct plan_part *part);
/* "add-csv-export", of at most `size_max` bytes. Never empty. Without `only_ascii`, it keeps letters such as ü. */
const char *plan_slug(struct plan *p, const char *text, size_t size_max, bool only_ascii);
/* The part of the title behind a number such as "Task 2:", or else all of it. */
const char *plan_unnumbered(const char *title);

/* --- plan_identity.c -------------------------------------------------------------------------- */

/* For the plan that has the text's name. `is_split`: a model makes the tasks. */
enum plan_verdict plan_judge_own(const struct plan_likeness *likeness, bool is_split);
/* For any other plan. PLAN_IS_SAME: the text is a copy of it, or has moved. */
enum plan_verdict plan_judge_other(const struct plan_likeness *likeness, bool has_file);

/* --- plan_earlier.c --------------------------------------------------------------------------- */

/* A text without a file is named after its first line. */
#define PLAN_OF_INPUT "stdin:"

struct plan_question {
    struct st_str text;       /* borrowed */
    enum plan_verdict choice; /* the user's; PLAN_IS_UNCLEAR: they have made none */
    bool is_split;
    bool has_own_name; /* the user has chosen p->name, so no other plan is meant */
};

/* Decides which plan of the workspace the text is a version of, and reads its tasks. Returns an exit status. */
int plan_find_earlier(struct host *h, struct plan *p, struct plan_question question);

/* --- plan_begun.c ----------------------------------------------------------------------------- */

/* Sets plan_line.begun. The next two functions need this call. */
void plan_mark_begun(struct plan *p);
/* NULL: no task with this title has begun. */
const struct plan_earlier *plan_begun_titled(const struct plan *p, const char *title);
/* Whether the task had this line, though perhaps with another state of its box. */
bool plan_has_begun_with(const struct plan *p, const struct plan_earlier *task, struct st_str line);
/* Gives each task of a sound answer a key. */
void plan_choose_keys(struct plan *p);

/* --- plan_outcome.c --------------------------------------------------------------------------- */

/* Takes the dry run of plan_proposal(), gives the tasks that exist their own keys, and orders all anew. */
void plan_take_outcome(struct plan *p, const struct import_changes *outcome);
/* Whether the proposal takes the place of this task. */
bool plan_replaces(const struct st_import_report *task);

/* --- plan_flaws.c ----------------------------------------------------------------------------- */

void plan_find_flaws(struct plan *p);

/* --- plan_prompt.c; each text lives as long as the plan --------------------------------------- */

const char *plan_prompt_for_idea(struct plan *p, const char *idea);
const char *plan_prompt_for_tasks(struct plan *p);
/* The first prompt, with the answer to it and p->faults. */
const char *plan_prompt_again(struct plan *p, const char *prompt, struct st_str answer);

/* --- plan_answer_json.c ----------------------------------------------------------------------- */

/* The answer without the reasoning that some models print before it. */
struct st_str plan_without_reasoning(struct st_str answer);
/* Enough of an answer to see what the model did instead. */
const char *plan_beginning_of(struct plan *p, struct st_str answer);
/* The caller owns the result. NULL after a fault. */
json_t *plan_parse_answer(struct plan *p, struct st_str answer);

/* --- plan_answer.c ---------------------------------------------------------------------------- */

/* Both replace the last answer. They return false if p->faults has errors. */
bool plan_read_answer(struct plan *p, struct st_str answer);
/* Takes the plan that a model has written as the text. */
bool plan_read_written(struct plan *p, struct st_str answer);
void plan_fault(struct plan *p, const char *format, ...) OUT_PRINTF(2);
void plan_add_need(struct plan *p, struct plan_task *task, struct plan_task *need);

/* --- plan_order.c ----------------------------------------------------------------------------- */

/* Sets p->order and p->clashes, or adds the fault of a cycle. */
void plan_order(struct plan *p);
/* Lets the second task of each clash wait for the first. */
void plan_order_clashes(struct plan *p);

/* --- plan_file.c ------------------------------------------------------------------------------ */

/* The caller owns the result. */
json_t *plan_proposal(struct plan *p);

/* --- plan_client.c ---------------------------------------------------------------------------- */

/* All is borrowed. */
struct plan_client {
    const struct client *client;  /* NULL: any command of the user's */
    const char *const *arguments; /* for the client; without one, the whole command */
    uint64_t timeout_ms;          /* of each start; 0: none */
    struct work_budget budget;
    /* Called several times a second while the client runs, and with UINT64_MAX at its end. */
    void (*progress)(void *arg, uint64_t spent_ms);
    void *arg;
    /* out: of all starts */
    unsigned starts;
    bool has_cost[COST_MEASURES];
    uint64_t costs[COST_MEASURES];
};

/* The caller releases it. */
struct headless_command plan_command(struct host *h, const struct plan_client *client);
/* Asks until `read` takes the answer, but at most twice. Returns an exit status. */
int plan_ask(struct host *h, struct plan_client *client, struct plan *p, const char *prompt,
             bool (*read)(struct plan *p, struct st_str answer));

#endif
