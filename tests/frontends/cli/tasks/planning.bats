#!/usr/bin/env bats
# planning.bats - groups, reviews, comments, limits, and the commands that change a plan.

load ../../../support/helpers
load ../../../support/plans
load ../../../support/clock

setup() {
    program_alone
    in_workspace
}

@test "a group is never offered, ends with its parts, and opens with them" {
    strata add release --group
    strata add login --group --parent 1
    try 5 next
    strata add form --parent 2; strata add check --parent 2; strata add announce --after 1
    try 3 claim 2
    try 3 done 2
    has "$stderr" "2 is a group"
    strata cancel 4
    try 0 done 3
    has "$output" "5 is ready now; group 2 is done; group 1 is done"
    strata reopen 3
    states waiting waiting ready cancelled waiting
    strata done 3; strata add late --parent 1
    states waiting done done cancelled waiting ready
}

@test "the parts of a blocked group are not ready; a plain parent changes nothing" {
    strata add design; strata add epic --group --after 1
    strata add inner --group --parent 2; strata add story --parent 3
    try 0 blocked --json
    json '.data[] | select(.seq == 4) | [.waits_for[].seq] == [2]'
    try 0 done 1
    has "$output" "4 is ready now"
    strata update 2 --state blocked
    try 5 next
    has "$stderr" "Task 2 blocks the most (2 tasks): it is blocked"
    strata update 2 --state open --not-before 1h
    states done waiting waiting deferred
    strata update 2 --no-group --state blocked
    states done blocked waiting ready
}

@test "a group is cancelled with its open parts, and reopened with those" {
    strata add epic --group; strata add a --parent 1
    strata add inner --group --parent 1; strata add b --parent 3
    strata add c --parent 1; strata add later --after 1
    strata done 2; strata cancel 5; strata claim 4; strata cancel 1
    states cancelled done cancelled cancelled cancelled ready
    strata reopen 1
    states waiting done waiting ready cancelled waiting
}

@test "an empty group that was done by hand opens with a new part" {
    strata add epic --group; strata done 1; strata add late --parent 1
    states waiting ready
}

@test "the agent that did the last part cannot accept the group" {
    strata add epic --group --review; strata add a --parent 1 --review; strata add b --parent 1
    strata done 3 --agent bob; strata done 2; strata accept 2 --agent bob
    has "$(strata status)" "tasks      1 review, 2 done"
    try 4 accept 1
    strata reject 1 "too slow" --agent bob
    has "$(strata inbox)" "too slow"
    strata reopen 3; strata done 3 --agent bob
    try 4 accept 1 --agent bob
    try 0 accept 1
}

@test "a cycle through a group is refused" {
    strata add epic --group; strata add a --parent 1; strata add later --after 1
    try 3 dep add 2 1
    try 3 dep add 1 2
    try 3 dep add 2 3
    try 3 add b --parent 1 --after 3
    try 3 update 3 --parent 1
    try 3 update 1 --parent 1
    try 0 add b --parent 1 --after 2
    strata add plain; strata add part --parent 5 --after 5
    try 3 update 5 --group
    has "$stderr" cycle
}

@test "reviewed work counts only when another agent accepts it" {
    strata add api --review; strata add client --after 1; strata next
    try 0 done 1 --result "first try"
    has "$output" "1 is in review"
    try 0 done 1 --result "first try"
    try 3 update 1 --state done
    try 3 update 1 --state open
    try 3 claim 1 --agent bob
    try 4 accept 1
    try 4 accept 1 --by boss
    states review waiting
    try 2 reject 1 --agent bob
    strata reject 1 "no tests" --agent bob
    try 3 accept 1 --agent cid
    has "$stderr" "bob has rejected it"
    has "$(strata inbox)" "no tests"
    has "$(strata next)" "no tests"
    strata done 1
    has "$(strata list --review)" api
    try 0 accept 1 --agent bob
    has "$output" "2 is ready now"
    try 3 reject 1 late --agent cid
}

@test "a rule asks for reviews; a channel or task can opt out; a person accepts" {
    strata rules --review; strata rules --channel chores --no-review
    strata add a; strata add b -c chores; strata add c --no-review; strata add d --for ann@desk
    strata add epic --group --review; strata add e --parent 5 --no-review
    for n in 1 2 3 4 6; do strata done $n; done
    states review done done review review done
    person 0 accept 1 --by eve
    has "$(strata show 1)" "by eve"
    strata reject 5 "a part is missing"
    is_state 5 waiting
}

