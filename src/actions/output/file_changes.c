/* file_changes.c - see file_changes.h. */
#include "actions/output/file_changes.h"

#include "actions/output/escapes_and_times.h"
#include "actions/output/line_diff.h"
#include "actions/output/print_lines.h"
#include "actions/output/tones.h"
#include "api/internal/front_links.h"
#include "base/os/terminal.h"
#include "base/util/alloc.h"
#include "base/util/arena.h"
#include "base/util/text_scan.h"
#include "engine/entries/entry_order.h"
#include "engine/eventual/merge_items.h"

#include <stdlib.h>
#include <sys/param.h>

const char *out_file_change_name(enum st_file_change change)
{
    static const char *const names[] = {
        [ST_FILE_UNCHANGED] = "",      [ST_FILE_EDITED] = "edited",     [ST_FILE_ADDED] = "added",
        [ST_FILE_DELETED] = "deleted", [ST_FILE_RESTORED] = "restored",
    };
    return names[change];
}

json_t *out_json_with_author(json_t *object, const struct st_git_users *users,
                             const struct st_change_origin *origin)
{
    const char *user = st_git_user_of(users, origin);
    return user != NULL ? out_json_set(object, "author", out_json_text(user, strlen(user)))
                        : object;
}

void out_json_name_writers(strata *s, json_t *entry, json_t *known)
{
    const char *entity = out_json_get(entry, "entity");
    if (strata_entity_kind(entity) != STRATA_ENTITY_DOCUMENT)
        return;

    const char *path = strchr(entity, ':') + 1;
    json_t *items = json_object_get(entry, "items");
    for (size_t i = 0; i < json_array_size(items); i++) {
        json_t *item = json_array_get(items, i);
        json_auto_t *save = json_sprintf("%s %s", out_json_get(item, "time"), path);
        const char *key = json_string_value(save);
        if (json_object_get(known, key) == NULL) {
            char writer[STRATA_AGENT_SIZE_MAX + 1] = "";
            (void)st_file_presumed_writer(s, path, out_json_get_ms(item, "time"), writer);
            out_need_memory(json_object_set_new(known, key, json_string(writer)) == 0);
        }
        if (out_json_get(known, key)[0] != '\0')
            out_need_memory(json_object_set(item, "author", json_object_get(known, key)) == 0);
    }
}

const char *out_author(const json_t *object)
{
    const char *author = out_json_get(object, "author");
    return author[0] != '\0' ? author : out_json_get(object, "agent");
}

/* --- one change ------------------------------------------------------------------------------- */

struct file_version {
    const char *path; /* in the arena */
    struct st_file_version version;
    size_t index;
    uint64_t order_ms;
    bool is_read;
    json_t *change; /* once it is read; NULL: it is left out */
};

struct change_search {
    strata *s;
    const struct out_changes_query *query;
    json_t *changes;
    struct st_git_users users;

    /* For out_file_versions(). */
    bool may_be_concurrent;
    struct file_version *found;
    size_t count, cap;
    struct st_arena arena;
};

static void search_release(struct change_search *search)
{
    st_git_users_release(&search->users);
    st_arena_reset(&search->arena);
    for (size_t i = 0; i < search->count; i++)
        json_decref(search->found[i].change);
    free(search->found);
}

static bool creates_file(enum st_file_change change)
{
    return change == ST_FILE_ADDED || change == ST_FILE_RESTORED;
}

static bool is_by_merge(const struct st_file_version *v)
{
    return strcmp(v->origin.agent, ST_REPAIR_AGENT) == 0;
}

/* Names each author once, the earliest first. A merge is an author only if there is no other. */
static json_t *authors_of(const struct change_search *search, const struct st_file_version *list,
                          size_t count)
{
    json_auto_t *named = json_object();
    json_t *authors = json_array();
    bool has_author = false;
    for (size_t i = 0; i < count; i++)
        has_author = has_author || !is_by_merge(&list[i]);

    for (size_t i = count; i-- > 0;) {
        const struct st_file_version *v = &list[i];
        if (has_author && is_by_merge(v))
            continue;

        json_t *one =
            json_pack("{s:s,s:s}", "agent", v->origin.agent, "replica", v->origin.replica);
        one = out_json_with_author(one, &search->users, &v->origin);

        json_auto_t *key = json_sprintf("%s %s", v->origin.replica, out_author(one));
        if (json_object_get(named, json_string_value(key)) != NULL) {
            json_decref(one);
            continue;
        }
        (void)json_object_set_new(named, json_string_value(key), json_true());
        authors = out_json_append(authors, one);
    }
    return authors;
}

