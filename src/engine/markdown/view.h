/*
 * view.h - views: Markdown made from the state, whose edits become operations.
 *
 * A view is one small module (view_*.c) with a table of functions:
 *   render    rows of the state to lines; each line of an item carries the item's id, and names the
 *             dots of what it shows
 *   syntax    reads an edited block in any spelling (view_reading.h); the functions below get lines
 *             in the form that Strata writes
 *   identify  the id in a line
 *   classify  what a line is, to find the extent of a damaged block
 *   apply     edits (lines kept, changed, removed, added against a known rendering) to operations
 *
 * An edit supersedes exactly what its author was shown: operations carry `at`, the dots of the line
 * as it was rendered. So what came after the rendering stays, and is pending beside the edit.
 *
 * Applying the same edits twice adds nothing: a process may be killed after the records are
 * written and before the file is. So apply() looks at the state as it is now, and leaves out what
 * is there already.
 */
#ifndef ST_VIEW_H
#define ST_VIEW_H

#include "base/os/env.h"
#include "base/os/fault.h"
#include "base/util/arena.h"
#include "base/util/hash_map.h"
#include "engine/core/state.h"
#include "engine/markdown/markdown.h"
#include "engine/markdown/task_line.h"
#include "engine/markdown/view_block.h"

struct st_index;

/* Where a view gets its rows from. All borrowed for the call. */
struct st_view_source {
    const struct st_kv *kv;
    struct st_index *index; /* for the history; may be NULL */
    const struct st_env *env;
    const char *state_dir; /* for the board */
    const char *subject;   /* "" when the view takes none */
    uint64_t now_ms;
    bool founding; /* plain numbers of tasks are made here */
    /* Returns the agent that claimed a task (lent). NULL if the task is free, or if this copy does
     * not know. */
    const char *(*holder)(void *arg, struct st_str entity);
    /* Returns the times of a recurring rule as a text (lent), or NULL. */
    const char *(*times)(void *arg, struct st_str entity);
    void *holder_arg; /* for both */
};

/* --- rendering -------------------------------------------------------------------------------- */

struct st_render_line {
    size_t offset, size; /* in text; without the newline */
    size_t dot_first, dot_count;
};

struct st_rendering {
    struct st_buf text; /* the lines, each with \n */
    struct st_render_line *lines;
    size_t line_count, line_cap;
    struct st_dot *dots;
    size_t dot_count, dot_cap;
    bool failed; /* out of memory */
};

void st_rendering_init(struct st_rendering *r);
void st_rendering_release(struct st_rendering *r);
/* Ends the line that was appended to r->text since the last end; dots added since belong to it. */
void st_rendering_end_line(struct st_rendering *r);
void st_rendering_add_dot(struct st_rendering *r, struct st_dot dot);
void st_rendering_add_line(struct st_rendering *r, struct st_str line);
static inline struct st_str st_rendering_line(const struct st_rendering *r, size_t i)
{
    return (struct st_str){r->text.p + r->lines[i].offset, r->lines[i].size};
}

/* --- edits ------------------------------------------------------------------------------------ */

enum st_edit_kind { ST_EDIT_KEPT, ST_EDIT_CHANGED, ST_EDIT_REMOVED, ST_EDIT_ADDED };

struct st_edit {
    enum st_edit_kind kind;
    struct st_str before, after; /* lines; before is empty with ADDED, after with REMOVED */
    const struct st_dot *dots;   /* of `before` */
    size_t dot_count;
    uint32_t number;     /* of the edited block's line that `after` was read from; 0: none */
    struct st_str notes; /* ADDED: the text below a new task */
    size_t place, outer; /* ADDED: which task of the block it is, and which contains it; from 1 */
    struct st_str held;  /* if the line is missing and a person decides, what it said */
};

/* An edit removes at most this many things. A person deletes a few lines; an accident, many. */
#define ST_REMOVALS_MAX 3
/* This many lines that were not understood are reported one by one: a command has few notices. */
#define ST_EDITS_NAMED_MAX 3

struct st_unread {
    uint32_t line;
    const char *why; /* static */
};

