/* search_lines.c - finds the lines of a value that have the most terms of a search. */
#include "api/facts/search_lines.h"

#include "base/util/text_scan.h"

#include <string.h>

struct line_finder {
    const struct st_terms *terms;
    struct st_buf tokens;
    bool failed; /* out of memory */
    strata_match_line *lines;
    unsigned scores[STRATA_MATCH_LINES_MAX];
    size_t count, dropped_count;
};

/* The shares of the terms that the text has. */
static unsigned score_of(struct line_finder *f, struct st_str text)
{
    f->failed |= !st_tokenize(f->terms->tokenizer, text, &f->tokens);
    if (f->failed || f->tokens.n == 0)
        return 0;

    unsigned score = 0;
    for (size_t i = 0; i < f->terms->count; i++) {
        const struct st_search_term *term = &f->terms->list[i];
        if (memmem(f->tokens.p, f->tokens.n, term->tokens.p, term->tokens.n) != NULL)
            score += term->shares;
    }
    return score;
}

/* Tokens do not tell their place in the line. But the shortest start of the line that has a term
 * ends with that term, and halving finds it. */
static size_t first_term_end(struct line_finder *f, struct st_str line)
{
    size_t without = 0, with = line.n;
    while (without + 1 < with) {
        size_t middle = without + (with - without) / 2;
        if (score_of(f, st_text_cut(line, middle)) > 0)
            with = middle;
        else
            without = middle;
    }
    return with;
}

/* If the list is full, the line replaces the last of the weakest, provided that it is better. */
static void offer_line(struct line_finder *f, strata_match_line line, unsigned score)
{
    if (f->count == STRATA_MATCH_LINES_MAX) {
        size_t weakest = 0;
        for (size_t i = 1; i < f->count; i++)
            if (f->scores[i] <= f->scores[weakest])
                weakest = i;

        f->dropped_count++;
        if (score <= f->scores[weakest])
            return;

        f->count--;
        for (size_t i = weakest; i < f->count; i++) {
            f->lines[i] = f->lines[i + 1];
            f->scores[i] = f->scores[i + 1];
        }
    }
    f->lines[f->count] = line;
    f->scores[f->count++] = score;
}

enum st_code st_match_find_lines(strata_match *match, const struct st_terms *terms,
                                 strata_match_line lines[STRATA_MATCH_LINES_MAX])
{
    const strata_item *shown = match->attribute->shown;
    if (shown == NULL)
        return ST_OK;

    struct line_finder f = {.terms = terms, .tokens = st_buf_new(), .lines = lines};
    struct st_str rest = {shown->value, shown->value_size}, text;
    for (size_t number = 1; st_line_next(&rest, &text); number++) {
        unsigned score = score_of(&f, text);
        if (score > 0)
            offer_line(&f, (strata_match_line){number, text.p, text.n, 0}, score);
    }
    for (size_t i = 0; i < f.count; i++)
        lines[i].offset = first_term_end(&f, (struct st_str){lines[i].text, lines[i].size});

    match->lines = lines;
    match->line_count = f.count;
    match->more_line_count = f.dropped_count;
    st_buf_release(&f.tokens);
    return f.failed ? ST_NO_MEMORY : ST_OK;
}