/* Takes the change, and returns it with the members of the diff. */
static json_t *with_diff(json_t *change, struct st_str hunks, struct out_diff_size size,
                         size_t size_max)
{
    struct st_str shown = size_max != 0 ? st_text_cut(hunks, size_max) : hunks;
    change = out_json_set(change, "added", json_integer((json_int_t)size.added));
    change = out_json_set(change, "removed", json_integer((json_int_t)size.removed));
    change = out_json_set(change, "diff", out_json_text(shown.n > 0 ? shown.p : "", shown.n));
    return shown.n < hunks.n ? out_json_set(change, "cut", json_true()) : change;
}

/* Takes `authors`. NULL: out of memory. */
static json_t *change_json(const struct change_search *search, const char *path,
                           const struct st_file_version *v, json_t *authors,
                           struct st_plain_edit texts)
{
    json_t *change =
        json_pack("{s:s,s:s,s:o,s:o}", "file", path, "change", out_file_change_name(v->change),
                  "time", out_json_time(v->origin.time_ms), "authors", authors);
    if (texts.is_concurrent)
        change = out_json_set(change, "concurrent", json_true());
    if (v->follows_dropped)
        change = out_json_set(change, "earlier_dropped", json_true());

    ST_AUTO(st_buf_release) struct st_buf hunks = st_buf_new();
    struct out_diff_size size;
    if (out_line_diff(texts.before, texts.after, &hunks, &size))
        return with_diff(change, st_buf_str(&hunks), size, search->query->diff_size_max);
    json_decref(change);
    return NULL;
}

/* Takes `authors`. Leaves out an edit without effect, as of a replica that has found the same text. */
static int add_change(struct change_search *search, const char *path,
                      const struct st_file_version *v, json_t *authors)
{
    json_auto_t *kept_authors = authors;
    ST_AUTO(st_buf_release) struct st_buf before = st_buf_new(), after = st_buf_new();
    int code = STRATA_OK;
    if (!creates_file(v->change))
        code = st_file_text_after(search->s, path, v->edits_before, &before);
    if (code == STRATA_OK && v->change != ST_FILE_DELETED)
        code = st_file_text_after(search->s, path, v->edits_after, &after);

    /* A version that has lost a conflict has no effect either, but its author saved another text. */
    bool is_edit = v->change == ST_FILE_EDITED, is_concurrent = false;
    bool has_effect = !is_edit || !st_str_equal(st_buf_str(&before), st_buf_str(&after));
    ST_AUTO(st_buf_release) struct st_buf shown = st_buf_new();
    if (!has_effect)
        st_buf_add_str(&shown, st_buf_str(&after));
    if (code == STRATA_OK && is_edit && search->may_be_concurrent)
        code = st_file_texts_of_author(search->s, path, v, &before, &after, &is_concurrent);

    bool has_lost =
        !is_by_merge(v) && !st_has_lines_in_order(st_buf_str(&shown), st_buf_str(&after));
    if (code != STRATA_OK || !(has_effect || has_lost))
        return code;

    struct st_plain_edit texts = {0, st_buf_str(&before), st_buf_str(&after), is_concurrent};
    json_t *change = change_json(search, path, v, json_incref(kept_authors), texts);
    return json_array_append_new(search->changes, change) == 0 ? STRATA_OK : STRATA_NO_MEMORY;
}

/* --- versions --------------------------------------------------------------------------------- */

struct changed_files {
    struct change_search *search;
    struct st_shared_file *list; /* the paths are in the search's arena */
    size_t count, cap;
};

static int note_changed(void *arg, const struct st_shared_file *file)
{
    struct changed_files *files = arg;
    if (file->changed_ms <= files->search->query->since_ms)
        return STRATA_OK;

    struct st_shared_file copy = *file;
    copy.path = st_arena_text(&files->search->arena, st_str_of(file->path));
    if (copy.path == NULL || !st_grow(&files->list, &files->cap, files->count + 1, sizeof copy))
        return STRATA_NO_MEMORY;
    files->list[files->count++] = copy;
    return STRATA_OK;
}

