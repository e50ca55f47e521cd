/* text_compare.c - see text_compare.h. */
#include "engine/markdown/text_compare.h"

#include "base/util/hash_map.h"
#include "base/util/text_scan.h"
#include "engine/merge/code_fences.h"

#include <stdlib.h>

static bool split(struct st_str text, struct st_compared *out)
{
    bool has_open_line = text.n > 0 && text.p[text.n - 1] != '\n';
    size_t n = st_line_count(text) - has_open_line;
    out->lines = calloc(n + 1, sizeof *out->lines);
    out->other = malloc((n + 1) * sizeof *out->other);
    out->within = calloc(n + 1, sizeof *out->within);
    if (out->lines == NULL || out->other == NULL || out->within == NULL)
        return false;
    struct st_str rest = text, piece;
    for (size_t i = 0, count; (count = st_piece_next(&rest, &piece)) > 0;)
        for (size_t k = 0; k < count; k++)
            out->within[i++] = k;
    /* Where line endings are mixed, \r belongs to the line. */
    out->count = 0;
    for (const char *p = text.p; out->count < n && st_line_next(&text, &piece); p = text.p)
        out->lines[out->count++] = (struct st_str){p, (size_t)(text.p - p) - 1};
    for (size_t i = 0; i <= n; i++)
        out->other[i] = ST_NO_LINE;
    return true;
}

void st_compared_release(struct st_compared *s)
{
    free(s->lines);
    free(s->other);
    free(s->within);
}

/* --- where a block begins --------------------------------------------------------------------- */

/* If an added block ends with the same line that precedes it, the block can slide up or down. The
 * best start is a heading, then an empty line, then the lowest position. A start within a code
 * block is the worst. */
static int start_score(const struct st_compared *s, size_t i)
{
    if (s->within[i] > 0)
        return -1;
    if (s->lines[i].n == 0)
        return 1;
    return s->lines[i].p[0] == '#' ? 2 : 0;
}

static void swap(struct st_compared *s, size_t i, size_t j)
{
    size_t other = s->other[i];
    s->other[i] = s->other[j];
    s->other[j] = other;
}

/* Whether the matches of lines i and j are adjacent in the other text. i may be SIZE_MAX for the
 * start, and j may be the end. */
static bool is_together(const struct st_compared *s, size_t i, size_t j, size_t other_count)
{
    size_t before = i == SIZE_MAX ? 0 : s->other[i] + 1;
    return before == (j < s->count ? s->other[j] : other_count);
}

/* Slides the added lines `from` to `to`, which replace nothing, to their best start. Returns their
 * new end. */
static size_t slide_block(struct st_compared *s, size_t from, size_t to, size_t other_count)
{
    while (from > 0 && st_str_equal(s->lines[from - 1], s->lines[to - 1]) &&
           s->other[from - 1] != ST_NO_LINE &&
           is_together(s, from > 1 ? from - 2 : SIZE_MAX, from - 1, other_count))
        swap(s, --from, --to);
    size_t best = from, at = from, end = to;
    int score = start_score(s, from);
    while (end < s->count && st_str_equal(s->lines[at], s->lines[end]) &&
           s->other[end] != ST_NO_LINE && is_together(s, end, end + 1, other_count)) {
        at++;
        end++;
        if (start_score(s, at) >= score) {
            best = at;
            score = start_score(s, at);
        }
    }
    for (; from < best; from++, to++)
        swap(s, from, to);
    return to;
}

static void slide(struct st_compared *s, struct st_compared *other)
{
    for (size_t i = 0; i < s->count; i++) {
        size_t end = i;
        while (end < s->count && s->other[end] == ST_NO_LINE)
            end++;
        if (end > i && is_together(s, i - 1, end, other->count))
            end = slide_block(s, i, end, other->count);
        i = end;
    }
    for (size_t i = 0; i < other->count; i++)
        other->other[i] = ST_NO_LINE;
    for (size_t i = 0; i < s->count; i++)
        if (s->other[i] != ST_NO_LINE)
            other->other[s->other[i]] = i;
}

/* --- pairing ---------------------------------------------------------------------------------- */

/* Appends one line for each piece. An empty line is named after the next line; otherwise two empty
 * lines would outweigh a heading. */
static void add_keys(struct st_str text, struct st_buf *out)
{
    struct st_str line;
    for (const char *p = text.p; st_line_next(&text, &line); p = text.p) {
        struct st_str rest = text;
        if (line.n == 0 && st_line_next(&rest, &line)) {
            st_buf_add_char(out, '\1');
            st_buf_add_str(out, line);
        }
        st_buf_add(out, p, (size_t)(text.p - p));
    }
    st_blocks_fold(out);
}

