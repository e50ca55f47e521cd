#!/usr/bin/env bats
# stranded_fields.bats - a task and a message for an agent of another replica.

load ../../support/helpers
load ../../support/shared_directory

setup_file() {
    make_hub
}

setup() {
    two_clones
}

@test "the fields of a stranded task, and the stored address of a message" {
    on a add report --for scout
    same "$(on a pending --json | jq '.data.counts | has("stranded")')" false
    on b beat idle --agent scout
    syncs b a
    same "$(on a pending --json | jq -c '.data.cases[] | [.kind, .subject, .evidence.agent, .evidence.replicas, .answers[].name]')" \
        '["stranded","1","scout",["b"],"assign-1","unassign"]'

    same "$(on a send scout@b hello --json | jq -r .data.to)" scout@b
    same "$(on a fact get '#2' to)" scout@b
}
