#!/usr/bin/env bats
# run_proposal.bats - the rule of landing that `run` proposes from a project's files.
# shellcheck disable=SC2016,SC2154

load ../../support/helpers
load ../../support/run
load ../../support/confined
load ../../support/clock
load run_terminal

setup() {
    in_landing_repository
    person 0 rules --land 0 --check 0
    add_tasks 1
    agent 'echo work >"task-$T"'
}

PACKAGE='{"name": "p", "version": "1.0.0", "scripts": {"test": "node -e 0"}}'
MAKEFILE=$'test:\n\ttouch "$$TOP/checked"'

project() { # project [FILE TEXT]...
    while [ $# -gt 0 ]; do
        mkdir -p "$(dirname "$1")"
        echo "$2" >"$1"
        shift 2
    done
    git add -A
    git commit -qm project
}

proposes() { # proposes WORDS...
    local words
    answering n 0 run --try -- true
    for words; do
        [[ $output == *"$words"* ]] || { echo "no '$words' in: $output"; return 1; }
    done
}

has_no_rule() {
    try 0 run --try -- true
    [[ $output == *"without landing rules"* ]]
}

@test "after a yes, the rule is set, and the run lands by it" {
    project Makefile "$MAKEFILE"
    answering y 0 run -- "$TOP/agent"
    [[ $output == *"--land    main"*"--check   make test"*"[Y/n]"* ]]
    [ -e "$TOP/checked" ]
    git cat-file -e main:task-1

    answering y 0 run --try -- true
    [[ $output != *"? ["* ]]
}

@test "the default answers: a sandbox, reuse, held additions, and no guard on tests" {
    needs_bubblewrap
    project Makefile 'test:'
    answering $'\n\n' 0 run --try -- true
    [[ $output == *"Sandbox the agents? [Y/n]"*"stop early"*"Guard the tests too? [y/N]"* ]]
    try 0 rules --json
    json '.data[0].landing | .confine == "bubblewrap" and .reuse_trees and .hold_added and .guard_existing == null'
}

@test "tests are guarded after a yes to that question" {
    project Makefile 'test:'
    answering $'y\ny\ny' 0 run --try -- true
    try 0 rules --json
    json '.data[0].landing.guard_existing | index("tests") and index("test.*")'
}

@test "a rule that was typed gets the offer of the sandbox once" {
    needs_bubblewrap
    person 0 rules --land main --guard file
    rm .git/strata/work/offered
    answering n 0 run --try -- true
    has "$output" "Sandbox the agents?"
    answering y 0 run --try -- true
    [[ $output != *Sandbox* ]]
    has "$(strata rules)" "confine: none"

    person 0 rules --confine-with 0
    rm .git/strata/work/offered
    answering y 0 run --try -- true
    try 0 rules --json
    json '.data[0].landing | .confine == "bubblewrap" and .guard == ["file"] and .hold_added == null'
}

@test "a slow check gets the offer of parallel checks" {
    use_fake_clock
    person 0 rules --land main --check 'pass_time 60'
    answering y 0 run --try --jobs 3 -- true
    try 0 rules --json
    json '.data[0].landing.check_jobs == 3'
}

@test "the definition of the check is guarded, but not a new source or test" {
    project Makefile $'test:\n\t@echo a.c; sh tests/all.sh' tests/all.sh true
    proposes "--guard   Makefile::test" " .husky " " .claude "

    add_tasks 2
    agent 'case $T in
        1) echo true >>tests/all.sh; printf "LIBS = -lm\ntest:\n\t@echo b.c a.c; sh tests/all.sh\n" >Makefile ;;
        2) echo test: >GNUmakefile ;;
        3) echo test: >Makefile ;;
        esac'
    strata dep add 3 1
    answering y 1 run -- "$TOP/agent"
    has "$output" "task 2 waits: it touches guarded files: GNUmakefile"
    has "$output" "task 3 waits: it touches guarded files: Makefile"
    states_are done,landing,landing
}

@test "with the default answers, the check gets the submodules" {
    git config --global protocol.file.allow always
    git clone -q . "$TOP/cases"
    git submodule -q add "$TOP/cases" cases
    project Makefile $'test:\n\ttest -e cases/file'
    answering $'\n\n' 0 run -- "$TOP/agent"
    states_are "done"
}

@test "the proposed spending limit also stops a later run" {
    paid_client 15
    add_tasks 1
    answering y 0 run claude --try
    has "$output" "strata budget set run-claude 20 USD --per day"
    person 0 budget set run-claude 20 USD --per total # midnight must not renew it
    try 4 run claude
    has_run 1
}

