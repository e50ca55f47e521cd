/* text_words.c - splits texts into words and tokens, with the tokenizers of FTS5. */
#include "engine/store/index/text_words.h"

#include "engine/store/index/index_internal.h"

#include <stdlib.h>
#include <string.h>
#include <utf8proc.h>

/* --- characters ------------------------------------------------------------------------------- */

#define IDEOGRAPHIC_SPACE 0x3000
#define NO_BREAK_SPACE    0xa0
/* In UTF-8, no character from U+3000 on begins with a lower byte. */
#define FIRST_BYTE_MIN 0xe3

static bool is_between(int32_t c, int32_t first, int32_t last)
{
    return c >= first && c <= last;
}

static enum st_script script_of(int32_t c)
{
    if (is_between(c, 0x3041, 0x3096))
        return ST_SCRIPT_HIRAGANA;
    if (is_between(c, 0x30a1, 0x30ff) || is_between(c, 0x31f0, 0x31ff))
        return ST_SCRIPT_KATAKANA;

    bool han = is_between(c, 0x3005, 0x3007) || is_between(c, 0x3400, 0x4dbf) ||
               is_between(c, 0x4e00, 0x9fff) || is_between(c, 0xf900, 0xfaff) ||
               is_between(c, 0x20000, 0x3ffff);
    return han ? ST_SCRIPT_HAN : ST_SCRIPT_SPACED;
}

/* Takes one character off a text that is not empty. A stray byte is the character -1. */
static int32_t take_character(struct st_str *text)
{
    int32_t c;
    utf8proc_ssize_t size =
        utf8proc_iterate((const uint8_t *)text->p, (utf8proc_ssize_t)text->n, &c);
    st_take_front(text, size > 0 ? (size_t)size : 1);
    return size > 0 ? c : -1;
}

enum st_script st_token_script(struct st_str token)
{
    return token.n > 0 ? script_of(take_character(&token)) : ST_SCRIPT_SPACED;
}

/* --- words ------------------------------------------------------------------------------------ */

static bool is_space(int32_t c)
{
    return c == ' ' || is_between(c, '\t', '\r') || c == NO_BREAK_SPACE || c == IDEOGRAPHIC_SPACE;
}

bool st_words_next(struct st_str *rest, struct st_str *word)
{
    *word = (struct st_str){rest->p, 0};
    while (rest->n > 0) {
        if (!is_space(take_character(rest)))
            word->n = (size_t)(rest->p - word->p);
        else if (word->n == 0)
            word->p = rest->p;
        else
            break;
    }
    return word->n > 0;
}

bool st_words_need_split(struct st_str text)
{
    for (size_t i = 0; i < text.n; i++) {
        if ((unsigned char)text.p[i] < FIRST_BYTE_MIN)
            continue;

        struct st_str rest = {text.p + i, text.n - i};
        int32_t c = take_character(&rest);
        bool other_width = is_between(c, 0xff10, 0xff9f);
        if (other_width || script_of(c) != ST_SCRIPT_SPACED)
            return true;
    }
    return false;
}

static void add_spaced(struct st_buf *out, struct st_str text)
{
    while (text.n > 0) {
        const char *start = text.p;
        bool is_token = script_of(take_character(&text)) != ST_SCRIPT_SPACED;
        if (is_token)
            st_buf_add_char(out, ' ');
        st_buf_add(out, start, (size_t)(text.p - start));
        if (is_token)
            st_buf_add_char(out, ' ');
    }
}

void st_words_split(struct st_buf *out, struct st_str text)
{
    if (!st_words_need_split(text)) {
        st_buf_add_str(out, text);
        return;
    }

    uint8_t *usual = NULL;
    utf8proc_ssize_t size = utf8proc_map((const uint8_t *)text.p, (utf8proc_ssize_t)text.n, &usual,
                                         UTF8PROC_STABLE | UTF8PROC_COMPOSE | UTF8PROC_COMPAT);
    out->failed |= size == UTF8PROC_ERROR_NOMEM;
    add_spaced(out, size >= 0 ? (struct st_str){(const char *)usual, (size_t)size} : text);
    free(usual);
}

/* --- tokens ----------------------------------------------------------------------------------- */

struct fts_tokenizer {
    fts5_tokenizer methods;
    Fts5Tokenizer *state;
};

struct st_tokenizer {
    struct fts_tokenizer plain, stemming;
    struct st_buf split;
};

static bool create(fts5_api *api, const char *name, struct fts_tokenizer *out)
{
    void *context = NULL;
    return api->xFindTokenizer(api, name, &context, &out->methods) == SQLITE_OK &&
           out->methods.xCreate(context, NULL, 0, &out->state) == SQLITE_OK;
}

enum st_code st_tokenizer_open(struct st_index *x, struct st_tokenizer **out)
{
    struct st_tokenizer *t = calloc(1, sizeof *t);
    *out = t;
    if (t == NULL)
        return st_index_no_memory(x);
    st_buf_init(&t->split, x->alloc);

    fts5_api *api = NULL;
    sqlite3_stmt *s = NULL;
    if (sqlite3_prepare_v2(x->sql.db, "SELECT fts5(?1)", -1, &s, NULL) != SQLITE_OK)
        return st_sql_fail(x, "search");
    sqlite3_bind_pointer(s, 1, &api, "fts5_api_ptr", NULL);
    sqlite3_step(s);
    sqlite3_finalize(s);

    if (api == NULL || !create(api, "unicode61", &t->plain) || !create(api, "porter", &t->stemming))
        return st_fail(&x->fault, ST_IO, "cannot search the index: no tokenizer in SQLite");
    return ST_OK;
}

void st_tokenizer_close(struct st_tokenizer *t)
{
    if (t == NULL)
        return;

    if (t->plain.state != NULL)
        t->plain.methods.xDelete(t->plain.state);
    if (t->stemming.state != NULL)
        t->stemming.methods.xDelete(t->stemming.state);
    st_buf_release(&t->split);
    free(t);
}

static int add_token(void *context, int flags, const char *token, int n, int start, int end)
{
    (void)flags, (void)start, (void)end;
    struct st_buf *tokens = context;
    if (tokens->n == 0)
        st_buf_add_char(tokens, ' ');
    st_buf_add(tokens, token, (size_t)n);
    st_buf_add_char(tokens, ' ');
    return SQLITE_OK;
}

static bool run(const struct fts_tokenizer *t, struct st_str text, struct st_buf *tokens)
{
    st_buf_reset(tokens);
    if (text.n == 0)
        return true;

    int result =
        t->methods.xTokenize(t->state, tokens, FTS5_TOKENIZE_QUERY, text.p, (int)text.n, add_token);
    return result == SQLITE_OK && !tokens->failed;
}

bool st_tokenize(struct st_tokenizer *t, struct st_str text, struct st_buf *tokens)
{
    st_buf_reset(&t->split);
    st_words_split(&t->split, text);
    return !t->split.failed && run(&t->plain, st_buf_str(&t->split), tokens);
}

/* Porter's stem of "deploys" is "deploi", which no word begins with. So we keep only what the stem
 * shares with the token. */
bool st_token_stem(struct st_tokenizer *t, struct st_str token, struct st_buf *stem)
{
    if (!run(&t->stemming, token, stem))
        return false;

    size_t shared = 0;
    while (shared < token.n && shared + 1 < stem->n && token.p[shared] == stem->p[shared + 1])
        shared++;
    st_buf_reset(stem);
    st_buf_add(stem, token.p, shared);
    return !stem->failed;
}
