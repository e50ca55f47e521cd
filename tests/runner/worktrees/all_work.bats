#!/usr/bin/env bats
# all_work.bats - all of an agent's work lands or is kept, and nothing else counts as work.
# shellcheck disable=SC2016,SC2154

load ../../support/helpers
load ../../support/run

setup() {
    in_landing_repository
    add_tasks 1
}

commit_all() {
    git add -A && git commit -qm more
}

# The setup clones a repository that this one ignores.
with_child() {
    git clone -q . ../api
    echo api/ >.gitignore && commit_all
    person 0 rules --setup 'rm -rf api && git clone -q "$TOP/api" api'
}

@test "work in an ignored repository keeps its task open, however it is submitted" {
    with_child
    add_tasks 3
    agent 'touch work$T; sleep 0.05; cd api; case $T in
        1) touch login.c; git add .; git commit -qm login ;;
        2) mkdir __pycache__; touch __pycache__/a main.o login.c; git add login.c; git commit -qm login
           git push -q origin HEAD:login; git clone -q --depth 1 "file://$TOP/api" node_modules/pad ;;
        3) echo more >>file; cd ..; rm work$T; $S done $T --no-code ;;
        4) touch login.c; cd ..; git add .; git commit -qm work; $S done $T ;;
        esac; true'
    night 1 --attempts 1
    states_are failed,done,failed,failed
    same "$(task_trees)" 1,3,4
    has "$(fields reason)" "api is a submodule or nested repository, and has commits that its remote lacks"
}

@test "neither a retry nor --fresh loses a commit in a nested repository" {
    with_child
    agent 'touch work; sleep 0.05; [ "$N" != 1 ] || { cd api; touch login.c; git add .; git commit -qm login; }'
    night 1 --attempts 1
    echo later >file && commit_all
    try 0 reopen 1
    night 1 --attempts 1
    try 0 reopen 1 --fresh
    night 1 --attempts 1
    ls "$HOME"/.local/state/strata/trees/*/1/api/login.c
}

@test "a new file in a submodule is not dropped, even if that is not checked out" {
    git config --global protocol.file.allow always
    git clone -q . ../library
    git submodule -q add ../library lib && commit_all
    add_tasks 1
    agent 'sleep 0.05; [ "$T" = 1 ] || git submodule -q update --init; touch work$T lib/new.c'
    night 1 --attempts 1
    same "$(task_trees)" 1,2
}

@test "the agent and the report are told of an ignored source file, but not of build output" {
    mkdir src && touch src/cart.ts
    printf '%s\n' lib/ dist/ node_modules/ '*.log' >.gitignore && commit_all
    add_tasks 2
    agent 'cat >"$TOP/prompt$T"; mkdir -p lib dist node_modules; touch work$T lib/cart.js dist/a.js node_modules/b.js c.log
        [ "$T" = 1 ] || touch lib/price$T.js
        [ "$T$N" != 32 ] || git add -f lib/price3.js'
    night 0 --retry-in 1ms
    has_run 5
    has "$(cat "$TOP/prompt2")" "> lib/price2.js"
    same "$(strata report | grep -o 'leaves out.*')" "leaves out lib/price2.js, which Git ignores"
    same "$(git ls-files lib)" lib/price3.js
}

@test "line endings that only Git has changed are no work" {
    printf 'one\r\ntwo\r\n' | tee build.bat >mode.bat
    printf 'one\r\ntwo\n' >mixed.bat
    commit_all
    echo '*.bat text eol=crlf' >.gitattributes
    git add .gitattributes && git commit -qm attributes
    add_tasks 2
    agent 'touch *.bat; case $T in 2) touch work ;; 3) chmod +x mode.bat ;; esac'
    git switch -qf --detach
    night 1 --attempts 1 --jobs 3
    states_are failed,done,done
    same "$(git diff --name-only HEAD main | xargs)" "mode.bat work"
}

@test "a file that only leaves Git stays in the user's checkout" {
    echo old | tee kept edited forced newly >gone
    printf '%s\n' kept forced >.gitignore
    git add -f kept forced && commit_all
    echo mine >edited
    agent 'git rm -q --cached kept edited; git rm -q forced newly gone; printf "%s\n" edited newly >>.gitignore'
    night 0 --attempts 1
    same "$(git ls-files kept edited forced newly gone)$(git status --porcelain)" ""
    same "$(cat kept edited newly | xargs)" "old mine old"
    [ ! -e forced ]
    [ ! -e gone ]
}