@test "--setup-when lists the inputs that exist, unless the setup builds the sources" {
    project package.json '{"scripts": {"test": "jest", "prepare": "husky"}}' package-lock.json '{}'
    proposes "--setup-when *package.json *package-lock.json ("
    project package.json '{"scripts": {"test": "jest", "prepare": "tsc"}}'
    proposes "npm ci"
    [[ $output != *--setup-when* ]]
}

@test "the check sees a task's new default for an option of CMake" {
    command -v cmake >/dev/null || skip "needs cmake"
    project CMakeLists.txt 'cmake_minimum_required(VERSION 3.10)
        project(p NONE)
        option(FAST "" OFF)
        enable_testing()
        add_test(NAME slow COMMAND test ${FAST} = OFF)'
    agent 'sed -i "s/\"\" OFF/\"\" ON/" CMakeLists.txt'
    answering y 1 run --attempts 1 -- "$TOP/agent"
    has "$(strata pending)" "slow (Failed)"
    states_are failed
}

@test "autotools, Meson, Rake, Gradle, Maven and Bun" {
    project configure.ac ''
    proposes "autoreconf -i" "make -C .build check"
    project meson.build ''
    proposes "rm -rf .build && meson setup .build" "meson compile -C .build && meson test -C .build"
    project Rakefile Rake::TestTask.new Gemfile ''
    proposes "bundle install" "bundle exec rake test"
    project pom.xml ''
    proposes "mvn -B test"
    project gradlew ''
    proposes "./gradlew --no-daemon test"
    project package.json "$PACKAGE" bun.lock ''
    proposes "bun install --frozen-lockfile" "bun run test"
}

@test "a no and the end of input set nothing, and run nothing" {
    project Makefile "$MAKEFILE"
    proposes "make test" "If you say no, all jobs share this directory"
    person 0 run -- "$TOP/agent"
    [[ $output == *"[Y/n]"*"all jobs share this directory"* ]]
    has_no_rule
    [ ! -e "$TOP/checked" ]
}

@test "a no with several jobs says that they share the checkout, also for later runs; no answer does not" {
    project Makefile "$MAKEFILE"
    person 2 run --jobs 2 -- "$TOP/agent"
    ran 0
    answering n 0 run --jobs 2 -- "$TOP/agent"
    strata add second
    night 0 --jobs 2
    ran 2
    answering y 0 run --try -- true
    hasnt "$output" "Set this rule?"

    printf 'land: main\n' >.strata.yaml
    answering y 0 rules --approve
    has "$(strata rules)" "land: main"
}

@test "a minute without an answer means no" {
    project Makefile "$MAKEFILE"
    not_answering 0 run -- "$TOP/agent"
    states_are "done"
    has_no_rule
}

@test "only a person is asked, and not with --dry-run, --json or --quiet, or beside a channel's rule" {
    project Makefile "$MAKEFILE"
    answering y 0 run --dry-run -- true
    answering y 0 run --try --json -- true
    answering y 0 run --try --quiet -- true
    CLAUDECODE=1 answering y 0 run --try -- true
    try 0 run --try -- true <<<y
    has_no_rule

    person 0 rules --channel docs --land main
    answering y 0 run --try -- true
    [[ $output != *"? ["* ]]
}

@test "Node: a real test script, and the lock file's tool" {
    project package.json '{"scripts": {"test": "echo \"Error: no test specified\" && exit 1"}}'
    proposes "No tests were found"
    project package.json "$PACKAGE"
    touch package-lock.json # a fresh tree would lack it
    proposes "npm install --no-package-lock" "npm test"
    project package-lock.json '{}'
    proposes "npm ci"
    project yarn.lock ''
    proposes "yarn install --frozen-lockfile" "yarn test"
    project pnpm-lock.yaml ''
    proposes "pnpm install --frozen-lockfile" "pnpm test"
}

@test "Node: a package of a workspace gets the workspace's tool, unless it has its own lock file" {
    project packages/a/package.json "$PACKAGE" package.json '{"workspaces": ["packages/*"]}' package-lock.json '{}'
    cd packages/a
    proposes "--folder  packages/a" "npm ci --include-workspace-root"
    project ../../pnpm-workspace.yaml 'packages: ["packages/*"]' ../../pnpm-lock.yaml ''
    proposes "--folder  packages/a" "pnpm install --frozen-lockfile"
    project yarn.lock ''
    proposes "yarn install"
}

