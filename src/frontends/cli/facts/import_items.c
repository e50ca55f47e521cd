/*
 * import_items.c - `strata import` for one items.json, or for a tree with one in each entity's
 * directory. All files are read and checked before the first fact is written (actions/import_export/items.h).
 */
#include "frontends/cli/facts/import_items.h"

#include "actions/import_export/items.h"
#include "base/os/file_io.h"
#include "frontends/cli/common/import_place.h"
#include "frontends/cli/common/shared_tasks.h"

#include <stdlib.h>

#define HINT_FIX_AND_RETRY "nothing was written; fix that, and run the import again"

const struct cli_option opt_items_entity = {
    "--entity", 0, "E", "the entity of one items.json; default: its last two directories", 0};

/* So much of a file tells its format. Bytes. */
#define START_SIZE 65536

struct graph_import {
    struct cli *c;
    const char **paths; /* of the files; the command owns the texts */
    size_t path_count, path_cap;
    struct st_map names; /* of the entities so far */
    struct items items;
    struct items_changes changes;
    json_t *unread;
};

static void graph_release(struct graph_import *g)
{
    free((void *)g->paths);
    (void)st_map_release(&g->names);
    items_release(&g->items);
    import_release(&g->changes.im);
    json_decref(g->unread);
}

/* --- finding the files ------------------------------------------------------------------------ */

/* Not line-items.json, and nothing of an installed package. */
static bool is_graph_file(const char *path)
{
    const char *slash = strrchr(path, '/');
    bool has_name = strcasecmp(slash != NULL ? slash + 1 : path, ITEMS_FILE) == 0;
    return has_name && strstr(path, "node_modules/") == NULL;
}

static void recognise_file(struct import *im, struct st_str text, void *found)
{
    if (!is_graph_file(im->file) || !items_recognise(st_text_cut(text, START_SIZE)))
        return;

    *(bool *)found = true;
    im->code = STRATA_INTERRUPTED;
}

static const char *path_in_tree(struct cli *c, const char *inner)
{
    const char *root = c->args[0];
    return cli_format(c, "%s%s%s", root, out_ends_with(root, "/") ? "" : "/", inner);
}

static void list_file(struct import *im, struct st_str text, void *arg)
{
    (void)text;
    struct graph_import *g = arg;
    if (!is_graph_file(im->file))
        return;

    if (import_allocated(im, st_grow(&g->paths, &g->path_cap, g->path_count + 1, sizeof *g->paths)))
        g->paths[g->path_count++] = path_in_tree(g->c, im->file);
}

/* If two directories give one name, the shorter path gets it: projects/x before old/projects/x. */
static int shortest_first(const void *a, const void *b)
{
    const char *x = *(const char *const *)a, *y = *(const char *const *)b;
    size_t x_size = strlen(x), y_size = strlen(y);
    if (x_size == y_size)
        return strcmp(x, y);
    return x_size < y_size ? -1 : 1;
}

static bool has_items(const char *path)
{
    size_t size;
    char *start = st_is_file(path) ? st_file_read(path, START_SIZE, &size) : NULL;
    bool recognised = start != NULL && items_recognise((struct st_str){start, size});
    free(start);
    return recognised;
}

bool import_is_items(const char *path)
{
    if (!st_is_directory(path))
        return has_items(path);

    ST_AUTO(import_release) struct import trial = {.skip_broken = true};
    bool found = false;
    (void)import_each_file(&trial, path, ITEMS_FILE, recognise_file, &found);

    /* The walk skips a file in another encoding, but the import has to name it. */
    for (size_t i = 0; !found && i < trial.unread_count && i < TASK_UNREAD_MAX; i++) {
        const char *file = trial.unread[i].file;
        found = is_graph_file(file) && has_items(st_path_in(path, "%s", file).text);
    }
    return found;
}

bool cli_is_items_import(struct cli *c, const char *format)
{
    const char *path = c->args[0];
    if (format != NULL && strcmp(format, "items") != 0 && cli_given(c, &opt_items_entity)) {
        cli_usage(c, "--entity is only for --format items");
        return true;
    }
    if (format != NULL)
        return strcmp(format, "items") == 0;
    if (cli_given(c, &opt_items_entity))
        return true;
    return import_is_items(path);
}

/* --- naming the entities ---------------------------------------------------------------------- */

static struct st_str before_last(struct st_str text, char separator)
{
    (void)st_take_last(&text, separator);
    return text;
}

/* Both people/ann/items.json and people/ann.json are about people/ann, from wherever they are
 * named. The file itself may be a link, so only its directory is resolved. */
