#!/usr/bin/env bats
# work.bats - the work of a command does not grow with the workspace, or only with its job.
#
#   STRATA=$PWD/build/tests/growth/strata_counted bats tests/growth/work.bats
#
# With STRATA_FULL_SIZE=1, there are 100,000 tasks, 10,000 agents, 200 copies and 1,000,000 lines.

load ../support/helpers
load ../support/sync_helpers

if [ -n "${STRATA_FULL_SIZE:-}" ]; then
    TASKS=100000 AGENTS=10000 COPIES=200 FACTS=1000000 CLAIMS=2000
else
    TASKS=4000 AGENTS=300 COPIES=36 FACTS=205000 CLAIMS=300
fi

# counted ARGUMENT...: `try $EXIT`, by default 0, which also sets $steps, $processes and $files
counted() {
    STRATA_COUNTS=$BATS_TEST_TMPDIR/counts try "${EXIT:-0}" "$@"
    read -r steps processes files <"$BATS_TEST_TMPDIR/counts"
}

workspaces() {
    mkdir small large
    strata init --new small
    strata init --new large
}

# flat ARGUMENT...: the command does at most a fifth more in `large` than in `small`
flat() {
    counted -C small "$@"
    local few=$steps
    counted -C large "$@"
    ((few > 0 && steps <= few * 6 / 5 + 5)) || { echo "$*: $few and $steps steps"; return 1; }
}

# tasks WORKSPACE COUNT STEP: a third is ready. The rest is a chain, in which each task waits for the one STEP
# further. If that is the one before, half of the chain is done.
tasks() {
    jq -nc --argjson n "$2" --argjson step "$3" 'range($n) | {id: "t-\(.)", title: "part \(.)",
        status: (if $step < 0 and . >= $n / 3 and . < $n * 2 / 3 then "closed" else "open" end),
        dependencies: [select(. > $n / 3 and . + $step < $n) | {depends_on_id: "t-\(. + $step)", type: "blocks"}]}' >tasks.jsonl
    strata -C "$1" import --format beads tasks.jsonl
    strata -C "$1" status
}

facts() { # facts COUNT
    seq "$1" | sed 's/.*/{"entity":"e&","attribute":"a","value":"word&x"}/' >facts.jsonl
}

@test "everyday commands among many tasks" {
    workspaces
    tasks small 900 -1
    tasks large "$TASKS" -1
    for line in prime ready list status pending inbox next prime "done 1" "add more --after 899" "list --blocked"; do
        flat $line
    done
    same "$(grep -c 'waits for' <<<"$output")" 50
}

@test "next among many claims looks at few holders, and reads two rows for a claim" {
    workspaces
    jq -nc "range($CLAIMS + 100)"' | {id: "t-\(.)", title: "part"}' >tasks.jsonl
    for place in small large; do
        strata -C $place import --format beads tasks.jsonl
        strata -C $place claim 1 --agent first --term 2h
    done
    for ((task = 2; task <= CLAIMS; task++)); do
        strata -C large claim $task --agent "agent-$task" --term 2h --quiet
    done

    counted -C small next --agent ann
    local few_steps=$steps few_files=$files
    counted -C large next --agent ann
    has "$output" "$((CLAIMS + 1))  P"
    echo "$few_files and $files files, $few_steps and $steps steps"
    ((few_files > 0 && files <= few_files * 3 / 2))
    ((steps <= few_steps * 3 / 2 + 2 * CLAIMS))
}

@test "list --blocked at the head of a long chain, and a long cycle is still refused" {
    workspaces
    tasks small 900 1
    tasks large "$TASKS" 1
    flat list --blocked
    run strata -C small dep add 900 400
    has "$output" "that would create a dependency cycle"
}

@test "list --blocked with a large group" {
    workspaces
    for place in small:20 large:1000; do
        jq -nc "range(${place#*:})"' | {id: "t-\(.)", title: "part", issue_type: (if . == 0 then "epic" else "task" end),
            dependencies: [select(. > 0) | {depends_on_id: "t-0", type: "parent-child"}]}' >tasks.jsonl
        strata -C "${place%:*}" import --format beads tasks.jsonl
        strata -C "${place%:*}" status
    done
    flat list --blocked
    has "$output" "and 994 more"
}

@test "an idle next among many waiting tasks" {
    for shape in '0' '. - 1' '(. + 1) % $n'; do # a fan, a chain, and a chain from the last number
        rm -rf small large
        workspaces
        for place in small:600 "large:$((TASKS / 3))"; do
            jq -nc --argjson n "${place#*:}" 'range($n) | {id: "t-\(.)", title: "part",
                dependencies: [select(. > 0) | {depends_on_id: "t-\('"$shape"')", type: "blocks"}]}' >tasks.jsonl
            strata -C "${place%:*}" import --format beads tasks.jsonl
            strata -C "${place%:*}" next --agent bob
        done
        EXIT=5 flat next
        has "$stderr" "Task 1 blocks others (at least 499 tasks): it is claimed by bob"
    done
}

