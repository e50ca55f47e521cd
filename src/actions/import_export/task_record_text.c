/*
 * task_record_text.c - the dependencies that people write into the text of an issue on GitHub.
 *
 * They stand on a line of their own, "Blocked by #12", or in a list below a line that has only
 * those words. "Requires" and "Dependencies" may be about anything, so only an issue counts there.
 */
#include "actions/import_export/task_records.h"

#include "engine/markdown/task_words.h"

#include <ctype.h>

#define DECORATION " \t*_->."

struct link_phrase {
    const char *words;
    bool always_blocks;
};

static const struct link_phrase phrases[] = {
    {"blocked by", true}, {"blocked on", true}, {"depends on", true},    {"waiting for", true},
    {"waiting on", true}, {"requires", false},  {"dependencies", false},
};

static bool starts_with_issue(struct st_str text)
{
    return text.n > 1 && text.p[0] == '#' && isdigit((unsigned char)text.p[1]);
}

static bool may_name_issue(struct st_str text)
{
    return st_text_find(text, "#") != NULL || st_text_find(text, "http") != NULL;
}

/* Of "#12 (the parser)", only "#12" is a name. A remark that may name a second issue stays. */
static struct st_str without_remark(struct st_str names)
{
    struct st_str remark = names;
    struct st_str first = st_text_trim(st_take_until(&remark, ' '), ":*");
    bool is_set_off = st_text_starts(remark, "(") || st_text_starts(remark, "- ") ||
                      st_text_starts(remark, "–") || st_text_starts(remark, "—");

    return starts_with_issue(first) && is_set_off && !may_name_issue(remark) ? first : names;
}

static void read_names(struct task_reader *r, const struct link_phrase *phrase, struct st_str names)
{
    if (!phrase->always_blocks && !starts_with_issue(names))
        return;

    /* GitHub writes "No response" for an empty field of a form. */
    bool is_none = st_word_is_none(names) || st_word_in(names, "no response");
    if (st_text_find(names, "#") != NULL || st_text_starts(names, "http"))
        task_record_add(r, ST_STR("depends on"), without_remark(names), false);
    else if (!is_none)
        task_record_hold(r, st_str_of(phrase->words), names);
}

/* NULL if the line begins with no phrase. */
static const struct link_phrase *take_phrase(struct st_str *line)
{
    for (size_t i = 0; i < sizeof phrases / sizeof *phrases; i++) {
        size_t size = strlen(phrases[i].words);
        if (line->n >= size && strncasecmp(line->p, phrases[i].words, size) == 0) {
            st_take_front(line, size);
            return &phrases[i];
        }
    }
    return NULL;
}

/* Returns whether the line is a heading. */
static bool take_heading_marks(struct st_str *line)
{
    struct st_str rest = *line;
    struct st_str marks = st_take_until(&rest, ' ');
    bool is_heading = marks.n > 0 && st_text_trim(marks, "#").n == 0;
    if (is_heading)
        *line = rest;
    return is_heading;
}

/* Returns whether the line is an item of a list. */
static bool take_item_marks(struct st_str *line)
{
    struct st_str rest = *line;
    struct st_str mark = st_take_until(&rest, ' ');
    bool is_bullet = mark.n == 1 && strchr("-*+", mark.p[0]) != NULL;
    bool is_number = mark.n > 1 && st_str_equal(st_text_trim(mark, "0123456789"), ST_STR("."));
    if (!is_bullet && !is_number)
        return false;

    if (!st_take_text(&rest, "[ ] "))
        st_take_text(&rest, "[x] ");
    *line = rest;
    return true;
}

void task_record_read_text_links(struct task_reader *r)
{
    const struct link_phrase *above = NULL; /* of the list that the line may belong to */
    bool list_has_begun = false;

    for (struct st_str rest = st_buf_str(&r->text), line; st_line_next(&rest, &line);) {
        line = st_line_trim(line);
        bool is_heading = take_heading_marks(&line);
        bool is_item = take_item_marks(&line);
        line = st_text_trim(line, DECORATION);
        if (line.n == 0)
            continue;

        bool ends_list = list_has_begun && !is_item && !starts_with_issue(line);
        if (is_heading || ends_list)
            above = NULL;
        list_has_begun = true;

        const struct link_phrase *phrase = take_phrase(&line);
        struct st_str names = st_text_trim(line, " \t*_:");
        bool is_prose = st_text_starts(line, " the ") && st_text_find(line, "#") == NULL;

        if (phrase != NULL && names.n == 0) {
            above = phrase;
            list_has_begun = false;
        } else if (phrase != NULL && !is_prose) {
            read_names(r, phrase, names);
        } else if (above != NULL) {
            read_names(r, above, names);
        }
    }
}
