#!/usr/bin/env bats
# repositories.bats - `run` in repositories as people have them: with packages, hooks, filters and strict remotes.
# tests/projects has whole nights with the real tools.
# shellcheck disable=SC2016

load ../../support/helpers
load ../../support/run

setup() {
    in_landing_repository
    export GIT_CONFIG_GLOBAL=$TOP/gitconfig
}

save() {
    git add -A
    git commit -qm "${1:-prepare}"
}

hook() { # hook FILE SCRIPT
    mkdir -p "${1%/*}"
    printf '#!/bin/sh\n%s\n' "$2" >"$1"
    chmod +x "$1"
}

land_on_remote() {
    git init -q --bare -b main "$TOP/hub"
    git remote add origin "file://$TOP/hub"
    git push -q -u origin main
    person 0 rules --land origin/main
}

# --- what the check sees

@test "a test runner that skips all below .git finds the tests" {
    echo 'find "$(pwd -P)" -name "*.test" ! -path "*/.git/*" | grep .' >test.sh
    touch a.test
    save
    person 0 rules --check 'sh test.sh'
    add_tasks 1
    agent 'echo x >part'
    night 0
    same "$(git show main:part)" x
}

@test "the check gets the included files and the set-up of the run" {
    printf '%s\n' .env packages/ >.gitignore
    echo .env >.worktreeinclude
    echo PORT=1 >.env
    save
    person 0 rules --check 'ls .env packages/lib'
    add_tasks 4
    agent 'ls .env packages/lib && echo x >"part$T"'
    night 0 --setup 'mkdir -p packages && touch packages/lib'
    ran 4
    same "$(git ls-files 'part*' | paste -sd, -)" part1,part2,part3,part4
}

@test "Node does not find the person's packages from the check's tree" {
    local install='mkdir node_modules && ln -s ../packages/lib node_modules/lib'
    mkdir -p packages/lib
    echo node_modules >.gitignore
    echo 'exports.add = (a, b) => a + b;' >packages/lib/index.js
    echo 'require("assert").equal(require("lib").add(1, 2), 3);' >test.js
    sh -c "$install"
    save
    person 0 rules --check 'node test.js'
    add_tasks 2
    agent 'if [ "$T" = 1 ]; then echo "exports.add = (a, b) => a - b;" >packages/lib/index.js; else touch part; fi'
    night 1 --attempts 1 --setup "$install"
    same "$(fields state)" failed,done
    has "$(strata output 1)" "-1 == 3"
    node test.js
}

# A package in src/, and an active venv that has it as `pip install -e` leaves it.
in_active_venv() {
    printf '%s\n' .venv/ __pycache__/ >.gitignore
    mkdir -p src/app
    echo 'V = 1' >src/app/__init__.py
    cat >install.sh <<'END'
python3 -m venv --without-pip .venv
echo "$PWD/src" >"$(.venv/bin/python -c 'import site; print(site.getsitepackages()[0])')/app.pth"
END
    save
    sh -e install.sh
    # shellcheck disable=SC1091
    source .venv/bin/activate

    # As tools do, the check prefers an active venv to that of its directory.
    person 0 rules --check '"${VIRTUAL_ENV:-.venv}/bin/python" -c "import app"'
}

@test "with a set-up, the check does not use the person's venv, and broken work does not land" {
    in_active_venv
    person 0 rules --setup 'sh -e install.sh'
    add_tasks 2
    agent 'if [ "$T" = 1 ]; then echo "V = (" >src/app/__init__.py; else echo "$PATH" >path; fi'
    night 1 --attempts 1
    same "$(fields state)" failed,done
    has "$(strata output 1)" SyntaxError
    hasnt "$(cat path)" "$VIRTUAL_ENV"
    python -c 'import app'
}

@test "without a set-up, the check does not use the person's venv either" {
    in_active_venv
    add_tasks 1
    agent 'echo "broken(" >>"$(git ls-files src | head -n 1)"'
    night 1 --attempts 1
    has "$stderr" "removed from PATH, VIRTUAL_ENV"
    has "$stderr" --setup
    python -c 'import app'
}

@test "in a subfolder, rules offers --folder, and with it all starts there" {
    mkdir -p apps/web
    echo installed >apps/web/.gitignore
    echo 'test -e installed' >apps/web/test.sh
    echo 'touch installed' >apps/web/install.sh
    save
    cd apps/web
    person 0 rules --land main --setup 'sh install.sh' --check 'sh test.sh'
    has "$output" "--folder ."

    person 0 rules --folder .
    add_tasks 1
    agent 'sh test.sh && echo x >part'
    night 0
    same "$(git show main:apps/web/part)" x
}

# --- hooks

@test "a hook that formats files and then fails costs no attempt" {
    hook .git/hooks/pre-commit 'files=$(git diff --cached --name-only | xargs grep -l " $") || exit 0
sed -i "s/ *$//" $files
exit 1'
    add_tasks 5
    agent 'echo "text " >"part$T"'
    night 0 --jobs 4
    ran 5
    same "$(cat part* | paste -sd, -)" text,text,text,text,text
}

@test "what a hook formats without staging it lands, and no tree stays" {
    hook .git/hooks/pre-commit 'sed -i "s/ *$//" part*'
    strata add first
    strata add second --after 1
    strata add third --after 2
    agent 'echo "text " >"part$T"'
    night 0
    same "$(cat part* | paste -sd, -)" text,text,text
    same "$(task_trees)" ""
}

