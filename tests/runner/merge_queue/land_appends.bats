#!/usr/bin/env bats
# land_appends.bats - agents in work trees of their own: shared files, and what they are told.

load ../../support/helpers
load ../../support/lander

setup() {
    in_repository
    printf '# Changes\n- old' >CHANGELOG
    echo '# Notes' >NOTES.md
    git add . && git commit -qm notes
}

# appends AGENT LINE: takes a task, follows its advice, and appends to three files. One of them is new.
appends() {
    strata add "$2" >/dev/null
    [ -d "$TOP/$1" ] || git worktree add -q -b "$1" "$TOP/$1" main
    (
        set -e
        cd "$TOP/$1"
        export STRATA_AGENT=$1
        strata next --json >"$TOP/task"
        eval "$(jq -r '.data.update_command // ""' "$TOP/task")"
        for file in CHANGELOG NOTES.md "new log.md"; do strata append "$file" "- $2"; done
        git add -A
        git commit -qm "$2"
        strata append NOTES.md "- $2, later"
        git commit -qam "$2, later"
        strata "done" "$(jq .data.seq "$TOP/task")"
    )
}

# Two rounds, so that the second builds on commits that have landed under other ids.
all_lines_land() { # all_lines_land METHOD
    land_on main --method "$1"
    for round in 1 2; do
        appends bob "b$round"
        appends cy "c$round"
        try 0 land --json
        json '.data | .done == 2 and .left == 0'
    done

    same "$(git show main:CHANGELOG | sort | xargs)" "# Changes - b1 - b2 - c1 - c2 - old"
    same "$(git show "main:new log.md" | sort | xargs)" "- b1 - b2 - c1 - c2"
    same "$(git show main:NOTES.md | sort | xargs)" \
        "# Notes - b1 - b1, later - b2 - b2, later - c1 - c1, later - c2 - c2, later"
    strata list >/dev/null
    same "$(cat NOTES.md)" "$(git show main:NOTES.md)"
}

@test "appended lines land by rebase" {
    all_lines_land rebase
}

@test "appended lines land by merge" {
    all_lines_land merge
}

@test "appended lines land by squash" {
    all_lines_land squash
}

# With one author and one time, the second commit looks like an amend of the first.
@test "lines of tracked files land by rebase" {
    export GIT_AUTHOR_DATE=2026-01-01T10:00:00Z
    strata track NOTES.md CHANGELOG
    all_lines_land rebase
}

@test "lines of tracked files land by merge" {
    strata track NOTES.md CHANGELOG
    all_lines_land merge
}

@test "lines of tracked files land by squash" {
    strata track NOTES.md CHANGELOG
    all_lines_land squash
}

@test "two changes of one line stay a conflict, also in a file that agents append to" {
    land_on main
    hand_in one 'strata append NOTES.md "- one"; echo "# One" >NOTES.md'
    hand_in two 'strata append NOTES.md "- two"; echo "# Two" >NOTES.md'
    try 0 land
    state_is 2 ready
    same "$(git show main:NOTES.md)" "# One"
}

@test "a new work tree follows tracked files, and shares no text that Git has put there" {
    git checkout -q -b old && echo "- of another branch" >>CHANGELOG && git commit -qam old && git checkout -q main
    echo private >MEMORY.md
    strata track NOTES.md CHANGELOG MEMORY.md
    strata append NOTES.md "- from main"

    git worktree add -q "$TOP/new" old
    cd "$TOP/new"
    same "$(strata track --json | jq -c '[.data.files[] | [.file, .held]]')" \
        '[["NOTES.md",false],["CHANGELOG",true],["MEMORY.md",false]]'
    same "$(cat MEMORY.md)" private
    strata append NOTES.md "- from new"

    cd "$TOP/work"
    strata list
    same "$(xargs <NOTES.md)" "# Notes - from main - from new"
    hasnt "$(cat CHANGELOG)" "another branch"
}

@test "a new work tree follows an adopted queue, and stays clean" {
    printf -- '- [ ] one\n- [ ] two\n' >TODO.md
    strata view add queue --adopt --file TODO.md
    git add . && git commit -qm queue
    strata add three

    git worktree add -q -b new "$TOP/new"
    cd "$TOP/new"
    strata add four
    same "$(git status --porcelain)" ""
    sed '/two/s/\[ \]/[x]/' TODO.md >ticked && mv ticked TODO.md
    same "$(strata list --all --json | jq -r '[.data[].state] | join(" ")')" "ready done ready ready"

    land_on main
    strata claim 1; git commit -qam ticked; strata "done" 1
    strata -C "$TOP/work" list
    try 0 -C "$TOP/work" land --wait 0s
    state_is 1 "done"
}

@test "prime tells an agent in its own work tree to commit, and nothing of locks" {
    strata add a; strata add b
    strata next --agent bob
    git worktree add -q -b own "$TOP/own"
    has "$(strata -C "$TOP/own" prime)" "lock git"

    land_on main
    try 0 -C "$TOP/own" prime
    has "$output" "This worktree is your own. Commit all your work"
    hasnt "$output" "lock git"
    hasnt "$output" "reserve"

    try 0 prime
    has "$output" "do not merge"
    has "$output" "lock git"
    strata -C "$TOP/own" next --agent cy
    has "$(strata -C "$TOP/own" prime)" "reserve"
}

@test "next says how to get what has landed, and a review asks for no merge" {
    land_on main
    hand_in one 'echo 1 >one; git add one; git commit -qm first; echo 2 >one' --review
    try 0 wait --agent bob
    has "$output" "git diff"
    hasnt "$output" "git merge"

    git worktree add -q -b late "$TOP/late"
    strata accept 1 --agent bob
    strata add two --after 1
    try 0 land
    try 0 show 2
    hasnt "$output" "to get the work"
    try 0 -C "$TOP/late" next
    has "$output" "to get the work that has landed: git rebase --autostash main"
    hasnt "$output" "git merge"
}
