#!/usr/bin/env bats
# v6-audit.bats - `audit --landing`, its fields and exit statuses.

load ../support/helpers
load ../support/run

@test "the fields and exit statuses of the audit of landing" {
    in_landing_repository
    try 2 audit --landing --events
    try 2 audit --landing events.jsonl

    add_tasks 1
    agent 'echo work >work'
    night 0
    try 0 audit --landing --json
    json '.data | keys == ["counts", "findings", "limits", "listed", "more", "other_commits", "tasks"]'
    json '.data.counts | keys == ["added_done", "check_only", "never_there", "no_code", "not_landed", "reverted",
        "rule_lifted", "taken_off", "unchecked", "unverified", "verified", "waived"]'

    git revert --no-edit main
    try 3 audit --landing --json
    json '.data.findings[0] | keys == ["commit", "kind", "reverted_by", "seq", "target", "title", "why"]'
    json '.data.other_commits[0] | keys == ["author", "commit", "subject", "target"]'

    try 3 audit --landing --quiet
    same "$output" ''
}
