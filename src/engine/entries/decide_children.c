/*
 * decide_children.c - merges the children of an entry that both sides have changed. See merging.h.
 *
 * It walks through the base's children. A *stretch* is the shortest run of them that no replacement
 * crosses. If both sides touched an entry of a stretch, and they do not agree, that is a clash.
 */
#include "engine/entries/merging.h"

/* The children of one entry, in each text. */
struct lists {
    struct st_merging *m;
    struct st_placed *parent;
    struct st_nodes old;
    struct st_changes changes[ST_TEXT_COUNT];
};

static bool is_prose(const struct st_node *node)
{
    return node->kind == ST_NODE_LINE || node->kind == ST_NODE_HEADING;
}

static const struct st_node *match_of(const struct lists *l, int side, size_t index)
{
    return st_fate_of(l->m, ST_BASE, l->old.list[index])->match[side];
}

/* --- stretches -------------------------------------------------------------------------------- */

struct stretch {
    size_t from, to;
};

/* Whether a side has removed this line together with the next one of its paragraph. */
static bool is_removed_with_next(const struct lists *l, int side, size_t index)
{
    if (index + 1 == l->old.count || !l->old.list[index + 1]->continues)
        return false;
    const size_t *replaced_end = l->changes[side].replaced_end;
    return match_of(l, side, index) == NULL && match_of(l, side, index + 1) == NULL &&
           replaced_end[index] == 0 && replaced_end[index + 1] == 0;
}

/* Whether the sides have put different lines in the place of this one. */
static bool is_rewritten_twice(const struct lists *l, size_t index)
{
    const struct st_node *old = l->old.list[index];
    const struct st_node *a = l->changes[ST_A].slots[2 * index + 1].first;
    const struct st_node *b = l->changes[ST_B].slots[2 * index + 1].first;
    bool is_replaced =
        l->changes[ST_A].replaced_end[index] > 0 && l->changes[ST_B].replaced_end[index] > 0;
    bool is_line = old->kind == ST_NODE_LINE && old->first == NULL;
    return is_line && is_replaced && a != NULL && b != NULL && a->hash != b->hash;
}

/* Two conflicts in a row would make the sides' lines alternate. As one, each side's stay together. */
static bool is_rewritten_with_next(const struct lists *l, size_t index)
{
    return index + 1 < l->old.count && l->old.list[index + 1]->lead.n == 0 &&
           is_rewritten_twice(l, index) && is_rewritten_twice(l, index + 1);
}

static struct stretch stretch_at(const struct lists *l, size_t from)
{
    struct stretch s = {from, from + 1};
    for (size_t i = from; i < s.to; i++)
        for (int side = ST_A; side <= ST_B; side++) {
            bool has_next = is_removed_with_next(l, side, i) || is_rewritten_with_next(l, i);
            size_t end = l->changes[side].replaced_end[i];
            if (has_next && end < i + 2)
                end = i + 2;
            s.to = end > s.to ? end : s.to;
        }
    return s;
}

/* An entry that both sides still have is merged by itself. So this asks about the others. */
static bool is_contested(const struct lists *l, struct stretch s)
{
    for (size_t i = s.from; i < s.to; i++) {
        bool both_have_it = match_of(l, ST_A, i) != NULL && match_of(l, ST_B, i) != NULL;
        if (!both_have_it && st_is_touched(l->m, ST_A, l->old.list[i]) &&
            st_is_touched(l->m, ST_B, l->old.list[i]))
            return true;
    }
    return false;
}

/* A line that this side left alone, while the other has put one similar line in place of it and its
 * neighbour. These were two states of one line, so no answer brings it back. */
static bool is_superseded(const struct lists *l, int side, struct stretch s, size_t index)
{
    const struct st_node *old = l->old.list[index];
    int other = st_other_side(side);
    bool has_newer = st_fate_of(l->m, ST_BASE, old)->has_similar[other] &&
                     l->changes[other].slots[2 * s.from + 1].count == 1;
    return has_newer && old->kind == ST_NODE_LINE && !st_is_touched(l->m, side, old);
}

/* What a side has in the place of a stretch, and what it has kept of it elsewhere. */
static struct st_nodes nodes_in(const struct lists *l, int side, struct stretch s)
{
    size_t count = s.to - s.from;
    for (size_t i = s.from; i < s.to; i++)
        count += l->changes[side].slots[2 * i + 1].count;

