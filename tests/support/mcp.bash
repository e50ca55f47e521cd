# shellcheck shell=bash
# mcp.bash - one call of a tool of the MCP server.

# tool NAME ARGUMENTS [OPTION]: puts the result into $output
tool() {
    local hello='{"protocolVersion":"2025-06-18","capabilities":{},"clientInfo":{"name":"t","version":"1"}}'
    # shellcheck disable=SC2034 # json() reads it
    output=$(printf '%s\n' \
        "{\"jsonrpc\":\"2.0\",\"id\":1,\"method\":\"initialize\",\"params\":$hello}" \
        '{"jsonrpc":"2.0","method":"notifications/initialized"}' \
        "{\"jsonrpc\":\"2.0\",\"id\":2,\"method\":\"tools/call\",\"params\":{\"name\":\"$1\",\"arguments\":$2}}" |
        "$STRATA" mcp "${@:3}" | jq -c 'select(.id == 2) | .result')
}
