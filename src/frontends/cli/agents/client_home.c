/*
 * client_home.c - one workspace for all agents of a client that keeps them in one directory: see
 * `struct client_home`.
 */
#include "frontends/cli/agents/client_setup.h"

#include "api/internal/front_sharing.h"
#include "api/internal/replica_states.h"
#include "base/util/text_scan.h"
#include "frontends/cli/common/user_file.h"
#include "runner/worktrees/worktree_setup.h"

#include <stdlib.h>

#define FACTS_FILE "STRATA-FACTS.md"

const struct cli_option opt_skip_heartbeats = {
    "--skip-heartbeats", 0, NULL,
    "with --agents: skip OpenClaw's heartbeats while no task or message waits", 0};

const struct cli_option opt_no_take_turns = {
    "--no-take-turns", 0, NULL,
    "with --agents: run OpenClaw's scheduled jobs here even if another Gateway runs them", 0};

const struct cli_option opt_take_turns = {"--take-turns", 0, NULL,
                                          "with --agents: undo --no-take-turns", 0};

/* --- the home --------------------------------------------------------------------------------- */

static const char *directory_of(struct cli *c, const struct client_home *home)
{
    char real[ST_PATH_SIZE];
    const char *dir = client_expand(&(struct client_place){.texts = &c->texts}, home->directory);
    return st_real_path(dir, real) ? cli_format(c, "%s", real) : dir;
}

bool client_home_has(struct cli *c, const struct client_home *home, const char *tree)
{
    struct st_str rest = st_str_of(tree);
    return st_take_text(&rest, directory_of(c, home)) && (rest.n == 0 || rest.p[0] == '/');
}

struct agent_folders {
    struct cli *c;
    const struct client_home *home;
    const char *dir;
    json_t *paths;
};

static int add_agent_folder(void *arg, const char *name)
{
    struct agent_folders *folders = arg;
    if (folders->home->is_agent_folder(name))
        (void)cli_append(folders->paths,
                         cli_string(cli_format(folders->c, "%s/%s", folders->dir, name)));
    return 0;
}

static json_t *agent_folders(struct cli *c, const struct client_home *home)
{
    const struct st_env *env = st_env_posix();
    struct agent_folders folders = {c, home, directory_of(c, home), cli_array(c)};
    (void)env->list(env->ctx, folders.dir, add_agent_folder, &folders);
    return folders.paths;
}

void client_home_each_warning(struct cli *c, void (*visit)(void *arg, const char *what), void *arg)
{
    char tree[STRATA_PATH_SIZE];
    if (!strata_work_tree(cli_dir(c), tree))
        return;

    const struct client_place at = {.texts = &c->texts, .tree = tree};
    for (size_t i = 0; clients[i] != NULL; i++) {
        const struct client_home *home = clients[i]->home;
        if (home == NULL || !client_home_has(c, home, tree))
            continue;

        const json_t *folders = agent_folders(c, home);
        for (size_t k = 0; k < json_array_size(folders); k++) {
            const char *folder = json_string_value(json_array_get(folders, k));
            const char *warning = home->warning_about(&at, folder);
            if (warning != NULL)
                visit(arg, warning);
        }
    }
}

json_t *client_home_folders_in(struct cli *c, const struct client_home *home, const char *tree)
{
    json_t *inside = cli_array(c);
    const json_t *folders = agent_folders(c, home);
    bool is_in_home = client_home_has(c, home, tree);
    for (size_t i = 0; is_in_home && i < json_array_size(folders); i++) {
        const char *folder = json_string_value(json_array_get(folders, i));
        struct st_str rest = st_str_of(cli_format(c, "%s/", folder));
        if (st_take_text(&rest, cli_format(c, "%s/", tree)))
            (void)cli_append(inside, cli_string(rest.p));
    }

    /* The home has the client's credentials, so no directory that contains it counts. */
    struct st_str home_path = st_str_of(cli_format(c, "%s/", directory_of(c, home)));
    bool contains_home = st_take_text(&home_path, cli_format(c, "%s/", tree));
    bool is_marked = st_exists(cli_format(c, "%s/%s", tree, home->agent_file));
    if (json_array_size(inside) == 0 && is_marked && !contains_home)
        (void)cli_append(inside, cli_string(""));
    return inside;
}

