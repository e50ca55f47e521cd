/* large_histories.c - finds the tracked files whose old versions take the most space. */
#include "api/internal/front_storage.h"

#include "api/files/list/worktree.h"
#include "engine/eventual/tracked_text_presence.h"

#include <stdio.h>
#include <sys/param.h>

/* The size of a file that is not on this disk. A deleted one has 0. */
static enum st_code recorded_size(strata *s, struct st_str entity, uint64_t *size)
{
    ST_AUTO(st_buf_release) struct st_buf text = st_buf_new();
    const struct st_kv *kv = st_index_kv(s->index);
    struct st_file_presence presence;
    enum st_code code = st_file_presence_read(kv, entity, &s->read, &presence);
    if (code == ST_OK && presence.deletion_count == 0)
        code = st_document_file(kv, entity, UINT64_MAX, s->log.alloc, &text);
    *size = text.n;
    return code;
}

static enum st_code measure(strata *s, struct st_str entity, struct st_file_size stored,
                            struct st_large_history *out)
{
    struct st_str name = entity;
    (void)st_take_text(&name, ST_DOCUMENT_PREFIX);
    (void)snprintf(out->path, sizeof out->path, "%.*s", (int)name.n, name.p);

    /* The path is absolute, so that the advice works in any subdirectory. */
    struct st_pathname path = st_path_in(st_files_find(s) ? s->files->root : ".", "%s", out->path);
    uint64_t size = st_file_stamp_follow(path.text).size;
    enum st_code code =
        st_document_edits(st_index_kv(s->index), entity, &s->read, &out->edits, NULL);
    if (code == ST_OK && size == 0)
        code = recorded_size(s, entity, &size);

    uint64_t current = size > 0 ? MAX(size, stored.last_parts) : 0;
    out->size = stored.total - MIN(current, stored.total);
    if (out->size > ST_EXCESSIVE_HISTORY_SIZE && out->size / ST_EXCESSIVE_HISTORY_FACTOR > size)
        (void)snprintf(out->advice, sizeof out->advice,
                       "`strata track --except %s` keeps its later versions local; an operator "
                       "drops old versions of all files with `strata archive --drop-versions "
                       "--older-than 1d` (default: 30d)",
                       st_lib_shell_word(s, path.text));
    return code;
}

static bool comes_before(const struct st_large_history *a, const struct st_large_history *b)
{
    bool a_is_excessive = a->advice[0] != '\0', b_is_excessive = b->advice[0] != '\0';
    return a_is_excessive != b_is_excessive ? a_is_excessive : a->size > b->size;
}

static void insert(struct st_large_histories *all, const struct st_large_history *one)
{
    size_t at = all->count;
    for (; at > 0 && comes_before(one, &all->list[at - 1]); at--)
        if (at < ST_LARGE_HISTORIES_MAX)
            all->list[at] = all->list[at - 1];

    if (at < ST_LARGE_HISTORIES_MAX)
        all->list[at] = *one;
    if (all->count < ST_LARGE_HISTORIES_MAX)
        all->count++;
}

static enum st_code find_largest(strata *s, uint64_t size_min, struct st_large_histories *out)
{
    ST_AUTO(st_buf_release) struct st_buf files = st_buf_new();
    enum st_code code = st_index_large_files(s->index, size_min, &files);

    struct st_str rest = st_buf_str(&files), entity;
    struct st_file_size stored;
    while (code == ST_OK && st_large_file_take(&rest, &entity, &stored)) {
        struct st_large_history one = {0};
        code = measure(s, entity, stored, &one);
        if (code == ST_OK && one.size >= size_min)
            insert(out, &one);
    }
    return code;
}

int st_large_histories_get(strata *s, uint64_t size_min, struct st_large_histories *out)
{
    out->count = 0;
    int code = st_lib_begin(s);
    return code == STRATA_OK ? st_lib_end_with(s, find_largest(s, size_min, out)) : code;
}
