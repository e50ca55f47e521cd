/*
 * moves.c - follows entries to other parents. See merging.h.
 *
 * A move is a removal and an addition, so the other steps have applied it already. It matters only if
 * the other side has touched the same entry. Then both must have moved it alike, or that is a clash.
 */
#include "engine/entries/merging.h"

#include "base/util/hash_map.h"

/* How many siblings on each side tell whether the base is full of such entries. */
#define NEIGHBOURS_MAX 8
/* Each lost entry is compared with each new one. This bounds the time for all of them. */
#define COMPARISONS_MAX 20000000

/* --- the same text ---------------------------------------------------------------------------- */

/* Many things have a key such as "state". So a key with a plain value has moved only with that value. */
static bool can_be_moved(const struct st_node *old, const struct st_node *new)
{
    return old->kind != ST_NODE_MEMBER || (old->first != NULL && new->first != NULL) ||
           old->hash == new->hash;
}

static struct st_nodes list_new(struct st_merging *m, int side)
{
    struct st_nodes nodes = {st_merging_take(m, m->trees[side].count, sizeof(struct st_node *)), 0};
    const struct st_node *node = m->trees[side].root;
    for (; nodes.list != NULL && node != NULL; node = st_node_following(node))
        if (node->parent != NULL && st_base_of(m, side, node) == NULL)
            nodes.list[nodes.count++] = node;
    return nodes;
}

void st_find_moves(struct st_merging *m, int side)
{
    enum { OLD_COUNT, NEW_COUNT, NEW_INDEX };
    struct st_map names = {0};
    struct st_nodes new = list_new(m, side);
    for (size_t i = 0; i < new.count; i++) {
        ++*st_map_at(&names, NEW_COUNT, st_name_bytes(new.list[i]));
        *st_map_at(&names, NEW_INDEX, st_name_bytes(new.list[i])) = i;
    }

    const struct st_node *root = m->trees[ST_BASE].root;
    for (const struct st_node *old = root; old != NULL; old = st_node_following(old))
        if (st_map_get(&names, NEW_COUNT, st_name_bytes(old)) == 1)
            ++*st_map_at(&names, OLD_COUNT, st_name_bytes(old));

    for (const struct st_node *old = root; old != NULL && !names.failed;
         old = st_node_following(old)) {
        struct st_fate *fate = st_fate_of(m, ST_BASE, old);
        bool is_unique = st_map_get(&names, OLD_COUNT, st_name_bytes(old)) == 1;
        if (!is_unique || fate->match[side] != NULL)
            continue;
        const struct st_node *found = new.list[st_map_get(&names, NEW_INDEX, st_name_bytes(old))];
        if (!can_be_moved(old, found))
            continue;
        fate->moved[side] = found;
        st_fate_of(m, side, found)->moved[ST_BASE] = old;
    }
    m->failed = !st_map_release(&names) || m->failed;
}

/* --- a similar text --------------------------------------------------------------------------- */

struct move_search {
    struct st_merging *m;
    struct st_nodes new[ST_TEXT_COUNT];
    struct st_words *words[ST_TEXT_COUNT]; /* of these; NULL: not listed yet */
    size_t comparison_count;
};

static bool list_words(struct move_search *s, int side)
{
    if (s->words[side] != NULL)
        return true;
    s->new[side] = list_new(s->m, side);
    s->words[side] = st_merging_take(s->m, s->new[side].count, sizeof(struct st_words));
    for (size_t i = 0; s->words[side] != NULL && i < s->new[side].count; i++)
        s->words[side][i] = st_words_of(s->new[side].list[i]);
    return s->words[side] != NULL;
}

/* In a log, each new line is like each old one. So likeness counts only if it singles out an entry. */
static bool is_as_like_a_neighbour(const struct st_node *old, const struct st_words *words,
                                   unsigned likeness)
{
    const struct st_node *around[] = {old, old};
    for (int step = 0; step < NEIGHBOURS_MAX; step++) {
        around[0] = around[0] != NULL ? around[0]->previous : NULL;
        around[1] = around[1] != NULL ? around[1]->next : NULL;
        for (int i = 0; i < 2; i++) {
            struct st_words other =
                around[i] != NULL ? st_words_of(around[i]) : (struct st_words){0};
            if (st_likeness(&other, words) >= likeness)
                return true;
        }
    }
    return false;
}

static const struct st_node *find_similar(struct move_search *s, int side,
                                          const struct st_node *old)
{
    if (st_node_has_key(old) || s->comparison_count > COMPARISONS_MAX || !list_words(s, side))
        return NULL;

    struct st_words words = st_words_of(old);
    unsigned best = ST_LIKENESS_ELSEWHERE_MIN - 1;
    size_t found = SIZE_MAX;
    s->comparison_count += s->new[side].count;
    for (size_t i = 0; i < s->new[side].count; i++) {
        const struct st_node *node = s->new[side].list[i];
        bool text_repeats = node->name == old->name; /* or st_find_moves() would have taken it */
        if (text_repeats)
            return NULL;

        unsigned likeness = st_likeness(&words, &s->words[side][i]);
        if (likeness <= best || node->kind != old->kind)
            continue;
        if (st_fate_of(s->m, side, node)->moved[ST_BASE] != NULL)
            continue;
        best = likeness;
        found = i;
    }
    if (found == SIZE_MAX || is_as_like_a_neighbour(old, &s->words[side][found], best))
        return NULL;
    return s->new[side].list[found];
}

