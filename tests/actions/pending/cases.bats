#!/usr/bin/env bats
# cases.bats - what waits for a person. Each answer is run as `pending` prints it.

load ../../support/helpers
load ../../support/clock

setup() {
    program_alone
    in_workspace
}

first() { # FILTER: of the first case
    strata pending --json | jq -r ".data.cases[0] | $1"
}

command_of() { # NAME
    first ".answers[] | select(.name == \"$1\") | .command"
}

give() { # STATUS COMMAND: as the person eve
    eval "person $1 --agent eve ${2#strata}"
}

has_case() {
    [ "$(first .id)" != null ]
}

another_copy() {
    cp -r . ../other
    strata -C ../other beat --agent bob
}

fall_silent() { # AGENT: its last sign of life was five minutes ago
    python3 -c 'import struct, sys, time
open(sys.argv[1], "r+b").write(struct.pack("Q", int(time.time() - 300) * 1000))' ".strata/agents/$1"
}

@test "a task that failed for good is a case at once; the most blocking and oldest comes first" {
    for title in old young root; do strata add $title; done
    strata add next --after 3
    strata add last --after 4
    for n in 1 2 3; do strata fail $n --reason "no network"; done
    try 0 pending --json
    json '[.data.cases[] | [.subject, .blocking, .holds_up.count]] == [["3", true, 2], ["1", false, 0], ["2", false, 0]]'
    try 0 pending --limit 1
    has "$output" "blocks: 4 (next), 5 (last)"
    has "$output" "reason: no network"
    has "$stderr" "there is more"
    has "$(strata status)" "pending    3 (strata pending): 3 failed"
}

@test "an id stays while its case is open, and an old answer does not settle the next failure" {
    strata add build
    strata fail 1 --reason first
    id=$(first .id) cancel=$(command_of cancel)
    strata comment 1 "I will look"
    same "$(first .id)" "$id"
    give 0 "$(command_of give | sed s/NAME/ann/)"
    strata fail 1 --reason second
    give 3 "$cancel"
    has "$output" "settled already: task 1 reopened by eve"
    has "$(strata pending "$id")" "task 1 reopened by eve"
    same "$(first .evidence.task.reason)" second
    for wrong in "" : :: failed::0 failed:99:0 doubt:x:zz c00000000; do
        try 3 cancel 1 --case "$wrong"
    done
}

@test "no answer to a failed task or a review has an undo, since none would bring the item back as it was" {
    strata add build
    strata fail 1 --reason first
    strata add deploy --review
    strata done 2 --result "it is up"
    same "$(strata pending --json | jq -c '[.data.cases[].answers[].undo]')" "[null,null,null,null,null]"
}

@test "of answers at once, one wins, and the others learn which" {
    for n in 1 2 3; do
        strata add build
        strata fail $n --reason no
        id=$(first .id) pids=() winners=()
        for i in 0 1 2 3 4 5; do
            verbs=(reopen cancel)
            strata "${verbs[i % 2]}" $n --case "$id" --agent "p$i" 2>"../said$i" &
            pids+=($!)
        done
        for i in "${!pids[@]}"; do
            if wait "${pids[i]}"; then winners+=("p$i"); fi
        done
        same "${#winners[@]}" 1
        same "$(cat ../said? | grep -c "settled already: task $n .* by ${winners[0]}")" 5
    done
}

@test "an answer keeps its turn until it has ended" {
    strata add build
    strata fail 1 --reason no
    id=$(first .id)
    try 5 lock slow --case "$id" -- "$STRATA" cancel 1 --case "$id" --wait 50ms
    has "$stderr" "still answering"
}

@test "an operation in doubt: what ran, what it printed, the task that waits" {
    strata add mail
    strata claim 1
    for outcome in committed failed retry; do
        run strata once --key "-it's a:$outcome" -- sh -c 'seq 20; kill -9 $$'
        try 0 pending
        has "$output" "command: sh -c 'seq 20;"
        has "$output" "the last 8 of 20 lines"
        has "$output" "blocks: 1 (mail)"
        has "$(strata pending "$(first .id)")" $'| 1\n'
        late=$(command_of failed)
        give 2 "$late" # without its evidence
        give 0 "$(command_of $outcome | sed s/TEXT/outbox/)"
        give 3 "$late"
        [[ $output == *"a:$outcome settled by "*"; outbox"* ]]
    done
}