    struct st_nodes nodes = {st_merging_take(l->m, count, sizeof(struct st_node *)), 0};
    for (size_t i = s.from; nodes.list != NULL && i < s.to; i++) {
        bool both_have_it = match_of(l, ST_A, i) != NULL && match_of(l, ST_B, i) != NULL;
        if (match_of(l, side, i) != NULL && !both_have_it && !is_superseded(l, side, s, i))
            nodes.list[nodes.count++] = match_of(l, side, i);

        struct st_siblings slot = l->changes[side].slots[2 * i + 1];
        for (; slot.count > 0; slot.count--, slot.first = slot.first->next)
            if (st_fate_of(l->m, side, slot.first)->is_successor)
                nodes.list[nodes.count++] = slot.first;
    }
    return nodes;
}

static bool has_successor(const struct lists *l, int side, struct st_nodes nodes)
{
    for (size_t i = 0; i < nodes.count; i++)
        if (st_base_of(l->m, side, nodes.list[i]) == NULL)
            return true;
    return false;
}

/* If one side removed a section and the other only lines of it, they agree. */
static struct st_nodes changed_of(const struct lists *l, const struct st_clash *c, int side)
{
    int other = st_other_side(side);
    bool other_only_removes = !has_successor(l, other, c->nodes[other]);
    struct st_nodes all = c->nodes[side];
    struct st_nodes changed = {st_merging_take(l->m, all.count, sizeof(struct st_node *)), 0};
    for (size_t i = 0; changed.list != NULL && i < all.count; i++) {
        const struct st_node *node = all.list[i], *old = st_base_of(l->m, side, node);
        bool counts = old == NULL || st_is_touched(l->m, side, old);
        if (counts && is_prose(node) && other_only_removes)
            counts = st_adds_something(l->m, side, node);
        if (counts)
            changed.list[changed.count++] = node;
    }
    return changed;
}

static void place_all(const struct lists *l, int side, struct st_nodes nodes)
{
    for (size_t i = 0; i < nodes.count; i++)
        if (!st_fate_of(l->m, side, nodes.list[i])->is_reordered)
            (void)st_place(l->m, l->parent, side, nodes.list[i]);
}

static struct st_nodes take_front(struct st_nodes *nodes, size_t count)
{
    struct st_nodes front = {nodes->list, count};
    *nodes = (struct st_nodes){nodes->list + count, nodes->count - count};
    return front;
}

static size_t count_equal(struct st_nodes a, struct st_nodes b, bool from_end)
{
    size_t count = 0;
    for (; count < a.count && count < b.count; count++) {
        const struct st_node *x = a.list[from_end ? a.count - 1 - count : count];
        const struct st_node *y = b.list[from_end ? b.count - 1 - count : count];
        if (x->hash != y->hash)
            break;
    }
    return count;
}

/* If one side's changes are all among the other's, places those. */
static bool place_agreed(const struct lists *l, const struct st_clash *c)
{
    int longer = c->changed[ST_A].count > c->changed[ST_B].count ? ST_A : ST_B;
    struct st_nodes all = c->changed[longer], some = c->changed[st_other_side(longer)];
    size_t found = 0;
    for (size_t i = 0; i < all.count; i++) {
        if (st_base_of(l->m, longer, all.list[i]) != NULL)
            return false;
        found += found < some.count && all.list[i]->hash == some.list[found]->hash;
    }

    bool is_removal_only = some.count == 0 && all.count > 0;
    if (found < some.count || is_removal_only)
        return false;
    place_all(l, longer, all);
    return true;
}

static bool has_same_children(const struct st_node *a, const struct st_node *b)
{
    for (a = a->first, b = b->first; a != NULL && b != NULL; a = a->next, b = b->next)
        if (a->hash != b->hash)
            return false;
    return a == b;
}

static bool has_child(const struct st_node *parent, const struct st_node *child)
{
    for (const struct st_node *node = parent->first; node != NULL; node = node->next)
        if (node->hash == child->hash)
            return true;
    return false;
}

/* Each side has rewritten the head of a short entry, and one same line below it. So these are two states
 * of the entry, and no mix of them is an answer. */
