#!/usr/bin/env bats
# preparation.bats - what a tree's preparation or an earlier check has left is not work, and decides no check.
# shellcheck disable=SC2016,SC2154

load ../../support/helpers
load ../../support/run

setup() {
    in_landing_repository
    printf '%s\n' installed .env >.gitignore
    echo 1 >needs
    commit_all
}

teardown() {
    end_night
}

commit_all() {
    git add -A
    git commit -qm more
}

with_secret() {
    echo .env >.worktreeinclude
    commit_all
    echo secret >.env
}

hand_in() { # hand_in SCRIPT: a new task, from a tree of the agent's own
    local id
    id=$(strata add task)
    git worktree add -q -b "w$id" "$TOP/w$id" main
    (cd "$TOP/w$id" && eval "$1" && git add -A && git commit -qm "work $id" && strata 'done' "$id" --agent ann) >/dev/null
}

@test "run commits no included file and nothing of the set-up, although the task rewrites .gitignore" {
    with_secret
    mkdir config && echo secret >config/.env
    person 0 rules --setup 'mkdir -p installed/deep && touch installed/deep/package'
    add_tasks 1
    agent 'echo dist >.gitignore; echo more >>.env; touch config/work'
    night 0
    same "$(git show --format= --name-only main | paste -sd,)" .gitignore,config/work
    same "$(task_trees)" ""
}

@test "a retry commits the earlier agent's file that Git no longer ignores, but still nothing of the set-up" {
    echo part >>.gitignore && commit_all
    person 0 rules --setup 'mkdir -p installed && touch installed/package'
    add_tasks 1
    agent '[ "$N" = 1 ] || exec cp /dev/null .gitignore
        touch part; cd "$STRATA_ROOT"; git commit -qm more --allow-empty; exit 1'
    night 0
    same "$(git show --format= --name-only main | paste -sd,)" .gitignore,part
}

@test "an agent's own commit of an included file is refused, also beneath one that removes it" {
    with_secret
    git clone -q --bare . "$TOP/remote.git"
    git remote add origin "$TOP/remote.git"
    person 0 rules --land origin/main
    add_tasks 1
    agent 'if [ "$N" = 1 ]; then
            echo dist >.gitignore; git add -A; git commit -qm all; git rm -q --cached .env; git commit -qm less
            $S done "$T" 2>"$TOP/refusal"; exit 0
        fi
        eval "$(grep -o "git reset [0-9a-f]*~" | head -n 1)"'
    night 0
    has "$(cat "$TOP/refusal")" "a commit adds .env"
    has_run 2
    same "$(git -C "$TOP/remote.git" show main:.gitignore)" dist
    run git -C "$TOP/remote.git" cat-file -e "$(git hash-object .env)"
    same "$status" 1
}

@test "an included file that is gone leaves the check's tree" {
    with_secret
    person 0 rules --check 'if [ -e .env ]; then echo with; else echo without; fi >>"$TOP/seen"'
    hand_in 'touch a' && try 0 land
    rm .env
    hand_in 'touch b' && try 0 land
    same "$(paste -sd, "$TOP/seen")" with,without
}

@test "a submodule that is gone leaves the check's tree" {
    export GIT_CONFIG_COUNT=1 GIT_CONFIG_KEY_0=protocol.file.allow GIT_CONFIG_VALUE_0=always
    git clone -q . "$TOP/lib"
    git submodule -q add "$TOP/lib" lib
    git config -f .gitmodules submodule.lib.ignore all
    commit_all
    person 0 rules --setup 'git submodule -q update --init' --check 'test -e lib/file'
    hand_in 'touch a' && try 0 land
    hand_in 'git rm -q lib' && try 0 land
    states_are 'done,ready'
}

@test "what a check has done to its tree blames neither the target nor the next task" {
    person 0 rules --setup 'touch installed' --setup-when needs \
        --check 'test -e installed && { [ ! -e harmful ] || ! rm installed; }'
    hand_in 'touch harmful' && hand_in 'touch a' && try 0 land
    hand_in 'touch harmful' && hand_in 'touch b' && try 0 land
    states_are 'ready,done,ready,done'
}

@test "without a set-up too, the target is blamed only in a fresh tree" {
    person 0 rules --check '[ ! -e harmful ] || touch installed; test ! -e installed'
    hand_in 'touch harmful' && hand_in 'touch a' && try 0 land
    states_are 'ready,done'
}

