#!/usr/bin/env bats
# members.bats - what an agent and a check see of several repositories, and what happens to the agent's work there.
# shellcheck disable=SC2016,SC2154

load ../../support/helpers
load ../../support/run
load ../../support/confined
load ../../support/several
load ../scheduler/run_terminal

setup() {
    in_folder_of_repositories
}

has_real_git() { # has_real_git [OPTION OF THE RULE...]
    git -C api tag -am Release v3.1
    echo '*.tmp' >>api/.git/info/exclude
    printf '#!/bin/sh\ngit diff --cached --name-only >>hooked; git add hooked\n' >api/.git/hooks/pre-commit
    chmod +x api/.git/hooks/pre-commit
    land_in_both --check 'git -C api describe | grep ^v3.1' "$@"
    add_tasks 1
    strata add -q "task 2" --after 1
    run_with_script 'cd api
        if [ $STRATA_TASK = 1 ]; then git log --format=%s >log; echo x >junk.tmp; exit; fi
        echo 2 >two; git add two; git commit -qm Draft; git commit -q --amend -m "Own words"; "$STRATA" done 2'
    same "$(subjects api), $(subjects lib)" "Own words|task 1|Begin, Begin"
    same "$(cd api && echo *)" "hooked log needs two"
    same "$(cat api/log)" Begin
    grep -qx log api/hooked
}

run_with_script() {
    try 0 run -- sh -c "$1"
}

@test "each repository has its history, tags, ignore rules and hooks, and takes commits and done" {
    has_real_git
}

@test "so it has in the sandbox" {
    needs_bubblewrap
    has_real_git --confine --confine-env STRATA
}

@test "the worktree has the folder's files, but no credentials and no other repository" {
    git init -q diary
    echo private >diary/today
    echo 'check: ; true' >Makefile
    echo 'TOKEN=1' >.env
    echo .env >api/.worktreeinclude
    echo .env >api/.gitignore
    commit_in api Ignore
    echo 'PORT=1' >api/.env
    land_in_both --check 'make check && test -e api/.env'
    add_tasks 1
    agent 'ls -A >$TOP/seen; echo new >lib/new'
    night 0
    same "$(xargs <"$TOP/seen")" ".git Makefile api lib"
}

@test "a parent repository gives its files, but not its ignore rules" {
    git init -q -b main
    printf 'lib/\napi/\n*.png\n' >.gitignore
    echo 'check: ; touch out.png' >Makefile
    commit_in . Begin
    land_in_both --check 'make check'
    add_tasks 1
    agent 'make check; echo picture >api/logo.png'
    night 0
    git -C api cat-file -e master:logo.png
    same "$(subjects .)" Begin
}

@test "a change outside the repositories keeps the task from being done" {
    land_in_both
    add_tasks 1
    agent 'echo more >api/more; echo notes >NOTES.md'
    night 1
    has "$(strata show 1)" "NOTES.md is in none of the task's repositories"
    same "$(subjects api)" Begin
    [ -e "$(kept_worktree 1)/NOTES.md" ]
}

uses_git_at_the_top() {
    add_tasks 1
    agent 'echo good >lib/more; git -C lib add more; git -C lib commit -qm good; echo more >api/more
        for words in "add -A" "commit -am all" "restore ." "stash -u"; do
            git $words 2>&1 | grep -q "run Git inside them" || exit 1
        done'
    night 0 --attempts 1
    same "$(subjects lib), $(subjects api)" "good|Begin, task 1|Begin"
}

@test "Git at the top changes nothing, and says where to run it" {
    land_in_both
    uses_git_at_the_top
}

@test "Git at the top changes nothing in the sandbox" {
    needs_bubblewrap
    land_in_both --confine --confine-write "$EFFECTS"
    uses_git_at_the_top
}

# The user changes lib/side and deletes lib/gone during the first attempt, which changes both.
has_conflicts() { # has_conflicts SECOND_ATTEMPT
    echo 1 | tee lib/side >lib/gone
    commit_in lib More
    land_in_both
    add_tasks 1
    agent 'cd lib; if [ $N = 1 ]; then
            echo task | tee side gone >../api/new
            cd $TOP/shop/lib; echo user >side; rm gone; git commit -qam User
        else '"$1"'; fi'
}

@test "a conflict is resolved with Git inside its repository" {
    has_conflicts 'git checkout --ours side; git add side gone'
    night 0 --attempts 2
    same "$(cat lib/side lib/gone api/new | xargs)" "task task task"
}

@test "conflict markers do not land after a commit in the other repository" {
    has_conflicts 'git add gone; git -C ../api add new; git -C ../api commit -qm new; $STRATA done $T || true'
    night 1 --attempts 2
    has "$(strata show 1)" "lib/side still has conflict markers"
}

@test "the check sees a tag that is newer than its worktree" {
    land_in_both --check 'git -C lib tag'
    agent 'echo $T >lib/work'
    add_tasks 1
    night 0
    git -C lib tag v2
    strata add second
    strata run -- "$TOP/agent" </dev/null
    has "$(strata output 2)" v2
}

@test "a stash, a side branch or a detached commit keeps the worktree" {
    land_in_both
    add_tasks 4
    agent 'cd api; echo idea >idea-$T
        case $T in
        1) git stash -qu ;;
        2) git switch -qc side; git add -A; git commit -qm side; git switch -q - ;;
        3) git switch -qd; git add -A; git commit -qm detached; git switch -q - ;;
        esac
        echo work >work-$T'
    night 0
    for task in 1 2 3; do
        [ -d "$(kept_worktree $task)" ]
    done
    [ ! -e "$(kept_worktree 4)" ]
}

@test "a tag that the agent has made in a repository is named" {
    land_in_both
    add_tasks 1
    agent 'echo new >lib/new; git -C lib tag v2'
    night 0
    has "$(strata show 1)" "has made the tag v2"
}

@test "an old commit that is checked out undoes nothing, and the next attempt is told" {
    echo fix >api/fix
    commit_in api Fix
    land_in_both
    add_tasks 1
    agent 'cd api; if [ $N = 1 ]; then git checkout -q HEAD~; echo work >work; else cat >$TOP/prompt; git checkout -q -; fi'
    night 0 --retry-in 1s
    has "$(cat "$TOP/prompt")" "HEAD of api lacks"
    same "$(cd api && echo *)" "fix needs work"
}

@test "--try commits in each repository, and clean removes a given-up worktree" {
    printf '#!/bin/sh\nexit 1\n' >api/.git/hooks/commit-msg
    chmod +x api/.git/hooks/commit-msg
    land_in_both
    try 1 run --try -- true
    has "$output" "in api, a commit with the message"

    rm api/.git/hooks/commit-msg
    try 0 run --try -- true
    add_tasks 1
    agent 'echo 2 >lib/version'
    night 1
    has "$(strata diff 1)" "+++ b/lib/version"
    strata cancel 1
    try 0 clean
    [ -e "$(kept_worktree 1)" ]
    answering y 0 clean
    [ ! -e "$(kept_worktree 1)" ]
}