/* Pairs lines, and code blocks that are the same as a whole. */
static enum st_code match_pieces(struct st_str before, struct st_str after, size_t **match)
{
    struct st_buf a = st_buf_new(), b = st_buf_new();
    add_keys(before, &a);
    add_keys(after, &b);
    enum st_code code =
        a.failed || b.failed ? ST_NO_MEMORY : st_lines_match(st_buf_str(&a), st_buf_str(&b), match);
    st_buf_release(&a);
    st_buf_release(&b);
    return code;
}

enum st_code st_compare_pieces(struct st_str before, struct st_str after, struct st_compared *old,
                               struct st_compared *new)
{
    size_t *match = NULL;
    enum st_code code = split(before, old) && split(after, new)
                            ? match_pieces(before, after, &match)
                            : ST_NO_MEMORY;
    /* Line i is of the old piece a, line j of the new piece b. */
    for (size_t i = 0, j = 0, a = 0, b = 0; code == ST_OK && i < old->count;
         a += old->within[++i] == 0) {
        if (match[a] == ST_NO_LINE)
            continue;
        while (b < match[a])
            b += new->within[++j] == 0;
        old->other[i] = j + old->within[i];
        new->other[j + old->within[i]] = i;
    }
    /* An empty line stays, too, where only what follows it has changed. */
    for (size_t i = 1; code == ST_OK && i < old->count; i++) {
        size_t j = old->other[i - 1] == ST_NO_LINE ? new->count : old->other[i - 1] + 1;
        if (j != new->count && old->lines[i].n + new->lines[j].n == 0 &&
            old->other[i] == ST_NO_LINE &&new->other[j] == ST_NO_LINE) {
            old->other[i] = j;
            new->other[j] = i;
        }
    }
    free(match);
    if (code == ST_OK) {
        slide(new, old);
        slide(old, new);
    }
    return code;
}

/* The code block that ends with this line. Empty if none does. */
static struct st_str block_ending_at(const struct st_compared *s, size_t last)
{
    if (s->within[last] == 0 || s->within[last + 1] > 0)
        return ST_STR("");

    const char *start = s->lines[last - s->within[last]].p;
    return (struct st_str){start, (size_t)(s->lines[last].p + s->lines[last].n - start)};
}

/* Whether a code block of the old text is paired with lines of two blocks, by its fences alone, or
 * with a part of one although the new text has it whole. */
static bool tears_block(const struct st_compared *old, const struct st_compared *new,
                        const struct st_map *new_blocks)
{
    for (size_t last = 0; last < old->count; last++) {
        size_t size = old->within[last], first = last - size, paired = 0;
        struct st_str block = block_ending_at(old, last);
        if (block.n == 0)
            continue;
        size_t a = old->other[first], b = old->other[last];
        if (a != ST_NO_LINE && b != ST_NO_LINE && new->within[b] > 0 && b - new->within[b] != a)
            return true;
        for (size_t i = first; i <= last; i++)
            paired += old->other[i] != ST_NO_LINE;
        if (size > 2 && paired == 2 && a != ST_NO_LINE && b != ST_NO_LINE)
            return true;
        if (paired > 0 && paired <= size && st_map_get(new_blocks, 0, block) != 0)
            return true;
    }
    return false;
}

static enum st_code find_torn_block(const struct st_compared *old, const struct st_compared *new,
                                    bool *is_torn)
{
    struct st_map new_blocks = {0};
    for (size_t last = 0; last < new->count; last++) {
        struct st_str block = block_ending_at(new, last);
        if (block.n > 0)
            *st_map_at(&new_blocks, 0, block) = 1;
    }
    *is_torn = tears_block(old, new, &new_blocks);
    return st_map_release(&new_blocks) ? ST_OK : ST_NO_MEMORY;
}

enum st_code st_compare_lines(struct st_str before, struct st_str after, struct st_compared *old,
                              struct st_compared *new)
{
    size_t *match = NULL;
    if (!split(before, old) || !split(after, new))
        return ST_NO_MEMORY;
    enum st_code code = st_lines_match(before, after, &match);
    for (size_t i = 0; code == ST_OK && i < old->count; i++) {
        old->other[i] = match[i];
        if (match[i] != ST_NO_LINE)
            new->other[match[i]] = i;
    }
    free(match);
    bool is_torn = false;
    if (code == ST_OK) {
        slide(new, old);
        slide(old, new);
        code = find_torn_block(old, new, &is_torn);
    }
    if (code == ST_OK && !is_torn)
        code = find_torn_block(new, old, &is_torn);
    if (code != ST_OK || !is_torn)
        return code;
    st_compared_release(old);
    st_compared_release(new);
    *old = *new = (struct st_compared){0};
    return st_compare_pieces(before, after, old, new);
}