@test "an approval: a late rejection loses, and an agent cannot answer" {
    run strata once --key pay --needs-approval -- echo 100 EUR
    has "$(strata pending)" "command: echo 100 EUR"
    approve=$(command_of approve) reject=$(command_of reject)
    eval "try 4 ${approve#strata}"
    give 0 "$approve"
    give 3 "$reject"
    has "$output" "operation pay approved by"
}

@test "a review" {
    strata add build --review
    strata add deploy --after 1
    for answer in reject accept; do
        strata done 1 --result "it is up"
        has "$(strata status)" "1 to review"
        has "$(strata pending)" "result: it is up"
        late=$(command_of accept)
        give 0 "$(command_of $answer | sed s/TEXT/slow/)"
        give 3 "$late"
        has "$output" "task 1 ${answer}ed by eve"
    done
    has "$(strata ready)" deploy
}

@test "a silent holder: keep waiting, or release its work" {
    use_fake_clock
    strata add build
    strata claim 1 --agent bob
    strata reserve src --agent bob
    strata beat --agent idle
    fall_silent idle
    same "$(strata pending)" "nothing is pending"
    fall_silent bob
    has "$(strata pending)" "agent bob still has claims: no heartbeat for 5 min"
    has "$(strata pending)" "reserved: src"
    late=$(command_of release)
    give 0 "$(command_of wait)"
    give 3 "$late"
    has "$output" "agent bob awaited by eve"
    run strata claim 1
    [[ $output =~ bob.*1[5-8][0-9][0-9]\ s ]]
    strata agent await bob --term 1m
    pass_time 61
    has_case
    late=$(command_of wait)
    give 0 "$(command_of release)"
    give 3 "$late"
    has "$output" "task 1 taken away by eve"
    has "$(strata ready)" build
    try 1 agent await bob
}

@test "a conflict: a late answer learns the value" {
    another_copy
    strata fact set api port 1
    strata -C ../other fact set api port 2
    strata merge-state ../other
    late=$(command_of take-1)
    give 0 "$(command_of value | sed s/TEXT/3/)"
    strata fact set api host here
    give 1 "$late"
    has "$output" "fact api port set by eve: 3"
}

@test "a conflict: an answer to older values is refused, and shows the new ones" {
    another_copy
    strata fact set api port 1
    strata -C ../other fact set api port 2
    strata merge-state ../other
    answers=("$(command_of take-1)" "$(command_of take-2)" "$(command_of value | sed s/TEXT/3/)")
    strata -C ../other fact set api port newer
    strata merge-state ../other
    for late in "${answers[@]}"; do
        give 3 "$late"
        has "$output" ") newer"
    done
    try 0 pending "$(first .evidence.exact_id)"
    give 0 "$(command_of take-1)"
}

@test "an overlap: a late answer learns the edit" {
    printf 'one\ntwo\n' >NOTES.md
    strata track NOTES.md
    another_copy
    printf 'here\ntwo\n' >NOTES.md
    printf 'there\ntwo\n' >../other/NOTES.md
    strata -C ../other status
    strata merge-state ../other
    same "$(first '[.kind, .subject] + ([.evidence.shown[].text] | sort) | join(" ")')" "overlap NOTES.md here there"
    late=$(command_of take-1)
    give 0 "$(command_of take-2)"
    strata append NOTES.md three
    give 1 "$late"
    has "$output" "file NOTES.md updated by eve"
}

@test "many lines that went missing from a view" {
    for n in {1..30}; do strata fact set api "key$n" value --no-flush; done
    strata view add facts
    grep -v key FACTS.md >../cut
    cp ../cut FACTS.md
    has "$(strata pending)" "30 facts went missing from FACTS.md"
    same "$(first .kind)" removal
    give 0 "$(first '.answers[] | select(.label == "Remove them") | .command')"
    has "$output" "are removed"
    try 1 fact get api key1
}

@test "search finds a message only for its sender and its recipient" {
    strata fact set lunch place "the salad bar at the far end of the street"
    strata beat --agent bob
    for n in 1 2 3 4 5; do strata send bob "salad $n" --data salad; done
    has "$(strata search salad)" "salad 1"
    has "$(strata search salad --agent bob)" "salad 1"
    has "$(strata search salad --agent cid --json)" "salad 1"
    hasnt "$(strata search salad --agent cid)" "#"
    has "$(strata search salad --agent cid --limit 1)" "lunch place"
}
