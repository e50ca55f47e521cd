/* wording.c - see wording.h. */
#include "engine/merge/wording.h"

#include "base/os/file_io.h"
#include "base/util/text_scan.h"
#include "engine/merge/checkboxes.h"

#include <ctype.h>

/* At the ends of a word, these are punctuation or emphasis. */
#define MARKS ".,:;!?()[]*_`\"'"

/* --- numbers ---------------------------------------------------------------------------------- */

/* "1", "1.2" or "1.2a" */
static bool is_numeral(struct st_str word)
{
    if (word.n == 0 || !isdigit((unsigned char)word.p[0]))
        return false;

    word.n -= islower((unsigned char)word.p[word.n - 1]) != 0;
    return st_text_trim(word, "0123456789.").n == 0;
}

static bool announces_number(struct st_str word)
{
    static const char *const nouns[] = {"task", "subtask", "step", "phase", NULL};
    return st_text_is_one_of(word, nouns);
}

/* A bare number may be a word of the title, as in "404 page". So it needs a further sign. */
static struct st_str take_number(struct st_str *title)
{
    struct st_str rest = *title;
    struct st_str word = st_take_until(&rest, ' ');
    bool is_announced = announces_number(st_text_trim(word, MARKS));
    if (is_announced)
        word = st_take_until(&rest, ' ');

    struct st_str number = st_text_trim(word, MARKS);
    struct st_str numeral = number;
    bool has_prefix = st_take_text(&numeral, "T");
    bool is_set_off = st_text_find(word, ".") != NULL || st_text_find(word, ")") != NULL;
    if (!is_numeral(numeral) || !(is_announced || has_prefix || is_set_off) || rest.n == 0)
        return ST_STR("");

    *title = rest;
    return number;
}

struct st_str st_step_number(struct st_str title)
{
    return take_number(&title);
}

/* --- words ------------------------------------------------------------------------------------ */

struct word_reader {
    struct st_str line, rest;
};

/* Skips the marker and the box at the start of each line. */
static bool next_word(struct word_reader *r, struct st_str *word)
{
    while (true) {
        while (r->line.n > 0) {
            *word = st_text_trim(st_take_until(&r->line, ' '), MARKS "\t");
            if (word->n > 0)
                return true;
        }
        if (!st_line_next(&r->rest, &r->line))
            return false;

        struct st_str essence = st_line_essence(r->line);
        size_t start = essence.n > 0 ? (size_t)(essence.p - r->line.p) : r->line.n;
        r->line = st_text_from(r->line, start);
    }
}

uint64_t st_text_wording(struct st_str text)
{
    uint64_t hash = 0;
    struct word_reader reader = {.rest = text};
    for (struct st_str word; next_word(&reader, &word);)
        hash = 31 * hash + st_checksum(word.p, word.n);
    return hash;
}

uint64_t st_title_wording(struct st_str title)
{
    (void)take_number(&title);
    return st_text_wording(title);
}

static uint64_t folded_hash(struct st_str word)
{
    bool may_be_plural = word.n > 3 && tolower((unsigned char)word.p[word.n - 1]) == 's';
    uint64_t hash = 0;
    for (size_t i = 0; i < word.n - may_be_plural; i++)
        hash = 257 * hash + (uint64_t)tolower((unsigned char)word.p[i]);
    return hash;
}

static bool has_word(const struct st_word_set *set, uint64_t word)
{
    for (size_t i = 0; i < set->count; i++)
        if (set->words[i] == word)
            return true;
    return false;
}

static void add_words(struct st_word_set *set, struct st_str text)
{
    struct word_reader reader = {.rest = text};
    for (struct st_str word; set->count < ST_WORD_SET_MAX && next_word(&reader, &word);)
        if (!has_word(set, folded_hash(word)))
            set->words[set->count++] = folded_hash(word);
}

struct st_word_set st_word_set_of(struct st_str title, struct st_str text)
{
    struct st_word_set set = {.count = 0};
    (void)take_number(&title);
    add_words(&set, title);
    add_words(&set, text);
    return set;
}

size_t st_word_set_shared(const struct st_word_set *a, const struct st_word_set *b)
{
    size_t count = 0;
    for (size_t i = 0; i < a->count; i++)
        count += has_word(b, a->words[i]);
    return count;
}

bool st_titles_resemble(struct st_str a, struct st_str b)
{
    struct st_word_set first = st_word_set_of(a, ST_STR(""));
    struct st_word_set second = st_word_set_of(b, ST_STR(""));
    size_t longer = first.count > second.count ? first.count : second.count;
    return 2 * st_word_set_shared(&first, &second) > longer;
}
