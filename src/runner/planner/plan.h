/*
 * plan.h - `strata plan`: a model splits a plan in prose into tasks, and Strata verifies the split.
 *
 * The model is not trusted. It gets the plan with numbered lines, and answers with numbers. So it
 * cannot reword a line, and a line that it drops is noticed. Its own words are only titles, names of
 * files and reasons, and none of them is ever read as a rule or a command.
 *
 *   plan_text.c     decodes the plan, and cuts it into lines
 *   plan_again.c    finds the tasks that an earlier planning of the file has left
 *   plan_heirs.c    passes their holds and dependencies on to the tasks that get their lines
 *   plan_prompt.c   words the questions to the model
 *   plan_client.c   starts the client, books its cost, and gives it its errors once
 *   plan_answer.c   reads the answer, and gives each line its one owner
 *   plan_order.c    refuses cycles, sorts the tasks into steps, and finds those with the same files
 *   plan_file.c     copies the lines into a proposal, which actions/import_export/plan_proposal.h reads
 *
 * An idea takes one question more: the model first writes the plan. The tasks always reach the
 * workspace by an import of the proposal, so a saved proposal gives the same result.
 *
 * Nothing here reads options or prints. If there is no memory, the process ends.
 */
#ifndef ST_PLAN_PLAN_H
#define ST_PLAN_PLAN_H

#include "base/util/hash_map.h"
#include "base/util/text_scan.h"
#include "runner/clients/agent_costs.h"
#include "runner/host/host.h"
#include "runner/scheduler/worker_budget.h"

/* Several times what a model reads at once. Bytes. */
#define PLAN_SIZE_MAX ((size_t)4 * 1024 * 1024)
/* Several times what a model writes at once. Bytes. */
#define PLAN_ANSWER_SIZE_MAX ((size_t)1024 * 1024)
/* More than a person can judge. Each task has one bit for each other task. */
#define PLAN_TASKS_MAX 2000
/* Of one task: enough for a change of a whole folder. */
#define PLAN_FILES_MAX 200
/* An id, a title, a reason or the name of a file. Bytes. */
#define PLAN_WORDS_SIZE_MAX 400
/* The reason of a task that a later planning has cancelled. */
#define PLAN_REPLACED "replaced when its plan was planned again"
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
    const char *hold;            /* the state that holds it; NULL: none */
    const char *reason;          /* of that hold; NULL: none */
    const char *agent, *channel; /* NULL: none */
    int priority;
    const char **depends; /* ids */
    size_t depends_count;
    bool is_planned; /* `strata plan` has made it, and not an import */
    bool was_freed;  /* it was held for a person, who has opened it */
    bool has_begun;  /* or has ended; it stays as it is */
    bool is_running; /* it has begun, and is too far to wait for another task */
    bool has_ended, is_cancelled;
    bool is_replaced; /* a later planning has cancelled it */
    bool is_in_text;  /* the plan still has most of its lines */
    bool is_listed;   /* a task of the last answer stands for it */
    bool is_wanted;   /* the proposal has it */
    /* From plan_before_import(): the tasks of the import that have its lines, as indexes. */
    size_t *heirs;
    size_t heir_count;
};

struct plan_task {
    struct plan_part part;
    const char *id;  /* in the answer */
    const char *key; /* in the proposal */
    const char *title;
    const char *person; /* what a person must decide first; NULL: nothing */
    const char **files;
    size_t file_count;
    struct plan_task **needs;
    size_t need_count, need_cap;
    const struct plan_earlier *begun; /* the task is this one, and adds nothing */
    /* From plan_order(). */
    size_t number;             /* its place in plan.order, from 1 */
    size_t step;               /* from 1; one more than that of what it needs. 0: it has begun. */
    struct plan_task *longest; /* the need with the highest step; or NULL */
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
    const char *former_name; /* or, since its file has moved, under this one; else NULL */
    struct st_str text;      /* plain */
    struct plan_line *lines; /* from 1; one more stands behind the last */
    size_t line_count;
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

    const struct import *import; /* borrowed, from plan_before_import() */
    uint64_t work;               /* lines and links that were visited; tests count it */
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
/* "add-csv-export", of at most `size_max` bytes. Never empty. */
const char *plan_slug(struct plan *p, const char *text, size_t size_max);
/* The part of the title behind a number such as "Task 2:", or else all of it. */
const char *plan_unnumbered(const char *title);

/* --- plan_again.c; each `int` is an exit status ----------------------------------------------- */

/* Sets whether `strata plan` has made any task of the workspace. */
int plan_is_used(struct host *h, bool *is_used);
/* Reads the tasks of the plan p->name. If there are none, it looks for a plan whose file is gone from
 * the work tree, and most of whose tasks are in this text. A plan without a text gets that of its file. */
int plan_find_earlier(struct host *h, struct plan *p);
/* A line without its marker and its box, which people tick as the work goes on. */
struct st_str plan_essence(struct st_str line);
/* Sets plan_line.begun. The next two functions need this call. */
void plan_mark_begun(struct plan *p);
/* NULL: no task with this title has begun. */
const struct plan_earlier *plan_begun_titled(const struct plan *p, const char *title);
/* Whether the task had this line, though perhaps with another state of its box. */
bool plan_has_begun_with(const struct plan *p, const struct plan_earlier *task, struct st_str line);
/* Gives each task of a sound answer its key, and sets plan_earlier.is_wanted. */
void plan_choose_keys(struct plan *p);
/* Whether the proposal takes the place of this task. */
bool plan_replaces(const struct plan_earlier *task);
/* Its key without the "~2" that an import appends if another plan has that key. */
struct st_str plan_own_key(const struct plan_earlier *task);

/* --- plan_heirs.c; each `int` is an exit status ----------------------------------------------- */

struct import;

/* Sets plan_earlier.is_wanted by the import's keys. Its tasks then borrow from the plan. */
int plan_before_import(struct host *h, struct plan *p, struct import *im, bool dry_run);
/* Sets the dependencies that an import does not, and cancels the tasks that are replaced. */
int plan_after_import(struct host *h, struct plan *p, bool dry_run);

/* --- plan_prompt.c; each text lives as long as the plan --------------------------------------- */

const char *plan_prompt_for_idea(struct plan *p, const char *idea);
const char *plan_prompt_for_tasks(struct plan *p);
/* The first prompt, with the answer to it and p->faults. */
const char *plan_prompt_again(struct plan *p, const char *prompt, struct st_str answer);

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
    const struct client *client;  /* NULL: any command of the person's */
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
