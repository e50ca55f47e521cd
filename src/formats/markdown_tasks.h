/*
 * markdown_tasks.h - reading task lists in Markdown: what markdown_tasks.c and markdown_table.c
 * share.
 */
#ifndef ST_FORMATS_MARKDOWN_TASKS_H
#define ST_FORMATS_MARKDOWN_TASKS_H

#include "formats/import.h"
#include "markdown/task_line.h"

/* Columns of a table that are looked at. */
#define TASK_COLUMNS_MAX 32
/* The data of each row repeats the names of columns, so they are cut. Bytes. */
#define TASK_HEAD_SIZE_MAX 63

enum task_column { COLUMN_TEXT, COLUMN_TITLE, COLUMN_STATUS, COLUMN_KEY, COLUMN_FIELD };

struct task_table {
    size_t from;    /* its first line; 0: there is none */
    size_t lines;   /* of it so far */
    size_t columns; /* of its head */
    enum task_column kind[TASK_COLUMNS_MAX];
    struct st_str head[TASK_COLUMNS_MAX];
    bool readable; /* it has a title and a status */
};

struct task_queue {
    struct import *im;
    struct st_buf text;
    struct st_str heading;
    const char *section; /* how things stand below this heading */
    size_t item;         /* the task that this heading made, from 1; 0: none */
    struct st_buf data;  /* of that task, so far */
    struct task_table table;
    bool own, code; /* in a view of Strata's, in a block of code */
};

/* "open", "done", ...; "held" for a word that is not known. Static. */
const char *task_queue_state(struct st_str status);
/* Whether s begins with one of the words, in any case; with `whole`, whether it is one. Commas
 * separate the words. */
bool task_queue_says(struct st_str s, const char *words, bool whole);
/* Cuts a text to at most `size` bytes, between two characters. */
struct st_str task_queue_cut(struct st_str s, size_t size);
/* The task of a line that has a title. `state` must live as long as the import. */
strata_task_item task_queue_item(struct import *im, const struct st_task_line *line,
                                 const char *state);
/* Sets dependencies, agent or priority. Returns false for any other field. */
bool task_queue_field(struct import *im, strata_task_item *item, struct st_str name,
                      struct st_str value);
/* Moves `data` into the task. */
void task_queue_data(struct import *im, strata_task_item *item, struct st_buf *data);
/* Lines that may be tasks and were not read; `why` is static. */
void task_queue_note(struct task_queue *q, size_t from, size_t to, const char *why);

void task_table_line(struct task_queue *q, struct st_str line);
/* The lines of a table are over. */
void task_table_end(struct task_queue *q);

#endif
