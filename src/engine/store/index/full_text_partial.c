/*
 * full_text_partial.c - finds and ranks the attributes that have only some words of a question.
 *
 * An attribute scores for each term that it has, and more for a rarer one. FTS5's own ranking reads
 * every match of every term, so its cost would grow with the workspace. We read only the newest
 * ST_SEARCH_RANKED matches of a term. If it has more, it is *common*, and the best candidates are
 * then checked for it one by one.
 */
#include "engine/store/index/full_text.h"

#include "engine/store/index/index_internal.h"

#include <stdlib.h>

/* The candidates that are checked for common terms: several default pages. */
#define CHECKED_MAX 100
/* Rows are counted up to here. In a larger table, rarity is judged as in one of this size. */
#define ROWS_COUNTED_MAX 10000

struct scored_row {
    uint64_t row;
    unsigned score;
};

struct asked_term {
    struct st_buf query;
    unsigned weight;
    uint64_t unread_below; /* of a common term: the oldest row that was read; else 0 */
};

struct ranking {
    struct st_index *x;
    uint64_t row_count;
    struct asked_term terms[ST_TERMS_MAX];
    size_t term_count;
    struct scored_row *list;
    size_t count, cap;
};

static enum st_code count_rows(struct ranking *r)
{
    sqlite3_stmt *s;
    enum st_code code =
        st_sql_query(r->x, &s, "SELECT count(*) FROM (SELECT 1 FROM fts_docsize LIMIT ?)", "i",
                     (uint64_t)ROWS_COUNTED_MAX);
    if (code == ST_OK)
        r->row_count = (uint64_t)sqlite3_column_int64(s, 0);
    sqlite3_reset(s);
    return code;
}

/* The inverse document frequency, log2(1 + rows / matches), in halves. At least 2. */
static unsigned rarity(uint64_t row_count, uint64_t match_count)
{
    uint64_t sixteenths = 16 * (row_count + match_count) / match_count;
    return (unsigned)(63 - __builtin_clzll(sixteenths * sixteenths)) - 8;
}

/* Tokens have no quotes. */
static enum st_code make_query(struct st_index *x, const struct st_search_term *term,
                               struct st_buf *out)
{
    struct st_str tokens = st_buf_str(&term->tokens);
    bool is_prefix = tokens.p[tokens.n - 1] != ' ';
    if (!is_prefix) {
        st_buf_add_char(out, '"');
        st_buf_add_str(out, tokens);
        st_buf_add_char(out, '"');
        return out->failed ? st_index_no_memory(x) : ST_OK;
    }

    bool more;
    st_buf_reset(&x->value);
    st_buf_add_str(&x->value, tokens);
    return x->value.failed ? st_index_no_memory(x) : st_search_begun(x, x->value.p, out, &more);
}

static enum st_code add_candidates(struct ranking *r, struct asked_term *term, unsigned shares)
{
    static const char newest[] = "SELECT rowid FROM fts WHERE fts MATCH ? AND length(value)>0"
                                 " ORDER BY rowid DESC LIMIT ?";
    size_t first = r->count;
    if (!st_grow(&r->list, &r->cap, first + ST_SEARCH_RANKED, sizeof *r->list))
        return st_index_no_memory(r->x);

    sqlite3_stmt *s;
    enum st_code code =
        st_sql_query(r->x, &s, newest, "ti", st_buf_str(&term->query), (uint64_t)ST_SEARCH_RANKED);
    for (; code == ST_OK; code = st_sql_next(r->x, s))
        r->list[r->count++].row = (uint64_t)sqlite3_column_int64(s, 0);
    sqlite3_reset(s);

    size_t match_count = r->count - first;
    if (match_count > 0)
        term->weight = shares * rarity(r->row_count, match_count);
    if (match_count == ST_SEARCH_RANKED)
        term->unread_below = r->list[r->count - 1].row;
    for (size_t i = first; i < r->count; i++)
        r->list[i].score = term->weight;
    return code == ST_NOT_FOUND ? ST_OK : code;
}

static int newest_first(const void *a, const void *b)
{
    const struct scored_row *x = a, *y = b;
    return (x->row < y->row) - (x->row > y->row);
}

static int best_first(const void *a, const void *b)
{
    const struct scored_row *x = a, *y = b;
    if (x->score == y->score)
        return newest_first(a, b);
    return x->score > y->score ? -1 : 1;
}

/* A row is listed once for each of its terms. Leaves it once, with the sum. */
static void add_up_scores(struct ranking *r)
{
    qsort(r->list, r->count, sizeof *r->list, newest_first);
    size_t kept = 0;
    for (size_t i = 0; i < r->count; i++) {
        if (kept > 0 && r->list[kept - 1].row == r->list[i].row)
            r->list[kept - 1].score += r->list[i].score;
        else
            r->list[kept++] = r->list[i];
    }
    r->count = kept;
}

static enum st_code check_common_terms(struct ranking *r, struct scored_row *c)
{
    for (size_t i = 0; i < r->term_count; i++) {
        const struct asked_term *term = &r->terms[i];
        if (c->row >= term->unread_below)
            continue;

        sqlite3_stmt *s;
        enum st_code code =
            st_sql_query(r->x, &s, "SELECT 1 FROM fts WHERE fts MATCH ? AND rowid=?", "ti",
                         st_buf_str(&term->query), c->row);
        sqlite3_reset(s);
        if (code == ST_OK)
            c->score += term->weight;
        else if (code != ST_NOT_FOUND)
            return code;
    }
    return ST_OK;
}

static enum st_code rank(struct ranking *r, const struct st_terms *terms)
{
    enum st_code code = count_rows(r);
    for (size_t i = 0; code == ST_OK && i < terms->count; i++) {
        struct asked_term *term = &r->terms[r->term_count++];
        st_buf_init(&term->query, r->x->alloc);
        code = make_query(r->x, &terms->list[i], &term->query);
        if (code == ST_OK)
            code = add_candidates(r, term, terms->list[i].shares);
    }
    if (code != ST_OK || r->count == 0)
        return code;

    add_up_scores(r);
    qsort(r->list, r->count, sizeof *r->list, best_first);
    for (size_t i = 0; code == ST_OK && i < r->count && i < CHECKED_MAX; i++)
        code = check_common_terms(r, &r->list[i]);
    qsort(r->list, r->count, sizeof *r->list, best_first);
    return code;
}

static enum st_code add_names(struct st_index *x, uint64_t row, struct st_buf *out)
{
    sqlite3_stmt *s;
    enum st_code code =
        st_sql_query(x, &s, "SELECT entity,attribute FROM fts WHERE rowid=?", "i", row);
    for (int column = 0; code == ST_OK && column < 2; column++) {
        st_buf_add_str(out, st_sql_column(s, column));
        st_buf_add_char(out, '\0');
    }
    sqlite3_reset(s);
    return out->failed ? st_index_no_memory(x) : code;
}

enum st_code st_search_partial(struct st_index *x, const struct st_terms *terms, size_t limit,
                               struct st_buf *out)
{
    struct ranking r = {.x = x};
    enum st_code code = rank(&r, terms);
    for (size_t i = 0; code == ST_OK && i < r.count && (limit == 0 || i < limit); i++)
        code = add_names(x, r.list[i].row, out);

    for (size_t i = 0; i < r.term_count; i++)
        st_buf_release(&r.terms[i].query);
    free(r.list);
    return code;
}
