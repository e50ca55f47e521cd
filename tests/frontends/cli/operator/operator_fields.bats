#!/usr/bin/env bats
# operator_fields.bats - the fields of pending items and of the timeline, and the other names of commands.

load ../../../support/helpers

setup() {
    program_alone
    in_workspace
    strata add build
    strata fail 1 --reason "no network"
}

members() { # PATH NAMES
    json "(\"$2\" | split(\" \")) - ($1 | keys) == []"
}

@test "cases" {
    try 0 status --json
    json '.data | .needs_you == 1 and .pending == 0'
    members .data.counts "conflict overlap doubt approval failed review silent removal"
    try 0 pending --json
    json '.data | .total == 1 and .counts.failed == 1'
    members '.data.cases[0]' "id kind subject title since blocking holds_up meanwhile evidence answers"
    members '.data.cases[0].evidence' "shown task output"
    members '.data.cases[0].answers[1]' "name label command argv input undo"
    members '.data.cases[0].answers[1].input' "index label placeholder reads_files"
    json '[.data.cases[0].answers[].name] == ["retry", "give", "cancel"]'
    id=$(jq -r '.data.cases[0].id' <<<"$output")
    try 0 cancel 1 --case "$id"
    try 3 cancel 1 --case "$id"
    try 0 pending "$id" --json
    json '.data | .case == null and .settled.action == "cancelled"'
}

@test "the timeline" {
    try 0 log --all --by ann --task 1 --kind task --since 1h --until 2999-01-01 --json
    members .data "entries more older next"
    members '.data.entries[0]' "id time kind action agent replica text task"
    json '[.data.entries[].action] == ["added", "failed"]'
    try 0 log --file a --key k --before "$(jq -r .data.next <<<"$output")"
}

@test "other names, top and agent await" {
    for words in "retry 1" "edit 1 --title b" "start 1" ls "set a b c" "get a b" "unset a b" logs ps who ops \
        "op ls" locks "view ls" "task view 1" "task get 1" "issue list" top; do
        # shellcheck disable=SC2086 # a list of words
        try 0 $words
    done
    try 0 agent await ann --term 1h --json
    same "$(strata fact get strata:awaited ann)" "$(jq -r .data.until <<<"$output")"
}
