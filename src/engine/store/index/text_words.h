/*
 * text_words.h - the words of a text, as the text index sees them, and the terms of a search.
 *
 * A *word* is what stands between spaces in a query. A *token* is what FTS5 indexes: letters and
 * digits in lower case, without accents. Chinese and Japanese have no spaces, so each of their
 * characters is made a token, and a word is found as a phrase of them. A list of tokens is a text
 * with a space before and after each: " api port ".
 */
#ifndef ST_TEXT_WORDS_H
#define ST_TEXT_WORDS_H

#include "engine/store/index/index.h"

/* Words of one query; a person types far fewer. */
#define ST_SEARCH_WORDS_MAX 32
/* Terms of one query: a word and its stem for each. */
#define ST_TERMS_MAX 64

/* Takes the next word off *rest. False: there is none. */
bool st_words_next(struct st_str *rest, struct st_str *word);
/* Whether st_words_split() changes the text. */
bool st_words_need_split(struct st_str text);
/* Appends the text with spaces around each character of Chinese or Japanese. Their wide letters and
 * narrow kana get the usual form. */
void st_words_split(struct st_buf *out, struct st_str text);

struct st_tokenizer;

/* The caller closes *out in every case, and before the index. */
enum st_code st_tokenizer_open(struct st_index *x, struct st_tokenizer **out);
void st_tokenizer_close(struct st_tokenizer *t);
/* Replaces *tokens by the list of the text's tokens; empty if it has none. False: out of memory. */
bool st_tokenize(struct st_tokenizer *t, struct st_str text, struct st_buf *tokens);
/* Replaces *stem by what the English forms of a token begin with. False: out of memory. */
bool st_token_stem(struct st_tokenizer *t, struct st_str token, struct st_buf *stem);

/* --- terms (search_terms.c) ------------------------------------------------------------------- */

struct st_search_term {
    /* A list of tokens. Without the space at its end, the last token is a prefix. */
    struct st_buf tokens;
    unsigned shares; /* 1 for a word and for its stem, which add up; else 2 */
};

/* Zeroed, it is empty. */
struct st_terms {
    struct st_search_term list[ST_TERMS_MAX];
    size_t count;
    struct st_tokenizer *tokenizer;
};

/* One term for each word, as a prefix. Both leave out words such as "the", unless all are such. */
enum st_code st_terms_of_words(struct st_index *x, const char *words, struct st_terms *out);
/* A term for each token and for its stem; in Chinese and Japanese, for each pair of characters. */
enum st_code st_terms_of_question(struct st_index *x, const char *words, struct st_terms *out);
void st_terms_release(struct st_terms *terms);

/* The Chinese characters, which Japanese uses too, and the Japanese syllables for grammar. */
enum st_script { ST_SCRIPT_SPACED, ST_SCRIPT_HAN, ST_SCRIPT_HIRAGANA, ST_SCRIPT_KATAKANA };
/* By the first character. */
enum st_script st_token_script(struct st_str token);

#endif
