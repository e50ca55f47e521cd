/*
 * merging.h - the state of one merge, and its steps. See text_merge.h.
 *
 * The steps leave the three trees as they are. They note what became of each node, and build a fourth
 * tree of *placed* nodes, which is the result. A *clash* is a conflict that is still made of nodes.
 * The result has three *views*: the one that the file shows, and one in which each side wins.
 */
#ifndef ST_MERGING_H
#define ST_MERGING_H

#include "base/util/hash_map.h"
#include "engine/entries/text_merge.h"

/* If two sides have written more equal lines than this, it is no chance: one has copied them. */
#define ST_CHANCE_COUNT_MAX 8

/* Nodes of one text. */
struct st_nodes {
    const struct st_node **list;
    size_t count;
};

/* A view is a bit, and side A or B has the bit 1 << side. */
enum { ST_VIEW_SHOWN = 1 << ST_BASE, ST_VIEWS_ALL = (1 << ST_TEXT_COUNT) - 1 };

struct st_placed {
    int side;                                   /* whose head it has */
    const struct st_node *nodes[ST_TEXT_COUNT]; /* what it is in each text; NULL: nothing */
    unsigned views;                             /* that have it */
    bool has_children;                          /* false: it is nodes[side] with all its bytes */
    const struct st_str *lead;                  /* NULL: one of its own */
    struct st_placed *parent, *first, *last, *next;
    size_t start, end; /* in the shown text, once that is written */
};

enum st_clash_shape {
    ST_CLASH_ENTRIES,
    ST_CLASH_HEADS,  /* only the heads of one entry differ, and its children appear once */
    ST_CLASH_TITLE,  /* one side has a new title, and the file shows the other's changes below it */
    ST_CLASH_PARENT, /* one side rewrote a head, and the other changed what is below it */
    ST_CLASH_COMBINED, /* two new arrays, which the file shows as one */
    ST_CLASH_COUNT,    /* both have raised a number by one; the view of side A has the sum */
};

struct st_clash {
    enum st_clash_shape shape;
    /* For the base: what the clash is about. For a side: all that it has in their place. */
    struct st_nodes nodes[ST_TEXT_COUNT];
    struct st_nodes changed[ST_TEXT_COUNT]; /* those of a side's nodes that it added or changed */
    int keeper;    /* unless the shape is ENTRIES: the side whose head has the unchanged children */
    bool is_apart; /* a side's nodes are in another place */
    struct st_clash *next;
};

/* What became of a node. Arrays go by the text that the other node is in. */
struct st_fate {
    const struct st_node *match[ST_TEXT_COUNT]; /* the same entry, under the same parent */
    const struct st_node *moved[ST_TEXT_COUNT]; /* the same entry, under another one */
    struct st_placed *placed;                   /* of a side's node */
    struct st_clash *clash;                     /* that has the node */
    bool is_reordered;                          /* a side's node: it has left its neighbours */
    bool is_successor; /* a side's node: it may replace nodes of the base */
    bool is_contested; /* a side's node: the other side has touched what it replaces */
    bool is_replaced;  /* a base node: it has a successor in some side */
    bool has_similar[ST_TEXT_COUNT]; /* a base node: a similar one has taken its place */
};

struct st_merging {
    const struct st_merge_input *input;
    enum st_format format; /* that the trees have */
    struct st_entries trees[ST_TEXT_COUNT];
    struct st_fate *fates[ST_TEXT_COUNT]; /* by the index of a node */
    struct st_placed top;                 /* its children are the roots */
    struct st_clash *clashes, *last_clash;
    struct st_map unchanged_rows; /* see st_entries_read_changed() */
    struct st_map old_lines;      /* of the base, once they are needed */
    struct st_arena arena;
    bool failed; /* out of memory. The steps end early then, and their results mean nothing. */
};

static inline int st_other_side(int side)
{
    return side == ST_A ? ST_B : ST_A;
}

/* A node's name as the key of a map. */
static inline struct st_str st_name_bytes(const struct st_node *node)
{
    return (struct st_str){(const char *)&node->name, sizeof node->name};
}

