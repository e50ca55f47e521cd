/*
 * task_finder.h - finds the tasks in Markdown. The queue view, its merge and the import all use it.
 *
 *   - [ ] title            an item with a box; the text below it belongs to it
 *   [seq:57] title         a line that begins with marks, with or without a bullet
 *   ## title               a heading with a box, or with "Status: ..." below it
 *   | Task | Status |      a row of such a table
 *
 * A line such as "Blocked by: 3" below a task is a field. Other text below it is its notes.
 */
#ifndef ST_TASK_FINDER_H
#define ST_TASK_FINDER_H

#include "markdown/task_line.h"
#include "markdown/task_words.h"

struct st_listed {
    size_t first, title_end, end; /* indexes of lines; `end` is behind its last field */
    size_t parent;                /* the task that contains it, from 1; 0: none */
    size_t section;               /* equal for the tasks of one table, or below one heading */
    struct st_str heading;        /* the words of that heading */
    const char *box;              /* the state that its box names; NULL: it has none */
    struct st_str fields[ST_FIELD_COUNT]; /* the source of the title, the words of the others */
    struct st_str key_cell;               /* in a table: the source of the key */
    struct st_buf notes;
    size_t notes_first; /* the index of their first line */
};

struct st_task_list {
    struct st_md *md;
    struct st_listed *tasks;
    size_t count, cap;
    const char **left_out; /* for each line of md: why it is not read, or NULL */
};

/* A formatter may wrap a title before "state: ...". Only a view can tell that from a field. */
struct st_task_view {
    /* Whether this line continues the title that begins in line `first`. */
    bool (*continues)(void *arg, size_t first, size_t line);
    void *arg;
};

/* Reads md->lines; `view` is NULL for a plan.
 * In a view, only lines with a box or marks are tasks, and all other text is left out with
 * a reason. Elsewhere only what looks like tasks gets a reason. Check md->failed. */
void st_task_list_read(struct st_task_list *list, struct st_md *md,
                       const struct st_task_view *view);
void st_task_list_release(struct st_task_list *list);
/* Sets the box of a line, and the marks that the task's fields name. Dependencies are left out. */
void st_listed_fill(struct st_md *md, const struct st_listed *task, struct st_task_line *line);

/* --- for task_table.c and task_fields.c ------------------------------------------------------- */

/* Appends a task that begins in this line. Lent until the next one. NULL: out of memory. */
struct st_listed *st_task_list_add(struct st_task_list *list, size_t first);
/* False if the value belongs in the notes: it does not fit the field, the field is set, or the value
 * says more than the field can keep. */
bool st_listed_set(struct st_md *md, struct st_listed *task, enum st_task_field field,
                   struct st_str value);
/* The same for all fields of a line: "Owner: ann | Status: done", or the row "| Status | done |". */
bool st_listed_read_line(struct st_md *md, struct st_listed *task, const struct st_md_line *l);
/* Reads remarks such as "(depends on T1, T2)" and "[P1]". The title keeps them. */
void st_listed_read_title(struct st_md *md, struct st_listed *task);
/* The field with which the line begins. */
enum st_task_field st_field_first(const struct st_md_line *l, struct st_str *value);
bool st_field_has_status(const struct st_md_line *l);
/* Reads the table whose head is this line. Returns the index behind its last row. */
size_t st_task_table_read(struct st_task_list *list, size_t head);

#endif
