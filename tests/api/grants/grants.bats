#!/usr/bin/env bats
# grants.bats - whoever gets a lock, a task or a result also gets the files. No test syncs between two holders.
# shellcheck disable=SC2154

load ../../support/helpers
load ../../support/remote_ledger
load ../../support/share_command
load ../../support/locked_folders

count_named() { # count_named TEXT: the jobs in its warning
    local warning
    warning=$(grep 'did not follow' <<<"$1")
    echo $(($(grep -o job- <<<"$warning" | wc -l) + $(grep -oE '[0-9]+ more' <<<"$warning" | tr -dc 0-9)))
}

# The server goes on running, so only the grant itself can have written a file.
serve_mcp() {
    coproc strata mcp --agent ann 3>&-
    request initialize '{"protocolVersion":"2025-06-18","capabilities":{},"clientInfo":{"name":"t","version":"1"}}'
}

request() { # request METHOD PARAMETERS
    echo "{\"jsonrpc\":\"2.0\",\"id\":1,\"method\":\"$1\",\"params\":$2}" >&"${COPROC[1]}"
    read -r -u "${COPROC[0]}" output
}

call() { # call TOOL ARGUMENTS
    request tools/call "{\"name\":\"$1\",\"arguments\":$2}"
    json '.result.isError == false'
}

end_mcp() {
    local input=${COPROC[1]} server=$COPROC_PID
    exec {input}>&-
    wait "$server"
}

@test "each holder of a lock reads what the last one wrote, also new and deleted files" {
    begin
    gives 1 locked a "$COUNT; echo one >first.md"
    gives 2 locked b "$COUNT; mv first.md second.md"
    gives 3 locked a "$COUNT; test ! -e first.md && test -e second.md"
    same "$(ls a/.git/strata/views/grants)" ""
}

@test "a holder may remove the lines that have just arrived" {
    put a/recent.md '- the plants were watered' '- a parcel has come'
    begin
    locked a 'echo "- bread is in the oven" >>recent.md'
    gives "" locked b 'grep -v bread recent.md >../next; echo "- 12 invoices sent" >>../next; cat ../next >recent.md'
    gives $'- the plants were watered\n- a parcel has come\n- 12 invoices sent' locked a 'cat recent.md'
    try 0 -C a pending --unseen --json
    json '.data.pending == []'
}

@test "the holder of a lock may write a file anew without reading it" {
    put a/up.txt h1 h2 h3
    begin
    locked a 'echo h4 >>up.txt'
    gives "" locked b 'printf "h1\nh2\n" >up.txt'
    gives $'h1\nh2' locked a 'cat up.txt'
}

@test "in a linked worktree, both sides hear of committed and new files" {
    begin_without_dependencies
    git -C a commit -qm one
    git -C a worktree add -q ../linked
    gives "" locked linked true
    locked b "$COUNT; echo sent >invoice-1.txt"

    run -0 --separate-stderr locked linked "$COUNT; echo sent >invoice-2.txt; echo true >build.sh"
    has "$stderr" "did not follow: count.txt (here: not shared in a linked worktree), invoice-1.txt ("
    has "$(grep release <<<"$stderr")" invoice-2.txt
    run ! grep build.sh <<<"$stderr"
    run -0 --separate-stderr locked b true
    has "$stderr" "count.txt (on a: not shared in a linked worktree)"
}

@test "both sides hear how many files are missing" {
    for i in {10..39}; do put "a/spool/job-$i.md" "job $i"; done
    begin_without_dependencies
    run -0 --separate-stderr locked a 'rm spool/* count.txt'
    same "$(count_named "$stderr")" 30
    run -0 --separate-stderr locked b true
    same "$(count_named "$stderr")" 30
}

@test "a key, a spend and a replayed result bring the files" {
    begin
    person 0 -C a budget set mail 10 letters
    on a
    gives 1 strata once --key first -- sh -c "$COUNT"
    on b
    try 0 once --key first -- sh -c "$COUNT"
    same "$(cat count.txt)" 1
    gives 2 strata spend mail 1 --key second -- sh -c "$COUNT"
    on a
    gives 3 strata once --key third -- sh -c "$COUNT"
}

