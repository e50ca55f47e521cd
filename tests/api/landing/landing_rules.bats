#!/usr/bin/env bats
# landing_rules.bats - the rules of landing, and the state "landing", up to where a lander takes over.

load ../../support/helpers
load ../../support/plans
load ../../support/landing_rules
load ../../support/clock

setup() {
    program_alone
    in_own_tree
}

@test "done makes a task landing, pins its commit, runs no check, and later tasks wait" {
    person 0 rules --land main --check "touch $BATS_TEST_TMPDIR/ran"
    strata add parser; strata add docs --after 1
    hand_in 1 parser.c
    has "$output" "1 is landing"
    has "$output" 'the merge queue is not running; `strata land`'
    states landing waiting
    [ ! -e "$BATS_TEST_TMPDIR/ran" ]

    local commit
    commit=$(git rev-parse HEAD)
    same "$(git rev-parse "refs/strata-landing/$commit")" "$commit"
    try 0 'done' 1
    try 3 fail 1
    try 3 claim 1
    states landing waiting
}

@test "the queue is by priority, then oldest first" {
    person 0 rules --land main
    strata add a; strata add b; strata add c --priority 1
    hand_in 2 b; hand_in 1 a; hand_in 3 c
    try 0 landing list --json
    json '.data | [.queue[].seq] == [3, 2, 1] and .lander_runs == false'
}

@test "under the rule, done refuses uncommitted files and a missing commit" {
    person 0 rules --land main
    strata add parser; strata next
    try 3 'done' 1
    has "$stderr" --no-code

    commit parser.c
    echo more >>parser.c; mkdir new; echo x >"new/a file"
    try 3 'done' 1
    has "$stderr" "parser.c, new/a file"
    states claimed
}

@test "the commit that has landed for one task is no work for the next" {
    person 0 rules --land main
    strata add parser; strata add tests; strata next
    commit parser.c
    try 0 'done' 1
    try 0 land
    strata next
    try 3 'done' 2
    has "$stderr" "this worktree has no commits beyond the target branch"
    try 0 'done' 2 --commit HEAD
}

@test "a view that Strata writes is no uncommitted work" {
    person 0 rules --land main
    strata view add queue --file QUEUE.md
    strata add parser
    hand_in 1 parser.c
    has "$(cat QUEUE.md)" landing
}

@test "without the rule, done only adds a note" {
    strata add parser; strata next; echo x >parser.c
    try 0 'done' 1
    has "$stderr" "not committed, so later tasks do not get them: parser.c"
    states 'done'
}

@test "a task without code is done at once, but not one that had code" {
    person 0 rules --land main
    strata add think; strata add parser; strata next
    try 0 'done' 1 --no-code
    hand_in 2 parser.c
    strata reopen 2; strata claim 2
    run strata 'done' 2 --no-code
    has "$output" "2 has code"
    states 'done' claimed
    try 0 pending
    same "$output" "nothing is pending"
}

@test "a review comes first, and a group waits for its parts to land" {
    person 0 rules --land main --review
    strata add plan --group; strata add parser --parent 1
    hand_in 2 parser.c
    states waiting review
    STRATA_AGENT=bob strata accept 2
    states waiting landing
    try 0 landing list --json
    json '.data.queue[0].agent == "ann"'
}

@test "a task for one copy lands too" {
    person 0 rules --land main
    strata add parser --for ann@desk
    commit parser.c
    try 0 'done' 1
    states landing
}

@test "each part comes from the task, its groups, its channel or the workspace" {
    strata add plan --group; strata add a --parent 1; strata add b -c docs; strata add c; strata add d
    person 0 rules --land main --check wide
    person 0 rules --task 1 --check narrow --method squash
    person 0 rules -c docs --land none --check prose --check-timeout 1m
    person 0 rules --task 5 --land none --check none
    hand_in 2 a; hand_in 3 b; hand_in 4 c; hand_in 5 d
    is_state 5 'done'
    try 0 landing list --json
    json '[.data.queue[].rule | [.target, .check, .method, .check_timeout_ms]] == [
        ["main", "narrow", "squash", 1800000], [null, "prose", "rebase", 60000],
        ["main", "wide", "rebase", 1800000]]'
}

@test "the command and the target are not in the state, and another machine says that it lacks them" {
    git branch trunk-7f3a
    person 0 rules --land trunk-7f3a --check "make secret-target"
    run grep -r -a -e secret-target -e trunk-7f3a "$(git rev-parse --git-common-dir)/strata"
    same "$status" 1

    export XDG_STATE_HOME=$BATS_TEST_TMPDIR/elsewhere
    try 0 rules
    has "$output" "land: (not set on this machine)"
    strata add parser
    hand_in 1 parser.c
    try 0 landing list
    has "$output" "a landing setting is not configured on this machine"
}

@test "bad rules are refused" {
    person 2 rules --land=--force
    person 2 rules --land "a b"
    person 2 rules --check " "
    person 2 rules --land main --method octopus
    person 2 rules --check true --check-timeout 1ms
    try 0 rules --json
    json '.data == []'
}

refused() {
    run strata "$@"
    [ "$status" -ne 0 ] || { echo "not refused: $*: $output"; return 1; }
}

