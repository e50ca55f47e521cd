/* version_list.c - lists the shared files, and the versions of each. It needs no archive: a snapshot
 * keeps every edit that is not dropped, and the deletion of a deleted file. */
#include "api/files/commands/version_list.h"

#include "api/facts/facts.h"
#include "api/files/commands/tracking.h"
#include "api/files/list/entry_state.h"
#include "api/files/list/followed_links.h"
#include "api/files/versions/authors.h"
#include "api/files/versions/blame.h"
#include "api/files/versions/presence.h"
#include "api/files/versions/readable_saves.h"
#include "api/files/versions/save_sets.h"
#include "api/files/versions/save_texts.h"
#include "api/files/versions/stored_text.h"

#include <stdio.h>
#include <stdlib.h>

/* --- files ------------------------------------------------------------------------------------ */

struct listed_files {
    struct st_buf paths;
    struct st_shared_file *list;
    size_t count, cap;
    bool is_view; /* the given path is that of a view in this worktree */
};

static void listed_files_release(struct listed_files *files)
{
    st_buf_release(&files->paths);
    free(files->list);
}

/* Within a read. A view is no shared file, and neither is a name that nobody has created. */
static enum st_code list_file(strata *s, const char *path, struct listed_files *files)
{
    char name[ST_NAME_SIZE_MAX + 1];
    snprintf(name, sizeof name, ST_DOCUMENT_PREFIX "%s", path);
    if (st_entity_is_file_data(name))
        return ST_OK;

    const struct st_kv *kv = st_index_kv(s->index);
    struct st_str entity = st_str_of(name);
    struct st_edit_origin latest = {0};
    struct st_attribute members;
    uint64_t edits = 0;
    enum st_code code = st_document_edits(kv, entity, &s->read, &edits, &latest);
    if (code == ST_OK)
        code = st_attribute_read(kv, entity, ST_STR(ST_DOCUMENT_PRESENCE), &s->read, &members);
    if (code != ST_OK)
        return code;

    struct st_shared_file file = {.path = path, .changed_ms = latest.time_ms};
    for (const struct st_item *m = members.items; m < members.items + members.count; m++)
        if (m->time.ms > file.changed_ms)
            file.changed_ms = m->time.ms;

    struct st_file_presence presence;
    code = st_file_presence_read(kv, entity, &s->read, &presence);
    if (code != ST_OK || presence.is_view || file.changed_ms == 0)
        return code;

    ST_AUTO(st_document_release) struct st_document text = {0};
    if (presence.deletion_count > 0)
        code = st_document_read(kv, entity, UINT64_MAX, st_alloc_libc(), &text);
    file.is_deleted = code == ST_OK && st_document_is_deleted(&text, &presence);

    const struct st_file_entry *e = st_files_entry(s, path);
    file.is_tracked = e != NULL && e->kind == ST_ENTRY_FILE && !e->is_dropped;
    if (!st_grow(&files->list, &files->cap, files->count + 1, sizeof file))
        return ST_NO_MEMORY;
    files->list[files->count++] = file;
    return code;
}

bool st_path_is_at_or_below(const char *path, const char *where)
{
    struct st_str rest = st_str_of(path);
    return st_path_is_within(path, where) || (st_take_text(&rest, where) && rest.p[0] == '/');
}

enum st_on_disk st_path_on_disk(const char *dir, const char *given)
{
    if (dir == NULL || given[0] == '\0')
        return ST_DISK_NOTHING;

    struct st_pathname full = st_path_in(given[0] == '/' ? "" : dir, "%s", given);
    if (st_is_directory(full.text))
        return ST_DISK_DIRECTORY;
    return st_is_file(full.text) ? ST_DISK_FILE : ST_DISK_NOTHING;
}

int st_files_find_place(strata *s, const char *given, char where[ST_PATH_SIZE])
{
    bool lacks_slash =
        st_path_on_disk(s->dir, given) == ST_DISK_DIRECTORY && !st_path_is_directory(given);
    struct st_pathname with_slash = st_path_in(given, "%s", "");
    const char *path = lacks_slash ? with_slash.text : given;
    return st_given_path_is_linked(s, path, where) ? STRATA_OK
                                                   : st_files_relative_any(s, path, where);
}

