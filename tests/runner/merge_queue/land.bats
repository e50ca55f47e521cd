#!/usr/bin/env bats
# `strata land`: the queue, the three methods, and who gets each kind of failure.

load ../../support/helpers
load ../../support/lander

setup() {
    in_repository
}

teardown() {
    [ -z "${LANDER:-}" ] || kill "$LANDER" 2>/dev/null || true
}

@test "tasks land by priority, then the oldest first, and leave no pins" {
    land_on main
    hand_in one 'echo 1 >one'
    hand_in two 'echo 2 >two'
    hand_in urgent 'echo 3 >urgent' --priority 0
    git worktree remove "$TOP/two" && git branch -qD two && git gc -q --prune=now

    try 0 land --json
    json '.data | .done == 3 and .left == 0 and ([.events[] | select(.event == "landed").task] == ["3", "1", "2"])'
    history_is start,urgent,one,two
    state_is 2 "done"
    same "$(git status --porcelain)$(pins)$(cat two)" 2
    try 0 land
    has "$stderr" "the merge queue is empty"
}

@test "two changes that pass alone and fail together: one lands, and the other goes back" {
    land_on main
    hand_in left 'touch left'
    hand_in right 'touch right'
    hand_in other 'touch other'

    try 0 land
    history_is start,left,other
    state_is 2 ready
    for commit in $(git reflog --format=%H main); do
        hasnt "$(git ls-tree --name-only "$commit")" right
    done
    ran 3 # main alone had passed already

    try 0 show 2
    has "$output" "left and right clash"
    has "$output" "git rebase main"
    try 0 output 2
    has "$output" "left and right clash"

    cd "$TOP/right"
    export STRATA_AGENT=right
    strata claim 2 && git rebase -q main && git mv right middle && git commit -qm mended && strata "done" 2
    try 0 land
    history_is start,left,other,right,mended
    same "$(pins)" ""
}

@test "a conflict goes back with its files, and a merge that resolves it is kept" {
    land_on main
    hand_in one 'sed -i.bak 1s/.*/one/ file && rm file.bak'
    hand_in two 'sed -i.bak 1s/.*/two/ file && rm file.bak'
    try 0 land --json
    json '.data.events[-1] | .event == "returned" and .reason == "conflict" and (.text | endswith("in file"))'

    cd "$TOP/two"
    export STRATA_AGENT=two
    strata claim 2
    run ! git merge main
    { echo both; seq 2 20; } >file
    git commit -qam resolved && strata "done" 2
    try 0 land
    history_is "start,one,two (task 2)"
    same "$(git show main:file | head -1)" both
}

@test "merge and squash" {
    land_on main --method merge
    hand_in one 'touch one'
    try 0 land
    history_is "start,one,Merge: one (task 1)"

    person 0 rules --method squash
    hand_in two 'touch a && git add a && git commit -qm first && export GIT_AUTHOR_NAME=Two && touch b'
    try 0 land
    same "$(git log -1 --format='%an: %s' main)" "Two: two (task 2)"
    has "$(git log -1 --format=%b main)" "* first"
}

@test "an agent goes on in its branch after a squash, and a revert stays" {
    export GIT_AUTHOR_DATE=2026-01-01T00:00Z # so both commits have one author, time and subject
    land_on main --method squash
    hand_in one 'echo first >one && touch regretted'
    try 0 land
    git rm -q regretted && git commit -qm revert
    hand_in one 'echo second >one'
    try 0 land
    same "$(cat one)" second
    [ ! -e regretted ]
}

@test "a red target holds the queue, blames no task, and takes a fix" {
    land_on main
    touch bad && git add bad && git commit -qm broken
    hand_in one 'touch one'
    hand_in two 'touch two'
    try 3 land
    ran 3 # each task, and main once
    state_is 1 landing
    cases_are 1

    hand_in fix 'git rm -q bad'
    try 0 land
    history_is start,broken,fix,one,two
    cases_are 0
}

@test "a check that cannot run is tried again, then goes to a person" {
    land_on main
    hand_in one 'touch one'
    echo 'no-such-tool; exit' >"$TOP/before"
    try 6 land
    state_is 1 landing
    cases_are 1

    echo 'rm "$TOP/before"; kill -9 $$' >"$TOP/before"
    try 0 land
    state_is 1 "done"
    cases_are 0
}

@test "a task that removes the check's script goes back" {
    echo true >test.sh && chmod +x test.sh && git add . && git commit -qm tests
    person 0 rules --land main --check ./test.sh
    hand_in one 'rm test.sh'
    try 0 land
    state_is 1 ready
}

@test "a failure of Git blames no task" {
    land_on main
    hand_in one 'touch one'
    git branch -m main elsewhere
    try 6 land
    has "$output" "no branch main"
    state_is 1 landing
    cases_are 1
}

