#!/usr/bin/env bats
# waits.bats - waits that only another machine can end, and requests that lose races to one.
# shellcheck disable=SC2016,SC2154

load ../../../../support/helpers
load ../../../../support/remote_ledger
load ../../../../support/clock

setup_file() {
    make_hub
}

setup() {
    use_fake_clock
    two_clones
    git config remote.origin.uploadpack "echo >>'$TOP/fetches'; git-upload-pack"
    touch "$TOP/fetches" "$TOP/attempts"
}

teardown() {
    touch "$TOP/end"
    [ -z "${WAITER:-}" ] || kill "$WAITER" 2>/dev/null || true
    end_clones
}

count() { # count FILE
    wc -l <"$TOP/$1"
}

in_b() { # in_b WORDS...
    (on b && strata "$@")
}

# --- waiting ---------------------------------------------------------------------------------------

# Returns when the command has fetched, so that it has to fetch again for what happens later.
begin_wait() { # begin_wait WORDS...
    : >"$TOP/fetches"
    timeout 200 "$STRATA" "$@" <"${INPUT:-/dev/null}" >"$TOP/answer" 3>&- &
    WAITER=$!
    patiently test -s "$TOP/fetches"
}

learns() { # learns TEXT [FILE]
    pass_time 8
    patiently grep -q "$1" "${2:-$TOP/answer}"
}

# `b` runs the command until the file `end` exists, and `a` waits for that.
wait_for_once() {
    local line=(once --key brief -- sh -c 'touch "$TOP/began"; until [ -e "$TOP/end" ]; do sleep 0.1; done; echo sent')
    in_b "${line[@]}" >/dev/null 2>&1 3>&- &
    RUNNER=$!
    patiently test -e "$TOP/began"
    begin_wait "${line[@]}"
    patiently eval 'pass_time 1; [ "$(count fetches)" -ge 4 ]'
}

@test "once waits for the run of another machine, and prints its result" {
    wait_for_once
    touch "$TOP/end"
    wait "$RUNNER"
    learns sent
    wait "$WAITER"
}

@test "once stops waiting when the remote has been away for five minutes" {
    wait_for_once
    mv "$TOP/hub" "$TOP/away"
    pass_time 300
    local status=0
    wait "$WAITER" || status=$?
    mv "$TOP/away" "$TOP/hub"
    touch "$TOP/end"
    wait "$RUNNER"
    same "$status" 116
}

@test "lock, inbox, wait and watch fetch, also without a background process" {
    token=$(in_b lock acquire deploy --agent bob --ttl 1h)
    begin_wait lock acquire deploy --wait 1h
    in_b lock release deploy --agent bob --token "$token"
    learns '[0-9]'

    begin_wait inbox --wait 1h
    in_b send ann first --agent bob --create
    in_b sync
    learns first

    strata view add queue
    begin_wait watch
    in_b add second
    in_b sync
    learns second QUEUE.md
}

@test "a tool that waits for a message fetches, although its agent has a task" {
    strata add -q one
    strata next --term 1h
    local hello='{"protocolVersion":"2025-06-18","capabilities":{},"clientInfo":{"name":"t","version":"1"}}'
    mkfifo "$TOP/calls"
    exec 8<>"$TOP/calls"
    echo '{"jsonrpc":"2.0","id":1,"method":"initialize","params":'"$hello}" >&8
    echo '{"jsonrpc":"2.0","id":2,"method":"tools/call","params":{"name":"next","arguments":{"how":"or_message","wait_ms":55000}}}' >&8
    INPUT=$TOP/calls begin_wait mcp

    in_b send ann hello --agent bob --create
    in_b sync
    learns hello
}

# --- races -----------------------------------------------------------------------------------------

# Each of the next pushes of this clone takes so long, and `b` pushes first. Its short lease never pauses.
lose_races() { # lose_races COUNT SECONDS
    cat >"$TOP/rival" <<END
echo >>"$TOP/attempts"
[ "\$(wc -l <"$TOP/attempts")" -le $1 ] || exit 0
unset GIT_DIR GIT_CONFIG_PARAMETERS STRATA_TRACE
cd "$TOP/b" && "$STRATA" lock acquire "lock-\$\$" --agent bob --ttl 20s
pass_time $2
END
    : >"$TOP/attempts"
    git config remote.origin.receivepack "sh '$TOP/rival' </dev/null >/dev/null 2>&1; git-receive-pack"
}

has_paused() { # has_paused TRACE
    grep -qs "pauses for other machines" "$TOP/$1"
}

