/*
 * client_plugin.c - <state>/plugin: one directory for Claude Code, Codex and OpenClaw, with the MCP
 * server, a skill and the hooks.
 */
#include "cli/agents/client_setup.h"

#include "cli/base/user_file.h"

static const char claude_json[] = "{\"name\":\"strata\",\"version\":\"" STRATA_VERSION
                                  "\",\"description\":\"Shared memory, tasks "
                                  "and once-only actions of the agents on one workspace\","
                                  "\"author\":{\"name\":\"strata\"}}\n";
static const char codex_json[] =
    "{\"name\":\"strata\",\"version\":\"" STRATA_VERSION
    "\",\"description\":\"Shared memory, tasks "
    "and once-only actions of the agents on one workspace\",\"skills\":\"./skills/\","
    "\"mcpServers\":\"./.mcp.json\",\"hooks\":{}}\n"; /* else Codex runs Claude Code's hooks too */
static const char marketplace_json[] =
    "{\"name\":\"%s\",\"description\":\"Strata of one workspace\",\"owner\":{\"name\":\"strata\"},"
    "\"plugins\":[{\"name\":\"strata\",\"source\":\"./\"}]}\n";
static const char mcp_json[] = "{\"mcpServers\":{\"strata\":{\"command\":\"strata\",\"args\":["
                               "\"mcp\"],\"alwaysLoad\":true}}}\n";
static const char skill_md[] =
    "---\n"
    "name: strata\n"
    "description: Work with other agents on this workspace - shared facts, tasks, messages, and "
    "actions that must not happen twice. Use at the start of work and before mail, deployments and "
    "payments.\n"
    "---\n\n"
    "1. Call the tool `prime` (or run `strata prime`): your unfinished task, messages, the rules.\n"
    "2. Take work with `next`; save checkpoints with `update`; end with done or fail.\n"
    "3. `fact_search` before you assume, `fact_set` when others have to know.\n"
    "4. `once_begin` before what must not happen twice; do it only when told to; `once_report`.\n"
    "5. If a `strata` command says that the state is read-only here, use the MCP tools: they "
    "work.\n";

static const struct {
    const char *path, *text;
} plugin[] = {
    {"/plugin/.claude-plugin/plugin.json", claude_json},
    {"/plugin/.claude-plugin/marketplace.json", marketplace_json},
    {"/plugin/.codex-plugin/plugin.json", codex_json},
    {"/plugin/.mcp.json", mcp_json},
    {"/plugin/hooks/hooks.json", claude_hooks},
    {"/plugin/skills/strata/SKILL.md", skill_md},
};

int client_plugin_write(struct cli *c, const char *state_dir, const char *market)
{
    for (size_t i = 0; i < sizeof plugin / sizeof plugin[0]; i++) {
        const char *path = cli_format(c, "%s%s", state_dir, plugin[i].path), *text = plugin[i].text;
        if (text == marketplace_json)
            text = cli_format(c, marketplace_json, market);
        if (text == claude_hooks)
            text = client_hooks_text(c, claude_hooks);
        if (!st_directory_make_above(path, 0777) || !user_file_replace(path, text))
            return cli_cannot_write(c, path);
    }
    return 0;
}

void client_plugin_remove(struct cli *c, const char *state_dir, json_t *list)
{
    static const char *const directories[] = {
        "/plugin/.claude-plugin", "/plugin/.codex-plugin", "/plugin/hooks",
        "/plugin/skills/strata",  "/plugin/skills",        "/plugin",
    };
    bool any = false;
    for (size_t i = 0; i < sizeof plugin / sizeof plugin[0]; i++)
        any |= st_file_remove(cli_format(c, "%s%s", state_dir, plugin[i].path));
    for (size_t i = 0; i < sizeof directories / sizeof directories[0]; i++)
        st_directory_remove(cli_format(c, "%s%s", state_dir, directories[i]));
    if (any)
        (void)cli_append(list, json_string("plugin"));
}
