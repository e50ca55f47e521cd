# shellcheck shell=bash
# voice_tour.bash - an agent of `run` that tries each command and tool that it may call, and notes the answers.
# It stands in for a client, so its arguments are the client's permissions. All that it reads goes to $HEARD.

say() { # say WORD...
    echo "--- $1" >>"$HEARD"
    "$STRATA" "$@" >>"$HEARD" 2>&1 </dev/null
}

hook() { # hook EVENT [MEMBERS]
    echo "--- hook $1" >>"$HEARD"
    echo "{\"session_id\":\"s$$\",\"cwd\":\"$PWD\"${2:+,$2}}" | "$STRATA" hook "$1" --client claude >>"$HEARD" 2>&1
}

# Codex gives its server only the agent's name and the state's place.
mcp() { # mcp METHOD PARAMS
    echo "--- $2" | tr -d '"' >>"$HEARD"
    env -u STRATA_TASK -u STRATA_REVIEW "$STRATA" mcp <<END | jq -r 'select(.id == 2) | .. | .text? // empty' >>"$HEARD"
{"jsonrpc":"2.0","id":1,"method":"initialize","params":{"protocolVersion":"2025-06-18","capabilities":{},"clientInfo":{"name":"t","version":"1"}}}
{"jsonrpc":"2.0","id":2,"method":"$1","params":$2}
END
}

tool() { # tool NAME ARGUMENTS
    mcp tools/call "{\"name\":\"$1\",\"arguments\":$2}"
}

tour_of_tools() {
    tool prime '{}'
    tool next '{}'
    tool next '{"id":"2"}'
    tool next '{"how":"or_message"}'
    tool next '{"agent":"other"}'
    tool update '{"id":"2","action":"done"}'
    tool update '{"id":"1","action":"checkpoint","text":"half"}'
    tool plan '{"id":"2","action":"accept"}'
    tool plan '{"id":"1","action":"comment","text":"a remark"}'
    tool message '{}'
    tool message "{\"to\":\"$STRATA_AGENT\",\"text\":\"why\",\"question\":true}"
    tool add '{"title":"later","channel":"ops","key":"later"}'
    tool reserve '{"path":"file"}'
    tool once_begin '{"key":"task-1-mail"}'
    tool once_report '{"key":"task-1-mail","outcome":"done"}'
    tool once_begin '{"key":"task-1-mail"}'
    tool fact_set '{"entity":"pond","attribute":"depth","value":"2"}'
    tool fact_search '{"words":"pond"}'
    mcp resources/read '{"uri":"strata://task/1"}'
}

tour_of_commands() {
    local command
    for command in prime whoami status list ready blocked inbox "show 1" "show 1 --json" "show 2" "show 99" \
        "output 1" "comment 1" "comment 2 seen" "add more -c ops" "send nobody hello" "reply 99 yes" \
        "send $STRATA_AGENT why --question" "inbox --ack" "agent list" \
        "fact set pond fish 3" "fact get pond fish" "search pond" "checkpoint 1 --data half" "checkpoint 2 --data half" \
        "done 2" "done 1 --next" "fail 2" "release 2" "accept 2" "reject 2 no" next wait "claim 2" \
        "next --agent other" "work -- true"; do
        # shellcheck disable=SC2086
        say $command
    done

    hook session-start
    hook post-tool '"tool_name":"Read"'
    hook session-start '"agent_id":"sub"'
    hook stop
}
