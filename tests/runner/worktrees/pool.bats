#!/usr/bin/env bats
# pool.bats - the rule --reuse-trees, and removing worktrees beside the scheduler.
# shellcheck disable=SC2016,SC2154

load ../../support/helpers
load ../../support/run
load ../../support/confined

setup() {
    in_landing_repository
    export HOME=$TOP/home SETUPS=$TOP/setups
    mkdir "$HOME"
    printf '%s\n' deps cache .env >.gitignore
    echo 1 >needs
    git add -A && git commit -qm needs
    touch "$SETUPS"
    person 0 rules --land main --check 'cmp needs deps/version' --reuse-trees --setup-when needs --attempts 1 \
        --setup "$INSTALL"
}

teardown() {
    end_night
}

INSTALL='basename "$PWD" | sed "s/^main.*/check/" >>"$SETUPS"; mkdir -p deps; cp needs deps/version'

task() { # task SCRIPT [STATUS]: a run of one new task, which fails if a command of the script does
    add_tasks 1
    agent "set -ex; $1; echo >made-\$T"
    night "${2:-0}"
}

setups_are() {
    same "$(grep -v ^target- "$SETUPS" | paste -sd' ')" "$1" # without the fresh check
}

idle_are() {
    same "$(find "$HOME" -path '*/idle/*' -prune -exec basename {} \; | sort | paste -sd' ')" "$1"
}

sandboxed() {
    needs_bubblewrap
    person 0 rules --confine --confine-write "$EFFECTS" --confine-write "$SETUPS"
}

wrap_git() { # wrap_git PATTERN SCRIPT: runs the script before such a call
    mkdir -p "$TOP/bin"
    printf '#!/bin/sh\ncase "$PWD $*" in %s) %s ;; esac\nexec %s "$@"\n' "$1" "$2" "$(command -v git)" >"$TOP/bin/git"
    chmod +x "$TOP/bin/git"
}

stays_warm() {
    person 0 rules --check 'cmp needs deps/version && test ! -e cache'
    agent :
    night 0 --try
    task 'mkdir cache; { pwd -P; stat -c %z file; } >cache/seen'
    task '{ pwd -P; stat -c %z file; } | cmp - cache/seen; test -e made-1; test -z "$(git reflog | grep commit)"'
    setups_are "check pool-1"
    same "$(task_trees)" ""
}

@test "the path, caches and unchanged files survive between runs; checks use the worktree of --try" {
    stays_warm
}

@test "the same in the sandbox, whose files never reach an agent outside it" {
    sandboxed
    stays_warm
    person 0 rules --no-confine
    task 'test ! -e cache'
}

@test "the setup runs again if its inputs have changed, or its output is gone" {
    task 'echo 2 >needs'
    task 'cmp needs deps/version; rm -r deps'
    task 'cmp needs deps/version'
    setups_are "check pool-1 check pool-1 pool-1"
}

@test "no unignored file, skipped file or withdrawn include passes to the next task" {
    person 0 rules --setup "$INSTALL; echo line >>generated"
    echo .env | tee .env >.worktreeinclude
    task 'touch .DS_Store cache; git update-index --skip-worktree file; rm file'
    task 'test -e cache -a -e file -a -e .env -a ! -e .DS_Store; test "$(cat generated)" = line'
    rm .worktreeinclude
    task 'test ! -e .env'
    same "$(git ls-files generated)" ""
}

@test "a task that stops ignoring a folder commits its own files there, but not the former task's" {
    task 'mkdir cache; touch cache/old'
    task 'test -e cache/old; echo deps >.gitignore; touch cache/new'
    same "$(git ls-files cache deps)" cache/new
    has "$(strata report)" "leaves out cache/old, which an earlier task left"
}

@test "nothing is committed from a folder of the setup, also if its ignored part has survived" {
    person 0 rules --setup "$INSTALL; mkdir -p build/cache; touch build/cache/object"
    task :
    task 'touch build/program'
    same "$(git ls-files build)" ""
    setups_are "check pool-1"
}

@test "unfinished work in a reused worktree follows a moved project" {
    task :
    task 'test -e draft || { touch draft; exit 1; }' 1
    mv "$TOP/work" "$TOP/moved" && cd "$TOP/moved"
    person 0 rules --land main --check true --setup "$INSTALL" --setup-when needs --reuse-trees
    person 0 reopen 2
    night 0
    test -e draft
}

@test "clean removes the check worktree and the pool from before a move, but not in a copy" {
    for after_move in list repair; do
        task :
        cp -a . "../copy-$after_move"
        (cd "../copy-$after_move" && person 0 clean)
        mv "$PWD" "$TOP/$after_move" && cd "$TOP/$after_move"
        git worktree $after_move
        has "$(strata clean --dry-run)" /strata-landing/main-
        idle_are pool-1

        person 0 clean
        idle_are ""
        same "$(find "$HOME" -name needs)" ""
        hasnt "$(git worktree list)" strata-landing
        person 0 rules --land main --check true --setup "$INSTALL" --setup-when needs --reuse-trees
    done
}

@test "an outdated tracked file does not pass for the next task's edit" {
    mkdir cache
    echo old >cache/notes.md
    strata track cache/notes.md
    task '$S status; grep old cache/notes.md'
    echo new >cache/notes.md
    task 'grep -x new cache/notes.md; $S status; test "$(cat cache/notes.md)" = new'
    setups_are "check pool-1"
}