static int list_files(strata *s, const char *given, struct listed_files *files)
{
    char where[ST_PATH_SIZE] = "./";
    int code = st_files_list(s);
    if (code == STRATA_OK && given != NULL)
        code = st_files_find_place(s, given, where);
    if (code == STRATA_OK)
        code = st_lib_begin(s);
    if (code != STRATA_OK)
        return code;

    const struct st_file_entry *e = st_files_entry(s, where);
    files->is_view = e != NULL && e->kind == ST_ENTRY_VIEW;

    const struct st_buf *paths = &files->paths;
    enum st_code got = st_tracked_paths_below(s, where, &files->paths);
    for (size_t at = 0; got == ST_OK && at < paths->n; at += strlen(paths->p + at) + 1)
        if (st_path_is_at_or_below(paths->p + at, where))
            got = list_file(s, paths->p + at, files);
    return st_lib_end_with(s, got);
}

int st_shared_file_each(strata *s, const char *given,
                        int (*visit)(void *arg, const struct st_shared_file *file), void *arg)
{
    ST_ENTER(s);
    ST_AUTO(listed_files_release) struct listed_files files = {.paths = st_buf_new()};
    int code = list_files(s, given, &files);
    if (code == STRATA_OK && files.is_view) {
        st_lib_fail(s, ST_NOT_FOUND, "%s is a view, so its tasks or facts have the history", given);
        return st_lib_hint(s, "see `strata log --kind task`, or `--kind fact`");
    }

    for (size_t i = 0; code == STRATA_OK && i < files.count; i++)
        code = visit(arg, &files.list[i]);
    return code < 0 ? code : STRATA_OK;
}

bool st_path_has_history(strata *s, const char *given)
{
    ST_ENTER_OR(s, false);
    ST_AUTO(listed_files_release) struct listed_files files = {.paths = st_buf_new()};
    return list_files(s, given, &files) == STRATA_OK && (files.count > 0 || files.is_view);
}

/* --- versions --------------------------------------------------------------------------------- */

enum st_file_change st_file_change_of(const strata_event *e)
{
    if (e->changes != NULL)
        return e->first ? ST_FILE_ADDED : ST_FILE_EDITED;
    if (strcmp(e->attribute, ST_DOCUMENT_PRESENCE) != 0)
        return ST_FILE_UNCHANGED;
    if (e->kind == STRATA_UNSET && e->first) /* an empty file has no edit */
        return ST_FILE_ADDED;
    if (e->kind != STRATA_ADD)
        return ST_FILE_UNCHANGED;

    struct st_file_presence member = {0};
    st_file_presence_add(&member, st_str_of(e->value), e->time_ms);
    if (member.deletion_count > 0 && !st_text_starts(st_str_of(e->value), ST_PRESENCE_LIVE))
        return ST_FILE_DELETED;
    if (member.is_restored || member.has_returned)
        return ST_FILE_RESTORED;
    return member.creation_count > 0 ? ST_FILE_ADDED : ST_FILE_UNCHANGED;
}

/* Goes back through the index's entries of a file's text and presence together. */
struct version_walk {
    strata *s;
    uint64_t text, presence; /* the next entry of each; 0: there is none */
    uint64_t last;           /* the oldest entry that is wanted */
    uint64_t edits;          /* after the next entry */
    struct st_resets resets;
};

/* Extends the walk to the oldest entry of an attribute that has a later time than `since_ms`. */
static enum st_code reach_back(struct version_walk *w, uint64_t number, uint64_t since_ms)
{
    while (number != 0) {
        struct st_past_op past;
        enum st_code code = st_history_between(w->s, number, since_ms + 1, UINT64_MAX, &past);
        if (code != ST_OK || past.number == 0)
            return code;

        if (past.number < w->last)
            w->last = past.number;
        number = past.entry.previous;
    }
    return ST_OK;
}

static enum st_code walk_begin(struct version_walk *w, struct st_str entity, uint64_t since_ms)
{
    strata *s = w->s;
    enum st_code code = st_history_newest(s, entity, ST_STR(ST_DOCUMENT_TEXT), &w->text);
    if (code == ST_OK)
        code = st_history_newest(s, entity, ST_STR(ST_DOCUMENT_PRESENCE), &w->presence);
    if (code == ST_OK)
        code = st_document_edits(st_index_kv(s->index), entity, &s->read, &w->edits, NULL);
    if (code == ST_OK)
        code = st_resets_read(st_index_kv(s->index), entity, st_alloc_libc(), &w->resets);