static inline struct st_fate *st_fate_of(const struct st_merging *m, int text,
                                         const struct st_node *node)
{
    return &m->fates[text][node->index];
}

/* The base's node for a side's node; NULL: it is new there. */
static inline const struct st_node *st_base_of(const struct st_merging *m, int side,
                                               const struct st_node *node)
{
    return st_fate_of(m, side, node)->match[ST_BASE];
}

/* --- merging.c -------------------------------------------------------------------------------- */

/* Zeroed memory that lives as long as the merge. NULL sets m->failed. */
void *st_merging_take(struct st_merging *m, size_t count, size_t size);
/* A copy that lives as long. */
struct st_str st_merging_keep(struct st_merging *m, const struct st_buf *text);
/* Gives each node of the trees a fate. False: out of memory. */
bool st_merging_begin(struct st_merging *m);
void st_merging_release(struct st_merging *m);
struct st_nodes st_nodes_of(struct st_merging *m, const struct st_node *node);
struct st_nodes st_children_of(struct st_merging *m, const struct st_node *parent);

/* Puts a side's node, with all its bytes, behind the other children of `parent`. NULL: out of memory. */
struct st_placed *st_place(struct st_merging *m, struct st_placed *parent, int side,
                           const struct st_node *node);
/* Where a side's node is in the result, also if it is inside another. NULL: nowhere. */
struct st_placed *st_placed_of(struct st_merging *m, int side, const struct st_node *node);
/* Copies the clash, and notes it in the fates of its nodes. */
void st_clash_add(struct st_merging *m, struct st_clash clash);

/* One of the clash's nodes, which tells what kind they have. */
const struct st_node *st_clash_node(const struct st_clash *clash);
/* Whether a node is only a part of a line of JSON Lines. */
bool st_is_inside_row(const struct st_merging *m, const struct st_node *node);

/* --- match.c ---------------------------------------------------------------------------------- */

/* Matches two nodes, and all below them. */
void st_match(struct st_merging *m, int side, const struct st_node *old, const struct st_node *new);
/* Whether a side has removed, changed or reordered a node of the base. */
bool st_is_touched(const struct st_merging *m, int side, const struct st_node *old);
/* Whether a side's node differs from its match in more than removals. */
bool st_adds_something(const struct st_merging *m, int side, const struct st_node *node);

/* --- likeness.c ------------------------------------------------------------------------------- */

/* The words of a node's head, as a Bloom filter. */
struct st_words {
    uint64_t bits[8];
};

/* An entry is like another if it has this share of its words. Its place is evidence too. Percent. */
#define ST_LIKENESS_IN_PLACE_MIN  50
#define ST_LIKENESS_ELSEWHERE_MIN 60

struct st_words st_words_of(const struct st_node *node);
/* The percentage of the words that both have. */
unsigned st_likeness(const struct st_words *a, const struct st_words *b);

/* --- changes.c -------------------------------------------------------------------------------- */

/* Siblings that follow one another. */
struct st_siblings {
    const struct st_node *first;
    size_t count;
};

/* Where a side has put its children, relative to those of the base. Slot 2 i is in front of child i,
 * and slot 2 i + 1 is its place. */
struct st_changes {
    struct st_siblings *slots;
    size_t *
        replaced_end; /* for each child: the end of those that are replaced with it; 0: it is not */
};

struct st_changes st_changes_of(struct st_merging *m, int side, struct st_nodes old,
                                const struct st_node *parent);

/* --- decide_*.c, additions.c ------------------------------------------------------------------ */

/* Places one entry that both sides have. nodes[ST_BASE] is NULL if both have added it. */
void st_decide_entry(struct st_merging *m, struct st_placed *parent,
                     const struct st_node *const nodes[ST_TEXT_COUNT]);
/* Places the children of such an entry below it. */
void st_decide_children(struct st_merging *m, struct st_placed *parent,
                        const struct st_node *const nodes[ST_TEXT_COUNT]);
/* Matches the new children of two parents that have the same key, or the same value of data. */
void st_match_additions(struct st_merging *m, const struct st_node *a, const struct st_node *b);
/* Places what the sides have in one even slot, between two nodes of the base. Those may be NULL. */
void st_place_additions(struct st_merging *m, struct st_placed *parent,
                        const struct st_siblings added[ST_TEXT_COUNT],
                        const struct st_node *previous, const struct st_node *next);
