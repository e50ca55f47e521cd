#!/usr/bin/env bats
# dead_holders.bats - if the holder of a lock dies, each file that the lock depends on is in doubt.
# shellcheck disable=SC2016,SC2154

load ../../support/helpers
load ../../support/remote_ledger
load ../../support/share_command
load ../../support/locked_folders

die_under() { # die_under LOCK SCRIPT: on a
    run -137 env -C a sh -c 'export LOCK_PID=$$; exec "$@"' - "$STRATA" lock "$1" --ttl 4s -- sh -c "$2"'; kill -9 $LOCK_PID'
}

# The lease of a dead holder has to expire first.
await_refusal() { # await_refusal LOCK
    run under "$1" b true
    [ "$status" != 115 ] || return 1
    same "$status" 116
}

@test "other machines wait until that machine has synced" {
    begin
    die_under count.txt "$COUNT"
    eventually await_refusal count.txt
    refuses "count.txt (on a: fencing token " count.txt b
    has "$stderr" "is in doubt"

    under count.txt b "$COUNT" --wait 60s >given 3>&- &
    syncs a
    wait $!
    same "$(cat given)" 2
    has_no_refusal b
}

@test "a sync before anybody asks is enough, also if the holder has changed nothing" {
    begin
    die_under count.txt true
    eventually sh -c "'$STRATA' -C a lock list 2>&1 | grep -q nothing"
    syncs a
    gives 1 under count.txt b "$COUNT" --wait 30s
}

@test "a forced unlock leaves the doubt, and an operator can decide to go on" {
    begin
    die_under count.txt "$COUNT"
    try 0 -C b unlock count.txt --force
    refuses "is in doubt" count.txt b

    try 0 -C b pending --json
    read -ra answer < <(jq -r '.data.cases[0].answers[0].argv | join(" ")' <<<"$output")
    STRATA_AGENT=bot try 4 -C b "${answer[@]}"
    echo 1 >b/count.txt
    decide b go-on
    gives 2 under count.txt b "$COUNT"
}

@test "retiring that machine ends the doubt" {
    begin
    die_under count.txt "$COUNT"
    eventually await_refusal count.txt
    person 0 -C b sync --retire a
    gives 1 under count.txt b "$COUNT"
}

@test "that machine goes on by itself, and its release ends the doubt" {
    begin
    die_under count.txt "$COUNT"
    gives 2 under count.txt a "$COUNT" --wait 30s
    gives 3 under count.txt b "$COUNT"
}

@test "a sync does not end the doubt while the file is on hold" {
    begin
    die_under count.txt "echo $TOKEN >>count.txt"
    eventually await_refusal count.txt
    syncs a
    refuses "is in doubt" count.txt b

    echo 7 >a/count.txt
    syncs a
    gives 8 under count.txt b "$COUNT"
}

@test "a file is in doubt even if the holder has created it" {
    begin
    die_under new.txt 'echo 1 >new.txt'
    eventually await_refusal new.txt
    syncs a
    gives 1 under new.txt b 'cat new.txt'
}

@test "a lock that depends on no shared file just expires" {
    put a/.gitignore ignored.txt
    begin
    for lock in ignored.txt example.org; do
        die_under $lock true
    done
    for lock in ignored.txt example.org; do
        gives "" under $lock b true --wait 30s
    done
}

@test "a file that has changed during the last grants is in doubt too" {
    begin
    gives 1 locked a "$COUNT"
    die_under numbers "$COUNT"
    eventually await_refusal numbers
    refuses "count.txt (on a: fencing token " numbers b
    refuses "is in doubt" count.txt b
    syncs a
    gives 3 locked b "$COUNT"
}

@test "so is the holder's input, unless its name is private" {
    begin
    put a/.env private
    die_under secrets true <a/.env
    die_under numbers "$COUNT" <a/count.txt
    eventually await_refusal count.txt
    run -0 git -C hub log -p "$LEDGER_REF"
    has "$output" "$(echo count.txt | base64)"
    hasnt "$output" "$(echo .env | base64)"
    syncs a
    gives 2 under count.txt b "$COUNT"
}

@test "a grant that its machine gives back does not end the doubt" {
    put a/input.txt 0
    begin
    echo 5 >a/input.txt
    echo 7 >b/input.txt
    syncs a b a
    die_under count.txt "echo $TOKEN >>count.txt"
    refuses "has an open conflict" count.txt a --wait 1s <a/input.txt
    refuses "is in doubt" count.txt b
}
