/*
 * inherited_files.c - a further work tree of a repository follows the files of the main one.
 *
 * A tree that has no list of its own takes the tracked files and adopted queues of the main tree,
 * once. What Git has checked out there is no edit. So a text that Strata does not know is left alone.
 *
 * The commit of a task of `run` is checked, reviewed and landed by itself, so it must have only that
 * task's lines. So its tree follows no tracked file that Git has. There the file is an ordinary one, and
 * the main tree records its lines when they land. What the tree does follow stays out of its commits.
 *
 * Code has to pass the check before other machines get it. So a task's worktree never records code, whether
 * Git has the file or not. st_tracked_append() enforces that.
 *
 * A tracked directory may cover the whole project. So no further tree takes that rule, and of its files
 * only those that Git does not have there.
 */
#include "api/files/update/inherited_files.h"

#include "api/files/disk/replacing.h"
#include "api/files/git/directory_questions.h"
#include "api/files/git/file_questions.h"
#include "api/files/list/linked_worktree.h"
#include "api/files/recording/task_edits.h"
#include "api/files/rules/exceptions.h"
#include "api/files/rules/new_entries.h"
#include "api/files/saves/file_update.h"
#include "api/files/update/locking.h"
#include "api/files/versions/earlier_texts.h"
#include "api/files/versions/stored_bytes.h"
#include "api/files/views/views.h"
#include "base/os/trace.h"
#include "engine/markdown/queue_file.h"

#include <stdio.h>

/* --- tracked files ---------------------------------------------------------------------------- */

static bool is_shared_text(struct st_tracked *t)
{
    ST_AUTO(st_buf_release) struct st_buf lines = st_buf_new();
    uint64_t edits = 0;
    (void)st_tracked_lines_of(t, st_buf_str(&t->file), &lines);
    return !lines.failed && st_tracked_read(t) == STRATA_OK &&
           st_tracked_find(t, st_buf_str(&lines), &edits) == STRATA_OK &&
           (edits > 0 || t->now.edits == 0);
}

static int inherit_file(strata *s, const struct st_file_entry *from)
{
    const char *path = from->path;
    struct st_file_entry *e =
        st_files_add(s, &(struct st_file_entry){.kind = ST_ENTRY_FILE,
                                                .path = path,
                                                .is_whole = from->is_whole,
                                                .file.holds_edits = from->file.holds_edits});
    if (e == NULL)
        return s->error.code;

    ST_AUTO(st_tracked_end) struct st_tracked t = st_tracked_begin(s, e);

    /* An agent must not build on code that a commit has yet to bring. But none brings an ignored file. */
    bool has_to_land = st_tracked_read(&t) == STRATA_OK && st_tracked_has_to_land(&t);
    e->is_dropped = has_to_land && !st_git_ignores(s, path);
    if (e->is_dropped)
        return STRATA_OK;

    int code = st_files_path(s, path, t.path);
    if (code == STRATA_OK)
        code = st_files_read(s, t.path, &t.file, &t.stamp);
    if (code == STRATA_NOT_FOUND)
        return st_document_update(s, e, ST_VIEW_DIRTY | ST_VIEW_FORCE);
    if (code != STRATA_OK)
        return code;

    if (is_shared_text(&t) || !st_git_has_unchanged(s, path))
        return st_document_update(s, e, ST_VIEW_DIRTY);

    e->file.held = true;
    st_files_looked(s, e, &t.stamp, st_buf_str(&t.file));
    return STRATA_OK;
}

/* --- adopted queues --------------------------------------------------------------------------- */

static bool is_adopted_queue(const struct st_file_entry *e)
{
    return e->kind == ST_ENTRY_VIEW && strcmp(e->view.name, st_view_adopted_queue.name) == 0;
}

/* Without its marker, the text is from before the adoption, and would undo what happened since. */
static int inherit_queue(strata *s, const struct st_file_entry *from)
{
    ST_AUTO(st_buf_release) struct st_buf text = st_buf_new();
    char path[ST_PATH_SIZE];
    struct st_file_stamp stamp;
    if (st_files_path(s, from->path, path) != STRATA_OK ||
        st_files_read(s, path, &text, &stamp) != STRATA_OK)
        return STRATA_OK;

    ST_AUTO(st_queue_file_release) struct st_queue_file file = {0};
    if (st_queue_file_read(st_buf_str(&text), &file) != ST_OK || file.marker_count != 1)
        return STRATA_OK;

    /* If Strata wrote the file after every change, each commit of each agent would have it. */
    struct st_file_entry entry = {.kind = ST_ENTRY_VIEW,
                                  .view.name = from->view.name,
                                  .view.subject = from->view.subject,
                                  .path = from->path,
                                  .view.committed = true};
    struct st_file_entry *e = st_files_add(s, &entry);
    if (e == NULL)
        return s->error.code;

    /* An edit counts from the version that the marker names. */
    snprintf(e->view.rendering, sizeof e->view.rendering, "%s", file.name);

    if (st_git_has_unchanged(s, from->path))
        st_files_looked(s, e, &stamp, st_buf_str(&text));
    return STRATA_OK;
}

/* --- all of them ------------------------------------------------------------------------------ */

