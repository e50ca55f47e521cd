/* merging.c - the memory of a merge, and the tree of its result. See merging.h. */
#include "engine/entries/merging.h"

void *st_merging_take(struct st_merging *m, size_t count, size_t size)
{
    void *memory = st_arena_take(&m->arena, (count + 1) * size);
    if (memory != NULL)
        return memset(memory, 0, (count + 1) * size);
    m->failed = true;
    return NULL;
}

struct st_str st_merging_keep(struct st_merging *m, const struct st_buf *text)
{
    const char *copy = st_arena_text(&m->arena, st_buf_str(text));
    m->failed = m->failed || copy == NULL || text->failed;
    return copy != NULL ? (struct st_str){copy, text->n} : ST_STR("");
}

bool st_merging_begin(struct st_merging *m)
{
    for (int text = 0; text < ST_TEXT_COUNT; text++)
        m->fates[text] = st_merging_take(m, m->trees[text].count, sizeof *m->fates[text]);
    return !m->failed;
}

void st_merging_release(struct st_merging *m)
{
    for (int text = 0; text < ST_TEXT_COUNT; text++)
        st_entries_release(&m->trees[text]);
    (void)st_map_release(&m->unchanged_rows);
    (void)st_map_release(&m->old_lines);
    st_arena_reset(&m->arena);
}

struct st_nodes st_nodes_of(struct st_merging *m, const struct st_node *node)
{
    struct st_nodes nodes = {st_merging_take(m, 1, sizeof(struct st_node *)), 0};
    if (nodes.list != NULL && node != NULL)
        nodes.list[nodes.count++] = node;
    return nodes;
}

struct st_nodes st_children_of(struct st_merging *m, const struct st_node *parent)
{
    size_t count = parent != NULL ? parent->child_count : 0;
    struct st_nodes nodes = {st_merging_take(m, count, sizeof(struct st_node *)), 0};
    if (nodes.list == NULL || parent == NULL)
        return nodes;
    for (const struct st_node *child = parent->first; child != NULL; child = child->next)
        nodes.list[nodes.count++] = child;
    return nodes;
}

/* --- the result ------------------------------------------------------------------------------- */

struct st_placed *st_place(struct st_merging *m, struct st_placed *parent, int side,
                           const struct st_node *node)
{
    struct st_placed *placed = st_arena_take(&m->arena, sizeof *placed);
    if (placed == NULL) {
        m->failed = true;
        return NULL;
    }

    *placed = (struct st_placed){.side = side, .views = ST_VIEWS_ALL, .parent = parent};
    placed->nodes[side] = node;
    st_fate_of(m, side, node)->placed = placed;
    if (parent->last != NULL)
        parent->last->next = placed;
    else
        parent->first = placed;
    parent->last = placed;
    return placed;
}

struct st_placed *st_placed_of(struct st_merging *m, int side, const struct st_node *node)
{
    const struct st_fate *fate = st_fate_of(m, side, node);
    if (fate->placed != NULL || node->parent == NULL)
        return fate->placed;

    struct st_placed *parent = st_placed_of(m, side, node->parent);
    if (parent == NULL || parent->has_children || parent->side != side)
        return NULL;
    parent->has_children = true;
    for (const struct st_node *child = node->parent->first; child != NULL; child = child->next)
        (void)st_place(m, parent, side, child);
    return fate->placed;
}

void st_clash_add(struct st_merging *m, struct st_clash clash)
{
    struct st_clash *added = st_merging_take(m, 1, sizeof *added);
    if (m->failed)
        return;

    *added = clash;
    for (int text = 0; text < ST_TEXT_COUNT; text++)
        for (size_t i = 0; i < clash.nodes[text].count; i++)
            st_fate_of(m, text, clash.nodes[text].list[i])->clash = added;
    if (m->last_clash != NULL)
        m->last_clash->next = added;
    else
        m->clashes = added;
    m->last_clash = added;
}

const struct st_node *st_clash_node(const struct st_clash *clash)
{
    int text = clash->nodes[ST_BASE].count > 0 ? ST_BASE : ST_A;
    return clash->nodes[text].list[0];
}

bool st_is_inside_row(const struct st_merging *m, const struct st_node *node)
{
    return m->format == ST_FORMAT_JSON_LINES && node->depth > 1;
}
