#!/usr/bin/env bats
# handing_in.bats - a second `done`, work for one key on two copies, and a machine that lacks the target.
# shellcheck disable=SC2154

load ../../support/helpers
load ../../support/plans
load ../../support/landing_rules

setup() {
    program_alone
    in_own_tree
}

files_of() {
    git ls-tree --name-only "$1" work fix one two | paste -sd' '
}

@test "a second done hands a fix in, in place of the first commit" {
    person 0 rules --land main --check true
    strata add parser
    hand_in 1 work
    commit fix
    try 0 'done' 1 --result better
    has "$stderr" 'in place of'
    try 0 land
    same "$(files_of main)" 'fix work'
    has "$(strata show 1)" better
}

@test "a lander that checks the first commit does not land it without its fix" {
    person 0 rules --land main --check "test -e fix || (cd '$PWD' && '$STRATA' done 1 --agent ann)"
    strata add parser
    commit work
    try 0 'done' 1 --agent ann
    commit fix
    try 0 land
    states 'done'
    same "$(files_of main)" 'fix work'
}

@test "a repeat is accepted, also after the landing, and names what is not committed" {
    person 0 rules --land main --method squash
    strata add parser
    hand_in 1 work
    echo x >fix
    try 0 'done' 1
    has "$stderr" 'not submitted: fix'
    try 0 land
    try 0 'done' 1
    states 'done'
}

@test "a fix after the acceptance is reviewed again" {
    person 0 rules --land main
    strata add parser --review
    commit work
    try 0 'done' 1 --agent ann
    try 0 accept 1 --agent bob
    states landing

    commit fix
    try 0 'done' 1 --agent ann
    states review
    try 0 accept 1 --agent bob
    try 0 land
    same "$(files_of main)" 'fix work'
}

@test "a fix of another agent, or one that comes too late, is refused with its place" {
    person 0 rules --land main
    strata add parser
    commit work
    try 0 'done' 1 --agent ann
    commit fix
    try 3 'done' 1 --agent bob
    has "$stderr" "commit $(git rev-parse --short=12 HEAD) was not submitted"
    has "$stderr" 'on the branch ann'

    try 0 land
    try 3 'done' 1 --agent ann
    has "$stderr" 'on the branch ann'
    same "$(files_of main)" work
}

@test "the commit of one task is that of another only if the agent names it" {
    person 0 rules --land main --method squash
    strata add one
    strata add two
    hand_in 1 one
    try 3 'done' 2
    has "$stderr" 'submitted for another task'

    try 0 land
    try 3 'done' 2
    try 0 'done' 2 --commit HEAD
    try 0 land
    states 'done' 'done'
}

@test "a commit of the target cannot be named while work is not committed" {
    person 0 rules --land main
    strata add parser
    echo x >work
    try 3 'done' 1 --commit HEAD
    has "$stderr" 'not committed: work'

    commit work
    git -C ../work merge -q ann
    try 0 'done' 1 --commit HEAD
}

@test "a commit that was there when another task was given back can be handed in" {
    person 0 rules --land main
    strata add one
    strata add two
    strata claim 1
    commit two
    strata release 1
    try 0 'done' 2
}

@test "a repeat does not take the work of the next task for a fix" {
    person 0 rules --land main
    strata add one
    strata add two
    hand_in 1 one
    hand_in 2 two
    try 0 'done' 1
    has "$(strata fact get '#1' commit)" "$(git rev-parse HEAD~)"
}

# --- two copies ---

# This copy lands on origin/main. ../pi is a second one.
with_second_copy() {
    git init -q --bare -b main ../origin.git
    git remote add origin "$(cd ../origin.git && pwd)"
    git push -q origin main
    person 0 rules --land origin/main --check true
    strata sync origin --yes
    git clone -q ../origin.git ../pi
    (cd ../pi && strata init --name pi && strata sync origin --yes)
}

meet() {
    for copy in ann pi ann pi; do
        (cd "../$copy" && strata sync)
    done
}

hand_in_twins() {
    with_second_copy
    cd ../pi || return
    person 0 rules --land origin/main --check true
    strata add ticket --key t1 --for bob@pi
    commit two
    try 0 'done' 1@pi --agent bob

    cd ../ann || return
    strata add ticket --key t1
    hand_in 1 one
    meet
}

@test "work that two copies hand in for one key is a case, and the kept work lands" {
    hand_in_twins
    try 0 pending --json
    json '[.data.cases[] | [.kind, .subject]] == [["key", "1"]]'
    has "$output" "$(git -C ../pi rev-parse HEAD)"
    has "$(strata pending)" 'strata keep 1@pi'

    person 0 keep 1@pi
    try 0 land
    same "$(files_of origin/main)" two
    try 0 pending --json
    json '.data.cases == []'
}

@test "the work of a twin can still be kept after the other has landed" {
    hand_in_twins
    try 0 land
    has "$(strata pending)" t1

    person 0 keep 1@pi
    try 0 land
    same "$(files_of origin/main)" 'one two'
}

@test "a twin in a channel without the rule does not lift it" {
    with_second_copy
    person 0 rules --channel free --land none --check none
    strata add ticket --key t1 --channel free
    (cd ../pi && strata add ticket --key t1)
    meet
    try 3 'done' 1
    has "$stderr" 'no commit to land'
}

@test "a machine that lacks the target says that it has not pushed, and the other tasks land" {
    with_second_copy
    strata add far --for bob@pi
    strata add near
    meet
    cd ../pi
    commit two
    try 0 'done' 1 --agent bob
    pin=refs/strata-landing/$(git rev-parse HEAD)
    has "$stderr" "git push REMOTE $pin"

    cd ../ann
    hand_in 2 one
    meet
    try 6 land
    states landing 'done'

    git -C ../pi push -q origin "$pin"
    try 0 land
    same "$(files_of origin/main)" 'one two'
}

@test "a machine that lacks the target refuses a tree without work, and takes a pushed branch" {
    with_second_copy
    strata add far --for bob@pi
    meet
    commit one
    git push -q origin HEAD:main

    cd ../pi
    git pull -q
    try 3 'done' 1 --agent bob
    git switch -qc task origin/main
    try 3 'done' 1 --agent bob
    has "$stderr" 'no commit to land'

    commit two
    git rebase -q --force-rebase origin/main
    git push -q origin task
    try 0 'done' 1 --agent bob
}
