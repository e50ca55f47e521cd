/* spots.c - see spots.h. */
#include "engine/entries/spots.h"

#include "engine/merge/line_merge.h"

#include <stdlib.h>

/* Bytes. They bound the size of a stored version. */
#define BEFORE_SIZE_MAX 2048
/* The other versions of a conflict may stand in between, so so many lines are searched. */
#define SEARCHED_LINE_COUNT 12

struct st_str st_spot_text(struct st_str text, struct st_spot spot)
{
    return spot.end > spot.start ? (struct st_str){text.p + spot.start, spot.end - spot.start}
                                 : ST_STR("");
}

bool st_spots_overlap(struct st_spot a, struct st_spot b)
{
    return a.start < b.end && b.start < a.end;
}

/* The line that ends at `end`, which is above 0. */
static struct st_spot line_before(struct st_str text, size_t end)
{
    struct st_spot line = {end - 1, end};
    while (line.start > 0 && text.p[line.start - 1] != '\n')
        line.start--;
    return line;
}

/* The line that begins at `start`, which is below the size of the text. */
static struct st_spot line_at(struct st_str text, size_t start)
{
    const char *end = memchr(text.p + start, '\n', text.n - start);
    return (struct st_spot){start, end != NULL ? (size_t)(end - text.p) + 1 : text.n};
}

/* --- finding ---------------------------------------------------------------------------------- */

static struct st_str lines_before(struct st_str text, size_t end, size_t count, size_t size_max)
{
    struct st_spot lines = {end, end};
    for (; count > 0 && lines.start > 0; count--) {
        size_t start = line_before(text, lines.start).start;
        if (end - start > size_max)
            break;
        lines.start = start;
    }
    return st_spot_text(text, lines);
}

struct st_str st_lines_before(struct st_str text, size_t start)
{
    return lines_before(text, start, ST_BEFORE_LINE_COUNT, BEFORE_SIZE_MAX);
}

/* The first place from `from` on where the lines begin at the start of a line. SIZE_MAX: none. */
static size_t find_lines(struct st_str text, size_t from, struct st_str lines)
{
    while (from + lines.n <= text.n) {
        const char *found = memmem(text.p + from, text.n - from, lines.p, lines.n);
        if (found == NULL)
            break;
        size_t at = (size_t)(found - text.p);
        if (at == 0 || text.p[at - 1] == '\n')
            return at;
        from = line_at(text, at).end;
    }
    return SIZE_MAX;
}

size_t st_lines_count(struct st_str text, struct st_str lines)
{
    size_t count = 0;
    for (size_t at = 0; lines.n > 0 && (at = find_lines(text, at, lines)) != SIZE_MAX;
         at += lines.n)
        count++;
    return count;
}

/* Counts the lines of `before` that stand a little in front of a place. If they all stand right in
 * front of it, that counts most. */
static size_t fit_of(struct st_str text, size_t start, struct st_str before)
{
    if (st_str_equal(st_lines_before(text, start), before))
        return SIZE_MAX;

    struct st_str near = lines_before(text, start, SEARCHED_LINE_COUNT, SIZE_MAX);
    size_t fit = 1;
    for (size_t at = 0; at < before.n; at = line_at(before, at).end)
        fit += find_lines(near, 0, st_spot_text(before, line_at(before, at))) != SIZE_MAX;
    return fit;
}

struct st_spot st_spot_find(struct st_str text, struct st_str lines, struct st_str before)
{
    struct st_spot best = {0};
    size_t best_fit = 0;
    for (size_t at = 0; lines.n > 0 && best_fit < SIZE_MAX; at += lines.n) {
        at = find_lines(text, at, lines);
        if (at == SIZE_MAX)
            break;
        size_t fit = fit_of(text, at, before);
        if (fit > best_fit)
            best = (struct st_spot){at, at + lines.n};
        best_fit = fit > best_fit ? fit : best_fit;
    }
    return best;
}

bool st_spot_behind(struct st_str text, struct st_str before, struct st_spot *out)
{
    *out = (struct st_spot){0};
    for (size_t end = before.n; end > 0 && out->end == 0; end = line_before(before, end).start) {
        struct st_spot line = line_before(before, end);
        if (line.end - line.start > 1)
            *out = st_spot_find(text, st_spot_text(before, line),
                                (struct st_str){before.p, line.start});
    }
    out->start = out->end;
    return out->end > 0 || before.n == 0;
}

struct st_str st_line_behind(struct st_str text, struct st_spot spot)
{
    struct st_str rest = st_text_from(text, spot.end), line;
    while (st_line_next(&rest, &line))
        if (st_line_trim(line).n > 0)
            return line;
    return ST_STR("");
}

struct st_spot st_spot_with_children(enum st_format format, struct st_str text, struct st_spot spot,
                                     bool *failed)
{
    if (!st_format_nests_lines(format))
        return spot;

    ST_AUTO(st_entries_release) struct st_entries tree = st_entries_read(format, text);
    *failed = *failed || tree.failed;
    struct st_spot whole = spot;
    for (const struct st_node *node = tree.is_valid ? tree.root->first : NULL; node != NULL;
         node = st_node_following(node)) {
        size_t start = (size_t)(node->source.p - text.p);
        if (start >= spot.start && start < spot.end && start + node->source.n > whole.end)
            whole.end = start + node->source.n;
    }
    return whole;
}

