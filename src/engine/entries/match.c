/*
 * match.c - finds the base's entries in a side. See merging.h.
 *
 * Only what an entry is known by makes a match, and only among the children of two matched parents.
 * Equal entries come first, and then those with the same first child. So a heading that repeats does not
 * take the place of its namesake. For the same reason, a line inside a paragraph is first sought with
 * the line above it.
 */
#include "engine/entries/merging.h"

#include "base/util/hash_map.h"
#include "engine/merge/line_merge.h"

#include <stdlib.h>

/* The passes, in their order. */
enum match_by { BY_CONTENT, BY_START, BY_NAME, BY_REPEATED_CONTENT };

struct list_match {
    struct st_merging *m;
    int side;
    bool has_titles; /* both lists have one */
};

static const uint64_t *key_of(const struct list_match *x, const struct st_node *node,
                              enum match_by by)
{
    static const uint64_t title = 0;
    if (by == BY_CONTENT || by == BY_REPEATED_CONTENT)
        return &node->hash;
    return x->has_titles && node->is_title ? &title : &node->name;
}

static struct st_nodes part_of(struct st_nodes all, size_t from, size_t to)
{
    return (struct st_nodes){all.list + from, to - from};
}

static struct st_str key_bytes(const struct list_match *x, const struct st_node *node,
                               enum match_by by)
{
    return (struct st_str){(const char *)key_of(x, node, by), sizeof(uint64_t)};
}

/* One line for each key. If a key repeats, only position could tell its bearers apart, so they get
 * keys that nothing has. Equal entries are matched in the last pass, between all others. */
static struct st_buf key_lines(const struct list_match *x, struct st_nodes nodes, enum match_by by)
{
    struct st_buf lines = st_buf_new();
    struct st_map counts = {0};
    for (size_t i = 0; (by == BY_CONTENT || by == BY_NAME) && i < nodes.count; i++)
        ++*st_map_at(&counts, 0, key_bytes(x, nodes.list[i], by));

    for (size_t i = 0; i < nodes.count; i++) {
        const struct st_node *node = nodes.list[i];
        uint64_t key = *key_of(x, node, by);
        if (by == BY_START && node->first != NULL)
            key = st_hash_both(key, node->first->name);
        if ((by == BY_CONTENT || by == BY_REPEATED_CONTENT) && node->continues)
            key = st_hash_both(key, node->previous->hash);

        bool repeats = st_map_get(&counts, 0, key_bytes(x, node, by)) > 1;
        if (repeats || (by == BY_START && node->first == NULL))
            key = (uintptr_t)node;
        st_buf_add_hex64(&lines, key);
        st_buf_add_char(&lines, '\n');
    }
    lines.failed = !st_map_release(&counts) || lines.failed;
    return lines;
}

/* If a side has rewritten some lines in place, those between them are still the same. */
static void match_in_place(const struct list_match *x, struct st_nodes old, struct st_nodes new)
{
    for (size_t i = 0; old.count == new.count &&i < old.count; i++)
        if (old.list[i]->hash == new.list[i]->hash)
            st_match(x->m, x->side, old.list[i], new.list[i]);
}

/* Matches the longest common subsequence. The next pass gets the gaps. */
static void match_in_order(const struct list_match *x, struct st_nodes old, struct st_nodes new,
                           enum match_by by)
{
    if (old.count == 0 || new.count == 0)
        return;

    ST_AUTO(st_buf_release)
    struct st_buf before = key_lines(x, old, by), after = key_lines(x, new, by);
    size_t *match = NULL;
    if (before.failed || after.failed ||
        st_lines_match(st_buf_str(&before), st_buf_str(&after), &match) != ST_OK)
        x->m->failed = true;

    size_t old_from = 0, new_from = 0;
    for (size_t i = 0; !x->m->failed && i <= old.count; i++) {
        size_t j = i < old.count ? match[i] : new.count;
        if (j == ST_NO_LINE)
            continue;
        if (by != BY_REPEATED_CONTENT)
            match_in_order(x, part_of(old, old_from, i), part_of(new, new_from, j), by + 1);
        else
            match_in_place(x, part_of(old, old_from, i), part_of(new, new_from, j));
        if (i < old.count)
            st_match(x->m, x->side, old.list[i], new.list[j]);
        old_from = i + 1;
        new_from = j + 1;
    }
    free(match);
}

