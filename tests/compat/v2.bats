#!/usr/bin/env bats
# v2.bats - a workspace that version 0.2.0 wrote (make-state-v2.sh) shows everything.

load ../support/helpers

TEXT="one two-pi two-desk three five six inserted seven end-desk end-pi"

setup() {
    program_alone
    export STRATA_AGENT=ann GIT_CONFIG_GLOBAL=/dev/null GIT_CONFIG_NOSYSTEM=1
    tar -C "$BATS_TEST_TMPDIR" -xf "$BATS_TEST_DIRNAME/state-v2.tar.gz"
    cd "$BATS_TEST_TMPDIR/desk"
}

@test "stored edits give the same text and the same case on both copies" {
    try 0 -C ../pi merge-state "$PWD"
    for copy in desk pi; do
        cd "../$copy"
        same "$(strata fact get file:notes.md text | xargs)" "$TEXT"
        try 0 pending --json
        json '[.data.pending[].items[].value] | sort == ["two-desk", "two-pi"]'
        try 0 append notes.md later
        same "$(xargs <notes.md)" "$TEXT later"
        try 0 doctor
    done
}

@test "fields: version, changes, data, result_base64" {
    try 0 status --json
    json '.data.replicas[] | select(.name == "pi") | .version == "0.2.0"'
    try 0 log --limit 0 --json
    json 'any(.data.events[]; .kind == "edit" and (.changes | contains("+end-pi")))'
    try 0 inbox --agent bob --json
    json '.data[0].data == "payload"'
    try 0 op show bytes --json
    json '.data.result_base64 == "c3RyYXRhLXJlc3VsdCAxIGV4aXQ9MCBvdXQ9MSBlcnI9MCBjdXQ9MAr/"'
    try 0 log verify
}

@test "restored does not make an unpacked copy the coordinator" {
    try 0 restored --json
    json '.data.here == false'
}