@test "hooks in an ignored folder, as husky has them, run in a task's tree" {
    hook .husky/_/pre-commit 'exec sh .husky/pre-commit'
    echo '*' >.husky/_/.gitignore
    echo 'if git diff --cached | grep -q MADE_UP_TOKEN; then echo "found a token"; exit 1; fi' >.husky/pre-commit
    save
    git config core.hooksPath .husky/_
    add_tasks 2
    agent 'if [ "$T" = 1 ]; then echo MADE_UP_TOKEN=1 >settings; else touch part; fi'
    night 1 --attempts 1
    same "$(fields state)" failed,done
    same "$(git ls-tree --name-only main part settings)" part
    has "$(strata show 1)" "found a token"
}

@test "the lander runs no hook that Git's configuration defines" {
    [ -z "${STRATA_NEW_GIT:-}" ] || PATH=$STRATA_NEW_GIT:$PATH
    if git -c hook.probe.event=pre-commit -c hook.probe.command=false commit -q --allow-empty -m probe; then
        same "${STRATA_NEW_GIT:-}" ""
        skip "it needs Git 2.54 or later: set STRATA_NEW_GIT to a directory that has one"
    fi

    person 0 rules --method squash
    add_tasks 1
    git worktree add -q ../ann -b ann
    (
        cd ../ann
        echo x >part
        save
        strata claim 1 --agent ann
        strata done 1 --agent ann
    )

    local event
    for event in pre-commit prepare-commit-msg commit-msg post-commit post-checkout post-merge post-index-change \
        reference-transaction; do
        git config "hook.note-$event.event" "$event"
        git config "hook.note-$event.command" "echo $event >>'$EFFECTS'; false"
    done
    try 0 land
    same "$(cat "$EFFECTS")" ""
    same "$(git show main:part)" x
}

# --- parts that Git keeps elsewhere

@test "the objects of Git LFS reach the remote" {
    git lfs install
    git lfs track '*.png'
    save
    land_on_remote
    add_tasks 1
    agent 'echo picture >logo.png'
    night 0
    has "$(git -C ../hub show main:logo.png)" "oid sha256:"

    git clone -q "file://$TOP/hub" ../clone
    same "$(cat ../clone/logo.png)" picture
}

@test "a retry keeps the submodule that the target has moved" {
    git config --global protocol.file.allow always
    git init -q -b main ../lib
    git -C ../lib commit -q --allow-empty -m old
    git submodule -q add "$TOP/lib" lib
    save
    git -C ../lib commit -q --allow-empty -m new
    add_tasks 2

    # Task 2 begins before task 1 ends, and ends after that has landed. So the two conflict in `file`.
    agent 'if [ "$T" = 1 ]; then
    until grep -qx 2 "$EFFECTS"; do sleep 0.05; done
    git -C lib fetch -q && git -C lib checkout -q origin/main && echo library >file
else
    until git show main:file | grep -q library; do sleep 0.05; done
    echo "attempt $N" >file
fi'
    night 0 --jobs 2 --silence 2m --setup 'git submodule update --init'
    same "$(git show main:file)" "attempt 2"
    same "$(git rev-parse main:lib)" "$(git -C ../lib rev-parse HEAD)"
}

@test "in a sparse checkout, a file in a new folder lands" {
    mkdir here elsewhere
    touch here/x elsewhere/x
    save
    git sparse-checkout set here
    add_tasks 1
    agent 'mkdir -p docs && echo text >docs/new'
    night 0
    ran 1
    same "$(git show --name-status --format= main)" $'A\tdocs/new'
    same "$(git sparse-checkout list)" here
    test ! -e elsewhere
}

with_git_crypt() {
    git-crypt init
    echo '*.secret filter=git-crypt diff=git-crypt' >.gitattributes
    echo plain >old.secret
    save
    person 0 rules --check 'grep -qx plain old.secret'
    add_tasks 1
    agent 'grep -qx plain old.secret && echo more >new.secret'
}

@test "with git-crypt unlocked, agents and the check read plain text, and commits are encrypted" {
    with_git_crypt
    night 0
    same "$(cat new.secret)" more
    same "$(git cat-file blob main:new.secret | head -c 9 | tr -d '\0')" GITCRYPT
}

@test "with git-crypt locked, run starts no agent, and names the cause" {
    with_git_crypt
    git-crypt lock
    night 2
    has "$stderr" git-crypt
    has "$stderr" unlock
    ran 0
}

# --- what no task can mend

@test "a budget in dollars is refused for Codex, which prints no price" {
    hook "$TOP/bin/codex" 'echo started >>"$EFFECTS"'
    strata budget set llm 20 USD
    add_tasks 3
    PATH=$TOP/bin:$PATH try 2 run codex --budget llm
    has "$stderr" "cannot count against llm"
    has "$stderr" "use a budget in tokens"
    ran 0
    same "$(fields state)" ready,ready,ready
}

@test "if the remote protects the target, run starts no more agents, and the case advises another branch" {
    land_on_remote
    hook ../hub/hooks/update '[ "$1" != refs/heads/main ] || { echo "GH006: Protected branch update failed"; exit 1; }'
    add_tasks 6

    # The second agent may start before the first push. It then works until the refusal is known.
    agent 'until [ "$T" = 1 ] || "$S" pending | grep -q GH006; do sleep 0.1; done; touch "part$T"'
    night 1 --jobs 1 --silence 2m --retry-in 2s
    [ "$(wc -l <"$EFFECTS")" -le 2 ]

    try 0 pending
    has "$output" GH006
    has "$output" "--land origin/"
    hasnt "$output" "time limit"
}
