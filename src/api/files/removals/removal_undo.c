/*
 * removal_undo.c - the text that a file would have without a removal, and the edit that restores it.
 *
 * A removed line keeps its place among the others (engine/eventual/tracked_text.h). So showing it
 * again needs no merge, and every later edit stays.
 */
#include "api/files/removals/removals.h"

#include "api/facts/facts.h"
#include "api/files/tracked/tracked_skipped_names.h"
#include "base/util/hash_map.h"
#include "engine/merge/json_scan.h"

/* The edits of a removal, as this replica counts them. */
struct undone_edits {
    uint64_t first, last;
    bool keeps_their_lines; /* those that they added */
    uint64_t before_ms;
};

static enum st_code find_edit(struct st_tracked *t, struct st_run_id id, uint64_t edit_count,
                              uint64_t *number, uint64_t *time_ms)
{
    struct st_past_op past;
    enum st_code code =
        st_history_find(t->s, st_str_of(t->entity), ST_STR(ST_DOCUMENT_TEXT), id.dot, id.op, &past);
    if (code == ST_OK) {
        *number = edit_count - past.newer_count;
        *time_ms = past.record.time.ms;
    }
    return code;
}

static enum st_code find_edits_of_cut(struct st_tracked *t, const struct st_file_removal *removal,
                                      struct undone_edits *out)
{
    uint64_t edit_count = 0, time_ms = 0;
    enum st_code code = st_document_edits(st_index_kv(t->s->index), st_str_of(t->entity),
                                          &t->s->read, &edit_count, NULL);
    if (code == ST_OK)
        code = find_edit(t, removal->last, edit_count, &out->last, &time_ms);
    if (code == ST_OK)
        code = find_edit(t, removal->first, edit_count, &out->first, &time_ms);
    out->before_ms = time_ms - 1;
    return code;
}

/* A deletion removes no line, but a new file with the same name does. That file's lines stay. */
static enum st_code find_edits_after_deletion(struct st_tracked *t, uint64_t deleted_ms,
                                              struct undone_edits *out)
{
    struct st_past_op latest;
    uint64_t edits_before, before_ms = deleted_ms - 1;
    enum st_code code = st_history_edit_until(t->s, t->entity, before_ms, &latest, &edits_before);
    *out = (struct undone_edits){edits_before + 1, UINT64_MAX, true, before_ms};
    return code;
}

static int find_edits(struct st_tracked *t, const struct st_file_removal *removal,
                      struct undone_edits *out)
{
    int code = st_lib_begin(t->s);
    if (code != STRATA_OK)
        return code;

    enum st_code got = removal->deleted_ms != 0
                           ? find_edits_after_deletion(t, removal->deleted_ms, out)
                           : find_edits_of_cut(t, removal, out);
    if (got != ST_NOT_FOUND)
        return st_lib_end_with(t->s, got);

    st_lib_end(t->s);
    st_lib_fail(t->s, ST_NOT_FOUND, "this replica lacks the edit that removed the lines of %s",
                removal->path);
    return st_lib_hint(t->s, "run `strata sync`, or use `strata revert FILE --to TIME`");
}

/* Counts the lines that came after the removal. One may be a removed line that someone put back. */
static void count_later_lines(const struct st_document *d, struct undone_edits edits,
                              struct st_map *later)
{
    for (const struct st_run *run = d->runs; run < d->runs + d->run_count; run++) {
        bool is_later = edits.keeps_their_lines ? run->edit >= edits.first : run->edit > edits.last;
        for (uint32_t line = 0; is_later && line < run->line_count; line++)
            if (run->states[line] == ST_LINE_SHOWN && st_line_words(st_run_line(run, line)).n > 0)
                ++*st_map_at(later, 0, st_run_line(run, line));
    }
}

static void show_removed_lines(struct st_run *run, struct undone_edits edits, struct st_map *later)
{
    struct st_cuts cuts = run->cuts;
    struct st_cut cut;
    while (st_cut_take(&cuts, &cut)) {
        if (cut.edit < edits.first || cut.edit > edits.last)
            continue;
        for (uint32_t line = cut.first; line < cut.first + cut.count; line++) {
            struct st_str text = st_run_line(run, line);
            bool is_heading = st_text_starts(text, "#"); /* the lines below it need it */
            if (!is_heading && st_map_get(later, 0, text) > 0)
                --*st_map_at(later, 0, text);
            else
                run->states[line] = ST_LINE_SHOWN;
        }
    }
}

