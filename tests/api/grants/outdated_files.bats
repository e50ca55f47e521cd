#!/usr/bin/env bats
# outdated_files.bats - no command starts on a file that it depends on, and that is known to be outdated.
# test_dependence.c has the rules as a table.
# shellcheck disable=SC2016,SC2154

load ../../support/helpers
load ../../support/remote_ledger
load ../../support/share_command
load ../../support/locked_folders

hold() { # a script that puts the counter on hold
    echo "echo 7 >count.txt; echo $TOKEN >>count.txt"
}

@test "a lock that is named after a file on hold waits for that file, and pushes nothing meanwhile" {
    begin
    run -3 under count.txt a "$(hold); exit 3"
    refuses "depends on count.txt (on a: " count.txt b
    has "$stderr" "strata pending"
    try 0 -C b lock list --json
    json '.data == []'

    before=$(tip)
    refuses count.txt count.txt b --wait 1s
    same "$(tip)" "$before"
    refuses count.txt ./count.txt b
    gives "" under deploy b true

    under count.txt b "$COUNT" --wait 60s >given 3>&- &
    echo 7 >a/count.txt
    syncs a
    wait $!
    same "$(cat given)" 8
    has_no_refusal b
}

@test "a lock depends on what has changed during each of its last grants, until an operator dismisses that" {
    begin
    gives 1 locked b "$COUNT"
    run -0 locked a "$(hold)"
    refuses "the lock numbers depends on count.txt" numbers b
    refuses count.txt numbers b --strict-files

    decide b dismiss
    has_no_refusal b
    run -0 locked b true
}

@test "a file that one of the last grants has left alone stops nothing" {
    begin
    gives "" locked a true
    run -0 locked a "$(hold)"
    run -0 --separate-stderr locked b true
    has "$stderr" "did not follow: count.txt"
}

@test "a file that has only arrived during a grant is no dependency" {
    begin
    echo 1 >b/count.txt
    gives "" locked a "'$STRATA' -C ../b sync >/dev/null 2>&1; '$STRATA' sync >/dev/null 2>&1; grep -q 1 count.txt"
    run -0 under other a "$(hold)"
    gives "" locked b true
}

@test "a stash during a claim stops no lock on another machine" {
    begin
    git -C a commit -qm one
    gives 1 under count.txt b "$COUNT"
    gives "" under new.txt a 'echo 1 >new.txt'
    try 0 -C a add unrelated
    try 0 -C a claim 1 --agent bob
    git -C a stash -q
    [ ! -e a/new.txt ]
    try 0 -C a "done" 1 --agent bob
    syncs a
    gives 2 under count.txt b "$COUNT"
    gives 1 under new.txt b 'cat new.txt'
}

@test "a file that Git sets back under a lock does not become its dependency" {
    begin
    git -C a commit -qm one
    gives 1 under count.txt b "$COUNT"
    gives "" under new.txt a 'echo 1 >new.txt'
    run -0 under deploy a 'git reset -q --hard'
    has "$output" "count.txt (set back by Git)"
    run -0 under deploy a 'git reset -q --hard'
    run -0 under deploy b true
    gives 2 under count.txt b "$COUNT"
}

@test "a stash may hide the change of a file that the lock depends on" {
    begin
    git -C a commit -qm one
    gives 1 locked b "$COUNT"
    run -0 locked a "$COUNT; git stash -q"
    refuses "count.txt (on a: " numbers b
}

@test "a grant of over ten minutes does not count" {
    begin
    age='for mark in .git/strata/views/grants/*; do
        mv $mark ${mark%-*-turn}-$(($(date +%s) - 601))000-turn; done'
    gives 1 locked a "$COUNT"
    gives "" locked a "$age"
    run -0 under standby a "$(hold); $age"
    refuses count.txt numbers b
    run -0 under standby b true
}

@test "a file on hold here stops a lock only if it lacks an edit" {
    begin
    run -0 under count.txt b "$(hold)"
    run -0 under count.txt b true
    echo 1 >a/count.txt
    syncs a
    refuses "count.txt (here: " count.txt b
}

@test "a change that the host has declined stops its own lock, and no other" {
    put a/other.txt 0
    begin
    hub_scans_for forbidden
    run -0 locked a 'echo forbidden >count.txt'
    refuses "count.txt (on a: not sent)" numbers b
    run -0 under other.txt b true

    decide b go-on
    run -0 --separate-stderr locked b "$COUNT"
    same "$output" 1
}

@test "an excepted file is meant to be local" {
    begin
    run -0 under count.txt a "$(hold)"
    try 0 -C b untrack count.txt
    run -0 under count.txt b true
}

@test "standard input is opened again, unless it is gone" {
    begin
    gives 1 locked a "$COUNT"
    gives 1 under reader b cat <b/count.txt

    locked b 'rm count.txt; echo x >other.txt'
    run -116 --separate-stderr strata -C a once --key read -- cat <a/count.txt
    has "$stderr" count.txt
}

@test "a partly read input belongs to the caller's loop" {
    put a/hosts.txt $'one\ntwo'
    begin
    gives "" under hosts.txt a 'echo three >>hosts.txt'
    while read -r host; do
        under "host-$host" b "echo $host"
    done <b/hosts.txt >ran
    same "$(cat ran)" $'one\ntwo'
}

