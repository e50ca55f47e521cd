/*
 * task_plan.h - turns the tasks that task_finder.h finds in a plan into the items of an import.
 *
 * A second import finds a task by its key: its id or [key:..], else its [seq:..], else a name such
 * as `PR-12:` or Spec Kit's `T001` before its title, else its title. A label such as "2.1" changes
 * when steps are inserted, so it is no key. It names a task only within its file.
 */
#ifndef ST_TASK_PLAN_H
#define ST_TASK_PLAN_H

#include "base/util/hash_map.h"
#include "engine/markdown/task_finder.h"
#include "strata.h"

/* Numbered steps that run one after the other. */
struct st_step_run {
    struct st_planned *last; /* so far */
    bool is_stated;          /* the file says that one of them waits for another */
};

struct st_planned {
    strata_task_item item; /* without a key, the task is left out */
    bool keyed_by_title;
    bool held_in_doubt; /* list.left_out has the reason, at the task's doubt_line */
    bool repeats_id;    /* an earlier task has its id */
    bool done_by_boxes; /* it is a heading, and done only because its subtasks are */
    int error;          /* STRATA_INVALID or STRATA_LIMIT: the task is left out for that */

    /* For task_plan.c, task_stages.c and task_structure.c: */
    struct st_str label, depends, parent;
    struct st_planned *whole; /* the group that it is a part of */
    struct st_planned *outer; /* the task that it is a subtask of, even if that is no group */
    struct st_step_run subtasks;
    struct st_step_run peers; /* those that begin with it, and have no task above them */
    struct st_step_run *run;  /* that it belongs to; or NULL */
    const struct st_planned *last_waiter;
    bool group, optional, has_seq;
    bool has_subtasks, has_open_subtasks;
    bool goes_first, goes_last; /* the file says so of it and one of its subtasks */
    bool follows_peer;          /* it waits for the step before it, though no task is above them */
    bool awaited;               /* a task waits for it */
    bool in_order;              /* it has a place in the order, and waits only for earlier ones */
    bool has_wave;              /* a wave of Kiro lists it */
    struct st_buf links;        /* of struct strata_task_link */

    /* For task_numbers.c: */
    bool is_numbered;
    size_t count_of_ones; /* how many items in a row, up to this one, are written as "1." */
};

/* A zeroed plan is empty. All strings live until st_plan_release(). */
struct st_plan {
    /* The caller may set these two. An adopted queue stays a file that people edit, and sets neither. */
    bool is_imported; /* all text is kept, and plain structure gives tasks and an order */
    bool in_phases;   /* each phase waits for the one before it */

    /* An adopted queue sets this. It resolves the names that the plan gives as ST_LINK_UNCLEAR. */
    bool is_queue;

    struct st_md md;
    struct st_task_list list; /* left_out also has what was not understood in the line of a task */
    struct st_planned *tasks; /* as in the list */
    const char *order_note;   /* what became of the order of the steps; NULL: nothing to say */
    bool has_order;           /* the file, its tool or the caller has ordered some tasks */
    bool contradicts;         /* its dependencies rule out the order that its structure gives */

    struct st_map names;   /* in the scope of a section, or 0 for the file: a task, from 1 */
    struct st_map keys;    /* how often each has occurred, in a key_scope */
    struct st_map by_key;  /* a task, from 1 */
    struct st_map numbers; /* of a queue; see task_numbers.c */
    size_t step_count;     /* tasks with an id of Spec Kit */
};

/* Reads the lines of p->md, which the caller has filled with st_md_read(). Check p->md.failed. */
void st_plan_read(struct st_plan *p);
void st_plan_release(struct st_plan *p);

/* --- the numbers of entries (task_numbers.c) -------------------------------------------------- */

/* At most one of the two is set. */
struct st_plan_entry {
    struct st_planned *task;
    struct st_str
        unclear; /* several tasks may be meant; this name fits none, so the operator is asked */
};

/* The number of "3. [ ] title"; otherwise "". */
struct st_str st_plan_list_number(const struct st_plan *p, size_t i);
/* `words` are those of the title, and live as long as the plan. */
void st_plan_note_numbers(struct st_plan *p, size_t i, const struct st_task_line *line,
                          struct st_str words);
/* The entry that a field of task i means by this name. Zeroed if no entry of a queue has it as its number. */
struct st_plan_entry st_plan_entry(struct st_plan *p, size_t i, struct st_str name);

/* --- for task_stages.c and task_structure.c --------------------------------------------------- */

void st_plan_add_dependency(struct st_planned *from, struct st_planned *on);
/* Adds the dependencies that follow from the order of a plan of Spec Kit or Kiro. The tasks already
 * have the dependencies that they name. */
void st_plan_link_order(struct st_plan *p);
void st_plan_make_part(struct st_planned *task, struct st_planned *group);
bool st_planned_is_finished(const struct st_planned *task);
/* A heading such as "Task 2" has no box. It is done if its subtasks are. */
void st_plan_settle_headings(struct st_plan *p);
size_t st_planned_link_count(const struct st_planned *task);
/* "2" for "2.1"; otherwise "". */
struct st_str st_plan_outer_label(struct st_str label);
void st_plan_link_structure(struct st_plan *p);
/* Calls `link`. If some task could then never start, takes its changes back, and returns false. */
bool st_plan_try(struct st_plan *p, void (*link)(struct st_plan *p));

#endif
