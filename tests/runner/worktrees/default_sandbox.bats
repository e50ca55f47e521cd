#!/usr/bin/env bats
# default_sandbox.bats - a named client gets a sandbox without any rule for it, also when nobody can be asked.
# shellcheck disable=SC2016,SC2154,SC2030,SC2031

load ../../support/helpers
load ../../support/run
load ../../support/confined

setup() {
    needs_bubblewrap
    in_landing_repository
    export HOME=$TOP/home
    mkdir -p "$HOME/.ssh"
    echo private >"$HOME/.ssh/key"
    person 0 rules --land main --check true
    fake_program claude '{ cat ~/.ssh/key || echo hidden; } >"seen-$STRATA_TASK"; echo "$*" >arguments'
    add_tasks 1
}

@test "the client and the check do not see the home, and the client keeps its limits" {
    person 0 rules --check 'test ! -e ~/.ssh/key'
    try 0 run claude
    same "$(git show main:seen-1)" hidden
    has "$(git show main:arguments)" acceptEdits
    hasnt "$(git show main:arguments)" skip-permissions
    hasnt "$stderr$(strata report)" "without a sandbox"
}

@test "a command after -- is sandboxed only by a rule" {
    try 0 run -- claude
    same "$(git show main:seen-1)" private
}

@test "--no-confine is stored, and --confine-with 0 returns to the default" {
    person 0 rules --no-confine
    has "$(strata rules)" "confine: none"
    try 0 run claude
    same "$(git show main:seen-1)" private
    hasnt "$stderr$(strata report)" "without a sandbox"

    person 0 rules --confine-with 0
    add_tasks 1
    try 0 run claude
    same "$(git show main:seen-2)" hidden
}

@test "the rules file can decline the sandbox, and --save keeps that" {
    person 0 rules --no-confine
    person 0 rules --save
    has "$(cat .strata.yaml)" "confine: false"
    try 0 run claude
    same "$(git show main:seen-1)" private
}

@test "the preflight stops a run whose setup or check only the sandbox breaks" {
    person 0 rules --check 'test -e ~/.ssh/key'
    try 2 run claude
    has "$stderr" "only outside the sandbox"
    has "$stderr" "--no-confine"

    person 0 rules --check true --setup 'test -e ~/.ssh/key'
    try 1 run claude
    has "$stderr" "--confine-read PATH"
    states_are ready

    person 0 rules --confine-read ~/.ssh/key
    try 0 run claude
}

@test "the preflight stops a run whose tests would skip without a hidden variable" {
    export DATABASE_URL=postgres://ann:hush@db.invalid/shop STRIPE_API_KEY=hush
    mkdir tests
    echo 'echo $DATABASE_URL $DATABASE_URL' >db.sh
    echo 'echo $STRIPE_API_KEY' >tests/pay.sh
    git add -A && git commit -qm Tests
    person 0 rules --confine-env 'MY_*'
    try 2 run claude
    has "$stderr" "DATABASE_URL (in db.sh), STRIPE_API_KEY (in tests/pay.sh)"
    has "$stderr" "strata rules --confine-env 'MY_*' --confine-env DATABASE_URL --confine-env STRIPE_API_KEY\`"
    hasnt "$stderr" hush
    states_are ready

    person 0 rules --confine-env DATABASE_URL --check 'unset STRIPE_API_KEY; test -n "$DATABASE_URL"'
    try 0 run claude
}

@test "variables of the client, the session, CI, documents and deployments stop no run" {
    export ANTHROPIC_API_KEY=hush DISPLAY=:0 GITHUB_TOKEN=hush SHOP_SECRET=hush
    mkdir tests .github
    echo 'echo $ANTHROPIC_API_KEY $DISPLAY $OTHER_SHOP_SECRET' >tests/chat.sh
    echo 'echo $GITHUB_TOKEN' >release.sh
    echo SHOP_SECRET | tee README.md .env.example >.github/ci.yml
    git add -A && git commit -qm Tests
    try 0 run claude
}

@test "a check that fails outside the sandbox too is left to the tasks" {
    person 0 rules --check 'test -e seen-1'
    try 0 run claude
    same "$(git show main:seen-1)" hidden
}

@test "without bubblewrap, the run and its report say so" {
    fake_program bwrap 'exit 1'
    try 0 run claude
    has "$stderr" "without a sandbox"
    has "$(strata report)" "without a sandbox"
    has "$(strata report --json)" "without a sandbox"
}

@test "a worktree from before the sandbox loses no work" {
    echo ignored >>.git/info/exclude
    add_tasks 2
    agent 'case $T in
        1) echo early >uncommitted ;;
        2) echo early | tee ignored >other && git add other && git commit -qm early ;;
        3) echo early >committed && git add committed && git commit -qm early ;;
        esac; exit 1'
    for task in 1 2 3; do
        night 1 --task "$task" --attempts 1
        person 0 reopen "$task"
    done

    fake_program claude '{ cat ignored || cat ~/.ssh/key || echo hidden; } >"seen-$STRATA_TASK"'
    try 0 run claude
    same "$(git show main:uncommitted main:seen-2 main:committed main:seen-3 | xargs)" "early early early hidden"
    same "$(strata report | grep -c "without a sandbox")" 2
}

@test "work from the sandbox lands on a branch named strata" {
    git switch -qc strata
    person 0 rules --land strata
    try 0 run claude
    same "$(git show strata:seen-1)" hidden
    same "$(git branch --format='%(refname:short)' | xargs)" "main strata"
}
