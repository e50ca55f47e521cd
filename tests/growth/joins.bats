#!/usr/bin/env bats
# joins.bats - a join works in proportion to the history, and shows that it goes on. It counts rows and reads.
#
#   STRATA=$PWD/build/tests/growth/strata_counted AGED=$PWD/build/tests/growth/aged bats tests/growth/joins.bats

load ../support/helpers

# hub NAME REWRITES: a remote with a file that was rewritten so often, and with a note for each tenth rewrite.
# Half of the history is in a snapshot.
hub() {
    git init -q --bare "$1.git"
    git init -q "$1"
    strata -C "$1" init --new --name "$1"
    strata -C "$1" track ./
    "$AGED" rewritten $(($2 / 2)) "$1"
    strata -C "$1" archive --older-than 0
    "$AGED" rewritten $(($2 / 2)) "$1"
    strata -C "$1" sync "$PWD/$1.git" --yes
}

setup_file() {
    cd "$BATS_FILE_TMPDIR" || return
    git_alone "$PWD"
    hub short 200
    hub long 1600
}

setup() {
    program_alone
    git_alone "$BATS_TEST_TMPDIR"
    cd "$BATS_TEST_TMPDIR" || return
    unset XDG_STATE_HOME XDG_CONFIG_HOME
    mkdir fakes short long
    ln -s /bin/true fakes/systemctl
    ln -s /bin/true fakes/loginctl
    export PATH=$PWD/fakes:$PATH STRATA_COUNTS=$PWD/counts
}

# in_proportion COMMAND...: eight times the history takes at most nine times the work, and no more processes
in_proportion() {
    local few_steps few_processes steps processes
    try 0 -C short "$@" "$BATS_FILE_TMPDIR/short.git"
    read -r few_steps few_processes _ <counts
    try 0 -C long "$@" "$BATS_FILE_TMPDIR/long.git"
    read -r steps processes _ <counts
    echo "$few_steps and $steps steps, $few_processes and $processes processes"
    ((steps > few_steps * 2 && steps <= few_steps * 9 && processes <= few_processes + 4))
}

# never_silent: the last command has shown a line at least every six seconds, if a row or read takes 5 ms
never_silent() {
    echo "$output"
    sed -n 's/^strata: .* (\([0-9]*\) s)\r$/\1/p' <<<"$output" >seconds
    awk '$1 > last + 6 { exit 1 } { last = $1 }' seconds

    local steps
    read -r steps _ <counts
    (($(wc -l <seconds) >= steps * 5 / 1000 / 6))
}

@test "share joins in proportion to the history" {
    in_proportion share --yes --name new
    diff -r -x .git long "$BATS_FILE_TMPDIR/long"
}

@test "the preview of a join opens no more files for more shared notes" {
    local few_files files
    try 0 -C short share "$BATS_FILE_TMPDIR/short.git" --dry-run
    read -r _ _ few_files <counts
    try 0 -C long share "$BATS_FILE_TMPDIR/long.git" --dry-run --json
    read -r _ _ files <counts
    json '.data.arrives | length > 150'
    echo "$few_files and $files opened files"
    ((files <= few_files + 20))
}

@test "a join downloads the records once, for the preview" {
    cp -r "$BATS_FILE_TMPDIR/long.git" hub.git
    printf '#!/bin/sh\ncase $PWD in */hub.git) "$@" | tee -a "%s/served" ;; *) exec "$@" ;; esac\n' "$PWD" >fakes/serve
    chmod +x fakes/serve
    GIT_CONFIG_GLOBAL=$PWD/gitconfig
    git config --global uploadpack.packObjectsHook "$PWD/fakes/serve"
    try 0 -C long share "$PWD/hub.git" --dry-run
    previewed=$(wc -c <served)
    : >served
    try 0 -C long share "$PWD/hub.git" --yes --name once
    echo "$previewed and $(wc -c <served) bytes"
    ((previewed > 10000 && $(wc -c <served) < previewed * 5 / 4))
}

@test "Ctrl-C at the question of a join leaves no copy of the records" {
    mkdir temp
    {
        eventually grep -q "Share this folder" screen >&2
        printf '\003'
    } |
        TMPDIR=$PWD/temp script -qefc "env --default-signal $STRATA -C long share $BATS_FILE_TMPDIR/short.git" screen ||
        status=$?
    same "$status" 130
    same "$(find temp long -mindepth 1)" ""
}

@test "a join stages many files as one pack" {
    try 0 -C long share "$BATS_FILE_TMPDIR/long.git" --yes --name packed
    (($(git -C long ls-files | wc -l) > 150))
    git -C long diff --exit-code
    git -C long fsck --no-dangling
    (($(git -C long count-objects | cut -d ' ' -f 1) < 100))
}

@test "init joins in proportion to the history" {
    git init -q short
    git init -q long
    in_proportion init --join
}

@test "share shows each long step of a join at a terminal" {
    STRATA_STEP_TAKES_MS=5 person 0 -C long share "$BATS_FILE_TMPDIR/long.git" --yes --name watched
    never_silent
    for step in "storing the records" indexing "comparing the files" "writing the files"; do
        has "$output" "strata: $step ("
    done
}

@test "so does init" {
    git init -q long
    STRATA_STEP_TAKES_MS=5 person 0 -C long init --join "$BATS_FILE_TMPDIR/long.git"
    never_silent
}