@test "many deferred tasks, of which all but 200 are due, or only 200" {
    for years in '[2999, 2020]' '[2020, 2999]'; do
        rm -rf small large
        workspaces
        for place in small:900 "large:$((TASKS / 2))"; do
            jq -nc --argjson years "$years" "range(${place#*:})"' | {id: "t-\(.)", title: "part", status: "deferred",
                defer_until: "\($years[if . < 200 then 0 else 1 end])-01-01T00:00:00Z",
                priority: (if . == 150 or . == 800 then 1 else 2 end)}' >tasks.jsonl
            strata -C "${place%:*}" import --format beads tasks.jsonl
            strata -C "${place%:*}" status
        done
        for line in prime ready status next; do flat $line; done
        found+="$(grep -om 1 '[0-9]\+' <<<"$output" | head -n 1) "
        try 0 -C small ready --limit 0
        found+="${#lines[@]} ${lines[0]%% *} $(status_of small tasks.deferred), "
    done
    same "$found" "801 699 201 200, 151 199 1 700, "
}

@test "send among many agents" {
    workspaces
    strata -C small beat --agent a7
    seq "$AGENTS" | xargs -I @ "$STRATA" -C large beat --agent a@ >/dev/null
    strata -C small status
    strata -C large status
    flat send a7 hello
    flat prime
    try 0 -C large agent list --json
    same "$(jq '[.data.agents[] | select(.agent != "ann")] | length' <<<"$output")" "$AGENTS"
    EXIT=1 flat send a0 hello
}

@test "a large import is linear; the first search answers early; the first sync carries all" {
    clones a
    workspaces
    facts 5000
    counted -C small import facts.jsonl
    few=$steps
    counted -C small status
    few=$((few + steps))
    strata -C a fact set early a before
    strata -C a search before
    strata -C a fact set early a after
    facts "$FACTS"
    counted -C a import facts.jsonl
    many=$steps
    counted -C a status
    (((many + steps) * 5000 <= few * FACTS * 3 / 2))

    try 0 -C a search "word${FACTS}x"
    has "$output" "e$FACTS"
    has "$stderr" "matches may be missing: the text index is"
    # Scripts get all matches, also from the part that was left for later.
    try 0 -C a search "word$((FACTS - 21000))x" --json
    has "$output" "e$((FACTS - 21000))"
    try 0 -C a search after
    has "$output" early
    hasnt "$stderr" missing
    run strata -C a search before
    hasnt "$output" early

    GIT_TRACE2_EVENT=$PWD/trace GIT_TRACE2_CONFIG_PARAMS=core.bigfilethreshold counted -C a sync
    ((processes <= 15 + FACTS / 100000))
    grep -q '"param":"core.bigfilethreshold"' trace
    (($(git -C hub count-objects -v | sed -n 's/^size-pack: //p') > 1000)) # the server has kept the pack
    clone b
    strata init b
    same "$(digest b)" "$(digest a)"
}

@test "many copies: joining starts no more processes, and all records arrive" {
    clones a
    write a first
    sync a
    clone early
    counted init early
    few=$processes
    # While the copies are made, each sees only the first. Otherwise that would take quadratic time.
    git -C hub config --add uploadpack.hideRefs refs/strata
    git -C hub config --add uploadpack.hideRefs "!$(own_ref a)"
    for n in $(seq 2 "$COPIES"); do
        clone "c$n"
        strata init "c$n" --name "c$n"
        write "c$n" "e$n"
        sync "c$n" origin --yes
    done
    git -C hub config --unset-all uploadpack.hideRefs
    ulimit -n 56 # too few to keep a file of each copy open
    clone late
    counted init late
    hasnt "$stderr" warning
    same "$processes" "$few"
    same "$(strata -C late fact list --limit 0 | wc -l)" "$COPIES"
    sync late origin --yes
    converge a late c2
}

@test "a terminal shows that a join or a sync still waits for Git" {
    clones a
    clone b
    # The remote answers once the screen shows the progress.
    printf '#!/bin/sh\nfor i in $(seq 150); do grep -qs " s)" ~/screen && break; sleep 0.1; done\nexec git-upload-pack "$@"\n' >slow
    chmod +x slow
    git -C b config remote.origin.uploadpack "$PWD/slow"
    script -qefc "'$STRATA' -C b init --yes" screen </dev/null
    grep "strata: asking the remote ([0-9]* s)" screen
    script -qefc "'$STRATA' -C b sync origin --yes" screen </dev/null
    grep "strata: fetching ([0-9]* s)" screen
}

@test "joining waits for a long fetch" {
    [ -n "${STRATA_FULL_SIZE:-}" ] || skip "it sleeps for 21 s"
    clones a
    clone b
    printf '#!/bin/sh\n[ ! -e asked ] || [ -e slept ] || { touch slept; sleep 21; }\ntouch asked\nexec git-upload-pack "$@"\n' >slow
    chmod +x slow
    git -C b config remote.origin.uploadpack "$PWD/slow"
    strata init b
    [ -e b/slept ]
    same "$(status_of b workspace)" "$(status_of a workspace)"
}
