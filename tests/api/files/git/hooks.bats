#!/usr/bin/env bats
# hooks.bats - a replica has Strata's Git hooks, or says that it lacks them.

load ../../../support/beside_git

use_new_git() {
    [ -n "${STRATA_NEW_GIT:-}" ] || skip "set STRATA_NEW_GIT to a directory with a current Git"
    export PATH=$STRATA_NEW_GIT:$PATH
}

need_old_git() {
    if git -c hook.x.event=pre-push -c hook.x.command=: hook list pre-push 2>/dev/null; then
        skip "this Git has hooks in its configuration"
    fi
}

own_hook() { # own_hook FILE: it notes its name in `ran`
    put "$1" '#!/bin/sh -eu' "echo ${1##*/} >>'$TOP/ran'" 'exit 0'
    chmod +x "$1"
}

hook_items() { # hook_items FOLDER
    strata -C "$1" pending --json | jq '[.data.cases[] | select(.subject == "git-hooks")] | length'
}

answer() { # answer FOLDER NAME: of the first item
    local command
    command=$(strata -C "$1" pending --json | jq -er ".data.cases[0].answers[] | select(.name == \"$2\").command")
    (cd "$1" && eval "$command")
}

@test "the user's own hooks keep running beside Strata's, and uninit leaves them as they were" {
    git init -q --template= a
    for hook in post-merge post-checkout post-index-change; do own_hook a/.git/hooks/$hook; done
    cp -r a/.git/hooks before
    share_notes

    errand_is_done_on a b
    same "$(sort -u ran | grep -c 'post-merge\|post-index-change')" 2
    person 0 -C a uninit
    diff -r before a/.git/hooks
    [ ! -e a/.git/strata-hooks ]
}

@test "with core.hooksPath, the hooks go into the configuration, also if it is set later" {
    use_new_git
    git init -q a
    own_hook hooks/post-merge
    cp -r hooks before
    git -C a config core.hooksPath "$TOP/hooks"
    share_notes
    git -C b config core.hooksPath "$TOP/hooks"

    errand_is_done_on a b
    errand_is_done_on b a
    grep -q post-merge ran
    diff -r before hooks
    is_complete a
    person 0 -C b uninit
    hasnt "$(cat b/.git/config)" 'hook "'
    [ ! -e b/.git/hooks/post-merge ]
}

@test "an older Git with core.hooksPath gives one item, and one answer ends it for good" {
    need_old_git
    cp "$GIT_CONFIG_GLOBAL" gitconfig
    export GIT_CONFIG_GLOBAL=$TOP/gitconfig
    git config --global core.hooksPath "$TOP/hooks"
    share_notes
    same "$(hook_items a)" 1
    asks_about a "can be lost"
    asks_about a "2.54 or later"
    [ ! -e hooks ]

    answer a accept
    create
    strata -C a sync --git-records
    exchange
    same "$(hook_items a)" 0
    same "$(hook_items b)" 1

    git config --global --unset core.hooksPath
    syncs b
    nobody_asks
}

@test "an older Git gives that item too if a newer one has put the hooks into the configuration" {
    need_old_git
    [ -n "${STRATA_NEW_GIT:-}" ] || use_new_git # a subshell cannot skip the test
    git init -q a
    git -C a config core.hooksPath "$TOP/hooks"
    (use_new_git && share_notes && syncs a && nobody_asks)
    syncs a
    same "$(hook_items a)" 1
}

@test "a linked directory of hooks is not edited" {
    git init -q --template= a
    own_hook a/hooks/post-merge
    ln -s ../hooks a/.git/hooks
    cp -r a/hooks before
    create
    diff -r before a/hooks
}

@test "a removed hook stays away until the user asks for it, and git restore is no edit meanwhile" {
    share_notes
    echo '- rent' >>a/notes.md
    exchange
    rm a/.git/hooks/post-checkout
    git -C a restore notes.md
    create
    [ ! -e a/.git/hooks/post-checkout ]
    exchange
    grep -q rent b/notes.md
    strata -C a track notes.md

    same "$(hook_items a)" 1
    answer a install
    [ -x a/.git/hooks/post-checkout ]
    nobody_asks
}

