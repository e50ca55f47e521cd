#!/usr/bin/env bats
# run_try.bats - `run --try`, and the same trial before the first agent of a run.
# shellcheck disable=SC2016,SC2154

load ../../support/helpers
load ../../support/run
load run_terminal

setup() {
    in_landing_repository
    add_tasks 1
    agent 'echo work >"task-$T"'
}

teardown() {
    end_night
}

trial() { # trial STATUS [OPTION...]
    night "$1" --try --json "${@:2}"
}

# The last trial has such a point.
point() { # point NAME RESULT [WORDS]
    json --arg name "$1" --arg result "$2" --arg words "${3:-}" \
        'any(.data.points[]; .point == $name and .result == $result and
             ([.text, .remedy, .output] | map(. // "") | join(" ") | contains($words)))'
}

client() { # client NAME
    mkdir -p "$TOP/bin"
    cp "$TOP/agent" "$TOP/bin/$1"
    PATH=$TOP/bin:$PATH
}

commit_all() {
    git add -A
    git commit -qm "chore: more"
}

hook() { # hook PATH SCRIPT
    mkdir -p "${1%/*}"
    printf '#!/bin/sh\n%s\n' "$2" >"$1"
    chmod +x "$1"
}

with_remote() {
    git clone -q --bare . "$TOP/remote.git"
    git remote add origin "$TOP/remote.git"
    git fetch -q origin
    person 0 rules --land origin/main
}

has_no_trial_tree() {
    same "$(git worktree list --porcelain | grep -c '^worktree ')" 1
    same "$(git branch --list 'strata/*')" ""
    same "$(find "$HOME/.local/state/strata/trees" -name trial)" ""
}

@test "a trial has a line for each point, starts no agent and moves nothing" {
    person 0 rules --setup 'echo ready >prepared' --check 'test -e prepared'
    before=$(git for-each-ref; git status --porcelain)
    night 0 --try
    [[ $output == *"ok       client "*"ok       target "*"ok       setup "*"passes in"* ]]
    [[ $output == *"ok       check "*"passes in"*"ok       hooks "*"The run would work." ]]
    [[ $stderr == *"trying the setup"*"trying the check"* ]]
    same "$(git for-each-ref; git status --porcelain)" "$before"
    has_run 0
    states_are ready
    has_no_trial_tree
}

@test "a missing client fails a trial, which goes on with the other points" {
    try 1 run --try --json -- "$TOP/missing"
    point client failed PATH
    point check ok
}

@test "a budget in a unit that the client does not report" {
    client codex
    client claude
    person 0 budget set llm 20 USD
    person 0 budget set euros 20 EUR
    person 0 budget set words 9000 tokens

    try 1 run codex --try --json --budget llm
    point budget failed "only in tokens"
    point budget failed "llm, which is in USD"
    try 1 run codex --try --json --budget euros --rate 0.9
    try 1 run claude --try --json --budget euros
    point budget failed --rate
    try 0 run claude --try --json --budget euros --rate 0.9
    try 0 run codex --try --json --budget words
    try 0 run codex --try --json --budget llm --up-to 1
    point budget warning "spend settle"
    try 1 run claude --try --json --budget llm --up-to 21
    try 1 run claude --try --json --budget missing

    try 2 run codex --budget llm
    [[ $stderr == *"only in tokens"* ]]
    has_run 0
    try 0 run codex --budget llm --up-to 1
}

@test "a check that needs the person's files fails, with both ends of its output and what to add" {
    echo .env >.gitignore
    commit_all
    touch .env
    person 0 rules --check 'seq 100; test -e .env'
    trial 1
    point check failed "rules --setup"
    point check failed .worktreeinclude
    json '.data.points[] | select(.point == "check") | .output | startswith("1\n") and contains("\n10\n[...]\n81\n") and endswith("100\n")'

    echo .env >.worktreeinclude
    trial 0
}

@test "in a subfolder, a failed check suggests that folder, where the commands then start" {
    mkdir web
    touch web/project
    commit_all
    person 0 rules --check 'test -e project'
    cd web
    trial 1
    point check failed "rules --folder web"

    person 0 rules --folder web --setup 'touch prepared' --check 'test -e project -a -e prepared'
    trial 0
}

@test "after a failed set-up, the check does not run; --setup replaces the rule's" {
    person 0 rules --setup 'echo no network; exit 3' --check 'touch "$TOP/checked"'
    trial 1
    point setup failed "no network"
    json '.data.points[] | select(.point == "setup") | .remedy | startswith("fix the cause")'
    [ ! -e "$TOP/checked" ]
    trial 0 --setup true
}

@test "an environment that points into the person's tree is removed, and a failed check says so" {
    export PYTHONPATH=$PWD/src
    mkdir src
    person 0 rules --check 'test -z "$PYTHONPATH"'
    trial 0
    person 0 rules --check 'test -n "$PYTHONPATH"'
    trial 1
    point check failed "were removed from PYTHONPATH"
    point check failed .venv/bin/
}

@test "a folder that the target lacks" {
    mkdir web
    person 0 rules --folder web
    trial 1
    point tree failed "no folder web"
}

@test "the tree is whole, although the person's is sparse" {
    mkdir near far
    touch near/file far/file
    commit_all
    git sparse-checkout set near
    person 0 rules --check 'test -e far/file'
    trial 0
    [ ! -e far/file ]
}

@test "the check ends at its time limit" {
    person 0 rules --check 'sleep 600' --check-timeout 1s
    trial 1
    point check failed --check-timeout
}

@test "the set-up has the check's time limit too" {
    person 0 rules --setup 'sleep 600' --check-timeout 1s
    trial 1
    point setup failed --check-timeout
}

@test "what a check leaves running is ended" {
    person 0 rules --check 'sleep 600 & echo $! >"$TOP/pid"'
    trial 0
    eventually is_gone "$(cat "$TOP/pid")"
}

@test "a signal ends the check and removes the tree; after a kill, the next trial does" {
    person 0 rules --check 'test -e "$TOP/quick" || { sleep 600 & echo $! >"$TOP/pid"; wait; }'
    start_night --try
    eventually test -s "$TOP/pid"
    kill -INT "$NIGHT"
    night_ends_with 130
    eventually is_gone "$(cat "$TOP/pid")"
    has_no_trial_tree

    rm "$TOP/pid"
    start_night --try
    eventually test -s "$TOP/pid"
    kill -KILL "$NIGHT"
    night_ends_with 137
    eventually is_gone "$(cat "$TOP/pid")"
    touch "$TOP/quick"
    trial 0
    has_no_trial_tree
}

@test "each different rule of the chosen channels' ready tasks is tried once" {
    person 0 rules --check 'echo all >>"$TOP/checks"'
    person 0 rules --channel docs --check 'echo docs >>"$TOP/checks"; false'
    strata add one --channel docs
    strata add two --channel docs
    trial 1
    same "$(paste -sd, "$TOP/checks")" all,docs
    trial 0 --channel code
}

@test "the rule of a task that waits for another is tried" {
    person 0 rules --channel docs --setup false
    strata add later --channel docs --after 1
    trial 1
    point setup failed false
}

@test "an uncommitted .worktreeinclude works, so it is not named as unseen" {
    echo .env >.worktreeinclude
    trial 0
    json 'all(.data.points[]; .result == "ok")'
    touch .a z
    trial 0
    point target warning "cannot land: .a, z"
}

@test "hooks run on a branch, as in a task's tree" {
    hook .git/hooks/pre-commit 'branch=$(git symbolic-ref --short HEAD) && [ "$branch" != main ]'
    trial 0
    has_no_trial_tree
}

@test "hooks from Git's configuration are named" {
    git config hook.lint.event pre-commit
    git config hook.lint.command true
    git hook list pre-commit || skip "needs Git 2.54"
    trial 0
    point hooks ok "pre-commit will run"
}

@test "a set-up that points the person's hooks into Strata's tree is a warning" {
    mkdir -p .git/hooks
    trial 0 --setup 'echo "$PWD/tool" >"$(git rev-parse --git-path hooks)/pre-push"'
    point hooks warning "pre-push points into one of Strata's worktrees"
    rm .git/hooks/pre-push
    trial 0 --setup 'git config core.hooksPath "$PWD/.hooks"'
    point hooks warning "core.hooksPath points into"
}

@test "hooks judge the message for a real title" {
    hook .git/hooks/commit-msg 'grep -q "^feat: " "$1" || { echo "no type in: $(cat "$1")"; exit 1; }'
    trial 1
    point hooks failed "no type in: task 1"
    point hooks failed "rules --message"

    person 0 rules --message 'feat: {{subject}}'
    trial 0
    point hooks ok "feat: task 1"
}

@test "hooks in an ignored folder run too" {
    echo .hooks >.gitignore
    commit_all
    hook .hooks/pre-commit 'touch "$TOP/hooked"'
    git config core.hooksPath .hooks
    trial 0
    point hooks ok pre-commit
    [ -e "$TOP/hooked" ]
}

@test "hooks that a fresh tree lacks are named" {
    hook .hooks/pre-commit true
    git config core.hooksPath .hooks
    trial 0 --setup 'rm -rf .hooks'
    point hooks warning pre-commit
}

@test "a local target: missing, locked, in a merge, in a rebase, and beside uncommitted files" {
    touch .git/refs/heads/main.lock
    trial 1
    point target failed main.lock
    mv .git/refs/heads/main.lock .git/index.lock
    trial 1
    point target failed index.lock
    rm .git/index.lock

    git checkout -qb side
    git commit -q --allow-empty -m side
    git checkout -q main
    git merge -q --no-ff --no-commit side
    trial 1
    point target failed "not finished"
    git merge --abort

    GIT_SEQUENCE_EDITOR='echo break >' git rebase -qi HEAD
    trial 1
    point target failed "not finished"
    git rebase --abort

    echo edit >file
    trial 0
    point target warning "cannot land: file"

    git branch -m main trunk
    trial 1
    point target failed "does not exist"
}

@test "a remote that takes the push, without hooks; one that is away only warns" {
    with_remote
    hook .git/hooks/pre-push false
    trial 0
    point target ok "whether the branch is protected"

    mv "$TOP/remote.git" "$TOP/away.git"
    trial 0
    point target warning "cannot be reached"
}

@test "a remote that refuses the push ends a run before any agent" {
    with_remote
    git config remote.origin.receivepack 'echo no write access >&2; false'
    trial 1
    point target failed "no write access"
    night 2
    [[ $stderr == *"refuses a push"* ]]
    has_run 0
}

@test "git-crypt without its key ends a run before any agent" {
    echo '# old/** filter=git-crypt' >.gitattributes
    commit_all
    trial 0

    mkdir secrets
    echo '*.key filter=git-crypt-team diff=git-crypt-team' >secrets/.gitattributes
    commit_all
    trial 1
    point files failed "git-crypt unlock"
    night 2
    [[ $stderr == *"lacks their key"* ]]
    has_run 0
}

@test "files of Git LFS without Git LFS are a warning" {
    echo '*.bin filter=lfs' >.gitattributes
    commit_all
    hook "$TOP/bin/git-lfs" 'exit 1'
    PATH=$TOP/bin:$PATH
    trial 0
    point files warning "Git LFS"
}

@test "a run tries quietly, and skips what has passed for the same files and commands" {
    agent '$S done "$T" --no-code'
    person 0 rules --check 'echo >>"$TOP/checks"'
    checks_are() { same "$(grep -c '' "$TOP/checks")" "$1"; }
    night 0
    [[ $stderr != *check* ]]
    checks_are 1

    add_tasks 1
    night 0
    checks_are 1
    trial 0
    checks_are 2

    add_tasks 1
    night 0 --setup true
    checks_are 3

    echo more >file
    commit_all
    night 0 # no task could start
    add_tasks 1
    night 0 --dry-run
    try 0 work --trees --wait 0s --agent ann -- "$TOP/agent"
    checks_are 3

    add_tasks 1
    night 0
    checks_are 4
}

@test "a run tries again after a change of an included file or a hook" {
    echo .env | tee .gitignore >.worktreeinclude
    commit_all
    touch .env
    person 0 rules --check 'test -e .env'
    agent '$S done "$T" --no-code'
    trial 0
    rm .env
    night 0
    [[ $stderr == *"warning: the check"* ]]

    touch .env
    add_tasks 1
    trial 0
    hook .git/hooks/commit-msg false
    night 0
    [[ $stderr == *"warning: a commit with the message"* ]]
}

@test "a failed trial takes back an earlier pass" {
    person 0 rules --check 'test ! -e "$TOP/down"'
    trial 0
    touch "$TOP/down"
    trial 1
    agent '$S done "$T" --no-code'
    night 0
    [[ $stderr == *"the run continues"* ]]
}

with_broken_target() {
    touch broken
    commit_all
    agent 'rm broken'
}

@test "without a terminal, a run warns of a failure and goes on" {
    with_broken_target
    night 0
    [[ $stderr == *"warning: the check"*"the run continues"* ]]
    [[ $output != *"fresh worktree"* ]]
    states_are "done"
}

@test "at a terminal, a run asks after a failure" {
    with_broken_target
    answering n 1 run -- "$TOP/agent"
    [[ $output == *"anyway? [y/N]"* ]]
    has_run 0
    answering y 0 run -- "$TOP/agent"
    states_are "done"
}

@test "after a minute without an answer, a run goes on" {
    with_broken_target
    not_answering 0 run -- "$TOP/agent"
    [[ $output == *"the run continues"* ]]
    states_are "done"
}

@test "a run in the background of a terminal asks nothing" {
    with_broken_target
    run script -qec "bash -mc '\"\$STRATA\" run -- \"\$TOP/agent\" & wait \$!'" /dev/null </dev/null
    [[ $output == *"the run continues"* && $output != *"[y/N]"* ]]
}

@test "-j4 is -j 4, and a client keeps its own options" {
    try 2 run claude -j0 --dry-run
    [[ $stderr == *"--jobs must be at least 1"* ]]
    try 0 run claude -j4 --tty --trx -jx -n4 -cfoo --dry-run --json
    json '.data.command | .[-5:] == ["--tty", "--trx", "-jx", "-n4", "-cfoo"] and index("-j4") == null'
    try 0 run --dry-run --json -- make -j4
    json '.data.command == ["make", "-j4"]'
}

@test "files of the check that Git does not ignore are named, and do not land" {
    echo ignored >.gitignore
    commit_all
    person 0 rules --setup 'mkdir -p build && touch build/a' --check 'touch program ignored build/b'
    trial 0
    point output warning "1 file that Git does not ignore, such as program"

    agent 'touch program work'
    night 0
    same "$(git diff --name-only main~ main)" work
}
