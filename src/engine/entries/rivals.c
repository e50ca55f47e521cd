/*
 * rivals.c - finds two additions in one place that are probably two versions of one text. See merging.h.
 *
 * Both stay in any case. But a reader should not take an old and a new draft for two notes.
 */
#include "engine/entries/merging.h"

static size_t count_lines(struct st_str text)
{
    size_t count = 0;
    for (struct st_str line; st_line_next(&text, &line);)
        count += line.n > 0;
    return count;
}

/* Entries of one form repeat lines that the base has too. So only the others count. */
static size_t count_shared_lines(struct st_merging *m, struct st_str a, struct st_str b)
{
    struct st_str old = m->input->texts[ST_BASE], line;
    for (bool is_listed = m->old_lines.count > 0; !is_listed && st_line_next(&old, &line);)
        *st_map_at(&m->old_lines, 0, line) = 1;

    struct st_map of_a = {0};
    size_t count = 0;
    while (st_line_next(&a, &line))
        *st_map_at(&of_a, 0, line) = line.n > 0 && st_map_get(&m->old_lines, 0, line) == 0;
    while (st_line_next(&b, &line)) {
        count += st_map_get(&of_a, 0, line);
        *st_map_at(&of_a, 0, line) = 0;
    }
    m->failed = !st_map_release(&of_a) || m->old_lines.failed || m->failed;
    return count;
}

static bool share_most_lines(struct st_merging *m, const struct st_nodes added[ST_TEXT_COUNT])
{
    struct st_str texts[ST_TEXT_COUNT];
    size_t shorter_count = SIZE_MAX;
    for (int side = ST_A; side <= ST_B; side++) {
        struct st_nodes nodes = added[side];
        texts[side] = st_text_through(nodes.list[0]->source, nodes.list[nodes.count - 1]->source);
        size_t count = count_lines(texts[side]);
        shorter_count = count < shorter_count ? count : shorter_count;
    }
    if (shorter_count <= ST_CHANCE_COUNT_MAX)
        return false;

    size_t shared_count = count_shared_lines(m, texts[ST_A], texts[ST_B]);
    return shared_count > ST_CHANCE_COUNT_MAX && 2 * shared_count >= shorter_count;
}

static bool have_similar(const struct st_nodes added[ST_TEXT_COUNT])
{
    for (size_t i = 0; i < added[ST_A].count && i < ST_CHANCE_COUNT_MAX; i++) {
        struct st_words a = st_words_of(added[ST_A].list[i]);
        for (size_t k = 0; k < added[ST_B].count && k < ST_CHANCE_COUNT_MAX; k++) {
            struct st_words b = st_words_of(added[ST_B].list[k]);
            if (st_likeness(&a, &b) >= ST_LIKENESS_ELSEWHERE_MIN)
                return true;
        }
    }
    return false;
}

/* If both sides have taken out a section, what they add next to it replaces it. Next to a line, that is
 * likely only if the additions are alike. */
static bool replace_same(const struct st_merging *m, const struct st_node *old,
                         const struct st_nodes added[ST_TEXT_COUNT])
{
    const struct st_fate *fate = old != NULL ? st_fate_of(m, ST_BASE, old) : NULL;
    if (fate == NULL || fate->match[ST_A] != NULL || fate->match[ST_B] != NULL)
        return false;
    return old->kind == ST_NODE_HEADING || have_similar(added);
}

/* Empty unless all are new lines that the file shows. */
static struct st_nodes list_added(struct st_merging *m, int side, struct st_siblings added)
{
    struct st_nodes nodes = {st_merging_take(m, added.count, sizeof(struct st_node *)), 0};
    for (; nodes.list != NULL && nodes.count < added.count; added.first = added.first->next) {
        const struct st_fate *fate = st_fate_of(m, side, added.first);
        bool is_new = fate->match[ST_BASE] == NULL && fate->placed != NULL && fate->clash == NULL;
        if (!is_new || st_node_has_key(added.first))
            return (struct st_nodes){0};
        nodes.list[nodes.count++] = added.first;
    }
    return nodes;
}

void st_find_rivals(struct st_merging *m, const struct st_siblings added[ST_TEXT_COUNT],
                    const struct st_node *previous, const struct st_node *next)
{
    if (added[ST_A].count == 0 || added[ST_B].count == 0 ||
        added[ST_A].first->holds != ST_HOLDS_LINES)
        return;

    struct st_clash clash = {0};
    for (int side = ST_A; side <= ST_B; side++) {
        clash.nodes[side] = clash.changed[side] = list_added(m, side, added[side]);
        if (clash.nodes[side].count == 0)
            return;
    }
    if (replace_same(m, previous, clash.nodes) || replace_same(m, next, clash.nodes) ||
        share_most_lines(m, clash.nodes))
        st_clash_add(m, clash);
}
