#!/usr/bin/env bats
# unit_options.bats - the options and fields of `sync --unit`.

load ../../support/pending
load ../../support/plans

setup() {
    program_alone
    in_repository
}

@test "sync --unit and --no-unit" {
    export HOME=$BATS_TEST_TMPDIR PATH=$BATS_TEST_TMPDIR/fakes:$PATH
    mkdir ~/fakes
    for program in systemctl loginctl launchctl; do ln -s /usr/bin/true ~/fakes/$program; done
    git init -q --bare ~/hub

    try 0 sync ~/hub --yes --json
    json '.data | has("unit") | not'
    try 0 sync --unit --json
    grep -qw auto "$(jq -r .data.unit.path <<<"$output")"
    try 0 sync --unit --watch 1m --json
    grep -qw 1m "$(jq -r .data.unit.path <<<"$output")"
    json '.data.unit | .enabled and (.path | test("/strata-sync-[0-9a-f]{16}[.]"))'
    try 0 uninit --json
    json '.data.unwired == ["sync-unit"]'
    try 0 sync --no-unit --json
    json '.data.unit_removed == false'
}
