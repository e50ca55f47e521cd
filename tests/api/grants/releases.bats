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

@test "a signal during the request for a lock gives the lock back" {
    begin_with_clock
    on_next_pushes 'push; kill -TERM $PPID'
    run -143 locked a "$COUNT"
    gives 1 locked b "$COUNT" --wait 0s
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

has_refused() { [ "$(wc -l <refusals)" -ge "$1" ]; }

@test "a refused release is retried with growing pauses" {
    begin
    rmdir a/.git/strata/strong/git/background.lock
    hub_checks "[ ! -e '$TOP/full' ] || { date +%s >>'$TOP/refusals'; echo Repository is over its size quota; }"
    run -0 locked a 'touch ../full'
    : >refusals
    patiently has_refused 3
    [ $(($(sed -n 3p refusals) - $(sed -n 1p refusals))) -ge 5 ]

    rm full
    syncs a
    gives "" locked b true --wait 30s
}

report() { # report FOLDER [OPTION...]: prints nearly 4 MB
    strata -C "$1" once --key report "${@:2}" -- seq 600000
}

@test "the longest output takes four pushes" {
    begin
    before=$(pushes)
    report a >first
    same "$(($(pushes) - before))" 4
    report b | cmp - first
}

@test "a long output outlasts an outage, and a short refusal" {
    begin_with_clock
    on_next_pushes push push "$OUTAGE" "$OUTAGE" "$OUTAGE" "echo 'remote: error: over quota' >&2; echo 'fatal: HTTP 403' >&2; exit 128"
    report a >first
    same "$(ls shim/scripts)" ""
    report b | cmp - <(seq 600000)
}

@test "if the host limits the size of a push, the parts go one by one" {
    begin
    git -C hub config receive.maxInputSize 150k
    long=(once --key report -- seq 150000)
    strata -C a "${long[@]}" >first
    strata -C b "${long[@]}" | cmp - first
}

@test "an output that the host keeps declining is no success" {
    begin_with_clock
    hub_checks "git show \$new:batch | grep -q strata:text:output && { pass_time 20; echo Push cannot contain secrets; }"
    run -113 --separate-stderr report a
    same "${#lines[@]}" 600000
    has "$stderr" "report has run (exit code 0), but its output could not be saved"
    run -113 report b
}
