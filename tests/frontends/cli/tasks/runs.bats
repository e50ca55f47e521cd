#!/usr/bin/env bats
# runs.bats - scripted agents work through whole plans.

load ../../../support/helpers
load ../../../support/plans
load ../../../support/clock

setup() {
    program_alone
    in_repository
    export STRATA NOTES=$BATS_TEST_TMPDIR/notes
    mkdir -p "$NOTES/running"
    agents=()
}

teardown() {
    # shellcheck disable=SC2046 # those of this test's agents that still run
    kill -9 $(jobs -p) 2>/dev/null || true
}

# Far below the default term, and far above what a busy machine needs.
within_a_minute() {
    local end=$((SECONDS + 60))
    until "$@"; do
        [ $SECONDS -lt $end ] || { strata list --all; return 1; }
        sleep 0.2
    done
}

end_agents() {
    touch "$NOTES/over"
    wait "${agents[@]}" || true
}

@test "eleven tasks get done, although one agent is killed and one is stopped" {
    use_fake_clock
    strata add interfaces; strata add storage --after 1
    strata add "command line" --after 1 --term 2m
    for n in 4 5 6 7 8 9 10; do strata add "feature $n" --after 2; done
    strata add release --after 3,4,5,6,7,8,9,10
    for session in a b c; do
        "$BATS_TEST_DIRNAME/trial_agent.sh" $session 3>&- &
        agents+=($!)
    done
    # A jump of the clock could time out a command of a busy agent, so the other tasks end first.
    within_a_minute test -s "$NOTES/stopped/pid"
    for n in 4 5 6 7 8 9 10; do within_a_minute grep -qsx $n "$NOTES/accepted"; done
    pass_time 121
    within_a_minute is_state 3 done
    kill -CONT "$(cat "$NOTES/stopped/pid")"
    within_a_minute is_state 11 done
    within_a_minute grep -q "no longer yours: no heartbeat" "$NOTES/refused-3"
    end_agents

    same "$(sort -n "$NOTES/accepted")" "$(seq 11)"
    same "$(cat "$NOTES/releases")" released
    # The second agent had task 2 before the term of the first was over.
    output=$(cat "$NOTES/got-2")
    json -s 'map(.data) | (.[0].lease_until > (now | todate)) and .[0].holder != .[1].holder
        and (.[1] | .left.why == "its client ended" and .left.reserved == ["part2.c"]
            and (.left.uncommitted | index("?? part2.c")) and (.checkpoint | startswith("begun by")))'
}

two_stories_run() {
    [ "$(find "$NOTES/running" -type f | wc -l)" -ge 2 ]
}

@test "an epic with a review and a limit gets done on three branches" {
    strata add schema --for ann
    strata add login --group --at-once 2 --after 1
    strata add form --parent 2 --data schema --for ann --review
    strata add session --parent 2 --data schema --for bob
    strata add logout --parent 2 --data schema --for cid
    strata add release --after 2 --data "schema form session logout"
    for name in ann bob cid; do git worktree add -q -b $name ../$name; done
    for name in ann bob cid; do
        (cd ../$name; STRATA_AGENT=$name exec "$BATS_TEST_DIRNAME/branch_agent.sh") 3>&- &
        agents+=($!)
    done
    within_a_minute two_stories_run
    for n in 3 4 5; do try 5 claim $n --agent dan; done
    touch "$NOTES/go"
    within_a_minute is_state 6 done
    end_agents

    states done done done done done done
    same "$(cat "$NOTES/faults" 2>/dev/null)" ""
    [ "$(sort -n "$NOTES/at-once" | tail -n 1)" -eq 2 ]
    try 0 show 3 --json
    json '.data | .submitted_by == "ann" and (.accepted_by | IN("bob", "cid"))'
    same "$(git ls-tree --name-only "$(strata show 6 --json | jq -r .data.commit)" | xargs)" \
        "first form logout release schema session"
}
