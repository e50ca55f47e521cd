/* line_merge.c - see line_merge.h. */
#include "engine/merge/line_merge.h"

#include "base/os/file_io.h"
#include "base/util/hash_map.h"
#include "base/util/text_scan.h"

#include <stdlib.h>

struct text_line {
    struct st_str text; /* with its \n */
    uint64_t hash;
};

/* The lines of a text, or a range of them. */
struct lines {
    struct text_line *list;
    size_t count;
};

static bool split(struct st_str text, struct lines *out)
{
    *out = (struct lines){calloc(st_line_count(text) + 1, sizeof *out->list), 0};
    for (struct st_str line; out->list != NULL && st_line_next(&text, &line);) {
        line.n = (size_t)(text.p - line.p);
        out->list[out->count++] = (struct text_line){line, st_checksum(line.p, line.n)};
    }
    return out->list != NULL;
}

static bool same(const struct text_line *a, const struct text_line *b)
{
    return a->hash == b->hash && st_str_equal(a->text, b->text);
}

/* --- comparing two ---------------------------------------------------------------------------- */

#define NONE ST_NO_LINE

#define UNREACHED (INT32_MIN / 2)

/* The step to diagonal i - d of round d: from the diagonal above (a line of b is inserted: x stays)
 * or below (a line of a is deleted). `last` has the furthest x of round d - 1, UNREACHED for none.
 */
static int32_t step(const int32_t *last, size_t i, size_t d, bool *insert)
{
    int32_t down = i + 2 <= 2 * d ? last[i] : UNREACHED;
    int32_t right = i >= 2 ? last[i - 2] + 1 : UNREACHED;
    *insert = down >= right;
    return down >= right ? down : right;
}

/* One round: how far each diagonal comes with d edits. True when the end is reached. */
static bool run_round(const struct text_line *a, size_t na, const struct text_line *b, size_t nb,
                      const int32_t *last, int32_t *v, size_t d)
{
    for (size_t i = 0; i <= 2 * d; i += 2) {
        bool insert;
        int64_t x = d > 0 ? step(last, i, d, &insert) : 0, y = x - ((int64_t)i - (int64_t)d);
        v[i] = UNREACHED;
        if (x < 0 || y < 0 || x > (int64_t)na || y > (int64_t)nb)
            continue;
        while (x < (int64_t)na && y < (int64_t)nb && same(&a[x], &b[y]))
            x++, y++;
        v[i] = (int32_t)x;
        if (x == (int64_t)na && y == (int64_t)nb)
            return true;
    }
    return false;
}

/* Back from the end, round by round: the run of equal lines, then the step before it. */
static void walk_back(const int32_t *rounds, size_t d, size_t na, size_t nb, size_t b_from,
                      size_t *match)
{
    int64_t x = (int64_t)na, y = (int64_t)nb;
    for (;; d--) {
        bool insert = false;
        int64_t start = 0;
        if (d > 0)
            start = step(rounds + (d - 1) * (d - 1), (size_t)(x - y + (int64_t)d), d, &insert);
        while (x > start) {
            x--, y--;
            match[x] = b_from + (size_t)y;
        }
        if (d == 0)
            return;
        x -= !insert;
        y -= insert;
    }
}

/* Lines of a and of b that are not matched yet. match[i]: the line of b that line i of a is; NONE.
 */
struct line_gap {
    const struct text_line *a, *b; /* all lines */
    size_t a_from, a_to, b_from, b_to;
    size_t *match; /* of all lines */
};

