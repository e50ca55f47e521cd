/*
 * adopted_pairing.h - finds the lines that show one task in the three texts of a merge, and settles them.
 *
 * A task's line changes its form: its author writes a title, a merge adds the key, and a replica gives it a
 * number. A merge by lines would take those for three tasks, and changes of neighbours for an overlap. So
 * each task is merged alone first, and all texts get the result. Only a task whose title, mark or outcome both
 * sides have changed in different ways is left to the merge by lines.
 */
#ifndef ST_ADOPTED_PAIRING_H
#define ST_ADOPTED_PAIRING_H

#include "engine/markdown/queue_file.h"

enum { BASE, OURS, THEIRS, SIDES };

/* What becomes of one task of one text. */
struct st_paired_task {
    struct st_str id;   /* its number if that is known, else its key; or "" */
    struct st_str key;  /* that a line without a number has, or would get; else "" */
    struct st_str line; /* "": it is not settled */
    bool is_left_out;   /* with its notes: it was deleted, or another text gives its place */
};

/* Fills out[SIDE] with one entry for each task; they live as long as the call. The call may lack a source.
 * `written` is the version that their marker names, or NULL. */
void st_adopted_pair(struct st_view_call *c, const struct st_queue_file files[SIDES],
                     const struct st_queue_file *written, struct st_paired_task *out[SIDES]);

/* Whether the line has neither a number nor a key. */
bool st_adopted_has_title_only(const struct st_file_task *task);
/* The line of a task with a mark such as "key" or "seq". That replaces a key which Strata has added. */
struct st_str st_adopted_with_mark(struct st_view_call *c, const struct st_queue_file *f,
                                   const struct st_file_task *task, const char *name,
                                   struct st_str value);

#endif
