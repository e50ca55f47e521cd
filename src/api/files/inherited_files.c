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
#include "api/files/inherited_files.h"

#include "api/commits/worktree_state.h"
#include "api/files/tracked/tracked_content.h"
#include "api/files/tracked/tracked_rules.h"
#include "api/files/views/adopted_queue.h"
#include "api/internal/run_sharing.h"
#include "base/os/file_mode.h"
#include "base/os/trace.h"

#include <stdio.h>

static bool is_further_tree(const strata *s)
{
    const char *name = strrchr(s->files->home, '/');
    return strcmp(name, "/strata-views") == 0;
}

static struct st_pathname own_edit_mark(const strata *s)
{
    return st_path_in(s->files->home, "edited");
}

void st_files_note_own_edit(const struct st_tracked *t)
{
    const strata *s = t->s;
    bool has_new_text = st_tracked_count_edits(t) > t->save.merge_edit_count;
    if (has_new_text && st_files_is_tree_of_task(s))
        (void)st_file_print(own_edit_mark(s).text, ST_FILE_APPEND, "%s\n", st_tracked_name(t));
    else if (st_files_only_mirror(s))
        st_file_create(own_edit_mark(s).text);
}

void st_files_own_edits(strata *s, struct st_buf *lines)
{
    if (st_files_find(s))
        (void)st_files_read(s, own_edit_mark(s).text, lines, NULL);
}

bool st_files_only_mirror(const strata *s)
{
    return is_further_tree(s) && !st_exists(own_edit_mark(s).text);
}

/* A check has to see exactly the commit, so Strata writes nothing into the tree of a lander. */
static bool is_tree_of_lander(const strata *s)
{
    return is_further_tree(s) && strstr(s->files->root, "/strata-landing/") != NULL;
}

bool st_files_is_tree_of_task(const strata *s)
{
    return is_further_tree(s) && st_tree_state_exists(s->files->root);
}

static void load_main_list(strata *s, const char *name, struct st_file_list *out)
{
    struct st_fault ignored; /* the main tree reports a damaged list itself */
    struct st_pathname path = st_path_in(s->log.dir, "views/%s", name);
    if (st_exists(path.text))
        (void)st_file_list_load(out, path.text, &ignored);
}

/* ST_SCOPE_NONE: the main tree does not track the file. */
static enum st_scope scope_in_main_tree(strata *s, const char *path)
{
    ST_AUTO(st_file_list_release) struct st_file_list main_list = {0};
    load_main_list(s, "tracked", &main_list);

    const struct st_file_entry *e = st_file_list_find(&main_list, s->files->root, path);
    return e != NULL ? e->scope : ST_SCOPE_NONE;
}

bool st_files_is_whole_in_main_tree(strata *s, const char *path)
{
    ST_AUTO(st_file_list_release) struct st_file_list main_list = {0};
    if (is_further_tree(s))
        load_main_list(s, "tracked", &main_list);

    for (size_t i = 0; i < main_list.count; i++)
        if (main_list.list[i].is_whole && st_path_is_within(path, main_list.list[i].path))
            return true;
    return false;
}

bool st_files_tracked_for_lander(strata *s, const char *path)
{
    return is_tree_of_lander(s) && scope_in_main_tree(s, path) < ST_SCOPE_DIRECTORY;
}

/* What a task's worktree has inherited. A file stays lent even if the main tree deletes it. */
static struct st_pathname lent_list(const strata *s)
{
    return st_path_in(s->files->home, "lent");
}

bool st_files_is_lent_to_task(strata *s, struct st_file_list *main_list, const char *path)
{
    if (main_list->texts[0] == NULL && st_files_is_tree_of_task(s)) {
        struct st_fault ignored;
        (void)st_file_list_load(main_list, lent_list(s).text, &ignored);
        load_main_list(s, "tracked", main_list);
    }

    const struct st_file_entry *e = st_file_list_find(main_list, s->files->root, path);
    return e != NULL && e->scope != ST_SCOPE_NONE;
}