static int last_changed_first(const void *one, const void *other)
{
    const struct st_shared_file *a = one, *b = other;
    return (a->changed_ms < b->changed_ms) - (a->changed_ms > b->changed_ms);
}

static int find_versions(struct change_search *search, const char *path)
{
    const struct out_changes_query *q = search->query;
    ST_AUTO(st_file_versions_release) struct st_file_versions versions = {0};
    size_t limit = q->limit != 0 ? q->limit + 1 : 0;
    int code = st_file_versions_read(search->s, path, q->since_ms, limit, &versions);
    if (!st_grow(&search->found, &search->cap, search->count + versions.count,
                 sizeof *search->found))
        return STRATA_NO_MEMORY;

    /* Each diff builds on the one that arrived before it, so a file keeps that order. */
    uint64_t order_ms = 0;
    for (size_t i = versions.count; i-- > 0;) {
        if (versions.list[i].origin.time_ms > order_ms)
            order_ms = versions.list[i].origin.time_ms;
        search->found[search->count + i] =
            (struct file_version){path, versions.list[i], search->count + i, .order_ms = order_ms};
    }
    search->count += versions.count;
    return code;
}

static size_t count_newer(const struct change_search *search, uint64_t time_ms)
{
    size_t count = 0;
    for (size_t i = 0; i < search->count; i++)
        count += search->found[i].order_ms > time_ms;
    return count;
}

/* No version is newer than its file's last change. So this reads the files in that order, twice as many in each
 * round, until the others cannot reach the page. */
static int find_newest_versions(struct change_search *search)
{
    struct changed_files files = {.search = search};
    int code = st_shared_file_each(search->s, search->query->given, note_changed, &files);
    if (files.count > 0)
        qsort(files.list, files.count, sizeof *files.list, last_changed_first);

    size_t limit = search->query->limit;
    for (size_t next = 0; code == STRATA_OK && next < files.count;) {
        if (limit != 0 && count_newer(search, files.list[next].changed_ms) > limit)
            break;

        size_t end = MIN(2 * next + 1, files.count);
        while (code == STRATA_OK && next < end)
            code = find_versions(search, files.list[next++].path);
    }
    free(files.list);
    return code;
}

static int newest_first(const void *one, const void *other)
{
    const struct file_version *a = one, *b = other;
    if (a->order_ms != b->order_ms)
        return a->order_ms > b->order_ms ? -1 : 1;
    if (a->path != b->path)
        return strcmp(a->path, b->path);
    return (a->index > b->index) - (a->index < b->index);
}

/* The versions of one file that are listed. */
struct file_reading {
    struct change_search *search;
    struct st_file_versions versions;
    struct file_version **found; /* for each of those */
};

static int keep_plain_edit(void *arg, const struct st_plain_edit *edit)
{
    const struct file_reading *r = arg;
    struct file_version *one = r->found[edit->index];
    one->is_read = !edit->is_concurrent || r->search->may_be_concurrent;
    if (!one->is_read || st_str_equal(edit->before, edit->after))
        return STRATA_OK;

    json_t *authors = authors_of(r->search, &one->version, 1);
    one->change = change_json(r->search, one->path, &one->version, authors, *edit);
    return one->change != NULL ? STRATA_OK : STRATA_NO_MEMORY;
}

/* Reads the plain edits among the first `count` versions, file by file. */
static int read_plain_edits(struct change_search *search, size_t count)
{
    /* The versions of a file have consecutive indexes, the newest first. */
    struct file_version **by_index =
        st_arena_take(&search->arena, (search->count + 1) * sizeof(struct file_version *));
    struct st_file_version *list = st_arena_take(&search->arena, (count + 1) * sizeof *list);
    if (by_index == NULL || list == NULL)
        return STRATA_NO_MEMORY;
    for (size_t i = 0; i < search->count; i++)
        by_index[search->found[i].index] = i < count ? &search->found[i] : NULL;
    by_index[search->count] = NULL;

    int code = STRATA_OK;
    for (size_t at = 0; at < search->count && code == STRATA_OK;) {
        struct file_reading r = {search, {.list = list}, by_index + at};
        for (; by_index[at] != NULL && by_index[at]->path == r.found[0]->path; at++)
            list[r.versions.count++] = by_index[at]->version;

        if (r.versions.count == 0)
            at++;
        else
            code =
                st_plain_edit_each(search->s, r.found[0]->path, &r.versions, keep_plain_edit, &r);
    }
    return code;
}

