#!/usr/bin/env bats
# only_own.bats - only a task's own work is committed, and it survives when the project moves.
# shellcheck disable=SC2016,SC2154

load ../../support/helpers
load ../../support/run
load ../../support/confined

setup() {
    in_landing_repository
    add_tasks 1
}

landed_files_are() { # in any commit after the first
    same "$(git -c log.showRoot=false log --format= --name-only main | sort -u | xargs)" "$*"
}

leave_work() {
    agent 'echo a >committed; git add -A; git commit -qm first; echo b >edited; exit 1'
    night 1 --attempts 1
    TREE=$(echo "$HOME"/.local/state/strata/trees/*/1)
}

finish() {
    try 0 reopen 1
    agent 'touch rest'
    night 0
}

@test "the branch of an earlier workspace is set aside" {
    leave_work
    rm -rf .git/strata
    strata init --new
    person 0 rules --land main --check true
    add_tasks 1
    finish
    has "$stderr" "is now named strata/left-other-1-"
    landed_files_are rest
    try 0 clean
    git cat-file -e "$(git for-each-ref --format='%(refname)' 'refs/heads/strata/left-other-*'):committed"
}

@test "the task's own branch is continued without its worktree" {
    leave_work
    rm -rf "${TREE%/*}"
    finish
    landed_files_are committed rest
}

@test "a popped stash is put back, and reaches no commit on the target" {
    echo private | tee -a file >notes && git stash -qu
    agent 'case $N in
        1) cat >"$TOP/prompt"; touch work; git stash -q; git stash pop -q; exit 1 ;;
        2) rm notes; git add -A; git commit -qm work; $S done $T 2>"$TOP/said" || true ;;
        3) echo start >file ;;
        esac'
    night 0 --retry-in 1ms
    has "$(cat "$TOP/prompt")" 'Do not use `git stash`'
    has "$(cat "$TOP/said")" "file has edits from a stash"
    landed_files_are work
    same "$(git stash list | wc -l) $(git show 'stash^3:notes')" "1 private"
}

@test "an applied stash is refused, a dropped one is named, and the agent's own lands" {
    echo private >>file && git stash -q
    local stash
    stash=$(git rev-parse stash)
    agent '[ "$N" = 2 ] || exec git stash apply -q
        git stash drop -q; echo own >file; git stash -q; git stash apply -q'
    night 0 --retry-in 1ms
    has "$stderr" "git stash store $stash"
    same "$(git show main:file)" own
}

@test "a stash is refused after a conflict in one of its files, or in a renamed file" {
    echo private | tee -a file >notes && git stash -qu
    echo later >>file && git commit -qam later
    agent 'case $N in
        1) git stash pop -q; git checkout -q HEAD file ;;
        2) git stash drop -q; mv notes moved ;;
        3) rm moved; touch work ;;
        esac'
    night 0 --retry-in 1ms
    has_run 3
    landed_files_are file work
}

@test "from a directory that the setup created, only the agent's own files land" {
    person 0 rules --setup 'mkdir -p out migrations && touch out/cache migrations/.stamp migrations/0.sql'
    agent 'cat >"$TOP/prompt"; sleep 0.05; touch out/new.c out/kept migrations/1.sql
        git add out/kept; git commit -qm kept; echo more >out/kept'
    night 0 --attempts 1
    has "$(cat "$TOP/prompt")" "> out/"
    landed_files_are migrations/1.sql out/kept
    same "$(cat out/kept)" more
    has "$(strata report)" "leaves out out/new.c, because the setup created that directory"
    same "$(task_trees)" ""
}

@test "a file that is moved into a directory of the setup lands, also if the agent hands in by itself" {
    person 0 rules --setup 'mkdir -p out'
    agent 'git mv file out; git commit -qm moved; $S done $T'
    night 0 --attempts 1
    same "$(git show main:out/file)" start
}

@test "the edit of a tracked file in an ignored folder is committed, and kept by --fresh" {
    mkdir -p lib/test && echo a >lib/test/tracked && git add lib
    echo test >.gitignore && git add .gitignore && git commit -qm ignore
    agent 'echo "$N" | tee lib/test/ignored >lib/test/tracked; [ "$N" = 2 ]'
    night 1 --attempts 1
    try 0 reopen 1 --fresh
    night 0 --attempts 1
    same "$(git ls-files lib) $(cat lib/test/tracked)" "lib/test/tracked 2"
    same "$(git show "$(git for-each-ref --format='%(refname)' 'refs/heads/strata/left-*'):lib/test/tracked")" 1
}

@test "work that was handed in stays discarded with its worktree and branch" {
    agent 'touch broken'
    night 1 --attempts 1
    git worktree remove --force "$HOME"/.local/state/strata/trees/*/1
    git branch -D strata/task-1
    finish
    landed_files_are rest
}

@test "reopen --fresh starts from nothing, and only once" {
    agent '$S checkpoint $T old-note; touch broken; echo old-answer'
    night 1 --attempts 1
    strata update 1 --attempts 2
    try 0 reopen 1 --fresh
    try 1 diff 1
    agent '[ "$N" = 2 ] || exec touch rest; cat >"$TOP/prompt"; touch new; exit 1'
    night 0 --retry-in 1ms
    has "$stderr" "its earlier work is on the branch strata/left-1-"
    hasnt "$(cat "$TOP/prompt")" old-
    landed_files_are new rest
}

@test "a moved project keeps its worktrees, and a copy does not take them" {
    leave_work
    cp -a . ../copy
    (cd ../copy && strata clean --dry-run)
    test -e "$TREE/edited"

    cd .. && mv work moved && cd moved
    person 0 rules --land main --check true
    has "$(strata diff 1)" edited

    cd .. && mv moved again && cd again
    git worktree repair
    person 0 rules --land main --check true
    finish
    landed_files_are committed edited rest
    same "$(task_trees)" ""
}

@test "a moved project keeps a sandboxed worktree" {
    needs_bubblewrap
    mkdir "$TOP/home"
    HOME=$TOP/home
    person 0 rules --land main --check true --confine --confine-write "$EFFECTS"
    leave_work
    cd .. && mv work moved && cd moved
    person 0 rules --land main --check true --confine --confine-write "$EFFECTS"
    finish
    landed_files_are committed edited rest
}

clone_anew() {
    cd .. && mv work old
    git clone -q --no-local --single-branch old work
    mv old/.git/strata work/.git/
    cd work || return
}

@test "a new clone continues the files of a worktree, and reverts nothing" {
    leave_work
    echo later >file && git commit -qam later
    clone_anew
    finish
    landed_files_are committed edited file rest
    same "$(git show main:file)" later
}

@test "a new clone that lacks the commit of a worktree names its files" {
    leave_work
    git commit -q --amend -m other
    clone_anew
    finish
    has "$stderr" "those files are in $TREE-files-"
    ls "$TREE"-files-*/edited
    landed_files_are rest
}

@test "a worktree without its .git keeps its work" {
    agent 'touch work$N; rm .git; [ "$N" = 2 ]'
    night 1 --attempts 1
    git worktree prune
    try 0 reopen 1
    night 0
    landed_files_are work1 work2
}
