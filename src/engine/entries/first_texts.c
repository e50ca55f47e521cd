/*
 * first_texts.c - makes up a base for two texts that were created independently. See merging.h.
 *
 * Two daily notes begin alike, and go on with entries of one form. Their equal lines are chance, so
 * only the common start is their base. Two copies of one document have long equal parts, which must
 * not appear twice. Two notes with the same sections have a template as their base.
 */
#include "engine/entries/merging.h"

#include <ctype.h>

/* Front matter is merged by its keys, and needs no base. */
static const struct st_node *first_line(const struct st_entries *tree)
{
    const struct st_node *node = tree->root->first;
    return node != NULL && node->kind == ST_NODE_MEMBER ? node->next : node;
}

/* --- the common start ------------------------------------------------------------------------- */

/* One node of each side, at the same place. NULL: the end of its text. */
struct pair {
    const struct st_node *a, *b;
};

static struct pair find_parting(const struct st_merging *m)
{
    struct pair p = {first_line(&m->trees[ST_A]), first_line(&m->trees[ST_B])};
    while (p.a != NULL && p.b != NULL && st_str_equal(st_node_line(p.a), st_node_line(p.b)))
        p = (struct pair){st_node_next_line(p.a), st_node_next_line(p.b)};
    return p;
}

/* If the texts part within a paragraph, its first lines belong to both versions. So does the heading of
 * a section, unless it has a list with which both texts end. */
static const struct st_node *start_of_entry(struct pair p)
{
    const struct st_node *start = p.a;
    if (p.b->continues)
        while (start->continues)
            start = start->previous;

    while (p.a->depth > p.b->depth)
        p.a = p.a->parent;
    while (p.b->depth > p.a->depth)
        p.b = p.b->parent;
    for (p = (struct pair){p.a->parent, p.b->parent}; p.a->parent != NULL;
         p = (struct pair){p.a->parent, p.b->parent}) {
        bool is_last = st_node_behind(p.a) == NULL && st_node_behind(p.b) == NULL;
        bool is_shared_list = is_last && p.a->first->is_listed && p.b->first->is_listed;
        if (!is_shared_list && p.a->rank > ST_RANK_TITLE)
            start = p.a;
    }
    return start;
}

static struct st_str common_start(const struct st_merging *m, struct pair parting)
{
    const struct st_node *end = parting.a;
    if (parting.a != NULL && parting.b != NULL) {
        const struct st_node *start = start_of_entry(parting);
        if (parting.a->index - start->index <= ST_CHANCE_COUNT_MAX)
            end = start;
    }

    const struct st_node *first = first_line(&m->trees[ST_A]), *last = NULL;
    for (const struct st_node *node = first; node != end; node = st_node_next_line(node))
        last = node;
    return last != NULL ? st_text_through(first->head, st_node_line(last)) : ST_STR("");
}

/* --- all equal lines -------------------------------------------------------------------------- */

static size_t count_lines(const struct st_node *node)
{
    size_t count = 0;
    for (; node != NULL; node = st_node_next_line(node))
        count++;
    return count;
}

/* Appends the lines of side A that side B has under the same parents. Returns how many of them are
 * behind the common start. */
static size_t add_equal_lines(const struct st_merging *pair, const struct st_node *parting,
                              struct st_buf *out)
{
    size_t count = 0;
    for (const struct st_node *node = first_line(&pair->trees[ST_BASE]); node != NULL;) {
        const struct st_node *other = st_fate_of(pair, ST_BASE, node)->match[ST_B];
        if (other == NULL || !st_str_equal(st_node_line(node), st_node_line(other))) {
            node = st_node_behind(node);
            continue;
        }
        if (out->n > 0)
            st_buf_add_str(out, node->lead);
        st_buf_add_str(out, st_node_line(node));
        count += node->index >= parting->index;
        node = st_node_next_line(node);
    }
    return count;
}

/* Whether one text ends with these lines, and the other begins with them. Then both can stay whole. */
static bool is_overlap(const struct st_merging *m, struct st_str lines)
{
    for (int side = ST_A; side <= ST_B; side++) {
        struct st_str front = m->trees[side].root->source;
        struct st_str back = m->trees[st_other_side(side)].root->source;
        if (lines.n < front.n && st_str_equal(st_text_from(front, front.n - lines.n), lines) &&
            lines.n < back.n && st_str_equal(st_take_front(&back, lines.n), lines))
            return true;
    }
    return false;
}

/* Two versions of a document also have the same sections. But they go on alike behind a difference, and are
 * long and filled in. */
