#!/usr/bin/env bats
# stored_targets.bats - the stored targets, fields and events of `strata notify`.

load ../../support/helpers

@test "a stored target gets an event with its fields" {
    program_alone
    export HOME=$BATS_TEST_TMPDIR XDG_STATE_HOME=$BATS_TEST_TMPDIR/state
    in_workspace
    person 0 notify add --json --per-hour 5 \
        --on needs-you,failed,silent,doubt,approval,review,conflict,overlap,removal -- true
    json '.data | .id == 1 and .per_hour == 5 and .command == ["true"] and (.on | length) == 9'
    store=$(echo ~/state/strata/serve/*/notify)
    echo '{"command":["tee","event"],"on":["failed"],"per_hour":20,"id":1}' >"$store/1.target"
    try 0 notify list --json
    json '.data[0] | .on == ["failed"] and has("sent_at") and .error == ""'
    person 0 notify test 1 --json
    json '.data.sent == [1]'
    jq -e '["schema_version", "workspace", "page", "id", "kind", "subject", "title", "since"] - keys == []' ~/event
    person 0 notify remove 1 --json
    json '.data.id == 1'
    person 1 notify test
}
