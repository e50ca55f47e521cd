#!/usr/bin/env bats
# storage_fields.bats - the options and fields of `archive` and `redact`.

load ../../../support/helpers

setup() {
    program_alone
    in_workspace
}

@test "the fields of the commands" {
    strata fact set api port 1
    try 0 archive --older-than 0 --force --json
    json '.data | [.dry_run, .records, .ledger_entries, .segments_removed, .archives_removed] == [false, 1, 0, 1, 0]
        and .bytes_before > 0 and .bytes_after > 0'
    try 0 archive list --json
    json '.data.parts[0] | .first == 1 and .last == 1 and .bytes > 0 and .from == .to and (.path | endswith(".jsonl.gz"))'
    try 0 archive --older-than 0 --drop --yes
    person 0 archive auto --older-than 1s --drop --yes
    try 0 archive list --json
    json '.data | .parts[0].path == null and .rule == {on: true, older_than_ms: 1000, drop: true}'
    try 0 archive auto --off --json
    json '.data.on == false'
}

@test "the options and fields of redact" {
    strata fact set db password hunter2-hunter2
    strata once -k hunter2-hunter2 -- true
    try 0 redact --fact db password --dry-run --json
    json '.data | .dry_run and .records == 1 and .ledger == 0 and .files == 0 and (.order | length) == 8'
    try 4 redact hunter2-hunter2
    try 3 redact - --yes --json <<<hunter2-hunter2
    try 0 redact --dry-run --json
    json '.data.leftovers[0] | .kind == "state" and .name != "" and .advice != ""'
    json '.data.order == null'

    # The key is no failure of a later redaction.
    strata fact set db other second-secret
    try 0 redact second-secret --yes
}

@test "a dry run of redact has the places" {
    strata fact set db password hunter2hunter2
    try 0 redact --fact db password --dry-run --json
    json '.data.places == [{kind: "fact", name: "db password", count: 1}]'
}
