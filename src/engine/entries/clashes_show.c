/*
 * clashes_show.c - what the file shows of each clash. See merging.h.
 *
 * Lines can stand side by side, so both versions stay. A key or an element can have only one value,
 * so the later save's stays.
 */
#include "engine/entries/merging.h"

bool st_clash_has_children(const struct st_clash *clash)
{
    return clash->shape != ST_CLASH_HEADS && clash->shape != ST_CLASH_TITLE;
}

static bool keeps_both(const struct st_merging *m, const struct st_clash *c)
{
    const struct st_node *node = st_clash_node(c);
    if (m->format == ST_FORMAT_JSON || st_is_inside_row(m, node))
        return false;

    bool are_new_rows = c->nodes[ST_BASE].count == 0 && node->kind == ST_NODE_RECORD &&
                        node->parent->holds == ST_HOLDS_LINES;
    return c->is_apart || are_new_rows || node->kind == ST_NODE_LINE ||
           node->kind == ST_NODE_HEADING;
}

/* Its head is the header and the rule, and it can have only one. */
static bool is_table(const struct st_node *node)
{
    return node->is_listed && st_line_count(node->head) == 2 &&
           st_text_find(node->head, "|") != NULL;
}

/* An answer finds its place by the lines that the file has. So outside JSON, a change outlasts a
 * removal. */
static bool is_shown(const struct st_merging *m, const struct st_clash *c, int side)
{
    if (c->shape == ST_CLASH_TITLE || (c->shape == ST_CLASH_HEADS && is_table(st_clash_node(c))))
        return side == c->keeper;
    if (side == ST_B || keeps_both(m, c))
        return true;
    return m->format != ST_FORMAT_JSON && c->changed[ST_B].count == 0;
}

/* The other side has removed this entry, or shows it elsewhere. So only the side's own changes stay,
 * below the heads that it gave them. */
static void hide_unchanged(struct st_merging *m, int side, const struct st_node *parent)
{
    for (const struct st_node *node = parent->first; node != NULL; node = node->next) {
        struct st_placed *placed = st_placed_of(m, side, node);
        if (placed == NULL || st_base_of(m, side, node) == NULL)
            continue;
        bool is_moved =
            st_fate_of(m, ST_BASE, st_base_of(m, side, node))->moved[st_other_side(side)] != NULL;
        if (st_adds_something(m, side, node))
            hide_unchanged(m, side, node);
        else if (is_moved)
            placed->views = 0;
        else
            placed->views &= ~(unsigned)ST_VIEW_SHOWN;
    }
}

bool st_is_short_rewrite(const struct st_node *old, const struct st_node *node)
{
    return node->head_hash != old->head_hash && st_line_count(old->source) <= ST_CHANCE_COUNT_MAX;
}

/* Whether the file needs the side's unchanged children, since no other version has them. */
static bool keeps_children(const struct st_merging *m, const struct st_clash *c, int side,
                           const struct st_node *node)
{
    const struct st_node *old = st_base_of(m, side, node);
    if (c->shape == ST_CLASH_PARENT)
        return side == c->keeper || st_is_short_rewrite(c->nodes[ST_BASE].list[0], node);
    return c->shape != ST_CLASH_ENTRIES || old == NULL || old->head_hash != node->head_hash ||
           st_fate_of(m, side, node)->is_reordered;
}

static void show_side(struct st_merging *m, const struct st_clash *c, int side)
{
    for (size_t i = 0; i < c->nodes[side].count; i++) {
        struct st_placed *placed = st_placed_of(m, side, c->nodes[side].list[i]);
        if (placed != NULL)
            placed->views = 1U << side;
    }

    for (size_t i = 0; is_shown(m, c, side) && i < c->changed[side].count; i++) {
        const struct st_node *node = c->changed[side].list[i];
        struct st_placed *placed = st_placed_of(m, side, node);
        if (placed == NULL)
            continue;
        placed->views |= ST_VIEW_SHOWN;
        if (st_node_has_key(node) || !keeps_both(m, c) || keeps_children(m, c, side, node))
            continue;
        if (st_base_of(m, side, node) == NULL)
            st_match(m, side, c->nodes[ST_BASE].list[0], node);
        hide_unchanged(m, side, node);
    }
}

/* Two versions of a paragraph stand together, so that nobody takes them for two paragraphs. */
static void join_versions(struct st_merging *m, const struct st_clash *c)
{
    static const struct st_str none = {"", 0};
    if (c->is_apart || c->shape == ST_CLASH_PARENT || c->changed[ST_A].count == 0 ||
        c->changed[ST_B].count == 0)
        return;

    const struct st_node *last = c->changed[ST_A].list[c->changed[ST_A].count - 1];
    const struct st_placed *a =
        st_placed_of(m, ST_A, last->continues ? last : c->changed[ST_A].list[0]);
    struct st_placed *b = st_placed_of(m, ST_B, c->changed[ST_B].list[0]);
    const struct st_node *node = c->changed[ST_B].list[0];
    bool are_single = a != NULL && a->next == b && c->changed[ST_B].count == 1 &&
                      (last->first == NULL || c->shape == ST_CLASH_HEADS);
    bool is_entry = node->is_separated || (node->next != NULL && node->next->is_separated);
    bool goes_on = node->first != NULL || (node->next != NULL && node->next->continues);
    if (are_single && (!is_entry || goes_on))
        b->lead = &none;
}

void st_clashes_show(struct st_merging *m)
{
    for (const struct st_clash *c = m->clashes; c != NULL && !m->failed; c = c->next) {
        if (c->shape == ST_CLASH_COMBINED)
            continue;
        show_side(m, c, ST_A);
        show_side(m, c, ST_B);
        if (keeps_both(m, c) && is_shown(m, c, ST_A) && is_shown(m, c, ST_B))
            join_versions(m, c);
    }
}