@test "a set-up that cannot run twice gets a fresh tree, for a check and for a retry" {
    person 0 rules --setup 'mkdir installed'
    add_tasks 2
    agent 'if [ "$T$N" = 11 ]; then cd "$STRATA_ROOT"; git commit -qm more --allow-empty; exit 1; fi; touch "$T"'
    night 0
    states_are 'done,done'
    has_run 3
}

@test "the set-up neither changes nor decides a file that is in conflict" {
    printf 'a\0' >binary && commit_all
    person 0 rules --setup 'echo rewritten >needs; echo rewritten >binary'
    add_tasks 1
    agent 'case $N in
        1) echo mine >needs; printf "b\0" >binary
           cd "$STRATA_ROOT"; echo theirs >needs; printf "c\0" >binary; git commit -qam more ;;
        2) sed "/^[<=>]/d" needs >"$TOP/both"; cp "$TOP/both" needs ;;
        *) cat >"$TOP/brief"; git add binary ;;
        esac'
    night 0
    has "$(cat "$TOP/brief")" "the conflict in binary is not resolved"
    same "$(sort needs | paste -sd,)" mine,theirs
}

@test "a task's tree has the rule's folder, although the person's sparse checkout lacks it" {
    mkdir near far && touch near/file far/file && commit_all
    person 0 rules --folder far --setup true
    git sparse-checkout set near
    add_tasks 1
    agent 'test -e file && touch work'
    night 0
    git cat-file -e main:far/work
    same "$(git sparse-checkout list)" near
}

@test "a venv that is only on the PATH, and the search paths of other languages, lead nowhere into the person's tree" {
    mkdir -p "$TOP"/{venv,other}/{bin,lib/python3.11/site-packages}
    touch "$TOP"/{venv,other}/pyvenv.cfg
    echo "$(pwd -P)/src" >"$TOP/venv/lib/python3.11/site-packages/app.pth"
    export PATH=$TOP/venv/bin:$TOP/other/bin:$PATH PYTHONUSERBASE=$PWD/lib R_LIBS=$PWD/lib LUA_PATH="/a/?.lua;$PWD/?.lua;;"
    person 0 rules --setup true --check 'echo "${PATH%%:*} ${PYTHONUSERBASE-none} ${R_LIBS-none} $LUA_PATH" >"$TOP/seen"'
    hand_in 'touch a' && try 0 land
    same "$(cat "$TOP/seen")" "$TOP/other/bin none none /a/?.lua;;"
}

@test "an editable install of the checkout is hidden, also behind a link or among the user's packages" {
    mkdir -p {"$TOP/venv","$HOME/.local"}/lib/python3.11/site-packages
    ln -s "$PWD" "$TOP/link"
    echo "$TOP/link" | tee {"$TOP/venv","$HOME/.local"}/lib/python3.11/site-packages/app.pth
    unset PYTHONNOUSERSITE
    export VIRTUAL_ENV=$TOP/venv
    person 0 rules --setup true --check 'echo "${VIRTUAL_ENV-none} $PYTHONNOUSERSITE" >"$TOP/seen"'
    hand_in 'touch a' && try 0 land
    same "$(cat "$TOP/seen")" "none 1"
}

@test "the report names the last words of a hook that refuses the work" {
    mkdir -p .git/hooks
    printf '#!/bin/sh\ngit diff --cached --quiet && exit\nseq 40; echo the cause; exit 1\n' >.git/hooks/pre-commit
    chmod +x .git/hooks/pre-commit
    add_tasks 1
    agent 'touch work'
    night 1 --attempts 1
    has "$output" "refused the commit: the cause"
}

@test "{{subject}} lowers the capitals of any alphabet" {
    person 0 rules --message 'feat: {{subject}}'
    strata add 'Überprüfe die Größe'
    agent 'touch work'
    night 0
    same "$(git log -1 --format=%s)" "feat: überprüfe die Größe"
}

@test "the remedy for a rule that this machine lacks names the missing part" {
    local parts="lacks --setup of"
    person 0 rules --setup true
    rm "$TOP"/.local/state/strata/landing/*/*.setup
    add_tasks 1
    agent true
    night 1 --try
    has "$output" "$parts"
    night 4
    has "$stderr" "$parts"
    hand_in 'touch a' && try 4 land
    has "$stderr" "shows what is missing"
    has "$(strata rules)" "(--setup is not set on this machine)"
}