@test "an agent cannot set or lift a rule" {
    strata add plan --group; strata add a --parent 1 --key a; strata add b -c code --key b
    strata add other --group
    person 0 rules --task 1 --land main
    person 0 rules -c code --land main

    refused rules --check true
    refused rules -c code --land 0
    refused rules --task 2 --land none
    refused fact unset strata:landing "target channel code"
    refused fact set strata:landing "target #2" no
    refused update 2 --parent ""
    refused update 2 --parent 4
    refused update 1 --no-group
    refused update 3 --channel free
    refused update 3 --state 'done'
    refused accept 3
    states waiting ready ready waiting

    strata update 3 --group
    refused 'done' 3
}

@test "an import or an edit of a view cannot finish a task under the rule" {
    echo '{"id":"x-1","title":"parser","status":"open"}' >../tasks.jsonl
    strata import ../tasks.jsonl
    person 0 rules --land main
    echo '{"id":"x-1","title":"parser","status":"closed"}' >../tasks.jsonl
    try 0 import ../tasks.jsonl
    is_state 1 held
    strata update 1 --state open

    strata view add queue --file QUEUE.md
    sed -i.old 's/\[ \]/[x]/' QUEUE.md && rm QUEUE.md.old
    run strata view sync
    run is_state 1 'done'
    same "$status" 1

    echo '{"id":"x-2","title":"long ago","status":"closed"}' >../tasks.jsonl
    strata import ../tasks.jsonl
    try 0 pending --json
    json '.data.counts.unlanded == 0'
}

@test "an import that closes tasks under the rule holds them, and applies its other changes" {
    printf 'id,title,status\n1,dig,open\n2,sow,open\n3,water,open\n' >../tasks.csv
    strata import ../tasks.csv
    person 0 rules --land main
    strata claim 2
    printf 'id,title,status\n1,dig,done\n2,sow,done\n3,water well,open\n' >../tasks.csv
    for _ in first again; do
        try 0 import ../tasks.csv
        has "$stderr" "task 2 keeps its state"
        is_state 1 held
    done
    has "$(strata show 3)" "water well"
    has "$(strata pending)" "strata done 1 --no-code"

    strata "done" 1 --no-code
    is_state 1 'done'
}

@test "an epic that an import closes under the rule ends with its subtasks" {
    person 0 rules --land main
    for statuses in "open open" "done open" "done done"; do
        # shellcheck disable=SC2086 # a list
        printf 'id,title,status,parent,type\nJ-1,shop,%s,,Epic\nJ-2,cart,%s,J-1,Task\n' $statuses >../tasks.csv
        try 0 import ../tasks.csv
        is_state 1 waiting
    done
    strata "done" 2 --no-code
    is_state 1 'done'
}

tick_all() {
    sed 's/\[.\]/[x]/' QUEUE.md >ticked && mv ticked QUEUE.md
}

queue_and_private_commit() {
    person 0 rules --land main
    strata add parser
    strata view add queue --file QUEUE.md
    git add -f QUEUE.md && commit private.c
}

@test "a tick that came with a commit hands in nothing, even to the holder" {
    queue_and_private_commit
    strata claim 1
    tick_all && git commit -qam tick
    try 0 list
    has "$stderr" 'ticking the box does not submit the work'
    same "$(git for-each-ref refs/strata-landing)" ''
}

@test "a tick hands in the work of the task's holder only" {
    queue_and_private_commit
    tick_all
    try 0 list
    has "$stderr" 'ticking the box does not submit the work'
    same "$(git for-each-ref refs/strata-landing)" ''

    strata claim 1
    tick_all
    try 0 list
    states landing
}

@test "a person can move a task away from its rule" {
    person 0 rules -c code --land main
    strata add a -c code
    person 0 update 1 --channel free
    strata claim 1; strata 'done' 1
    states 'done'
}

@test "a hold with the word landing stays a hold" {
    person 0 rules --land main
    strata add held; strata add again
    strata update 1 --state landing
    hand_in 2 file
    strata reopen 2; strata update 2 --state landing
    try 0 landing list --json
    json '.data.queue == []'
    strata update 1 --state open
    states ready landing
}

@test "with a remote target, done pushes the pin" {
    git clone -q --bare . ../hub; git remote add origin ../hub; git fetch -q origin
    person 0 rules --land origin/main
    strata add parser
    hand_in 1 parser.c
    git -C ../hub rev-parse --verify "refs/strata-landing/$(git rev-parse HEAD)"
}

@test "list, board, show, top, wait and MCP tell that no lander runs" {
    person 0 rules --land main
    strata add parser; strata add docs --after 1
    strata next; commit parser.c
    tools update '{"id":"1","action":"done"}'
    has "$output" "Task 1 is submitted"
    has "$output" "the merge queue is not running"

    for command in list board "show 1" top "wait --wait 10ms" next; do
        # shellcheck disable=SC2086 # it has several words
        run strata $command
        has "$output" 'the merge queue is not running; `strata land`'
    done
}

@test "an occurrence follows the rule of the task that recurs" {
    use_fake_clock
    strata add nightly --every 1h
    person 0 rules --task 1 --check true
    pass_time 3600
    local id
    id=$(strata next --wait 5s --json | jq -r .data.seq)
    strata 'done' "$id"
    is_state "$id" landing
}

@test "an export of the facts has no rule of landing, so it can be imported" {
    person 0 rules --land main
    strata fact set api port 1
    strata export >../facts.jsonl
    hasnt "$(cat ../facts.jsonl)" strata:landing
    try 0 import ../facts.jsonl
}