@test "the time limit ends the check's whole process group" {
    land_on main
    hand_in first 'touch first'
    try 0 land
    person 0 rules --check-timeout 1s
    hand_in slow 'touch slow'
    echo 'sleep 600 & echo $! >"$TOP/pid"; wait' >"$TOP/before"

    try 0 land --json
    json '.data.events[-1].reason == "timeout"'
    [[ $(ps -o stat= -p "$(cat "$TOP/pid")") != [RS]* ]]
}

@test "a commit that a person has merged or picked has landed, once the target passes" {
    land_on main
    hand_in one 'touch one'
    hand_in two 'touch two'
    git merge -q one && git cherry-pick two
    try 0 land --json
    json '.data.done == 2 and [.data.events[] | .reason // .event] == ["checking", "present", "present"]'
    history_is start,one,two
}

@test "the scratch tree keeps ignored files, loses others, and is made anew if it breaks" {
    land_on main
    echo 'echo >>built; cp built "$TOP"; [ ! -e litter ] || exit 1; touch litter' >"$TOP/before"
    hand_in one 'touch one' && try 0 land
    touch "$(echo .git/worktrees/main-*)/index.lock"
    hand_in two 'touch two' && try 0 land
    [ "$(wc -l <"$TOP/built")" -eq 2 ]

    rm "$XDG_STATE_HOME"/strata/trees/*/strata-landing/*/.git
    hand_in three 'touch three' && try 0 land
    history_is start,one,two,three
}

@test "no hook runs, and no other branch moves" {
    land_on main
    hand_in one 'touch one'
    git commit -q --allow-empty -m ahead
    before=$(git rev-parse one)
    mkdir .git/hooks
    for hook in post-checkout pre-rebase post-rewrite reference-transaction; do
        printf '#!/bin/sh\ntouch %s/hooked\n' "$TOP" >".git/hooks/$hook" && chmod +x ".git/hooks/$hook"
    done
    git config rebase.updateRefs true

    try 0 land
    [ ! -e "$TOP/hooked" ]
    same "$(git rev-parse one)" "$before"
}

@test "a check alone runs on the task's commit, and not twice on one tree" {
    person 0 rules --check "$TOP/check"
    hand_in one 'touch same'
    hand_in two 'touch same'
    hand_in three 'touch bad'
    try 0 land
    ran 2
    state_is 2 "done"
    state_is 3 ready
    history_is start
}

@test "without Git, the check runs in the task's directory" {
    mkdir "$TOP/plain" && cd "$TOP/plain"
    strata init --new --name desk
    person 0 rules --check 'test -e report'
    strata add report && strata claim 1 && strata "done" 1
    try 0 land
    state_is 1 ready
    touch report && strata claim 1 && strata "done" 1
    try 0 land
    state_is 1 "done"
}

@test "a machine that lacks the rule's texts lands nothing" {
    land_on main
    hand_in one 'touch one'
    HOME=$TOP/other XDG_CONFIG_HOME=$TOP/other XDG_STATE_HOME=$TOP/other try 4 land
    history_is start
}

@test "a remote's branch: a push that is overtaken starts again, and the pins go" {
    with_hub
    land_on origin/main
    hand_in one 'touch one'
    at land:recorded 'touch mine && git add mine && git commit -qm mine && git push -q origin main' 0
    history_is start,mine,one origin/main
    same "$(git -C "$TOP/hub" rev-parse main)" "$(git rev-parse origin/main)"
    same "$(pins)$(pins -C "$TOP/hub")" ""
    ran 2
}

@test "a branch that the remote has renamed is named as the cause, and the work lands on the new one" {
    with_hub
    land_on origin/main
    hand_in one 'touch one'
    git -C "$TOP/hub" branch -m main trunk
    try 6 land
    try 0 pending
    has "$output" "nothing can land on origin/main: the remote lacks a branch"
    hasnt "$output" --setup

    person 0 rules --land origin/trunk
    try 0 land
    history_is start,one origin/trunk
    cases_are 0
}

@test "--follow lands what comes, shows a running check, and ends on request" {
    land_on main
    "$STRATA" land --follow --json >"$TOP/events" 3>&- &
    LANDER=$!
    hand_in one 'touch one'
    eventually grep -q '"landed"' "$TOP/events"

    echo 'echo halfway; sleep 600' >"$TOP/before"
    hand_in two 'touch two'
    shows_output() { strata output 2 | grep -q halfway; }
    eventually shows_output
    kill "$LANDER"
    wait "$LANDER"
    state_is 2 landing
}

@test "--follow goes on when a person fixes the target, or asks for a new try" {
    land_on main
    echo 'exit 1' >"$TOP/before"
    hand_in one 'touch one'
    "$STRATA" land --follow --json >"$TOP/events" 3>&- &
    LANDER=$!
    eventually cases_are 1
    rm "$TOP/before"
    person 0 landing retry main
    eventually state_is 1 "done"

    touch bad && git add bad && git commit -qm broken
    hand_in two 'touch two'
    eventually cases_are 1
    git revert --no-edit HEAD
    eventually state_is 2 "done"
    eventually cases_are 0
}
