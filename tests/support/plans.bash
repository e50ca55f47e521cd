# shellcheck shell=bash
# plans.bash - what the tests of plans share, beside helpers.bash.

# A workspace in a repository with one commit on main.
in_repository() {
    export GIT_CONFIG_GLOBAL=/dev/null GIT_AUTHOR_NAME=t GIT_AUTHOR_EMAIL=t@example.org
    export GIT_COMMITTER_NAME=t GIT_COMMITTER_EMAIL=t@example.org
    in_workspace git
    git checkout -q -b main
    commit first
}

commit() { # commit FILE
    echo "$1" >"$1"
    git add "$1"
    git commit -qm "$1"
}

# The states of all tasks, by number.
states() {
    same "$(strata list --all --json | jq -r '[.data[].state] | join(" ")')" "$*"
}

is_state() { # is_state TASK STATE
    [ "$(strata show "$1" --json | jq -r .data.state)" = "$2" ]
}

# tools NAME ARGUMENTS ...: calls tools in one MCP connection; $output has their answers.
tools() {
    local id=0
    # shellcheck disable=SC2034 # the caller reads it
    output=$(
        {
            echo '{"jsonrpc":"2.0","id":0,"method":"initialize","params":{"protocolVersion":"2025-06-18",' \
                '"capabilities":{},"clientInfo":{"name":"test","version":"1"}}}'
            while [ $# -gt 0 ]; do
                printf '{"jsonrpc":"2.0","id":%d,"method":"tools/call","params":{"name":"%s","arguments":%s}}\n' \
                    $((++id)) "$1" "$2"
                shift 2
            done
        } | strata mcp | jq -r 'select(.id > 0) | .error.message // .result.content[0].text'
    )
}