static const char *entity_of_file(struct cli *c, const char *path)
{
    const char *slash = strrchr(path, '/'), *file = slash != NULL ? slash + 1 : path;
    const char *directory = cli_format(c, "%.*s.", (int)(file - path), path);
    char real[ST_PATH_SIZE];
    if (!st_real_path(directory, real))
        return NULL;

    struct st_str stem = before_last(st_str_of(file), '.');
    const char *own = stem.n > 0 ? cli_format(c, "%.*s", (int)stem.n, stem.p) : file;
    bool is_usual = import_is_word(own, "items") || import_is_word(own, "facts");
    const char *whole = cli_format(c, "%s/%s", real, is_usual ? "" : own);
    struct st_str name = items_entity_name(st_str_of(whole));
    return name.n > 0 ? cli_format(c, "%.*s", (int)name.n, name.p) : NULL;
}

static const char *entity_in_tree(struct graph_import *g, const char *path)
{
    const char *name = entity_of_file(g->c, path);
    if (name != NULL && st_map_get(&g->names, 0, st_str_of(name)) != 0) {
        struct st_str below = st_text_trim(st_str_of(path + strlen(g->c->args[0])), "/");
        struct st_str directory = before_last(below, '/');
        const char *longer = cli_format(g->c, "%.*s", (int)directory.n, directory.p);
        cli_note(g->c, "%s: another directory is %s, so this one is %s", path, name, longer);
        name = longer;
    }
    if (name != NULL)
        *st_map_at(&g->names, 0, st_str_of(name)) = 1;
    return name;
}

/* --- reading ---------------------------------------------------------------------------------- */

/* Empties the lists of the import, so that they have only the places of the next file. */
static void tell_reading(struct graph_import *g, const char *path)
{
    struct import *im = &g->items.im;
    for (size_t i = 0; i < im->note_count && i < TASK_UNREAD_MAX; i++)
        cli_note(g->c, "%s: %s", path, im->notes[i].why);

    for (size_t i = 0; i < im->unread_count && i < TASK_UNREAD_MAX; i++) {
        const struct task_unread *u = &im->unread[i];
        const char *file = u->file != NULL ? path_in_tree(g->c, u->file) : path;
        cli_note(g->c, "%s, line %zu was not read: %s", file, u->from, u->why);
        (void)cli_append(g->unread,
                         json_pack("{s:s,s:I,s:I,s:s}", "file", file, "from", (json_int_t)u->from,
                                   "to", (json_int_t)u->to, "why", u->why));
    }
    if (im->unread_count > TASK_UNREAD_MAX)
        cli_note(g->c, "%s: %zu more places were not read", path,
                 im->unread_count - TASK_UNREAD_MAX);
    im->note_count = im->unread_count = 0;
}

static int read_file(struct graph_import *g, const char *path, const char *entity)
{
    struct import *im = &g->items.im;
    bool standard = strcmp(path, "-") == 0;
    const char *shown = standard ? "standard input" : path;
    char *bytes;
    size_t size;
    im->line = 0;
    int code = import_read(im, standard ? NULL : path, &bytes, &size);
    if (code == STRATA_OK && entity != NULL)
        code = items_parse(&g->items, entity, (struct st_str){bytes, size});
    free(bytes);

    if (code == STRATA_OK && entity == NULL)
        return cli_usage(g->c, "%s: name its entity with --entity", shown);
    if (code == STRATA_OK) {
        tell_reading(g, shown);
        return 0;
    }
    if (im->error_line == 0)
        return cli_error(g->c, code, HINT_FIX_AND_RETRY, "%s: %s", shown, im->error);

    const char *hint =
        im->record_failed && !im->skip_broken
            ? "nothing was written; correct the line, or add --skip-broken to import the rest"
            : HINT_FIX_AND_RETRY;
    return cli_error(g->c, code, hint, "%s, line %zu (read as items): %s", shown, im->error_line,
                     im->error);
}

static int read_tree(struct graph_import *g, const char *root)
{
    if (cli_given(g->c, &opt_items_entity))
        return cli_usage(g->c, "--entity works only for a single file; in a directory tree, the "
                               "directory names are the entities");

    /* An entity's name depends on the other paths, so all are listed before the first is read. */
    struct import *im = &g->items.im;
    if (import_each_file(im, root, ITEMS_FILE, list_file, g) != STRATA_OK)
        return cli_error(g->c, im->code, HINT_FIX_AND_RETRY, "%s: %s",
                         cli_import_place(g->c, root, im->file, im->error_line), im->error);

    im->note_count = 0; /* reading a file repeats its notes */
    tell_reading(g, root);
    if (g->path_count == 0)
        return cli_error(g->c, STRATA_NOT_FOUND,
                         "nothing was written; name a directory that has such files, or see "
                         "`strata help import` for other formats",
                         "%s has no " ITEMS_FILE, root);

    int status = 0;
    qsort((void *)g->paths, g->path_count, sizeof *g->paths, shortest_first);
    for (size_t i = 0; status == 0 && i < g->path_count; i++)
        status = read_file(g, g->paths[i], entity_in_tree(g, g->paths[i]));
    return status;
}

