/* differences.c - see differences.h. */
#include "api/files/commands/differences.h"

#include "api/files/disk/replacing.h"
#include "api/files/list/entry_state.h"
#include "api/files/rules/scan.h"
#include "api/files/views/adopted_pull.h"

/* --- after an update -------------------------------------------------------------------------- */

/* UINT64_MAX after an error. */
static uint64_t count_shared_edits(strata *s, const struct st_file_entry *e)
{
    ST_AUTO(st_tracked_end) struct st_tracked t = st_tracked_begin_unlisted(s, e->path);
    enum st_code code = st_document_edits(st_index_kv(s->index), st_str_of(t.entity), &s->read,
                                          &t.now.edits, &t.now.latest);
    return code == ST_OK ? t.now.edits : UINT64_MAX;
}

bool st_entry_lacks_edits(strata *s, const struct st_file_entry *e)
{
    struct st_shown shown;
    uint64_t shown_edits = st_shown_parse(e->file.base, &shown) ? shown.edits : 0;
    return count_shared_edits(s, e) > shown_edits;
}

static bool shows_all_edits(strata *s, const struct st_file_entry *e)
{
    struct st_shown shown;
    return e->content != 0 && st_shown_parse(e->file.base, &shown) &&
           shown.edits == count_shared_edits(s, e);
}

const char *st_file_why_unwritten(strata *s, const char *path, bool is_deleted)
{
    if (s->files == NULL)
        return "no worktree";

    struct st_file_stamp stamp;
    if (is_deleted)
        return st_files_stamp(s, path, &stamp) == ST_TYPE_FILE ? "deleted only elsewhere" : NULL;

    const struct st_file_entry *e = st_files_entry(s, path);
    if (e == NULL || strcmp(e->path, path) != 0)
        return "not tracked";
    if (e->kind == ST_ENTRY_VIEW)
        return "a view";
    if (st_entry_is_unshared(e))
        return st_file_refusal_text(e->refusal);

    const char *why = st_entry_why_held_back(e);
    if (why == NULL && !shows_all_edits(s, e))
        why = "not updated yet";
    return why;
}

/* --- before an update ------------------------------------------------------------------------- */

static bool is_unrecorded(strata *s, const struct st_file_entry *e, struct st_buf *text)
{
    if (!st_entry_has_text(e) || st_entry_why_held_back(e) != NULL || st_entry_is_unshared(e))
        return false;
    if (st_adopted_pull_waits(s, e))
        return true;

    struct st_file_stamp stamp;
    if (st_files_stamp(s, e->path, &stamp) != ST_TYPE_FILE)
        return e->scope == ST_SCOPE_DIRECTORY && e->content != 0;
    if (st_entry_unchanged(e, &stamp) || (e->content == 0 && stamp.size == 0))
        return false;

    /* Other times prove no edit, so the content decides. */
    char path[ST_PATH_SIZE];
    return st_files_path(s, e->path, path) != STRATA_OK ||
           st_files_read(s, path, text, NULL) != STRATA_OK ||
           st_checksum(text->p, text->n) != e->content;
}

int st_files_list_unrecorded(strata *s, struct st_buf *out)
{
    if (!st_files_find(s))
        return STRATA_OK;
    int code = st_files_list(s);
    if (code != STRATA_OK)
        return code;

    ST_AUTO(st_buf_release) struct st_buf text = st_buf_new();
    const struct st_file_list *r = &s->files->registry;
    for (size_t i = 0; i < r->count; i++)
        if (is_unrecorded(s, &r->list[i], &text))
            st_buf_add(out, r->list[i].path, strlen(r->list[i].path) + 1);

    code = st_folders_list_new(s, out);
    return code == STRATA_OK && out->failed ? st_lib_no_memory(s) : code;
}
