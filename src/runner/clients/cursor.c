/* cursor.c - Cursor. It gets only Strata's MCP server: no hooks, and `strata run` does not start it. */
#include "runner/clients/client.h"

/* clang-format off */
static const struct client_part parts[] = {
    {"cursor", "cursor-agent", .purpose = "let Cursor run Strata's server",
     .files = {{"<home>/.cursor/mcp.json", "{" CLIENT_SERVERS "}", .merged = true}},
     .probe = "cursor-agent mcp list", .live = "ready", .asks_trust = true},
    {0},
};
/* clang-format on */

const struct client client_cursor = {
    .name = "cursor",
    .agent_variables = {"CURSOR_CONVERSATION_ID"},
    .parts = parts,
};
