#!/usr/bin/env bats
# git_records.bats - records travel with commits: `git fetch` brings them, and `git push` sends them first.
#
#   STRATA=build/strata bats tests/engine/sync/git_records.bats
#
# Every test has a bare repository `hub` and two clones of it, `a` and `b`, with copies of one workspace.

load ../../support/helpers

setup_file() {
    make_hub
}

setup() {
    program_alone
    export STRATA_AGENT=ann
    git_alone "$BATS_TEST_TMPDIR"
    cp -r "$BATS_FILE_TMPDIR/hub" .
    for c in a b; do
        git clone -q --template= "$PWD/hub" "$c"
        "$STRATA" init --new --name "$c" "$c" >/dev/null
        "$STRATA" -C "$c" sync origin --yes >/dev/null
    done
}

records() { # records CLONE: wires it
    "$STRATA" -C "$1" sync origin --git-records >/dev/null
}

commit() { # commit CLONE [TEXT]
    (cd "$1" && echo "${2:-more}" >>file && git commit -qam "${2:-more}")
}

push() { # push CLONE [ARGUMENT...]: what it says on standard error goes to $output
    run git -C "$1" push -q "${@:2}"
    [ "$status" -eq 0 ] || { echo "push: $status: $output"; return 1; }
}

# the last record of a clone's copy that the hub has
published() {
    local id
    id=$("$STRATA" -C "$1" status --json | jq -r .data.replica)
    { echo 0; git -C hub ls-tree -r --name-only "refs/strata/$id" 2>/dev/null; } |
        sed -n 's|^log-.*/[0-9]*-0*\([0-9]*\)-.*|\1|p; /^0$/p' | sort -n | tail -n 1
}