@test "Python: a venv of the tree's own, or uv" {
    project tests/test_a.py 'def test_a(): pass' requirements.txt six
    proposes "python3 -m venv .venv && .venv/bin/pip install pytest -r requirements.txt" ".venv/bin/python -m pytest"
    project requirements/tests.txt freezegun
    proposes "-r requirements.txt -r requirements/tests.txt"
    project pyproject.toml $'[project]\n[project.optional-dependencies]\ntests = ["mock"]'
    proposes "pytest -e '.[tests]' -r"
    project uv.lock ''
    proposes "uv sync" "uv run"
}

@test "Make only with a target for tests; CMake, Go and Cargo" {
    project Makefile $'test := 1\nall:'
    proposes "No tests were found"
    project Makefile 'check: all'
    proposes "make check"
    project CMakeLists.txt ''
    proposes "make check"
    project CMakeLists.txt 'include(CTest)'
    proposes "cmake -S . -B .build" "ctest --test-dir .build"
    project go.mod ''
    proposes "go test ./..."
    project Cargo.toml ''
    proposes "cargo test"
}

@test "a subfolder with a project, commitlint, and --setup" {
    project web/Makefile "$MAKEFILE" docs/page text Makefile 'check:' commitlint.config.js 'export default {}'
    cd docs
    proposes "make check"
    [[ $output != *--folder* ]]

    cd ../web
    answering y 0 run --try --setup 'touch prepared' -- true
    [[ $output == *"--folder  web"*"--setup   touch prepared"*"--message feat: {{subject}}"*"{{summary}}"*"{{client}}"* ]]
    [ -e "$TOP/checked" ]
    try 0 rules
    [[ $output == *"touch prepared"* ]]
}

@test "the check builds the project first, also a workspace from one of its packages" {
    project Makefile $'deploy:\nall:\ntest:'
    proposes "--check   make all && make test"

    local package='{"scripts": {"build": "tsc", "test": "jest"}}'
    project package.json '{"workspaces": ["packages/*"], "scripts": {"test": "jest"}}' packages/a/package.json "$package"
    proposes "--check   npm run build --workspaces --if-present && npm test" " package.json::build "
    project package.json '{"workspaces": ["packages/*"], "scripts": {"build": "turbo build", "test": "jest"}}' yarn.lock ''
    proposes "--check   yarn run build && yarn test"
    cd packages/a
    proposes "--check   (cd ../.. && yarn run build) && yarn test"
}

@test "a workspace without a test script runs those of its packages" {
    project package.json '{"workspaces": ["packages/*"]}' packages/a/package.json '{"scripts": {"test": "echo no test specified"}}'
    proposes "No tests were found"
    project packages/a/package.json "$PACKAGE"
    proposes "--check   npm run test --workspaces --if-present"
    project pnpm-workspace.yaml 'packages: ["packages/*"]' packages/a/package.json '{"scripts": {"build": "tsc", "test": "jest"}}'
    proposes "--check   pnpm --recursive --if-present run build && pnpm --recursive --if-present run test"
}

@test "the scripts that the check and the setup name are guarded" {
    project package.json '{"scripts": {"compile": "tsc", "test": "jest"}}'
    answering n 0 run --try --setup '(true || npm run --silent codegen) && uv run other' -- true
    has "$output" "--check   npm run compile && npm test"
    has "$output" " package.json::compile package.json::codegen .github "
}

@test "test:* is guarded only if a script test mentions such a script" {
    local script
    for script in jest 'run vitest:all'; do
        project package.json '{"scripts": {"test": "'"$script"'", "test:debug": "npm run test:x"}}'
        proposes " package.json::test " " .github !.github/FUNDING.yml "
        [[ $output != *"::test:*"* ]]
    done
    for script in 'npm run test:unit' 'run-p test*' 'run-s \"lint\" \"test:*\"'; do
        project package.json '{"scripts": {"test": "'"$script"'"}}'
        proposes " package.json::test:* "
    done
    project package.json '{"workspaces": ["a"]}' a/package.json '{"scripts": {"test": "conc npm:test:*"}}'
    proposes " package.json::test:* "
}

@test "the check covers all modules of a Go workspace, and fails if CMake's tests are switched off" {
    project CMakeLists.txt 'enable_testing()'
    proposes "--output-on-failure --no-tests=error"
    project go.work 'use ./tool'
    proposes "go test \$(go list -m"
}
