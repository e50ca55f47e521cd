/* common_entries.c - see common_entries.h. */
#include "api/files/versions/common_entries.h"

struct st_str st_title_line(enum st_format format, struct st_str text)
{
    bool has_title = format == ST_FORMAT_MARKDOWN && st_text_starts(text, "# ") &&
                     st_text_find(text, "\n# ") == NULL;
    return has_title ? st_take_until(&text, '\n') : ST_STR("");
}

/* A line in a section or below an item means something else elsewhere. One at the top of the file does not. */
enum { ANYWHERE = 0 };

static uint64_t place_of(const struct st_node *node)
{
    const struct st_node *parent = node->parent;
    bool is_at_top = parent->parent == NULL ||
                     (parent->rank == ST_RANK_TITLE && parent->parent->child_count == 1);
    return is_at_top ? ANYWHERE : parent->head_hash;
}

static struct st_map count_entries(enum st_format format, struct st_str text)
{
    ST_AUTO(st_entries_release) struct st_entries tree = st_entries_read(format, text);
    struct st_map counts = {.failed = tree.failed};
    if (tree.failed || !tree.is_valid)
        return counts;

    for (const struct st_node *node = tree.root->first; node != NULL;
         node = st_node_next_line(node)) {
        ++*st_map_at(&counts, ANYWHERE, st_node_line(node));
        ++*st_map_at(&counts, node->parent->head_hash, st_node_line(node));
    }
    return counts;
}

static bool take_entry(struct st_map *counts, const struct st_node *node)
{
    if (st_map_get(counts, place_of(node), st_node_line(node)) == 0)
        return false;
    --*st_map_at(counts, place_of(node), st_node_line(node));
    return true;
}

/* Returns the entries below `root` that the base or `other` has. */
static struct st_buf known_entries(const struct st_merge_input *input, const struct st_node *root,
                                   struct st_str other)
{
    struct st_map of_base = count_entries(input->format, input->texts[ST_BASE]);
    struct st_map of_other = count_entries(input->format, other);
    struct st_buf out = st_buf_new();
    for (const struct st_node *node = root->first; node != NULL;) {
        bool is_in_base = take_entry(&of_base, node);
        bool is_in_other = take_entry(&of_other, node);
        if (!is_in_base && !is_in_other) {
            node = st_node_behind(node);
            continue;
        }
        if (out.n > 0)
            st_buf_add_str(&out, node->lead);
        st_buf_add_str(&out, st_node_line(node));
        node = st_node_next_line(node);
    }
    out.failed |= !st_map_release(&of_base);
    out.failed |= !st_map_release(&of_other);
    return out;
}

void st_base_with_common_entries(const struct st_merge_input *input, struct st_buf *out)
{
    const struct st_str *texts = input->texts;
    ST_AUTO(st_entries_release) struct st_entries b = st_entries_read(input->format, texts[ST_B]);
    out->failed |= b.failed;

    /* Keys never appear twice, and equal lines of code say nothing. */
    bool has_lines = !b.failed && b.is_valid && b.root->holds == ST_HOLDS_LINES;
    if (!has_lines || input->unit != ST_MERGE_ENTRIES) {
        st_buf_add_str(out, texts[ST_BASE]);
        return;
    }

    ST_AUTO(st_buf_release) struct st_buf kept = known_entries(input, b.root, ST_STR(""));
    ST_AUTO(st_buf_release) struct st_buf common = known_entries(input, b.root, texts[ST_A]);
    struct st_merge_input adding = {
        .format = input->format, .texts = {st_buf_str(&kept), st_buf_str(&common), texts[ST_BASE]}};
    ST_AUTO(st_merged_release) struct st_merged base = st_text_merge(&adding);
    st_buf_add_str(out, base.text);
    out->failed |= kept.failed || common.failed || base.failed;
}

void st_texts_unite(enum st_format format, struct st_str text, struct st_str other,
                    struct st_buf *out)
{
    /* Below different titles no entries would match, so then equal lines do. */
    if (!st_str_equal(st_title_line(format, text), st_title_line(format, other)) &&
        !st_has_separator(text))
        format = ST_FORMAT_LINES;

    struct st_merge_input input = {.format = format, .texts = {ST_STR(""), text, other}};
    ST_AUTO(st_buf_release) struct st_buf base = st_buf_new();
    st_base_with_common_entries(&input, &base);
    input.texts[ST_BASE] = st_buf_str(&base);
    ST_AUTO(st_merged_release) struct st_merged merged = st_text_merge(&input);
    out->failed |= base.failed || merged.failed;

    /* A rejected merge has only one side, but plain lines always fit together. */
    if (merged.rejection != NULL && format == ST_FORMAT_MARKDOWN)
        st_texts_unite(ST_FORMAT_LINES, text, other, out);
    else
        st_buf_add_str(out, merged.text);
}
