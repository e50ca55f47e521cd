/* return_answer.c - the operator's answer about a file that one replica has deleted or renamed, and another has edited. */
#include "api/files/commands/renames.h"
#include "api/files/recording/emptied_folders.h"
#include "api/files/recording/gate.h"
#include "api/files/recording/presence_write.h"
#include "api/files/recording/rebase.h"
#include "api/files/removals/removal_review.h"
#include "api/files/saves/edits.h"
#include "api/files/saves/file_update.h"
#include "api/files/update/locking.h"
#include "api/files/versions/common_entries.h"
#include "api/files/versions/merge_sides.h"
#include "api/files/versions/presence.h"
#include "api/files/versions/stored_text.h"

/* A renamed note often gets a new title, and the edits are meant for it all the same. So they get that title too. */
static void follow_title(enum st_format format, struct st_str renamed, struct st_buf *text,
                         struct st_str old_title)
{
    struct st_str title = st_title_line(format, renamed);
    bool has_old_title = st_str_equal(st_title_line(format, st_buf_str(text)), old_title);
    if (title.n == 0 || old_title.n == 0 || !has_old_title)
        return;

    ST_AUTO(st_buf_release) struct st_buf old = *text;
    *text = st_buf_new();
    st_buf_add_str(text, title);
    st_buf_add_str(text, st_text_from(st_buf_str(&old), old_title.n));
    text->failed |= old.failed;
}

/* Someone may have copied the edits over already, and they must not appear twice. */
static int merge_edits(struct st_tracked *from, struct st_tracked *to, struct st_str deleted,
                       struct st_buf *out)
{
    ST_AUTO(st_buf_release)
    struct st_buf old = st_buf_new(), edited = st_buf_new(), base = st_buf_new();
    st_buf_add_str(&old, deleted);
    st_document_text(&from->text, &edited);
    st_document_text(&to->text, out);

    enum st_format format = st_format_of(to->entity);
    follow_title(format, st_buf_str(out), &old, st_title_line(format, deleted));
    follow_title(format, st_buf_str(out), &edited, st_title_line(format, deleted));
    struct st_merge_input input = {
        format, .texts = {st_buf_str(&old), st_buf_str(&edited), st_buf_str(out)}};
    input.unit = st_stored_merge_unit(to->e->path, to->e->is_whole, input.texts);
    st_base_with_common_entries(&input, &base);
    if (old.failed || edited.failed || base.failed || out->failed)
        return st_lib_no_memory(to->s);

    struct st_merge_side list[] = {
        {st_tracked_latest_author(to), .text = st_buf_str(out)},
        {st_tracked_latest_author(from), st_buf_str(&edited), .base = st_buf_str(&base)}};
    return st_tracked_merge_sides(to, list, &to->conflicts, out);
}

static int move_edits(strata *s, const struct st_rename *rename)
{
    ST_AUTO(st_tracked_end)
    struct st_tracked from = st_tracked_begin(s, st_files_entry(s, rename->from)),
                      to = st_tracked_begin(s, st_files_entry(s, rename->to));
    int code = st_tracked_update(&from, ST_REQUEST_NONE);
    if (code == STRATA_OK)
        code = st_tracked_update(&to, ST_REQUEST_NONE);
    if (code != STRATA_OK)
        return code;
    if (to.e->is_dropped || to.e->file.held) {
        st_lib_fail(s, ST_CONFLICT, "%s is deleted or on hold, so %s stays", rename->to,
                    rename->from);
        return st_lib_hint(s, "see `strata pending`");
    }

    ST_AUTO(st_buf_release) struct st_buf merged = st_buf_new();
    to.author = s->agent[0] != '\0' ? s->agent : s->files->agent;
    code = merge_edits(&from, &to, rename->base, &merged);
    if (code == STRATA_OK)
        code =
            st_tracked_record_lines(&to, st_buf_str(&merged), ST_ACTION_RECORD, ST_BASE_CURRENT, 0);
    return code == STRATA_OK ? st_tracked_update(&to, ST_REQUEST_NONE) : code;
}

static int answer_file(strata *s, const char *path, bool keeps)
{
    struct st_file_entry *e = st_files_entry(s, path);
    if (e == NULL || e->is_dropped || e->problem != ST_PROBLEM_RETURNED)
        return st_lib_fail(s, ST_NOT_FOUND, "%s awaits no such answer", path);

    st_removals_are_ordered(s);
    int code = keeps ? st_document_keep(s, e, &(bool){false}) : st_document_delete(s, e);
    return code == STRATA_OK && keeps ? st_document_update(s, e, ST_VIEW_STALE) : code;
}

int st_return_answer(strata *s, const char *path, bool keeps)
{
    ST_ENTER(s);
    int code = st_files_begin(s);
    return code == STRATA_OK ? st_files_end(s, answer_file(s, path, keeps)) : code;
}

/* The folders came back only for the edited files. So they go again, here and through the note on other replicas. */
static int remove_empty_folders(strata *s, const struct st_rename *rename)
{
    struct st_pathname folder = st_path_in(".", "%s", rename->from);
    for (uint64_t i = 0; i < rename->gone_folder_count && st_path_cut_name(folder.text); i++)
        st_directory_remove(st_path_in(s->files->root, "%s", folder.text).text);

    ST_AUTO(st_tracked_end) struct st_tracked t = st_tracked_begin_unlisted(s, rename->from);
    int code = st_tracked_read(&t);
    if (code != STRATA_OK || !st_tracked_is_deleted(&t))
        return code;
    st_tracked_note_gone_folders(&t, t.presence.gone_folder_count);
    return st_tracked_apply(&t);
}

static int answer_renames(strata *s, const char *subject, bool keeps, size_t *count)
{
    ST_AUTO(st_renames_release) struct st_renames all = {0};
    int code = st_renames_find(s, &all);
    for (size_t i = 0; code == STRATA_OK && i < all.count; i++) {
        if (strcmp(all.list[i].subject, subject) != 0)
            continue;
        if (!keeps)
            code = move_edits(s, &all.list[i]);
        if (code == STRATA_OK)
            code = answer_file(s, all.list[i].from, keeps);
        ++*count;
    }

    for (size_t i = 0; code == STRATA_OK && !keeps && i < all.count; i++)
        if (strcmp(all.list[i].subject, subject) == 0)
            code = remove_empty_folders(s, &all.list[i]);
    return code;
}

int st_rename_answer(strata *s, const char *subject, bool keeps, size_t *count)
{
    ST_ENTER(s);
    *count = 0;
    int code = st_files_begin(s);
    return code == STRATA_OK ? st_files_end(s, answer_renames(s, subject, keeps, count)) : code;
}