@test "a lone machine neither pauses nor signals" {
    lose_races 0 0
    for key in 1 2 3; do
        STRATA_TRACE=$TOP/trace effect 0 "mail-$key"
    done
    same "$(count attempts)" 6
    [ "$(count fetches)" -le 6 ]
    run ! has_paused trace
}

@test "lost races do not count against a request, and the winner then yields, but not with a renewal" {
    token=$(in_b lock acquire deploy --ttl 1h)
    lose_races 4 7
    try 0 op begin --key mail
    same "$(count attempts)" 5 # three lost races, a signal, and the win

    on b
    strata op begin --key first
    STRATA_TRACE=$TOP/trace timeout 200 "$STRATA" op begin --key second >/dev/null 3>&- &
    WAITER=$!
    patiently has_paused trace
    STRATA_TRACE=$TOP/renewal strata lock renew deploy --token "$token" --ttl 1h
    run ! has_paused renewal
    pass_time 15
    wait "$WAITER"
}

# Before this clone's first push arrives, `b` runs the command.
b_comes_first() { # b_comes_first WORDS...
    local line
    printf -v line ' %q' "$STRATA" "$@"
    echo "[ -s '$TOP/attempts' ] || (unset GIT_DIR GIT_CONFIG_PARAMETERS; cd '$TOP/b' && $line); echo >>'$TOP/attempts'" >"$TOP/rival"
    git config remote.origin.receivepack "bash '$TOP/rival' </dev/null >/dev/null 2>&1; git-receive-pack"
}

@test "a waiter that has lost the race for a lock does not push again" {
    b_comes_first lock acquire deploy --agent bob
    try 115 lock deploy -- true
    has "$stderr" "held by bob"
    same "$(count attempts)" 1
}

@test "a caller that has lost the race for a key does not push again" {
    b_comes_first once --key mail -- echo sent
    try 0 once --key mail -- echo sent
    has "$stderr" "not run again"
    same "$(count attempts)" 1
}

# A second fetch shows that the waiter has read the result of the first.
wait_for_lock() { # wait_for_lock WORD: the command prints it
    begin_wait lock deploy --wait 1h -- echo "$1"
    pass_time 8
    patiently eval '[ "$(count fetches)" -ge 2 ]'
}

@test "a machine that has had the lock lets the one before it go first, unless that stays away" {
    token=$(in_b lock acquire deploy --agent bob)
    wait_for_lock first
    in_b lock release deploy --token "$token" --agent bob
    learns first
    wait "$WAITER"

    before=$(pushes)
    begin_wait lock deploy --wait 1h -- echo second
    sleep 1
    same "$(pushes)" "$before"
    learns second
}

has_signal() {
    git -C "$TOP/hub" rev-parse -q --verify refs/strata/signal >/dev/null
}

@test "a waiter that sees one machine get the lock twice makes that machine pause" {
    token=$(in_b lock acquire deploy --agent bob)
    wait_for_lock mine
    kill -STOP "$(pgrep -P "$WAITER")"
    in_b lock release deploy --token "$token" --agent bob
    token=$(in_b lock acquire deploy --agent bob)
    run ! has_signal
    kill -CONT "$(pgrep -P "$WAITER")"
    pass_time 8
    patiently has_signal

    in_b lock acquire other --agent bob
    in_b lock release deploy --token "$token" --agent bob
    STRATA_TRACE=$TOP/trace in_b lock acquire third --agent bob
    has_paused trace
    learns mine
}

@test "--wait limits the time for lost races" {
    lose_races 99 8
    run strata op begin --key mail --wait 10s
    [ "$status" -ne 0 ]
    [ "$(count attempts)" -le 4 ]
}

@test "a ref that the remote cannot lock is no race" {
    touch "$TOP/hub/$LEDGER_REF.lock"
    git config remote.origin.receivepack "echo >>'$TOP/attempts'; pass_time 8; git-receive-pack"
    run strata op begin --key mail
    [ "$status" -ne 0 ]
    [ "$(count attempts)" -le 4 ]
}

@test "the hook of a once-only tool outlasts lost races for as long as its client waits" {
    person 0 rules --once-tool mcp__mail__send --key-from to
    call() { # call RECIPIENT
        run "$STRATA" hook pre-tool <<<'{"session_id":"s","tool_name":"mcp__mail__send","tool_use_id":"'"$1"'","tool_input":{"to":"'"$1"'"}}'
    }

    lose_races 4 3
    STRATA_HOOK_TIMEOUT=60 call ann
    same "$status" 0

    lose_races 4 3
    call bob
    same "$status" 2
    [ "$(count attempts)" -le 3 ]
}