/* Myers' greedy search. If it needs too many edits, it matches nothing and clears *found. */
static enum st_code search(const struct line_gap *g, bool *found)
{
    const struct text_line *a = g->a + g->a_from, *b = g->b + g->b_from;
    size_t na = g->a_to - g->a_from, nb = g->b_to - g->b_from;
    size_t limit = na + nb < ST_LINES_EDITS_MAX ? na + nb : ST_LINES_EDITS_MAX;
    /* Round d has 2 d + 1 diagonals, so it starts at d squared. */
    int32_t *rounds = malloc((limit + 1) * (limit + 1) * sizeof *rounds);
    if (rounds == NULL)
        return ST_NO_MEMORY;
    *found = false;
    for (size_t d = 0; !*found && d <= limit; d++) {
        const int32_t *last = d > 0 ? rounds + (d - 1) * (d - 1) : NULL;
        *found = run_round(a, na, b, nb, last, rounds + d * d, d);
        if (*found)
            walk_back(rounds, d, na, nb, g->b_from, g->match + g->a_from);
    }
    free(rounds);
    return ST_OK;
}

/* A line that each side of a gap has once. */
struct anchor {
    size_t a, b;
    size_t before; /* the previous anchor in the longest chain so far */
};

/* As the line of b in an anchor: a side has the text more than once. */
#define REPEATED (NONE - 1)

/* Lists the anchors in the order of a. Returns their number, or SIZE_MAX when out of memory. */
static size_t find_anchors(const struct line_gap *g, struct anchor *out)
{
    /* At first, `out` has each text of a once. The map gives its place there, plus one. */
    struct st_map places = {0};
    size_t text_count = 0, count = 0;
    for (size_t i = g->a_from; i < g->a_to; i++) {
        size_t *place = st_map_at(&places, 0, g->a[i].text);
        if (*place != 0) {
            out[*place - 1].b = REPEATED;
            continue;
        }
        out[text_count++] = (struct anchor){i, NONE, NONE};
        *place = text_count;
    }
    for (size_t i = g->b_from; i < g->b_to; i++) {
        size_t place = st_map_get(&places, 0, g->b[i].text);
        if (place != 0)
            out[place - 1].b = out[place - 1].b == NONE ? i : REPEATED;
    }

    for (size_t i = 0; i < text_count; i++)
        if (out[i].b != NONE && out[i].b != REPEATED)
            out[count++] = out[i];
    return st_map_release(&places) ? count : SIZE_MAX;
}

/* Matches the longest chain of anchors that are in the same order on both sides: patience sorting.
 * tops[k]: the anchor with the least b that ends a chain of k + 1. *matched: how many. */
static bool match_anchors(const struct line_gap *g, struct anchor *list, size_t count,
                          size_t *matched)
{
    size_t *tops = malloc((count + 1) * sizeof *tops), rows = 0;
    if (tops == NULL)
        return false;
    for (size_t i = 0; i < count; i++) {
        size_t low = 0, high = rows;
        while (low < high) {
            size_t middle = (low + high) / 2;
            if (list[tops[middle]].b < list[i].b)
                low = middle + 1;
            else
                high = middle;
        }
        list[i].before = low > 0 ? tops[low - 1] : NONE;
        tops[low] = i;
        rows += low == rows;
    }
    for (size_t i = rows > 0 ? tops[rows - 1] : NONE; i != NONE; i = list[i].before)
        g->match[list[i].a] = list[i].b;
    *matched = rows;
    free(tops);
    return true;
}

static enum st_code close_gap(struct line_gap g);

/* For a gap with too many edits for search(): matches the anchors, then the lines between them. */
static enum st_code divide(const struct line_gap *g)
{
    struct anchor *list = malloc((g->a_to - g->a_from) * sizeof *list);
    size_t count = list != NULL ? find_anchors(g, list) : SIZE_MAX, matched = 0;
    bool good = count != SIZE_MAX && match_anchors(g, list, count, &matched);
    free(list);
    enum st_code code = good ? ST_OK : ST_NO_MEMORY;
    struct line_gap part = *g;
    for (size_t i = g->a_from; code == ST_OK && matched > 0 && i <= g->a_to; i++) {
        if (i < g->a_to && g->match[i] == NONE)
            continue;
        part.a_to = i;
        part.b_to = i < g->a_to ? g->match[i] : g->b_to;
        code = close_gap(part);
        part.a_from = i + 1;
        part.b_from = part.b_to + 1;
    }
    return code;
}

