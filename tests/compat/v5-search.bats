#!/usr/bin/env bats
# v5-search.bats - the options and fields that 0.5.0 adds for search and knowledge graphs, and the text
# index that it shares with 0.4.0.
load ../support/helpers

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

@test "rows that 0.4.0 has indexed are indexed again" {
    find_old 0.4.0
    for round in 1 2 3; do
        strata fact set "note$round" text 明天去温室浇水
        strata fact set moving text "round$round"
        has "$("$old" search 明天去)" "note$round"
        strata fact set moving text "again$round"
        same "$(strata search 温室 | wc -l)" "$round"
        same "$(strata search moving | wc -l)" 1
        same "$("$old" search 明天去 | wc -l)" "$round"
    done
}
