#!/usr/bin/env bats
# joining.bats - the file that names a project's ledger, and what `init` does in copies of the repository.
# shellcheck disable=SC2016,SC2154

load ../../../../support/helpers
load ../../../../support/remote_ledger

setup_file() {
    make_hub
}

teardown() {
    end_clones
}

# The hub has the ledger, and the file on its branch. `fork` has only the branch.
fork_project() {
    begin_clones
    move_ledger 0
    effect 0 deploy
    git add .strata-ledger
    git commit -qm "Name the ledger"
    git push -q
    git clone -q --bare "$TOP/hub" "$TOP/fork"
}

checkout() { # checkout NAME REPOSITORY [OPTION...]
    git clone -q "${@:3}" "file://$TOP/$2" "$TOP/$1"
    on "$1"
}

@test "init refuses an empty ledger in a fork, however it is checked out" {
    fork_project
    checkout shallow fork --depth 1
    try 1 init
    has "$stderr" "$TOP/hub"
    has "$stderr" "init --new"
    [ ! -e .git/strata ]
    try 1 init --dry-run
    checkout sparse fork --no-checkout
    try 1 init
    checkout old fork
    git checkout -q HEAD^
    try 1 init
    git remote remove origin
    git checkout -q main
    try 1 init
    rm -rf .git
    mkdir below
    try 1 init below
    echo "workspace: 0123456789abcdef" >>.strata-ledger
    run ! strata init
}

@test "a fork shares the ledger through another remote, even if it has the records" {
    fork_project
    try 0 sync "$TOP/fork" --yes
    checkout b fork
    try 1 init
    git remote add upstream "$TOP/hub"
    try 0 init
    effect 0 deploy
    ran 1
}

@test "a fork starts its own ledger with --new, and its clones join that only on purpose" {
    fork_project
    checkout b fork
    try 0 init --new
    has "$stderr" "does not know what ran"
    move_ledger 0
    has "$(<.strata-ledger)" "$TOP/fork"
    checkout c fork
    try 3 init
    try 0 init --join origin
    try 0 coordinator show --json
    json '.data.remote == "origin"'
}

@test "the file is no uncommitted work, rules --save restores it, and only its own workspace changes it" {
    begin_clones
    move_ledger 0
    local text
    text=$(<.strata-ledger)
    rm .strata-ledger
    person 0 rules --land origin/main --check true --save
    same "$(<.strata-ledger)" "$text"
    git add .strata.yaml
    git commit -qm rules
    git push -q
    strata add -q one
    strata next
    git commit -q --allow-empty -m work
    try 0 "done" 1
    hasnt "$output$stderr" .strata-ledger

    git init -q --bare "$TOP/second"
    git remote add second "$TOP/second"
    try 0 init --new --state-dir "$TOP/state"
    person 0 coordinator move --to-remote second --yes --state-dir "$TOP/state"
    same "$(<.strata-ledger)" "$text"
    person 0 coordinator move --from-remote
    [ ! -e .strata-ledger ]
}

@test "init fails if it cannot fetch the ledger, and completes the join when it is run again" {
    fork_project
    mkdir "$TOP/bin"
    printf '#!/bin/sh\ncase $* in *" fetch "*) [ ! -d .git/strata ] || exit 128 ;; esac\nexec %s "$@"\n' "$(command -v git)" >"$TOP/bin/git"
    chmod +x "$TOP/bin/git"
    checkout b hub
    PATH=$TOP/bin:$PATH try 6 init
    has "$stderr" "the join is not finished"
    try 0 init
    has "$output" joined
    effect 0 deploy
    effect 0 other
    PATH=$TOP/bin:$PATH try 0 init
    ran 2
}
