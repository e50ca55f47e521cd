/* line_likeness.c - see line_likeness.h. */
#include "api/files/decision/line_likeness.h"

#include "base/util/hash_map.h"
#include "base/util/text_scan.h"
#include "engine/markdown/text_edit.h"

#include <ctype.h>
#include <sys/param.h>

/* A correction of the spelling changes at most so many bytes. */
#define SPELLING_SIZE_MAX 2
/* A longer ID is random. */
#define COUNTED_ID_SIZE_MAX 12
/* A line's other version is looked for among so many lines. */
#define COMPARED_LINES_MAX 50
/* This bounds the time for a long line. */
#define COMPARED_WORDS_MAX 100

/* In the pattern, 0 stands for any digit. */
static bool starts_like(struct st_str text, const char *pattern)
{
    for (size_t i = 0; pattern[i] != '\0'; i++) {
        if (i == text.n)
            return false;
        if (pattern[i] == '0' ? !isdigit((unsigned char)text.p[i]) : text.p[i] != pattern[i])
            return false;
    }
    return true;
}

static struct st_str first_time(struct st_str line)
{
    static const char *const patterns[] = {"00:00:00", "0:00:00", "00:00", "0:00"};
    for (; line.n > 0; line = st_text_from(line, 1))
        for (size_t i = 0; i < sizeof patterns / sizeof *patterns; i++)
            if (starts_like(line, patterns[i]))
                return st_take_front(&line, strlen(patterns[i]));
    return ST_STR("");
}

static struct st_str first_date(struct st_str text)
{
    static const char pattern[] = "0000-00-00";
    while (text.n > 0 && !starts_like(text, pattern))
        text = st_text_from(text, 1);
    return st_take_front(&text, text.n > 0 ? strlen(pattern) : 0);
}

struct st_str st_line_time(struct st_str line)
{
    struct st_str date = first_date(line), time = first_time(line);
    if (date.n == 0 || time.n == 0)
        return date.n > 0 ? date : time;
    return date.p < time.p ? st_text_through(date, time) : st_text_through(time, date);
}

bool st_name_has_date(const char *path)
{
    struct st_str rest = st_str_of(path);
    return first_date(st_take_last(&rest, '/')).n > 0;
}

struct st_str st_line_label(struct st_str line)
{
    for (size_t i = 1; i < line.n; i++) {
        bool ends_word = i + 1 == line.n || line.p[i + 1] == ' ' || line.p[i - 1] == '"';
        if (line.p[i] == ':' && ends_word)
            return st_take_front(&line, i + 1);
    }
    return ST_STR("");
}

/* The start of a line, up to its first letter that is not part of a date or time. */
static struct st_str leading_number(struct st_str line)
{
    size_t end = 0;
    for (size_t i = 0; i < line.n; i++) {
        unsigned char c = (unsigned char)line.p[i];
        bool joins_date_and_time = c == 'T' && end == i && i > 0;
        if (isdigit(c))
            end = i + 1;
        else if ((isalpha(c) && !joins_date_and_time) || c >= 0x80)
            break;
    }
    return st_take_front(&line, end);
}

/* The value of the member "id" in a row of JSON Lines. Empty: there is none. */
static struct st_str id_of(struct st_str row)
{
    const char *key = st_text_find(row, "\"id\":");
    if (key == NULL)
        return ST_STR("");

    struct st_str member = st_text_from(row, (size_t)(key - row.p) + strlen("\"id\":"));
    member = st_take_until(&member, ',');
    return st_line_trim(st_take_until(&member, '}'));
}

struct st_str st_line_without_checkbox(struct st_str line)
{
    bool has_box = line.n > 5 && line.p[1] == ' ' && line.p[2] == '[' && line.p[4] == ']';
    return has_box ? st_text_from(line, 5) : line;
}

/* Whether `text` has the words of `part` in their order, and begins with the same one. */
static bool has_words_of(struct st_str part, struct st_str text)
{
    struct st_str wanted = st_take_prose_word(&part);
    if (!st_str_equal(wanted, st_take_prose_word(&text)))
        return false;

    wanted = st_take_prose_word(&part);
    while (wanted.n > 0 && text.n > 0)
        if (st_str_equal(wanted, st_take_prose_word(&text)))
            wanted = st_take_prose_word(&part);
    return wanted.n == 0;
}

bool st_line_extends(struct st_str old, struct st_str new)
{
    return has_words_of(old, new) && !has_words_of(new, old);
}

void st_line_add_key(struct st_str line, struct st_buf *out)
{
    for (size_t i = 0; i < line.n; i++)
        if (line.p[i] != ' ' && line.p[i] != '\t')
            st_buf_add_char(out, line.p[i]);
    st_buf_add_char(out, '\n');
}

void st_line_add_shape(struct st_str line, struct st_buf *out)
{
    line = st_line_without_checkbox(line);
    for (size_t i = 0; i < line.n; i++)
        if (line.p[i] != ' ' && !isdigit((unsigned char)line.p[i]))
            st_buf_add_char(out, line.p[i]);
    st_buf_add_char(out, '\n');
}

