/*
 * client_plugin.c - <state>/plugin: one directory for all clients that load plugins. It has the MCP
 * server, a skill, and the files that the clients' rows add.
 */
#include "frontends/cli/agents/client_setup.h"

#include "frontends/cli/common/user_file.h"
#include "runner/clients/hook_guard.h"

static const char mcp_json[] = "{\"mcpServers\":{\"strata\":{\"command\":\"strata\",\"args\":["
                               "\"mcp\"],\"alwaysLoad\":true}}}\n";
static const char skill_md[] =
    "---\n"
    "name: strata\n"
    "description: Work with other agents on this workspace - shared facts, tasks, messages, and "
    "actions that must not happen twice. Use at the start of work and before mail, deployments and "
    "payments.\n"
    "---\n\n"
    "If your prompt comes from Strata, with a task and \"How to work\", follow that prompt. The "
    "steps here are then not for you.\n\n"
    "1. Call the tool `prime` (or run `strata prime`): your unfinished task, messages, the rules.\n"
    "2. Take work with `next`; save checkpoints with `update`; end with done or fail.\n"
    "3. `fact_search` before you assume, `fact_set` when others have to know.\n"
    "4. `once_begin` before what must not happen twice; do it only when told to; `once_report`.\n"
    "5. If a `strata` command says that the state is read-only here, use the MCP tools: they "
    "work.\n";

static const struct client_file common_files[] = {
    {.path = "<plugin>/.mcp.json", .text = mcp_json},
    {.path = "<plugin>/skills/strata/SKILL.md", .text = skill_md},
    {0},
};

static int write_files(struct cli *c, const struct client_place *at,
                       const struct client_file *files)
{
    for (const struct client_file *f = files; f != NULL && f->path != NULL; f++) {
        const char *path = client_expand(at, f->path);
        const char *text = hook_guard_text(at, client_expand(at, f->text));
        if (!st_directory_make_above(path, 0777) || !user_file_replace(path, text))
            return cli_cannot_write(c, path);
    }
    return 0;
}

int client_plugin_write(struct cli *c, const struct client_place *at)
{
    int status = 0;
    for (size_t i = 0; status == 0 && clients[i] != NULL; i++)
        status = write_files(c, at, clients[i]->plugin_files);
    return status == 0 ? write_files(c, at, common_files) : status;
}

/* Also removes each folder that is then empty. Returns whether there was a file. */
static bool remove_files(const struct client_place *at, const struct client_file *files)
{
    bool any = false;
    for (const struct client_file *f = files; f != NULL && f->path != NULL; f++) {
        char *path = client_format(at, "%s", client_expand(at, f->path));
        any |= st_file_remove(path);

        char *below_state = path + strlen(at->state_dir) + 1;
        for (char *end = strrchr(below_state, '/'); end != NULL; end = strrchr(below_state, '/')) {
            *end = '\0';
            st_directory_remove(path);
        }
    }
    return any;
}

void client_plugin_remove(struct cli *c, const char *state_dir, json_t *list)
{
    const struct client_place at = {.texts = &c->texts, .state_dir = state_dir};
    bool any = remove_files(&at, common_files);
    for (size_t i = 0; clients[i] != NULL; i++)
        any |= remove_files(&at, clients[i]->plugin_files);

    if (any)
        (void)cli_append(list, json_string("plugin"));
}
