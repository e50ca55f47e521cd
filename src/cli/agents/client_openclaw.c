/*
 * client_openclaw.c - see client_openclaw.h.
 *
 * Each call of OpenClaw's program takes seconds, and it cannot add to a list. It has just written its
 * settings as plain JSON when it installed the plugin, so Strata edits them itself.
 */
#include "cli/agents/client_openclaw.h"

#include "cli/base/user_file.h"
#include "cli/files/found_files.h"

#include <stdlib.h>

#define FACTS_FILE "STRATA-FACTS.md"

const struct cli_option opt_skip_heartbeats = {
    "--skip-heartbeats", 0, NULL,
    "with --agents: skip OpenClaw's heartbeats while no task or message waits", 0};

/* --- the home --------------------------------------------------------------------------------- */

static const char *home_of(struct cli *c)
{
    char real[ST_PATH_SIZE];
    const char *home = client_expand(&(struct client_place){.c = c}, "<openclaw>");
    return st_real_path(home, real) ? cli_format(c, "%s", real) : home;
}

bool openclaw_is_home(struct cli *c, const char *tree)
{
    struct st_str rest = st_str_of(tree);
    return st_take_text(&rest, home_of(c)) && (rest.n == 0 || rest.p[0] == '/');
}

struct agent_folders {
    struct cli *c;
    const char *home;
    json_t *paths;
};

static int add_agent_folder(void *arg, const char *name)
{
    struct agent_folders *folders = arg;
    if (strcmp(name, "workspace") == 0 || strstr(name, "workspace-") == name)
        (void)cli_append(folders->paths,
                         cli_string(cli_format(folders->c, "%s/%s", folders->home, name)));
    return 0;
}

/* The directories that OpenClaw gives its agents by default. */
static json_t *agent_folders(struct cli *c)
{
    const struct st_env *env = st_env_posix();
    struct agent_folders folders = {c, home_of(c), cli_array(c)};
    (void)env->list(env->ctx, folders.home, add_agent_folder, &folders);
    return folders.paths;
}

void openclaw_each_warning(struct cli *c, void (*visit)(void *arg, const char *what), void *arg)
{
    char tree[STRATA_PATH_SIZE];
    if (!strata_work_tree(cli_dir(c), tree) || !openclaw_is_home(c, tree))
        return;

    const json_t *folders = agent_folders(c);
    for (size_t i = 0; i < json_array_size(folders); i++) {
        const char *folder = json_string_value(json_array_get(folders, i));
        const char *path = cli_format(c, "%s/HEARTBEAT.md", folder);
        if (st_exists(path))
            visit(arg, cli_format(c,
                                  "OpenClaw no longer reads %s, and `openclaw doctor --fix` "
                                  "archives and removes it. If an agent keeps its status there, "
                                  "rename it to STATUS.md, which OpenClaw leaves alone",
                                  path));
    }
}

void openclaw_offer_files(const struct client_place *at,
                          bool (*ask)(struct cli *c, const char *question))
{
    struct cli *c = at->c;
    const char *given_dir = c->dir;
    const json_t *folders = agent_folders(c);
    json_t *found = cli_array(c);
    for (size_t i = 0; i < json_array_size(folders); i++) {
        c->dir = json_string_value(json_array_get(folders, i));
        struct st_str rest = st_str_of(cli_format(c, "%s/", c->dir));
        if (st_take_text(&rest, cli_format(c, "%s/", at->tree)))
            (void)json_array_extend(found, found_files(c));
    }
    c->dir = given_dir;

    for (size_t i = 0; i < json_array_size(found); i++) {
        const json_t *file = json_array_get(found, i);
        const char *command = out_json_get(file, "command");
        const char *question = cli_format(c, "%s is %s; run `%s`", out_json_get(file, "path"),
                                          out_json_get(file, "what"), command);
        const char *argv[] = {"sh", "-c", command, NULL};
        const char *answer = ask(c, question) ? client_run(c, argv, at->tree) : NULL;
        if (answer != NULL)
            (void)fputs(answer, stdout);
    }
}

