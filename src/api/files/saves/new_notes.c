/*
 * new_notes.c - tells whether the writer of a save may have begun a note without knowing that another had.
 *
 * That is so if the note has just arrived, each text has an entry of its own, and they share no more than a template.
 * "# Ida, - likes tea" and "# Ida, - has a dog" are two notes, but "# Ida, - likes green tea" is an edit.
 */
#include "api/files/saves/new_notes.h"

#include "api/files/decision/line_likeness.h"
#include "api/files/versions/common_entries.h"

#include <sys/param.h>

/* A writer that has found a note missing begins its own within this time. */
#define NEW_NOTE_MS (UINT64_C(24) * 3600 * 1000)
/* Two new notes seldom have more than this in common, unless their own entries are longer still. Bytes. */
#define TEMPLATE_SIZE_MAX 600

/* A writer that has saved the note before knows that it exists. */
static bool has_just_arrived(const struct st_arrivals *all, uint64_t time_ms)
{
    for (size_t i = 0; i < all->change_count; i++)
        if (all->changes[i].arrived_ms == 0 || all->changes[i].before.saved != 0)
            return false;

    struct st_recent_change first = all->changes[0];
    return first.before.edits == 0 && time_ms < first.arrived_ms + NEW_NOTE_MS;
}

static bool is_note(const struct st_file_facts *f)
{
    bool is_value = st_text_find(f->shown_text, " ") == NULL && st_line_count(f->shown_text) == 1;
    return st_format_of(f->path) != ST_FORMAT_JSON && !f->is_code && !is_value;
}

/* Agents also replace a note that has a history. So if it has changed, it must only have grown from a short start. */
static bool has_history(const struct st_file_facts *f, struct st_str first_text)
{
    enum st_format format = st_format_of(f->path);
    ST_AUTO(st_buf_release) struct st_buf removed = st_buf_new();
    (void)st_lines_add_surplus(first_text, f->shown_text, "", &removed);
    return removed.n > 0 || st_line_count(first_text) > ST_ROUTINE_LINES_MAX ||
           !st_str_equal(st_title_line(format, f->text), st_title_line(format, f->shown_text));
}

/* `kept_count` is that of struct st_nearest. */
static bool keeps_more_than_template(const struct st_file_facts *f, struct st_str gone,
                                     size_t kept_count)
{
    size_t kept_size = f->shown_text.n - MIN(f->shown_text.n, gone.n);
    return kept_count > ST_ROUTINE_LINES_MAX || kept_size > MAX(gone.n, TEMPLATE_SIZE_MAX);
}

/* The entries of two writers often follow one pattern. So lines that only resemble entries count as their new versions
 * only if each entry can have one, and if they stand beside a kept entry, are many, or are just one sentence.
 * A writer may also save the blank template. If that empties a long note, it gets the item of a large removal. */
static bool are_two_notes(const struct st_file_facts *f, struct st_str gone, struct st_str own,
                          size_t kept_count)
{
    enum st_format format = st_format_of(f->path);
    size_t gone_count = st_line_count(gone);
    bool is_one_sentence = gone_count == 1 && st_line_label(gone).n == 0;
    bool is_unlikely_chance =
        kept_count > 0 || is_one_sentence || gone_count > ST_ROUTINE_LINES_MAX;
    bool may_be_revision = is_unlikely_chance && gone_count <= st_line_count(own);
    enum st_line_likeness version = may_be_revision ? ST_LINES_RESEMBLE : ST_LINE_CORRECTS;
    bool is_blank = st_has_empty_section(f->text) && gone_count < ST_ROUTINE_LINES_MAX;
    bool may_be_new = is_blank || st_lines_have_own_entry(format, own, gone, version);
    return may_be_new && st_lines_have_own_entry(format, gone, own, version);
}

int st_tracked_find_new_note(struct st_tracked *t, const struct st_arrivals *all,
                             struct st_buf *gone, struct st_file_facts *f)
{
    if (!has_just_arrived(all, f->time_ms) || !is_note(f) ||
        st_text_has_prefix(f->text, f->shown_text))
        return STRATA_OK;

    if (all->change_count > 1) {
        ST_AUTO(st_buf_release) struct st_buf first_text = st_buf_new();
        bool is_known;
        int code = st_tracked_read_recent_text(t, all->changes[1].before, &first_text, &is_known);
        if (code != STRATA_OK || !is_known || has_history(f, st_buf_str(&first_text)))
            return code;
    }

    ST_AUTO(st_buf_release) struct st_buf own = st_buf_new();
    ST_AUTO(st_nearest_release) struct st_nearest verdict;
    struct st_nearest_texts texts = {f->path, ST_STR(""), f->shown_text, f->text};
    if (!st_nearest_judge(&texts, &verdict) ||
        !st_lines_add_surplus(f->shown_text, f->text, "", gone) ||
        !st_lines_add_surplus(f->text, f->shown_text, "", &own))
        return st_lib_no_memory(t->s);

    f->note_gone = st_buf_str(gone);
    if (!keeps_more_than_template(f, f->note_gone, verdict.kept_count) &&
        are_two_notes(f, f->note_gone, st_buf_str(&own), verdict.kept_count))
        f->note_edits = f->shown.edits;
    return STRATA_OK;
}