static int inherit_entry(strata *s, const struct st_file_entry *from)
{
    if (from->kind == ST_ENTRY_FILE)
        return inherit_file(s, from);
    if (from->kind == ST_ENTRY_VIEW)
        return inherit_queue(s, from);
    if (st_entry_is_exception(from) && st_path_is_excepted(s, from->path))
        return STRATA_OK;

    struct st_file_entry pattern = {
        .kind = ST_ENTRY_RULE, .scope = from->scope, .path = from->path};
    if (st_entry_is_exception(from))
        pattern.looked_ns = from->looked_ns; /* so it ends with the original */
    return st_files_add(s, &pattern) != NULL ? STRATA_OK : s->error.code;
}

/* A new file of a pattern reaches the main tree only in a commit, unless Git ignores it. */
static bool is_inherited(strata *s, const struct st_file_entry *e, bool is_task)
{
    if (e->kind == ST_ENTRY_VIEW)
        return is_adopted_queue(e);
    if (e->kind == ST_ENTRY_FILE)
        return e->scope != ST_SCOPE_DIRECTORY || e->content != 0;
    if (e->kind == ST_ENTRY_FOLDER || e->scope == ST_SCOPE_DIRECTORY)
        return false;
    return !is_task || e->scope == ST_SCOPE_NONE || st_git_ignores(s, e->path);
}

static bool must_be_uncommitted(const struct st_file_entry *e, bool is_task)
{
    return e->kind == ST_ENTRY_FILE &&
           (is_task || (e->scope == ST_SCOPE_DIRECTORY && !e->file.is_named));
}

static void drop_committed(strata *s, struct st_file_list *list, bool is_task)
{
    ST_AUTO(st_buf_release) struct st_buf paths = st_buf_new();
    bool is_known = st_git_index_paths(s, &paths);
    for (size_t i = 0; !is_known && i < list->count; i++)
        list->list[i].is_dropped |= must_be_uncommitted(&list->list[i], is_task);

    for (struct st_str rest = st_buf_str(&paths); is_known && rest.n > 0;) {
        const char *path = st_take_until(&rest, '\0').p;
        struct st_file_entry *e = st_file_list_find(list, s->files->root, path);
        if (e != NULL && must_be_uncommitted(e, is_task))
            e->is_dropped = true;
    }
}

void st_files_heritage(strata *s, struct st_file_list *out)
{
    if (!st_files_is_linked_worktree(s) || st_files_is_tree_of_lander(s))
        return;

    st_files_load_main_list(s, "files", out);
    st_files_load_main_list(s, "tracked", out);
    if (out->count > 0 && !st_exceptions_apply(s, out))
        st_file_list_release(out);
    bool is_task = out->count > 0 && st_files_is_tree_of_task(s), needs_git = false;
    for (size_t i = 0; i < out->count; i++) {
        out->list[i].is_dropped |= !is_inherited(s, &out->list[i], is_task);
        needs_git = needs_git || must_be_uncommitted(&out->list[i], is_task);
    }
    if (needs_git)
        drop_committed(s, out, is_task);
    (void)st_file_list_compact(out);
}

/* After `git clean`, a file of the same name is no edit of the text that was there. If it joins as in a new
 * worktree, it removes no line. So this drops the entries of the files, and leaves only those to inherit. */
static void forget_cleaned(strata *s, struct st_file_list *heritage)
{
    for (size_t i = 0; i < heritage->count; i++) {
        struct st_file_entry *from = &heritage->list[i];
        struct st_file_entry *e = st_files_entry(s, from->path);
        from->is_dropped = from->kind != ST_ENTRY_FILE || e == NULL;
        if (!from->is_dropped)
            e->is_dropped = true;
    }
    (void)st_file_list_compact(heritage);
    s->files->changed_set |= st_file_list_compact(&s->files->registry);
}

static void note_lent(strata *s, const struct st_file_list *heritage)
{
    struct st_fault ignored; /* the main tree's list then answers alone */
    struct st_pathname sentinel = st_path_in(s->files->root, ST_CLEAN_SENTINEL);
    if (st_directory_make(sentinel.text, 0777) && !st_exists(st_files_lent_list(s).text))
        (void)st_file_list_save(heritage, s->log.env, st_files_lent_list(s).text, false, &ignored);
}

int st_files_inherit(strata *s)
{
    ST_AUTO(st_file_list_release) struct st_file_list main_list = {0};
    st_files_heritage(s, &main_list);
    if (main_list.count == 0)
        return STRATA_OK;

    int code = st_files_begin(s);
    if (code != STRATA_OK)
        return code;

    bool was_cleaned = s->files->loaded && st_files_were_cleaned(s);
    if (was_cleaned)
        forget_cleaned(s, &main_list);

    /* Another process may have been faster. */
    bool has_list = s->files->loaded && !was_cleaned;
    for (size_t i = 0; !has_list && i < main_list.count; i++) {
        ST_TRACE("files: a new worktree follows %s", main_list.list[i].path);
        if (inherit_entry(s, &main_list.list[i]) != STRATA_OK)
            st_lib_notice(s, "%s: %s", main_list.list[i].path, s->error.message);
    }

    if (st_files_is_tree_of_task(s))
        note_lent(s, &main_list);
    return st_files_end(s, STRATA_OK);
}