/* Takes off the start and the end that both lines have. */
static void keep_difference(struct st_str *a, struct st_str *b)
{
    while (a->n > 0 && b->n > 0 && a->p[0] == b->p[0]) {
        *a = st_text_from(*a, 1);
        *b = st_text_from(*b, 1);
    }
    while (a->n > 0 && b->n > 0 && a->p[a->n - 1] == b->p[b->n - 1]) {
        a->n--;
        b->n--;
    }
}

/* Whether `new` lacks at most one of the first words in which `old` differs, apart from numbers. */
static bool keeps_words(struct st_str old, struct st_str new)
{
    struct st_str whole = new;
    keep_difference(&old, &new);
    size_t lost = 0;
    for (size_t i = 0; i < COMPARED_WORDS_MAX && old.n > 0; i++) {
        struct st_str word = st_take_prose_word(&old);
        lost += !st_text_has_digit(word) && memmem(whole.p, whole.n, word.p, word.n) == NULL;
    }
    return lost <= 1;
}

/* Two writers that number their rows both take the next number. */
static enum st_line_likeness likeness_by_id(struct st_str old, struct st_str new)
{
    struct st_str id = id_of(old);
    if (!st_str_equal(id, id_of(new)))
        return ST_LINES_DIFFER;
    return id.n > COUNTED_ID_SIZE_MAX || keeps_words(old, new) ? ST_LINE_CORRECTS
                                                               : ST_LINES_RESEMBLE;
}

enum st_line_likeness st_line_likeness(enum st_format format, struct st_str old, struct st_str new)
{
    if (format == ST_FORMAT_JSON_LINES && id_of(old).n > 0)
        return likeness_by_id(old, new);
    if (has_words_of(st_line_without_checkbox(old), st_line_without_checkbox(new)))
        return ST_LINE_CORRECTS;

    /* The entries of a log resemble each other. The dates and times in front tell them apart. */
    struct st_str number = leading_number(old), new_number = leading_number(new);
    if (!st_str_equal(st_line_time(number), st_line_time(new_number)))
        return ST_LINES_DIFFER;

    if (st_str_equal(number, new_number)) {
        old = st_text_from(old, number.n);
        new = st_text_from(new, number.n);
    }
    size_t size = MAX(old.n, new.n);
    const char *end = old.p + old.n;
    keep_difference(&old, &new);
    size_t changed = MAX(old.n, new.n);
    ST_ASSERT(changed <= size && old.p + old.n <= end);
    bool changes_number = st_text_has_digit(old) || st_text_has_digit(new);
    bool is_data =
        format == ST_FORMAT_JSON || format == ST_FORMAT_JSON_LINES || format == ST_FORMAT_CSV;
    if (changes_number && is_data)
        return ST_LINES_DIFFER;

    /* Another last word usually corrects a statement. An earlier one, such as a name, may make another entry. */
    const char *rest = old.p + old.n;
    bool is_last_word = memchr(rest, ' ', (size_t)(end - rest)) == NULL;
    bool is_small = !changes_number && 4 * changed < size;
    if (is_small && !is_data && (is_last_word || changed <= SPELLING_SIZE_MAX))
        return ST_LINE_CORRECTS;
    return 2 * changed < size ? ST_LINES_RESEMBLE : ST_LINES_DIFFER;
}

bool st_lines_add_surplus(struct st_str text, struct st_str other, const char *prefix,
                          struct st_buf *out)
{
    struct st_map counts = {0};
    for (struct st_str line; st_line_next(&other, &line);)
        ++*st_map_at(&counts, 0, st_line_without_comma(line));

    for (struct st_str line; st_line_next(&text, &line);) {
        if (st_map_get(&counts, 0, st_line_without_comma(line)) > 0) {
            --*st_map_at(&counts, 0, st_line_without_comma(line));
        } else if (line.n > 0) {
            st_buf_add_text(out, prefix);
            st_buf_add_line(out, line);
        }
    }
    return st_map_release(&counts) && !out->failed;
}

static bool has_version_of(enum st_format format, struct st_str lines, struct st_str line,
                           enum st_line_likeness version)
{
    struct st_str label = st_line_label(line);
    for (size_t i = 0; i < COMPARED_LINES_MAX && lines.n > 0; i++) {
        struct st_str other = st_take_until(&lines, '\n');
        bool has_label = label.n > 0 && st_str_equal(label, st_line_label(other));
        enum st_line_likeness by_label = has_label ? ST_LINES_RESEMBLE : ST_LINES_DIFFER;
        if (by_label >= version || st_line_likeness(format, line, other) >= version)
            return true;
    }
    return false;
}

bool st_lines_have_own_entry(enum st_format format, struct st_str lines, struct st_str other,
                             enum st_line_likeness version)
{
    for (struct st_str line; st_line_next(&lines, &line);) {
        struct st_str words = line;
        bool is_entry = st_take_prose_word(&words).n > 0 && line.p[0] != '#';
        if (is_entry && !has_version_of(format, other, line, version))
            return true;
    }
    return false;
}

bool st_has_empty_section(struct st_str text)
{
    unsigned empty_level = 0; /* of the last line, if that is a heading */
    for (struct st_str line; st_line_next(&text, &line);) {
        unsigned level = st_heading_level(line);
        if (level > 0 && level <= empty_level)
            return true;
        if (st_line_trim(line).n > 0)
            empty_level = level;
    }
    return empty_level > 0;
}
