/*
 * additions.c - places what the sides have added, or reordered. See merging.h.
 *
 * Data is known by its key or value, so what both sides add to it appears once. Prose gets its meaning
 * from its neighbours, so each side's lines stay whole, even if they repeat the other's. If one side's lines
 * are the start of the other's, they appear once, unless repeats.c finds that they were appended twice.
 */
#include "engine/entries/merging.h"

#include "base/util/hash_map.h"

#include <string.h>

/* --- one entry -------------------------------------------------------------------------------- */

static bool can_have_twin(const struct st_merging *m, int side, const struct st_node *node)
{
    bool is_prose = node->kind == ST_NODE_LINE || node->kind == ST_NODE_HEADING;
    return !is_prose && st_base_of(m, side, node) == NULL &&
           !st_fate_of(m, side, node)->is_successor;
}

void st_match_additions(struct st_merging *m, const struct st_node *a, const struct st_node *b)
{
    /* Equal elements are told apart by counting. Scope 0 has the counts, and scope n the nth. */
    struct st_map added = {0};
    struct st_nodes of_a = st_children_of(m, a);
    for (size_t i = of_a.count; i-- > 0;) {
        if (!can_have_twin(m, ST_A, of_a.list[i]))
            continue;
        size_t number = ++*st_map_at(&added, 0, st_name_bytes(of_a.list[i]));
        *st_map_at(&added, number, st_name_bytes(of_a.list[i])) = i;
    }

    for (const struct st_node *node = b->first; node != NULL && !added.failed; node = node->next) {
        size_t number = st_map_get(&added, 0, st_name_bytes(node));
        if (number == 0 || !can_have_twin(m, ST_B, node))
            continue;
        const struct st_node *twin = of_a.list[st_map_get(&added, number, st_name_bytes(node))];
        --*st_map_at(&added, 0, st_name_bytes(node));
        st_fate_of(m, ST_A, twin)->match[ST_B] = node;
        st_fate_of(m, ST_B, node)->match[ST_A] = twin;
    }
    m->failed = !st_map_release(&added) || m->failed;
}

void st_place_added(struct st_merging *m, struct st_placed *parent, int side,
                    const struct st_node *node)
{
    const struct st_fate *fate = st_fate_of(m, side, node);
    const struct st_node *old = fate->match[ST_BASE];
    int other = st_other_side(side);
    const struct st_node *nodes[ST_TEXT_COUNT] = {old};
    nodes[side] = node;
    nodes[other] = old != NULL ? st_fate_of(m, ST_BASE, old)->match[other] : fate->match[other];
    if (fate->placed != NULL)
        return;

    /* If both sides have reordered an entry, it goes where the later save has it. */
    bool waits_for_b = side == ST_A && old != NULL && nodes[ST_B] != NULL &&
                       st_fate_of(m, ST_B, nodes[ST_B])->is_reordered;
    if (waits_for_b)
        return;
    if (nodes[other] != NULL)
        st_decide_entry(m, parent, nodes);
    else if (old == NULL || st_is_touched(m, side, old))
        (void)st_place(m, parent, side, node);
}

/* --- lines that a side added together --------------------------------------------------------- */

struct added_lines {
    int side;
    struct st_siblings rest; /* that is not placed yet */
    const struct st_node *last;
    struct st_str own;              /* its bytes */
    struct st_str whole;            /* with the new lines around it that have other parents */
    struct st_str after;            /* the lead of what follows it */
    bool follows_new, precedes_new; /* its side has further new lines next to it */
};

static bool is_new(const struct st_merging *m, int side, const struct st_node *node)
{
    return node != NULL && st_base_of(m, side, node) == NULL;
}

/* The node in front of this one in the order of the text. */
static const struct st_node *preceding(const struct st_node *node)
{
    if (node->previous == NULL)
        return node->parent;
    for (node = node->previous; node->last != NULL;)
        node = node->last;
    return node;
}

/* What separates a node from the one behind it. */
static struct st_str gap_behind(const struct st_entries *tree, const struct st_node *node)
{
    const struct st_node *next = st_node_behind(node);
    return next != NULL ? next->lead : tree->root->tail;
}

static struct added_lines addition_of(const struct st_merging *m, int side,
                                      struct st_siblings nodes)
{
    struct added_lines x = {.side = side, .rest = nodes, .last = nodes.first};
    for (size_t i = 1; i < nodes.count; i++)
        x.last = x.last->next;
    x.own = st_text_through(nodes.first->source, x.last->source);
    x.after = gap_behind(&m->trees[side], x.last);

