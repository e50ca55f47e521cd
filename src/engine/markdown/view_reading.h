/*
 * view_reading.h - reads a block in any spelling, and finds the rendered line of each of its items.
 *
 * A view's syntax turns Markdown into items. It reads the rendering first, and then the edited
 * block. view_edits.c pairs the two, and has each item written as Strata would write it. So the
 * code that applies and merges edits sees only lines of Strata's own form.
 */
#ifndef ST_VIEW_READING_H
#define ST_VIEW_READING_H

#include "engine/markdown/task_finder.h"
#include "engine/markdown/view.h"

struct st_view_item {
    uint32_t number;        /* of its first line */
    struct st_str source;   /* its lines */
    struct st_str id;       /* "": it has none */
    struct st_str parts[3]; /* the source of what it says: its cells, or its text */
    const char *fixed;      /* it is no item, but this line of every rendering */
    const char *why;        /* it is not understood, unless a rendered item says the same */
    struct st_listed *task; /* of an edited queue */
    struct st_str notes;    /* the text below that task */
    struct st_view_item *partner;
    const struct st_view_item *model; /* lends its spelling: the partner, or else its kin */
    size_t next;                      /* the next rendered item with the same key, from 1 */
    struct st_str line;               /* in Strata's form; "" if it is not understood */
    uint32_t stays_for;               /* it is missing, but this line keeps it; 0: none does */
};

struct st_view_items {
    struct st_view_item *list;
    size_t count, cap;
};

struct st_view_reader {
    struct st_md *md;
    const char *subject;
    struct st_str rendering;
    struct st_view_items shown, items;
    struct st_map shown_ids; /* to the index plus one; filled on demand */
    struct st_task_list tasks;
};

/* How a rendered item is recognised, from the best way to the weakest. Kin are not the same
 * item, but one may be an edit of the other: two members of one attribute. */
enum st_view_match { ST_BY_BYTES, ST_BY_MEANING, ST_BY_ID, ST_BY_KEY, ST_BY_NAME, ST_BY_KIN };

struct st_view_syntax {
    /* Adds the items of r->md->lines to r->items. */
    void (*read)(struct st_view_reader *r);
    /* What names an item without its id, from ST_BY_KEY on. "": nothing does. */
    struct st_str (*name)(struct st_view_reader *r, const struct st_view_item *item,
                          enum st_view_match by, bool shown);
    /* Appends the item in Strata's form. Returns NULL, or why that is not possible. */
    const char *(*write)(struct st_view_reader *r, const struct st_view_item *item,
                         struct st_buf *out);
    /* The words by which a person knows a rendered item. "" if nothing is lost with its line. */
    struct st_str (*essence)(struct st_view_reader *r, const struct st_view_item *shown);
    const char *id_word; /* stands before an id */
};

/* Adds the item of these lines of r->md. */
void st_view_item_add(struct st_view_reader *r, size_t first, size_t end, struct st_view_item item);
/* The rendered item with this id; NULL. */
const struct st_view_item *st_view_item_shown(struct st_view_reader *r, struct st_str id);
/* Sets `stays_for` of the missing items that no person has clearly removed. Returns how many others
 * would be lost. See view_removals.c. */
size_t st_view_removals_check(struct st_view_reader *r, const struct st_view_syntax *syntax,
                              struct st_str outside);

extern const struct st_view_syntax st_facts_syntax, st_queue_syntax, st_board_syntax;

/* --- Strata's own form, for the syntaxes ------------------------------------------------------ */

/* The head and the rule of a table: without a subject, then with one. */
extern const char *const st_facts_heads[4];
void st_facts_add_cell(struct st_buf *out, struct st_str text);
/* Appends the row of three cells in Strata's escapes, without an id. False: they are no fact. */
bool st_facts_add_row(struct st_buf *out, const struct st_str cells[3], const char *subject);
/* Finds "<!-- 0c41d9e2b771 -->" in a row. */
bool st_facts_row_id(struct st_str row, struct st_str *id, struct st_str *comment);
enum st_line_class st_facts_classify(struct st_str line);
/* "- [agent:ann] text" is an item, and "- ann: text" a new one. Does not check the status. */
enum st_line_class st_board_line_parse(struct st_str line, struct st_str *agent,
                                       struct st_str *status);
/* Adds the operation for a status, unless the agent has that one. With `only_first`, unless it has any. */
enum st_code st_board_set(const struct st_view_source *src, struct st_str agent,
                          struct st_str status, bool only_first, struct st_file_ops *out);

#endif
