#!/usr/bin/env bats
# `strata land` is killed, or overtaken, at each of its steps. land_storm.py does that at random moments.

load ../../support/helpers
load ../../support/lander

POINTS=(locked read merged checked recorded moved unpinned ended)

setup() {
    in_repository
}

# After each kill, a person changes the line that the task adds, if it is there. So a squash that landed
# twice would show. Then two landers go on.
kill_at_each_point() { # kill_at_each_point TARGET
    local point task=0
    for point in "${POINTS[@]}"; do
        task=$((task + 1))
        START=$1 hand_in "$point" "echo task >$point"
        killed_at "land:$point"

        [ "$1" = main ] || git pull -q --ff-only origin main
        [ ! -e "$point" ] || echo person >"$point"
        git commit -qa --allow-empty -m "person $point"
        [ "$1" = main ] || git push -q origin main

        "$STRATA" land 3>&- &
        try 0 land
        wait $!
        state_is "$task" "done"
        same "$(git log --format=%s "$1" | grep "$point" | sort | paste -sd,)" \
            "$(printf '%s\n' "$point (task $task)" "person $point" | sort | paste -sd,)"
    done
    same "$(git status --porcelain)$(pins)" ""
}

@test "killed at each step, a squash lands once" {
    land_on main --method squash
    kill_at_each_point main
}

@test "killed at each step, a squash lands once on a remote" {
    with_hub
    land_on origin/main --method squash
    kill_at_each_point origin/main
}

@test "the record alone proves that a squash has landed" {
    land_on main --method squash
    hand_in one 'echo task >one'
    killed_at land:moved
    git rm -q one && git commit -qm revert
    rm .git/strata-landing/*/landed
    try 0 land
    history_is "start,one (task 1),revert"
}

@test "on a remote, the commit alone proves it, for a machine that the record has not reached" {
    with_hub
    land_on origin/main --method squash
    hand_in one 'echo task >one'
    cp -R .git/strata "$TOP/earlier"
    try 0 land
    git pull -q --ff-only origin main
    git rm -q one && git commit -qm revert && git push -q origin main

    rm -r .git/strata-landing/*/landed
    git worktree remove "$TOP/one" && git branch -qD one
    find .git/strata -type f | while read -r file; do [ -e "$TOP/earlier/${file#.git/strata/}" ] || rm "$file"; done
    roll_back "$TOP/earlier" .git/strata
    state_is 1 landing
    try 0 land
    history_is "start,one (task 1),revert" origin/main
}

@test "a task that is cancelled during its check does not land" {
    land_on main
    hand_in one 'touch one'
    at land:checked "'$STRATA' cancel 1" 0
    history_is start
}

@test "a task that is cancelled while the target moves is named, and can be undone" {
    with_hub
    land_on origin/main
    hand_in one 'touch one'
    at land:recorded "'$STRATA' cancel 1 2>'$TOP/told'" 0
    has "$(cat "$TOP/told")" "may still land"
    has "$stderr" "task 1 has left the queue too late: its code is on origin/main"
    state_is 1 cancelled
    try 0 report --json
    json '.data.remarks.tasks | map([.seq, .kind]) == [[1, "late"]]'

    person 0 undo 1 --drop
    try 0 land
    same "$(git -C "$TOP/hub" ls-tree --name-only main one)" ""
}

@test "after a kill, cancel tells whether the target had moved" {
    land_on main --method squash
    hand_in one 'touch one'
    killed_at land:recorded
    try 0 cancel 1
    same "$stderr" ""
    person 3 undo 1 --drop

    hand_in two 'touch two'
    killed_at land:moved
    try 0 cancel 2
    has "$stderr" "the code of 2 stays on the target"
    person 0 undo 2 --drop
    try 0 land
    [ ! -e two ]
}

@test "a task that is handed in again during its check lands with its new commit only" {
    land_on main
    hand_in one 'touch old'
    again="s() { '$STRATA' --agent one \"\$@\"; }; cd '$TOP/one' && s cancel 1 && s reopen 1 && s claim 1"
    at land:checked "$again && git mv old new && git commit -q --amend -m new && s done 1" 0
    history_is start,new
}

@test "a commit of a person during the check is checked with the task" {
    land_on main
    hand_in left 'touch left'
    at land:recorded 'touch right && git add right && git commit -qm right' 0
    history_is start,right
    state_is 1 ready
}

@test "a commit that a person takes off the target does not come back" {
    land_on main
    hand_in one 'touch one'
    git commit -q --allow-empty -m regretted
    at land:recorded 'git reset -q --hard HEAD~1' 0
    history_is start,one
}

@test "the locks of a move that died with its machine are cleared" {
    land_on main
    hand_in one 'touch one && echo task >>file'
    killed_at land:recorded
    git -C "$XDG_STATE_HOME"/strata/trees/*/strata-landing/* rev-parse HEAD >.git/refs/heads/main.lock
    touch .git/HEAD.lock .git/index.lock
    echo task >>file

    try 0 land
    history_is start,one
    same "$(git status --porcelain)" ""
}