@test "a key whose input is outdated stays free, and so does the amount of a spend" {
    begin
    person 0 -C a budget set mail 1 letters
    run -0 locked a "$(hold)"
    on b
    try 116 once --key read -- cat <count.txt
    try 116 spend mail 1 --key pay -- cat <count.txt
    try 0 pending --json
    json '.data.counts.doubt == 0'

    strata once --key read --wait 60s -- cat <count.txt >../given 3>&- &
    echo 7 >../a/count.txt
    syncs ../a
    wait $!
    same "$(cat ../given)" 7
    gives 7 strata spend mail 1 --key pay -- cat <count.txt
}

@test "a key with a period depends on what its earlier periods have changed" {
    begin
    run -0 strata -C a once --key brief@2026-12-25 -- sh -c "cd '$TOP/a'; $(hold)"
    try 116 -C b once --key brief --per day -- true
    has "$stderr" count.txt
    try 0 -C b once --key other -- true
}

@test "a key with a period can be named after a file" {
    begin
    run -0 under count.txt a "$(hold)"
    try 116 -C b once --key count.txt --per day -- true
    has "$stderr" "depends on count.txt"
}

@test "the steps of programs and MCP are refused too" {
    begin
    run -0 under count.txt a "$(hold)"
    try 6 -C b lock acquire count.txt --json
    has "$output$stderr" "depends on count.txt"
    try 6 -C b op begin --key count.txt
    run -0 strata -C b mcp --agent ann <<'END'
{"jsonrpc":"2.0","id":1,"method":"initialize","params":{"protocolVersion":"2025-06-18","capabilities":{},"clientInfo":{"name":"t","version":"1"}}}
{"jsonrpc":"2.0","id":2,"method":"tools/call","params":{"name":"once_begin","arguments":{"key":"./count.txt","what":"count"}}}
END
    has "$output" "depends on count.txt"

    run -0 env -C b PATH="${STRATA%/*}:$PATH" PYTHONPATH="$BATS_TEST_DIRNAME/../../../modules/python" python3 -Bc 'import strata
try:
    with strata.lock("count.txt"): print("started")
except strata.StrataError as error: print(error.code)'
    same "$output" unavailable
}

@test "a linked worktree and the main one do not count on from each other's old text" {
    begin
    git -C a commit -qm one
    git -C a worktree add -q ../early -b early
    git -C a worktree add -q ../late -b late
    run -0 under count.txt early "$COUNT"
    run -0 under count.txt early "$COUNT; git commit -qam two"
    refuses "linked worktree" count.txt a
    refuses "linked worktree" count.txt late

    git -C a merge -q early
    gives 3 under count.txt a "$COUNT"
    refuses "main worktree" count.txt late
    refuses "main worktree" count.txt early
}

@test "a commit in a linked worktree does not hide the change of a learned file" {
    begin
    gives 1 locked a "$COUNT"
    git -C a commit -qam one
    git -C a worktree add -q ../linked
    run -0 locked linked "$COUNT; git commit -qam two"
    refuses "linked worktree" numbers b

    git -C a merge -q linked
    gives 3 locked a "$COUNT"
    gives 4 locked b "$COUNT"
}

@test "a lock that is named after a local file works on one machine, until an operator moves it" {
    begin
    run -0 under jobs.db a 'echo 1 >>jobs.db'
    run -0 under jobs.db a 'echo 2 >>jobs.db'
    refuses "jobs.db (on a: " jobs.db b
    run -0 under deploy b 'echo 1 >.last-id'
    run -0 under deploy a 'echo 1 >.last-id'

    cp a/jobs.db b
    decide b move
    syncs b
    refuses "jobs.db (on b: " jobs.db a
    run -0 under jobs.db b 'echo 3 >>jobs.db'
    refuses "jobs.db (on b: " jobs.db a

    try 0 -C a track --except jobs.db
    gives "" under jobs.db a 'echo 4 >>jobs.db'
    run -0 under jobs.db b true
}

@test "an ignored file, an empty lock file and a folder bind no lock" {
    put a/.gitignore cache.db
    begin
    for folder in a b; do
        gives "" under .lock $folder ': >.lock'
        gives "" under .claude $folder 'mkdir .claude'
    done

    # These come last, because any later command may note that the file stays local.
    run -0 under cache.db a 'echo 1 >cache.db'
    syncs a
    run -0 under cache.db b 'echo 1 >cache.db'
}

@test "--strict-files covers a name that cannot be shared" {
    begin
    run -113 --separate-stderr locked a 'echo 1 >"$(printf "two\nlines.txt")"' --strict-files
    has "$stderr" "the name cannot be shared"
}

@test "a lock needs two pushes, also while it learns its files" {
    begin
    for lock in numbers count.txt numbers; do
        before=$(pushes)
        run -0 under $lock a "$COUNT"
        same $(($(pushes) - before)) 2
    done
}

@test "an open conflict stops a command whose lock names the file, or whose input it is" {
    begin
    gives 1 locked a "$COUNT"
    syncs b
    echo 5 >a/count.txt
    echo 7 >b/count.txt
    syncs a b a
    refuses "count.txt (here: concurrent edits), which has an open conflict" count.txt a
    refuses "has an open conflict" other b <b/count.txt
    try 116 -C b once --key report -- cat <b/count.txt
    gives "" locked a true

    echo 8 >a/count.txt
    gives 9 under count.txt a "$COUNT"
    gives 10 under count.txt b "$COUNT"
}
