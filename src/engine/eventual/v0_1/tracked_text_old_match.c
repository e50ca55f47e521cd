/*
 * tracked_text_old_match.c - the comparison of old versions, see tracked_text_old_internal.h. It is frozen:
 * tests/engine/eventual/v0_1/test_document_old.c has examples.
 */
#include "engine/eventual/v0_1/tracked_text_old_internal.h"

/* How deep the comparison recurses between common lines. This can never change. */
#define DEPTH_MAX 32

/* --- lines by their texts --------------------------------------------------------------------- */

bool st_old_table_begin(struct st_old_table *t, size_t count, struct st_work *w)
{
    t->slots = st_work_array(w, 4 * count + 1, sizeof *t->slots); /* a power of two >= 2 * count */
    t->next = st_work_array(w, count, sizeof *t->next);
    return w->code == ST_OK;
}

/* Only finds slots. The result of the comparison does not depend on this hash. */
uint64_t st_old_hash(uint64_t h, struct st_str s)
{
    for (size_t i = 0; i < s.n; i++) {
        h = (h ^ (unsigned char)s.p[i]) * UINT64_C(0x9e3779b97f4a7c15);
        h ^= h >> 32;
    }
    return h;
}

static struct st_str line_of(const struct st_old_table *t, uint32_t i)
{
    return i < t->a_count ? t->a[i] : t->b[i - t->a_count];
}

struct st_old_texts *st_old_table_find(const struct st_old_table *t, struct st_str text)
{
    uint64_t at = st_old_hash(1, text);
    while (t->slots[at & t->mask].count > 0 &&
           !st_str_equal(line_of(t, t->slots[at & t->mask].first), text))
        at++;
    return &t->slots[at & t->mask];
}

void st_old_table_fill(struct st_old_table *t, const struct st_str *a, size_t a_count,
                       const struct st_str *b, size_t b_count)
{
    uint32_t count = (uint32_t)(a_count + b_count);
    t->a = a;
    t->b = b;
    t->a_count = (uint32_t)a_count;
    for (t->mask = 0; t->mask + 1 < 2 * count;)
        t->mask = 2 * t->mask + 1;
    memset(t->slots, 0, (t->mask + (size_t)1) * sizeof *t->slots);
    for (uint32_t i = 0; i < count; i++) {
        struct st_old_texts *same = st_old_table_find(t, line_of(t, i));
        if (same->count++ == 0)
            same->first = i;
        else
            t->next[same->last] = i;
        same->last = i;
        t->next[i] = ST_NO_OLD_LINE;
    }
}

/* --- the comparison --------------------------------------------------------------------------- */

struct matching {
    const struct st_str *a, *b;
    uint32_t *match;
    struct st_old_table lines;
    uint32_t *other;         /* of a line of a: the line of b */
    uint32_t *before, *tops; /* chains of common lines; one entry for each line of a */
};

/* A part of both texts that is not compared yet. */
struct gap {
    uint32_t a, a_end, b, b_end;
};

/* Sets `other` for each line that both have exactly once. */
static void find_unique(struct matching *m, const struct gap *g)
{
    uint32_t count = g->a_end - g->a;
    st_old_table_fill(&m->lines, m->a + g->a, count, m->b + g->b, g->b_end - g->b);
    for (uint32_t i = g->a; i < g->a_end; i++)
        m->other[i] = ST_NO_OLD_LINE;
    for (uint32_t i = 0; i <= m->lines.mask; i++) {
        const struct st_old_texts *same = &m->lines.slots[i];
        if (same->count == 2 && same->first < count && same->last >= count)
            m->other[g->a + same->first] = g->b + same->last - count;
    }
}

/* Matches the longest chain of unique lines that have the same order in both texts. tops[k] is the
 * last line of the chain of k + 1 lines that ends first in b. False if no line is unique. */
static bool match_unique(struct matching *m, const struct gap *g)
{
    uint32_t rows = 0;
    find_unique(m, g);
    for (uint32_t i = g->a; i < g->a_end; i++) {
        uint32_t low = 0, high = rows;
        if (m->other[i] == ST_NO_OLD_LINE)
            continue;
        while (low < high) {
            uint32_t middle = low + (high - low) / 2;
            if (m->other[m->tops[middle]] < m->other[i])
                low = middle + 1;
            else
                high = middle;
        }
        m->before[i] = low > 0 ? m->tops[low - 1] : ST_NO_OLD_LINE;
        m->tops[low] = i;
        rows += low == rows;
    }
    for (uint32_t i = rows > 0 ? m->tops[rows - 1] : ST_NO_OLD_LINE; i != ST_NO_OLD_LINE;
         i = m->before[i])
        m->match[m->other[i]] = i;
    return rows > 0;
}

static void close_gap(struct matching *m, struct gap g, unsigned depth)
{
    for (; g.a < g.a_end && g.b < g.b_end && st_str_equal(m->a[g.a], m->b[g.b]); g.a++)
        m->match[g.b++] = g.a;
    for (; g.a < g.a_end && g.b < g.b_end && st_str_equal(m->a[g.a_end - 1], m->b[g.b_end - 1]);)
        m->match[--g.b_end] = --g.a_end;
    if (g.a == g.a_end || g.b == g.b_end || depth == DEPTH_MAX || !match_unique(m, &g))
        return;
    struct gap part = g;
    for (uint32_t j = g.b; j <= g.b_end; j++) {
        if (j < g.b_end && m->match[j] == ST_NO_OLD_LINE)
            continue;
        part.b_end = j;
        part.a_end = j < g.b_end ? m->match[j] : g.a_end;
        close_gap(m, part, depth + 1);
        part.a = part.a_end + 1;
        part.b = j + 1;
    }
}

uint32_t *st_old_match(struct st_work *w, const struct st_old_version *a,
                       const struct st_old_version *b)
{
    struct matching m = {.a = a->texts, .b = b->texts};
    m.match = st_work_array(w, b->count, sizeof *m.match);
    m.other = st_work_array(w, a->count, sizeof *m.other);
    m.before = st_work_array(w, a->count, sizeof *m.before);
    m.tops = st_work_array(w, a->count, sizeof *m.tops);
    if (!st_old_table_begin(&m.lines, a->count + b->count, w))
        return NULL;
    for (size_t j = 0; j < b->count; j++)
        m.match[j] = ST_NO_OLD_LINE;
    close_gap(&m, (struct gap){0, (uint32_t)a->count, 0, (uint32_t)b->count}, 0);
    return m.match;
}
