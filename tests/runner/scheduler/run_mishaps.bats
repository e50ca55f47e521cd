#!/usr/bin/env bats
# run_mishaps.bats - ordinary mistakes of people and agents, after which a night must not look successful.
# shellcheck disable=SC2016,SC2154

load ../../support/helpers
load ../../support/run

setup() {
    in_landing_repository
}

teardown() {
    end_night
}

@test "a target that does not exist is refused before any attempt" {
    person 0 rules --land master
    add_tasks 1
    agent 'touch work'
    night 2 --dry-run
    night 2
    has "$stderr" "the target branch master does not exist"
    states_are ready
}

@test "so is the target of a channel" {
    person 0 rules --land master -c api
    strata add route -c api
    agent 'touch work'
    night 2
    has "$stderr" "the target branch master does not exist"
    states_are ready
}

@test "a task that comes later loses no attempt to a missing target" {
    person 0 rules --land master -c api
    add_tasks 1
    agent 'touch work; "$STRATA" add route -c api'
    night 2
    has "$stderr" "the target branch master does not exist"
    try 0 show 2 --json
    json '.data | .state == "ready" and .retries == 0'
}

@test "a target that Git cannot check out is refused before any attempt" {
    echo '.gitattributes filter=broken' >.gitattributes
    git add .gitattributes
    git commit -qm filter
    git config filter.broken.clean cat
    git config filter.broken.smudge false
    git config filter.broken.required true
    add_tasks 1
    agent 'touch work'
    night 1
    has "$stderr" "a worktree of main cannot be created"
    states_are ready
}

@test "a landing rule is refused in a repository below a workspace that has none" {
    git init -q -b main "$TOP/shop/api"
    strata -C "$TOP/shop" init --new
    cd "$TOP/shop/api"
    person 2 rules --land main -c api
    has "$output" "strata init --new"
    strata init --new
    person 0 rules --land main -c api
}

@test "a run names the person's work that its agents will not see" {
    git checkout -qb feature
    git commit -q --allow-empty -m mine
    touch PLAN.md
    agent true
    night 0
    has "$stderr" "main, which lacks commits of your branch"
    has "$stderr" "cannot land: PLAN.md"
}

@test "--no-code is refused while the task's tree has work, but not for what the set-up left" {
    add_tasks 3
    agent '[ "$T" = 3 ] || touch "work$T"
           [ "$T" != 2 ] || { git add work2 && git commit -qm work; }
           $S done "$T" --no-code; true'
    night 0 --setup 'touch prepared'
    same "$(git ls-files 'work*' prepared | paste -sd,)$(task_trees)" work1,work2
}

@test "a repository inside the tree does not land as an empty directory" {
    add_tasks 2
    agent '[ "$N" = 1 ] || { grep -q "Git repository of its own" && git rm -q --cached --ignore-unmatch "app$T" && rm -rf "app$T/.git"; exit; }
           git init -q "app$T" && (cd "app$T" && touch code && git add . && git commit -qm code)
           [ "$T" = 1 ] || { git add . && git commit -qm app; }'
    night 0
    same "$(git ls-files 'app*' | paste -sd,)" app1/code,app2/code
}

@test "a tree stays if it has the only copy of a repository that its agent handed in" {
    add_tasks 1
    agent 'git init -q app && (cd app && touch code && git add . && git commit -qm code)
           git add . && git commit -qm app && $S done 1'
    night 1 --attempts 1
    same "$(task_trees)" 1
    states_are failed
}

@test "work in a submodule is not dropped, but a task may use one" {
    git config --global protocol.file.allow always
    git clone -q . ../library
    git submodule -q add ../library lib
    git commit -qm library
    add_tasks 3
    agent 'git submodule -q update --init && touch "work$T"
           [ "$T" = 1 ] || echo more >>lib/file
           [ "$T" != 3 ] || git -C lib commit -qam more'
    night 1 --attempts 1
    states_are done,failed,failed
    same "$(task_trees)" 2,3
    has "$(fields reason)" "the submodule lib has a commit that its remote lacks"
}

@test "the same plan on a second evening adds its new tasks, and keeps those that have landed" {
    printf '%s\n' '- [ ] garden' '  - [ ] dig' '  - [ ] think' >../PLAN.md
    strata import ../PLAN.md
    agent '[ "$STRATA_TASK_TITLE" = think ] && exec $S done "$T" --no-code; touch "work$T"'
    night 0
    echo '- [ ] water' >>../PLAN.md
    strata import ../PLAN.md
    states_are done,done,done,ready
    night 0
    has_run 3 # garden is a group
}

@test "an agent that releases its task with ever new checkpoints ends with a person" {
    add_tasks 1
    agent '$S checkpoint 1 --data "round $N"; $S release 1'
    night 1
    states_are failed
    has_run 20
}

@test "a second import leaves a group done whose parts have landed" {
    echo '{"tasks": [{"id": 1, "title": "garden", "status": "pending", "dependencies": [],
           "subtasks": [{"id": 1, "title": "dig", "status": "pending"}]}]}' >../tasks.json
    strata import ../tasks.json
    agent 'touch work'
    night 0
    strata import ../tasks.json
    states_are done,done
}