static int read_all(struct graph_import *g)
{
    const char *path = g->c->args[0], *entity = cli_value(g->c, &opt_items_entity);
    if (st_is_directory(path))
        return read_tree(g, path);

    g->path_count = 1;
    if (entity == NULL && strcmp(path, "-") != 0 && !st_is_irregular(path))
        entity = entity_of_file(g->c, path);
    return read_file(g, path, entity);
}

/* --- writing and telling ---------------------------------------------------------------------- */

static int write_changes(struct graph_import *g, size_t *records)
{
    struct import *im = &g->changes.im;
    struct import_plan all = {
        .im = im, .state = calloc(im->count + 1, 1), .write_count = im->count};
    struct import_writer writer = {.plan = &all, .s = g->c->s, .no_flush = g->c->no_flush};
    int code = all.state != NULL ? import_write(&writer) : STRATA_NO_MEMORY;
    free(all.state);

    *records = writer.records;
    return code == STRATA_OK ? 0 : cli_fail_midway(g->c, code, writer.written);
}

static int report_json(struct graph_import *g, bool dry_run, size_t records)
{
    const struct items_changes *d = &g->changes;
    return cli_pack(g->c, "{s:s,s:s,s:b,s:I,s:I,s:I,s:I,s:I,s:I,s:I,s:I,s:I,s:O}", "file",
                    g->c->args[0], "format", "items", "dry_run", dry_run, "entities",
                    (json_int_t)g->path_count, "added", (json_int_t)d->added_count, "superseded",
                    (json_int_t)d->superseded_count, "replaced", (json_int_t)d->replaced_count,
                    "links", (json_int_t)d->link_count, "same", (json_int_t)d->same_count, "kept",
                    (json_int_t)d->kept_count, "written", (json_int_t)d->im.count, "records",
                    (json_int_t)records, "unread", g->unread);
}

static int report(struct graph_import *g, bool dry_run, size_t records)
{
    const struct items_changes *d = &g->changes;
    size_t named = 0;
    for (; named < d->im.note_count && named < TASK_UNREAD_MAX; named++)
        cli_note(g->c, "%s", d->im.notes[named].why);
    if (d->replaced_count + d->kept_count > named)
        cli_note(g->c, "and %zu more such facts; see `strata history`",
                 d->replaced_count + d->kept_count - named);
    if (g->c->json)
        return report_json(g, dry_run, records);

    const char *subject = g->items.entity;
    if (g->path_count > 1)
        subject = cli_format(g->c, "%zu entities", g->path_count);
    return cli_done(
        g->c, NULL,
        "items: %s: %s added, %zu superseded, %zu replaced, %zu as before; %s changed%s", subject,
        say_count(d->added_count, "fact", "facts").text, d->superseded_count, d->replaced_count,
        d->same_count, say_count(d->link_count, "link", "links").text,
        dry_run ? " (dry run: nothing was written)" : "");
}

int cli_import_items(struct cli *c, bool skip_broken)
{
    ST_AUTO(graph_release) struct graph_import g = {.c = c, .unread = json_array()};
    g.items.im.skip_broken = skip_broken;
    cli_name_check(c, "--entity", cli_value(c, &opt_items_entity));
    int status = c->status != 0 ? c->status : read_all(&g);
    if (status == 0)
        status = cli_open(c);
    if (status != 0)
        return status;

    shared_tasks_fetch(c);
    int code = items_compare(&g.items, c->s, &g.changes);
    if (g.changes.im.code != STRATA_OK)
        return cli_error(c, g.changes.im.code, HINT_FIX_AND_RETRY, "%s: %s", c->args[0],
                         g.changes.im.error);
    if (code != STRATA_OK)
        return cli_fail(c, code);

    size_t records = 0;
    bool dry_run = cli_given(c, &opt_dry_run);
    status = dry_run ? 0 : write_changes(&g, &records);
    if (!dry_run)
        shared_tasks_push(c);
    return status != 0 ? status : report(&g, dry_run, records);
}
