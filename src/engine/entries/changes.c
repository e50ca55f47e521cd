/*
 * changes.c - guesses which new entries a side has put in the place of removed ones. See merging.h.
 *
 * Between two matches, each removed entry gets the one new entry that is like it. What remains is
 * paired by position. A wrong guess makes a conflict larger, smaller or needless, but settles none.
 */
#include "engine/entries/merging.h"

/* Each removed entry is compared with each new one. So a larger gap goes by position alone. */
#define PAIRS_MAX 4096
#define NO_SLOT   SIZE_MAX

/* An entry that may be paired, and its index among its siblings. */
struct free_entry {
    const struct st_node *node;
    size_t index;
    struct st_words words;
};

struct free_entries {
    struct free_entry *list;
    size_t count;
};

struct guessing {
    struct st_merging *m;
    int side;
    struct st_nodes old, new;
    size_t *slot_of; /* for each new node */
    struct st_changes changes;
    bool is_set;
};

static struct free_entries part_of(struct free_entries all, size_t from, size_t to)
{
    return (struct free_entries){all.list + from, to - from};
}

static void replace(struct guessing *g, struct free_entries old, struct free_entries new)
{
    for (size_t i = 0; i < old.count; i++) {
        g->changes.replaced_end[old.list[i].index] = old.list[old.count - 1].index + 1;
        st_fate_of(g->m, ST_BASE, old.list[i].node)->is_replaced = true;
    }
    for (size_t j = 0; j < new.count; j++) {
        g->slot_of[new.list[j].index] = 2 * old.list[0].index + 1;
        st_fate_of(g->m, g->side, new.list[j].node)->is_successor = true;
    }
}

/* Otherwise, what the other side adds between two old paragraphs would land inside a new one. */
static bool have_same_shape(struct free_entries old, struct free_entries new)
{
    for (size_t i = 1; i < old.count && i < new.count; i++)
        if (new.list[i].node->continues && !old.list[i].node->continues)
            return false;
    return old.count == new.count;
}

static void pair_by_position(struct guessing *g, struct free_entries old, struct free_entries new)
{
    if (old.count == 0 || new.count == 0)
        return;
    if (!have_same_shape(old, new)) {
        replace(g, old, new);
        return;
    }
    for (size_t i = 0; i < old.count; i++)
        replace(g, part_of(old, i, i + 1), part_of(new, i, i + 1));
}

/* Returns how many of the others are like the entry, and the last of them in *found. */
static size_t count_alike(const struct free_entry *entry, struct free_entries others, size_t *found)
{
    size_t count = 0;
    for (size_t i = 0; i < others.count; i++) {
        if (st_likeness(&entry->words, &others.list[i].words) < ST_LIKENESS_IN_PLACE_MIN)
            continue;
        *found = i;
        count++;
    }
    return count;
}

static void pair_entries(struct guessing *g, struct free_entries old, struct free_entries new)
{
    size_t old_from = 0, new_from = 0;
    bool compares = old.count * new.count <= PAIRS_MAX;
    for (size_t i = 0; compares && i < old.count; i++) {
        size_t j = 0, back = 0;
        size_t count = count_alike(&old.list[i], new, &j);
        st_fate_of(g->m, ST_BASE, old.list[i].node)->has_similar[g->side] = count > 0;
        if (count != 1 || j < new_from || count_alike(&new.list[j], old, &back) != 1)
            continue;

        pair_by_position(g, part_of(old, old_from, i), part_of(new, new_from, j));
        replace(g, part_of(old, i, i + 1), part_of(new, j, j + 1));
        old_from = i + 1;
        new_from = j + 1;
    }
    pair_by_position(g, part_of(old, old_from, old.count), part_of(new, new_from, new.count));
}

/* The entries of one kind in a gap, of which no other fate is known. `other` is the other text. */
static struct free_entries list_free(struct guessing *g, int text, size_t from, size_t to,
                                     enum st_node_kind kind)
{
    int other = text == ST_BASE ? g->side : ST_BASE;
    struct st_nodes nodes = text == ST_BASE ? g->old : g->new;
    struct free_entries found = {st_merging_take(g->m, to - from, sizeof *found.list), 0};
    for (size_t i = from; found.list != NULL && i < to; i++) {
        const struct st_node *node = nodes.list[i];
        const struct st_fate *fate = st_fate_of(g->m, text, node);
        if (node->kind == kind && fate->match[other] == NULL && fate->moved[other] == NULL)
            found.list[found.count++] = (struct free_entry){node, i, st_words_of(node)};
    }
    return found;
}

/* Children that lie between two matches. */
struct child_gap {
    size_t old_from, old_to, new_from, new_to;
};

static void fill_gap(struct guessing *g, struct child_gap gap)
{
    for (size_t j = gap.new_from; j < gap.new_to; j++)
        g->slot_of[j] = NO_SLOT;

    bool has_both = gap.old_from < gap.old_to && gap.new_from < gap.new_to;
    const enum st_node_kind kinds[] = {ST_NODE_LINE, ST_NODE_HEADING, ST_NODE_ELEMENT};
    for (size_t k = 0; has_both && !g->is_set && k < sizeof kinds / sizeof *kinds; k++)
        pair_entries(g, list_free(g, ST_BASE, gap.old_from, gap.old_to, kinds[k]),
                     list_free(g, g->side, gap.new_from, gap.new_to, kinds[k]));

    /* An addition stands in front of the next successor, or at the end of the gap. Slots must not
     * decrease, so that the side's order stays. */
    size_t next = 2 * gap.old_to;
    for (size_t j = gap.new_to; j-- > gap.new_from;) {
        if (g->slot_of[j] == NO_SLOT)
            g->slot_of[j] = next;
        else
            next = g->slot_of[j] - 1;
    }
    for (size_t j = gap.new_from + 1; j < gap.new_to; j++)
        if (g->slot_of[j] < g->slot_of[j - 1])
            g->slot_of[j] = g->slot_of[j - 1];
}

struct st_changes st_changes_of(struct st_merging *m, int side, struct st_nodes old,
                                const struct st_node *parent)
{
    struct guessing g = {m, side, old, st_children_of(m, parent), .is_set = parent->is_set};
    g.slot_of = st_merging_take(m, g.new.count, sizeof *g.slot_of);
    g.changes.slots = st_merging_take(m, 2 * old.count + 1, sizeof *g.changes.slots);
    g.changes.replaced_end = st_merging_take(m, old.count, sizeof *g.changes.replaced_end);
    if (m->failed)
        return g.changes;

    struct child_gap gap = {0};
    for (size_t i = 0; i < old.count; i++) {
        const struct st_node *kept = st_fate_of(m, ST_BASE, old.list[i])->match[side];
        if (kept == NULL || st_fate_of(m, side, kept)->is_reordered)
            continue;
        gap.old_to = i;
        for (gap.new_to = gap.new_from; g.new.list[gap.new_to] != kept;)
            gap.new_to++;
        fill_gap(&g, gap);
        g.slot_of[gap.new_to] = 2 * i + 1;
        gap = (struct child_gap){.old_from = i + 1, .new_from = gap.new_to + 1};
    }
    gap.old_to = old.count;
    gap.new_to = g.new.count;
    fill_gap(&g, gap);

    for (size_t j = 0; j < g.new.count; j++) {
        struct st_siblings *slot = &g.changes.slots[g.slot_of[j]];
        if (slot->count++ == 0)
            slot->first = g.new.list[j];
    }
    return g.changes;
}
