/*
 * task_line.h - one task as a line of Markdown, as the queue shows it and as people write it:
 *
 *   - [ ] [seq:142] [depends:141,138] [agent:code-intel] build frontend
 *
 * A line that begins with a mark needs neither the bullet nor the box.
 *
 * The box: ' ' open, x done, ~ in progress or held, ! failed, - cancelled. A mark is
 * `[name:value]`; it may stand anywhere in the line, each name once:
 *
 *   seq         the task's number: its id        key         another name for the task
 *   depends     numbers or keys, with commas     agent       the assignee
 *   priority    0 to 4, P1, high, ...            channel     its queue
 *   parent      a number or key                  not_before  RFC 3339, UTC
 *   state       the word that holds it           claimed     the holder; read-only
 *   recurs      the times of a rule; read-only
 *
 * The rest of the line is the title. In titles and values &#10; and the like stand for what cannot
 * be written as it is: control characters, a space at an end, what would be read as a mark, a
 * comment. Pure.
 */
#ifndef ST_TASK_LINE_H
#define ST_TASK_LINE_H

#include "base/util/text_scan.h"

enum st_task_box {
    ST_BOX_OPEN = ' ',
    ST_BOX_DONE = 'x',
    ST_BOX_BUSY = '~',
    ST_BOX_FAILED = '!',
    ST_BOX_CANCELLED = '-',
};

struct st_task_line {
    char box;                                                /* enum st_task_box */
    struct st_str title;                                     /* decoded */
    struct st_str seq, key, depends, agent, channel, parent; /* "": no such mark */
    struct st_str not_before, state, claimed, recurs;
    int priority; /* -1: no such mark */
};

#define ST_MARK_INVALID                                                                            \
    "a tag in brackets is repeated or invalid; expected one such as [priority:1] or [depends:3,4]"

/* False if the line is not a task, or if its marks are malformed. Resets `text`, which lends the
 * decoded strings. Checks only the form, not values such as the names of agents. */
bool st_task_line_parse(struct st_str line, struct st_buf *text, struct st_task_line *out);
/* The same for the text behind the box. */
bool st_task_line_marks(struct st_str rest, struct st_buf *text, struct st_task_line *out);
/* If the text starts with a mark, takes it off. */
bool st_task_line_skip_mark(struct st_str *text);
/* Whether the source of a text begins with a mark, which a formatter may have escaped. */
bool st_task_line_begins(struct st_str text);
/* The source behind the marks at its start. */
struct st_str st_task_line_behind_marks(struct st_str text);
/* Writes the names of the marks in a line in small letters: "[SEQ:7]". A remark such as
 * "[Depends: T1 and T2]" says more than a mark can, and stays. False if that changes nothing. */
bool st_task_line_lower_marks(char *line, size_t size);
/* Sets the box for a state. If no box says it, also sets the state mark, which borrows it. */
void st_task_line_set_state(struct st_task_line *t, struct st_str state);
/* The name in "PR-12: title"; otherwise "". */
struct st_str st_task_line_name(struct st_str title);
/* "done", "failed" or "cancelled"; NULL if the box does not end a task. */
const char *st_task_line_ending(const struct st_task_line *t);

/* The number in a line's mark, as it stands there, without a #. False: there is none. */
bool st_task_line_seq(struct st_str line, struct st_str *seq);

/* Appends the line, without a newline. */
void st_task_line_add(struct st_buf *out, const struct st_task_line *t);
/* Gives *ours the title and each mark that only `theirs` has changed since `base`, but not the box. False: both
 * have changed one of them in different ways. */
bool st_task_line_merge(struct st_task_line base, struct st_task_line theirs,
                        struct st_task_line *ours);

/* Takes the next name off a list of `depends`; "none" and "-" are no names. False: no more. */
bool st_task_line_next(struct st_str *list, struct st_str *name);

#endif
