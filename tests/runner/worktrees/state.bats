#!/usr/bin/env bats
# state.bats - the record of a worktree's state, and what a failed read or write does.
# shellcheck disable=SC2016,SC2154

load ../../support/helpers
load ../../support/run

setup() {
    in_landing_repository
    add_tasks 1
    person 0 rules --attempts 1
}

tree() { strata show 1 | sed -n 's/^worktree *//p'; }

@test "a damaged record starts no agent, submits nothing, and loses no work" {
    agent 'test -e draft || { touch draft; exit 1; }'
    night 1
    local record
    record=$(tree).worktree-state
    same "$(cd "${record%/*}" && echo 1.*)" "1.lock 1.worktree-state"
    cp "$record" "$TOP/whole"
    truncate -s -2 "$record"

    person 0 reopen 1
    night 1
    has "$output$stderr" "1.worktree-state is damaged"
    has_run 1

    cp "$TOP/whole" "$record"
    person 0 reopen 1
    night 0
    test -e draft
}

@test "if the record cannot be written, a refused commit does not land beneath its fix" {
    person 0 rules --attempts 2
    agent 'if [ $N = 1 ]; then echo secret >broken; else git rm -q broken; touch fix; fi'
    person 0 rules --check 'test ! -e broken || { cd "$HOME"/.local/state/strata/trees/*/ && mkdir 1.worktree-state.new; false; }'
    night 1
    has "$output$stderr" "cannot write"
    has_run 1

    rmdir "$(tree).worktree-state.new"
    person 0 reopen 1
    night 0
    same "$(git log --format=%h main -- broken)" ""
}

@test "nothing lands while the note of the landing cannot be written or read" {
    agent 'touch "task-$T"'
    night 0
    local notes=(.git/strata-landing/*/landed)
    rm "${notes[0]}"
    ln -s /nowhere/landed "${notes[0]}"

    add_tasks 1
    strata next --agent a
    git switch -qc work
    touch more && git add more && git commit -qm more
    run strata done 2 --agent a
    git switch -q main
    run strata land
    test ! -e more
    [[ $(fields state) != done,done ]]
}