@test "submodules stay checked out, without the former task's files" {
    git init -q ../library
    git -C ../library commit -q --allow-empty -m start
    git -c protocol.file.allow=always submodule -q add "$TOP/library"
    git commit -qm library
    person 0 rules --setup "$INSTALL; git -c protocol.file.allow=always submodule update --init"
    task 'touch cache library/stray.o'
    task 'test -e cache -a -e library/.git -a ! -e library/stray.o'
    task 'sleep 0.05; touch library/new.c' 1
}

@test "only a landed worktree is reused, and uninit --clean keeps unlanded work" {
    task 'touch cache draft; exit 1' 1
    task 'test ! -e cache' 1
    states_are failed,done
    idle_are pool-2
    person 0 uninit --clean
    idle_are ""
    test -e "$HOME"/.local/state/strata/trees/*/1/draft
}

@test "a setup that fails only in a used worktree costs no attempt" {
    person 0 rules --setup "test ! -e deps || exit; $INSTALL" --setup-when 0
    task :
    task :
    [[ $output$stderr != *fail* ]]
}

@test "after a deleted file, a check loses what checks have built, but keeps the setup" {
    person 0 rules --check 'if [ -e file ]; then mkdir -p deps/built; cp file deps/built; else test ! -e deps/built; fi'
    task 'rm file'
    setups_are "check pool-1"
}

@test "but not a setup whose files a check has changed" {
    person 0 rules --check 'if [ -e file ]; then sleep 0.05; cat file >>deps/version; else ! grep start deps/version; fi'
    task 'rm file'
    setups_are "check pool-1 check"
    [[ $(strata output 1) != *again* ]]
}

@test "the pool is bounded, and goes with its rule" {
    task :
    local idle=("$HOME"/.local/state/strata/trees/*/idle)
    mkdir "${idle[0]}"/pool-{2..9}
    touch -d yesterday "${idle[0]}/pool-9"
    task :
    idle_are "$(echo pool-{1..8})"
    person 0 rules --no-reuse-trees
    idle_are ""
}

@test "kill -9 while a worktree is packed or unpacked loses only its caches" {
    task :
    for call in '*/pool-*clean\ -ffd' '*/pool-*ls-files*--ignored*'; do
        wrap_git "$call" 'rm "$0"; kill -9 $PPID; exit 1'
        person 0 rules --attempts 2
        PATH=$TOP/bin:$PATH task 'cmp needs deps/version'
        test ! -e "$TOP/bin/git"
    done

    wrap_git '*-d\ refs/heads/strata/task-4' 'rm "$0"; kill -9 $PPID; exit 1'
    PATH=$TOP/bin:$PATH task : || same "$status" 137
    task 'test -e made-4'
    same "$(task_trees)" ""
    person 0 uninit --clean
    test ! -e "$HOME/.local/state/strata/trees"
}

@test "two runs never share a worktree" {
    add_tasks 6
    agent 'mkdir cache && echo >made-$T && sleep 0.1 && rmdir cache'
    start_night --jobs 2
    strata run --jobs 2 -- "$TOP/agent"
    night_ends_with 0
    same "$(git log -6 --format= --name-only | sort | paste -sd' ')" "$(echo made-{1..6})"
}

# Task 2 ends only once the removal has begun, and that goes on only once task 3 has started.
@test "removing a worktree does not block scheduling" {
    person 0 rules --no-reuse-trees
    strata add one && strata add two --after 1 && strata add three --after 2
    export AWAIT='until [ -e "$TOP/$0" ]; do sleep 0.05; done'
    wrap_git '*-d\ refs/heads/strata/task-1' 'touch "$TOP/removing"; timeout 60 sh -c "$AWAIT" began-3 || touch "$TOP/stood"'
    agent 'touch "$TOP/began-$T" made-$T; [ $T != 2 ] || timeout 60 sh -c "$AWAIT" removing'
    PATH=$TOP/bin:$PATH night 0 --jobs 2
    test ! -e "$TOP/stood"
    same "$(task_trees)" ""
}

# The trial makes 4 of these calls, the worktree 3, the commit 2, the hand-in 2, the merge queue 4, and the release 2. The fresh check is apart.
@test "a warm run of one task scans a worktree at most 19 times" {
    task :
    local scans='*\ checkout\ * | *\ clean\ * | *\ status\ *-- | *--others* | *\ commit\ * | *\ cherry-pick\ * | *read-tree*-u*'
    wrap_git "$scans | *\ reset\ * | *\ rebase\ *" 'case $PWD in */target-*) ;; *) printf "%s\n" "$*" >>"$TOP/scans" ;; esac'
    PATH=$TOP/bin:$PATH task :
    cat "$TOP/scans"
    (($(wc -l <"$TOP/scans") <= 19))
    same "$(grep -c ' rebase ' "$TOP/scans")" 0
}

@test "no FIFO or empty directory passes on, and only the setup's own directory repeats the setup" {
    task 'mkdir empty'
    task 'test ! -e empty; mkdir src; touch src/code; mkfifo pipe src/pipe'
    setups_are "check pool-1"
    task 'test ! -e pipe -a ! -e src/pipe'

    person 0 rules --setup "$INSTALL; mkdir -p out/empty; touch out/cache"
    task :
    task 'test -d out/empty'
}
