#!/usr/bin/env bats
# dependencies.bats - a tree has the code of the tasks that its own has waited for, also if a conflict was open in it.
# shellcheck disable=SC2016,SC2154

load ../../support/helpers
load ../../support/run

setup() {
    in_landing_repository
    add_tasks 2
    strata update 2 --state held
}

teardown() {
    end_night
}

# Task 1 commits a line that conflicts with main. Its second attempt meets the conflict, and waits for task 2.
# The third one notes what it finds.
waits_in_conflict() { # waits_in_conflict SECOND_ATTEMPT
    agent 'if [ "$T" = 2 ]; then touch feature; exit; fi
        case $N in
        1)  echo mine >file; git commit -qam mine
            echo theirs >"$TOP/work/file"
            exit 1 ;;
        2)  '"$1"'
            "$S" dep add 1 2; "$S" update 2 --state open ;;
        *)  cat >"$TOP/brief"; ls >"$TOP/found"; cp file "$TOP/file"
            rm -f unfinished; echo both >file ;;
        esac'
    run "$STRATA" run --limit 1 -- "$TOP/agent"
    git commit -qam theirs

    night 0
    same "$(paste -sd, "$EFFECTS")" 1,1,2,1
    grep -qx feature "$TOP/found"
    same "$(git show main:file)" both
}

left_branch() {
    git branch --list --format='%(refname:short)' 'strata/left-1-*'
}

@test "a merge that nobody has touched begins again with the newer code" {
    waits_in_conflict true
    has "$(cat "$TOP/file")" '<<<<<<< '
    has "$(cat "$TOP/brief")" 'Resolve the conflicts in these files'
    same "$(left_branch)" ''
}

@test "what was written during the merge is on a branch that is named, and new files stay" {
    waits_in_conflict 'echo half >>file; touch draft'
    has "$(git show "$(left_branch):file")" half
    has "$(cat "$TOP/brief")" "on the branch $(left_branch)"
    has "$(strata show 1)" "$(left_branch)"
    git cat-file -e main:draft
}

@test "a merge that is decided is committed, and not aborted" {
    waits_in_conflict 'echo decided >file'
    same "$(cat "$TOP/file")" decided
    same "$(left_branch)" ''
}

@test "a merge whose commit a hook refuses makes way too" {
    printf '#!/bin/sh\ntest ! -e unfinished\n' >.git/hooks/pre-commit
    chmod +x .git/hooks/pre-commit
    waits_in_conflict 'echo decided >file; touch unfinished'
    same "$(git show "$(left_branch):file")" decided
}

@test "the conflict of a stash makes way too" {
    waits_in_conflict 'git merge --abort; echo stashed >file; git stash -q
            echo other >file; git commit -qam other; git stash apply'
    has "$(git show "$(left_branch):file")" stashed
}

@test "a merge that brings the needed code stays as the agent has left it, also if Git is slow" {
    mkdir "$TOP/slow"
    printf '#!/bin/sh\ncase $* in *--is-ancestor*) sleep 0.3 ;; esac\nexec %q "$@"\n' "$(command -v git)" >"$TOP/slow/git"
    chmod +x "$TOP/slow/git"
    PATH=$TOP/slow:$PATH
    strata update 2 --state open
    agent 'if [ "$T" = 2 ]; then echo theirs >file; exit; fi
        case $N in
        1)  echo mine >file; "$S" dep add 1 2 ;;
        2)  echo half >>file; exit 1 ;;
        *)  cat >"$TOP/brief"; cp file "$TOP/file"; echo both >file ;;
        esac'
    night 0
    same "$(paste -sd, "$EFFECTS")" 1,2,1,1
    has "$(cat "$TOP/file")" half
    same "$(grep -c 'may lack' "$TOP/brief")" 0
}