static enum st_code close_gap(struct line_gap g)
{
    bool found;
    for (; g.a_from < g.a_to && g.b_from < g.b_to && same(&g.a[g.a_from], &g.b[g.b_from]);
         g.a_from++)
        g.match[g.a_from] = g.b_from++;
    while (g.a_from < g.a_to && g.b_from < g.b_to && same(&g.a[g.a_to - 1], &g.b[g.b_to - 1]))
        g.match[--g.a_to] = --g.b_to;
    if (g.a_from == g.a_to || g.b_from == g.b_to)
        return ST_OK;
    enum st_code code = search(&g, &found);
    return code == ST_OK && !found ? divide(&g) : code;
}

static enum st_code compare(const struct lines *a, const struct lines *b, size_t **out)
{
    size_t *match = malloc((a->count + 1) * sizeof *match);
    *out = match;
    if (match == NULL)
        return ST_NO_MEMORY;
    for (size_t i = 0; i < a->count; i++)
        match[i] = NONE;
    return close_gap((struct line_gap){a->list, b->list, 0, a->count, 0, b->count, match});
}

enum st_code st_lines_match(struct st_str a, struct st_str b, size_t **match)
{
    struct lines la = {0}, lb = {0};
    *match = NULL;
    enum st_code code = split(a, &la) && split(b, &lb) ? compare(&la, &lb, match) : ST_NO_MEMORY;
    free(la.list);
    free(lb.list);
    return code;
}

/* --- merging three ---------------------------------------------------------------------------- */

static struct lines range(struct lines of, size_t from, size_t to)
{
    return (struct lines){of.list + from, to - from};
}

static struct st_str text_of(struct lines s)
{
    if (s.count == 0)
        return (struct st_str){0};
    struct st_str first = s.list[0].text, last = s.list[s.count - 1].text;
    return (struct st_str){first.p, (size_t)(last.p + last.n - first.p)};
}

static bool same_lines(struct lines a, struct lines b)
{
    bool equal = a.count == b.count;
    for (size_t i = 0; equal && i < a.count; i++)
        equal = same(&a.list[i], &b.list[i]);
    return equal;
}

static void emit(struct st_buf *out, struct lines s)
{
    /* The previous line may lack its \n. */
    if (s.count > 0 && out->n > 0 && out->p[out->n - 1] != '\n')
        st_buf_add_char(out, '\n');
    st_buf_add_str(out, text_of(s));
}

/* Appends a without the common end, then b without the common start. */
static void emit_both(struct st_buf *out, struct lines a, struct lines b)
{
    size_t head = 0, a_to = a.count, b_to = b.count;
    while (head < a_to && head < b_to && same(&a.list[head], &b.list[head]))
        head++;
    while (head < a_to && head < b_to && same(&a.list[a_to - 1], &b.list[b_to - 1])) {
        a_to--;
        b_to--;
    }
    emit(out, range(a, 0, a_to));
    emit(out, range(b, head, b.count));
}

/* Of two additions at one place: the lines of b that a has not added too. An empty line, a rule, a
 * fence or a tag at the start of both opens two different things. */
static struct lines own_lines(struct lines a, struct lines b)
{
    size_t shared = 0;
    for (size_t i = 0; i < a.count && i < b.count && same(&a.list[i], &b.list[i]); i++) {
        struct st_str words = st_text_trim(b.list[i].text, " \t\r\n-*_=");
        if (words.n > 0 && strchr("`~<", words.p[0]) != NULL)
            break;
        shared = words.n > 0 ? i + 1 : shared;
    }
    return range(b, shared, b.count);
}

static bool begins_or_ends(struct lines all, struct lines part)
{
    return part.count <= all.count &&
           (same_lines(range(all, 0, part.count), part) ||
            same_lines(range(all, all.count - part.count, all.count), part));
}

