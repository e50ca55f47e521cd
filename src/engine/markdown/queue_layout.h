/*
 * queue_layout.h - the layout of an adopted queue, which all replicas share: its headings, prose and
 * notes, and the place of each task between them.
 *
 * A replica composes the file from the layout, and st_queue_file_write() then moves each task to the
 * section of its state. Only an author's edit changes the layout. So two replicas with the same records
 * show the same text, and never answer each other's rewrites with further records.
 *
 * The layout is a sequence CRDT with dense positions (Weiss, Urso and Molli, "Logoot", 2009), stored in
 * ST_LAYOUT_ENTITY. Each line is an attribute, which is a set, so no edit is ever in conflict:
 *
 *   QUEUE task 57          POSITION t57 BULLET    the place of a task; BULLET stands before its box
 *   QUEUE HASH CONTEXT     POSITION p TEXT        prose
 *                          POSITION n57 TEXT      a note of task 57; ordered only among those
 *                          POSITION v TEXT        the place of another view's block, which is local
 *
 * QUEUE is a hash of the file's path and channel, HASH one of the text, and CONTEXT one of the text
 * around it. If two replicas add the same lines, they write the same attributes, and the member with the
 * lowest position counts. An empty set tells that its line was removed. If the letter is a capital,
 * TEXT is percent-encoded, because it has bytes that a value may not have.
 *
 * That merge keeps both versions of a changed line. So the prose is also a tracked text, which is merged as a note is,
 * and decides what the file shows. The prose of the layout only gives the tasks their places in it.
 */
#ifndef ST_QUEUE_LAYOUT_H
#define ST_QUEUE_LAYOUT_H

#include "engine/markdown/queue_file.h"

enum st_layout_kind {
    ST_LAYOUT_PROSE = 'p',
    ST_LAYOUT_TASK = 't',
    ST_LAYOUT_NOTE = 'n',
    ST_LAYOUT_VIEW = 'v',
};

struct st_layout_line {
    enum st_layout_kind kind;
    struct st_str task; /* the number, for a task or a note; else "" */
    struct st_str text;
    size_t at; /* in a file: the index of its first line */

    /* Only a stored line has these. */
    struct st_str attribute, member, position;
    size_t original; /* the index of the line that it repeats; else its own */
    bool is_hidden;  /* it is a repeat, or the merged prose has lost it */
    bool is_merged;  /* the merged prose has it */
};

struct st_layout_lines {
    struct st_layout_line *list;
    size_t count, cap;
};

#define ST_LAYOUT_NAME_SIZE 9

/* Its strings live as long as the call that has loaded it. A zeroed one is empty. */
struct st_queue_layout {
    char queue[ST_LAYOUT_NAME_SIZE];
    struct st_layout_lines lines; /* by position */
    struct st_map removed;        /* the hashes of the texts that were removed */
    bool is_recorded;             /* it has a line, or had one */
    bool has_other_authors;       /* another replica has written one of its lines */
};

/* --- queue_layout.c --------------------------------------------------------------------------- */

/* QUEUE in the names of its attributes. */
void st_layout_name(const char *path, const char *channel, char out[ST_LAYOUT_NAME_SIZE]);
/* Reads the layout of the file at `path`. `replica` is the id of this one. */
void st_layout_load(struct st_view_call *c, const char *path, uint64_t replica,
                    struct st_queue_layout *out);
/* Changes the loaded lines, and sorts them. They borrow the operations; nothing is recorded. */
void st_layout_apply(struct st_view_call *c, struct st_queue_layout *layout,
                     const struct st_file_ops *ops);
void st_layout_release(struct st_queue_layout *layout);
/* Lists the lines of a text that Strata has written. They borrow it. */
void st_layout_lines_of(struct st_view_call *c, const struct st_queue_file *f,
                        struct st_layout_lines *out);
void st_layout_lines_add(struct st_view_call *c, struct st_layout_lines *lines,
                         struct st_layout_line line);
void st_layout_lines_release(struct st_layout_lines *lines);
bool st_layout_is_blank(const struct st_layout_line *line);
/* Whether a line with this text was removed from the layout. */
bool st_layout_was_removed(const struct st_queue_layout *layout, struct st_str text);

/* The attribute of a line. The strings of the next two functions live as long as the call. */
struct st_str st_layout_attribute(struct st_view_call *c, const struct st_queue_layout *layout,
                                  const struct st_layout_line *line, uint64_t context);
/* The member that stores a line with its position. */
struct st_str st_layout_member(struct st_view_call *c, const struct st_layout_line *line);
/* The stored text of prose or a note; else "". */
const char *st_layout_words_of(const char *member);

/* --- queue_layout_positions.c ----------------------------------------------------------------- */

/* Appends the position of line `index` of a run of new lines, which lies between `low` and `high`. An
 * empty bound is open. Runs with different hashes do not interleave. Positions compare as bytes. */
void st_layout_position(struct st_str low, struct st_str high, uint64_t run_hash, size_t index,
                        struct st_buf *out);

/* --- queue_layout_prose.c --------------------------------------------------------------------- */

/* Fills `out` with the prose. The tasks between two of its lines become one blank line. */
void st_layout_prose(const struct st_layout_lines *lines, struct st_buf *out);
/* Lists the merged prose with the stored tasks. A stored line that is not among its `past_lines` is new, and stays. */
void st_layout_weave(struct st_view_call *c, struct st_layout_lines *stored, struct st_str merged,
                     const struct st_map *past_lines, struct st_layout_lines *out);

/* --- queue_layout_edits.c --------------------------------------------------------------------- */

struct st_layout_edit {
    const struct st_queue_file *saved; /* as Strata writes it, without the tasks that it lacks */
    /* What its author saw. NULL: that is unknown, so the text only adds lines that are new to the layout. */
    const struct st_queue_file *base;
    bool replaces_all; /* the layout becomes the saved text, whatever its author saw */
    bool is_typed;     /* Git has not carried it here, so no other replica records it too */
};

/* Adds the operations for an edit to c->out. Returns how many lines of text stay out of the layout,
 * because they were removed from it. The call fails with ST_LIMIT if a line is too long. */
size_t st_layout_record(struct st_view_call *c, const struct st_queue_layout *layout,
                        struct st_layout_edit edit);

/* --- queue_layout_text.c ---------------------------------------------------------------------- */

/* Whether the file has text or an order that was never recorded. An older version leaves such a
 * file, and so does a restore of the state. */
bool st_layout_lacks(struct st_view_call *c, const struct st_queue_layout *layout,
                     const struct st_queue_file *f);
/* Makes these lines a version, for st_queue_file_write(). `local` has the blocks of other views. */
void st_layout_compose(struct st_view_call *c, const struct st_layout_lines *lines,
                       const struct st_queue_file *local, struct st_queue_version *out);

#endif
