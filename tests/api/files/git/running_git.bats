#!/usr/bin/env bats
# running_git.bats - Strata writes and stages nothing while the user's Git works, and tells its writes from the user's.

load ../../../support/beside_git

# The commit stays in its editor until end_commit.
begin_commit() {
    echo '- tent' >>a/notes.md
    git -C a add -A
    GIT_EDITOR="touch '$PWD/editing'; until [ -e '$PWD/done' ]; do sleep 0.05; done; echo work >" \
        timeout 120 git -C a commit -q 3>&- &
    committer=$!
    eventually test -e editing
}

end_commit() {
    touch "done"
    wait "$committer"
}

@test "what arrives during a commit is written after it, and the sync says why" {
    put a/old.md '- old'
    put a/trip.md '- ferry'
    share_notes
    begin_commit
    echo '- rent' >>b/trip.md
    put b/new.md '- milk'
    rm b/old.md
    syncs b

    try 0 -C a sync
    has "$stderr" '`git commit` is running here'
    git -C a diff --exit-code
    [ ! -e a/new.md ]
    end_commit
    exchange
    diff -r -x '.*' a b
    both_read trip.md '- ferry' '- rent'
    nobody_asks
}

@test "a save during a commit is shared at once, and staged after it" {
    put a/old.md '- old'
    share_notes
    begin_commit
    put a/new.md '- milk'
    rm a/old.md
    syncs a b
    reads b/new.md '- milk'
    [ ! -e b/old.md ]
    same "$(git -C a diff --cached --name-only)" notes.md

    end_commit
    syncs a
    same "$(git -C a status --short)" $'A  new.md\nD  old.md'
}

@test "a lock waits for a commit only if its file has yet to be written" {
    put a/number.txt 100
    share_notes
    begin_commit
    strata -C b lock number.txt -- sh -c "echo 101 >'$PWD/b/number.txt'"
    try 0 -C a lock other -- true

    strata -C a lock number.txt -- cat "$PWD/a/number.txt" >seen 3>&- &
    local holder=$!
    eventually compgen -G 'a/.git/strata/views/refused/*'
    end_commit
    wait "$holder"
    reads seen 101
}

take_number() { # take_number FOLDER
    strata -C "$1" lock number.txt -- sh -c "cd '$PWD/$1'"' && echo $(($(cat number.txt) + 1)) >next && mv next number.txt'
}

# HEAD of a has the number 100, and a commit to rebase.
share_number() {
    put a/number.txt 100
    share_notes
    echo '- tent' >>a/notes.md
    commit a
    exchange
}

stop_in_rebase() {
    GIT_SEQUENCE_EDITOR='sed -i s/^pick/edit/' git -C a rebase -q -i --autostash HEAD~
}

@test "a lock is refused while an autostash has set its file back" {
    share_number
    take_number b
    exchange
    stop_in_rebase
    reads a/number.txt 100
    try 116 -C a lock number.txt -- true

    git -C a rebase --continue
    take_number a
    reads a/number.txt 102
}

@test "a number that is taken during a stopped rebase outlives the abort" {
    share_number
    stop_in_rebase
    take_number a
    git -C a rebase --abort
    take_number b
    reads b/number.txt 102
}

@test "the service writes an edit soon after the Git command has ended" {
    put a/trip.md '- ferry'
    share_notes
    begin_commit
    echo '- rent' >>b/trip.md
    syncs b
    timeout 60 "$STRATA" -C a sync --watch auto >said 2>&1 3>&- &
    local service=$!
    eventually grep -q 'is running here' said
    sleep 5 # the service is idle then, and its next round is far away
    end_commit
    eventually grep -q rent a/trip.md
    kill $service
}

@test "a Git command in another folder, or one that only reads, stops nothing" {
    share_notes
    mkfifo requests
    git -C a cat-file --batch <>requests 3>&- &
    local reader=$!
    git -C web apply <>requests 3>&- &
    local other=$!
    echo '- rent' >>b/notes.md
    exchange
    kill "$reader" "$other"
    notes_have_gained '- rent'
}

@test "a hook of the user can run Strata, which does not wait for its own Git" {
    share_notes
    echo '- rent' >>b/notes.md
    syncs b
    GIT_EDITOR="'$STRATA' sync; echo work >" git -C a commit -q --allow-empty
    notes_have_gained '- rent'
}