    w->last = since_ms == 0 ? 1 : UINT64_MAX;
    if (code == ST_OK && since_ms != 0)
        code = reach_back(w, w->text, since_ms);
    if (code == ST_OK && since_ms != 0)
        code = reach_back(w, w->presence, since_ms);
    return code;
}

/* Some edits from the dropped time stay for later merges. The texts around them cannot be built. */
static bool is_from_dropped_time(const struct st_resets *resets, uint64_t edit, uint64_t time_ms)
{
    const struct st_checkpoint *first = st_resets_find(resets, 1);
    return first != NULL && edit > first->edits && time_ms < first->until_ms;
}

/* Takes the next entry, as a version of its own. */
static enum st_code walk_step(struct version_walk *w, struct st_file_version *out)
{
    bool is_edit = w->text > w->presence;
    uint64_t *number = is_edit ? &w->text : &w->presence;
    struct st_past_op past;
    enum st_code code = st_history_read(w->s, *number, &past);
    if (code != ST_OK)
        return code;

    const struct st_record *r = &past.record;
    *number = past.entry.previous;
    out->origin = st_change_origin_at(w->s, r->agent, r->dot.writer.replica, r->time.ms);
    struct st_save_header header;
    if (st_save_header_read(r, &header))
        strcpy(out->origin.writer, header.presumed_writer);
    out->edits_after = w->edits;
    if (is_edit && w->edits > 0)
        w->edits = st_resets_step_back(&w->resets, w->edits);
    out->edits_before = w->edits;
    bool lacks_text = st_resets_lack_text(&w->resets, out->edits_after);
    out->follows_dropped = lacks_text || st_edit_is_checkpoint(&r->ops[past.entry.op]);
    if (is_edit) {
        out->change = w->edits == 0 ? ST_FILE_ADDED : ST_FILE_EDITED;
        lacks_text |= is_from_dropped_time(&w->resets, out->edits_after, r->time.ms);
        if (lacks_text || st_op_is_save_detail(r, past.entry.op))
            out->change = ST_FILE_UNCHANGED;
        return ST_OK;
    }

    strata_event event = {0};
    code = st_history_event(w->s, &past, &event);
    out->change = code == ST_OK ? st_file_change_of(&event) : ST_FILE_UNCHANGED;
    /* Only an empty file begins with such an entry. After edits, it settles a question. */
    if (event.kind == STRATA_UNSET && w->edits > 0)
        out->change = ST_FILE_UNCHANGED;
    return code;
}

/* A save has an operation for each place that it changes. False: the step belongs to another version. */
static bool extend_version(struct st_file_version *version, const struct st_file_version *step)
{
    const struct st_change_origin *a = &version->origin, *b = &step->origin;
    if (a->replica_id != b->replica_id || a->time_ms != b->time_ms ||
        strcmp(a->agent, b->agent) != 0)
        return false;

    version->edits_before = step->edits_before;
    version->follows_dropped |= step->follows_dropped;
    if (version->change == ST_FILE_EDITED)
        version->change = step->change;
    return true;
}

static enum st_code walk_versions(struct version_walk *w, size_t limit,
                                  struct st_file_versions *out)
{
    while (w->text >= w->last || w->presence >= w->last) {
        struct st_file_version step;
        enum st_code code = walk_step(w, &step);
        if (code != ST_OK)
            return code;
        if (step.change == ST_FILE_UNCHANGED)
            continue;
        if (out->count > 0 && extend_version(&out->list[out->count - 1], &step))
            continue;

        if (limit != 0 && out->count == limit)
            break;
        if (!st_grow(&out->list, &out->cap, out->count + 1, sizeof step))
            return ST_NO_MEMORY;
        out->list[out->count++] = step;
    }
    return ST_OK;
}

