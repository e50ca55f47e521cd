/* checkboxes.c - see checkboxes.h. */
#include "engine/merge/checkboxes.h"

#include "base/os/file_io.h"
#include "base/util/text_scan.h"
#include "engine/merge/line_merge.h"

#include <stdlib.h>

/* The character between the brackets; NULL: the line has no box. */
static const char *find_mark(struct st_str line)
{
    while (line.n > 0 && line.p[0] != '\0' && strchr(" \t-*+#>0123456789.)", line.p[0]) != NULL)
        st_take_front(&line, 1);

    bool is_box =
        st_text_starts(line, "[ ]") || st_text_starts(line, "[x]") || st_text_starts(line, "[X]");
    return is_box ? line.p + 1 : NULL;
}

enum st_checkbox st_line_checkbox(struct st_str line)
{
    const char *mark = find_mark(line);
    if (mark == NULL)
        return ST_CHECKBOX_NONE;
    return *mark == ' ' ? ST_CHECKBOX_OPEN : ST_CHECKBOX_TICKED;
}

struct st_str st_line_essence(struct st_str line)
{
    const char *mark = find_mark(line);
    if (mark != NULL)
        line = st_text_from(line, (size_t)(mark - line.p) + strlen("x]"));
    return st_text_trim(line, " \t-*+#");
}

/* Takes all up to the next box's mark, and the mark. Returns the former. */
static struct st_str take_until_mark(struct st_str *text, bool *has_mark)
{
    const char *mark = NULL;
    for (struct st_str rest = *text, line; mark == NULL && st_line_next(&rest, &line);)
        mark = find_mark(line);

    *has_mark = mark != NULL;
    struct st_str before = st_take_front(text, *has_mark ? (size_t)(mark - text->p) : text->n);
    if (*has_mark)
        st_take_front(text, 1);
    return before;
}

bool st_same_but_ticks(struct st_str a, struct st_str b)
{
    bool is_same = a.n == b.n;
    for (bool has_mark; is_same && a.n > 0;)
        is_same = st_str_equal(take_until_mark(&a, &has_mark), take_until_mark(&b, &has_mark));
    return is_same;
}

uint64_t st_hash_but_ticks(struct st_str text)
{
    uint64_t hash = 0;
    for (bool has_mark; text.n > 0;) {
        struct st_str piece = take_until_mark(&text, &has_mark);
        hash = 31 * hash + st_checksum(piece.p, piece.n);
    }
    return hash;
}

void st_boxes_note(struct st_map *boxes, struct st_str text)
{
    for (struct st_str line; st_line_next(&text, &line);)
        if (st_line_checkbox(line) != ST_CHECKBOX_NONE)
            *st_map_at(boxes, st_line_checkbox(line), st_line_essence(line)) = 1;
}

bool st_boxes_finish(const struct st_map *boxes, struct st_str text)
{
    bool has_open_box = false;
    for (struct st_str line; st_line_next(&text, &line);) {
        if (st_line_checkbox(line) != ST_CHECKBOX_OPEN)
            continue;

        struct st_str step = st_line_essence(line);
        if (st_map_get(boxes, ST_CHECKBOX_TICKED, step) == 0 ||
            st_map_get(boxes, ST_CHECKBOX_OPEN, step) != 0)
            return false;
        has_open_box = true;
    }
    return has_open_box;
}

/* --- merging ---------------------------------------------------------------------------------- */

static struct st_buf without_ticks(struct st_str text)
{
    struct st_buf out = st_buf_new();
    for (bool has_mark; text.n > 0;) {
        st_buf_add_str(&out, take_until_mark(&text, &has_mark));
        st_buf_add_text(&out, has_mark ? " " : "");
    }
    return out;
}

/* `match` maps the lines of `base` to those of `other`, in ascending order. */
static bool copy_ticks(struct st_str base, struct st_str ticked, const size_t *match,
                       struct st_str other, char *merged)
{
    struct st_str rest = other;
    struct st_str target = {0};
    size_t taken_count = 0;
    struct st_str before, after;

    for (size_t n = 0; st_line_next(&base, &before) && st_line_next(&ticked, &after); n++) {
        if (st_str_equal(before, after))
            continue;
        if (match[n] == ST_NO_LINE)
            return false;

        while (taken_count <= match[n] && st_line_next(&rest, &target))
            taken_count++;
        const char *from = find_mark(after);
        const char *to = find_mark(target);
        ST_ASSERT(from != NULL && to != NULL);
        merged[to - other.p] = *from;
    }
    return true;
}

bool st_ticks_merge(struct st_str base, struct st_str a, struct st_str b, struct st_buf *out)
{
    bool a_only_ticks = st_same_but_ticks(base, a);
    struct st_str ticked = a_only_ticks ? a : b;
    struct st_str other = a_only_ticks ? b : a;
    if (!st_same_but_ticks(base, ticked) || other.n == 0)
        return false;

    ST_AUTO(st_buf_release) struct st_buf plain_base = without_ticks(base);
    ST_AUTO(st_buf_release) struct st_buf plain_other = without_ticks(other);
    size_t start = out->n;
    st_buf_add_str(out, other);

    size_t *match = NULL;
    bool is_merged =
        !plain_base.failed && !plain_other.failed && !out->failed &&
        st_lines_match(st_buf_str(&plain_base), st_buf_str(&plain_other), &match) == ST_OK &&
        copy_ticks(base, ticked, match, other, out->p + start);
    free(match);
    return is_merged;
}
