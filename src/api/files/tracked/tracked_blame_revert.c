/* tracked_blame_revert.c - the author of each line of a tracked file, and the way back to an older text. */
#include "api/files/tracked/tracked.h"

#include "api/facts/facts.h"
#include "engine/markdown/text_edit.h"

static int read_as_of(struct st_tracked *t, uint64_t as_of_ms, struct st_document *out)
{
    struct st_past_op last;
    uint64_t edits = 0;
    if (as_of_ms == 0)
        return st_tracked_read_at(t, UINT64_MAX, out);
    int code = st_lib_begin(t->s);
    if (code == STRATA_OK)
        code =
            st_lib_end_with(t->s, st_history_edit_until(t->s, t->entity, as_of_ms, &last, &edits));
    if (code != STRATA_OK)
        return code;
    if (edits > 0)
        return st_tracked_read_at(t, edits, out);
    st_lib_fail(t->s, ST_NOT_FOUND, "%s was not tracked yet at that time", t->e->path);
    return st_lib_hint_format(t->s, "`strata log --all --file %s` lists its edits",
                              st_lib_shell_word(t->s, t->e->path));
}

int strata_file_lines(strata *s, const char *path, uint64_t as_of_ms,
                      int (*visit)(void *arg, const strata_line *line), void *arg)
{
    ST_ENTER(s);
    struct st_file_entry *e;
    int code = st_files_list(s);
    if (code == STRATA_OK)
        code = st_tracked_entry(s, path, &e);
    if (code != STRATA_OK)
        return code;
    e->is_dropped = e->is_new; /* without the lock, a deleted file's entry serves only this call */
    ST_AUTO(st_tracked_end) struct st_tracked t = st_tracked_begin(s, e);
    code = read_as_of(&t, as_of_ms, &t.text);
    for (size_t i = 0; code == STRATA_OK && i < t.text.span_count; i++) {
        const struct st_span *span = &t.text.spans[i];
        const struct st_run *run = &t.text.runs[span->run];
        const char *agent = st_arena_text(&s->arena, run->agent);
        if (agent == NULL)
            return st_lib_no_memory(s);
        for (uint32_t k = 0; code == STRATA_OK && k < span->count; k++) {
            struct st_str text = st_run_line(run, span->first + k);
            code = visit(arg, &(strata_line){text.p, text.n, agent, run->time.ms});
        }
    }
    return code < 0 ? code : STRATA_OK;
}

static int record_revert(strata *s, struct st_file_entry *e, uint64_t as_of_ms, bool *changed)
{
    ST_AUTO(st_tracked_end) struct st_tracked t = st_tracked_begin(s, e);
    ST_AUTO(st_document_release) struct st_document then = {0};
    ST_AUTO(st_buf_release) struct st_buf text = st_buf_new();
    int code = read_as_of(&t, as_of_ms, &then);
    if (code == STRATA_OK)
        code = st_tracked_read(&t);
    if (code != STRATA_OK)
        return code;
    st_document_text(&then, &text);
    t.failed = text.failed || st_edit_find(&t.text, st_str_of(t.entity), st_buf_str(&text), false,
                                           &t.ops) != ST_OK;
    for (size_t i = 0; i < t.ops.count; i++)
        t.ops.list[i].agent = st_str_of(s->agent);
    *changed = t.ops.count > 0;
    return st_tracked_apply(&t);
}

int strata_file_revert(strata *s, const char *path, uint64_t as_of_ms, bool *changed)
{
    ST_ENTER(s);
    struct st_file_entry *e;
    *changed = false;
    int code = st_files_begin(s);
    if (code != STRATA_OK)
        return code;
    code = st_tracked_entry(s, path, &e);
    if (code == STRATA_OK) /* an edit that is not recorded yet belongs in the history */
        code = st_document_update(s, e, ST_VIEW_DIRTY);
    if (code == STRATA_OK)
        code = record_revert(s, e, as_of_ms, changed);

    bool is_restored = false;
    if (code == STRATA_OK) {
        e->is_dropped = false;
        code = st_document_keep(s, e, &is_restored);
    }
    *changed = *changed || is_restored;
    if (code == STRATA_OK)
        code = st_document_update(s, e, ST_VIEW_DIRTY | ST_VIEW_FORCE);
    return st_files_end(s, code);
}
