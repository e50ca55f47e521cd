#!/usr/bin/env bats
# failed_commands.bats - a command that fails under `once` reaches a person.
# shellcheck disable=SC2016 # the commands expand their own variables

load ../../support/pending

setup() {
    program_alone
    in_workspace
    export EFFECTS=$BATS_TEST_TMPDIR/effects
}

send() { # KEY
    try 1 once --key="$1" -- sh -c 'echo x >>"$EFFECTS"; echo "smtp down" >&2; exit 1'
}

failures() {
    strata pending --json | jq -c '[.data.cases[].evidence.operations[].key] | sort'
}

succeed() { # PREFIX: more operations than a search reads without its cache
    for i in {1..35}; do strata once --key "$1$i" -- true; done
}

@test "the state and the replay stay; lists, pending and the note tell of the failure" {
    strata once --key fine -- true
    send m2
    send m2
    ran 1
    has "$stderr" "strata op again m2 --reason"
    try 0 op list
    has "$output" "m2: committed, but its command failed with exit code 1"
    has "$output" "fine: committed ("
    try 0 op show m2 --json
    json '.data | .state == "committed" and .exit_status == 1'
    waits command "operation m2 failed"
    has "$output" "exit code 1: smtp down"
}

@test "one case lists them; one runs again, and the others are accepted" {
    send a
    send "-it's"
    waits command "2 operations failed"
    answer again
    same "$(failures)" '["a"]'
    send "-it's"
    ran 3
    answer accept
    nothing_waits
    send a
    ran 3
}

@test "an accepted failure comes back only with a new run, and only a person accepts" {
    send a
    send b
    try 4 op accept a
    person 0 op accept a
    person 1 op accept a
    person 2 op accept
    same "$(failures)" '["b"]'
    person 0 op again a --reason "the server is back"
    send a
    same "$(failures)" '["a","b"]'
}

@test "an answer does not accept a failure that the person has not seen" {
    send a
    id=$(strata pending --json | jq -r '.data.cases[0].id')
    sleep 0.01
    send b
    person 3 op accept --all --case "$id"
    same "$(failures)" '["a","b"]'
}

@test "a long list shows the latest, and counts all" {
    for i in {1..10}; do send "k$i"; done
    try 0 pending --json
    json '.data.cases[0] | .evidence.count == 10 and (.answers | length) == 9'
    answer accept
    nothing_waits
}

@test "a run in which nothing happened is listed once no retry can come" {
    with_mishaps
    try 75 once --key a --nothing-happened-on 75 -- sh -c 'exit 75'
    try 115 once --key b --needs-approval -- true
    person 0 op reject b --reason no
    nothing_waits
    SOAK_CLOCK_S=180 waits command "operation a failed"
    has "$output" "nothing happened: exit status 75"
}

@test "the cache of the search hides no failure" {
    cache=$(strata status --json | jq -r .data.state_dir)/failed-commands
    send early
    succeed a
    same "$(failures)" '["early"]'
    [ -f "$cache" ]
    cp "$cache" ../old-cache
    send late
    same "$(failures)" '["early","late"]'

    LC_ALL=C sed 's/early/other/' ../old-cache >"$cache"
    same "$(failures)" '["early","late"]'

    # The cache of another ledger, which is shorter than this one.
    mkdir ../other
    (cd ../other && strata init --new -q && succeed b && strata status) >/dev/null
    cp "$(strata -C ../other status --json | jq -r .data.state_dir)/failed-commands" "$cache"
    same "$(failures)" '["early","late"]'
}