/* --- rewritten entries ------------------------------------------------------------------------ */

static bool is_among_changes(const struct st_compared *s, size_t i)
{
    return i > 0 && i + 1 < s->count && s->other[i - 1] == ST_NO_LINE &&
           s->other[i + 1] == ST_NO_LINE;
}

/* An empty line that stays within a rewritten entry would cut it into two runs, and another author's
 * entry could come between them. So it is written anew. */
static void renew_empty_lines(struct st_compared *old, struct st_compared *new)
{
    for (size_t i = 0; i < old->count; i++) {
        size_t j = old->other[i];
        if (j != ST_NO_LINE && old->lines[i].n == 0 && is_among_changes(old, i) &&
            is_among_changes(new, j))
            old->other[i] = new->other[j] = ST_NO_LINE;
    }
}

static bool is_heading(const struct st_compared *s, size_t i)
{
    return s->within[i] == 0 && st_text_starts(s->lines[i], "#");
}

/* Empty lines that stay may stand in between. */
static bool follows_removal(const struct st_compared *old, size_t i)
{
    while (i-- > 0) {
        if (old->other[i] == ST_NO_LINE)
            return true;
        if (old->lines[i].n > 0)
            break;
    }
    return false;
}

/* A section with a new heading and mostly new lines is a new entry. What it has in common with the
 * old one must not go if another author removes that, so all of it is written anew. */
static void renew_sections(struct st_compared *old, struct st_compared *new)
{
    for (size_t first = 0, end; first < new->count; first = end) {
        size_t kept = 0, written = 0;
        bool replaces = false;
        for (end = first; end < new->count && (end == first || !is_heading(new, end)); end++) {
            size_t i = new->other[end];
            if (new->lines[end].n == 0)
                continue;
            if (i != ST_NO_LINE && kept == 0)
                replaces = follows_removal(old, i);
            kept += i != ST_NO_LINE;
            written += i == ST_NO_LINE;
        }

        bool has_new_heading = is_heading(new, first) && new->other[first] == ST_NO_LINE;
        if (!has_new_heading || !replaces || kept >= written)
            continue;
        for (size_t j = first; kept > 0; j++) {
            if (new->other[j] == ST_NO_LINE)
                continue;
            kept -= new->lines[j].n > 0;
            old->other[new->other[j]] = ST_NO_LINE;
            new->other[j] = ST_NO_LINE;
        }
    }
}

void st_compared_keep_entries_whole(struct st_compared *old, struct st_compared *new)
{
    renew_empty_lines(old, new);
    renew_sections(old, new);
}

/* --- very many changes ------------------------------------------------------------------------ */

/* Whether lines were added or removed just before this line of the new text, which stays. */
static bool follows_change(const struct st_compared *new, size_t j)
{
    if (j == 0)
        return new->other[0] > 0;
    return new->other[j - 1] == ST_NO_LINE || new->other[j - 1] + 1 < new->other[j];
}

static size_t count_changes(const struct st_compared *new)
{
    size_t count = 0;
    for (size_t j = 0; j < new->count; j++)
        count += new->other[j] != ST_NO_LINE &&follows_change(new, j);
    return count;
}

/* Of the lines from `first` up to `end`, which is a line too. */
static size_t size_between(const struct st_compared *s, size_t first, size_t end)
{
    return (size_t)(s->lines[end].p - s->lines[first].p);
}

void st_compared_join_changes(struct st_compared *old, struct st_compared *new, size_t size_max)
{
    if (count_changes(new) <= ST_SEPARATE_CHANGES_MAX)
        return;

    /* The lines from `first` up to `end` stay together. The change before them begins at `start`. */
    size_t start = 0;
    for (size_t first = 0, end; first < new->count; first = end) {
        end = first + 1;
        if (new->other[first] == ST_NO_LINE)
            continue;
        while (end < new->count &&new->other[end] == new->other[end - 1] + 1)
            end++;

        bool is_between_changes = first > 0 && end < new->count;
        if (!is_between_changes || size_between(new, first, end) > ST_JOINED_GAP_SIZE_MAX ||
            size_between(new, start, end) > size_max) {
            start = end;
            continue;
        }
        for (size_t j = first; j < end; j++) {
            old->other[new->other[j]] = ST_NO_LINE;
            new->other[j] = ST_NO_LINE;
        }
    }
}
