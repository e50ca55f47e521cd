#!/usr/bin/env bats
# states.bats - the state of each replica on Git sync, and what the commands say about it.
# shellcheck disable=SC2154

load ../../support/helpers
load ../../support/sync_helpers
load ../../support/clock

teardown() {
    [ -z "${server:-}" ] || kill "$server"
}

state() { # state CLONE REPLICA [FILTER]
    "$STRATA" -C "$1" status --json | jq -rc ".data.replica_states[] | select(.name == \"$2\") | ${3:-.state}"
}

# `a` and `b` have a fact, and each knows that the other has it.
agreeing() {
    clones a b
    write a api
    sync a
    sync b
    sync a
}

@test "a replica is up to date only by its own confirmation, which nobody confirms" {
    clones a b
    write a api 2
    same "$(state a a) $(state a a .unsent.count)" "unsent 2"
    sync a
    same "$(state a a)" up_to_date

    sync b
    same "$(state b a) $(state b b)" "up_to_date up_to_date"
    sync a
    same "$(state a b) $(state a b .version)" "up_to_date $(state a a .version)"

    write a web
    try_in 0 a sync
    has "$output" "b: behind by 1 change"
    sync b
    same "$(state a b) $(state a b .lacks.facts)" "behind 1"
    try_in 0 a sync
    has "$output" "b: up to date as of"

    published=$(git -C hub for-each-ref)
    for clone in a b a b; do sync $clone; done
    same "$(git -C hub for-each-ref)" "$published"
}

@test "sync and status name files, deletions and tasks" {
    clones a b
    mkdir a/notes
    for name in plan old more; do echo "- $name" >a/notes/$name.md; done
    for clone in a b; do
        mkdir -p $clone/notes
        "$STRATA" -C $clone track notes/
        sync $clone
    done

    echo "- two" >>a/notes/plan.md
    rm a/notes/old.md
    "$STRATA" -C a add "index the photos"
    "$STRATA" -C a send bob hello --create
    try_in 0 a status
    has "$output" $'files: notes/plan.md\n           deletions: notes/old.md\n           tasks: 1 "index the photos"'
    has "$output" "messages: 1"
    hasnt "$output" checksum
    hasnt "$output" "$(status_of a replica)"
    try_in 0 a status --stats
    has "$output" "$(digest a)"
    has "$output" "$(status_of a replica)"

    try_in 0 a sync
    has "$output" "received 0 changes; 0 pending"
    has "$output" "sent deletions: notes/old.md"
    hasnt "$("$STRATA" -C a status)" unsent
    try_in 0 b sync --json
    json '.data.remotes[0] | has("sent_changes") | not'
    json '.data.remotes[0].received_changes | .files.named == ["notes/plan.md"] and .deleted_files.named == ["notes/old.md"]
        and .tasks.named == [{id: "1", title: "index the photos"}] and .messages == 1'
}

@test "doctor, health and the metrics use the same states, and keep their exit codes" {
    agreeing
    has "$("$STRATA" -C a doctor)" "the workspace is in order"
    try_in 0 a health
    same "${lines[0]}" healthy

    write a web 3
    sync a
    for command in doctor health; do
        try_in 0 a $command
        has "$output" "b: behind by 3 changes"
        has "$output" "the replicas may differ"
    done

    [ -x "$(dirname "$STRATA")/strata-serve" ] || skip "needs strata-serve"
    XDG_STATE_HOME=$PWD/state "$STRATA" -C a serve --port 0 --json >started 3>&- &
    server=$!
    eventually test -s started
    metrics=$(curl -sS --noproxy '*' "http://127.0.0.1:$(jq .data.port started)/metrics")
    has "$metrics" "strata_replica_behind_changes{name=\"b\",replica=\"$(status_of b replica)\"} 3"
    has "$metrics" "strata_replica_up_to_date{name=\"b\",replica=\"$(status_of b replica)\"} 0"
    has "$metrics" "strata_replica_up_to_date{name=\"a\",replica=\"$(status_of a replica)\"} 1"
}

@test "blocked: by a failed sync, and by records of a replica that uses another way" {
    agreeing
    mv hub away
    run ! sync a
    same "$(state a a)" blocked
    has "$(state a a .why)" "the last sync with origin failed"
    mv away hub

    clone c
    "$STRATA" init --name c c
    write c offline
    "$STRATA" -C b merge-state c
    write b web
    sync b
    sync a
    same "$(state a a) $(state a b)" "blocked blocked"
    sync c origin --yes
    sync a
    same "$(state a a)" up_to_date
}

@test "a confirmation outlasts a restart and an archive, and a restored replica has less again" {
    agreeing
    "$STRATA" -C b backup "$PWD/file"
    write a web
    for clone in a b a; do sync $clone; done
    "$STRATA" -C b restored
    for clone in b a; do sync $clone; done
    same "$(state a b)" up_to_date

    archive a
    write a later
    same "$(state a b) $(state a b .lacks.count)" "behind 1"
    for clone in a b a; do sync $clone; done
    same "$(state a b)" up_to_date

    "$STRATA" -C b restore "$PWD/file" --replace --offline
    write b anew
    "$STRATA" -C a merge-state b
    same "$(state a b)" behind
}

@test "a service that leaves a change unconfirmed for a day is pending, but not an outage of this replica" {
    use_fake_clock
    agreeing
    "$STRATA" -C b fact set strata:replicas "$(status_of b replica).service" yes
    sync b
    overdue() { "$STRATA" -C a pending --json | jq '.data.counts.replica // 0'; }

    write a web
    pass_time 90000
    sync a
    same "$(state a b) $(overdue)" "silent 0"
    pass_time 90000
    same "$(overdue)" 0
    try_in 0 a sync
    has "$output" "1 pending"
    has "$("$STRATA" -C a pending)" "replica b has a sync service, but has not confirmed 1 change for a day"

    sync b
    sync a
    same "$(state a b) $(overdue)" "up_to_date 0"

    "$STRATA" -C a fact unset strata:replicas "$(status_of b replica).service"
    sync a
    pass_time 90000
    sync a
    same "$(state a b) $(overdue)" "silent 0"
}

@test "a workspace that is not shared has no states" {
    mkdir alone
    "$STRATA" init alone
    write alone api
    try_in 0 alone status --json
    json '.data | has("replica_states") | not'
}
