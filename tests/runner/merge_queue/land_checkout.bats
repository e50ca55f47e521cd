#!/usr/bin/env bats
# `strata land` and a target that is checked out: a person's work is waited for, and never lost.

load ../../support/helpers
load ../../support/lander

setup() {
    in_repository
    land_on main
}

@test "edits in the way are waited for; other edits stay" {
    hand_in one 'echo task >>file'
    echo mine >file
    echo staged >staged && git add staged
    try 5 land
    has "$output" "in the way: file"
    same "$(cat file)" mine
    history_is start
    cases_are 1

    git checkout -q file
    try 0 land
    same "$(tail -1 file) $(git status --porcelain)" "task A  staged"
    ran 1
    cases_are 0
}

@test "--wait goes on when the edits are gone" {
    hand_in one 'echo task >>file'
    echo mine >file
    "$STRATA" land --wait 5m >"$TOP/out" 3>&- &
    eventually grep -q "in the way" "$TOP/out"
    git checkout -q file
    wait $!
    history_is start,one
}

@test "files that Git ignores or does not know are in the way, too" {
    hand_in one 'echo task >built && git add -f built'
    hand_in two 'mkdir notes && touch notes/a'
    hand_in three 'echo same >same'
    echo secret >built
    echo mine >notes && echo notes >>.gitignore
    echo same >same

    try 5 land
    same "$(cat built notes)" $'secret\nmine'
    history_is start,three
}

@test "a person's unfinished rebase of the target is waited for" {
    hand_in one 'touch one'
    git commit -q --allow-empty -m mine
    run ! git rebase --exec false HEAD~1
    try 5 land
    git rebase --abort
    try 0 land
    history_is start,mine,one
}

@test "a target that is not checked out only moves" {
    hand_in one 'touch one'
    git checkout -qb elsewhere
    try 0 land
    history_is start,one
    [ ! -e one ]
}

@test "a tracked file that Strata has written is not in the way" {
    echo '- old' >NOTES.md && git add . && git commit -qm notes
    strata track NOTES.md
    hand_in one 'echo "- from the task" >>NOTES.md'
    strata append NOTES.md '- from the person'
    try 0 land
    same "$(sort NOTES.md)" $'- from the person\n- from the task\n- old'
    hasnt "$(git show main:NOTES.md)" "person"
    same "$(git status --porcelain)" " M NOTES.md"
}

@test "a view that Strata has written is not in the way" {
    printf '# Plan\n\nintro\n\nmore\n\nend\n' >PLAN.md
    strata view add queue --file PLAN.md && git add . && git commit -qm plan
    hand_in one 'sed -i.bak s/intro/better/ PLAN.md && rm PLAN.md.bak'
    strata add later && strata view render
    try 0 land
    has "$(cat PLAN.md)" better
    has "$(cat PLAN.md)" later
}

@test "a tree that switches to the target during the move gets the task's files" {
    hand_in one 'echo task >new'
    git switch -qc aside
    mkdir "$TOP/bin"
    cat >"$TOP/bin/git" <<END
#!/bin/sh
case "\$*" in *"update-ref -m strata land"*) $(command -v git) -C "$PWD" switch -q main ;; esac
exec $(command -v git) "\$@"
END
    chmod +x "$TOP/bin/git"

    PATH=$TOP/bin:$PATH try 0 land
    same "$(git branch --show-current)" main
    same "$(git status --porcelain)" ""
    same "$(cat new)" task
}
