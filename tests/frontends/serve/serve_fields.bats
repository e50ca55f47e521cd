#!/usr/bin/env bats
# serve_fields.bats - the dashboard's commands, addresses, metrics and stored link.

load ../../support/helpers

setup() {
    program_alone
    in_workspace
    export XDG_STATE_HOME=$BATS_TEST_TMPDIR/state
    strata add first
}

teardown() {
    [ -z "${server:-}" ] || kill "$server"
}

@test "board, chain, blame and revert" {
    echo line >notes.md
    strata track notes.md
    try 0 board first --limit 1 --json
    json '.data | [.waiting, .ready, .claimed, .stopped, .closed] | all(has("count") and has("tasks"))'
    try 0 chain 1 --limit 1 --json
    json '.data | .more == false and .tasks[0].steps == 0'
    try 0 blame notes.md --limit 1 --as-of 2100-01-01 --json
    json '.data | .more == false and (.lines[0] | .text == "line" and .agent and .time)'
    try 0 revert notes.md --to 2100-01-01 --json
    json '.data | .file == "notes.md" and .changed == false'
}

@test "serve" {
    "$STRATA" serve --port 0 --by pat --new-key --json >started 3>&- &
    server=$!
    eventually test -s started
    read -r port key <"$XDG_STATE_HOME"/strata/serve/*/link
    jq -e --argjson port "$port" '.data | .started and .port == $port and .url' started
    ask() {
        curl -sSN --noproxy '*' -H "Authorization: Bearer $key" "http://127.0.0.1:$port/$1" "${@:2}"
    }
    ask api/run -d '["add", "second"]' | jq -e '.data.seq == 2'
    ask api/read -d '[["show", "2"]]' | jq -e '.[0].data.author == "pat"'
    ask 'api/show?arg=1' | jq -e '.data.title == "first"'
    for name in 'cases{kind=' 'tasks{state=' 'agents{state=' records log_bytes quarantined_bytes; do
        has "$(ask metrics)" $'\n'"strata_$name"
    done
    same "$(ask events -H 'Last-Event-ID: 0_0' | sed -n 's/^event: //p; /^change/q' | uniq | xargs)" "hello entry change"
}

@test "the server executes a new program in its own process" {
    mkdir bin
    cp "$STRATA" "$STRATA-serve" bin
    bin/strata serve --port 0 --json >started 3>&- &
    server=$!
    eventually test -s started
    read -r port key <"$XDG_STATE_HOME"/strata/serve/*/link
    shows_task() {
        curl -sS --noproxy '*' -H "Authorization: Bearer $key" "http://127.0.0.1:$port/api/show?arg=1" | jq -e '.data.title == "first"'
    }
    shows_task
    sleep 1 # the server notes its program after it has begun to answer

    cp "$STRATA-serve" bin/new
    mv bin/new bin/strata-serve
    eventually test "/proc/$server/exe" -ef bin/strata-serve
    shows_task
}
