#!/usr/bin/env bats
# v4-archive.bats - a snapshot of 0.4.0 opens, and an archive keeps what earlier releases wrote.

load ../support/helpers

setup() {
    program_alone
    in_workspace
    strata fact set api port 1
}

@test "a stored snapshot with each kind of line opens whole" {
    mkdir ../new .strata/snapshot
    cp "$BATS_TEST_DIRNAME/snapshot-v4.jsonl" .strata/snapshot/0000000000000001.jsonl
    cd ../new
    strata init --new
    strata merge-state ../work
    same "$(strata fact get db host) $(strata count runs) $(strata fact get file:N.md text | xargs)" "c 3 uno two"
    try 0 status --json
    json '.data | [.pending, .unseen] == [1, 1]'
    same "$(strata add next | cut -d @ -f 1)" 2
}

@test "the states of earlier releases are the same after an archive" {
    for version in 1 2 3; do
        mkdir "../v$version"
        tar -xzf "$BATS_TEST_DIRNAME/state-v$version.tar.gz" -C "../v$version"
        while read -r identity; do
            state=(--state-dir "${identity%/*}")
            before=$(strata "${state[@]}" status --json | jq -c '.data | [.digest, .pending, .unseen, .tasks]')
            try 0 "${state[@]}" archive --older-than 0 --force --json
            json '.data.records > 0'
            same "$(strata "${state[@]}" status --json | jq -c '.data | [.digest, .pending, .unseen, .tasks]')" "$before"
            touch "checked-$version"
        done < <(find "../v$version" -path '*strata/identity')
        [ -e "checked-$version" ]
    done
}
