#!/usr/bin/env bats
# clean.bats - `strata clean` and `strata land` remove what tasks no longer need.
# shellcheck disable=SC2016,SC2154

load ../../support/helpers
load ../../support/run
load run_terminal

setup() {
    in_landing_repository
}

pin_counts_are() { # pin_counts_are HERE REMOTE
    same "$(git for-each-ref refs/strata-landing | wc -l) $(git ls-remote origin 'refs/strata-landing/*' | wc -l)" "$*"
}

@test "clean removes what ended tasks have left, here and on the remote, and a run names it in one line" {
    git clone -q --bare . "$TOP/hub"
    git remote add origin "$TOP/hub"
    git fetch -q origin
    person 0 rules --land origin/main
    add_tasks 4
    agent 'echo $T >work$T
        case $T in
        1) git add -A; git commit -qm one; $S done $T; touch more ;;
        2 | 3) touch broken ;;
        4) $S release $T --ask why ;;
        esac'
    night 1 --attempts 1
    strata cancel 2
    git branch strata/left-2-abc strata/task-2
    night 1
    same "$(grep -c 'work \?tree' <<<"$stderr")" 1
    has "$stderr" "4 worktrees of earlier runs"

    try 0 clean --dry-run
    has "$output" "worktree of task 2"
    STRATA_AGENT=ann try 4 clean
    same "$(task_trees)" 1,2,3,4
    pin_counts_are 2 2

    git -C "$HOME"/.local/state/strata/trees/*/2 switch -q --detach
    git switch -q strata/task-2
    answering y 6 clean
    has "$output" "is checked out in"
    git switch -q main

    answering y 0 clean
    same "$(task_trees)" 3,4
    pin_counts_are 1 1

    mv "$TOP/hub" "$TOP/away"
    try 6 clean --failed
    mv "$TOP/away" "$TOP/hub"
    try 0 clean --failed
    pin_counts_are 0 0
    same "$(git branch --format='%(refname:short)' | xargs)" "main strata/task-4"

    git reflog expire --expire=now --all && git gc -q --prune=now
    has "$(strata diff 1)" work1
    try 0 audit --landing
    person 0 undo 1 --drop --land
    same "$(git ls-tree origin/main work1)" ""
}

@test "clean keeps work that has not landed, until a person agrees" {
    echo vendor/ >>.git/info/exclude
    add_tasks 5
    agent 'case $T in
        1) touch draft ;;
        2) git commit -q --allow-empty -m Draft ;;
        3) git init -q nested; touch nested/draft ;;
        4) git init -q vendor/lib; git -C vendor/lib -c user.name=a -c user.email=a@a commit -q --allow-empty -m Draft ;;
        esac
        exit 1'
    for task in 1 2 3 4 5; do
        night 1 --attempts 1 --task $task
    done
    for task in 1 2 3 4 5; do strata cancel $task; done
    git branch strata/left-2-abc strata/task-2
    # A commit that is older than a task cannot be its work, so the landed one must be new.
    git commit -q --allow-empty -m Landed
    git branch strata/left-5-abc main

    try 0 clean --failed
    has "$output" "Kept, with work that has not landed"
    answering n 0 clean
    same "$(task_trees)" 1,2,3,4
    same "$(git branch --list --format='%(refname:short)' 'strata/left-*')" strata/left-2-abc

    answering y 0 clean
    same "$(task_trees)$(git branch --list 'strata/*')" ""
}

@test "land removes the worktree and the branch of what it has landed" {
    add_tasks 1
    agent 'touch work'
    try 0 work --trees --brief --limit 1 -- "$TOP/agent"
    try 0 land
    same "$(task_trees)$(git branch --list 'strata/*')" ""
}
