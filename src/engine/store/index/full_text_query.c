/*
 * full_text_query.c - turns the words of a search into an FTS5 query.
 *
 * FTS5 gathers all matches of a prefix ("bui"*) before it returns the first. So we replace a prefix
 * by up to ST_SEARCH_TERMS_MAX terms of the text index that begin with it: ("build" OR "builds").
 * FTS5 reads each term only as far as the caller asks.
 */
#include "engine/store/index/full_text.h"

#include "engine/store/index/index_internal.h"

#include <string.h>

struct text_query {
    struct st_index *x;
    struct st_buf *out;
    sqlite3_stmt *next; /* the first term from ?1 on */
    struct st_tokenizer *tokenizer;
    struct st_buf tokens;       /* of the word */
    struct st_str before, last; /* its leading tokens, each with a space; its last */
    bool more;
};

/* To FTS5 a quote separates tokens, as a space does. */
static void add_quoted(struct st_buf *out, struct st_str word)
{
    st_buf_add_char(out, '"');
    size_t start = out->n;
    st_words_split(out, word);
    for (size_t i = start; i < out->n; i++)
        if (out->p[i] == '"')
            out->p[i] = ' ';
    st_buf_add_char(out, '"');
}

enum st_code st_search_whole(struct st_index *x, const char *words, bool prefix, struct st_buf *out)
{
    struct st_str rest = st_str_of(words), word;
    for (size_t n = 0; n < ST_SEARCH_WORDS_MAX && st_words_next(&rest, &word); n++) {
        if (n > 0)
            st_buf_add_char(out, ' ');
        add_quoted(out, word);
        if (prefix)
            st_buf_add_char(out, '*');
    }
    if (out->failed)
        return st_fail(&x->fault, ST_NO_MEMORY, "out of memory");
    return out->n > 0 ? ST_OK : st_fail(&x->fault, ST_USAGE, "no words to search for");
}

/* --- the terms that begin with it ------------------------------------------------------------- */

/* If a term has at most this many occurrences, stepping over them is cheaper than a new lookup. */
#define PLACES_MAX 16

static void look_from(struct text_query *q, struct st_str from)
{
    sqlite3_reset(q->next);
    sqlite3_bind_text(q->next, 1, from.p, (int)from.n, SQLITE_TRANSIENT);
}

/* The next term that is not before `from`, in *term, lent; empty: there is none. */
static enum st_code next_term(struct text_query *q, struct st_str from, struct st_str *term)
{
    int r;
    size_t places = 0;
    do {
        if (places++ == PLACES_MAX)
            look_from(q, from);
        r = sqlite3_step(q->next);
        *term = ST_STR("");
        if (r == SQLITE_ROW)
            *term = (struct st_str){(const char *)sqlite3_column_text(q->next, 0),
                                    (size_t)sqlite3_column_bytes(q->next, 0)};
    } while (r == SQLITE_ROW && st_str_compare(*term, from) < 0);
    return r == SQLITE_ROW || r == SQLITE_DONE ? ST_OK : st_sql_fail(q->x, "search");
}

static void add_phrase(struct text_query *q, struct st_str term)
{
    st_buf_add_char(q->out, '"');
    st_buf_add_str(q->out, q->before);
    st_buf_add_str(q->out, term);
    st_buf_add_char(q->out, '"');
}

/* Tokens have neither quotes nor control characters. */
static enum st_code add_alternatives(struct text_query *q)
{
    struct st_str begin = q->last, term;
    struct st_buf from;
    st_buf_init(&from, q->x->alloc);
    st_buf_add_str(&from, begin);
    enum st_code code = ST_OK;
    size_t count = 0;
    look_from(q, begin);
    while (code == ST_OK && (code = next_term(q, st_buf_str(&from), &term)) == ST_OK) {
        if (term.n < begin.n || memcmp(term.p, begin.p, begin.n) != 0)
            break;
        if (count == ST_SEARCH_TERMS_MAX) {
            q->more = true;
            break;
        }
        st_buf_add_text(q->out, count++ > 0 ? " OR " : "(");
        add_phrase(q, term);
        st_buf_reset(&from);
        st_buf_add_str(&from, term);
        st_buf_add_char(&from, '\1');
        if (from.failed)
            code = st_fail(&q->x->fault, ST_NO_MEMORY, "out of memory");
    }
    st_buf_release(&from);
    if (count > 0)
        st_buf_add_char(q->out, ')');
    else
        add_phrase(q, begin); /* which matches nothing */
    return code;
}

static enum st_code add_word(struct text_query *q, struct st_str word)
{
    if (!st_tokenize(q->tokenizer, word, &q->tokens))
        return st_fail(&q->x->fault, ST_NO_MEMORY, "out of memory");
    if (q->tokens.n == 0)
        return ST_OK; /* only punctuation: ignore the word */

    size_t end = q->tokens.n - 1, start = end;
    while (q->tokens.p[start - 1] != ' ')
        start--;
    q->before = (struct st_str){q->tokens.p, start};
    q->last = (struct st_str){q->tokens.p + start, end - start};

    if (q->out->n > 0)
        st_buf_add_text(q->out, " AND ");
    if (!st_words_need_split(q->last))
        return add_alternatives(q);

    /* A character of Chinese or Japanese is a whole token, and the beginning of no other. */
    add_phrase(q, q->last);
    return ST_OK;
}

enum st_code st_search_begun(struct st_index *x, const char *words, struct st_buf *out, bool *more)
{
    static const char terms[] =
        "CREATE VIRTUAL TABLE IF NOT EXISTS temp.fts_terms USING fts5vocab(main, fts, instance)";
    struct text_query q = {.x = x, .out = out};
    *more = false;
    st_buf_init(&q.tokens, x->alloc);
    enum st_code code = st_sql_run(x, terms, "search");
    if (code == ST_OK && sqlite3_prepare_v2(x->sql.db, "SELECT term FROM fts_terms WHERE term>=?1",
                                            -1, &q.next, NULL) != SQLITE_OK)
        code = st_sql_fail(x, "search");
    if (code == ST_OK)
        code = st_tokenizer_open(x, &q.tokenizer);
    struct st_str rest = st_str_of(words), word;
    for (size_t n = 0; code == ST_OK && n < ST_SEARCH_WORDS_MAX && st_words_next(&rest, &word); n++)
        code = add_word(&q, word);
    if (out->n == 0)
        add_quoted(out, ST_STR(""));
    if (code == ST_OK && out->failed)
        code = st_fail(&x->fault, ST_NO_MEMORY, "out of memory");
    *more = q.more;
    st_tokenizer_close(q.tokenizer);
    sqlite3_finalize(q.next);
    st_buf_release(&q.tokens);
    return code;
}