    const struct st_node *first = nodes.first, *last = x.last;
    while (is_new(m, side, preceding(first)) && preceding(first)->parent != nodes.first->parent)
        first = preceding(first);
    while (is_new(m, side, st_node_behind(last)) && st_node_behind(last)->parent != x.last->parent)
        last = st_node_behind(last);
    x.whole = st_text_through(first->head, last->source);
    x.follows_new = is_new(m, side, preceding(nodes.first));
    x.precedes_new = is_new(m, side, st_node_behind(x.last));
    return x;
}

static bool is_start_of(const struct added_lines *x, const struct added_lines *longer)
{
    bool starts = x->own.n <= longer->own.n && memcmp(x->own.p, longer->own.p, x->own.n) == 0;
    return starts && memmem(longer->whole.p, longer->whole.n, x->whole.p, x->whole.n) != NULL;
}

/* Whether `node` would be read as a child of `above`. A heading holds all up to the next heading. */
static bool would_adopt(const struct st_node *above, bool is_adjacent, const struct st_node *node)
{
    if (above->rank >= node->rank)
        return false;
    if (above->kind == ST_NODE_HEADING)
        return true;
    return is_adjacent && (node->is_listed || node->rank > ST_RANK_LINE);
}

static bool adopts_other(const struct added_lines *x, const struct added_lines *other)
{
    const struct st_node *node = x->rest.first;
    for (; node != x->last; node = node->next)
        if (would_adopt(node, false, other->rest.first))
            return true;
    return would_adopt(node, true, other->rest.first);
}

/* How strongly an addition belongs to what is in front of it. Each reason outweighs the later ones. */
static unsigned pull_to_front(const struct added_lines *x, const struct added_lines *other)
{
    const bool reasons[] = {
        x->rest.first->kind == ST_NODE_MEMBER, /* front matter */
        !adopts_other(x, other),
        x->rest.first->lead.n == 0 && x->rest.first->previous != NULL,
        x->follows_new,
        !x->precedes_new,
        !st_has_separator(x->after),
    };
    unsigned pull = 0;
    for (size_t i = 0; i < sizeof reasons / sizeof *reasons; i++)
        pull = 2 * pull + reasons[i];
    return pull;
}

static void place_next(struct st_merging *m, struct st_placed *parent, struct added_lines *x)
{
    ST_ASSERT(x->rest.count > 0 && x->rest.first != NULL);
    st_place_added(m, parent, x->side, x->rest.first);
    x->rest.first = x->rest.first->next;
    x->rest.count--;
}

static void place_rest(struct st_merging *m, struct st_placed *parent, struct added_lines *x)
{
    while (x->rest.count > 0)
        place_next(m, parent, x);
}

static void set_lead(struct st_merging *m, int side, const struct st_node *node, struct st_str text)
{
    struct st_placed *placed = st_fate_of(m, side, node)->placed;
    struct st_str *lead = st_merging_take(m, 1, sizeof *lead);
    if (placed == NULL || lead == NULL)
        return;
    *lead = text;
    placed->lead = lead;
}

static void place_lines(struct st_merging *m, struct st_placed *parent, struct added_lines *first,
                        struct added_lines *second, bool was_separated)
{
    while (first->rest.count > 0) {
        if (would_adopt(first->rest.first, first->rest.count == 1, second->rest.first)) {
            struct added_lines *waiting = first;
            first = second;
            second = waiting;
        }
        place_next(m, parent, first);
    }

    const struct st_node *joined = second->rest.first;
    place_rest(m, parent, second);

    /* If both sides end their lines with a new separator, the result needs two. If both begin with the
     * one that the base has here, it needs one. */
    bool both_end_with_one = st_has_separator(first->after) && st_has_separator(second->after);
    bool neither_ends_with_one =
        !st_has_separator(first->after) && !st_has_separator(second->after);
    bool lacks_one = !joined->is_separated && !was_separated && both_end_with_one;
    bool has_one_too_many = joined->is_separated && was_separated && neither_ends_with_one;
    if (lacks_one || has_one_too_many)
        set_lead(m, second->side, joined, first->after);
}