/* A new text of the file may have begun with the old title. Then the text has that once. */
static void drop_repeated_title(struct st_buf *text, const struct st_map *later)
{
    struct st_str rest = st_buf_str(text);
    struct st_str title = st_take_until(&rest, '\n');
    if (!st_text_starts(title, "# ") || st_map_get(later, 0, title) == 0)
        return;

    while (rest.n > 0) {
        size_t start = text->n - rest.n;
        if (st_str_equal(st_take_until(&rest, '\n'), title)) {
            memmove(text->p + start, rest.p, rest.n);
            st_buf_truncate(text, start + rest.n);
            return;
        }
    }
}

static int write_undone(struct st_tracked *t, struct undone_edits edits, struct st_buf *out)
{
    ST_AUTO(st_document_release) struct st_document d = {0};
    int code = st_tracked_read_at(t, t->now.edits, &d);
    if (code != STRATA_OK || d.run_count == 0)
        return code;

    struct st_map later = {0};
    count_later_lines(&d, edits, &later);
    for (struct st_run *run = d.runs; run < d.runs + d.run_count; run++) {
        if (run->edit < edits.first)
            show_removed_lines(run, edits, &later);
        else if (run->edit <= edits.last && !edits.keeps_their_lines)
            memset(run->states, ST_LINE_GONE, run->line_count);
    }
    st_document_order(&d);
    st_document_text(&d, out);
    drop_repeated_title(out, &later);
    return st_map_release(&later) && !out->failed ? STRATA_OK : st_lib_no_memory(t->s);
}

int st_removal_texts_read(strata *s, const struct st_file_removal *removal,
                          struct st_removal_texts *out)
{
    ST_AUTO(st_tracked_end) struct st_tracked t = st_tracked_begin_unlisted(s, removal->path);
    struct undone_edits edits = {0};
    *out = (struct st_removal_texts){.now = st_buf_new(), .undone = st_buf_new()};
    int code = st_tracked_read(&t);
    if (code == STRATA_OK)
        code = find_edits(&t, removal, &edits);
    if (code == STRATA_OK)
        code = write_undone(&t, edits, &out->undone);
    if (code != STRATA_OK)
        return code;

    out->is_deleted = st_tracked_is_deleted(&t);
    if (!out->is_deleted)
        st_document_text(&t.text, &out->now);
    return !out->now.failed && st_removal_count_lines(out) ? STRATA_OK : st_lib_no_memory(s);
}

void st_removal_texts_release(struct st_removal_texts *texts)
{
    st_buf_release(&texts->now);
    st_buf_release(&texts->undone);
}

/* Old and new lines of a JSON file may not fit together. Then only the old text is of any use. */
static int keep_json_valid(struct st_tracked *t, const char *path, struct undone_edits edits,
                           struct st_buf *text)
{
    if (!st_name_has_extension(path, "json") || st_json_valid(st_buf_str(text)))
        return STRATA_OK;

    ST_AUTO(st_buf_release) struct st_buf before = st_buf_new();
    int code = st_tracked_file_at(t, edits.first - 1, 0, &before);
    if (code != STRATA_OK || !st_json_valid(st_buf_str(&before)))
        return code;

    st_buf_reset(text);
    st_buf_add_str(text, st_buf_str(&before));
    st_lib_notice(t->s, "%s: its later edits do not fit the restored JSON; see `strata history %s`",
                  path, st_lib_shell_word(t->s, t->entity));
    return text->failed ? st_lib_no_memory(t->s) : STRATA_OK;
}

int st_removal_undo(strata *s, const struct st_file_removal *removal)
{
    ST_AUTO(st_tracked_end) struct st_tracked t = st_tracked_begin_unlisted(s, removal->path);
    ST_AUTO(st_buf_release) struct st_buf text = st_buf_new();
    struct undone_edits edits = {0};
    int code = st_tracked_read(&t);
    if (code == STRATA_OK)
        code = find_edits(&t, removal, &edits);
    if (code == STRATA_OK)
        code = write_undone(&t, edits, &text);
    if (code == STRATA_OK)
        code = keep_json_valid(&t, removal->path, edits, &text);
    return code == STRATA_OK ? st_tracked_put_back(&t, st_buf_str(&text), edits.before_ms) : code;
}
