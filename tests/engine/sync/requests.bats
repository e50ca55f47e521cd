#!/usr/bin/env bats
# requests.bats - a sync is one fetch and at most one push, also for a ledger on the remote, and starts few other
# Git commands.

load ../../support/helpers
load ../../support/remote_ledger

setup_file() {
    make_hub
}

setup() {
    two_clones
    echo "- first" >notes.md
    strata track notes.md >/dev/null
    strata sync -q
    on b
    strata sync -q
    strata track notes.md >/dev/null
    strata fact set b is here >/dev/null
    strata sync -q
    on a
    echo "- again" >>notes.md
    strata sync -q
    log_commands
}

teardown() {
    end_clones
}

# From here on, $TOP/commands gets the name of each command that Strata starts. If $TOP/old exists, Git acts as 2.34.
log_commands() {
    mkdir "$TOP/logging"
    cat >"$TOP/logging/git" <<END
#!$BASH
words=("\$@")
while [[ \$1 == -* ]]; do
    case \$1 in -c | --git-dir) shift ;; esac
    shift
done
[[ \${words[*]} != *core.hooksPath=* ]] || echo "\$1" >>"$TOP/commands"
[[ \$2 != --batch-command || ! -e $TOP/old ]] || exit 129
exec "$(command -v git)" "\${words[@]}"
END
    chmod +x "$TOP/logging/git"
    PATH=$TOP/logging:$PATH
}

counted_sync() { # counted_sync STATUS
    : >"$TOP/commands"
    try "$1" sync
}

requests() {
    grep -xE 'fetch|push|ls-remote' "$TOP/commands" | paste -sd ' '
}

few_others() {
    (($(grep -cvxE 'fetch|push' "$TOP/commands") <= 6)) || { cat "$TOP/commands" && false; }
}

# A claim reads only the ledger's ref, so that has to bring the task.
b_claims() { # b_claims TITLE
    on b
    try 0 next
    has "$output" "$1"
}

hub_declines() { # hub_declines REF_PATTERN: and accepts the other refs of the same push
    mkdir -p "$TOP/hub/hooks"
    printf '#!/bin/sh\ncase $1 in %s) echo not here && exit 1 ;; esac\n' "$1" >"$TOP/hub/hooks/update"
    chmod +x "$TOP/hub/hooks/update"
}

named_records() {
    git -C "$TOP/hub" show "$LEDGER_REF:batch" | sed '1,/^$/d' | head -n 1
}

# More than a parcel of the ledger can carry.
write_much() {
    head -c 900000 /dev/zero | tr '\0' a | fold -w 60 | cat -n >>notes.md
}

@test "an edit takes one fetch and one push on each side, and the confirmation one fetch" {
    echo "- second" >>notes.md
    before=$(pushes)
    counted_sync 0
    same "$(requests)" "fetch push"
    few_others
    same "$(pushes)" $((before + 1))

    on b
    counted_sync 0
    same "$(requests)" "fetch push"
    few_others
    cmp notes.md "$TOP/a/notes.md"

    on a
    counted_sync 0
    same "$(requests)" fetch
    few_others
    has "$output" "replica b: up to date"
}

@test "the same two requests receive entries and records, and send records to both refs" {
    on b
    effect 0 mail
    strata fact set api port 9090
    strata sync -q
    on a
    strata add photos
    counted_sync 0
    same "$(requests)" "fetch push"
    few_others
    has "$output" "the ledger: received"
    same "$(strata fact get api port)" 9090
    b_claims photos
}

@test "records that only the ledger's ref has are confirmed in the same sync" {
    on b
    strata fact set api port 9090
    effect 0 mail
    on a
    counted_sync 0
    same "$(requests)" "fetch push"
    on b
    try 0 sync
    has "$output" "replica a: up to date"
}

@test "a rewritten URL takes no more than six commands either" {
    git config "url.$TOP/hub.insteadOf" hub:
    git remote set-url origin hub:
    strata add photos
    counted_sync 0
    same "$(requests)" "fetch push"
    few_others
}

@test "a Git without cat-file --batch-command syncs too" {
    touch "$TOP/old"
    strata add photos
    counted_sync 0
    same "$(requests)" "fetch push"
    b_claims photos
}

@test "the sync sends its own edit, so it starts no background process" {
    allow_background
    echo "- second" >>notes.md
    try 0 sync
    [ ! -e .git/strata/strong/git/background.lock ]
}

@test "an edit that a failed sync has recorded is left to the background process" {
    allow_background
    echo "- second" >>notes.md
    mv "$TOP/hub" "$TOP/away"
    try 6 sync
    [ -e .git/strata/strong/git/background.lock ]
}

@test "Git's maintenance runs once an hour, unless it is switched off" {
    git config maintenance.auto true
    git config gc.autoDetach false
    export GIT_TRACE=$TOP/trace
    counted_sync 0
    hasnt "$(cat "$TOP/trace")" maintenance
    hasnt "$(cat "$TOP/commands")" gc

    touch -d '61 minutes ago' .git/strata/sync/maintained
    counted_sync 0
    has "$(cat "$TOP/commands")" gc
    counted_sync 0
    hasnt "$(cat "$TOP/commands")" gc

    git config maintenance.auto false
    touch -d '61 minutes ago' .git/strata/sync/maintained
    counted_sync 0
    hasnt "$(cat "$TOP/commands")" gc
}

