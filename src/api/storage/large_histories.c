/* large_histories.c - finds the tracked files whose old versions take the most space. */
#include "api/internal/front_storage.h"

#include "api/files/tracked/stored_text.h"
#include "api/handle/handle.h"
#include "engine/eventual/tracked_text.h"

#include <stdio.h>

/* Appends the entity and a NUL, if the row is that of a file's text. */
static enum st_code note_file(void *entities, struct st_str key, struct st_str row)
{
    struct st_str entity, attribute;
    (void)row;
    if (!st_key_split(key, &entity, &attribute) ||
        !st_str_equal(attribute, ST_STR(ST_DOCUMENT_TEXT)))
        return ST_OK;

    st_buf_add_str(entities, entity);
    st_buf_add_char(entities, '\0');
    return ST_OK;
}

/* A binary version is one line, and its bytes are stored apart, in base64. Equal versions count twice. */
static uint64_t old_binary_size(const struct st_run *run, struct st_buf *scratch)
{
    struct st_pointer pointer;
    if (run->line_count != 1 || run->states[0] != ST_LINE_GONE)
        return 0;

    st_buf_reset(scratch);
    st_buf_add_str(scratch, run->text);
    st_buf_add_char(scratch, '\n');
    return st_pointer_parse(st_buf_str(scratch), &pointer) ? pointer.size * 4 / 3 : 0;
}

static enum st_code measure(strata *s, struct st_str entity, struct st_large_history *out)
{
    ST_AUTO(st_document_release) struct st_document d = {0};
    ST_AUTO(st_buf_release) struct st_buf text = st_buf_new();
    const struct st_kv *kv = st_index_kv(s->index);
    enum st_code code = st_document_read(kv, entity, UINT64_MAX, s->log.alloc, &d);
    if (code == ST_OK)
        code = st_document_edits(kv, entity, &s->read, &out->edits, NULL);
    if (code != ST_OK)
        return code;

    st_document_text(&d, &text);
    out->size = d.rows.n > text.n ? d.rows.n - text.n : 0;
    for (size_t i = 0; i < d.run_count; i++)
        out->size += old_binary_size(&d.runs[i], &text);

    (void)st_take_text(&entity, ST_DOCUMENT_PREFIX);
    (void)snprintf(out->path, sizeof out->path, "%.*s", (int)entity.n, entity.p);
    return text.failed ? ST_NO_MEMORY : ST_OK;
}

static void insert(struct st_large_histories *all, const struct st_large_history *one)
{
    size_t at = all->count;
    for (; at > 0 && all->list[at - 1].size < one->size; at--)
        if (at < ST_LARGE_HISTORIES_MAX)
            all->list[at] = all->list[at - 1];

    if (at < ST_LARGE_HISTORIES_MAX)
        all->list[at] = *one;
    if (all->count < ST_LARGE_HISTORIES_MAX)
        all->count++;
}

static enum st_code find_largest(strata *s, struct st_large_histories *out)
{
    ST_AUTO(st_buf_release) struct st_buf entities = st_buf_new();
    const struct st_kv *kv = st_index_kv(s->index);
    enum st_code code =
        kv->scan(kv->ctx, ST_STR("f" ST_DOCUMENT_PREFIX), ST_STR(""), note_file, &entities);
    if (entities.failed)
        return ST_NO_MEMORY;

    for (struct st_str rest = st_buf_str(&entities); code == ST_OK && rest.n > 0;) {
        struct st_large_history one;
        code = measure(s, st_take_until(&rest, '\0'), &one);
        if (code == ST_OK && one.size >= ST_LARGE_HISTORY_SIZE_MIN)
            insert(out, &one);
    }
    return code;
}

int st_large_histories_get(strata *s, struct st_large_histories *out)
{
    out->count = 0;
    int code = st_lib_begin(s);
    return code == STRATA_OK ? st_lib_end_with(s, find_largest(s, out)) : code;
}