@test "the hooks are quiet and fail nothing, offline and without the program" {
    cp "$STRATA" fakes/gone
    STRATA=$TOP/fakes/gone share_notes
    web_appends '- rent'
    git -C a fetch -q
    mv hub away
    run -0 git -C a merge -q --ff-only
    same "$output" ""

    mv away hub
    rm fakes/gone
    put b/new.md '- milk'
    run -0 backup b --rebase
    same "$output" ""

    syncs b
    grep -qF "$STRATA" b/.git/hooks/post-merge
}

@test "Jujutsu can fetch, with and without a service" {
    [ -n "${STRATA_JJ:-}" ] || skip "set STRATA_JJ to the program jj"
    use_new_git
    share_notes
    "$STRATA_JJ" git init --colocate b
    "$STRATA_JJ" -R b git fetch

    run_service_until b grep -q left-to-the-service b/.git/config
    "$STRATA_JJ" -R b git fetch
    is_complete b

    strata -C b sync --no-unit
    has "$(git -C b fetch -v 2>&1)" refs/strata-remote
}

@test "what Jujutsu takes away is held, and what its user removes is removed" {
    [ -n "${STRATA_JJ:-}" ] || skip "set STRATA_JJ to the program jj"
    export JJ_USER=ann JJ_EMAIL=ann@example.invalid
    share_notes
    "$STRATA_JJ" git init --colocate a
    echo '- rent' >>b/notes.md
    put b/new.md '- milk'
    exchange

    "$STRATA_JJ" -R a restore
    "$STRATA_JJ" -R a describe -m notes
    exchange
    grep -q rent b/notes.md
    reads b/new.md '- milk'
    asks_about a notes.md
    asks_about a new.md

    strata -C a track notes.md new.md
    "$STRATA_JJ" -R a status
    sed -i /rent/d a/notes.md
    rm a/new.md
    "$STRATA_JJ" -R a status
    exchange
    notes_have_gained
    [ ! -e b/new.md ]
    nobody_asks

    put a/trip.md '- ferry'
    sed -i /plants/d a/notes.md
    "$STRATA_JJ" -R a commit -m trip
    exchange
    both_read trip.md '- ferry'
    both_read notes.md '- train' '- dentist on Monday'
    nobody_asks
}

hook_starts() { # hook_starts GIT ARGUMENT...: how often the hooks start `strata hook git-fetch`
    : >starts
    git "$@" -q
    grep -c git-fetch starts || true
}

count_hook_starts() {
    put fakes/counting '#!/bin/sh' "echo \"\$*\" >>'$TOP/starts'" "exec '$STRATA' \"\$@\""
    chmod +x fakes/counting
    sed -i "s|^strata=.*|strata='$TOP/fakes/counting'|" a/.git/hooks/reference-transaction
}

@test "a fetch starts Strata once at most, however many branches it brings" {
    share_notes
    count_hook_starts
    seq -f 'create refs/heads/new-%g main' 20 | git -C hub update-ref --stdin
    same "$(hook_starts -C a fetch)" 0

    web_appends '- rent'
    seq -f 'update refs/heads/new-%g main' 20 | git -C hub update-ref --stdin
    same "$(hook_starts -C a fetch)" 1

    seq -f 'create refs/heads/more-%g main' 20 | git -C hub update-ref --stdin
    same "$(hook_starts -C a pull)" 1
}

@test "a push does not start Strata again for the remote branch that it moves" {
    share_notes
    count_hook_starts
    echo '- rent' >>a/notes.md
    commit a
    same "$(hook_starts -C a push)" 0
}

@test "a fetch records the edits also if an earlier Git has had its process id" {
    [ -d /proc/self ] || skip "needs /proc"
    share_notes
    count_hook_starts
    web_appends '- rent'
    # shellcheck disable=SC2016
    sh -c 'echo $$ >"$0"; touch -d "1 minute ago" "$0"; exec git -C a fetch -q' a/.git/strata-hooks-served
    same "$(cat starts)" "hook git-fetch"
}

@test "any command replaces the hooks of another release" {
    share_notes
    cp a/.git/hooks/reference-transaction current
    sed -i /served/d a/.git/hooks/reference-transaction
    rm a/.git/strata-hooks-scripts
    strata -C a status
    diff -u current a/.git/hooks/reference-transaction
}