static bool are_two_states(const struct st_clash *c)
{
    const struct st_node *old = c->nodes[ST_BASE].list[0];
    const struct st_node *a = c->nodes[ST_A].list[0], *b = c->nodes[ST_B].list[0];
    bool heads_differ = a->head_hash != b->head_hash;
    if (!heads_differ || !st_is_short_rewrite(old, a) || !st_is_short_rewrite(old, b))
        return false;

    for (const struct st_node *child = old->first; child != NULL; child = child->next)
        if (!has_child(a, child) && !has_child(b, child))
            return true;
    return false;
}

/* One entry of prose, for which each side has one. At least one side has rewritten its head. */
static void decide_rewritten(const struct lists *l, struct st_clash c)
{
    const struct st_node *old = c.nodes[ST_BASE].list[0];
    const struct st_node *nodes[] = {old, c.nodes[ST_A].list[0], c.nodes[ST_B].list[0]};
    if (nodes[ST_A]->head_hash == nodes[ST_B]->head_hash) {
        st_match(l->m, ST_A, old, nodes[ST_A]);
        st_match(l->m, ST_B, old, nodes[ST_B]);
        st_decide_entry(l->m, l->parent, nodes);
        return;
    }

    /* The children appear once, below the second head. */
    bool both_rewrite =
        nodes[ST_A]->head_hash != old->head_hash && nodes[ST_B]->head_hash != old->head_hash;
    int first = has_same_children(old, nodes[ST_A]) ? ST_A : ST_B;
    if (both_rewrite && has_same_children(old, nodes[first])) {
        c.shape = ST_CLASH_HEADS;
        c.keeper = st_other_side(first);
    } else {
        c.shape = ST_CLASH_PARENT;
        first = nodes[ST_B]->head_hash != old->head_hash ? ST_B : ST_A;
        c.keeper = first;
    }

    struct st_placed *upper = st_place(l->m, l->parent, first, nodes[first]);
    if (upper != NULL)
        upper->has_children = c.shape == ST_CLASH_HEADS;
    (void)st_place(l->m, l->parent, st_other_side(first), nodes[st_other_side(first)]);
    st_clash_add(l->m, c);
}

static bool is_one_entry_of_prose(const struct st_clash *c)
{
    for (int text = 0; text < ST_TEXT_COUNT; text++)
        if (c->nodes[text].count != 1 || !is_prose(c->nodes[text].list[0]))
            return false;
    return !c->is_apart && c->changed[ST_A].count == 1 && c->changed[ST_B].count == 1;
}

/* What both sides have written at the start and the end of a stretch is no part of its clash. */
static void place_clash(const struct lists *l, struct st_clash c)
{
    bool are_all_changed = c.nodes[ST_A].count == c.changed[ST_A].count &&
                           c.nodes[ST_B].count == c.changed[ST_B].count;
    struct st_nodes *a = &c.nodes[ST_A], *b = &c.nodes[ST_B], end = {0};
    if (are_all_changed) {
        size_t count = count_equal(*a, *b, false);
        place_all(l, ST_A, take_front(a, count));
        (void)take_front(b, count);

        count = count_equal(*a, *b, true);
        a->count -= count;
        b->count -= count;
        end = (struct st_nodes){a->list + a->count, count};
        c.changed[ST_A] = *a;
        c.changed[ST_B] = *b;
    }
    place_all(l, ST_A, *a);
    place_all(l, ST_B, *b);
    place_all(l, ST_A, end);
    st_clash_add(l->m, c);
}

static void decide_stretch(const struct lists *l, struct stretch s)
{
    struct st_clash c = {0};
    c.nodes[ST_BASE] = (struct st_nodes){l->old.list + s.from, s.to - s.from};
    for (int side = ST_A; side <= ST_B; side++)
        c.nodes[side] = nodes_in(l, side, s);
    for (int side = ST_A; side <= ST_B; side++) {
        c.changed[side] = changed_of(l, &c, side);
        for (size_t i = 0; i < c.nodes[side].count; i++) {
            struct st_fate *fate = st_fate_of(l->m, side, c.nodes[side].list[i]);
            fate->is_contested = true;
            c.is_apart = c.is_apart || fate->is_reordered;
        }
    }

    if (l->m->failed || place_agreed(l, &c))
        return;
    if (is_one_entry_of_prose(&c) && !are_two_states(&c))
        decide_rewritten(l, c);
    else
        place_clash(l, c);
}

/* --- children --------------------------------------------------------------------------------- */

