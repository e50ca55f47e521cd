/* removal_undo.c - finds the edits of a reported removal, to measure it or to undo it. */
#include "api/files/removals/removal_undo.h"

#include "api/facts/facts.h"
#include "api/files/recording/going_back.h"
#include "api/files/recording/rebase.h"
#include "api/files/rules/skill_links.h"
#include "api/files/versions/line_words.h"
#include "api/files/versions/presence.h"

static enum st_code find_edit(struct st_tracked *t, struct st_run_id id, uint64_t edit_count,
                              uint64_t *number, uint64_t *time_ms)
{
    struct st_past_op past;
    enum st_code code =
        st_history_find(t->s, st_str_of(t->entity), ST_STR(ST_DOCUMENT_TEXT), id.dot, id.op, &past);
    if (code == ST_OK) {
        *number = edit_count;
        for (uint64_t i = 0; i < past.newer_count; i++)
            *number = st_resets_step_back(&t->resets, *number);
        *time_ms = past.record.time.ms;
    }
    return code;
}

static enum st_code find_edits_of_cut(struct st_tracked *t, const struct st_file_removal *removal,
                                      struct st_undone *out)
{
    uint64_t edit_count = 0, first = 0, time_ms = 0;
    enum st_code code = st_document_edits(st_index_kv(t->s->index), st_str_of(t->entity),
                                          &t->s->read, &edit_count, NULL);
    if (code == ST_OK)
        code = find_edit(t, removal->last, edit_count, &out->edits_after, &time_ms);
    if (code == ST_OK)
        code = find_edit(t, removal->first, edit_count, &first, &time_ms);
    out->kind = ST_UNDONE_CUT;
    out->edits_before = first - 1;
    out->before_ms = time_ms - 1;
    return code;
}

static enum st_code find_edits_after_deletion(struct st_tracked *t, uint64_t deleted_ms,
                                              struct st_undone *out)
{
    *out = (struct st_undone){ST_UNDONE_DELETION, .edits_after = t->now.edits,
                              .before_ms = deleted_ms - 1};
    return st_history_edits_before(t->s, t->entity, deleted_ms, &out->edits_before);
}

static int find_edits(struct st_tracked *t, const struct st_file_removal *removal,
                      struct st_undone *out)
{
    int code = st_lib_begin(t->s);
    if (code != STRATA_OK)
        return code;

    enum st_code got = removal->deleted_ms != 0
                           ? find_edits_after_deletion(t, removal->deleted_ms, out)
                           : find_edits_of_cut(t, removal, out);
    if (got == ST_OK && st_resets_lack_text(&t->resets, out->edits_before))
        return st_lib_end_with(t->s, st_history_refuse_dropped(t->s, t->entity));
    if (got != ST_NOT_FOUND)
        return st_lib_end_with(t->s, got);

    st_lib_end(t->s);
    st_lib_fail(t->s, ST_NOT_FOUND, "this replica lacks the edit that removed the lines of %s",
                removal->path);
    return st_lib_hint(t->s, "run `strata sync`, or use `strata revert FILE --to TIME`");
}

/* How many saves had written the removed lines. The runs of one save are adjacent. */
static size_t count_cut_saves(const struct st_document *d, struct st_undone edits)
{
    size_t count = 0;
    const struct st_run *counted = NULL;
    for (size_t i = 0; i < d->run_count; i++) {
        const struct st_run *run = &d->runs[i];
        struct st_cuts cuts = run->cuts;
        for (struct st_cut cut; st_cut_take(&cuts, &cut);) {
            if (cut.edit <= edits.edits_before || cut.edit > edits.edits_after)
                continue;
            count += counted == NULL || st_dot_compare(counted->id.dot, run->id.dot) != 0;
            counted = run;
        }
    }
    return count;
}

int st_removal_texts_read(strata *s, const struct st_file_removal *removal,
                          struct st_removal_texts *out)
{
    ST_AUTO(st_tracked_end) struct st_tracked t = st_tracked_begin_unlisted(s, removal->path);
    struct st_undone edits = {0};
    *out = (struct st_removal_texts){.now = st_buf_new(), .undone = st_buf_new()};
    int code = st_tracked_read(&t);
    if (code == STRATA_OK)
        code = find_edits(&t, removal, &edits);
    if (code == STRATA_OK && edits.edits_before == t.text.edits)
        st_document_text(&t.text, &out->undone);
    else if (code == STRATA_OK)
        code = st_tracked_file_at(&t, edits.edits_before, 0, &out->undone);
    if (code != STRATA_OK)
        return code;

    out->lines.saves = count_cut_saves(&t.text, edits);
    out->is_deleted = st_tracked_is_deleted(&t);
    if (!out->is_deleted)
        st_document_text(&t.text, &out->now);
    bool has_memory = !out->now.failed && !out->undone.failed;
    return has_memory && st_removal_count_lines(out) ? STRATA_OK : st_lib_no_memory(s);
}

void st_removal_texts_release(struct st_removal_texts *texts)
{
    st_buf_release(&texts->now);
    st_buf_release(&texts->undone);
}

static int name_replaced_lines(struct st_tracked *t, const char *path, const struct st_buf *old)
{
    ST_AUTO(st_buf_release) struct st_buf now = st_buf_new();
    st_document_text(&t->text, &now);
    size_t count;
    if (old->failed || now.failed ||
        !st_lines_count_lacking(st_buf_str(old), st_buf_str(&now), &count))
        return st_lib_no_memory(t->s);

    if (count > 0)
        st_lib_notice(t->s, "%s: restoring replaces %zu %s; see `strata history %s`", path, count,
                      count == 1 ? "line" : "lines", st_lib_shell_word(t->s, t->entity));
    return STRATA_OK;
}

int st_removal_undo(strata *s, const struct st_file_removal *removal)
{
    if (removal->is_link)
        return st_skill_link_restore(s, removal->path);

    ST_AUTO(st_tracked_end) struct st_tracked t = st_tracked_begin_unlisted(s, removal->path);
    ST_AUTO(st_buf_release) struct st_buf old = st_buf_new();
    struct st_undone edits = {0};
    int code = st_tracked_read(&t);
    if (code == STRATA_OK)
        code = find_edits(&t, removal, &edits);
    if (code != STRATA_OK)
        return code;

    st_document_text(&t.text, &old);
    code = st_tracked_undo(&t, edits);
    if (code == STRATA_OK)
        code = name_replaced_lines(&t, removal->path, &old);
    return code == STRATA_OK ? st_tracked_close_removal_conflicts(&t, edits.before_ms) : code;
}