@test "a worker starts with the files of the task before" {
    begin
    try 0 -C a add first --channel one
    try 0 -C a add second --channel two --after 1
    (cd a && strata work --channel one --wait 0s -- sh -c "$COUNT >>../given")
    (cd b && strata work --channel two --wait 0s -- sh -c "$COUNT >>../given")
    same "$(xargs <given)" "1 2"
}

@test "MCP brings the files with a claim, and sends them with its end" {
    begin
    try 0 -C a add first
    try 0 -C a add second --after 1
    try 0 -C a add third --after 2
    on a
    serve_mcp
    call next '{}'
    echo 1 >count.txt
    call update '{"id":"1","action":"done"}'
    on b
    try 0 claim 2
    same "$(cat count.txt)" 1
    echo 2 >count.txt
    try 0 done 2
    call next '{}'
    same "$(cat "$TOP/a/count.txt")" 2
    end_mcp
}

@test "a job under a lock reads and sends the files" {
    begin
    git -C a commit -qm one && git -C a push -q
    locked a "$COUNT"
    job j --ephemeral
    try 0 share --yes
    cd "$TOP"
    locked a "$COUNT"
    gives 3 locked j "$COUNT"
    gives 4 locked b "$COUNT"
}

@test "a file on hold is named to both sides, until it has followed" {
    put a/old.md note
    begin_without_dependencies
    echo "$TOKEN" >>a/old.md
    syncs a
    sleep 0.1
    run -0 --separate-stderr locked a "echo $TOKEN >>count.txt"
    has "$stderr" "warning: changed files did not follow the release: count.txt ("
    run ! grep 'did not follow.*old.md' <<<"$stderr"

    run -7 --separate-stderr locked b 'exit 7'
    has "$stderr" "warning: changed files did not follow: count.txt (on a: "
    gives "" strata -C b lock other -- true

    echo 1 >a/count.txt
    locked a true
    gives 2 locked b "$COUNT"
}

@test "a file that is still open is named to both sides" {
    [ "$(uname)" = Linux ] && ! strata --version --json | grep -q portable || skip "this build cannot tell"
    begin_without_dependencies
    mkfifo stop
    run -0 --separate-stderr locked a 'exec 5>count.txt; printf 1 >&5; setsid cat ../stop >/dev/null 2>&1 3>&- &'
    has "$stderr" "did not follow the release: count.txt (still open for writing)"
    run -0 --separate-stderr locked b true
    echo >stop
    has "$stderr" "count.txt (on a: still open for writing)"
}

@test "a holder hears that its own file is on hold, and lacks an edit" {
    begin_without_dependencies
    echo "$TOKEN" >>b/count.txt
    syncs b
    locked a "$COUNT"
    run -0 --separate-stderr locked b true
    has "$stderr" "changed files did not follow: count.txt (here: "
}

@test "if the host declines a file, the release goes alone, and both sides hear of it" {
    begin_without_dependencies
    hub_scans_for forbidden
    run -0 --separate-stderr locked a 'echo forbidden >count.txt'
    has "$stderr" "warning: changed files did not follow the release: count.txt; the remote"
    run -0 --separate-stderr locked b 'cat count.txt'
    same "$output" 0
    has "$stderr" "warning: changes on a did not follow its last release"

    rm hub/hooks/pre-receive
    syncs a
    gives forbidden locked b 'cat count.txt'
}

@test "the ledger works while the push of a sync hangs, and the sync still sends" {
    begin
    echo 1 >a/count.txt
    on_next_pushes "touch '$TOP/hanging'; exec sleep 600"
    strata -C a sync >/dev/null 2>&1 3>&- &
    eventually test -e hanging
    try 0 -C a once --key invoice --wait 30s -- true
    wait $!
}

@test "without tracked files, a lock leaves no trace of files" {
    rm -r hub a b
    two_clones
    try 0 lock numbers -- true
    [ ! -e .git/strata/views ]
}

@test "prime names the lock where files are shared" {
    begin
    try 0 -C a prime
    has "$output" '`strata lock PATH -- COMMAND`, with its path from'
    try 0 help lock
    has "$(tr '\n' ' ' <<<"$output")" "To guard a file, name the lock after it"
}
