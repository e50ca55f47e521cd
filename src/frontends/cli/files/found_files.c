/* found_files.c - see found_files.h. A file counts only if the import finds something in it. */
#include "frontends/cli/files/found_files.h"

#include "actions/import_export/import.h"
#include "base/os/file_io.h"
#include "frontends/cli/facts/import_items.h"

#include <stdlib.h>
#include <strings.h>

/* More would push the answer of `init` off the screen. */
#define FOUND_MAX 12

enum use { IMPORT, ADOPT };

/* Letter case does not matter. A star stands for any name. */
static const struct usual_place {
    const char *path;
    enum use use;
} places[] = {
    {"queue.md", ADOPT},          {"tasks/queue.md", ADOPT},
    {"todo.md", ADOPT},           {"tasks.md", ADOPT},
    {"plan.md", IMPORT},          {".taskmaster/tasks/tasks.json", IMPORT},
    {"tasks/tasks.json", IMPORT}, {"tasks.json", IMPORT},
    {"prd.json", IMPORT},         {"scripts/ralph/prd.json", IMPORT},
    {"backlog", IMPORT},          {".beads/issues.jsonl", IMPORT},
    {"memory.json", IMPORT},      {"memory.jsonl", IMPORT},
    {"items.json", IMPORT},       {"life", IMPORT},
    {"specs/*/tasks.md", IMPORT}, {".kiro/specs/*/tasks.md", IMPORT},
};

struct file_search {
    struct cli *c;
    json_t *found;
    enum use use;
    const char *dir;    /* as the person would type it, with a slash at its end; or "" */
    struct st_str name; /* what is wanted in it */
    struct st_str rest; /* and below that */
};

/* Returns IMPORT_UNKNOWN if there is nothing to take in. */
static enum import_format read_format(const char *path)
{
    if (st_is_directory(path))
        return import_guess_directory(path);

    ST_AUTO(import_release) struct import im = {.skip_broken = true};
    char *bytes = NULL;
    size_t size = 0;
    enum import_format format = IMPORT_UNKNOWN;
    if (st_is_file(path) && import_read(&im, path, &bytes, &size) == STRATA_OK)
        format = import_guess(path, bytes, size);
    if (format != IMPORT_UNKNOWN)
        (void)import_parse(&im, format, bytes, size);
    free(bytes);
    return im.count + im.task_count > 0 ? format : IMPORT_UNKNOWN;
}

/* NULL: there is nothing to take in. */
static const char *content_of(const char *path)
{
    enum import_format format = read_format(path);
    if (format != IMPORT_UNKNOWN)
        return import_format_what(format);
    return import_is_items(path) ? "a knowledge graph" : NULL;
}

static void add_found(struct file_search *search, const char *path)
{
    struct cli *c = search->c;
    const char *what = content_of(path);
    if (what == NULL || json_array_size(search->found) == FOUND_MAX)
        return;

    const char *import[] = {"strata", "import", path, NULL};
    const char *adopt[] = {"strata", "view", "add", "queue", "--adopt", "--file", path, NULL};
    if (strcmp(path, "QUEUE.md") == 0)
        adopt[5] = NULL;
    const char *command = cli_shell_line(c, search->use == ADOPT ? adopt : import);
    (void)cli_append(search->found, json_pack("{s:o,s:s,s:o}", "path", cli_string(path), "what",
                                              what, "command", cli_string(command)));
}

static void search_in(struct file_search search, const char *dir, struct st_str wanted);

static int see_name(void *arg, const char *name)
{
    struct file_search *search = arg;
    bool any = st_str_equal(search->name, ST_STR("*")) && name[0] != '.';
    bool same =
        strlen(name) == search->name.n && strncasecmp(name, search->name.p, search->name.n) == 0;
    if (!any && !same)
        return 0;

    if (search->rest.n == 0)
        add_found(search, cli_format(search->c, "%s%s", search->dir, name));
    else
        search_in(*search, cli_format(search->c, "%s%s/", search->dir, name), search->rest);
    return 0;
}

static void search_in(struct file_search search, const char *dir, struct st_str wanted)
{
    const struct st_env *env = st_env_posix();
    search.dir = dir;
    search.name = st_take_until(&wanted, '/');
    search.rest = wanted;
    (void)env->list(env->ctx, dir[0] != '\0' ? dir : ".", see_name, &search);
}

json_t *found_files(struct cli *c)
{
    struct file_search search = {.c = c, .found = cli_array(c)};
    const char *dir = strcmp(cli_dir(c), ".") == 0 ? "" : cli_format(c, "%s/", cli_dir(c));
    for (size_t i = 0; i < sizeof places / sizeof *places; i++) {
        search.use = places[i].use;
        search_in(search, dir, st_str_of(places[i].path));
    }
    return search.found;
}
