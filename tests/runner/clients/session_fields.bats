#!/usr/bin/env bats
# session_fields.bats - the fields and stored names of sessions, the hooks, and the setup of clients.

load ../../support/helpers

setup() {
    program_alone
    in_workspace
    unset STRATA_AGENT
}

@test "whoami and agent list" {
    export CLAUDE_CODE_SESSION_ID=a
    same "$(strata whoami)" claude-1
    same "$(strata whoami --sub-agent claude-1.1)" claude-1.1
    try 0 whoami --json
    json '.data | .agent == "claude-1" and .source == "session" and .client == "claude"'
    try 0 agent list --json
    json '.data.agents[0] | .presence == "active" and .presence_text > "" and .presence_at > "" and has("claimed_at")'
}

@test "a session keeps its stored name" {
    mkdir .strata/sessions
    echo claude-7 >.strata/sessions/085edfe6b095aa06
    same "$(CLAUDE_CODE_SESSION_ID=a strata whoami)" claude-7
}

@test "the hooks that clients have in their settings" {
    for client in claude codex copilot gemini opencode openclaw; do
        for hook in session-start pre-tool post-tool stop idle session-end; do
            try 0 hook "$hook" --client "$client" <<<'{"session_id":"a"}'
        done
        has "$(strata agent list)" "$client-1 on desk: gone"
    done
}

@test "init --agents with --wake and --no-wake" {
    try 0 init --agents --wake --json
    json '.data.agents | .wired == ["wake"] and .checks == []'
    try 0 init --agents --no-wake --json
    json '.data.agents.wired == []'
    json '.data.agents.settings | has("wired") and has("left") and has("missing")'
    try 0 uninit --json
    json '.data.settings | .unwired + .left + .shared == []'
}

@test "the functions of sessions" {
    "${CC:-cc}" -Werror -fsyntax-only -I"$BATS_TEST_DIRNAME/../../../include" -xc - <<'C'
#include <strata.h>
strata_presence (*presence)(strata *, const char *) = strata_agent_presence;
void (*sign)(strata *, const char *) = strata_agent_sign;
bool (*company)(strata *) = strata_agent_has_company;
const char *(*name)(const strata *) = strata_agent_name;
int (*news)(strata *, const char *, const strata_news *) = strata_agent_news;
bool (*find)(strata_session *) = strata_session_find;
int (*join)(strata *, const strata_session *) = strata_session_join;
void (*end)(strata *, const strata_session *) = strata_session_end;
_Static_assert(sizeof(strata_presence) == 80 && STRATA_PRESENCE_ENDED == 4, "callers allocate it");
C
}
