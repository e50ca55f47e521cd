/* search_terms.c - picks the terms that matter from the words of a search. See text_words.h. */
#include "engine/store/index/text_words.h"

#include "base/util/text_scan.h"
#include "engine/store/index/index_internal.h"

#include <string.h>

/* A shorter stem begins too many other words. Bytes. */
#define STEM_SIZE_MIN 3

/* The frame of an English question. In a small workspace these words are rare, so their rarity
 * alone would rank them high. */
static const char filler_tokens[] =
    " a about am an and any are as at be been but by can could did do does for from had has have he"
    " her his how i if in into is it its me my of on or our s she should so t than that the their"
    " them there these they this those to us was we were what when where which who whom whose why"
    " will with would you your ";

struct picking {
    struct st_terms *terms;
    const struct st_alloc *alloc;
    bool with_fillers;
    struct st_buf tokens, stem;
    bool failed; /* out of memory */
};

/* `tokens` has no spaces around it. A term that is there already is left out. */
static void add_term(struct picking *p, struct st_str tokens, bool prefix, unsigned shares)
{
    struct st_terms *terms = p->terms;
    if (terms->count == ST_TERMS_MAX)
        return;

    struct st_search_term term = {.shares = shares};
    st_buf_init(&term.tokens, p->alloc);
    st_buf_add_char(&term.tokens, ' ');
    st_buf_add_str(&term.tokens, tokens);
    if (!prefix)
        st_buf_add_char(&term.tokens, ' ');
    p->failed |= term.tokens.failed;

    for (size_t i = 0; i < terms->count; i++) {
        if (st_str_equal(st_buf_str(&terms->list[i].tokens), st_buf_str(&term.tokens))) {
            st_buf_release(&term.tokens);
            return;
        }
    }
    terms->list[terms->count++] = term;
}

static void pick_word(struct picking *p, struct st_str tokens)
{
    if (p->with_fillers || !st_text_lists(ST_STR(filler_tokens), ' ', tokens))
        add_term(p, tokens, true, 2);
}

static void pick_spaced_token(struct picking *p, struct st_str token)
{
    if (!p->with_fillers && st_text_lists(ST_STR(filler_tokens), ' ', token))
        return;

    p->failed |= !st_token_stem(p->terms->tokenizer, token, &p->stem);
    bool has_stem = p->stem.n >= STEM_SIZE_MIN;
    add_term(p, token, false, has_stem ? 1 : 2);
    if (has_stem)
        add_term(p, st_buf_str(&p->stem), true, 1);
}

/* Without a dictionary, the words of Chinese and Japanese are unknown. But most have two characters
 * or more, of one script. Hiragana between them are mostly grammar. */
static void pick_question(struct picking *p, struct st_str tokens)
{
    enum st_script previous = ST_SCRIPT_SPACED;
    while (tokens.n > 0) {
        struct st_str token = st_take_until(&tokens, ' ');
        struct st_str rest = tokens, next = st_take_until(&rest, ' ');
        enum st_script script = st_token_script(token);
        bool counts = script != ST_SCRIPT_HIRAGANA || p->with_fillers;

        if (script == ST_SCRIPT_SPACED)
            pick_spaced_token(p, token);
        else if (counts && st_token_script(next) == script)
            add_term(p, (struct st_str){token.p, token.n + 1 + next.n}, false, 2);
        else if (counts && previous != script)
            add_term(p, token, false, 2);
        previous = script;
    }
}

typedef void pick_terms(struct picking *p, struct st_str tokens);

static void pick_from_words(struct picking *p, const char *words, pick_terms *pick)
{
    struct st_str rest = st_str_of(words), word;
    for (size_t n = 0; n < ST_SEARCH_WORDS_MAX && st_words_next(&rest, &word); n++) {
        p->failed |= !st_tokenize(p->terms->tokenizer, word, &p->tokens);
        if (!p->failed && p->tokens.n > 0)
            pick(p, (struct st_str){p->tokens.p + 1, p->tokens.n - 2});
    }
}

static enum st_code make_terms(struct st_index *x, const char *words, pick_terms *pick,
                               struct st_terms *out)
{
    enum st_code code = st_tokenizer_open(x, &out->tokenizer);
    if (code != ST_OK)
        return code;

    struct picking p = {.terms = out, .alloc = x->alloc};
    st_buf_init(&p.tokens, x->alloc);
    st_buf_init(&p.stem, x->alloc);
    pick_from_words(&p, words, pick);
    if (out->count == 0) {
        p.with_fillers = true;
        pick_from_words(&p, words, pick);
    }

    st_buf_release(&p.tokens);
    st_buf_release(&p.stem);
    return p.failed ? st_index_no_memory(x) : ST_OK;
}

enum st_code st_terms_of_words(struct st_index *x, const char *words, struct st_terms *out)
{
    return make_terms(x, words, pick_word, out);
}

enum st_code st_terms_of_question(struct st_index *x, const char *words, struct st_terms *out)
{
    return make_terms(x, words, pick_question, out);
}

void st_terms_release(struct st_terms *terms)
{
    for (size_t i = 0; i < terms->count; i++)
        st_buf_release(&terms->list[i].tokens);
    st_tokenizer_close(terms->tokenizer);
    terms->count = 0;
    terms->tokenizer = NULL;
}