/* --- learned skills --------------------------------------------------------------------------- */

/* A warning names this many of an agent's skills. */
#define SKILLS_NAMED 8

/* A new array. The dot files in such a folder are the client's own. */
static json_t *visible_names_in(const char *folder)
{
    json_t *names = tree_names_in(folder);
    for (size_t i = json_array_size(names); i > 0; i--)
        if (json_string_value(json_array_get(names, i - 1))[0] == '.')
            (void)json_array_remove(names, i - 1);
    return names;
}

static void warn_of_skills_in(struct cli *c, const char *folder, const char *home_dir)
{
    json_auto_t *skills = visible_names_in(folder);
    size_t count = json_array_size(skills);
    if (count == 0)
        return;

    const char *named = json_string_value(json_array_get(skills, 0));
    for (size_t i = 1; i < count && i < SKILLS_NAMED; i++)
        named = cli_format(c, "%s, %s", named, json_string_value(json_array_get(skills, i)));
    cli_warn(c,
             "the learned skills in %s stay on this machine: %s%s. To share them too, run `strata "
             "share` in %s, with another repository",
             folder, named, count > SKILLS_NAMED ? ", and more" : "", home_dir);
}

void client_home_warn_of_skills(struct cli *c, const char *tree)
{
    for (size_t i = 0; clients[i] != NULL; i++) {
        const struct client_home *home = clients[i]->home;
        if (home == NULL || !client_home_has(c, home, tree))
            continue;

        const char *dir = directory_of(c, home);
        bool is_shared_apart = st_exists(cli_format(c, "%s/.git/strata/" ST_SHARE_FILE, dir));
        if (is_shared_apart)
            continue;

        json_auto_t *agents = tree_names_in(cli_format(c, "%s/%s", dir, home->agents_folder));
        for (size_t k = 0; k < json_array_size(agents); k++) {
            const char *agent = json_string_value(json_array_get(agents, k));
            const char *folder = cli_format(c, "%s/%s/%s/%s/", dir, home->agents_folder, agent,
                                            home->learned_skills);
            if (!st_text_starts(st_str_of(folder), cli_format(c, "%s/", tree)))
                warn_of_skills_in(c, folder, dir);
        }
    }
}

/* --- settings --------------------------------------------------------------------------------- */

static bool change_settings(struct cli *c, const struct client_place *at,
                            const struct client_home *home, const char *facts, bool add)
{
    char real[ST_PATH_SIZE];
    const char *path = cli_format(c, "%s/%s", directory_of(c, home), home->settings_file);
    if (!st_real_path(path, real)) {
        if (add)
            cli_warn(c, "%s is missing: %s", path, home->without_settings);
        return !add;
    }

    json_auto_t *settings = json_loads(user_file_read(c, real), 0, NULL);
    bool changed =
        json_is_object(settings) && home->change_settings(settings, at->tree, facts, add);

    char *text = changed ? json_dumps(settings, JSON_INDENT(2) | JSON_REAL_PRECISION(15)) : NULL;
    bool saved = text != NULL && user_file_replace(real, cli_format(c, "%s\n", text));
    free(text);
    if (!saved)
        cli_warn(c, "%s was not changed: Strata edits only writable JSON without comments", path);
    return saved;
}

static bool change_facts_view(struct cli *c, const struct client_place *at, const char *facts,
                              bool add)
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
        cli_warn(c, "%s: %s", facts, error.message);
    return good;
}

bool client_home_change(struct cli *c, const struct client_place *at,
                        const struct client_home *home, bool add)
{
    const char *facts = client_format(at, "%s/" FACTS_FILE, at->tree);
    return change_settings(c, at, home, facts, add) && change_facts_view(c, at, facts, add);
}

/* --- taking turns ----------------------------------------------------------------------------- */

void client_home_announce_turns(const struct client_place *at, bool takes_turns)
{
    strata_options options = {
        .size = sizeof options, .state_dir = at->state_dir, .program = "strata init"};
    strata *s = NULL;
    if (strata_open(at->tree, &options, &s, &(strata_error){0}) == STRATA_OK)
        (void)st_replica_announce_turns(s, takes_turns); /* the Gateway's next turn tries again */
    strata_close(s);
}
