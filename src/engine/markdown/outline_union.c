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

/* The twins that have the same context. */
static bool find_twins(struct uniting *u)
{
    struct st_map numbers = {0}; /* by the number of the context, and the text */
    for (size_t i = u->first.count; i-- > 0;) {
        const struct st_outline_piece *p = &u->first.list[i];
        *st_map_at(&numbers, number_of(u, st_outline_context(p)), st_line_trim(p->text)) = i + 1;
    }

    for (size_t i = 0; i < u->second.count; i++) {
        const struct st_outline_piece *p = &u->second.list[i];
        const struct placement *context = placement_of(u, st_outline_context(p));
        const struct st_outline_piece *shared_context = context != NULL ? context->twin : NULL;
        size_t number = 0;
        if (context == NULL || shared_context != NULL)
            number = st_map_get(&numbers, number_of(u, shared_context), st_line_trim(p->text));
        u->list[i] = (struct placement){p, .twin = number > 0 ? &u->first.list[number - 1] : NULL};
    }
    return st_map_release(&numbers);
}

static bool can_move(const struct st_outline_piece *p)
{
    return p->rank >= ST_OUTLINE_PARAGRAPH && p->head == p->heading;
}

/* If each text has a line only in another section, one of them has moved it. Any other equal line is a repetition. */
static bool find_equal_lines(struct uniting *u)
{
    enum { IS_TWIN, UNPAIRED, ANY };
    struct st_map known = {0};
    for (size_t i = 0; i < u->second.count; i++)
        if (u->list[i].twin != NULL)
            *st_map_at(&known, IS_TWIN, st_line_trim(u->list[i].twin->text)) = true;

    for (size_t i = u->first.count; i-- > 0;) {
        struct st_str text = st_line_trim(u->first.list[i].text);
        *st_map_at(&known, ANY, text) = true;
        if (can_move(&u->first.list[i]) && st_map_get(&known, IS_TWIN, text) == 0)
            *st_map_at(&known, UNPAIRED, text) = i + 1;
    }

    for (struct placement *one = u->list; one < u->list + u->second.count; one++) {
        struct st_str text = st_line_trim(one->piece->text);
        size_t moved = can_move(one->piece) ? st_map_get(&known, UNPAIRED, text) : 0;
        if (one->twin == NULL && moved > 0)
            one->twin = &u->first.list[moved - 1];
        one->is_added = one->twin == NULL && st_map_get(&known, ANY, text) != 0;
    }
    return st_map_release(&known);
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

static bool continues_paragraph(const struct st_outline_piece *previous,
                                const struct st_outline_piece *p)
{
    bool follows_empty_line = p->source.p != p->text.p;
    return previous->rank == ST_OUTLINE_PARAGRAPH && p->rank == previous->rank &&
           !follows_empty_line;
}

/* A new line of a paragraph or a table goes to the end of that. */
static void continue_paragraph(struct uniting *u, struct placement *one,
                               const struct placement *previous)
{
    one->anchor = previous->anchor;
    one->gap = previous->gap;
    size_t end = number_of(u, previous->twin);
    if (one->twin != NULL || end == 0)
        return;

    while (end < u->first.count &&
           continues_paragraph(&u->first.list[end - 1], &u->first.list[end]))
        end++;
    one->anchor = end;
    one->gap = end;
}

static void place(struct uniting *u, struct placement *one)
{
    if (one > u->list && continues_paragraph(one[-1].piece, one->piece)) {
        continue_paragraph(u, one, one - 1);
        return;
    }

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
    bool is_read = u.first.list != NULL && u.second.list != NULL && u.list != NULL &&
                   find_twins(&u) && find_equal_lines(&u);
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
