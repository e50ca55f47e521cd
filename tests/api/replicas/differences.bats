#!/usr/bin/env bats
# differences.bats - replicas that have the same records may still differ: on disk, in the ledger, or since one has left.
# shellcheck disable=SC2016,SC2154

load ../../support/helpers
load ../../support/sync_helpers

teardown() {
    [ -z "${server:-}" ] || kill "$server"
}

syncs() {
    for clone; do sync "$clone"; done
}

state() { # state CLONE REPLICA
    "$STRATA" -C "$1" status --json | jq -r ".data.replica_states[] | select(.name == \"$2\") | .text"
}

verdict() {
    "$STRATA" -C "$1" health | sed -n 1p
}

# `a` and `b` track notes/, which has plan.md. They agree, and `a` is the coordinator.
sharing() {
    clones a b
    mkdir a/notes b/notes
    echo "- one" >a/notes/plan.md
    for clone in a b; do "$STRATA" -C $clone track notes/; done
    syncs a b a
    same "$(verdict a)" healthy
}

blocked_by() { # blocked_by TEXT: `b` is, in the eyes of both
    syncs b a
    for clone in a b; do
        same "$(state $clone b)" "blocked: it holds back $1"
        hasnt "$(verdict $clone)" healthy
        hasnt "$("$STRATA" -C $clone doctor)" "in order"
    done
}

agree_again() {
    syncs b a b a
    cmp a/notes/plan.md b/notes/plan.md
    same "$(verdict a)" healthy
}

@test "a file on hold is not received, and blocks its replica everywhere until it has the shared text" {
    sharing
    git -C b add notes
    git -C b commit -qm first
    echo "- two" >>b/notes/plan.md
    syncs b a b
    git -C b stash -q
    sync b

    echo "- three" >>a/notes/plan.md
    echo "- new" >a/notes/new.md
    sync a
    try_in 0 b sync
    has "$output" $'received files: notes/new.md\n'
    has "$output" "not written here: notes/plan.md (on hold)"
    blocked_by "notes/plan.md (on hold)"

    "$STRATA" -C b track notes/plan.md
    agree_again
}

@test "so do conflict markers and a secret; an excepted name is no longer sent" {
    sharing
    printf '%s\n' '<<<<<<< ours' '- one' '=======' '- other' '>>>>>>> theirs' >b/notes/plan.md
    blocked_by "notes/plan.md (on hold for conflict markers)"
    echo "- one" >b/notes/plan.md
    agree_again

    "$STRATA" -C b track notes/ --all
    token=ghp_$(printf 'A1b2%.0s' {1..9})
    echo "- $token" >>b/notes/plan.md
    blocked_by "notes/plan.md (on hold for a possible secret)"

    "$STRATA" -C b track notes/ --except notes/plan.md --except notes/diary.md
    echo "- $token" >b/notes/diary.md
    syncs b a b a
    same "$(verdict a)" healthy
    git -C hub cat-file --batch-all-objects --batch >sent
    run ! grep -aq -e diary -e "$token" sent
}

@test "sync names apart what is excepted or not tracked here, without an alarm" {
    sharing
    "$STRATA" -C a track notes/ --all
    "$STRATA" -C b track notes/ --except notes/plan.md
    echo "- two" >>a/notes/plan.md
    echo "echo hi" >a/notes/run.sh
    sync a
    try_in 0 b sync --json
    json '.data.remotes[0].received_changes | .files.count == 0 and (.unwritten_files.named | sort_by(.file))
        == [{file: "notes/plan.md", why: "not tracked"}, {file: "notes/run.sh", why: "not tracked"}]'

    rm a/notes/plan.md
    sync a
    try_in 0 b sync
    hasnt "$output" "received deletions"
    has "$output" "not written here: notes/plan.md (deleted only elsewhere)"
    sync a
    same "$(verdict a)" healthy
}

@test "after uninit, a replica has left, until it shares again" {
    sharing
    "$STRATA" -C b uninit --yes
    sync b
    has "$(state b b)" "has left"
    write a api
    sync a
    same "$(state a b)" 'has left: it ran `strata uninit`'
    same "$(verdict a)" healthy
    has "$("$STRATA" -C a doctor)" "in order"

    "$STRATA" init b
    sync b
    write a web
    sync a
    has "$(state a b)" "behind by 1 change"
}

@test "a retired replica has left, until it syncs again" {
    sharing
    write a api
    sync a --retire b
    same "$(state a b)" "has left: an operator has retired it"
    same "$(verdict a)" healthy

    sync b
    write a web
    sync a
    has "$(state a b)" "behind by 1 change"
}

@test "a replica without the ledger says where operations in doubt show" {
    sharing
    run "$STRATA" -C a once --key mail -- sh -c 'kill -9 $$'
    write a api
    sync a
    remark="operations in doubt show only on the coordinator"
    for command in sync status pending doctor health; do
        has "$("$STRATA" -C b $command 2>&1)" "; $remark"
        hasnt "$("$STRATA" -C a $command 2>&1)" "$remark"
    done

    sync a origin --ledger --yes
    sync b
    has "$("$STRATA" -C b pending 2>&1)" "; newer $remark"
}

@test "the server counts saves that no command has recorded, and records none" {
    [ -x "$(dirname "$STRATA")/strata-serve" ] || skip "needs strata-serve"
    sharing
    XDG_STATE_HOME=$PWD/state "$STRATA" -C a serve --port 0 --json >started 3>&- &
    server=$!
    eventually test -s started
    ask() { curl -sS --fail --noproxy '*' "http://127.0.0.1:$(jq .data.port started)/$1"; }
    touch a/notes/plan.md a/notes/.hidden.md
    same "$(ask health)" healthy
    records=$(status_of a records)

    echo "- two" >>a/notes/plan.md
    echo "- new" >a/notes/new.md
    metrics=$(ask metrics)
    has "$metrics" "strata_unsent_records 2"
    grep -q '^strata_replica_up_to_date{name="a",.*} 0$' <<<"$metrics"

    # /api/status needs a key, and answers with this.
    output=$("$STRATA" -C a page-request --json <<<'{"commands": [["status"]]}' | sed -n 1p)
    json ".data.records == $records"
    json '.data.replica_states[0] | .state == "unsent" and .unsent.unrecorded == 2
        and .unsent.files.named == ["notes/plan.md", "notes/new.md"]'
}
