#!/usr/bin/env bats
# leaving.bats - with the ledger on a Git remote: what sync reports, what a question controls, and `uninit`.
# shellcheck disable=SC2016,SC2154

load ../../support/helpers
load ../../support/remote_ledger

setup_file() {
    make_hub
}

teardown() {
    end_clones
}

hub_has() { # hub_has TEXT
    git -C "$TOP/hub" cat-file --batch-all-objects --batch | grep -aq "$1"
}

# From here on, $TOP/requests gets a line for each request to a remote.
count_requests() {
    mkdir "$TOP/counting"
    printf '#!/bin/sh\ncase " $* " in *" push "* | *" fetch "* | *" ls-remote "*) echo "$*" >>"%s" ;; esac\nexec "%s" "$@"\n' \
        "$TOP/requests" "$(command -v git)" >"$TOP/counting/git"
    chmod +x "$TOP/counting/git"
    touch "$TOP/requests"
    PATH=$TOP/counting:$PATH
}

answering() { # answering ANSWER ARGUMENT...
    run env -u STRATA_AGENT script -qec "$STRATA ${*:2}" /dev/null <<<"$1"
}

@test "sync counts the records that come with the ledger and all pending items, and confirms them" {
    two_clones
    echo "- one" >plan.md
    strata track plan.md
    strata sync
    on b
    strata sync
    strata track plan.md
    echo "- two" >>plan.md
    strata add photos
    run strata once --key invoice -- sh -c 'kill -9 $$'

    on a
    try 0 sync
    hasnt "$output" "received 0"
    has "$output" "; 1 pending"
    has "$output" "received files: plan.md"
    has "$output" '"photos"'

    on b
    try 0 sync
    has "$output" "nothing new here or there; 1 pending"
    has "$output" "a: up to date"
}

@test "a health check fetches the ledger, which is no sync; without a fetch, commands say how old it is" {
    two_clones
    strata sync
    touch -t 202001010000 .git/strata/sync/succeeded
    try 0 health
    try 0 status --stats --json
    json '.data.stats.syncs[0] | .self and .age_ms > 3600000'

    has "$(strata status)" "ledger     on origin, fetched"
    try 0 pending
    has "$stderr" "the ledger is on origin, fetched"
    strata uninit --yes
    has "$(strata health)" "the ledger is on origin, fetched"
}

@test "a question does not ask whether to share what is shared anyway" {
    begin_clones
    strata sync origin --yes
    git clone -q "$TOP/hub" "$TOP/private"
    on private
    answering n init
    has "$output" "Share Strata's tasks and memory through origin?"
    strata fact set salary bob ninety-thousand
    try 2 sync
    run ! hub_has ninety-thousand

    on a
    move_ledger 0
    git clone -q "$TOP/hub" "$TOP/joined"
    on joined
    answering n init
    has "$output" "already goes to origin, and this answer does not change that"
    hasnt "$output" "Share "
}

@test "after uninit, only a sync or a strong operation uses the remote, until init" {
    two_clones
    allow_background
    echo "- one" >plan.md
    strata track plan.md
    strata add first
    strata next
    try 0 uninit --yes
    hasnt "$output" "nothing to undo"
    has "$output" "still pushes all changes"

    count_requests
    echo "- private-line" >>plan.md
    for command in export status list prime pending doctor health log "add second" "fact set api port 1" "beat idle"; do
        # shellcheck disable=SC2086
        try 0 $command
    done
    run strata inbox --wait 1200ms
    background_has_ended
    same "$(cat "$TOP/requests")" ""
    has "$(strata status)" "files: plan.md"

    effect 0 mail
    hub_has private-line
    strata fact set api note after-the-operation
    strata sync
    hub_has after-the-operation

    try 0 init
    has "$stderr" "pushed to the ledger's remote again"
    strata fact set api note after-init
    patiently hub_has after-init
}

@test "uninit names every Git ref that stays, the remote, and what is not sent" {
    two_clones
    effect 0 pay
    strata add unsent
    try 0 uninit --clean --yes
    for space in $(git for-each-ref --format='%(refname)' 'refs/strata*/**' | cut -d/ -f1,2 | sort -u); do
        has "$output" "$space/"
    done
    has "$output" "refs/strata-ledger/"
    has "$output" "origin keeps all that was sent, and the ledger"
    has "$output" '"unsent"'

    try 0 uninit --json
    json '.data.remains | (.here | map(.name)) == ["refs/strata-ledger/", ".strata-ledger"]
        and .remotes == [{remote: "origin", has_ledger: true}] and .unsent.tasks.count == 1'
}