/* The lines of the rendering in its order, then the added ones. Fixed lines are left out. */
struct st_edits {
    struct st_edit *list;
    size_t count;
    size_t changes;      /* edits other than ST_EDIT_KEPT */
    struct st_buf below; /* lines that are not items; they move below the block */
    size_t below_count;
    struct st_unread unread[ST_EDITS_NAMED_MAX]; /* the first of them */
    size_t stay_count;  /* missing lines that other text of the file keeps */
    uint32_t stay_line; /* of that text, for the first one */
    size_t held_count;
    struct st_buf lines; /* the block in Strata's form, unless it is the rendering itself */
    struct st_md md;     /* has the strings */
    size_t repeated;     /* lines with an id that another line has already */
    size_t unknown;      /* lines with an id that the rendering does not have */
    bool base_known;
    char base[ST_BLOCK_HASH_SIZE]; /* the rendering's name, or ""; the caller fills it in */
};

struct st_view;
struct st_view_syntax;

/* A view in a file. Both texts have the line numbers of the file. */
struct st_view_text {
    const char *subject;
    struct st_str inside, outside; /* see st_blocks_inside() and st_blocks_outside() */
    const struct st_rendering *shown;
    bool exact;    /* the author edited `shown`; otherwise it only tells which lines are new */
    bool unmarked; /* the markers were lost, so a person decides about every removal */
};

/* Compares a block with a rendering. *out borrows texts from both. May give ST_NO_MEMORY. */
enum st_code st_edits_find(const struct st_view *view, const struct st_view_text *in,
                           struct st_edits *out);
/* Whether the block says anything else than the rendering. */
bool st_edits_any(const struct st_edits *e);
/* A tool that strips comments takes the markers away. Then the block is where its lines are:
 * adjacent items, with at least half of the rendered ones among them. If the text has such lines,
 * they become the one piece of *blocks. Does not read in.inside. */
bool st_view_locate(const struct st_view *view, struct st_view_text in, struct st_str text,
                    struct st_blocks *blocks);
void st_edits_release(struct st_edits *e);

/* Operations of one or more records. Strings live in the arena. */
struct st_file_op {
    struct st_str agent; /* the author; empty: the agent that records the edit */
    struct st_op op;
};

/* A wish is a change that needs a task command, not just a record: a new task needs a number, the
 * ledger must accept an end, and a dependency must not close a cycle. */
enum st_wish_kind { ST_WISH_ADD, ST_WISH_DEPEND, ST_WISH_STATE };

struct st_wish {
    enum st_wish_kind kind;
    struct st_str entity;     /* depend, state: the task; add: set if it already exists */
    struct st_str value;      /* depend: on which number or key; state: a word */
    struct st_task_line line; /* add: the key names the task; seq is the author's label */
    struct st_str data;       /* add */
    bool line_is_deleted;     /* state */
};

struct st_file_ops {
    struct st_arena arena;
    struct st_file_op *list;
    size_t count, cap;
    struct st_wish *wishes;
    size_t wish_count, wish_cap;
    size_t unknown;           /* lines or names that were ignored because they are unknown here */
    bool is_from_other_clone; /* so this worktree lacks the work of a task that it finishes */
};

void st_file_ops_release(struct st_file_ops *ops);
/* Copies op with its strings and, when has_at, `dots` as what it replaces. False: out of memory. */
bool st_file_ops_add(struct st_file_ops *ops, struct st_str agent, const struct st_op *op,
                     const struct st_dot *dots, size_t dot_count);

/* --- steps of a view (view_fact_edits.c) ------------------------------------------------------ */

/* One call of a view: its working memory, and its first error. After an error the steps of the
 * call may go on, but their results mean nothing. */
struct st_view_call {
    const struct st_view_source *src;
    struct st_file_ops *out; /* NULL if the call only reads */
    struct st_read_scratch scratch;
    struct st_buf before, after; /* lend the strings of parsed lines */
    struct st_buf text;          /* for use within one step */
    struct st_arena arena;
    enum st_code code;
};