int st_file_versions_read(strata *s, const char *path, uint64_t since_ms, size_t limit,
                          struct st_file_versions *out)
{
    ST_ENTER(s);
    char entity[ST_NAME_SIZE_MAX + 1];
    snprintf(entity, sizeof entity, ST_DOCUMENT_PREFIX "%s", path);
    int code = st_lib_begin(s);
    if (code != STRATA_OK)
        return code;

    struct version_walk walk = {.s = s};
    enum st_code got = walk_begin(&walk, st_str_of(entity), since_ms);
    if (got == ST_OK)
        got = walk_versions(&walk, limit, out);
    st_resets_release(&walk.resets);
    return st_lib_end_with(s, got);
}

void st_file_versions_release(struct st_file_versions *versions)
{
    free(versions->list);
    *versions = (struct st_file_versions){0};
}

int st_file_text_after(strata *s, const char *path, uint64_t edits, struct st_buf *out)
{
    ST_ENTER(s);
    ST_AUTO(st_buf_release) struct st_buf lines = st_buf_new();
    int code = st_files_list(s);
    if (code != STRATA_OK)
        return code;

    ST_AUTO(st_tracked_end) struct st_tracked t = st_tracked_begin_unlisted(s, path);
    code = st_lib_begin(s);
    if (code == STRATA_OK)
        code = st_lib_end_with(s, st_file_history_read(&t, edits));
    if (code == STRATA_OK)
        st_document_text(&t.text, &lines);
    out->failed |= lines.failed;
    st_buf_add_str(out, st_stored_for_reader(st_buf_str(&lines)));
    return code == STRATA_OK && out->failed ? st_lib_no_memory(s) : code;
}

static void put_text(struct st_saves *h, struct st_str text, struct st_buf *out)
{
    if (h->code != ST_OK)
        return;
    st_buf_reset(out);
    st_buf_add_str(out, st_stored_for_reader(text));
    st_saves_check(h, out->failed ? ST_NO_MEMORY : ST_OK);
}

int st_file_texts_of_author(strata *s, const char *path, const struct st_file_version *v,
                            struct st_buf *before, struct st_buf *after, bool *is_concurrent)
{
    ST_ENTER(s);
    *is_concurrent = false;
    ST_AUTO(st_tracked_end) struct st_tracked t = st_tracked_begin_unlisted(s, path);
    int code = st_lib_begin(s);
    if (code != STRATA_OK)
        return code;

    ST_AUTO(st_saves_release) struct st_saves h = st_saves_begin(&t, v->edits_after);
    struct st_save_set ancestry = st_saves_ancestry(&h, 0);
    *is_concurrent = !st_sets_equal(ancestry, ST_ALL_SAVES) &&
                     st_sets_equal(st_saves_readable(&h, ancestry), ancestry);
    if (*is_concurrent) {
        put_text(&h, st_saves_starting_text(&h, st_saves_age_of_edit(&h, v->edits_before + 1)),
                 before);
        put_text(&h, st_saves_lines(&h, ancestry), after);
    }
    return st_lib_end_with(s, h.code);
}

int st_file_line_each(strata *s, const char *given, uint64_t as_of_ms, st_file_line_visit *visit,
                      void *arg)
{
    ST_ENTER(s);
    struct st_file_entry *e;
    int code = st_files_list(s);
    if (code == STRATA_OK)
        code = st_tracked_entry(s, given, &e);
    if (code != STRATA_OK)
        return code;

    e->is_dropped = e->is_new; /* without the lock, a deleted file's entry serves only this call */
    ST_AUTO(st_tracked_end) struct st_tracked t = st_tracked_begin(s, e);
    code = st_tracked_line_each(&t, as_of_ms, visit, arg);
    return code < 0 ? code : STRATA_OK;
}

struct line_visitor {
    int (*visit)(void *arg, const strata_line *line);
    void *arg;
};

static int pass_line(void *arg, struct st_str text, const struct st_change_origin *origin)
{
    const struct line_visitor *to = arg;
    return to->visit(to->arg, &(strata_line){text.p, text.n, origin->agent, origin->time_ms});
}

int strata_file_lines(strata *s, const char *path, uint64_t as_of_ms,
                      int (*visit)(void *arg, const strata_line *line), void *arg)
{
    ST_ENTER(s);
    return st_file_line_each(s, path, as_of_ms, pass_line, &(struct line_visitor){visit, arg});
}
