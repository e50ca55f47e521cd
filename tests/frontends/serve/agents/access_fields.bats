#!/usr/bin/env bats
# access_fields.bats - the options and fields of `strata access`, and the routes for agents.

load ../../../support/helpers

setup() {
    program_alone
    in_workspace
}

teardown() {
    [ -z "${server:-}" ] || kill "$server"
}

@test "grant, list and revoke" {
    person 0 access grant ci --for 1d --tasks --channel a --channel b --rate 7 --waiting 3 --by pat --json
    json '.data.secret | test("^strata_[0-9a-f]{64}$")'
    person 0 access grant viewer --read-only -q

    try 0 access list --json
    json '.data[0] | [.name, .state, .by, .read_only, .tasks, .channels, .rate, .waiting, .revoked] ==
        ["ci", "valid", "pat", false, true, ["a", "b"], 7, 3, null] and .granted < .until'

    person 0 access revoke ci --json
    json '.data == {name: "ci", freed: true, tasks: 0, locks: 0}'
    try 0 access list --all --json
    json '.data | map(.state) == ["revoked", "valid"]'
}

@test "a route, its headers and its answer" {
    strata add parser >/dev/null
    person 0 access grant ci --json
    secret=$(jq -r .data.secret <<<"$output")

    mkfifo "$BATS_TEST_TMPDIR/started"
    XDG_STATE_HOME=$BATS_TEST_TMPDIR "$STRATA" serve --port 0 --json -q >"$BATS_TEST_TMPDIR/started" 3>&- &
    server=$!
    url=$(head -n 1 "$BATS_TEST_TMPDIR/started" | jq -r .data.url)

    run curl -q -s --noproxy '*' "${url}v1/next" -d '{"channel": ["default"], "term_ms": 60000}' \
        -H "Authorization: Bearer $secret" -H "Strata-Agent: job"
    json '[.schema_version, .data.seq, .data.holder] == [1, 1, "ci.job"]'
}
