#!/usr/bin/env bats
# v2.bats - what version 0.2.0 adds for scripts, checked in a workspace that it wrote (make-state-v2.sh).

load ../support/helpers

TEXT="one two-pi two-desk three five six inserted seven end-desk end-pi"

setup() {
    program_alone
    export STRATA_AGENT=ann GIT_CONFIG_GLOBAL=/dev/null GIT_CONFIG_NOSYSTEM=1
    tar -C "$BATS_TEST_TMPDIR" -xf "$BATS_TEST_DIRNAME/state-v2.tar.gz"
    cd "$BATS_TEST_TMPDIR/desk"
}

in_new_clone() {
    git init -q --bare ../hub
    git clone -q ../hub ../clone
    cd ../clone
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

@test "renewals and releases answer in JSON" {
    in_new_clone
    try 0 init --new
    token=$(strata lock acquire db)
    try 0 lock renew db --token "$token" --json
    json ".data | .name == \"db\" and .token == $token"
    try 0 fence db "$token" --json
    json ".data | .name == \"db\" and .token == $token and .held"
    try 0 lock release db --token "$token" --json
    json ".data | .name == \"db\" and .token == $token and .held == false"
    token=$(strata reserve src)
    try 0 reserve release src --token "$token" --json
    json ".data | .pattern == \"src\" and .token == $token and .held == false"
}

@test "restored" {
    try 0 restored --json
    json '.data.here == false'
    in_new_clone
    try 0 init --new
    try 0 restored --by eve --reason snapshot --json
    json .data.here
    try 117 once --key unknown -- true
    person 0 coordinator clear --by eve --evidence checked
    try 0 once --key new -- true
}

@test "--git-records" {
    in_new_clone
    try 0 init --git-records --help
    try 0 init --new
    try 0 sync origin --yes --git-records
    has "$(git config --get-all remote.origin.fetch)" refs/strata/
    [ -x .git/hooks/pre-push ]
}

@test "help --all" {
    try 0 help --all
    has "$output" restored
    has "$output" merge-state
}
