/*
 * openclaw.c - OpenClaw. Its Gateway runs the agents, so `strata run` does not start it. It loads
 * Strata's plugin (plugins/openclaw/), which calls the hooks and wakes the agents.
 *
 * Each call of OpenClaw's program takes seconds, and it cannot add to a list. It has just written its
 * settings as plain JSON when it installed the plugin, so Strata edits them itself.
 */
#include "runner/clients/client.h"

#include "base/os/file_io.h"
#include "runner/clients/plugin_scripts.h"

/* --- settings --------------------------------------------------------------------------------- */

/* clang-format off */
static const struct client_part parts[] = {
    {"openclaw", "openclaw",
     .add = {"openclaw mcp set strata " CLIENT_SERVER}, .remove = {"openclaw mcp unset strata"},
     .probe = "openclaw mcp probe strata", .live = " tools"},
    {"openclaw-plugin", "openclaw", .purpose = "let OpenClaw run Strata's plugin",
     .files = {{"<config>/strata/openclaw/strata.js", openclaw_script, .renewed = true},
               {"<config>/strata/openclaw/package.json",
                "{\"name\":\"strata\",\"type\":\"module\",\"openclaw\":{\"extensions\":[\"./strata.js\"]}}\n", .merged = false},
               {"<config>/strata/openclaw/openclaw.plugin.json", openclaw_manifest, .renewed = true}},
     .add = {"openclaw plugins install --link <config>/strata/openclaw --force --accept-capabilities",
             "openclaw config set plugins.entries.strata.hooks.allowConversationAccess true"},
     .remove = {"openclaw plugins uninstall strata --force"},
     .probe = "openclaw plugins inspect strata --runtime", .live = "before_tool_call"},
    {0},
};
/* clang-format on */

/* --- one workspace for all agents of a Gateway ------------------------------------------------ */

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

static bool change_settings(json_t *settings, const char *tree, const char *facts, bool add)
{
    return change_text(settings, "plugins entries strata config", "workspace", tree, add) &&
           change_text(settings, "mcp servers strata env", "STRATA_DIR", tree, add) &&
           change_search_path(settings, facts, add);
}

/* The directories that OpenClaw gives its agents by default. */
static bool is_agent_folder(const char *name)
{
    return strcmp(name, "workspace") == 0 || strstr(name, "workspace-") == name;
}

static const char *warning_about(const struct client_place *at, const char *folder)
{
    const char *path = client_format(at, "%s/HEARTBEAT.md", folder);
    if (!st_exists(path))
        return NULL;

    return client_format(at,
                         "OpenClaw no longer reads %s, and `openclaw doctor --fix` archives and "
                         "removes it. If an agent keeps its status there, rename it to STATUS.md, "
                         "which OpenClaw leaves alone",
                         path);
}

static const struct client_home home = {
    .directory = "<openclaw>",
    .line = "openclaw-home ",
    .needed_line = "client openclaw-plugin",
    .question =
        "give all agents of OpenClaw this workspace, and let their memory search read its facts",
    .skip_question = "skip OpenClaw's heartbeats while no task or message waits (their other "
                     "checks then do not run)",
    .last_step = "if OpenClaw's Gateway runs, restart it: openclaw gateway restart",
    .settings_file = "openclaw.json",
    .without_settings = "set up OpenClaw first",
    .agents_folder = "agents",
    .learned_skills = "agent/workshop-skills",
    .agent_file = "SOUL.md",
    .change_settings = change_settings,
    .is_agent_folder = is_agent_folder,
    .warning_about = warning_about,
};

/* --- the row ---------------------------------------------------------------------------------- */

/* clang-format off */
const struct client client_openclaw = {
    .name = "openclaw",
    .agent_variables = {"OPENCLAW_AGENT", "OPENCLAW_SESSION", "STRATA_OPENCLAW_SESSION"},
    .directory = {"OPENCLAW_STATE_DIR", "/.openclaw"},
    .parts = parts,
    .home = &home,
    .hooks = {
        .tools = {[TOOL_READS] = "read",
                  [TOOL_EDITS] = "edit write apply_patch",
                  [TOOL_SHELL] = "exec",
                  [TOOL_STRATA] = "strata_"},
        .timeout_s = 15, /* its default for before_tool_call */
        .hides_end_of_call = true,
    },
};
/* clang-format on */
