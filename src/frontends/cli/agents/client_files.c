/* client_files.c - Strata's files among a client's settings, and its entries in the client's files. */
#include "frontends/cli/agents/client_setup.h"

#include "frontends/cli/common/user_file.h"
#include "runner/clients/hook_guard.h"

#include <errno.h>
#include <stdlib.h>

static size_t index_in(const json_t *array, const json_t *value)
{
    size_t i = 0;
    while (i < json_array_size(array) && !json_equal(json_array_get(array, i), value))
        i++;
    return i;
}

/* A person may have configured the server differently. That entry stays as it is. */
static bool is_whole(const char *key)
{
    return strcmp(key, "strata") == 0;
}

/* False: the settings have another shape. */
static bool add_entries(json_t *settings, json_t *ours)
{
    const char *key;
    json_t *value;
    bool good = json_typeof(settings) == json_typeof(ours);
    for (size_t i = 0; good && (value = json_array_get(ours, i)) != NULL; i++)
        if (index_in(settings, value) == json_array_size(settings))
            good = json_array_append(settings, value) == 0;
    json_object_foreach(ours, key, value)
    {
        json_t *there = json_object_get(settings, key);
        good = good && (there == NULL ? json_object_set(settings, key, value) == 0
                                      : is_whole(key) || add_entries(there, value));
    }
    return good;
}

static void remove_entries(json_t *settings, json_t *ours)
{
    const char *key;
    json_t *value;
    for (size_t i = 0; (value = json_array_get(ours, i)) != NULL; i++)
        (void)json_array_remove(settings, index_in(settings, value));
    json_object_foreach(ours, key, value)
    {
        json_t *there = json_object_get(settings, key);
        if (json_equal(there, value))
            (void)json_object_del(settings, key);
        else if (!is_whole(key))
            remove_entries(there, value);
    }
}

static bool save(struct cli *c, const char *path, const char *text)
{
    bool good = text != NULL ? st_directory_make_above(path, 0777) && user_file_replace(path, text)
                             : st_file_remove(path) || errno == ENOENT;
    if (!good)
        cli_warn(c, "cannot change %s: %s", path, strerror(errno));
    return good;
}

/* A missing or empty file has no settings. NULL: it is no readable JSON. */
static json_t *load(struct cli *c, const char *path)
{
    char real[ST_PATH_SIZE];
    const char *text = user_file_read(c, st_real_path(path, real) ? real : path);
    return json_loads(text != NULL && text[0] == '\0' ? "{}" : text, 0, NULL);
}

/* Also guards the hooks that an earlier release wrote, so that they equal the entries. */
bool client_entries_merge(struct cli *c, const char *path, const char *entries, bool add)
{
    char real[ST_PATH_SIZE];
    bool linked = st_is_link(path) && st_real_path(path, real); /* into a person's dotfiles */
    const char *file = linked ? real : path;
    json_t *ours = json_loads(entries, 0, NULL);
    json_t *settings = load(c, path);
    (void)hook_guard_add(settings);

    bool good = ours != NULL && json_is_object(settings) && (!add || add_entries(settings, ours));
    if (good && !add)
        remove_entries(settings, ours);
    char *text = good ? json_dumps(settings, JSON_INDENT(2) | JSON_REAL_PRECISION(15)) : NULL;
    if (text == NULL)
        cli_warn(c, "%s was not changed: Strata edits only readable JSON without comments", path);
    bool keep = linked || json_object_size(settings) > 0;
    good = text != NULL && save(c, file, keep ? cli_format(c, "%s\n", text) : NULL);
    free(text);
    json_decref(settings);
    json_decref(ours);
    return good;
}

bool client_hooks_are_bare(const char *path)
{
    char *text = st_file_read(path, USER_FILE_SIZE_MAX, NULL);
    /* Not parsed, because a file with comments does the same harm. */
    bool found = false;
    for (char *rest = text; !found && rest != NULL;)
        found = hook_guard_is_missing(strsep(&rest, "\""));
    free(text);
    return found;
}

bool client_files_change(struct cli *c, const struct client_place *at,
                         const struct client_part *part, bool add)
{
    bool good = true;
    for (const struct client_file *f = part->files; good && f->path != NULL; f++) {
        const char *path = client_expand(at, f->path);
        const char *text = hook_guard_text(at, f->text);
        if (f->merged)
            good = client_entries_merge(c, path, text, add);
        else
            good = save(c, path, add ? text : NULL);
    }
    return good;
}

enum client_entries client_entries_check(struct cli *c, const char *path, const char *entries)
{
    json_auto_t *ours = json_loads(entries, 0, NULL), *settings = load(c, path);
    json_auto_t *completed = json_deep_copy(settings);
    if (settings == NULL || !add_entries(completed, ours))
        return CLIENT_ENTRIES_UNFIT;
    return json_equal(settings, completed) ? CLIENT_ENTRIES_PRESENT : CLIENT_ENTRIES_MISSING;
}

bool client_files_are_outdated(struct cli *c, const struct client_place *at,
                               const struct client_part *part)
{
    for (const struct client_file *f = part->files; f->path != NULL; f++) {
        const char *text =
            f->renewed && !f->merged ? user_file_read(c, client_expand(at, f->path)) : NULL;
        if (text != NULL && text[0] != '\0' && strcmp(text, f->text) != 0)
            return true;
    }
    return false;
}

void client_files_renew(struct cli *c, const struct client_place *at,
                        const struct client_part *part)
{
    for (const struct client_file *f = part->files; f->path != NULL; f++) {
        const char *path = client_expand(at, f->path);
        bool is_incomplete = f->renewed && f->merged && st_exists(path) &&
                             client_entries_check(c, path, f->text) == CLIENT_ENTRIES_MISSING;
        if (f->renewed && !f->merged && st_exists(path))
            (void)save(c, path, f->text);
        else if (is_incomplete && client_entries_merge(c, path, f->text, true))
            cli_note(c, "completed Strata's entries in %s", path);
        else if (client_hooks_are_bare(path) && client_entries_merge(c, path, "{}", true))
            cli_note(c, "updated Strata's hooks in %s", path);
    }
}

const char *client_files_unguarded(const struct client_place *at, const struct client_part *part)
{
    for (const struct client_file *f = part->files; f->path != NULL; f++) {
        const char *path = client_expand(at, f->path);
        if (client_hooks_are_bare(path))
            return path;
    }
    return NULL;
}