/* --- following an edit ------------------------------------------------------------------------ */

static size_t count_lines(struct st_str text, size_t end)
{
    return st_line_count((struct st_str){text.p, end});
}

static size_t start_of_line(struct st_str text, size_t number)
{
    size_t start = 0;
    for (; number > 0 && start < text.n; number--)
        start = line_at(text, start).end;
    return start;
}

static bool is_gap(struct st_str text, struct st_spot line)
{
    struct st_str words = st_text_trim(st_spot_text(text, line), "\r\n");
    return st_line_trim(words).n == 0 || st_is_separator(words);
}

static struct st_spot without_gaps(struct st_str text, struct st_spot spot)
{
    while (spot.start < spot.end && is_gap(text, line_at(text, spot.start)))
        spot.start = line_at(text, spot.start).end;
    while (spot.start < spot.end && is_gap(text, line_before(text, spot.end)))
        spot.end = line_before(text, spot.end).start;
    return spot;
}

static struct st_str first_word(struct st_str lines)
{
    struct st_str line = st_text_trim(st_take_until(&lines, '\n'), " \t-*+#>|[]x{\"");
    size_t size = 0;
    while (size < line.n && strchr(" ,;:\t\"", line.p[size]) == NULL)
        size++;
    return (struct st_str){line.p, size};
}

bool st_lines_begin_alike(struct st_str a, struct st_str b)
{
    return st_str_equal(first_word(a), first_word(b));
}

/* A save may change one line, and add others next to it. If just one of them begins as the old line did,
 * that is its successor. */
static struct st_spot narrowed(struct st_str text, struct st_spot spot, struct st_str old_line)
{
    struct st_spot found = spot;
    size_t count = 0;
    for (size_t at = spot.start; at < spot.end; at = line_at(text, at).end) {
        if (!st_lines_begin_alike(old_line, st_spot_text(text, line_at(text, at))))
            continue;
        found = line_at(text, at);
        count++;
    }
    return count == 1 ? found : spot;
}

struct line_diff {
    size_t *match; /* for each old line: the new one, or ST_NO_LINE */
    size_t old_count, new_count;
};

/* Where an old line begins or ends in the new text, in lines. A changed line has the place of all
 * that replaced its hunk, unless each line of that hunk became one. */
static size_t follow_line(const struct line_diff *d, size_t line, bool is_end)
{
    if (d->match[line] != ST_NO_LINE)
        return d->match[line] + is_end;

    size_t from = line, to = line;
    while (from > 0 && d->match[from - 1] == ST_NO_LINE)
        from--;
    while (to < d->old_count && d->match[to] == ST_NO_LINE)
        to++;
    size_t new_from = from > 0 ? d->match[from - 1] + 1 : 0;
    size_t new_to = to < d->old_count ? d->match[to] : d->new_count;
    if (new_to - new_from == to - from)
        return new_from + (line - from) + is_end;
    return is_end ? new_to : new_from;
}

bool st_spots_follow(struct st_str old, struct st_str new, struct st_spot *spots, size_t count)
{
    struct line_diff d = {NULL, st_line_count(old), st_line_count(new)};
    bool is_compared = st_lines_match(old, new, &d.match) == ST_OK;
    for (size_t i = 0; is_compared && i < count; i++) {
        if (spots[i].start == spots[i].end)
            continue;
        struct st_str lines = st_spot_text(old, spots[i]);
        size_t first = follow_line(&d, count_lines(old, spots[i].start), false);
        size_t end = follow_line(&d, count_lines(old, spots[i].end) - 1, true);
        spots[i] =
            without_gaps(new, (struct st_spot){start_of_line(new, first), start_of_line(new, end)});
        if (st_line_count(lines) == 1)
            spots[i] = narrowed(new, spots[i], lines);
    }
    free(d.match);
    return is_compared;
}

/* --- editing ---------------------------------------------------------------------------------- */

/* An entry has a gap on each side, and one gap remains: the one with a separator, if there is one. */
static struct st_spot with_gap(struct st_str text, struct st_spot spot)
{
    struct st_spot front = {spot.start, spot.start}, back = {spot.end, spot.end};
    while (front.start > 0 && is_gap(text, line_before(text, front.start)))
        front.start = line_before(text, front.start).start;
    while (back.end < text.n && is_gap(text, line_at(text, back.end)))
        back.end = line_at(text, back.end).end;

    bool is_last = spot.end == text.n;
    bool keeps_front =
        st_has_separator(st_spot_text(text, front)) && !st_has_separator(st_spot_text(text, back));
    if (spot.start == 0 || (keeps_front && !is_last))
        spot.end = back.end;
    else if (is_last || back.end > back.start)
        spot.start = front.start;
    return spot;
}

void st_spot_replace(struct st_buf *text, struct st_spot spot, struct st_str lines)
{
    struct st_str old = st_buf_str(text);
    if (text->failed)
        return;
    if (lines.n == 0)
        spot = with_gap(old, spot);

    struct st_buf new = st_buf_new();
    st_buf_add(&new, old.p, spot.start);
    st_buf_add_str(&new, lines);
    st_buf_add_str(&new, st_text_from(old, spot.end));
    st_buf_release(text);
    *text = new;
}
