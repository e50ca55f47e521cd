/*
 * view_removals.c - decides which missing lines a person has removed. An item stays
 *
 *   - if a line that Strata does not understand stands in its place, such as "(rest unchanged)";
 *   - if its id or all its words stand in such a line, in a new task, or outside the block.
 */
#include "engine/markdown/view_reading.h"

#include <ctype.h>
#include <stdlib.h>

/* A search that fails reads all other text. After this many, a person has to decide anyway. */
#define FAILED_SEARCHES_MAX 100

/* Appends the letters and digits in lower case, with a space before and behind each word. */
static void add_words(struct st_buf *out, struct st_str text)
{
    st_buf_add_char(out, ' ');
    for (size_t i = 0; i <= text.n && !out->failed; i++) {
        unsigned char c = i < text.n ? (unsigned char)text.p[i] : ' ';
        if (isalnum(c) || c >= 0x80)
            st_buf_add_char(out, (char)tolower(c));
        else if (out->p[out->n - 1] != ' ')
            st_buf_add_char(out, ' ');
    }
}

static struct st_str words_of(struct st_md *md, struct st_str text)
{
    struct st_buf out = st_buf_new();
    add_words(&out, text);
    return st_md_keep(md, &out);
}

/* A piece of the file that is no item of the view. */
struct other_text {
    struct st_str words;
    uint32_t number;
};

struct mentions {
    struct st_md *md;
    struct other_text *list;
    size_t count, cap;
    size_t last; /* where the last item was found; the next one usually follows */
};

static void add_other(struct mentions *s, uint32_t number, struct st_str text)
{
    if (!st_grow(&s->list, &s->cap, s->count + 1, sizeof *s->list))
        s->md->failed = true;
    else if (text.n > 0)
        s->list[s->count++] = (struct other_text){words_of(s->md, text), number};
}

static void collect_others(struct mentions *s, const struct st_view_items *items,
                           struct st_str outside)
{
    struct st_str line;
    for (size_t i = 0; i < items->count; i++) {
        const struct st_view_item *item = &items->list[i];
        if (item->why != NULL || (item->task != NULL && item->partner == NULL))
            add_other(s, item->number, item->source);
        add_other(s, item->number, item->notes);
    }
    for (uint32_t number = 1; st_line_next(&outside, &line); number++)
        if (st_block_mark(line, NULL, NULL) == ST_MARK_NONE)
            add_other(s, number, line);
}

static bool has_all(struct st_str text, struct st_str words)
{
    for (struct st_str rest = st_text_from(words, words.n > 0); rest.n > 0;) {
        struct st_str word = st_take_until(&rest, ' ');
        if (memmem(text.p, text.n, word.p - 1, word.n + 2) == NULL)
            return false;
    }
    return words.n > 1;
}

/* The number of a line that has the id or all the words; 0: there is none. */
static uint32_t find_mention(struct mentions *s, struct st_str id, struct st_str words)
{
    for (size_t i = 0; i < s->count; i++, s->last++) {
        const struct other_text *t = &s->list[s->last % s->count];
        if (memmem(t->words.p, t->words.n, id.p, id.n) != NULL || has_all(t->words, words))
            return t->number;
    }
    return 0;
}

static bool is_missing(const struct st_view_item *shown)
{
    return shown->id.n > 0 && shown->partner == NULL && shown->stays_for == 0;
}

/* Keeps the missing items between the neighbours of each line that is not understood. */
static void keep_replaced(struct st_view_reader *r)
{
    size_t next = 0;
    for (size_t i = 0; i < r->items.count; i++) {
        const struct st_view_item *item = &r->items.list[i];
        if (item->partner != NULL)
            next = (size_t)(item->partner - r->shown.list) + 1;
        bool unread = item->why != NULL || (item->partner != NULL && item->notes.n > 0);
        for (; unread && next < r->shown.count && r->shown.list[next].partner == NULL; next++)
            r->shown.list[next].stays_for = item->number;
    }
}

size_t st_view_removals_check(struct st_view_reader *r, const struct st_view_syntax *syntax,
                              struct st_str outside)
{
    struct mentions s = {.md = r->md};
    size_t lost = 0;
    bool collected = false;
    keep_replaced(r);
    for (size_t i = 0; i < r->shown.count; i++) {
        struct st_view_item *shown = &r->shown.list[i];
        struct st_str words = is_missing(shown) ? syntax->essence(r, shown) : ST_STR("");
        if (words.n == 0)
            continue;
        if (!collected)
            collect_others(&s, &r->items, outside);
        collected = true;
        struct st_str id = st_md_join(r->md, st_str_of(syntax->id_word), " ", shown->id);
        if (lost < FAILED_SEARCHES_MAX)
            shown->stays_for = find_mention(&s, words_of(r->md, id), words_of(r->md, words));
        lost += shown->stays_for == 0;
    }
    free(s.list);
    return lost;
}
