/*
 * document_old_match.c - the comparison of old versions, see document_old_internal.h. It is frozen:
 * tests/test_document_old.c has examples.
 */
#include "core/document_old_internal.h"

/* How deep the comparison recurses between common lines. This can never change. */
#define DEPTH_MAX 32

/* --- lines by their texts --------------------------------------------------------------------- */

bool st_old_table_begin(struct st_old_table *t, size_t count, const struct st_alloc *alloc)
{
    size_t slots = 1;
    while (slots < 2 * count)
        slots *= 2;
    st_buf_init(&t->room, alloc);
    if (!st_buf_reserve(&t->room, slots * sizeof *t->slots + count * sizeof *t->next))
        return false;
    t->slots = (void *)t->room.p;
    t->next = (void *)(t->room.p + slots * sizeof *t->slots);
    return true;
}

/* Only finds slots. The result of the comparison does not depend on this hash. */
static uint64_t hash(struct st_str text)
{
    uint64_t h = text.n, part;
    for (; text.n > 0; text.p += sizeof part, text.n -= sizeof part) {
        part = 0;
        memcpy(&part, text.p, text.n < sizeof part ? text.n : sizeof part);
        h = (h ^ part) * UINT64_C(0x9e3779b97f4a7c15);
        h ^= h >> 32;
        if (text.n <= sizeof part)
            break;
    }
    return h;
}

static struct st_str line_of(const struct st_old_table *t, uint32_t i)
{
    return i < t->a_count ? t->a[i] : t->b[i - t->a_count];
}

struct st_old_texts *st_old_table_find(const struct st_old_table *t, struct st_str text)
{
    uint64_t at = hash(text);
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

enum st_code st_old_match(const struct st_str *a, size_t a_count, const struct st_str *b,
                          size_t b_count, uint32_t *match, const struct st_alloc *alloc)
{
    struct matching m = {.a = a, .b = b, .match = match};
    struct st_buf room;
    for (size_t j = 0; j < b_count; j++)
        match[j] = ST_NO_OLD_LINE;
    st_buf_init(&room, alloc);
    bool good = st_old_table_begin(&m.lines, a_count + b_count, alloc) &&
                st_buf_reserve(&room, 3 * a_count * sizeof *match + 1);
    if (good) {
        m.other = (void *)room.p;
        m.before = m.other + a_count;
        m.tops = m.before + a_count;
        close_gap(&m, (struct gap){0, (uint32_t)a_count, 0, (uint32_t)b_count}, 0);
    }
    st_buf_release(&m.lines.room);
    st_buf_release(&room);
    return good ? ST_OK : ST_NO_MEMORY;
}
