/* tidy.c - corrects what only shows once all children of a parent are placed. See merging.h. */
#include "engine/entries/merging.h"

static const struct st_node *node_of(const struct st_placed *placed)
{
    return placed->nodes[placed->side];
}

static struct st_str hash_bytes(const struct st_node *node)
{
    return (struct st_str){(const char *)&node->hash, sizeof node->hash};
}

/* Whether a placed node is new, and no operator is asked about it. */
static bool is_plain_addition(const struct st_merging *m, const struct st_placed *placed)
{
    const struct st_fate *fate = st_fate_of(m, placed->side, node_of(placed));
    return fate->match[ST_BASE] == NULL && fate->clash == NULL;
}

void st_drop_repeated_successors(struct st_merging *m, struct st_placed *parent)
{
    struct st_map agreed = {0};
    for (const struct st_placed *child = parent->first; child != NULL; child = child->next)
        if (is_plain_addition(m, child) && st_fate_of(m, child->side, node_of(child))->is_contested)
            ++*st_map_at(&agreed, (size_t)child->side, hash_bytes(node_of(child)));

    for (struct st_placed *child = parent->first; agreed.count > 0 && child != NULL;
         child = child->next) {
        size_t other = (size_t)st_other_side(child->side);
        bool is_addition = is_plain_addition(m, child) &&
                           !st_fate_of(m, child->side, node_of(child))->is_contested;
        if (!is_addition || st_map_get(&agreed, other, hash_bytes(node_of(child))) == 0)
            continue;
        --*st_map_at(&agreed, other, hash_bytes(node_of(child)));
        child->views = 0;
    }
    m->failed = !st_map_release(&agreed) || m->failed;
}

/* Ranks above those of headings are all the same to a heading. */
static unsigned level_of(const struct st_node *node)
{
    return node->kind == ST_NODE_HEADING ? node->rank : ST_RANK_LABEL;
}

/* The index of the first heading among the children. A line behind it is its sibling only because of a
 * separator. */
static uint32_t first_heading(const struct st_node *parent)
{
    for (const struct st_node *node = parent->first; node != NULL; node = node->next)
        if (node->kind == ST_NODE_HEADING)
            return node->index;
    return UINT32_MAX;
}

void st_keep_out_of_sections(struct st_placed *parent)
{
    const uint32_t headings[] = {0, first_heading(parent->nodes[ST_A]),
                                 first_heading(parent->nodes[ST_B])};

    /* For each level: the link behind the last sibling that such a node can follow. */
    struct st_placed **ends[ST_RANK_LABEL + 1];
    struct st_placed *rest = parent->first;
    parent->first = NULL;
    for (unsigned level = 0; level <= ST_RANK_LABEL; level++)
        ends[level] = &parent->first;

    while (rest != NULL) {
        struct st_placed *placed = rest;
        const struct st_node *node = node_of(placed);
        rest = rest->next;

        /* A separator ends all sections, so any line can follow it. */
        bool follows_separator = node->is_separated || node->index > headings[placed->side];
        bool ends_sections = follows_separator && node->kind != ST_NODE_HEADING;
        struct st_placed **at = ends[ends_sections ? 0 : level_of(node)];
        placed->next = *at;
        *at = placed;
        for (unsigned level = 0; level <= level_of(node); level++)
            if (ends[level] == at || ends_sections)
                ends[level] = &placed->next;
        if (placed->next == NULL)
            parent->last = placed;
    }
}
