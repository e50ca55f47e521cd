/* corrections.c - whether a new line is another version of an old one. See guess.h. */
#include "api/files/decision/corrections.h"

#include "base/util/alloc.h"
#include "base/util/text_scan.h"

#include <ctype.h>
#include <strings.h>

/* Takes the start of a line, up to the end of a date or time of day that comes before any word. */
static struct st_str take_timestamp(struct st_str *line)
{
    size_t end = 0;
    bool has_time = false;
    for (size_t i = 0; i < line->n; i++) {
        unsigned char c = (unsigned char)line->p[i];
        bool follows_digit = end == i && i > 0;
        bool is_separator = follows_digit && strchr(":-/TZ", c) != NULL;
        if (isdigit(c))
            end = i + 1;
        else if (!is_separator && (isalpha(c) || c >= 0x80))
            break;
        has_time |= is_separator && i + 1 < line->n && isdigit((unsigned char)line->p[i + 1]);
    }
    return st_take_front(line, has_time ? end : 0);
}

/* What is left of `old` without the start and the end that it shares with `new`. */
static struct st_str changed_part(struct st_str old, struct st_str new)
{
    size_t shorter = old.n < new.n ? old.n : new.n, start = 0, end = 0;
    while (start < shorter && old.p[start] == new.p[start])
        start++;
    while (end < shorter - start && old.p[old.n - 1 - end] == new.p[new.n - 1 - end])
        end++;
    return (struct st_str){old.p + start, old.n - start - end};
}

static bool share_over_half(struct st_str old, struct st_str new)
{
    size_t longer = old.n > new.n ? old.n : new.n;
    return 2 * (old.n - changed_part(old, new).n) > longer;
}

/* Entries of a log resemble each other by their times alone, and the headings of two entries often
 * differ in one word. */
bool st_corrects_line(struct st_str old, struct st_str new)
{
    if (st_text_starts(old, "#"))
        return false;

    struct st_str old_time = take_timestamp(&old), new_time = take_timestamp(&new);
    return st_str_equal(old_time, new_time) && share_over_half(old, new);
}

/* The first member "id" of a row of JSON Lines, up to the end of its value; empty if there is none. */
static struct st_str id_of(struct st_str row)
{
    const char *key = st_text_find(row, "\"id\":");
    if (key == NULL)
        return ST_STR("");

    struct st_str member = st_text_from(row, (size_t)(key - row.p));
    member = st_take_until(&member, ',');
    return st_take_until(&member, '}');
}

/* All rows of a table resemble each other. Their ids and times tell them apart. */
bool st_corrects_row(struct st_str old, struct st_str new)
{
    struct st_str changed = changed_part(old, new);
    bool extends_number = st_text_has_digit(st_text_cut(changed_part(new, old), 1));
    if (id_of(old).n > 0 && st_str_equal(id_of(old), id_of(new)))
        return true;
    return share_over_half(old, new) && st_text_has_digit(old) && !st_text_has_digit(changed) &&
           !extends_number;
}

bool st_lines_share_label(struct st_str old, struct st_str new)
{
    const char *colon = st_text_find(old, ": ");
    size_t size = colon != NULL ? (size_t)(colon - old.p) + 1 : 0;
    return size > 0 && new.n >= size &&memcmp(old.p, new.p, size) == 0;
}

/* Takes `text` up to the last word of `part`. False: it does not have them all, in their order. */
static bool take_words_of(struct st_str part, struct st_str *text)
{
    struct st_str wanted = st_take_prose_word(&part);
    while (wanted.n > 0 && text->n > 0) {
        struct st_str word = st_take_prose_word(text);
        if (word.n == wanted.n && strncasecmp(word.p, wanted.p, word.n) == 0)
            wanted = st_take_prose_word(&part);
    }
    return wanted.n == 0;
}

static bool has_words_of(struct st_str part, struct st_str text)
{
    return take_words_of(part, &text);
}

bool st_extends_line(struct st_str old, struct st_str new)
{
    if (st_text_starts(old, "#") || changed_part(old, new).n > 0 || !has_words_of(old, new))
        return false;

    struct st_str first_word = st_take_prose_word(&old);
    return first_word.n > 0 && st_str_equal(first_word, st_take_prose_word(&new));
}

