/*
 * cmd_mcp.c - `strata mcp`: the server of the Model Context Protocol (src/frontends/mcp,
 * docs/reference/mcp.md).
 */
#include "frontends/cli/common/cli.h"
#include "frontends/mcp/mcp.h"

#include <libgen.h>
#include <limits.h>
#include <stdlib.h>
#include <string.h>

static const struct cli_option opt_memory = {
    "--memory", 0, NULL, "replace the MCP memory server: serve its nine tools", 0};

/* The memory server's store is where its file is, whatever directory a client starts in. */
static int memory_place(struct cli *c, const char *file)
{
    if (file == NULL || c->dir != NULL || c->state_dir != NULL)
        return 0;
    if (strlen(file) >= PATH_MAX)
        return cli_error(c, STRATA_LIMIT, NULL, "MEMORY_FILE_PATH is over %d bytes long",
                         PATH_MAX - 1);
    c->dir = dirname(cli_format(c, "%s", file));
    strata_init_options options = {.size = sizeof options};
    strata_init_result result = {0};
    strata_error error = {0};
    int code = strata_init(c->dir, &options, &result, &error);
    if (code != STRATA_OK)
        return cli_fail_with(c, code, &error);
    if (result.created)
        cli_note(c, "made a workspace; its state is in %s", result.state_dir);
    return 0;
}

static int cmd_mcp(struct cli *c)
{
    bool memory = cli_given(c, &opt_memory);
    const char *file = memory ? getenv("MEMORY_FILE_PATH") : NULL;
    if (file != NULL && file[0] == '\0')
        file = NULL;
    /* The memory server has no sessions. */
    c->session.client = memory ? "memory" : NULL;
    int status = cli_find_agent(c);
    bool named = memory || c->named_by != CLI_NAMED_BY_DIRECTORY;
    if (status == 0)
        status = memory_place(c, file);
    if (status != 0)
        return status;
    struct mcp_options options = {
        .dir = c->dir,
        .state_dir = c->state_dir,
        .agent = named ? c->agent : NULL,
        .wait_ms = c->wait_ms,
        .memory = memory,
        .memory_file = file,
    };
    strata_error error;
    int code = mcp_serve(&options, &error);
    return code == STRATA_OK ? 0 : cli_fail_with(c, code, &error);
}

/* clang-format off */
const struct cli_command cli_mcp_commands[] = {
    {"mcp", "", 0, 0, {&opt_memory},
     "run the Model Context Protocol server on standard input and output",
     "A client starts one server for each agent. Any number of servers can share a workspace. The "
     "server supports the protocol revisions from 2024-11-05 to 2026-07-28. It exits when "
     "the client closes the connection.\n\n"
     "With --memory, it replaces the reference memory server, with the same tools, arguments and "
     "results. If MEMORY_FILE_PATH names a file, the server imports it at the first start, and "
     "never writes it. It then uses the workspace of that file's directory, and creates one if "
     "necessary.",
     {{"claude mcp add strata -- strata mcp", "for Claude Code"},
      {"MEMORY_FILE_PATH=~/memory.jsonl strata mcp --memory", "a memory for several agents"}},
     cmd_mcp, CLI_ENDLESS},
    {0},
};
/* clang-format on */