/* --- settings --------------------------------------------------------------------------------- */

/* The object at a path of names with spaces between them. NULL: it is missing, or something else. */
static json_t *object_at(json_t *object, const char *path, bool create)
{
    for (struct st_str rest = st_str_of(path); rest.n > 0;) {
        struct st_str name = st_take_until(&rest, ' ');
        if (create && json_object_getn(object, name.p, name.n) == NULL)
            (void)json_object_setn_new(object, name.p, name.n, json_object());
        object = json_object_getn(object, name.p, name.n);
    }
    return json_is_object(object) ? object : NULL;
}

/* An entry that another workspace has written since then stays. */
static bool change_text(json_t *settings, const char *path, const char *name, const char *text,
                        bool add)
{
    json_t *object = object_at(settings, path, add);
    if (add)
        return json_object_set_new(object, name, json_string(text)) == 0;

    if (object != NULL && strcmp(out_json_get(object, name), text) == 0)
        (void)json_object_del(object, name);
    return true;
}

static bool change_search_path(json_t *settings, const char *file, bool add)
{
    json_t *search = object_at(settings, "memory search", add);
    if (add && json_object_get(search, "extraPaths") == NULL)
        (void)json_object_set_new(search, "extraPaths", json_array());

    json_t *paths = json_object_get(search, "extraPaths");
    json_auto_t *ours = json_string(file);
    for (size_t i = json_array_size(paths); i-- > 0;)
        if (json_equal(json_array_get(paths, i), ours))
            (void)json_array_remove(paths, i);
    if (add)
        return json_array_append(paths, ours) == 0;

    if (json_is_array(paths) && json_array_size(paths) == 0)
        (void)json_object_del(search, "extraPaths");
    return true;
}

static bool change_settings(const struct client_place *at, const char *facts, bool add)
{
    struct cli *c = at->c;
    char real[ST_PATH_SIZE];
    const char *path = cli_format(c, "%s/openclaw.json", home_of(c));
    if (!st_real_path(path, real)) {
        if (add)
            cli_warn(c, "%s is missing: set up OpenClaw first", path);
        return !add;
    }

    json_auto_t *settings = json_loads(user_file_read(c, real), 0, NULL);
    bool changed =
        json_is_object(settings) &&
        change_text(settings, "plugins entries strata config", "workspace", at->tree, add) &&
        change_text(settings, "mcp servers strata env", "STRATA_DIR", at->tree, add) &&
        change_search_path(settings, facts, add);

    char *text = changed ? json_dumps(settings, JSON_INDENT(2) | JSON_REAL_PRECISION(15)) : NULL;
    bool saved = text != NULL && user_file_replace(real, cli_format(c, "%s\n", text));
    free(text);
    if (!saved)
        cli_warn(c, "%s was not changed: Strata edits only writable JSON without comments", path);
    return saved;
}

static bool change_facts_view(const struct client_place *at, const char *facts, bool add)
{
    strata_options options = {
        .size = sizeof options, .state_dir = at->state_dir, .program = "strata init"};
    strata_view_options view = {.size = sizeof view, .name = "facts", .path = facts};
    strata_error error = {0};
    strata *s = NULL;
    int code = strata_open(at->tree, &options, &s, &error);
    if (code == STRATA_OK) {
        code = add ? strata_view_add(s, &view, &(strata_view){0})
                   : strata_view_remove(s, "facts", NULL, facts);
        error = *strata_last_error(s);
    }
    strata_close(s);

    bool good = code == STRATA_OK || code == (add ? STRATA_EXISTS : STRATA_NOT_FOUND);
    if (!good)
        cli_warn(at->c, "%s: %s", facts, error.message);
    return good;
}

bool openclaw_home_change(const struct client_place *at, bool add)
{
    const char *facts = cli_format(at->c, "%s/" FACTS_FILE, at->tree);
    return change_settings(at, facts, add) && change_facts_view(at, facts, add);
}
