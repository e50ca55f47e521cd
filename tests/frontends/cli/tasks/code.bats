#!/usr/bin/env bats
# code.bats - commits and uncommitted changes travel with their task.

load ../../../support/helpers
load ../../../support/plans

setup() {
    program_alone
    in_repository
    git worktree add -q -b side ../side
    strata add base; strata add top --after 1
}

lacks() { # lacks TASK [PREDECESSOR...]
    same "$(strata show "$1" --json | jq -r '[.data.missing_commits[].seq] | join(" ")')" "${*:2}"
}

recorded() {
    same "$(strata show "$1" --json | jq -r .data.commit)" "$2"
}

@test "next names a missing commit, and its command gets it" {
    commit base.c; strata done 1
    lacks 2
    cd ../side
    try 0 next
    has "$output" "lacks the commit of task 1 on main"
    commit own.c
    eval "${output##*to get it: }"
    [ -e base.c ]
    lacks 2
}

@test "the commit comes from a packed or detached HEAD, or from --commit" {
    for title in c d; do strata add $title; done
    commit base.c; git pack-refs --all; mkdir sub; strata -C sub done 1
    recorded 1 "$(git rev-parse HEAD)"
    git checkout -q --detach side; strata done 2
    recorded 2 "$(git rev-parse side)"
    try 2 done 3 --commit nonsense
    strata done 3 --commit main; strata done 4 --commit ""
    recorded 3 "$(git rev-parse main)"
    recorded 4 ""
}

@test "agents on one branch start no git" {
    commit base.c
    mkdir ../bin; printf '#!/bin/sh\n: >%q\n' "$PWD/ran" >../bin/git; chmod +x ../bin/git
    PATH=$PWD/../bin strata done 1 --quiet # its note on uncommitted files needs git
    commit later.c
    PATH=$PWD/../bin strata next
    [ ! -e ran ]
}

@test "groups pass on the commits of their parts and of what they wait for" {
    strata add epic --group --after 1; strata add story --parent 3; strata add last --after 3
    commit base.c; strata done 1
    (cd ../side; lacks 4 1; commit story.c; strata done 4)
    lacks 5 4
}

@test "a take-over names the work in the other work tree; a refused end records no commit" {
    (cd ../side; strata claim 1 --agent bob; commit half.c; echo more >>half.c)
    try 0 claim 1 --take-over --json
    json '.data | .left.uncommitted == [" M half.c"] and (.left.tree | endswith("/side"))'
    lacks 1 1
    cd ../side; commit late.c
    try 3 done 1 --agent bob --token 1
    recorded 1 "$(git rev-parse HEAD~)"
}

@test "git does not look into another repository that a record names" {
    git init -q ../other; echo x >../other/private
    strata -C ../other --state-dir "$PWD/.git/strata" claim 1 --agent bob
    try 0 claim 1 --take-over --json
    json '.data.left | (.tree | endswith("/other")) and .uncommitted == []'
}

@test "a commit of another clone has to be fetched first" {
    git clone -q . ../clone; commit base.c; strata done 1
    strata -C ../clone init --new; strata -C ../clone merge-state "$PWD/.git/strata"
    cd ../clone
    eval "$(strata show 2 --json | jq -r '.data.missing_commits[0].command')"
    [ -e base.c ]
}

@test "work that was cherry-picked or squashed is there, but not if a part is missing" {
    commit a.c; commit b.c; strata done 1
    cd ../side; commit own.c
    git cherry-pick main
    lacks 2 1
    git cherry-pick main~
    lacks 2
    git reset -q --hard HEAD~2
    lacks 2 1
    git merge --squash main; git commit -qm squashed
    echo more >>a.c; git commit -qam later
    lacks 2
}

@test "a branch that was reset lacks its own earlier work" {
    commit base.c; strata done 1
    git reset -q --hard HEAD~; commit other.c
    lacks 2 1
    git merge --no-edit 'main@{2}'
    lacks 2
    git checkout -q side --detach; git checkout -q -B main
    lacks 2 1
}

@test "a task without a commit passes on that of its predecessor" {
    strata add check --after 2; strata add last --after 3
    commit base.c; strata done 1; strata cancel 2; strata done 3 --commit ""
    cd ../side
    lacks 4 1
}

@test "a holder that commits nothing does not hide the work of the one before" {
    (cd ../side; strata claim 1 --agent bob; commit half.c; strata release 1 --agent bob)
    strata claim 1; strata release 1
    recorded 1 "$(git rev-parse side)"
}

@test "the logs tell an end in one line, and rules in words" {
    strata update 1 --timeout 5m; strata done 1
    hasnt "$(strata log; strata log --all)" commit
    has "$(strata log --all)" "task 1 changed by ann: timeout: 5 min"
}

@test "work warns of a missing commit" {
    commit base.c; strata done 1
    cd ../side
    try 0 work -n 1 -- true
    has "$stderr" "lacks the commit of task 1"
}
