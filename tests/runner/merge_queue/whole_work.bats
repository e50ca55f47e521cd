#!/usr/bin/env bats
# whole_work.bats - a task is done only with all of its work, and brings back none that was reverted.
# shellcheck disable=SC2016,SC2154

load ../../support/helpers
load ../../support/lander

setup() {
    in_repository
    land_on main
}

commit() { # commit FILE...
    touch "$@" && git add "$@" && git commit -qm "add $1"
}

lacks_file() {
    same "$(git ls-tree --name-only main "$1")" ""
}

@test "work that an agent has put on the target is done if all of it is there" {
    commit mine
    hand_in earlier 'touch earlier'
    try 0 land
    strata add two
    strata claim 2
    commit first scrap
    git rm -q scrap && commit second
    strata 'done' 2

    git revert --no-edit HEAD~2
    try 0 land
    state_is 2 'done'
}

@test "a task goes back if a person has merged its first commit, and reverted that" {
    hand_in kept 'commit first && touch second'
    hand_in reverted 'commit third && touch fourth'
    git merge -q --no-edit kept~ reverted~
    git revert --no-edit reverted~
    git mv first renamed && git commit -qm 'no revert'
    try 0 land
    state_is 1 'done'
    state_is 2 ready
    lacks_file fourth
}

@test "it goes back if a person has undone a part of any of its commits" {
    strata add one
    strata claim 1
    commit first scrap
    git rm -q scrap && commit second
    strata 'done' 1

    git rm -q first && git commit -qm undo
    try 0 land
    has "$output" "has been removed or reverted"
    state_is 1 ready
}

@test "it goes back if one file is undone, and later work conflicts with another" {
    strata add one
    strata claim 1
    echo one >first && commit first second
    strata 'done' 1

    echo later >first && git rm -q second && git commit -qam later
    try 0 land
    state_is 1 ready
}

@test "an amend does not bring back the reverted work of another task" {
    for method in rebase squash; do
        land_on main --method $method
        hand_in $method "touch $method"
        try 0 land
        git revert --no-edit HEAD

        task=$(strata add more)
        (
            cd "$TOP/$method" || exit
            strata claim "$task"
            touch more && git add . && git commit -q --amend -m more
            strata 'done' "$task"
        )
        try 0 land
        has "$output" "has been removed or reverted"
        lacks_file $method
    done
}

@test "commits of one second that share no file are not merged with each other" {
    export GIT_AUTHOR_DATE='2026-01-01T00:00:00Z'
    for name in a b c d; do
        hand_in $name "touch $name"
    done

    GIT_TRACE=$TOP/trace try 0 land
    same "$(grep -c 'git commit-tree' "$TOP/trace")" 0
    grep -q 'git rebase' "$TOP/trace"
    same "$(grep -c 'git cherry-pick' "$TOP/trace")" 0
}

@test "reverted prose in a file with a view does not come back with a line beside it" {
    echo 'The manual.' >DOC.md
    strata fact set api port 80
    strata view add facts --entity api --file DOC.md --committed
    git add . && git commit -qm view
    { echo wrong; git show HEAD:DOC.md; } >DOC.md && git commit -qam wrong

    hand_in one '{ echo new; git show HEAD:DOC.md; } >DOC.md'
    git revert --no-edit HEAD
    try 0 land
    has "$output" "conflicts with main in DOC.md"
    hasnt "$(git show main:DOC.md)" wrong
}

@test "the method merge makes a merge commit also if commits are left out" {
    land_on main --method merge
    commit key
    hand_in one 'commit first && touch second'
    git reset -q --hard HEAD~
    try 0 land
    history_is "start,add first,one,Merge: one (task 1)"
    lacks_file key
}

@test "the audit counts a commit as landed if a person has amended the one above it" {
    hand_in one 'commit first && touch second'
    try 0 land
    touch mine && git add mine && git commit -q --amend -m amended
    try 3 audit --landing --json
    json '.data.other_commits | map(.subject) == ["amended"]'
}

@test "the audit lists a task that was added as done under a rule" {
    printf '# Queue\n\n- [ ] one\n' >QUEUE.md
    strata view add queue --adopt -q
    echo '- [x] two' >>QUEUE.md
    strata list --all
    try 0 audit --landing --json
    json '.data.listed | map([.kind, .title]) == [["added_done", "two"]]'
}