@test "an arriving line does not fail the tool pre-commit" {
    command -v pre-commit >/dev/null || skip "install pre-commit"
    put a/trip.md '- ferry'
    share_notes
    put a/.pre-commit-config.yaml 'repos:' '- repo: local' '  hooks:' \
        "  - {id: slow, name: slow, language: system, entry: sh -c 'touch ../checking; until test -e ../done; do sleep 0.05; done'}"
    commit a
    (cd a && pre-commit install)
    echo '- rent' >>b/notes.md
    syncs b

    echo '- tent' >>a/trip.md
    timeout 120 git -C a commit -qam trip 3>&- &
    committer=$!
    eventually test -e checking
    syncs a
    end_commit
    exchange
    notes_have_gained '- rent'
}

@test "a pull that begins while many files are written gets through" {
    local number sync
    for number in $(seq 300); do
        put "a/many/$number.md" "- note $number"
    done
    share_notes
    sed -i '$a - more' b/many/*.md
    syncs b
    echo '- tent' >>a/notes.md
    commit a

    strata -C a sync 3>&- &
    sync=$!
    until grep -qr more a/many || ! kill -0 "$sync" 2>/dev/null; do :; done
    git -C a pull -q --rebase || true
    wait "$sync"
    backup a --rebase
    exchange
    diff -r a/many b/many
    nobody_asks
}

@test "a deletion before a plain reset stays a deletion" {
    put a/outbox/README.md 'Mails that wait.'
    share_notes
    put a/outbox/1.txt 'Dear customer'
    publish a
    exchange

    rm b/outbox/1.txt
    sleep 0.05 # a file's time has steps of some milliseconds
    git -C b reset -q
    backup b
    exchange
    [ ! -e a/outbox/1.txt ]
    [ ! -e b/outbox/1.txt ]
    nobody_asks
}

@test "a stash that is popped again changes nothing" {
    share_notes
    echo '- rent' >>a/notes.md
    commit a
    exchange

    sed -i /rent/d a/notes.md
    git -C a stash -q
    git -C a stash pop -q
    exchange
    notes_have_gained
    nobody_asks
}

@test "an edit that is stashed before Strata looks, and popped after it, is no conflict" {
    put a/next.txt 0
    share_notes
    put a/next.txt 2
    exchange

    number=3
    for hooks in .git/hooks /dev/null; do
        put a/next.txt $number
        git -C a -c core.hooksPath=$hooks stash -q
        strata -C a status
        git -C a -c core.hooksPath=$hooks stash pop -q
        exchange
        both_read next.txt $((number++))
        nobody_asks
    done
}

@test "a rename that is stashed and popped does not bring the old name back" {
    share_notes
    echo '- rent' >>a/notes.md
    exchange
    git -C a mv notes.md list.md
    git -C a stash -q
    strata -C a status
    git -C a stash pop -q
    exchange
    [ ! -e b/notes.md ]
    grep -q rent b/list.md
    nobody_asks
}

@test "a popped stash does not bring back a file that another machine has deleted" {
    share_notes
    put a/new.md '- milk'
    exchange
    git -C a stash -q
    rm b/new.md
    syncs b a

    git -C a stash pop -q
    exchange
    [ ! -e b/new.md ]
    asks_about a new.md
}

@test "a real merge of a branch's queue prints no note" {
    share_with_commits '- [ ] water the plants'
    [ -d web ] || git clone -q "$HUB" web
    git -C web switch -qc side
    echo '- [ ] task from the web' >>web/QUEUE.md
    GIT_COMMITTER_EMAIL=bob@example.invalid git -C web commit -qam web
    git -C web push -q origin side
    strata -C a add 'buy stamps'
    commit a
    git -C a fetch -q

    hasnt "$(git -C a merge --no-edit origin/side 2>&1)" 'strata:'
    has "$(strata -C a list)" 'task from the web'
}

@test "Git LFS sends its files, also if it is set up after share" {
    command -v git-lfs >/dev/null || skip "install git-lfs"
    export GIT_CONFIG_COUNT=1 GIT_CONFIG_KEY_0=filter.lfs.process GIT_CONFIG_VALUE_0='git-lfs filter-process'
    share_notes
    git -C a lfs track '*.psd'
    head -c 5000 /dev/urandom >a/plan.psd
    publish a
    git clone -q "$HUB" fresh
    cmp a/plan.psd fresh/plan.psd

    git -C a lfs install --force --local
    echo '- rent' >>a/notes.md
    exchange
    grep -q before-push a/.git/hooks/pre-push
    head -c 5000 /dev/urandom >a/plan.psd
    publish a
    pull fresh
    cmp a/plan.psd fresh/plan.psd
    same "$(strata -C a pending)" "nothing is pending"
}

@test "a core.hooksPath in an included file is noticed" {
    share_notes
    touch more.conf
    git -C a config include.path "$PWD/more.conf"
    syncs a
    git config --file more.conf core.hooksPath "$PWD/own-hooks"
    syncs a
    has "$(strata -C a pending)$(git -C a config --local --list)" hook
}
