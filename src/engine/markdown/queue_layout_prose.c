/* queue_layout_prose.c - takes the prose out of a layout, and puts its merged text back. See queue_layout.h. */
#include "engine/markdown/queue_layout.h"

static bool is_prose(const struct st_layout_line *line)
{
    return line->kind == ST_LAYOUT_PROSE && !st_layout_is_blank(line);
}

void st_layout_prose(const struct st_layout_lines *lines, struct st_buf *out)
{
    size_t gap_start = 0;
    bool gap_has_tasks = false;
    for (const struct st_layout_line *line = lines->list; line < lines->list + lines->count;
         line++) {
        if (line->is_hidden || line->kind == ST_LAYOUT_NOTE)
            continue;

        if (line->kind != ST_LAYOUT_PROSE) {
            gap_has_tasks = true;
            st_buf_truncate(out, gap_start);
        } else if (is_prose(line)) {
            st_buf_add_text(out, gap_has_tasks && out->n > 0 ? "\n" : "");
            st_buf_add_line(out, line->text);
            gap_start = out->n;
            gap_has_tasks = false;
        } else if (!gap_has_tasks) {
            st_buf_add_line(out, line->text);
        }
    }
}

/* Adds the stored lines from `first` up to the next merged one, unless they are only blank: then false. */
static bool add_block(struct st_view_call *c, const struct st_layout_lines *stored, size_t first,
                      struct st_layout_lines *out)
{
    size_t count = out->count;
    bool has_text = false;
    for (size_t i = first; i < stored->count && !stored->list[i].is_merged; i++) {
        const struct st_layout_line *line = &stored->list[i];
        if (line->kind == ST_LAYOUT_NOTE)
            continue;
        has_text |= !line->is_hidden && !st_layout_is_blank(line);
        st_layout_lines_add(c, out, *line);
    }
    out->count = has_text ? out->count : count;
    return has_text;
}

/* Tasks bring their own blank lines, which replace those from `gap` on. */
static void fill_gap(struct st_view_call *c, struct st_layout_lines *tasks, size_t gap,
                     struct st_layout_lines *out)
{
    out->count = tasks->count > 0 ? gap : out->count;
    for (size_t i = 0; i < tasks->count; i++)
        st_layout_lines_add(c, out, tasks->list[i]);
    tasks->count = 0;
}

void st_layout_weave(struct st_view_call *c, struct st_layout_lines *stored, struct st_str merged,
                     const struct st_map *past_lines, struct st_layout_lines *out)
{
    /* Equal lines are matched in their order. Scope N has the index behind the Nth stored one. */
    enum { MERGED_COUNT, STORED_COUNT, ADDED_COUNT, PLACE };
    struct st_map index = {0};
    for (struct st_str rest = merged, text; st_line_next(&rest, &text);)
        ++*st_map_at(&index, MERGED_COUNT, text);
    for (size_t i = 0; i < stored->count; i++) {
        struct st_layout_line *line = &stored->list[i];
        if (line->kind == ST_LAYOUT_NOTE)
            st_layout_lines_add(c, out, *line);
        if (!is_prose(line) || line->is_hidden)
            continue;
        size_t number = ++*st_map_at(&index, STORED_COUNT, line->text);
        line->is_merged = number <= st_map_get(&index, MERGED_COUNT, line->text);
        line->is_hidden = !line->is_merged && st_map_get(past_lines, 0, line->text);
        *st_map_at(&index, PLACE + number, line->text) = i + 1;
    }

    /* The merge may have put further lines before some tasks. So those wait for a heading, or a later paragraph. */
    ST_AUTO(st_layout_lines_release) struct st_layout_lines waiting = {0};
    add_block(c, stored, 0, out);
    size_t gap = out->count, furthest = 0;
    for (struct st_str text; st_line_next(&merged, &text);) {
        struct st_layout_line line = {ST_LAYOUT_PROSE, ST_STR(""), .text = text};
        size_t behind = st_map_get(&index, PLACE + ++*st_map_at(&index, ADDED_COUNT, text), text);
        bool is_later = is_prose(&line) && out->count > gap && (behind == 0 || behind > furthest);
        if (is_later || st_text_starts(text, "#"))
            fill_gap(c, &waiting, gap, out);
        st_layout_lines_add(c, out, line);
        gap = is_prose(&line) ? out->count : gap;
        if (behind != 0 && add_block(c, stored, behind, &waiting))
            furthest = behind;
    }
    fill_gap(c, &waiting, gap, out);
    st_view_allocated(c, st_map_release(&index));
}
