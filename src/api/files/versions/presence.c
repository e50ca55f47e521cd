/* presence.c - whether a tracked file exists in the records (engine/eventual/tracked_text_presence.h). */
#include "api/files/versions/presence.h"

struct path_listing {
    struct st_buf *paths;
    size_t last; /* where the last path begins */
};

static enum st_code list_path(void *arg, struct st_str key, struct st_str value)
{
    struct path_listing *listing = arg;
    struct st_buf *paths = listing->paths;
    struct st_str path, attribute;
    (void)value;
    if (!st_key_split(key, &path, &attribute) || !st_take_text(&path, ST_DOCUMENT_PREFIX))
        return ST_OK;
    if (paths->n > 0 && st_str_equal(path, st_str_of(paths->p + listing->last)))
        return ST_OK;

    listing->last = paths->n;
    st_buf_add_str(paths, path);
    st_buf_add_char(paths, '\0');
    return paths->failed ? ST_NO_MEMORY : ST_OK;
}

enum st_code st_tracked_paths_below(strata *s, const char *prefix, struct st_buf *out)
{
    ST_AUTO(st_buf_release) struct st_buf key = st_buf_new();
    st_buf_printf(&key, "f" ST_DOCUMENT_PREFIX "%s", strcmp(prefix, "./") != 0 ? prefix : "");
    if (key.failed)
        return ST_NO_MEMORY;

    const struct st_kv *kv = st_index_kv(s->index);
    return kv->scan(kv->ctx, st_buf_str(&key), ST_STR(""), list_path,
                    &(struct path_listing){out, 0});
}

int st_recorded_paths_covered(strata *s, const char *name, struct st_buf *out)
{
    ST_AUTO(st_buf_release) struct st_buf start = st_buf_new(), paths = st_buf_new();
    st_buf_add_str(&start, st_text_trim(st_str_of(name), "/"));
    int code = st_lib_begin(s);
    if (code == STRATA_OK)
        code = st_lib_end_with(s, st_tracked_paths_below(s, st_buf_text(&start), &paths));

    for (struct st_str rest = st_buf_str(&paths); rest.n > 0;) {
        struct st_str path = st_take_until(&rest, '\0');
        if (path.n == start.n || path.p[start.n] == '/')
            st_buf_add_item(out, path);
    }
    return code;
}

bool st_tracked_was_created(const struct st_tracked *t)
{
    return t->now.edits > 0 || (t->presence.is_written && !t->presence.is_view);
}

bool st_tracked_is_deleted(const struct st_tracked *t)
{
    return t->merge.is_dropped || (t->is_deleted && t->presence.deletion_count > 0);
}

bool st_tracked_is_present(struct st_tracked *t)
{
    if (st_tracked_look(t) != STRATA_OK || !st_tracked_was_created(t))
        return false;
    if (t->presence.deletion_count == 0)
        return true;
    return st_tracked_read(t) == STRATA_OK && !st_tracked_is_deleted(t);
}

enum st_file_problem st_tracked_presence_problem(const struct st_tracked *t)
{
    if (t->presence.is_view && t->e->scope != ST_SCOPE_LOCAL)
        return ST_PROBLEM_VIEW;

    bool was_deleted = t->presence.deletion_count > 0 || t->presence.has_returned;
    return was_deleted && t->e->scope == ST_SCOPE_DIRECTORY ? ST_PROBLEM_RETURNED : ST_PROBLEM_NONE;
}

enum st_file_problem st_tracked_shared_problem(const struct st_tracked *t)
{
    if (t->merge.lacks_saves)
        return ST_PROBLEM_UNREADABLE;

    enum st_file_problem problem = st_tracked_presence_problem(t);
    if (problem != ST_PROBLEM_NONE || !(t->presence.is_combined || t->presence.has_offer))
        return problem;
    return t->presence.is_combined ? ST_PROBLEM_COMBINED : ST_PROBLEM_OFFERED;
}

bool st_path_is_shared_view(strata *s, const char *path)
{
    if (!st_files_find(s))
        return false;

    ST_AUTO(st_tracked_end) struct st_tracked t = st_tracked_begin_unlisted(s, path);
    return st_tracked_look(&t) == STRATA_OK && t.presence.is_view;
}