static void emit_additions(struct st_buf *out, struct lines a, struct lines b)
{
    if (begins_or_ends(a, b) || begins_or_ends(b, a)) {
        emit(out, a.count > b.count ? a : b);
    } else {
        emit(out, a);
        emit(out, own_lines(a, b));
    }
}

struct merging {
    enum st_lines_prefer prefer;
    struct st_buf *out;
    st_lines_overlap *visit;
    void *arg;
};

static void merge_range(struct lines base, struct lines a, struct lines b, size_t a_from,
                        const struct merging *m)
{
    if (same_lines(base, a) || same_lines(a, b)) {
        emit(m->out, b);
    } else if (same_lines(base, b)) {
        emit(m->out, a);
    } else if (base.count == 0 && m->prefer == ST_KEEP_BOTH) {
        emit_additions(m->out, a, b);
    } else if (base.count == 0) {
        emit(m->out, a);
        emit(m->out, b);
    } else {
        m->visit(m->arg, a_from + 1, text_of(base), text_of(a), text_of(b));
        if (m->prefer == ST_KEEP_BOTH)
            emit_both(m->out, a, b);
        else
            emit(m->out, m->prefer == ST_PREFER_A ? a : b);
    }
}

static void merge_all(const struct lines *base, const struct lines *a, const struct lines *b,
                      const size_t *in_a, const size_t *in_b, const struct merging *m)
{
    size_t i = 0, x = 0, y = 0;
    while (i <= base->count) {
        size_t end = i;
        while (end < base->count && (in_a[end] == NONE || in_b[end] == NONE))
            end++;
        size_t to_a = end < base->count ? in_a[end] : a->count;
        size_t to_b = end < base->count ? in_b[end] : b->count;
        merge_range(range(*base, i, end), range(*a, x, to_a), range(*b, y, to_b), x, m);
        if (end == base->count)
            return;
        emit(m->out, range(*base, end, end + 1));
        i = end + 1;
        x = to_a + 1;
        y = to_b + 1;
    }
}

enum st_code st_lines_merge_each(struct st_str base, struct st_str a, struct st_str b,
                                 enum st_lines_prefer prefer, struct st_buf *out,
                                 st_lines_overlap *visit, void *arg)
{
    struct merging m = {prefer, out, visit, arg};
    struct lines lb = {0}, la = {0}, lc = {0};
    size_t *in_a = NULL, *in_b = NULL;
    enum st_code code = split(base, &lb) && split(a, &la) && split(b, &lc) ? ST_OK : ST_NO_MEMORY;
    if (code == ST_OK)
        code = compare(&lb, &la, &in_a);
    if (code == ST_OK)
        code = compare(&lb, &lc, &in_b);
    if (code == ST_OK)
        merge_all(&lb, &la, &lc, in_a, in_b, &m);
    free(lb.list);
    free(la.list);
    free(lc.list);
    free(in_a);
    free(in_b);
    return code == ST_OK && out->failed ? ST_NO_MEMORY : code;
}

static void count_overlap(void *arg, size_t line, struct st_str base, struct st_str a,
                          struct st_str b)
{
    (void)line, (void)base, (void)a, (void)b;
    ++*(size_t *)arg;
}

enum st_code st_lines_merge(struct st_str base, struct st_str a, struct st_str b,
                            enum st_lines_prefer prefer, struct st_buf *out, size_t *overlaps)
{
    *overlaps = 0;
    return st_lines_merge_each(base, a, b, prefer, out, count_overlap, overlaps);
}

void st_line_append(struct st_buf *out, char before, struct st_str text)
{
    if (before != '\n')
        st_buf_add_char(out, '\n');
    st_buf_add_str(out, text);
    if (text.n == 0 || text.p[text.n - 1] != '\n')
        st_buf_add_char(out, '\n');
}