int out_file_versions(strata *s, const struct out_changes_query *query, json_t *changes, bool *more)
{
    ST_AUTO(search_release)
    struct change_search search = {.s = s, .query = query, .changes = changes};
    search.may_be_concurrent = st_workspace_has_peers(s);
    int code = st_git_users_read(s, &search.users);
    if (code == STRATA_OK)
        code = find_newest_versions(&search);
    if (search.count > 0)
        qsort(search.found, search.count, sizeof *search.found, newest_first);

    *more = query->limit != 0 && search.count > query->limit;
    size_t count = *more ? query->limit : search.count;
    if (code == STRATA_OK)
        code = read_plain_edits(&search, count);
    for (size_t i = 0; code == STRATA_OK && i < count; i++) {
        const struct file_version *one = &search.found[i];
        if (!one->is_read)
            code = add_change(&search, one->path, &one->version,
                              authors_of(&search, &one->version, 1));
        else if (one->change != NULL && json_array_append(changes, one->change) != 0)
            code = STRATA_NO_MEMORY;
    }
    return code;
}

/* --- since a time ----------------------------------------------------------------------------- */

static int add_change_since(void *arg, const struct st_shared_file *file)
{
    struct change_search *search = arg;
    if (file->changed_ms <= search->query->since_ms)
        return STRATA_OK;

    ST_AUTO(st_file_versions_release) struct st_file_versions versions = {0};
    int code = st_file_versions_read(search->s, file->path, search->query->since_ms, 0, &versions);
    if (code != STRATA_OK || versions.count == 0)
        return code;

    struct st_file_version all = versions.list[versions.count - 1];
    bool is_new = creates_file(all.change);
    if (is_new && file->is_deleted)
        return STRATA_OK;

    if (!is_new)
        all.change = file->is_deleted ? ST_FILE_DELETED : ST_FILE_EDITED;
    all.edits_after = versions.list[0].edits_after;
    all.origin.time_ms = file->changed_ms;
    return add_change(search, file->path, &all, authors_of(search, versions.list, versions.count));
}

int out_file_changes_since(strata *s, const struct out_changes_query *query, json_t *changes)
{
    ST_AUTO(search_release)
    struct change_search search = {.s = s, .query = query, .changes = changes};
    int code = st_git_users_read(s, &search.users);
    return code == STRATA_OK ? st_shared_file_each(s, query->given, add_change_since, &search)
                             : code;
}

/* --- for people ------------------------------------------------------------------------------- */

static void put_heading(strata *s, FILE *f, const json_t *change)
{
    tone_set(f, TONE_HEADING);
    say_put(f, "%s  %s %s by ", st_local_time(out_json_get_ms(change, "time")).text,
            say_name(st_path_as_seen(s, out_json_get(change, "file")).text).text,
            out_json_get(change, "change"));

    const json_t *authors = json_object_get(change, "authors");
    for (size_t i = 0; i < json_array_size(authors); i++) {
        const json_t *one = json_array_get(authors, i);
        say_put(f, "%s%s", i > 0 ? ", " : "",
                out_author_on(out_author(one), out_json_get(one, "replica")).text);
    }
    say_put(f, "%s", json_object_get(change, "concurrent") != NULL ? " (concurrent)" : "");
    if (json_object_get(change, "earlier_dropped") != NULL)
        say_put(f, " (earlier versions were dropped)");
    tone_set(f, TONE_PLAIN);
    (void)fputc('\n', f);
}

void out_put_hunks(FILE *f, const char *hunks)
{
    for (struct st_str rest = st_str_of(hunks); rest.n > 0;) {
        struct st_str line = st_take_until(&rest, '\n');
        tone_set(f, tone_of_diff_line(line));
        out_put_with_tabs(f, line);
        tone_set(f, TONE_PLAIN);
        (void)fputc('\n', f);
    }
}

void out_put_file_changes(strata *s, FILE *f, const json_t *changes)
{
    for (size_t i = 0; i < json_array_size(changes); i++) {
        const json_t *change = json_array_get(changes, i);
        if (i > 0)
            (void)fputc('\n', f);
        put_heading(s, f, change);
        out_put_hunks(f, out_json_get(change, "diff"));
    }
}
