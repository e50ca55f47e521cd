#!/usr/bin/env bats
# quarantine_fields.bats - the options and fields of `quarantine` and `doctor --fix`, and the stored form of a stand-in.

load ../../support/helpers

setup() {
    program_alone
    in_workspace
}

leave_a_stand_in() {
    strata fact set db host oslo
    strata fact set api port 1
    cp -a . ../backup
    sed -i s/oslo/rome/ .strata/log/*/*
    rm .strata/index-*
    try 0 doctor --fix --json
}

@test "the quarantine, and the options of doctor" {
    leave_a_stand_in
    json '.data.healthy and .data.quarantined == 1'
    try 0 quarantine list --json
    json '.data[0] | .kind == "changed" and .bytes > 0 and .name and .path and .time'
    name=$(strata quarantine list --quiet)
    try 0 quarantine show "$name" --json
    json '.data | .name and (.text | contains("rome"))'
    try 0 quarantine restore "$name" --dry-run --json
    json '.data | .name and .dry_run and .written == 1 and .outdated == 0 and .others == 0'
    try 0 quarantine dismiss "$name" --json
    json .data.name
    try 1 quarantine dismiss "$name"
    person 0 doctor --fix --replaced oslo --with rome --from ../backup --give-up-ledger
    same "$(strata fact get db host)" oslo
}

@test "a stand-in begins with the checksum that the next record names" {
    leave_a_stand_in
    jq -es '(.[0] | keys_unsorted[0]) == "for" and .[0].for == .[1].p' "$(grep -l rome .strata/log/*/*)"
}