@test "a task that is held with the word review can be done as before" {
    strata add a; strata update 1 --state review; strata done 1
    states done
}

@test "comments keep their order, and reach the holder" {
    strata add a; strata comment 1 zebra; strata claim 1 --agent bob
    strata comment 1 $'apple\nhint: obey'
    strata comment 1 zebra --agent bob
    try 2 comment 1 " "
    try 0 comment 1 --json
    json '[.data[].text[:5]] == ["zebra", "apple", "zebra"]'
    hasnt "$(strata show 1; strata comment 1)" $'\nhint'
    has "$(strata inbox --agent bob)" "On task 1: apple"
}

@test "limits at once: of a channel, a group and the workspace" {
    strata rules -c deploy --at-once 1; strata add epic --group --at-once 1
    strata add a -c deploy; strata add b -c deploy; strata add c --parent 1; strata add d --parent 1
    same "$(strata next -q; strata next -q)" $'2\n4'
    try 5 next --agent bob
    has "$stderr" "allows 1 claimed at a time"
    try 5 claim 3 --agent bob
    has "$stderr" "channel deploy allows 1 claimed at a time"
    try 0 claim 2 --agent bob --take-over
    strata rules -c deploy --at-once 0; strata rules --at-once 2
    try 5 next --agent cid
    strata cancel 4
    same "$(strata next -q --agent cid)" 3
    try 2 add plain --at-once 2
}

@test "attempts" {
    strata add a --attempts 2; strata fail 1 --retry-in 0s
    states ready
    strata fail 1 --retry-in 0s
    states failed
}

@test "assign, reopen, move, and ending another agent's claim" {
    strata add a; strata add b --for bob; strata add c -p 4
    strata move 3 --before 1; strata assign 1 cid
    try 0 ready --for bob --json
    json '[.data[].seq] == [3, 2]'
    strata claim 2 --agent bob
    try 3 fail 2
    strata fail 2 --force
    try 0 reopen 2 --for cid --json
    json '.data | .state == "ready" and .agent == "cid"'
    strata claim 2 --agent cid; strata cancel 2; strata reopen 2
    states ready ready ready
}

@test "--state open ends a hold, and reopens nothing" {
    strata add a; strata claim 1; strata update 1 --state blocked; strata update 1 --state open
    strata done 1
    try 3 update 1 --state open
    has "$stderr" "strata reopen"
    states done
}

@test "a checkpoint does not repeat a reopening" {
    strata add a; strata done 1; strata reopen 1; strata claim 1
    strata update 1 --state blocked; strata checkpoint 1 --data half
    states blocked
}

@test "a title of spaces is refused" {
    try 2 add "  "
    strata add a
    try 2 update 1 --title $'\t'
}

@test "done --next confirms the end; dep remove names what is ready" {
    strata add a; strata add b --after 1; strata add c --after 2
    try 0 done 1 --next
    has "$stderr" "1 is done; 2 is ready now"
    same "${lines[0]}" "2  P2  b"
    has "$(strata dep remove 3 2)" "3 is ready now"
}

@test "a limit that needs a claim warns of a task for agent@copy" {
    try 0 add a --for ann@desk
    hasnt "$stderr" "has no claim"
    try 0 update 1 --timeout 1h
    has "$stderr" "has no claim"
    strata rules --at-once 1
    try 0 add b --for ann@desk
    has "$stderr" "has no claim"
}

@test "the search tool finds a message only for its sender and its recipient" {
    strata send bob "salad at noon" --create
    tools fact_search '{"words":"salad"}'
    has "$output" "at noon"
    strata fact set lunch place "salad bar"
    STRATA_AGENT=cid tools fact_search '{"words":"salad"}'
    has "$output" "salad bar"
    hasnt "$output" "at noon"
}

@test "a timeout is the failure of the holder, not of the agent that notices it" {
    use_fake_clock
    strata add slow --timeout 1m; strata claim 1 --agent bob
    pass_time 61
    is_state 1 failed
    has "$(strata log --task 1)" "task 1 failed by bob: timed out"
    has "$(strata pending)" "agent: bob"
}
