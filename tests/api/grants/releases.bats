#!/usr/bin/env bats
# releases.bats - a release on a Git remote keeps trying, and keeps its edits.
# shellcheck disable=SC2016,SC2154

load ../../support/helpers
load ../../support/remote_ledger
load ../../support/share_command
load ../../support/locked_folders
load ../../support/clock

OUTAGE='echo "fatal: unable to access: Could not resolve host" >&2; pass_time 2; exit 128'

begin_with_clock() {
    use_fake_clock
    begin
}

# `b` pushes first, and the push takes four seconds.
lost_race() {
    echo "(cd '$TOP/b' && PATH='$PATH' '$STRATA' lock acquire other-\$\$ --ttl 20s) >/dev/null 2>&1; pass_time 4; push"
}

@test "a release outlasts lost races with its edits, whatever --wait is, and never pauses" {
    begin_with_clock
    race=$(lost_race)
    on_next_pushes push "$race" "$race" "$race" "$race"
    STRATA_TRACE=$TOP/trace gives 1 locked a "$COUNT" --wait 1s
    run ! grep 'pauses for other machines' trace
    gives 2 locked b "$COUNT" --strict-files
}

@test "a lock and a key outlast a short outage with their edits" {
    begin_with_clock
    on_next_pushes push "$OUTAGE" "$OUTAGE" "$OUTAGE" "$OUTAGE"
    run -0 --separate-stderr locked a "$COUNT" --wait 0s
    has "$stderr" "Strata keeps trying"
    gives 2 locked b "$COUNT" --strict-files

    on_next_pushes push "$OUTAGE" "$OUTAGE" "$OUTAGE"
    on a
    try 0 once --key next --wait 0s -- sh -c "$COUNT"
    cd "$TOP"
    gives 4 locked b "$COUNT" --strict-files
}

@test "a job outlasts a short outage with its edits" {
    begin_with_clock
    git -C a commit -qm one && git -C a push -q
    job j --ephemeral
    try 0 share --yes
    cd "$TOP"
    on_next_pushes push "$OUTAGE" "$OUTAGE" "$OUTAGE"
    run -0 locked j "$COUNT"
    gives 2 locked b "$COUNT" --strict-files
}

@test "a release gives up after two minutes, and says how long the others must wait" {
    begin_with_clock
    git -C a config remote.origin.uploadpack "[ ! -e '$TOP/away' ] || { pass_time 50; exit 1; }; git-upload-pack"
    git -C a config remote.origin.receivepack "[ ! -e '$TOP/away' ] || { pass_time 50; exit 1; }; git-receive-pack"
    run -0 --separate-stderr locked a 'touch ../away' --wait 1h
    has "$stderr" "the lock numbers stays until its lease expires, so others must wait up to "

    rm away
    run -0 --separate-stderr strata -C a lock brief --ttl 40s -- touch "$TOP/away"
    has "$stderr" "the lock brief has expired without a release"
}

@test "if the host hangs with a file, the release goes alone" {
    begin_with_clock
    on_next_pushes push 'pass_time 21; exec sleep 60'
    run -0 --separate-stderr locked a "$COUNT" --wait 1s
    has "$stderr" "did not follow the release: count.txt"
    refuses "count.txt (on a: not sent)" numbers b
}

@test "what a release names is not in the log of operations, and outlasts an archive" {
    put a/count.txt 0
    put a/key.md none
    create
    join
    on a
    try 0 lock numbers -- sh -c "echo 1 >count.txt; echo $TOKEN >key.md"
    has "$stderr" "did not follow the release: key.md"

    on b
    try 116 lock numbers -- true
    same "$(cat count.txt)" 1
    try 0 log --ops --json
    run ! grep -E "strata:(records|files)" <<<"$output"
    try 0 audit
    archive_all

    rm -r .git/strata/views/refused
    try 116 lock numbers -- true
    has "$stderr" "depends on key.md (on a: "
}
