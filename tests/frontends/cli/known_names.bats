#!/usr/bin/env bats
# known_names.bats - commands, options and MCP arguments that scripts rely on are known.

load ../../support/helpers

setup() {
    program_alone
    in_workspace
}

@test "commands and options" {
    while read -r -a words; do
        try 0 "${words[@]}" --help
    done <<'LIST'
accept --by=a
add --at-once=1 --attempts=1 --for=a --group --no-review --review --term=1m --timeout=1m
agent await --term=1m
assign
blame --as-of=1h --limit=1
blocked --channel=a --for=a --limit=1 --parent=1
board --limit=1
cancel --case=a
chain --limit=1
claim --ahead --take-over
comment
dep rm
doctor --from=a --give-up-ledger --replaced=a --with=b
done --commit=a
fail --force
free --reason=a
handoff
hook --client=claude
import --skip-broken
init --git-records --no-wake --wake
issue view
list --for=a --review
log --all --before=1 --by=a --file=a --key=a --kind=task --task=1 --until=1h
move --before=1 --behind=1
next --more --one
notify add --format=ntfy --on=failed --per-hour=1 --url=a
notify list
notify remove
notify test
once --private --retry=1 --retry-in=1s
op begin --private
op list --task=1
op output
output
quarantine dismiss
quarantine list
quarantine restore --dry-run
quarantine show
ready --for=a
reject --by=a --reason=a
release --force
reopen --for=a --reason=a
reply --data=a --question
reserve release --all
revert --to=1h
rules --at-once=1 --attempts=1 --channel=a --no-review --review --term=1m --timeout=1m
send --all --question
serve --by=a --new-key --open --port=0
top
unlock --force --token=1
update --at-once=1 --attempts=1 --for=a --group --no-group --no-review --review --term=1m --timeout=1m
wait --channel=a --more --no-reviews --term=1m
whoami --sub-agent=a
LIST
    try 2 wait --unknown --help
    try 2 unknown --help
}

@test "MCP tools" {
    try 0 mcp <<'CALLS'
{"jsonrpc":"2.0","id":0,"method":"initialize","params":{"protocolVersion":"2024-11-05","capabilities":{},"clientInfo":{"name":"test","version":"1"}}}
{"jsonrpc":"2.0","id":1,"method":"tools/list"}
CALLS
    while read -r tool names; do
        json -s --arg tool "$tool" --arg names "$names" '.[1].result.tools | INDEX(.name)[$tool].inputSchema.properties
            | ($names | split(" ")) - keys - [.[].enum[]?] == []'
    done <<'LIST'
add parent group review attempts timeout_ms at_once
next id how more ahead take_over or_message
plan id text for agent action comment accept reject handoff assign reopen cancel
message question answers
LIST
}

@test "help --all" {
    try 0 help --all
    has "$output" restored
    has "$output" merge-state
}