/* --- clashes ---------------------------------------------------------------------------------- */

/* An operator is asked about it already. A title's clash is not about what is below it. */
static bool is_in_clash(const struct st_merging *m, int side, const struct st_node *node)
{
    for (const struct st_node *at = node; at != NULL; at = at->parent) {
        const struct st_clash *clash = st_fate_of(m, side, at)->clash;
        if (clash != NULL && (at == node || st_clash_has_children(clash)))
            return true;
    }
    return false;
}

/* Where a side has put an entry that it no longer has in its place. NULL: nowhere. */
static const struct st_node *destination(struct move_search *s, int side, const struct st_node *old)
{
    const struct st_fate *fate = st_fate_of(s->m, ST_BASE, old);
    if (fate->match[side] != NULL || fate->has_similar[side])
        return NULL;
    return fate->moved[side] != NULL ? fate->moved[side] : find_similar(s, side, old);
}

static bool can_clash(struct st_merging *m, int side, const struct st_node *node)
{
    return !is_in_clash(m, side, node) && st_placed_of(m, side, node) != NULL;
}

/* The clash took a move for a removal, or an unrelated entry for its successor. */
static void extend_clash(struct move_search *s, struct st_clash *clash, const struct st_node *old)
{
    for (int side = ST_A; side <= ST_B; side++) {
        const struct st_node *node = destination(s, side, old);
        if (node == NULL || !can_clash(s->m, side, node))
            continue;
        clash->nodes[side] = clash->changed[side] = st_nodes_of(s->m, node);
        clash->shape = ST_CLASH_ENTRIES;
        clash->is_apart = true;
        st_fate_of(s->m, side, node)->clash = clash;
    }
}

static bool have_same_parents(const struct st_node *a, const struct st_node *b)
{
    for (a = a->parent, b = b->parent; a != NULL && b != NULL; a = a->parent, b = b->parent)
        if (a->name != b->name)
            return false;
    return a == b;
}

static void show_once(struct st_merging *m, const struct st_node *const nodes[ST_TEXT_COUNT])
{
    struct st_placed *a = st_placed_of(m, ST_A, nodes[ST_A]),
                     *b = st_placed_of(m, ST_B, nodes[ST_B]);
    if (a != b)
        b->views = 0;
}

/* Neither side has added to the entry in its place. Returns whether one of them has moved it. */
static bool decide_move(struct move_search *s, const struct st_node *old)
{
    struct st_merging *m = s->m;
    const struct st_node *nodes[] = {old, destination(s, ST_A, old), destination(s, ST_B, old)};
    if (nodes[ST_A] == NULL && nodes[ST_B] == NULL)
        return false;

    struct st_clash clash = {.nodes[ST_BASE] = st_nodes_of(m, old), .is_apart = true};
    for (int side = ST_A; side <= ST_B; side++) {
        if (nodes[side] != NULL && !can_clash(m, side, nodes[side]))
            return true;
        clash.nodes[side] = clash.changed[side] = st_nodes_of(m, nodes[side]);
    }

    /* A similar text is a guess, so it must not make one of two entries. But independent sides keep even an equal
     * addition twice, and this one is rather their equal correction. */
    const struct st_fate *fate = st_fate_of(m, ST_BASE, old);
    bool are_certain = fate->moved[ST_A] != NULL && fate->moved[ST_B] != NULL;
    bool may_be_one = are_certain || m->input->are_independent;
    bool are_alike = may_be_one && nodes[ST_A] != NULL && nodes[ST_B] != NULL &&
                     nodes[ST_A]->hash == nodes[ST_B]->hash &&
                     have_same_parents(nodes[ST_A], nodes[ST_B]);
    if (are_alike)
        show_once(m, nodes);
    else
        st_clash_add(m, clash);
    return true;
}

static void decide_below(struct move_search *s, const struct st_node *parent)
{
    if (parent->is_set)
        return;

    for (const struct st_node *old = parent->first; old != NULL && !s->m->failed; old = old->next) {
        if (!st_is_touched(s->m, ST_A, old) || !st_is_touched(s->m, ST_B, old))
            continue;

        const struct st_fate *fate = st_fate_of(s->m, ST_BASE, old);
        if (fate->clash != NULL && st_clash_has_children(fate->clash)) {
            if (fate->clash->nodes[ST_BASE].count == 1)
                extend_clash(s, fate->clash, old);
            continue;
        }
        bool is_gone =
            fate->clash == NULL && (fate->match[ST_A] == NULL || fate->match[ST_B] == NULL);
        bool is_merged =
            fate->clash == NULL || (fate->match[ST_A] != NULL && fate->match[ST_B] != NULL);
        if (is_merged && !(is_gone && decide_move(s, old)))
            decide_below(s, old);
    }
}

void st_decide_moves(struct st_merging *m)
{
    decide_below(&(struct move_search){.m = m}, m->trees[ST_BASE].root);
}