static bool may_be_versions(const struct st_template *template)
{
    bool is_document = template->line_count > ST_CHANCE_COUNT_MAX && !template->has_blank_section;
    return template->left_out_count > (is_document ? 0 : ST_CHANCE_COUNT_MAX);
}

static struct st_str base_of_pair(struct st_merging *m, struct st_merging *pair,
                                  struct pair parting, bool *are_alike)
{
    ST_AUTO(st_buf_release) struct st_buf equal = st_buf_new();
    size_t equal_count = add_equal_lines(pair, parting.a, &equal);
    m->failed = m->failed || equal.failed;
    size_t a_count = count_lines(parting.a), b_count = count_lines(parting.b);
    size_t shorter_count = a_count < b_count ? a_count : b_count;

    bool is_mostly_equal = 3 * equal_count >= 2 * shorter_count;
    if (m->input->rules >= ST_RULES_THIRD) {
        struct st_template template = st_template_of(pair);
        ST_AUTO(st_buf_release) struct st_buf text = template.text;
        if (template.is_found && !(is_mostly_equal && may_be_versions(&template)))
            return st_merging_keep(m, &text);
    }

    /* If one text has all lines of the other, there is nothing to guess. */
    bool is_certain =
        equal_count >= shorter_count || (is_mostly_equal && is_overlap(m, st_buf_str(&equal)));
    *are_alike = !is_certain && is_mostly_equal;
    if (!is_certain && !(*are_alike && equal_count > ST_CHANCE_COUNT_MAX))
        return common_start(m, parting);

    return st_merging_keep(m, &equal);
}

struct st_str st_make_up_base(struct st_merging *m, bool *are_alike)
{
    struct pair parting = find_parting(m);
    *are_alike = false;
    if (parting.a == NULL || parting.b == NULL)
        return common_start(m, parting);

    struct st_merging pair = {.input = m->input, .format = m->format};
    pair.trees[ST_BASE] = m->trees[ST_A];
    pair.trees[ST_B] = m->trees[ST_B];
    if (st_merging_begin(&pair))
        st_match(&pair, ST_B, m->trees[ST_A].root, m->trees[ST_B].root);

    struct st_str base = pair.failed ? ST_STR("") : base_of_pair(m, &pair, parting, are_alike);
    m->failed = m->failed || pair.failed;
    st_arena_reset(&pair.arena);
    return base;
}

/* "# Monday" and "# Notes of Monday" name one note. */
static bool is_shorter_title(const struct st_node *own, const struct st_node *title)
{
    if (own == NULL || title == NULL || own->rank != ST_RANK_TITLE || title->rank != ST_RANK_TITLE)
        return false;

    struct st_str words = st_text_trim(own->head, "# \t\n");
    const char *found = memmem(title->head.p, title->head.n, words.p, words.n);
    if (found == NULL || words.n == 0 || own->head.n >= title->head.n)
        return false;

    /* "# Run 1" is no part of "# Run 12". */
    const char *end = title->head.p + title->head.n;
    bool begins_word = found == title->head.p || !isalnum((unsigned char)found[-1]);
    return begins_word && (found + words.n == end || !isalnum((unsigned char)found[words.n]));
}

struct st_str st_with_title_of_other(struct st_merging *m, int side)
{
    const struct st_node *own = first_line(&m->trees[side]);
    const struct st_node *title = first_line(&m->trees[st_other_side(side)]);
    struct st_str text = m->trees[side].root->source;
    ST_AUTO(st_buf_release) struct st_buf titled = st_buf_new();
    if (m->input->rules >= ST_RULES_THIRD && is_shorter_title(own, title)) {
        st_buf_add_str(&titled, st_take_front(&text, (size_t)(own->head.p - text.p)));
        st_buf_add_str(&titled, title->head);
        st_buf_add_str(&titled, st_text_from(text, own->head.n));
        return st_merging_keep(m, &titled);
    }

    bool lacks_title = own != NULL && title != NULL && title->rank == ST_RANK_TITLE;
    for (const struct st_node *node = own; node != NULL; node = node->next)
        lacks_title = lacks_title && node->rank != ST_RANK_TITLE;
    if (!lacks_title)
        return ST_STR("");

    st_buf_add_str(&titled, st_take_front(&text, (size_t)(own->lead.p - text.p)));
    st_buf_add_str(&titled, title->head);
    if (own->lead.n == 0 && title->first != NULL && !title->first->is_separated)
        st_buf_add_str(&titled, title->first->lead);
    st_buf_add_str(&titled, text);
    return st_merging_keep(m, &titled);
}