/* Places what is in the place of one child. In a contested stretch, that is only what was left. */
static void place_slot(const struct lists *l, size_t index, bool is_contested)
{
    const struct st_node *old = l->old.list[index];
    const struct st_node *nodes[] = {old, match_of(l, ST_A, index), match_of(l, ST_B, index)};
    bool stays = true;
    for (int side = ST_A; side <= ST_B; side++) {
        const struct st_fate *kept =
            nodes[side] != NULL ? st_fate_of(l->m, side, nodes[side]) : NULL;
        stays = stays && kept != NULL && !kept->is_reordered && kept->placed == NULL;

        struct st_siblings slot = l->changes[side].slots[2 * index + 1];
        for (; slot.count > 0; slot.count--, slot.first = slot.first->next) {
            bool is_successor = st_fate_of(l->m, side, slot.first)->is_successor;
            if (slot.first != nodes[side] && !(is_successor && is_contested))
                st_place_added(l->m, l->parent, side, slot.first);
        }
    }
    if (stays)
        st_decide_entry(l->m, l->parent, nodes);
}

/* A line that continues a paragraph means something else without it. Returns the base's paragraph if
 * the other side has removed all of it, or replaced it by something unlike it. */
static struct stretch lost_paragraph(const struct lists *l, int side, size_t end)
{
    struct st_siblings added = l->changes[side].slots[2 * end];
    int other = st_other_side(side);
    struct stretch none = {end, end};
    if (added.count == 0 || !added.first->continues || st_base_of(l->m, side, added.first) != NULL)
        return none;

    const struct st_node *node = added.first;
    size_t from = end;
    for (; node->continues; node = node->previous, from--) {
        if (from == 0 || match_of(l, side, from - 1) != node->previous)
            return none;
        const struct st_fate *fate = st_fate_of(l->m, ST_BASE, l->old.list[from - 1]);
        if (fate->match[other] != NULL || fate->has_similar[other] || fate->clash != NULL)
            return none;
    }

    bool goes_on =
        end < l->old.count && l->old.list[end]->continues && match_of(l, other, end) != NULL;
    return goes_on ? none : (struct stretch){from, end};
}

static void ask_about_lost_paragraph(const struct lists *l, int side, size_t end)
{
    struct stretch s = lost_paragraph(l, side, end);
    if (s.from == s.to)
        return;

    struct st_siblings added = l->changes[side].slots[2 * end];
    struct st_nodes all = {
        st_merging_take(l->m, s.to - s.from + added.count, sizeof(struct st_node *)), 0};
    if (all.list == NULL)
        return;
    for (size_t i = s.from; i < s.to; i++)
        all.list[all.count++] = match_of(l, side, i);
    for (; added.count > 0 && added.first->continues;
         added.count--, added.first = added.first->next)
        all.list[all.count++] = added.first;

    struct st_clash c = {0};
    c.nodes[ST_BASE] = (struct st_nodes){l->old.list + s.from, s.to - s.from};
    c.nodes[side] = c.changed[side] = all;
    (void)take_front(&c.changed[side], s.to - s.from);
    st_clash_add(l->m, c);
}

static void place_gap(const struct lists *l, size_t index)
{
    const struct st_siblings added[] = {
        {0}, l->changes[ST_A].slots[2 * index], l->changes[ST_B].slots[2 * index]};
    for (int side = ST_A; side <= ST_B; side++)
        ask_about_lost_paragraph(l, side, index);

    const struct st_node *previous = index > 0 ? l->old.list[index - 1] : NULL;
    const struct st_node *next = index < l->old.count ? l->old.list[index] : NULL;
    st_place_additions(l->m, l->parent, added, previous, next);
}

void st_decide_children(struct st_merging *m, struct st_placed *parent,
                        const struct st_node *const nodes[ST_TEXT_COUNT])
{
    struct lists l = {m, parent, st_children_of(m, nodes[ST_BASE]), {{0}}};
    for (int side = ST_A; side <= ST_B; side++)
        l.changes[side] = st_changes_of(m, side, l.old, nodes[side]);
    st_match_additions(m, nodes[ST_A], nodes[ST_B]);

    for (struct stretch s = {0}; !m->failed; s.from = s.to) {
        place_gap(&l, s.from);
        if (s.from == l.old.count)
            return;

        s = stretch_at(&l, s.from);
        bool contested = is_contested(&l, s);
        if (contested)
            decide_stretch(&l, s);
        for (size_t i = s.from; i < s.to; i++) {
            if (i > s.from)
                place_gap(&l, i);
            place_slot(&l, i, contested);
        }
    }
}
