/*
 * repeats.c - what has happened twice if two independent sides make the same change. See merging.h.
 *
 * An equal correction describes one state, so it counts once. But an appended entry, or a number that is raised by one,
 * records an event, and two replicas that knew nothing of each other have had two.
 */
#include "engine/entries/repeats.h"

#include "engine/entries/merging.h"

/* --- appended entries ------------------------------------------------------------------------- */

/* Nobody writes a long section twice by chance. Both sides have it from a template or a tool. */
static bool is_long_section(struct st_str text)
{
    bool has_heading = false;
    for (struct st_str rest = text, line; st_line_next(&rest, &line);)
        has_heading = has_heading || st_heading_level(line) > 0;
    return has_heading && st_line_count(text) > ST_CHANCE_COUNT_MAX;
}

struct st_buf st_frames_of(enum st_format format, struct st_str text)
{
    struct st_buf out = st_buf_new();
    if (is_long_section(text)) {
        st_buf_add_str(&out, text);
        return out;
    }

    ST_AUTO(st_entries_release) struct st_entries tree = st_entries_read(format, text);
    const struct st_node *node = tree.is_valid ? tree.root->first : NULL;
    for (; node != NULL; node = node->is_frame ? st_node_following(node) : st_node_behind(node)) {
        if (node->is_frame && out.n > 0)
            st_buf_add_str(&out, node->lead);
        if (node->is_frame)
            st_buf_add_str(&out, node->head);
    }
    out.failed = out.failed || tree.failed;
    return out;
}

static bool is_removed_by_both(const struct st_merging *m, const struct st_node *old)
{
    const struct st_fate *fate = old != NULL ? st_fate_of(m, ST_BASE, old) : NULL;
    return fate != NULL && fate->match[ST_A] == NULL && fate->match[ST_B] == NULL;
}

/* Entries are appended where the lines below a head end, or at either end of a list. Elsewhere, a line was missing. */
static bool is_end(const struct st_node *previous, const struct st_node *next)
{
    if (next == NULL)
        return true;
    bool follows_list = previous != NULL && previous->is_listed;
    return next->is_frame ? next->rank != ST_RANK_TITLE : next->is_listed != follows_list;
}

bool st_is_appended_twice(const struct st_merging *m, struct st_str lines,
                          const struct st_node *previous, const struct st_node *next)
{
    /* Broken JSON or YAML is merged by lines, but those are no entries. */
    bool is_data = m->input->format == ST_FORMAT_JSON || m->input->format == ST_FORMAT_YAML;
    if (!m->input->are_independent || is_data)
        return false;

    /* Both sides may have made two lines of one. */
    bool is_correction = is_removed_by_both(m, previous) || is_removed_by_both(m, next);
    return is_end(previous, next) && !is_correction && !is_long_section(lines);
}

/* --- counts ----------------------------------------------------------------------------------- */

static bool read_integer(const struct st_node *node, int64_t *out)
{
    struct st_str digits = node->value;
    if (node->kind != ST_NODE_MEMBER || digits.n == 0)
        return false;
    if (digits.p > node->head.p && digits.p[-1] == '"')
        return false;

    uint64_t size = 0;
    bool is_negative = st_take_text(&digits, "-");
    bool is_integer = st_take_digits(&digits, INT64_MAX - 1, &size) && digits.n == 0;
    *out = is_negative ? -(int64_t)size : (int64_t)size;
    return is_integer;
}

bool st_has_count(const struct st_merging *m, const struct st_node *node)
{
    const struct st_node *old = st_base_of(m, ST_A, node);
    bool is_json = m->format == ST_FORMAT_JSON || m->format == ST_FORMAT_JSON_LINES;
    if (!m->input->are_independent || !is_json || old == NULL || old->hash == node->hash)
        return false;

    for (const struct st_node *child = node->first; child != NULL; child = child->next)
        if (st_has_count(m, child))
            return true;

    int64_t before, after;
    return read_integer(old, &before) && read_integer(node, &after) && after == before + 1;
}

struct st_buf st_counted_again(const struct st_node *member)
{
    int64_t count = 0;
    bool is_integer = read_integer(member, &count);
    ST_ASSERT(is_integer);

    struct st_str rest = member->head;
    struct st_buf out = st_buf_new();
    st_buf_add_str(&out, st_take_front(&rest, (size_t)(member->value.p - rest.p)));
    st_buf_printf(&out, "%lld", (long long)count + 1);
    st_buf_add_str(&out, st_text_from(rest, member->value.n));
    return out;
}
