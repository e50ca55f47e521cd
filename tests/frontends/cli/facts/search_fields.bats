#!/usr/bin/env bats
# search_fields.bats - the options and fields of `search`.

load ../../../support/helpers

setup() {
    program_alone
    in_workspace
}

@test "scripts get partial matches only with --partial" {
    strata fact set db engine "postgres for billing"
    try 0 search billing zebra --json
    json '.data.matches == []'
    same "$(strata search billing zebra --quiet)" ""
    try 0 search billing zebra --json --partial
    json '.data.matches | length == 1 and .[0].partial == true and .[0].entity == "db"'
    try 0 search billing --json --partial
    json '.data.matches[0].partial == false'
}

@test "a match in a tracked file has its lines" {
    printf 'one\ntwo\n' >notes.md
    strata track notes.md
    try 0 search two --json
    json '.data.matches[0] | .lines == [{number: 2, text: "two"}] and .more_lines == 0'
    has "$(strata search two --quiet)" 'file:notes.md text = one\ntwo'
}
