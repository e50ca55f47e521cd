/* file_event_words.c - see file_event_words.h. */
#include "actions/output/file_event_words.h"

#include "actions/output/escapes_and_times.h"
#include "actions/output/file_changes.h"
#include "base/util/text_scan.h"
#include "engine/eventual/merge_items.h"
#include "engine/eventual/tracked_text_presence.h"

/* Enough of a line to recognise it. Bytes. */
#define QUOTED_SIZE_MAX 100

struct line_words {
    size_t count;
    bool is_binary;
    char text[sizeof(struct out_excerpt) + 40];
};

/* Of the lines with this sign: `"the first"`, `"the first" and 2 more lines`, or `a blank line`. */
static struct line_words words_of_lines(struct st_str changes, char sign)
{
    struct line_words words = {0};
    struct st_str first = {0};
    while (changes.n > 0) {
        struct st_str line = st_take_until(&changes, '\n');
        if (!st_take_text(&line, (char[]){sign, '\0'}))
            continue;
        words.count++;
        if (first.n == 0)
            first = st_text_trim(line, " \t\r");
    }

    struct st_str quoted = st_text_cut(first, QUOTED_SIZE_MAX);
    char quote = st_text_find(quoted, "\"") != NULL ? '\'' : '"';
    char more[40] = "";
    if (words.count > 1)
        (void)snprintf(more, sizeof more, " and %zu more %s", words.count - 1,
                       words.count == 2 ? "line" : "lines");

    words.is_binary = out_is_binary_file(first);
    if (first.n == 0)
        (void)snprintf(words.text, sizeof words.text, "%s",
                       words.count == 1 ? "a blank line" : "blank lines");
    else if (words.is_binary)
        (void)snprintf(words.text, sizeof words.text, "binary content");
    else
        (void)snprintf(words.text, sizeof words.text, "%c%.*s%s%c%s", quote, (int)quoted.n,
                       quoted.p, quoted.n < first.n ? "..." : "", quote, more);
    return words;
}

static void describe_edit(const strata_event *e, struct out_file_words *words)
{
    struct st_str changes = {e->changes, e->changes_size};
    struct line_words removed = words_of_lines(changes, '-'), added = words_of_lines(changes, '+');
    if (removed.is_binary && added.is_binary)
        (void)snprintf(words->detail, sizeof words->detail, "replaced its binary content");
    else if (removed.count > 0 && added.count > 0)
        (void)snprintf(words->detail, sizeof words->detail, "replaced %s with %s", removed.text,
                       added.text);
    else if (removed.count > 0)
        (void)snprintf(words->detail, sizeof words->detail, "removed %s", removed.text);
    else if (added.count > 1 && e->first)
        (void)snprintf(words->detail, sizeof words->detail, "%zu lines", added.count);
    else if (added.count > 0)
        (void)snprintf(words->detail, sizeof words->detail, "%s%s", e->first ? "" : "added ",
                       added.text);
}

/* The first row that fits counts. The attribute and the value are beginnings. */
static const struct {
    const char *attribute;
    int kind;
    const char *value, *verb, *detail;
} notes[] = {
    {ST_DOCUMENT_PRESENCE, STRATA_ADD, ST_PRESENCE_VIEW, "turned into a view", ""},
    {ST_DOCUMENT_PRESENCE, STRATA_REMOVE, ST_PRESENCE_VIEW, "turned into a plain file", ""},
    {ST_DOCUMENT_PRESENCE, STRATA_ADD, ST_PRESENCE_COMBINED, "joined", "its own text was added"},
    {ST_DOCUMENT_PRESENCE, STRATA_ADD, ST_PRESENCE_OFFERED, "joined",
     "its own lines were left out"},
    {ST_DOCUMENT_PRESENCE, STRATA_ADD, ST_PRESENCE_FOLDERS, NULL, ""},
    {ST_DOCUMENT_PRESENCE, STRATA_ADD, ST_PRESENCE_LIVE, NULL, ""},
    {ST_DOCUMENT_PRESENCE, STRATA_ADD, ST_PRESENCE_WANTED, NULL, ""},
    {ST_DOCUMENT_PRESENCE, STRATA_REMOVE, "", NULL, ""},
    {ST_DOCUMENT_PRESENCE, STRATA_UNSET, "", NULL, ""},
    {ST_DOCUMENT_MODE, STRATA_ADD, "", "made executable", ""},
    {ST_DOCUMENT_MODE, STRATA_REMOVE, "", "made not executable", ""},
    {ST_DOCUMENT_MODE, STRATA_UNSET, "", "made not executable", ""},
    {ST_DOCUMENT_READERS, STRATA_ADD, "", "made owner-only", ""},
    {ST_DOCUMENT_READERS, STRATA_REMOVE, "", "made not owner-only", ""},
    {ST_DOCUMENT_READERS, STRATA_UNSET, "", "made not owner-only", ""},
    {ST_DOCUMENT_FORM, STRATA_SET, "", "edited", "changed its line endings"},
    {ST_DOCUMENT_FORM, STRATA_UNSET, "", "edited", "changed its line endings"},
    {ST_DOCUMENT_SAVED, STRATA_SET, "", "saved", "see `strata pending --unseen`"},
};

struct out_file_words out_file_event_words(const strata_event *e)
{
    enum st_file_change change = st_file_change_of(e);
    struct out_file_words words = {.verb = out_file_change_name(change)};
    if (e->changes != NULL)
        describe_edit(e, &words);
    if (change != ST_FILE_UNCHANGED)
        return words;

    for (size_t i = 0; i < sizeof notes / sizeof *notes; i++) {
        bool fits = e->kind == notes[i].kind &&
                    st_text_starts(st_str_of(e->attribute), notes[i].attribute) &&
                    st_text_starts(st_str_of(e->value), notes[i].value);
        if (!fits)
            continue;

        words.verb = notes[i].verb;
        (void)snprintf(words.detail, sizeof words.detail, "%s", notes[i].detail);
        return words;
    }

    bool settles = st_text_starts(st_str_of(e->value), "settled ");
    if (st_has_item_prefix(st_str_of(e->attribute)))
        return settles ? (struct out_file_words){"updated", "a conflict was settled"}
                       : (struct out_file_words){"updated", "a conflict was noted"};
    return words;
}
