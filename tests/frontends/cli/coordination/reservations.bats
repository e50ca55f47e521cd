#!/usr/bin/env bats
# reservations.bats - paths as agents type them, releasing without a token, and `unlock`.

load ../../../support/helpers

setup() {
    program_alone
    in_workspace git
    mkdir -p src/deep docs
    touch src/a.c
}

reserved() {
    same "$(strata reserve list --json | jq -r '[.data[].pattern] | sort | join(" ")')" "$1"
}

@test "every spelling of a path names the same reservation" {
    ln -s src link
    ln -s "$PWD" ../alias
    try 0 reserve ./src/a.c
    has "$stderr" "reserved src/a.c for"
    has "$stderr" "$output is its fencing token"
    for path in src/a.c "$PWD/src/a.c" docs/../src/a.c src//a.c link/a.c ../alias/src/a.c; do
        try 5 reserve "$path" --agent bob
        try 3 reserve check "$path" --agent bob
    done
    try 5 -C src reserve a.c --agent bob
    cd src/deep
    try 5 reserve ../a.c --agent bob
    try 5 reserve src/a.c --agent bob # only the root has a directory src
    try 0 reserve new/b.c '*.h'
    reserved 'src/a.c src/deep/*.h src/deep/new/b.c'
    try 2 reserve ../../../outside
    has "$stderr" "outside the worktree"
}

@test "a directory covers its contents, even if it comes later" {
    try 0 reserve src new/ later
    reserved 'later new/** src/**'
    for path in src/deep/x.c new/x later/x .; do
        try 5 reserve "$path" --agent bob
        try 3 reserve check "$path" --agent bob
    done
    try 0 reserve src2 later.c docs --agent bob
}

@test "a real name with brackets is no pattern" {
    mkdir 'src/[id]'
    try 0 reserve 'src/[id]/page.tsx'
    try 3 reserve check 'src/[id]/page.tsx' --agent bob
    try 0 reserve check src/i/page.tsx --agent bob
}

@test "a file of a nested repository or work tree has one reservation, from inside and outside" {
    git init -q vendor
    git -c user.name=t -c user.email=t@t commit -q --allow-empty -m first
    git worktree add -q second
    for nested in vendor second; do
        try 0 reserve $nested/lib.c
        try 5 -C $nested reserve lib.c --agent bob
        try 0 reserve release $nested/lib.c
    done
    reserved ''
}

@test "one command reserves all of its paths, or none" {
    try 0 reserve docs --agent bob
    try 5 reserve src/a.c docs/x.md
    reserved 'docs/**'
    try 0 reserve f{1..100} ./f1
    same "$(sort -u <<<"$output" | wc -l)" 100
    try 0 reserve release --all --json
    json '.data.released == 100'
    reserved 'docs/**'
    try 2 reserve f{1..257}
}

@test "of agents that race for one path, the losers keep nothing" {
    for agent in a{1..8}; do
        strata reserve "own-$agent" wanted --agent "$agent" 3>&- &
    done
    wait
    try 0 reserve list --json
    json '.data | length == 2 and .[0].holder == .[1].holder'
}

@test "the holder releases without a token, and other agents cannot" {
    try 0 reserve src/a.c src/deep/b.c docs
    try 3 reserve release src/a.c --agent bob
    has "$stderr" "reserved by ann"
    try 3 reserve release docs/x.md ./src/a.c
    has "$stderr" "release all of it"
    reserved 'docs/** src/deep/b.c'
    rmdir docs
    try 0 reserve release src docs
    reserved ''
    try 0 reserve release src/a.c
    has "$stderr" "was not reserved"
    try 2 reserve release
}

@test "done releases the reservations, and a script can still release them afterwards" {
    strata add one && strata claim 1
    token=$(strata reserve src)
    strata done 1
    try 0 reserve src --agent bob
    try 0 reserve release src --token "$token"
    reserved 'src/**'
}

@test "what an agent holds is free once its client has ended" {
    env -u STRATA_AGENT bash -c 'export CLAUDE_CODE_SESSION_ID=one CLAUDE_PID=$$
        "$0" reserve src && "$0" lock acquire git && touch held; kill -9 $$' "$STRATA" || test -e held
    try 0 reserve check src/a.c
    try 0 reserve src/a.c
    reserved src/a.c
    try 5 lock acquire git
    try 0 unlock git
    try 0 lock acquire git
}

@test "unlock releases the agent's own lock; others need --force" {
    try 0 lock acquire git
    try 3 unlock git --agent bob
    has "$stderr" "held by ann"
    try 0 unlock git
    try 0 unlock git
    has "$output" "was not locked"
    try 3 lock git -- "$STRATA" unlock git
    has "$stderr" "still runs"
    try 0 lock acquire git --agent bob
    try 0 unlock git --force
    try 0 lock acquire git
}
