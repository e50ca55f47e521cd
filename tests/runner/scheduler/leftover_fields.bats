#!/usr/bin/env bats
# leftover_fields.bats - the fields of `clean` and `uninit --clean`, `reopen --fresh`, and the remarks on added files.
# shellcheck disable=SC2016

load ../../support/helpers
load ../../support/run

setup() {
    in_landing_repository
}

@test "the fields of clean, and the stored form of a fresh start" {
    add_tasks 1
    agent 'touch work; exit 1'
    night 1 --attempts 1
    try 0 clean --json
    json '.data.leftovers | map([keys, .state]) == [[["name", "state", "what", "why"], "holds_work"]]'
    try 0 clean --failed --dry-run --json
    json '.data.leftovers[0].state == "spare"'
    try 0 clean --failed --json
    json '.data.leftovers[0].state == "removed"'
    try 0 reopen 1 --fresh
    same "$(strata fact get '#1' fresh)" yes
}

@test "junk is pointed out; the field and the stored form of undo --land" {
    add_tasks 1
    agent 'touch .env.example nohup.out server.pid work; chmod +x work; cp /bin/sh program'
    night 0
    try 0 report --json
    json '.data.remarks.tasks | map([.kind, (.text | sub(".*: "; ""))]) == [["junk", "nohup.out, server.pid, program"]]'
    person 0 undo 1 --drop --land --json
    json '.data | .landed and .outcome == "landing"'
    has "$(strata fact get strata:landing "revert $(git rev-parse main)")" 2
}

@test "the leftovers of uninit" {
    try 0 uninit --json
    json '.data.leftovers | length > 0 and all(keys == ["name", "state", "what", "why"] and .state == "spare")'
    try 0 uninit --clean --json
    json '.data | .data_kept and (.leftovers | all(.state == "removed"))'
    try 0 uninit --json
    json '.data | has("leftovers") | not'
}
