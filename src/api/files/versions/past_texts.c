/* past_texts.c - the text of a tracked file at a past time. */
#include "api/files/versions/past_texts.h"

#include "api/facts/facts.h"
#include "api/files/versions/heads_merge.h"
#include "api/files/versions/save_sets.h"
#include "api/files/versions/save_texts.h"

int st_tracked_read_past(struct st_tracked *t, uint64_t as_of_ms, struct st_past_text *out)
{
    *out = (struct st_past_text){.text = st_buf_new()};
    int code = st_lib_begin(t->s);
    if (code != STRATA_OK)
        return code;

    ST_AUTO(st_saves_release) struct st_saves h = st_saves_begin(t, t->now.edits);
    struct st_save_set set = as_of_ms != 0 ? st_saves_as_of(&h, as_of_ms) : ST_ALL_SAVES;
    out->has_edits = !st_set_is_empty(set);
    st_buf_add_str(&out->text, st_saves_merge(&h, set, NULL));

    st_saves_show(&h, set);
    st_document_sort(&h.lines);
    out->lines = h.lines;
    h.lines = (struct st_document){0};
    return st_lib_end_with(t->s, out->text.failed ? ST_NO_MEMORY : h.code);
}

void st_past_text_release(struct st_past_text *past)
{
    st_document_release(&past->lines);
    st_buf_release(&past->text);
}

int st_tracked_refuse_early_time(struct st_tracked *t)
{
    st_lib_fail(t->s, ST_NOT_FOUND, "%s was not tracked yet at that time", t->e->path);
    return st_lib_hint_format(t->s, "`strata log --all --file %s` lists its edits",
                              st_lib_shell_word(t->s, t->e->path));
}

int st_tracked_refuse_dropped(struct st_tracked *t)
{
    return st_lib_index_fault(t->s, st_history_refuse_dropped(t->s, t->entity));
}

int st_tracked_read_as_of(struct st_tracked *t, uint64_t as_of_ms, struct st_past_text *out)
{
    int code = st_tracked_read(t);
    if (code == STRATA_OK && as_of_ms == 0 && t->merge.is_dropped)
        code = st_tracked_refuse_dropped(t);
    if (code == STRATA_OK)
        code = st_tracked_read_past(t, as_of_ms, out);
    return code == STRATA_OK && !out->has_edits ? st_tracked_refuse_early_time(t) : code;
}