/* A text that repeats in the base may have been removed here and added there by chance. So only an
 * entry that is alone of its kind counts as reordered. */
static void match_reordered(const struct list_match *x, struct st_nodes old, struct st_nodes new,
                            enum match_by by)
{
    enum { OLD_COUNT, NEW_COUNT, NEW_INDEX };
    struct st_map keys = {0};
    for (size_t j = 0; j < new.count; j++) {
        if (st_base_of(x->m, x->side, new.list[j]) != NULL)
            continue;
        ++*st_map_at(&keys, NEW_COUNT, key_bytes(x, new.list[j], by));
        *st_map_at(&keys, NEW_INDEX, key_bytes(x, new.list[j], by)) = j;
    }
    for (size_t i = 0; keys.count > 0 && i < old.count; i++)
        if (st_map_get(&keys, NEW_COUNT, key_bytes(x, old.list[i], by)) == 1)
            ++*st_map_at(&keys, OLD_COUNT, key_bytes(x, old.list[i], by));

    for (size_t i = 0; keys.count > 0 && !keys.failed && i < old.count; i++) {
        struct st_str key = key_bytes(x, old.list[i], by);
        bool is_matched = st_fate_of(x->m, ST_BASE, old.list[i])->match[x->side] != NULL;
        if (is_matched || st_map_get(&keys, OLD_COUNT, key) != 1)
            continue;
        const struct st_node *found = new.list[st_map_get(&keys, NEW_INDEX, key)];
        st_match(x->m, x->side, old.list[i], found);
        st_fate_of(x->m, x->side, found)->is_reordered = true;
    }
    x->m->failed = !st_map_release(&keys) || x->m->failed;
}

static bool has_title(struct st_nodes nodes)
{
    for (size_t i = 0; i < nodes.count; i++)
        if (nodes.list[i]->is_title)
            return true;
    return false;
}

void st_match(struct st_merging *m, int side, const struct st_node *old, const struct st_node *new)
{
    st_fate_of(m, ST_BASE, old)->match[side] = new;
    st_fate_of(m, side, new)->match[ST_BASE] = old;
    if (old->holds != new->holds || old->first == NULL || new->first == NULL)
        return;

    if (old->hash == new->hash && old->child_count == new->child_count) {
        for (old = old->first, new = new->first; old != NULL; old = old->next, new = new->next)
            st_match(m, side, old, new);
        return;
    }

    struct st_nodes before = st_children_of(m, old), after = st_children_of(m, new);
    struct list_match x = {m, side, has_title(before) && has_title(after)};
    match_in_order(&x, before, after, BY_CONTENT);
    match_reordered(&x, before, after, BY_CONTENT);
    match_reordered(&x, before, after, BY_NAME);
}

/* A comment of YAML is about the entry below it, and would be wrong above the next one. */
static bool has_new_comment(const struct st_merging *m, int side, const struct st_node *node)
{
    const struct st_node *above = node->previous;
    bool is_data = node->kind != ST_NODE_LINE && above != NULL && node->lead.n == 0 &&
                   node->parent->holds != ST_HOLDS_LINES;
    return is_data && above->kind == ST_NODE_LINE && st_base_of(m, side, above) == NULL;
}

bool st_is_touched(const struct st_merging *m, int side, const struct st_node *old)
{
    const struct st_node *new = st_fate_of(m, ST_BASE, old)->match[side];
    if (new == NULL || new->hash != old->hash || has_new_comment(m, side, new))
        return true;
    bool has_meaningful_place =
        new->kind != ST_NODE_MEMBER && !new->parent->is_set && !m->input->is_order_merged;
    return st_fate_of(m, side, new)->is_reordered && has_meaningful_place;
}

bool st_adds_something(const struct st_merging *m, int side, const struct st_node *node)
{
    const struct st_node *old = st_base_of(m, side, node);
    if (old == NULL || old->head_hash != node->head_hash || st_fate_of(m, side, node)->is_reordered)
        return true;
    for (const struct st_node *child = node->first; child != NULL; child = child->next)
        if (st_adds_something(m, side, child))
            return true;
    return false;
}
