/* file_kind.c - whether a tracked file is prose, data or code, which decides how it is merged. */
#include "api/files/versions/file_kind.h"

#include "api/files/versions/stored_text.h"
#include "api/internal/front_sharing.h"
#include "engine/entries/entries.h"

bool st_tracked_is_json(const struct st_tracked *t)
{
    return st_format_of(t->entity) == ST_FORMAT_JSON;
}

bool st_tracked_is_whole(const struct st_tracked *t)
{
    const char *path = st_tracked_name(t);
    return t->e != NULL ? t->e->is_whole : st_path_is_in_whole_directory(t->s, path);
}

bool st_tracked_is_code(const struct st_tracked *t)
{
    const struct st_document *d = &t->text;
    struct st_str first = ST_STR("");
    if (d->span_count > 0)
        first = st_run_line(&d->runs[d->spans[0].run], d->spans[0].first);
    return st_stored_is_code(st_tracked_name(t), st_tracked_is_whole(t), first);
}

bool st_tracked_is_rigid(const struct st_tracked *t)
{
    return st_tracked_is_json(t) || st_tracked_is_code(t);
}

bool st_tracked_is_data(const struct st_tracked *t)
{
    return st_tracked_is_rigid(t) || st_format_of(t->entity) == ST_FORMAT_YAML;
}
