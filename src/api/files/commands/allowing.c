/* allowing.c - the operator's answer to a file that is on hold for a secret, as a copy, or as an archive. */
#include "api/files/clients/own_memory.h"
#include "api/files/disk/replacing.h"
#include "api/files/git/encrypted_paths.h"
#include "api/files/list/entry_state.h"
#include "api/files/recording/new_secrets.h"
#include "api/files/rules/copy_holds.h"
#include "api/files/saves/file_update.h"
#include "api/files/update/locking.h"
#include "api/files/views/views.h"

static int allow_file(strata *s, struct st_file_entry *e, const char *where)
{
    ST_AUTO(st_tracked_end) struct st_tracked t = st_tracked_begin(s, e);
    int code = st_files_path(s, e->path, t.path);
    if (code == STRATA_OK)
        code = st_files_read(s, t.path, &t.file, NULL);
    if (code == STRATA_OK)
        code = st_copy_allow(s, e, where);
    if (code != STRATA_OK)
        return code;

    e->file.holds_edits = false;
    st_plain_text_allow(s, e->path);
    st_secrets_add_known(s, st_buf_str(&t.file));
    if (e->kind == ST_ENTRY_VIEW)
        return st_view_update(s, e, ST_VIEW_DIRTY);

    /* The hold may date from `track`. Then the file still has to join the shared text. */
    s->files->is_adopting = true;
    code = st_tracked_update(&t, ST_REQUEST_ALLOW);
    e->file.adopted_edits = 0; /* so it does not give way to a template that is still on its way */
    return st_refusal_is_of_memory(t.refusal) ? STRATA_OK : code;
}

int st_secret_allow(strata *s, const char *given)
{
    ST_ENTER(s);
    char path[ST_PATH_SIZE];
    int code = st_files_begin(s);
    if (code != STRATA_OK)
        return code;

    struct st_file_list *r = &s->files->registry;
    size_t count = 0;
    code = st_path_is_directory(given) ? st_files_relative_any(s, given, path)
                                       : st_files_relative(s, given, path);
    const struct st_file_entry *named = code == STRATA_OK ? st_files_entry(s, path) : NULL;
    const char *where = named != NULL ? named->path : path; /* its letter case may differ */
    for (size_t i = 0; code == STRATA_OK && i < r->count; i++) {
        bool is_held =
            r->list[i].problem == ST_PROBLEM_SECRET && !st_entry_is_held_as_ignored(&r->list[i]);
        if (!is_held || !st_path_is_within(r->list[i].path, where))
            continue;
        if (r->list[i].refusal == ST_REFUSAL_SECRET && st_path_is_directory(where))
            st_lib_notice(s, "the answer covers %s, which seems to have a secret", r->list[i].path);
        code = allow_file(s, &r->list[i], where);
        s->files->privacy.allowed = NULL;
        count++;
    }

    /* The answer may cover other archives. One that stays on hold has its item. */
    for (size_t i = 0; code == STRATA_OK && count > 0 && i < r->count; i++)
        if (r->list[i].refusal == ST_REFUSAL_ARCHIVE)
            (void)st_document_update(s, &r->list[i], ST_VIEW_DIRTY);

    if (code == STRATA_OK && count == 0) {
        st_lib_fail(s, ST_NOT_FOUND, "%s is not on hold for a secret", path);
        code = st_lib_hint(s, "`strata pending` lists such files");
    }
    return st_files_end(s, code);
}
