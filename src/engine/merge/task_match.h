/*
 * task_match.h - finds out which tasks of two versions of a plan are the same, where no key tells. Pure, except
 * for memory.
 *
 * People reword titles, and a model words them anew each time. So a task is also known by its lines, of which the
 * title is one. Only a line that a single new task has counts, since any task may have one such as "commit".
 */
#ifndef ST_TASK_MATCH_H
#define ST_TASK_MATCH_H

#include "base/pure/buffer.h"

struct st_match_task {
    struct st_str title, text;
    size_t
        partner; /* in the other list, from 1; 0: none. The caller sets those that keys have matched. */
    bool stays_single;

    /* Only of an old task. */
    uint64_t base_title, base_text; /* hashes of what the file gave last time; see task_merge.h */
    bool is_frozen;      /* it takes no new text, so its partner must have no other lines */
    bool is_last_resort; /* it is cancelled, so any other task that fits goes first */
};

struct st_match_lists {
    struct st_match_task *old, *new;
    size_t old_count, new_count;
    bool by_model; /* the new titles are a model's words, and no lines of the plan */
};

/* Sets further partners. False: out of memory. */
bool st_tasks_match(struct st_match_lists lists);

/* Visits the *heirs* of each old task once: the new tasks, other than its partner, to which lines of it have
 * moved. A new task whose title resembles that of a task without a partner counts too. False: out of memory. */
bool st_tasks_find_heirs(struct st_match_lists lists,
                         void (*visit)(void *arg, size_t old_index, size_t new_index), void *arg);

/* Whether the titles share more than half of their words. */
bool st_titles_resemble(struct st_str a, struct st_str b);

#endif