@test "after a lost race for the ledger, the records have arrived, and the ledger follows alone" {
    strata add photos
    on_next_pushes "(cd '$TOP/b' && '$STRATA' lock acquire db) >/dev/null; push"
    try 0 sync
    same "$stderr" ""
    has "$(strata lock list)" db
    b_claims photos
}

@test "an entry that another process orders during the fetch is not taken for a rewound ledger" {
    STRATA_TRACE=1 STRATA_DIE_AT=sync.fetched STRATA_THERE="'$STRATA' lock acquire db" run "$STRATA_MORTAL" sync
    same "$status" 0
    readings=$(grep 'ledger: origin has' <<<"$output")
    same "$(grep -v 'has \([0-9]*\) entries, and this replica \1$' <<<"$readings")" ""
    effect 0 mail
}

@test "a host that accepts only the records: the sync says so, and later the ledger goes alone" {
    hub_declines "$LEDGER_REF"
    strata add photos
    counted_sync 0
    has "$stderr" "refuses to accept a push to the ledger"
    on b
    strata sync -q
    has "$(strata list)" photos

    on a
    strata fact set api port 9090
    on_next_pushes 'echo "${words[*]}" >"$TOP/first"; push'
    try 0 sync
    hasnt "$(cat "$TOP/first")" "$LEDGER_REF"

    rm "$TOP/hub/hooks/update"
    strata sync -q
    strata add letters
    counted_sync 0
    same "$(requests)" "fetch push"
}

@test "a host that accepts only the ledger: the sync fails, and loses nothing" {
    hub_declines 'refs/strata/????????????????'
    strata add photos
    counted_sync 4
    has "$stderr" "does not accept refs/strata/"
    b_claims photos

    rm "$TOP/hub/hooks/update"
    on a
    try 0 sync
    has "$output" "replica a (this one): up to date"
}

@test "a host that declines the whole push because of the ledger still gets the records" {
    hub_checks "git cat-file -e \$new:batch && echo no ledgers"
    strata add photos
    try 0 sync
    has "$stderr" "no ledgers"
    on b
    strata sync -q
    has "$(strata list)" photos
}

@test "records beyond a parcel take one push, and the ledger never names what the host has declined" {
    hub_declines 'refs/strata/????????????????'
    write_much
    before=$(named_records)
    counted_sync 4
    same "$(named_records)" "$before"

    rm "$TOP/hub/hooks/update"
    strata sync -q
    write_much
    strata add photos
    counted_sync 0
    same "$(requests)" "fetch push"
    b_claims photos
}

@test "a host without atomic pushes gets such records first, and then the ledger" {
    git -C "$TOP/hub" config receive.advertiseAtomic false
    write_much
    strata add photos
    try 0 sync
    same "$stderr" ""
    b_claims photos
}

@test "a sync that is killed around its push loses nothing" {
    for point in sync.fetched sync.hashed sync.referenced sync.pushed git.received; do
        on a
        strata add "after $point"
        STRATA_DIE_AT=$point run "$STRATA_MORTAL" sync
        same "$status" 137
        try 0 sync
        on b
        STRATA_AGENT=${point/./-} b_claims "after $point"
    done
}

@test "records that exceed the host's limit for one push are split, and then only named by the ledger" {
    git -C "$TOP/hub" config receive.maxInputSize 30000
    for number in 1 2 3 4; do
        strata fact set -q random "$number" "$(head -c 12000 /dev/urandom | base64 -w0)"
    done
    effect 0 mail
    try 0 sync
    same "$stderr" ""
    on b
    effect 0 other
    same "$(strata fact get random 4 | wc -c)" 16001
}

# $TOP/flushes gets the value of core.fsync in each process that receives a push.
note_flushes() {
    mkdir -p "$TOP/hub/hooks"
    printf '#!/bin/sh\necho "[$(git config core.fsync)]" >>"%s/flushes"\n' "$TOP" >"$TOP/hub/hooks/pre-receive"
    chmod +x "$TOP/hub/hooks/pre-receive"
}

pushes_with() { # pushes_with FSYNC COMMAND...
    : >"$TOP/flushes"
    strata fact set api port "$RANDOM" >/dev/null
    try 0 "${@:2}"
    same "$(sort -u "$TOP/flushes")" "[$1]"
}

@test "the receiver of a push to a path or a file URL flushes, for records and for the ledger" {
    note_flushes
    pushes_with committed,reference sync
    pushes_with committed,reference lock door -- true
    pushes_with committed,reference sync "file://$TOP/hub" --yes

    git config "url.file://$TOP/.insteadOf" short:
    git remote set-url origin short:hub
    pushes_with committed,reference sync origin --yes
}

@test "the user's own receiver and that of a host stay as they are" {
    note_flushes
    git config remote.origin.receivepack 'git -c core.fsync=all receive-pack'
    pushes_with all sync
    pushes_with all lock door -- true

    git config "url.box.invalid:$TOP/hub.pushInsteadOf" "file://$TOP/hub"
    GIT_SSH_VARIANT=simple GIT_SSH_COMMAND='f() { sh -c "$2"; }; f' pushes_with '' sync "file://$TOP/hub" --yes
}
