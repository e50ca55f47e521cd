#!/usr/bin/env bats
# v7-own-work.bats - what 0.7.0 adds with `clean`, `reopen --fresh`, `undo --land` and remarks on added files.

load ../support/helpers
load ../support/run

setup() {
    in_landing_repository
    add_tasks 1
}

@test "the fields of clean, and the stored form of a fresh start" {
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

@test "junk and credentials are pointed out; the field and the stored form of undo --land" {
    agent 'touch .env .env.example nohup.out server.pid work; chmod +x work; cp /bin/sh program'
    night 0
    try 0 report --json
    json '.data.remarks.tasks | map([.kind, (.text | sub(".*: "; ""))]) == [["credentials", ".env"], ["junk", "nohup.out, server.pid, program"]]'
    person 0 undo 1 --drop --land --json
    json '.data | .landed and .outcome == "landing"'
    has "$(strata fact get strata:landing "revert $(git rev-parse main)")" 2
}
