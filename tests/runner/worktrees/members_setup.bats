#!/usr/bin/env bats
# members_setup.bats - what a run in several repositories starts with: the proposal, the folder's files, and Git.
# shellcheck disable=SC2016,SC2154

load ../../support/helpers
load ../../support/run
load ../../support/several
load ../scheduler/run_terminal

setup() {
    in_folder_of_repositories
}

propose() {
    strata init --new --name desk >/dev/null
    add_tasks 1
    answering n 0 run --try -- true
}

@test "the Makefile of a plain folder checks the combination, instead of a member's" {
    echo 'test:' >lib/Makefile
    commit_in lib Tests
    printf 'build:\ntest:\n' >Makefile
    propose
    has "$output" "--check   make build && make test"
    hasnt "$output" "cd lib"
}

@test "of a parent repository, the committed Makefile counts" {
    git init -q -b main
    printf 'lib/\napi/\n' >.gitignore
    echo 'check:' >Makefile
    commit_in . Begin
    echo 'test:' >>Makefile
    propose
    has "$output" "--check   make check"
}

@test "the proposed guards have no exemption, which could match nothing in a member" {
    propose
    has "$output" "--guard   .github .gitlab-ci.yml"
}

@test "passwords that a person has chosen stay out of the worktree" {
    echo 'export DB_PASSWORD=correcthorse9' >.envrc
    echo 'DB_PASSWORD ?= postgres' >Makefile
    mkdir -p .claude/hooks
    echo 'grep -v password=anything' >.claude/hooks/block-secrets
    land_in_both
    add_tasks 1
    agent 'ls -d .env* Makefile .claude/hooks/* >$TOP/seen; echo new >lib/new'
    night 0
    same "$(LC_ALL=C sort "$TOP/seen" | xargs)" ".claude/hooks/block-secrets Makefile"
}

@test "a plain folder with tests takes part in the check, without its credentials and packages" {
    mkdir -p e2e/more e2e/node_modules diary
    echo 'PASSWORD=correcthorse9; cmp lib/version api/needs' >e2e/more/password.sh
    touch e2e/.env e2e/node_modules/a.js e2e/cart.json diary/today.md
    land_in_both --check 'for t in */more/*.sh; do [ ! -e $t ] || sh $t || exit; done'
    add_tasks 1
    agent 'find e2e diary -type f >$TOP/seen; echo 2 >lib/version; [ $N = 1 ] || echo 2 >api/needs
        mkdir -p e2e/__pycache__; touch e2e/__pycache__/a.pyc'
    night 0
    same "$(LC_ALL=C sort "$TOP/seen" | xargs)" "e2e/.gitignore e2e/__pycache__/a.pyc e2e/cart.json e2e/more/password.sh"
    same "$(versions)" "2 2"

    (cd e2e && seq 10000 | xargs touch)
    add_tasks 1
    try 2 run -- true
    has "$stderr" "e2e/ has more than 10000 files"
}

@test "a link is copied as a link, unless it leaves the folder" {
    echo rules >CLAUDE.md
    ln -s CLAUDE.md AGENTS.md
    ln -s lib/version version
    ln -s ../effects outside
    land_in_both
    add_tasks 1
    agent 'echo 2 >lib/version; echo 2 >api/needs; { ls; readlink AGENTS.md; cat version; } >$TOP/seen'
    night 0
    same "$(LC_ALL=C sort "$TOP/seen" | xargs)" "2 AGENTS.md CLAUDE.md CLAUDE.md api lib version"
}

@test "the prompt names the form of Git that the client may run" {
    mkdir -p "$TOP/clients"
    printf '#!/bin/sh\n{ echo "$@"; cat; } >"$TOP/seen"\n' >"$TOP/clients/claude"
    chmod +x "$TOP/clients/claude"
    land_in_both --no-confine
    add_tasks 1
    PATH=$TOP/clients:$PATH run strata run claude --attempts 1
    has "$(cat "$TOP/seen")" 'as in `git -C lib status`'
    has "$(cat "$TOP/seen")" "--allowedTools=Bash(git -C lib status:*)"
}