/* Only an entry without a name can happen twice. One that both sides have moved here is still one. */
static bool is_single(const struct st_merging *m, int side, const struct st_node *node)
{
    const struct st_fate *fate = st_fate_of(m, side, node);
    bool is_old = fate->match[ST_BASE] != NULL || fate->moved[ST_BASE] != NULL;
    return is_old || node->is_frame || st_node_has_key(node);
}

/* Places the next node of both additions once. Below a new frame, the entries of both sides stay. */
static void place_single(struct st_merging *m, struct st_placed *parent, struct added_lines *x,
                         struct added_lines *longer)
{
    ST_ASSERT(x->side != longer->side && x->rest.count > 0 && longer->rest.count > 0);
    struct st_fate *fate = st_fate_of(m, x->side, x->rest.first);
    struct st_fate *other = st_fate_of(m, longer->side, longer->rest.first);
    bool are_new = fate->match[ST_BASE] == NULL && other->match[ST_BASE] == NULL;
    if (are_new && x->rest.first->is_frame && longer->rest.first->is_frame) {
        fate->match[longer->side] = longer->rest.first;
        other->match[x->side] = x->rest.first;
    }

    place_next(m, parent, longer);
    if (are_new)
        x->rest = (struct st_siblings){x->rest.first->next, x->rest.count - 1};
    else
        place_next(m, parent, x);
}

/* One addition is the start of a longer one. Places both up to their last single entry. */
static void place_common_start(struct st_merging *m, struct st_placed *parent,
                               struct added_lines *x, struct added_lines *longer)
{
    size_t count = 0; /* of the entries since the last single one */
    for (const struct st_node *node = x->rest.first;
         count < x->rest.count && count < longer->rest.count; node = node->next) {
        if (!is_single(m, x->side, node)) {
            count++;
            continue;
        }
        for (size_t i = 0; i < count; i++)
            place_next(m, parent, x);
        for (; count > 0; count--)
            place_next(m, parent, longer);
        place_single(m, parent, x, longer);
    }
}

/* Whether the base has a separator at this place. */
static bool is_separated_in_base(const struct st_merging *m, const struct st_placed *parent,
                                 const struct st_node *next)
{
    const struct st_node *old = parent->nodes[ST_BASE];
    if (next != NULL)
        return next->is_separated;
    return old != NULL && st_has_separator(gap_behind(&m->trees[ST_BASE], old));
}

static void place_both(struct st_merging *m, struct st_placed *parent, struct added_lines a,
                       struct added_lines b, const struct st_node *next)
{
    bool are_lines = parent->nodes[parent->side]->holds == ST_HOLDS_LINES;
    if (!are_lines || a.rest.count == 0 || b.rest.count == 0) {
        /* A comment is about the entry below it. */
        bool ends_with_comment = !are_lines && a.last != NULL && a.last->kind == ST_NODE_LINE;
        if (ends_with_comment)
            place_rest(m, parent, &b);
        place_rest(m, parent, &a);
        place_rest(m, parent, &b);
        return;
    }

    bool is_b_first = pull_to_front(&b, &a) > pull_to_front(&a, &b);
    struct added_lines *first = is_b_first ? &b : &a;
    struct added_lines *second = is_b_first ? &a : &b;
    place_lines(m, parent, first, second, is_separated_in_base(m, parent, next));
}

void st_place_additions(struct st_merging *m, struct st_placed *parent,
                        const struct st_siblings added[ST_TEXT_COUNT],
                        const struct st_node *previous, const struct st_node *next)
{
    struct added_lines a = {.side = ST_A, .rest = added[ST_A]};
    struct added_lines b = {.side = ST_B, .rest = added[ST_B]};
    struct added_lines *start = NULL; /* the addition with which the other begins */
    if (a.rest.count > 0 && b.rest.count > 0) {
        a = addition_of(m, ST_A, a.rest);
        b = addition_of(m, ST_B, b.rest);
        if (is_start_of(&a, &b))
            start = &a;
        else if (is_start_of(&b, &a))
            start = &b;
    }

    bool are_lines = parent->nodes[parent->side]->holds == ST_HOLDS_LINES;
    if (start != NULL && are_lines && st_is_appended_twice(m, start->whole, previous, next))
        place_common_start(m, parent, start, start == &a ? &b : &a);
    else if (start != NULL)
        start->rest.count = 0;

    place_both(m, parent, a, b, next);
    if (start == NULL || !m->input->are_independent)
        st_find_rivals(m, added, previous, next);
}
