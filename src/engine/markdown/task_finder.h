/*
 * task_finder.h - finds the tasks in Markdown. The queue view, its merge and the import all use it.
 *
 *   - [ ] title            an item with a box; the text below it belongs to it
 *   [seq:57] title         a line that begins with marks, with or without a bullet
 *   ## title               a heading with a box, or with "Status: ..." below it
 *   1) title               an item with a number, and with "Status: ..." below it
 *   | Task | Status |      a row of such a table
 *   - ID: 7                a record, with "Title: ..." below it
 *
 * A line such as "Blocked by: 3" below a task is a field. Other text below it is its notes.
 * Placeholders and acceptance criteria are no tasks.
 */
#ifndef ST_TASK_FINDER_H
#define ST_TASK_FINDER_H

#include "engine/markdown/task_line.h"
#include "engine/markdown/task_words.h"

struct st_listed {
    size_t first, title_end, end; /* indexes of lines; `end` is behind its last field */
    size_t parent;                /* the task that contains it, from 1; 0: none */
    size_t section;               /* equal for the tasks of one table, or below one heading */
    struct st_str heading;        /* the words of that heading */
    const char *box;              /* the state that its box names; NULL: it has none */
    struct st_str fields[ST_FIELD_COUNT]; /* the source of the title, the words of the others */
    struct st_str key_cell;               /* in a table: the source of the key */
    struct st_buf notes;
    size_t notes_first;            /* the index of their first line */
    struct st_buf depends, blocks; /* the memory of these two fields */
    bool has_further_status;       /* its notes have a second one, which may be another entry's */

    /* Only in a plan, not in a view: */
    bool optional;       /* Kiro's star stands behind its box, or that of a task around it */
    size_t phase;        /* the line of the heading "Phase ..." above it, from 1; 0: none */
    struct st_str doubt; /* words that may say that it must not start; "": none */
    size_t doubt_line;   /* the index of its own line, or of the one that it got them from */

    /* Only in a plan that is imported: */
    bool by_name;    /* it is a heading such as "Task 2: title" */
    size_t numbered; /* the line of the outermost heading with a number above it, from 1 */
    const char *shared_depends; /* tells apart the dependencies that it got from those headings */
    struct st_str headings;     /* those above it, one on a line */
};

/* Whom a line belongs to. */
struct st_line_role {
    size_t task; /* from 1; 0: none */
    bool note;   /* it is in the task's notes; false: it is the title, or fields and nothing else */
    bool as_text; /* an import keeps it, in a task's text or in the common one */
};

struct st_task_list {
    struct st_md *md;
    struct st_listed *tasks;
    size_t count, cap;
    const char **left_out;      /* for each line of md: why it is not read, or NULL */
    struct st_line_role *roles; /* for each line of md */
    struct st_str common;       /* of a plan that is imported: the text outside its tasks */
};

/* Some of the reasons in `left_out`. */
#define ST_WHY_LIST     "a list without checkboxes; a task begins with `- [ ]`"
#define ST_WHY_CRITERIA "acceptance criteria without a task above them"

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
/* The same for a plan, but it only finds the tasks and their lines. It does not read what the words
 * of titles, notes and headings say about them. */
void st_task_list_find(struct st_task_list *list, struct st_md *md);
/* As st_task_list_read(), for a plan that is imported. The file is not looked at again. So headings
 * such as "Task 2" are tasks too, and all text goes into the notes of a task or into `common`. */
void st_task_list_read_whole(struct st_task_list *list, struct st_md *md);
void st_task_list_release(struct st_task_list *list);
/* Sets the box of a line, and the marks that the task's fields name. Dependencies are left out.
 * An open task gets the state "held" if there is a doubt. */
void st_listed_fill(struct st_md *md, const struct st_listed *task, struct st_task_line *line);
/* Whether its title begins with an id of Spec Kit, such as T001. */
bool st_listed_is_step(const struct st_listed *task);

/* --- for the other task_*.c ------------------------------------------------------------------- */