/* --- edits and losses ------------------------------------------------------------------------- */

/* Takes a value off the front, unless it has entries of its own. */
static void skip_scalar(struct st_str *text)
{
    *text = st_line_trim(*text);
    if (st_text_starts(*text, "[") || st_text_starts(*text, "{"))
        return;
    if (st_take_text(text, "\""))
        (void)st_take_until(text, '"');
    (void)st_take_until(text, ',');
}

/* Whether two lines of JSON differ only in values, or by new members. Another id is another entry. */
static bool keeps_members(struct st_str old, struct st_str new)
{
    for (const char *colon; (colon = st_text_find(old, "\":")) != NULL;) {
        struct st_str up_to_value = st_take_front(&old, (size_t)(colon - old.p) + 2);
        if (!take_words_of(up_to_value, &new))
            return false;
        if (st_text_find(up_to_value, "id\":") == NULL)
            skip_scalar(&old);
    }
    return has_words_of(old, new);
}

static bool share_first_cell(struct st_str old, struct st_str new, char separator)
{
    struct st_str cell = st_line_trim(st_take_until(&old, separator));
    return old.n > 0 && st_str_equal(cell, st_line_trim(st_take_until(&new, separator)));
}

bool st_lines_share_key(enum st_format format, struct st_str old, struct st_str new)
{
    if (format == ST_FORMAT_JSON)
        return keeps_members(old, new);
    if (format == ST_FORMAT_JSON_LINES)
        return st_corrects_row(old, new);
    if (format == ST_FORMAT_CSV)
        return share_first_cell(old, new, ',');
    if (st_text_starts(old, "|") && st_take_text(&new, "|"))
        return share_first_cell(st_text_from(old, 1), new, '|');
    return st_lines_share_label(old, new) || share_first_cell(old, new, '=');
}

static bool is_same_entry(enum st_format format, struct st_str old, struct st_str new,
                          const struct st_added_lines *added)
{
    bool may_be_rivals = added->may_be_rivals;

    /* A date is no key, because all entries of that day have it. */
    struct st_str rest = old;
    if (may_be_rivals && take_timestamp(&rest).n > 0)
        return false;
    if (!added->has_recurring_keys && st_lines_share_key(format, old, new))
        return true;

    bool has_fields = format == ST_FORMAT_JSON || format == ST_FORMAT_JSON_LINES ||
                      format == ST_FORMAT_CSV || st_text_starts(old, "|");
    return !has_fields && !may_be_rivals && st_corrects_line(old, new);
}

/* The name of a file with one line is the key of that value. But a line of JSON can have its own keys. */
static bool is_new_value(struct st_str old, struct st_str new)
{
    bool has_entries =
        st_text_starts(old, "{") || st_text_starts(old, "[\"") || st_text_starts(old, "[{");
    if (has_entries)
        return st_text_find(old, ",") == NULL && st_text_find(old, "[") == NULL &&
               share_first_cell(old, new, ':');
    return st_line_trim(new).n > 0;
}

bool st_added_lines_extend(struct st_added_lines *added, struct st_str text)
{
    while (text.n > 0) {
        if (!st_grow(&added->list, &added->cap, added->count + 1, sizeof *added->list))
            return false;
        added->list[added->count++] = (struct st_added_line){.text = st_take_until(&text, '\n')};
    }
    return true;
}

/* One new line can merge several old ones, but it is another version of only one. */
bool st_line_is_lost(enum st_format format, struct st_str old, struct st_added_lines *added)
{
    bool has_no_words = has_words_of(old, ST_STR(""));
    bool replaces_file = added->is_only_line && added->count == 1;
    if (has_no_words || (replaces_file && is_new_value(old, added->list[0].text)))
        return false;

    size_t first = added->near > ST_CORRECTION_REACH ? added->near - ST_CORRECTION_REACH : 0;
    for (size_t i = first; i < added->count && i < added->near + ST_CORRECTION_REACH; i++) {
        struct st_added_line *line = &added->list[i];
        bool is_version = !line->is_matched && is_same_entry(format, old, line->text, added);
        if (!is_version && !has_words_of(old, line->text))
            continue;

        line->is_matched = true;
        added->near = i;
        return false;
    }
    return true;
}
