#!/usr/bin/env bats
# state_fields.bats - the states of replicas, and what a sync has moved, in JSON.
# shellcheck disable=SC2154

load ../../support/helpers
load ../../support/remote_ledger

setup_file() {
    make_hub
}

teardown() {
    end_clones
}

@test "a replica confirms changes, and an idle sync then publishes nothing" {
    begin_clones
    strata sync origin --yes
    clone b
    strata sync origin --yes
    on a
    strata add photos
    strata fact set strata:replicas "$(strata status --json | jq -r .data.replica).service" yes
    try 0 sync --json
    json '.data.remotes[0] | .sent == 2 and .sent_changes == {count: 2, partial: false, archived: 0,
        oldest_at: .sent_changes.oldest_at, files: {count: 0, named: []}, deleted_files: {count: 0, named: []},
        tasks: {count: 1, named: [{id: "1", title: "photos"}]}, messages: 0, facts: 0}'

    on b
    strata sync
    strata doctor
    on a
    try 0 sync --json
    json '.data.replica_states[0] | .self and .state == "up_to_date" and .remote == "origin" and .service_stopped and (.service | not) and .unsent.count == 0'
    json '.data.replica_states[1] | .name == "b" and .state == "up_to_date" and has("version") and .lacks.count == 0
        and .id and .text and .as_of and .agents == [] and .may_be_off == false'

    published=$(git -C "$TOP/hub" for-each-ref)
    on b
    strata sync
    on a
    strata sync
    same "$(git -C "$TOP/hub" for-each-ref)" "$published"
}

@test "on the Git ledger too, and for a replica that has left" {
    begin_clones
    move_ledger 0
    clone b
    strata add photos
    effect 0 mail
    on a
    try 0 sync --json
    json '.data.remotes[0] | .taken > 0 and .received_changes.tasks.count == 1'
    json '.data.replica_states | map(.state) == ["up_to_date", "up_to_date"]'

    strata export --all | jq -es '.[0].format == 1 and any(.type == "operation" and .key == "mail")'
    try 0 uninit --json
    json '.data.remains | .here and .remotes and .unsent'
    try 0 health --json
    json '.data.replica_states[0].left'
    effect 0 mail
    ran 1
}

@test "a save that is not recorded, and a received file that is not written" {
    begin_clones
    echo one >notes.md
    strata track notes.md
    strata sync origin --yes

    clone b
    strata sync origin --yes
    on a
    echo two >>notes.md
    output=$(strata page-request --json <<<'{"commands": [["status"]]}' | sed -n 1p)
    json '.data.replica_states[0] | .state == "unsent" and .unsent.unrecorded == 1'

    strata sync
    on b
    try 0 sync --json
    json '.data.remotes[0].received_changes.unwritten_files == {count: 1, named: [{file: "notes.md", why: "not tracked"}]}'
}
