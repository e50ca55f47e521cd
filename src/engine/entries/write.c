/*
 * write.c - turns the placed nodes into text. See merging.h.
 *
 * Heads are copied. A lead depends on the neighbours: the first child has no comma and no "§", and a
 * paragraph keeps its blank line if it loses its first line. Every lead is one that a text has, too.
 */
#include "engine/entries/merging.h"

struct writer {
    struct st_merging *m;
    unsigned view;
    struct st_buf *out;
};

/* A three-way merge of what is no entry. NULL stands for a text that has no say. */
static struct st_str changed_of(const struct st_str *const texts[ST_TEXT_COUNT], int preferred)
{
    const struct st_str *mine = texts[preferred], *other = texts[st_other_side(preferred)];
    ST_ASSERT(mine != NULL || other != NULL);
    if (mine == NULL || other == NULL)
        return mine != NULL ? *mine : *other;
    bool is_as_before = texts[ST_BASE] != NULL && st_str_equal(*texts[ST_BASE], *mine);
    return is_as_before ? *other : *mine;
}

/* --- leads ------------------------------------------------------------------------------------ */

static bool is_in_view(const struct writer *w, int side, const struct st_node *node)
{
    const struct st_placed *placed = st_fate_of(w->m, side, node)->placed;
    return placed != NULL && (placed->views & w->view) != 0;
}

/* The lead of the paragraph that a line continues, if all lines in front of it are gone. */
static struct st_str inherited_lead(const struct writer *w, int side, const struct st_node *node)
{
    while (node->lead.n == 0 && node->previous != NULL) {
        node = node->previous;
        const struct st_node *old = st_base_of(w->m, side, node);
        if (old == NULL || is_in_view(w, side, node))
            return ST_STR("");

        const struct st_fate *fate = st_fate_of(w->m, ST_BASE, old);
        bool is_replaced = fate->is_replaced && fate->clash == NULL;
        if (is_replaced)
            return ST_STR("");
    }
    return node->previous != NULL ? node->lead : ST_STR("");
}

/* A side that still has the lines in front cannot tell whether the other joined two paragraphs on
 * purpose. So each side must agree. */
static struct st_str lead_of_continuation(const struct writer *w, const struct st_placed *placed)
{
    struct st_str lead = ST_STR("");
    for (int side = ST_A; side <= ST_B; side++) {
        if (placed->nodes[side] == NULL)
            continue;
        lead = inherited_lead(w, side, placed->nodes[side]);
        if (lead.n == 0)
            break;
    }
    return lead;
}

/* For a node that was the first child, and no longer is. False: no text has a second child. */
static bool find_later_lead(const struct writer *w, const struct st_placed *placed,
                            struct st_str *lead)
{
    /* What separates an addition from the old entries also separates it from another addition. */
    const struct st_node *node = placed->nodes[placed->side], *next = node->next;
    while (next != NULL && st_base_of(w->m, placed->side, next) == NULL)
        next = next->next;

    bool is_prose = node->parent->holds == ST_HOLDS_LINES;
    if (next != NULL) {
        bool needs_blank_line = is_prose && !node->is_listed && next->is_listed;
        *lead = needs_blank_line && next->lead.n == 0 ? node->lead : next->lead;
        return true;
    }

    /* Below a heading, a rule may be there for other reasons than to separate entries. */
    bool may_need_separator = !is_prose || (node->kind != ST_NODE_HEADING && node->depth == 1);
    for (int text = ST_TEXT_COUNT - 1; may_need_separator && text >= 0; text--) {
        const struct st_node *parent = placed->parent->nodes[text];
        const struct st_node *last = parent != NULL ? parent->last : NULL;
        while (last != NULL && last->continues)
            last = last->previous;
        if (last == NULL || last->previous == NULL || (is_prose && !last->is_separated))
            continue;
        *lead = last->lead;
        return true;
    }
    return false;
}

static void write_later_lead(const struct writer *w, const struct st_placed *placed)
{
    const struct st_node *node = placed->nodes[placed->side];
    struct st_str lead = node->lead;
    bool is_json = w->m->format == ST_FORMAT_JSON || st_is_inside_row(w->m, node);
    if (!find_later_lead(w, placed, &lead) && is_json) {
        bool is_spaced_line = lead.n == 0 && st_text_find(node->head, "\": ") != NULL;
        st_buf_add_text(w->out, is_spaced_line ? ", " : ",");
    }
    st_buf_add_str(w->out, lead);
}

static void write_lead(const struct writer *w, const struct st_placed *placed, bool is_first)
{
    const struct st_str *leads[ST_TEXT_COUNT] = {0};
    for (int text = 0; text < ST_TEXT_COUNT; text++) {
        const struct st_node *node = placed->nodes[text];
        if (node != NULL && (node->previous == NULL) == is_first)
            leads[text] = &node->lead;
    }

    if (!is_first && placed->lead != NULL) {
        st_buf_add_str(w->out, *placed->lead);
    } else if (leads[ST_A] != NULL || leads[ST_B] != NULL) {
        struct st_str lead = changed_of(leads, placed->side);
        st_buf_add_str(w->out, lead.n > 0 || is_first ? lead : lead_of_continuation(w, placed));
    } else if (is_first) {
        st_buf_add_str(w->out, placed->nodes[placed->side]->parent->first->lead);
    } else {
        write_later_lead(w, placed);
    }
}

/* --- nodes ------------------------------------------------------------------------------------ */

/* `last` is the last child that was written, or NULL. */
static struct st_str tail_of(const struct st_placed *placed, const struct st_placed *last)
{
    const struct st_str *tails[ST_TEXT_COUNT] = {0};
    for (int text = 0; text < ST_TEXT_COUNT; text++) {
        const struct st_node *node = placed->nodes[text];
        if (node != NULL && (node->first == NULL) == (last == NULL))
            tails[text] = &node->tail;
    }
    if (tails[ST_A] != NULL || tails[ST_B] != NULL)
        return changed_of(tails, last != NULL ? last->side : placed->side);

    /* Each side has kept a child, and none is left. */
    const struct st_node *node = placed->nodes[placed->side];
    struct st_str tail = node->tail;
    if (node->holds == ST_HOLDS_LINES)
        return ST_STR("");
    while (tail.n > 0 && strchr(" \t\r\n", tail.p[0]) != NULL)
        st_take_front(&tail, 1);
    return tail;
}

static void write_node(const struct writer *w, struct st_placed *placed)
{
    const struct st_node *node = placed->nodes[placed->side];
    size_t start = w->out->n;
    st_buf_add_str(w->out, placed->has_children ? node->head : node->source);

    const struct st_placed *last = NULL;
    for (struct st_placed *child = placed->first; child != NULL; child = child->next) {
        if ((child->views & w->view) == 0)
            continue;
        write_lead(w, child, last == NULL);
        write_node(w, child);
        last = child;
    }
    if (placed->has_children)
        st_buf_add_str(w->out, tail_of(placed, last));
    if (w->view == ST_VIEW_SHOWN) {
        placed->start = start;
        placed->end = w->out->n;
    }
}

void st_write_placed(struct st_merging *m, struct st_placed *placed, unsigned view,
                     struct st_buf *out)
{
    write_node(&(struct writer){m, view, out}, placed);
}
