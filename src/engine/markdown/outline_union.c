/* outline_union.c - see outline_union.h. A piece's *twin* is the same piece in the first text. */
#include "engine/markdown/outline_union.h"

#include "base/util/hash_map.h"

#include <stdlib.h>

/* What becomes of a piece of the second text. */
struct placement {
    const struct st_outline_piece *piece, *twin;
    bool is_added;
    size_t anchor; /* the number of the first text's piece that it goes below, from 1; 0: none */
    size_t gap;    /* how many pieces of the first text precede it */
};

struct uniting {
    struct st_outline first, second;
    struct placement *list; /* one for each piece of the second text */
    struct st_map gaps;     /* by anchor and rank, plus one */
};

static struct placement *placement_of(const struct uniting *u, const struct st_outline_piece *p)
{
    return p != NULL ? &u->list[p - u->second.list] : NULL;
}

/* Of a piece of the first text, from 1; 0 for NULL. */
static size_t number_of(const struct uniting *u, const struct st_outline_piece *p)
{
    return p != NULL ? (size_t)(p - u->first.list) + 1 : 0;
}

/* A line that the other text has moved is the same line. But a heading in another section is another heading. */
static bool find_twins(struct uniting *u)
{
    const size_t anywhere = SIZE_MAX;
    struct st_map numbers = {0}; /* by the number of the context, and the text */
    for (size_t i = u->first.count; i-- > 0;) {
        const struct st_outline_piece *p = &u->first.list[i];
        *st_map_at(&numbers, number_of(u, st_outline_context(p)), st_line_trim(p->text)) = i + 1;
        *st_map_at(&numbers, anywhere, st_line_trim(p->text)) = i + 1;
    }

    for (size_t i = 0; i < u->second.count; i++) {
        const struct st_outline_piece *p = &u->second.list[i];
        const struct placement *context = placement_of(u, st_outline_context(p));
        const struct st_outline_piece *shared_context = context != NULL ? context->twin : NULL;
        size_t number = 0;
        if (context == NULL || shared_context != NULL)
            number = st_map_get(&numbers, number_of(u, shared_context), st_line_trim(p->text));
        if (number == 0 && p->rank >= ST_OUTLINE_PARAGRAPH)
            number = st_map_get(&numbers, anywhere, st_line_trim(p->text));
        u->list[i] = (struct placement){p, .twin = number > 0 ? &u->first.list[number - 1] : NULL};
    }
    return st_map_release(&numbers);
}

static void choose_additions(struct uniting *u, const struct st_outline_union *texts)
{
    for (size_t i = u->second.count; i-- > 0;) {
        struct placement *one = &u->list[i];
        one->is_added =
            one->twin == NULL && (one->is_added || texts->is_wanted(texts->arg, one->piece->text));
        if (one->is_added && one->piece->heading != NULL)
            placement_of(u, one->piece->heading)->is_added = true;
    }
}

/* The last place where the piece would have the anchor as its head. */
static size_t find_gap(const struct st_outline *first, size_t anchor,
                       const struct st_outline_piece *piece)
{
    const struct st_outline_piece *head = anchor > 0 ? &first->list[anchor - 1] : NULL;
    size_t gap = anchor;
    for (size_t i = anchor; i < first->count && (head == NULL || first->list[i].rank > head->rank);
         i++)
        if (st_outline_head_after(&first->list[i], piece) == head)
            gap = i + 1;
    return gap;
}

static void place(struct uniting *u, struct placement *one)
{
    const struct placement *head = placement_of(u, one->piece->head);
    if (head != NULL && head->twin == NULL) {
        one->anchor = head->anchor;
        one->gap = head->gap;
        return;
    }

    bool has_title = u->first.count > 0 && u->first.list[0].rank == ST_OUTLINE_TITLE;
    if (head != NULL)
        one->anchor = number_of(u, head->twin);
    else if (has_title && one->piece->rank != ST_OUTLINE_TITLE)
        one->anchor = 1;

    struct st_str rank = {(const char *)&one->piece->rank, sizeof one->piece->rank};
    size_t *known = st_map_at(&u->gaps, one->anchor, rank);
    if (*known == 0)
        *known = find_gap(&u->first, one->anchor, one->piece) + 1;
    one->gap = *known - 1;
}

/* Several sections may end at one gap. The innermost has the latest anchor, and must be completed first. */
static int compare_placements(const void *left, const void *right)
{
    const struct placement *a = left, *b = right;
    if (a->gap != b->gap)
        return a->gap < b->gap ? -1 : 1;
    if (a->anchor != b->anchor)
        return a->anchor > b->anchor ? -1 : 1;
    return (a->piece > b->piece) - (a->piece < b->piece);
}

static void add_piece(const struct st_outline_piece *p, struct st_buf *out)
{
    bool follows_empty_line = p->source.p != p->text.p;
    if (follows_empty_line && p->rank <= ST_OUTLINE_PARAGRAPH)
        st_buf_add_char(out, '\n');
    st_buf_add_line(out, p->text);
}

static void write_union(struct uniting *u, struct st_buf *out)
{
    qsort(u->list, u->second.count, sizeof *u->list, compare_placements);
    const struct placement *next = u->list, *end = u->list + u->second.count;
    for (size_t gap = 0; gap <= u->first.count; gap++) {
        for (; next < end && next->gap == gap; next++)
            if (next->is_added)
                add_piece(next->piece, out);
        st_buf_add_str(out, gap < u->first.count ? u->first.list[gap].source : u->first.end);
    }
}

void st_outline_unite(const struct st_outline_union *texts, struct st_buf *out)
{
    struct uniting u = {.first = st_outline_of(texts->first, texts->is_prose),
                        .second = st_outline_of(texts->second, texts->is_prose)};
    u.list = calloc(u.second.count + 1, sizeof *u.list);
    bool is_read =
        u.first.list != NULL && u.second.list != NULL && u.list != NULL && find_twins(&u);
    if (is_read) {
        choose_additions(&u, texts);
        for (size_t i = 0; i < u.second.count; i++)
            place(&u, &u.list[i]);
        write_union(&u, out);
    }

    out->failed |= !st_map_release(&u.gaps) || !is_read;
    free(u.list);
    st_outline_release(&u.first);
    st_outline_release(&u.second);
}
