/*
 * task_match.h - finds out which tasks of two versions of a plan are the same, where no key tells. Pure, except
 * for memory.
 *
 * People reword titles, and a model words them anew each time. So a task is also known by its lines, of which the
 * title is one. Only a line that a single new task has counts, since any task may have one such as "commit".
 *
 * A number such as T008 only gives a step's position, so it is the weakest sign of all. See wording.h.
 */
#ifndef ST_TASK_MATCH_H
#define ST_TASK_MATCH_H

#include "base/pure/buffer.h"

/* Some signs compare tasks in pairs. With more pairs, the plan was replaced rather than reworded. */
#define ST_MATCH_PAIRS_MAX 40000

struct st_match_task {
    struct st_str title, text;
    struct st_str home; /* the title of its parent or its section; "": it has none */
    /* In the other list, from 1; 0: none. The caller sets those that keys have matched. */
    size_t partner;
    bool stays_single;
    bool is_done;
    bool is_keyed_by_number; /* only of a new task */

    /* Only of an old task. */
    uint64_t base_title, base_text; /* hashes of what the file gave last time; see task_merge.h */
    uint64_t base_title_wording, base_text_wording;
    size_t keyed;        /* the new task with its key, from 1, if that is in another home */
    bool is_frozen;      /* it takes no new text, so its partner must have no other lines */
    bool is_last_resort; /* it is cancelled, so any other task that fits goes first */
    bool is_held;        /* and the file cannot lift that hold */
    bool has_left;       /* an earlier version of the plan lacked it already */
    bool has_heirs;
};

typedef void st_match_visitor(void *arg, size_t old_index, size_t new_index);

struct st_match_lists {
    struct st_match_task *old, *new;
    size_t old_count, new_count;
    bool by_model; /* the new titles are a model's words, and no lines of the plan */
};

/* Sets further partners. False: out of memory. */
bool st_tasks_match(struct st_match_lists lists);

/* Visits the *heirs* of each old task once: the new tasks, other than its partner, to which lines of it have
 * moved. A new task whose title resembles that of a task without a partner counts too. False: out of memory. */
bool st_tasks_find_heirs(struct st_match_lists lists, st_match_visitor *visit, void *arg);

/* Visits the *doubles* of the old tasks that are on hold or frozen: the new tasks that may be the same work,
 * though they are not partners. They resemble the old task. If a task on hold vanishes without any such trace,
 * they are the new tasks in its home. False: out of memory. */
bool st_tasks_find_doubles(struct st_match_lists lists, st_match_visitor *visit, void *arg);

#endif
