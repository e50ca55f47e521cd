#!/usr/bin/env bats
# no_waiting.bats - what never contacts the ledger's remote, and how the background process makes up for it.
# shellcheck disable=SC2016,SC2154

load ../../../../support/helpers
load ../../../../support/remote_ledger
load ../../../../support/clock
load ../../../../support/mcp

setup_file() {
    make_hub
}

setup() {
    use_fake_clock
    begin_clones
    person 0 coordinator move --to-remote origin --yes
    strata add -q one
}

teardown() {
    end_clones
}

record_contacts() {
    git config remote.origin.uploadpack "touch '$TOP/contact'; git-upload-pack"
    git config remote.origin.receivepack "touch '$TOP/contact'; git-receive-pack"
}

locally() { # locally COMMAND...
    "$@"
    [ ! -e "$TOP/contact" ]
}

local_tool() { # local_tool NAME ARGUMENTS
    locally tool "$@"
    same "$(jq '.isError // false' <<<"$output")" false
}

remote_has() { # remote_has COUNT COMMAND
    [ "$(git -C "$TOP/hub" log -p "$LEDGER_REF" | grep '^+' | grep -o "\"$2\"" | wc -l)" -ge "$1" ]
}

wake_background() {
    allow_background
    strata fact set background may start
}

@test "facts, files, tasks, tools and hooks make no contact, although a renewal and upkeep are due" {
    strata update 1 --timeout 5m
    strata next
    strata reserve file
    strata add -q hourly --every 1h
    record_contacts
    echo one >notes.md
    pass_time 400

    local words
    for words in 'add two' 'update 1 --priority 1' 'comment 1 hello' 'send bob hello --create' inbox list 'show 1' status prime \
        'fact set a b c' 'fact get a b' 'track notes.md' 'append notes.md two' 'view add queue' 'view render'; do
        echo "$words" | tee -a notes.md
        # shellcheck disable=SC2086
        locally strata $words
    done

    local_tool prime '{}'
    local_tool add '{"title":"three"}'
    local_tool plan '{"id":"1","action":"comment","text":"hello"}'
    local_tool message '{"to":"ann","text":"hello"}'
    local_tool fact_set '{"entity":"a","attribute":"b","value":"d"}'
    local_tool fact_search '{"entity":"a"}'

    for words in session-start pre-tool post-tool pre-edit post-read post-edit stop idle waiting session-end; do
        locally run "$STRATA" hook "$words" <<<'{"session_id":"s","tool_name":"Edit","tool_input":{"file_path":"'"$PWD"'/notes.md"}}'
    done
    strata sync
    [ -e "$TOP/contact" ]
}

@test "a rejection makes no contact, and the task can be ended or claimed again" {
    strata update 1 --review
    strata "done" 1
    record_contacts
    locally strata reject 1 --agent bob --reason no
    try 0 "done" 1
    rm "$TOP/contact"
    locally strata reject 1 --agent bob --reason no
    try 0 next
}

@test "a tick in a view reaches the ledger in the background" {
    strata next
    strata release 1
    strata view add queue
    record_contacts
    sed -i 's/\[ \]/[x]/' QUEUE.md
    locally strata view render
    wake_background
    patiently eval '[ "$(strata fact get "#1" state)" = done ]'
}

@test "the claim of a session that has ended is freed in the background" {
    unset STRATA_AGENT
    CLAUDE_ENV_FILE=$TOP/session strata hook session-start <<<'{"session_id":"s"}'
    sh -c '. "$TOP/session"; "$STRATA" next'
    record_contacts
    locally strata hook session-end <<<'{"session_id":"s"}'
    wake_background
    patiently remote_has 1 lease-lapse
}

call() { # call TOOL ARGUMENTS
    request tools/call "{\"name\":\"$1\",\"arguments\":$2}"
}

request() { # request METHOD PARAMETERS
    echo "{\"jsonrpc\":\"2.0\",\"id\":1,\"method\":\"$1\",\"params\":$2}" >&"${SERVER[1]}"
    read -r -t 60 -u "${SERVER[0]}"
}

both_renewals_are_asked() {
    pass_time 10
    call prime '{}'
    [ "$(find .git/strata/strong/git -name 'renew-*' | wc -l)" = 2 ]
}

@test "the MCP server leaves its renewals to the background process" {
    coproc SERVER { exec timeout 200 "$STRATA" mcp 3>&-; }
    request initialize '{"protocolVersion":"2025-06-18","capabilities":{},"clientInfo":{"name":"t","version":"1"}}'
    call next '{}'
    call reserve '{"path":"file"}'
    record_contacts
    locally eventually both_renewals_are_asked
    pass_time 200
    wake_background
    patiently remote_has 2 lease-renew
    kill "$SERVER_PID"
    wait "$SERVER_PID" || true
}

@test "a read has the background process end an attempt whose time is up" {
    strata update 1 --timeout 1m
    strata next
    strata sync
    pass_time 61
    allow_background
    strata list --agent bob
    patiently remote_has 1 claim-finish
}

another_is_ready() { # another_is_ready START_OF_LINE
    strata ready | grep hourly | grep -qvF "$1"
}

@test "a recurring task advances without a command that fetches" {
    strata add -q hourly --every 1h
    pass_time 3600
    strata list
    strata sync
    first=$(strata ready | grep hourly)
    pass_time 3600
    allow_background
    patiently another_is_ready "${first%%hourly*}"
}

@test "a done that was kept through a long outage is accepted without another command" {
    strata next --term 2h
    mv "$TOP/hub" "$TOP/away"
    strata "done" 1
    wake_background
    for _ in 1 2 3; do
        sleep 2
        pass_time 1500
    done
    sleep 3
    mv "$TOP/away" "$TOP/hub"
    patiently eval 'pass_time 1 "$STRATA_SUSPENDED"; remote_has 1 claim-finish'
}

# The note makes it seem that records have just been pushed, so ordinary records keep waiting.
is_pushed_despite_pause() { # is_pushed_despite_pause OLD_TIP
    awk '{ printf "%020.0f\n", $1 * 1000 }' /proc/uptime >"$TOP/sent"
    mv "$TOP/sent" .git/strata/strong/git/sent
    [ "$(tip)" != "$1" ]
}

@test "a cancellation and a pause do not wait for the next push of records" {
    strata sync
    allow_background
    before=$(tip)
    run ! is_pushed_despite_pause "$before"
    strata cancel 1
    patiently is_pushed_despite_pause "$before"

    strata sync
    before=$(tip)
    strata pause
    patiently is_pushed_despite_pause "$before"
}

@test "a claim on another machine's task is refused without a wait for its checkpoint" {
    clone b
    on a
    strata next
    strata checkpoint 1 --data "half way"
    on b
    git config remote.origin.uploadpack "echo >>'$TOP/fetches'; git-upload-pack"
    try 5 claim 1 --agent bob
    has "$stderr" "ann works on another machine"
    [ "$(wc -l <"$TOP/fetches")" -le 4 ]
}