struct st_view_call st_view_call_begin(const struct st_view_source *src, struct st_file_ops *out);
/* Releases the memory, and returns the first error. */
enum st_code st_view_call_end(struct st_view_call *c);
/* Keeps the code if it is the first error. Returns whether there has been no error. */
bool st_view_check(struct st_view_call *c, enum st_code code);
/* The same for the outcome of an allocation. */
bool st_view_allocated(struct st_view_call *c, bool allocated);
/* Returns a copy that lives as long as the call. */
struct st_str st_view_keep(struct st_view_call *c, struct st_str text);

/* What a line says of an attribute. Strings are borrowed. */
struct st_view_fact {
    struct st_str entity, attribute, value;
    enum st_item_kind kind;
    bool link;
};

/* Adds the fact of a line without an id. It supersedes only absences. */
void st_view_fact_add(struct st_view_call *c, const struct st_view_fact *f);
/* Sets the attribute, or unsets it for ST_ITEM_ABSENT. Supersedes the edit's dots, which showed
 * `was`. Adds nothing if the attribute has this value, or had it since the rendering: then the edit
 * was recorded before. */
void st_view_register_write(struct st_view_call *c, const struct st_view_fact *f,
                            const struct st_view_fact *was, const struct st_edit *e);
/* Removes the member that the edited line showed. A member that was added again since stays. */
void st_view_member_remove(struct st_view_call *c, const struct st_view_fact *f,
                           const struct st_edit *e);
/* Whether a record wrote this fact after the edited line was rendered; if `e` is NULL, ever. */
bool st_view_was_written(struct st_view_call *c, const struct st_view_fact *f,
                         const struct st_edit *e);
/* Copies the wish with its strings. */
void st_view_wish_add(struct st_view_call *c, struct st_wish wish);

/* --- the views -------------------------------------------------------------------------------- */

struct st_view {
    const char *name;
    const char *file;   /* the default; NULL: made from the subject */
    bool takes_subject; /* optional: an entity, or for the queue a channel */
    bool names_are_ids; /* an author chooses the id of a new item: an unknown one is an addition */
    bool shows_board;   /* renders heartbeats: changes with time, not with records alone */
    bool shows_claims;  /* wants `holder` */
    const char *things[2]; /* what one line shows, and what several do */
    const struct st_view_syntax *syntax;
    bool (*shows)(const struct st_op *op); /* whether op can change the view */
    enum st_code (*render)(const struct st_view_source *source, struct st_rendering *out);
    bool (*identify)(struct st_str line, struct st_str *id);
    st_line_classify *classify;
    enum st_code (*apply)(const struct st_view_source *source, const struct st_edits *edits,
                          struct st_file_ops *out);
    /* Whether the content of a rendered line was ever in the state. Checks only what differs from
     * `before`, the earlier line with this id, which may be empty. If the function is NULL, only
     * the current rendering counts as known. */
    enum st_code (*knows)(const struct st_view_source *source, struct st_str line,
                          struct st_str before, bool *known);
};

/* NULL when there is no view of that name. */
const struct st_view *st_view_find(const char *name);
/* The i-th of those that are a block, or NULL. */
const struct st_view *st_view_at(size_t i);

/* The key in a block's markers; the subject as it is, or its hash where it has other characters
 * than letters, digits, dot, dash and underscore, or is long. */
void st_view_key(const struct st_view *view, const char *subject, char out[ST_BLOCK_KEY_SIZE]);
/* The name of a rendering: a hash of key and text. */
void st_rendering_hash(const char *key, struct st_str text, char out[ST_BLOCK_HASH_SIZE]);

extern const struct st_view st_view_heartbeat;
/* A second name of that view, for a file whose statuses also count outside the block. */
#define ST_ADOPTED_HEARTBEAT "adopted-heartbeat"
extern const struct st_view st_view_facts;
extern const struct st_view st_view_queue;
/* A queue that is a whole file (queue_file.h). It has a name of its own, so that older versions
 * ask for an update, and do not add a block to the file. */
extern const struct st_view st_view_adopted_queue;

#endif