snapshot() { # all that `uninit` has to put back
    (cd "$1" && cat .git/config && ls -lR --time-style=+ .git/hooks 2>&1 && cat .git/hooks/* 2>/dev/null) || true
}

@test "git fetch brings the records, and git push sends them before the commits" {
    records a
    records b
    "$STRATA" -C a fact set api port 8080 >/dev/null
    commit a
    before=$(published a)
    push a
    same "$output" ""
    [ "$(published a)" -gt "$before" ]
    git -C b fetch -q
    id=$("$STRATA" -C a status --json | jq -r .data.replica)
    same "$(git -C b rev-parse "refs/strata-remote/origin/$id")" "$(git -C hub rev-parse "refs/strata/$id")"
    git -C b pull -q
    same "$(cat b/file)" "$(cat a/file)"
}

@test "the records are there before the commits" {
    records a
    "$STRATA" -C a fact set api port 8080 >/dev/null
    commit a
    mkdir -p hub/hooks
    printf '#!/bin/sh\ncat >>%q\n' "$PWD/order" >hub/hooks/post-receive
    chmod +x hub/hooks/post-receive
    push a
    same "$(sed 's|.* refs/\([a-z]*\)/.*|\1|' order | paste -sd ' ')" "strata heads"
}

@test "nothing new: no remote is asked; another remote, or none that was agreed to: nothing is sent" {
    records a
    commit a
    push a
    mkdir bin
    printf '#!/bin/sh\necho "$*" >>%q\nexec %q "$@"\n' "$PWD/calls" "$(command -v git)" >bin/git
    chmod +x bin/git
    PATH=$PWD/bin:$PATH "$STRATA" -C a sync origin --before-push
    hasnt "$(cat calls)" " fetch "
    hasnt "$(cat calls)" porcelain
    git init -q --bare other
    "$STRATA" -C a fact set api port 1 >/dev/null
    push a "$PWD/other" main
    same "$output" ""
    same "$(git -C other for-each-ref refs/strata)" ""
}

@test "a remote that does not answer delays a push for a limited time, with a notice" {
    records a
    "$STRATA" -C a fact set api port 8080 >/dev/null
    printf '#!/bin/sh\nsleep 60\n' >silent
    chmod +x silent
    git -C a config remote.origin.uploadpack "$PWD/silent"
    commit a
    start=$SECONDS
    push a
    [ $((SECONDS - start)) -lt 45 ]
    has "$output" "the commits are pushed without Strata's records"
    has "$output" "strata sync origin"
    same "$(git -C hub rev-parse main)" "$(git -C a rev-parse main)"
}

@test "uninit takes both back exactly, whatever hook was there" {
    for kind in none own ended; do
        mkdir -p a/.git/hooks
        case $kind in
        own) printf '#!/usr/bin/env bash\ncat >%q\n' "$PWD/refs" >a/.git/hooks/pre-push ;;
        ended) printf '#!/bin/sh -e\nexit 0' >a/.git/hooks/pre-push ;;
        esac
        [ $kind = none ] || chmod 755 a/.git/hooks/pre-push
        snapshot a >before
        records a
        records a
        same "$(grep -c before-push a/.git/hooks/pre-push)" 1
        "$STRATA" -C a fact set api port $RANDOM >/dev/null
        commit a
        before=$(published a)
        push a
        [ "$(published a)" -gt "$before" ]
        [ $kind != own ] || has "$(cat refs)" refs/heads/main # what the hook reads is its own
        try 0 -C a uninit
        has "$output" "removed: git-records"
        snapshot a >after
        diff before after
    done
}

@test "a hook that is not ours to change: Strata prints the line to add, and doctor misses it until it is there" {
    printf '#!/usr/bin/env python3\n' >hook
    mkdir -p a/.git/hooks
    install hook a/.git/hooks/pre-push
    try 0 -C a sync origin --git-records
    has "$stderr" "it is not a shell script"
    has "$stderr" "sync \"\$1\" --before-push"
    cmp hook a/.git/hooks/pre-push
    rm a/.git/hooks/pre-push
    mkdir -p a/.husky/_
    git -C a config core.hooksPath .husky/_
    try 0 -C a sync origin --git-records
    has "$stderr" "core.hooksPath"
    same "$(ls -A a/.husky/_)" ""
    try 0 -C a doctor
    has "$output" "does not send the records first"
    echo "strata sync \"\$1\" --before-push </dev/null || :" >a/.husky/pre-push
    try 0 -C a doctor
    hasnt "$output" "does not send"
    git -C a config --unset-all remote.origin.fetch strata
    try 0 -C a doctor
    has "$output" "does not bring the records of origin"
}

@test "linked work trees, a renamed remote, prune, a remote without records" {
    records a
    git -C a worktree add -q ../tree -b side
    "$STRATA" -C tree fact set api port 1 >/dev/null
    before=$(published a)
    push tree origin side
    [ "$(published a)" -gt "$before" ]
    git init -q --bare empty
    git -C a push -q "$PWD/empty" main
    git -C a remote set-url origin "$PWD/empty"
    git -C a fetch -q --prune
    git -C a fetch -q
    same "$(git -C a tag)" ""
    git -C a remote rename origin up
    try 0 -C a uninit
    hasnt "$(cat a/.git/config)" strata
}

@test "a person is asked after the first sync with a remote" {
    git clone -q --template= "$PWD/hub" c
    "$STRATA" init --name c c >/dev/null 2>&1
    run env -u STRATA_AGENT script -qec "$(printf '%q -C c sync origin' "$STRATA")" /dev/null < <(printf 'y\ny\n')
    has "$output" "Also sync on each"
    hasnt "$output" "Share Strata's"
    has "$(git -C c config --get-all remote.origin.fetch)" "refs/strata-remote/origin"
    grep -q before-push c/.git/hooks/pre-push
}

@test "init lets records travel with commits only if a person agrees" {
    for c in c d e f; do git clone -q --template= "$PWD/hub" "$c"; done
    script -qec "$(printf '%q init --new c' "$STRATA")" /dev/null <<<y
    "$STRATA" init --new d --git-records
    script -qec "$(printf '%q init --new e' "$STRATA")" /dev/null <<<n
    "$STRATA" init --new f --yes
    for c in c d; do
        has "$(git -C $c config --get-all remote.origin.fetch)" "refs/strata-remote/origin"
        "$STRATA" -C $c fact set api port 1
        before=$(git -C hub for-each-ref refs/strata)
        git -C $c push -q origin main:$c
        [ "$(git -C hub for-each-ref refs/strata)" != "$before" ]
    done
    for c in e f; do
        hasnt "$(cat $c/.git/config)" strata
        [ ! -e $c/.git/hooks/pre-push ]
    done
}

# Both track `file`. Each TEXT is one edit in a; b pulls them in one commit, without the records.
commit_comes_first() { # commit_comes_first TEXT...
    "$STRATA" -C a track file
    "$STRATA" -C b track file
    for text; do "$STRATA" -C a append file "$text"; done
    git -C a commit -qam more
    git -C a push -q origin main
    git -C b pull -q origin main
    "$STRATA" -C b status >/dev/null
}

exchange() {
    for c in a b a; do "$STRATA" -C $c sync -q; done 2>said
    cmp a/file b/file
}

@test "lines that came before their records are there once, and removed ones stay away" {
    commit_comes_first two $'\n~~~\nmake\n~~~' three four
    sed -i /three/d a/file
    sed -i /four/d b/file
    exchange
    same "$(cat a/file)" $'one\ntwo\n\n~~~\nmake\n~~~'
}

@test "both copies take out the doubled lines at the same time: one of each stays" {
    commit_comes_first two three
    "$STRATA" -C b sync -q
    "$STRATA" -C a sync -q
    same "$(xargs <a/file)" "one two three"
    exchange
    same "$(xargs <a/file)" "one two three"
}

@test "a code block that was changed before its records came is there once" {
    commit_comes_first two $'~~~\nmake\ntest\n~~~'
    sed -i s/test/tests/ b/file
    exchange
    same "$(cat a/file)" $'one\ntwo\n~~~\nmake\ntests\n~~~'
}

@test "a commit that leaves a code block open is reported" {
    commit_comes_first $'~~~\nmake' 2>said
    has "$(cat said)" "file:2: a code block lacks a fence"
}

@test "a commit without records that repeats a line: the merge keeps it" {
    records b
    "$STRATA" -C b track file
    "$STRATA" -C b append file two
    git -C b commit -qam two
    echo one >>a/file
    git -C a commit -qam again
    git -C a push -q origin main
    git -C b pull -q --no-rebase --no-edit
    "$STRATA" -C b status
    same "$(sort b/file | xargs)" "one one two"
}

@test "a pull with rebase keeps the lines of both, seen by a command or not" {
    for c in a b; do
        records $c
        "$STRATA" -C $c track file
        "$STRATA" -C $c append file ${c}1
        echo ${c}2 >>$c/file
        git -C $c commit -qam more
    done
    git -C a push -q origin main
    git -C b pull -q --rebase
    exchange
    same "$(sort b/file | xargs)" "a1 a2 b1 b2 one"
}

@test "lines that Strata wrote into a file do not block a pull" {
    for c in a b; do
        records $c
        "$STRATA" -C $c track file
    done
    for how in --ff-only --rebase --no-rebase; do
        "$STRATA" -C a append file "committed $how"
        git -C a commit -qam notes
        "$STRATA" -C a append file "not committed $how"
        push a
        "$STRATA" -C b append file "of b $how"
        "$STRATA" -C b sync
        git -C b pull -q $how
        same "$(git -C b stash list)" ""
        for c in b a b; do "$STRATA" -C $c sync; done
        same "$(grep -c -- "$how" b/file)" 3
        cmp a/file b/file
        git -C b commit -q --allow-empty -m "diverge"
    done
    same "$(wc -l <b/file)" 10
}

@test "a pull of one branch over uncommitted lines brings no removed line back" {
    for c in a b; do
        records $c
        "$STRATA" -C $c track file
    done
    "$STRATA" -C a append file $'a1\na2\na3\ngoes'
    "$STRATA" -C b append file b1
    exchange
    sed -i s/goes/new/ a/file
    git -C a commit -qam notes
    push a
    git -C b pull -q origin main
    same "$(sort b/file | xargs)" "a1 a2 a3 b1 new one"
}

@test "a revert without records: the merge restores its line" {
    records b
    commit b two
    "$STRATA" -C b track file
    sed -i /two/d b/file
    "$STRATA" -C b status
    git -C b commit -qam less
    push b
    git -C a pull -q
    git -C a revert --no-edit HEAD
    push a
    commit b three
    run git -C b pull -q --no-rebase --no-edit
    hasnt "$output" strata:
    same "$(sort b/file | xargs)" "one three two"
}

@test "lines in Git's autostash do not count as removed" {
    for c in a b; do
        records $c
        "$STRATA" -C $c track file
    done
    "$STRATA" -C b append file "a line of b, recorded"
    echo "a line of b, not recorded" >>b/file
    commit a "a line of a, recorded"
    push a
    git -C b pull -q origin main
    exchange
    same "$(grep -c 'a line' b/file)" 3
}

@test "a merge with an autostash does not judge the stashed file" {
    for c in a b; do
        records $c
        "$STRATA" -C $c track file
        commit $c "committed by $c"
    done
    push a
    "$STRATA" -C b append file later
    run git -C b pull -q --no-rebase --no-edit
    hasnt "$output" "written by Git"
    same "$(wc -l <b/file)" 4
}

@test "uninit leaves autostash alone in a clone without --git-records" {
    git -C a config merge.autoStash ON
    try 0 -C a uninit
    same "$(git -C a config merge.autoStash)" ON
}