/* Places a side's node that is not at the place of a match. */
void st_place_added(struct st_merging *m, struct st_placed *parent, int side,
                    const struct st_node *node);

/* --- repeats.c -------------------------------------------------------------------------------- */

/* Whether it counts twice if both sides add these lines between two nodes of the base. Those may be NULL. */
bool st_is_appended_twice(const struct st_merging *m, struct st_str lines,
                          const struct st_node *previous, const struct st_node *next);
/* Whether a node of side A that equals side B's is a number that both have counted up, or has one. */
bool st_has_count(const struct st_merging *m, const struct st_node *node);
/* The bytes of such a number's member, counted up once more. */
struct st_buf st_counted_again(const struct st_node *member);

/* --- rivals.c --------------------------------------------------------------------------------- */

/* Adds a clash if the additions that were just placed between two nodes of the base look like two
 * versions of one text. Those nodes may be NULL. */
void st_find_rivals(struct st_merging *m, const struct st_siblings added[ST_TEXT_COUNT],
                    const struct st_node *previous, const struct st_node *next);

/* --- tidy.c: for a parent of lines, once its children are placed ------------------------------ */

/* Both sides may rewrite a line and add the same one next to it. If that one counts as a successor in
 * one side only, it is placed twice. This leaves it once. */
void st_drop_repeated_successors(struct st_merging *m, struct st_placed *parent);
/* Moves each line in front of the other side's headings that would otherwise become its parent. */
void st_keep_out_of_sections(struct st_placed *parent);

/* --- moves.c ---------------------------------------------------------------------------------- */

/* Sets `moved` where an entry is gone in one place, and new in another. */
void st_find_moves(struct st_merging *m, int side);
/* Finds the clashes between a move and what the other side did to the same entry. */
void st_decide_moves(struct st_merging *m);

/* --- write.c, clashes_*.c --------------------------------------------------------------------- */

/* Appends a node as a view has it. */
void st_write_placed(struct st_merging *m, struct st_placed *placed, unsigned view,
                     struct st_buf *out);
/* Whether the clash is also about what is below its nodes. */
bool st_clash_has_children(const struct st_clash *clash);
/* A new entry may share a few lines with the one that it replaces, and means nothing without them. */
bool st_is_short_rewrite(const struct st_node *old, const struct st_node *node);
/* Sets the views of the clashes' nodes. */
void st_clashes_show(struct st_merging *m);
/* Describes the clashes in out->conflicts, once out->text is written. False: they are too many,
 * or one of them is too long, or not in one piece. */
bool st_clashes_describe(struct st_merging *m, struct st_merged *out);

/* --- first_texts.c ---------------------------------------------------------------------------- */

/* Makes up the base of two texts that have none. It lives as long as the merge. Sets *are_alike if they
 * may be two versions of one text, which the merge can only guess at. */
struct st_str st_make_up_base(struct st_merging *m, bool *are_alike);

/* A note that was begun with `>>` has no title, and its lines belong below the other side's. So do those
 * below a part of that title. Returns the side's text with that title; empty: it needs none. */
struct st_str st_with_title_of_other(struct st_merging *m, int side);

/* --- templates.c ------------------------------------------------------------------------------ */

struct st_template {
    bool is_found;
    struct st_buf text;     /* release it in any case */
    size_t line_count;      /* of the text, without headings */
    size_t left_out_count;  /* equal lines that seem to be parts of the sides' entries */
    bool has_blank_section; /* in at least one side */
};

/* The template from which two new notes were begun. `pair` has side A as its base, matched with side B. */
struct st_template st_template_of(struct st_merging *pair);

/* --- text_merge.c ----------------------------------------------------------------------------- */

/* Moves the content of a buffer into the result's arena, and releases the buffer. */
struct st_str st_merged_keep(struct st_merged *merged, struct st_buf *text);
/* The whole text of a view, in the result's arena. */
struct st_str st_view_text(struct st_merging *m, struct st_merged *out, unsigned view);

#endif