void st_files_list_live(strata *s, struct st_buf *paths)
{
    ST_AUTO(st_file_list_release) struct st_file_list main_list = {0};
    for (size_t i = 0; s->files != NULL && i < s->files->registry.count; i++) {
        const struct st_file_entry *e = &s->files->registry.list[i];
        if (e->kind == ST_ENTRY_FILE && st_files_is_lent_to_task(s, &main_list, e->path))
            st_buf_add_item(paths, st_str_of(e->path));
    }
}

bool st_files_were_cleaned(const strata *s)
{
    return is_further_tree(s) && st_exists(lent_list(s).text) &&
           !st_exists(st_path_in(s->files->root, ST_CLEAN_SENTINEL).text);
}

bool st_files_are_tracked(const strata *s)
{
    return st_exists(st_path_in(s->log.dir, "views/tracked").text);
}

bool st_file_is_shared(strata *s, const char *path)
{
    const struct st_file_entry *e = st_files_list(s) == STRATA_OK ? st_files_entry(s, path) : NULL;
    return e != NULL && e->kind == ST_ENTRY_FILE && e->content != 0;
}

/* --- code ------------------------------------------------------------------------------------- */

bool st_file_is_code(strata *s, const char *path)
{
    const struct st_file_entry *e = st_files_entry(s, path);
    struct st_pathname file = st_path_in(s->files->root, "%s", path);
    char start[sizeof "#!"] = "";
    if (st_is_file(file.text))
        (void)st_file_head(file.text, start, sizeof start);

    bool is_program = !st_name_is_prose(path) && st_file_has_executable_bit(file.text);
    return is_program || st_stored_is_code(path, e != NULL && e->is_whole, st_str_of(start));
}

/* A save may add or remove what makes a file a script. So both the shared text and the file count. */
bool st_tracked_has_to_land(const struct st_tracked *t)
{
    const char *path = st_tracked_name(t);
    if (t->s->files == NULL || !st_files_is_tree_of_task(t->s) || st_name_is_prose(path))
        return false;
    return t->is_executable || st_tracked_is_code(t) || st_file_is_code(t->s, path);
}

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

static int inherit_file(strata *s, const char *path, bool is_whole)
{
    struct st_file_entry *e = st_files_add(
        s, &(struct st_file_entry){.kind = ST_ENTRY_FILE, .path = path, .is_whole = is_whole});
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

    e->held = true;
    st_files_looked(s, e, &t.stamp, st_buf_str(&t.file));
    return STRATA_OK;
}

/* --- adopted queues --------------------------------------------------------------------------- */

static bool is_adopted_queue(const struct st_file_entry *e)
{
    return e->kind == ST_ENTRY_VIEW && strcmp(e->name, st_view_adopted_queue.name) == 0;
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
                                  .name = from->name,
                                  .subject = from->subject,
                                  .path = from->path,
                                  .committed = true};
    struct st_file_entry *e = st_files_add(s, &entry);
    if (e == NULL)
        return s->error.code;

    /* An edit counts from the version that the marker names. */
    snprintf(e->rendering, sizeof e->rendering, "%s", file.name);

    if (st_git_has_unchanged(s, from->path))
        st_files_looked(s, e, &stamp, st_buf_str(&text));
    return STRATA_OK;
}

/* --- all of them ------------------------------------------------------------------------------ */

static int inherit_entry(strata *s, const struct st_file_entry *from)
{
    if (from->kind == ST_ENTRY_FILE)
        return inherit_file(s, from->path, from->is_whole);
    if (from->kind == ST_ENTRY_VIEW)
        return inherit_queue(s, from);

    struct st_file_entry pattern = {
        .kind = ST_ENTRY_RULE, .scope = from->scope, .path = from->path};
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
    return e->kind == ST_ENTRY_FILE && (is_task || e->scope == ST_SCOPE_DIRECTORY);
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
    if (!is_further_tree(s) || is_tree_of_lander(s))
        return;

    load_main_list(s, "files", out);
    load_main_list(s, "tracked", out);
    bool is_task = out->count > 0 && st_files_is_tree_of_task(s), needs_git = false;
    for (size_t i = 0; i < out->count; i++) {
        out->list[i].is_dropped = !is_inherited(s, &out->list[i], is_task);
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
    if (st_directory_make(sentinel.text, 0777) && !st_exists(lent_list(s).text))
        (void)st_file_list_save(heritage, s->log.env, lent_list(s).text, false, false, &ignored);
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