struct st_listed st_listed_new(size_t first);
void st_listed_release(struct st_listed *task);
/* Appends a task that begins in this line. Lent until the next one. NULL: out of memory. */
struct st_listed *st_task_list_add(struct st_task_list *list, size_t first);
/* False if the value belongs in the notes: it does not fit the field, the field is set, or the value
 * says more than the field can keep. */
bool st_listed_set(struct st_md *md, struct st_listed *task, enum st_task_field field,
                   struct st_str value);
/* The same for all fields of a line: "Owner: ann | Status: done", or the row "| Status | done |". */
bool st_listed_read_line(struct st_md *md, struct st_listed *task, const struct st_md_line *l);
/* Reads remarks such as "(owner: ann)" and "[P1]". The title keeps them. If the plan
 * `numbers_with_p` other things, "(P1)" is no priority. */
void st_listed_read_title(struct st_md *md, struct st_listed *task, bool numbers_with_p);
/* The field with which the line begins. */
enum st_task_field st_field_first(const struct st_md_line *l, struct st_str *value);
/* Whether any field of the line is a status. */
bool st_field_status(const struct st_md_line *l, struct st_str *value);
bool st_field_has_status(const struct st_md_line *l);
/* Reads the table whose head is this line. Returns the index behind its last row. */
size_t st_task_table_read(struct st_task_list *list, size_t head);

enum st_text_place { ST_IN_TITLE, ST_IN_HEADING, ST_IN_NOTE };
/* Sets the task's doubt, which borrows the text. Outside of notes, also reads dependencies. */
void st_listed_read_holds(struct st_md *md, struct st_listed *task, struct st_str text,
                          enum st_text_place place);
/* Reads the titles and notes of the tasks, and the headings from line `first` on. */
void st_task_list_read_sections(struct st_task_list *list, size_t first);
/* The two steps that only an import takes, before and after that. */
void st_task_list_add_named_headings(struct st_task_list *list, size_t first);
void st_task_list_share_text(struct st_task_list *list, size_t first);

/* --- what a line looks like (task_forms.c, task_entries.c, task_headings.c) ------------------- */

size_t st_form_indentation(const struct st_md_line *l);
enum st_box_found st_form_box(const struct st_md_line *l);
/* Whether it is a paragraph all in bold, which people use as a heading. */
bool st_form_is_bold_line(const struct st_md_line *l);
bool st_form_has_marks(const struct st_md_line *l);
/* Whether it has more than a box and marks. */
bool st_form_has_title(const struct st_md_line *l);
/* Whether line `i` stands for itself, though Markdown joins it to the task in line `first`. */
bool st_form_ends_title(const struct st_md *md, size_t first, size_t i);
/* Why a line of a plan that belongs to no task is reported. NULL: it does not look like a task. */
const char *st_form_reason(const struct st_md_line *l);
/* "(none)", "Add tasks here", "<title>". */
bool st_form_is_placeholder(struct st_str title);
/* "Acceptance criteria:", "**Done when**". */
bool st_form_is_criteria_label(struct st_str text);
/* The index behind the lines that stand below such a label. */
size_t st_form_criteria_end(const struct st_md *md, size_t label);

struct st_record_form {
    size_t end; /* the index behind its lines; 0: no record begins here */
    bool has_status;
};
/* Looks for a record: fields without a title above them, of which ID or Title is the first. */
struct st_record_form st_form_record(const struct st_md *md, size_t first);

/* Marks the numbered entries, and puts the lines below them into them. */
void st_entries_find(struct st_md *md);

/* Whether a status below the heading makes it a task. `is_first`: no heading or task precedes it. */
bool st_heading_has_own_status(const struct st_md *md, size_t heading, bool is_first);
/* "Task 3: title" and "T-12 title", but not "3. Scope" or "P1". */
bool st_heading_is_named_like_a_task(const struct st_md *md, size_t heading);
/* Whether it is named like a task, and no tasks stand below it. */
bool st_heading_looks_like_task(const struct st_md *md, size_t heading);
/* Whether the table with this head lists the fields of one task. */
bool st_heading_is_table_of_fields(const struct st_md *md, size_t head);

#endif
