#!/usr/bin/env bats
# habits.bats - what users type because other programs accept it. STRATA: the program.

load ../../support/helpers

setup() {
    program_alone
    in_workspace
}

add_tasks() {
    for title; do
        try 0 add "$title"
    done
}

@test "a bare group lists its subcommands, and is still a usage error" {
    try 2 dep
    has "$stderr" "dep add"
    has "$stderr" "dep remove"
    same "$output" ""
}

@test "--ttl and --term are one option, and so are --sandbox and --confine" {
    add_tasks one
    try 0 claim 1 --agent ann --ttl=25m
    has "$output" "25 min"
    try 0 lock acquire deploy --agent ann --term 1m
    try 2 claim 1 --agent ann --ttl 1m --term 2m
    has "$stderr" "given twice"
    try 2 rules --sandbox-read
    has "$stderr" "--confine-read needs a value"
    try 2 list --ttl 1m
}

@test "cancel and reopen take several tasks, and go on after one that fails" {
    add_tasks one two three
    try 2 cancel 1 obsolete
    same "$(strata list --state cancelled --json | jq -c .data)" "[]"

    try 1 cancel 1 99 3
    same "$(strata list --state cancelled --json | jq -c '[.data[].seq]')" "[1,3]"
    try 0 reopen 1 3 --json
    same "$(jq -sc '[.[].data.seq]' <<<"$output")" "[1,3]"
}

@test "list --state finds finished tasks, and its limit counts only those" {
    add_tasks one two three four
    try 0 update 3 --state failed
    try 0 update 4 --state failed
    same "$(strata list --state failed --limit 1 --json | jq -c '[.data[].seq]')" "[3]"
    same "$(strata list --state open --json | jq -c '[.data[].seq]')" "[1,2]"
}

@test "a near miss of a state gets a warning, and a custom state none" {
    add_tasks one
    try 0 update 1 --state opne
    has "$stderr" 'did you mean `open`'
    try 0 update 1 --state blocked
    hasnt "$stderr" "did you mean"
    try 0 list --state faild
    has "$stderr" "--state failed"
}

@test "completion knows clients, tasks, branches and topics" {
    add_tasks $'one\ttitle' two
    same "$(strata __complete -- run cl)" claude
    for words in show undo "dep add 1" "add x --after"; do
        # shellcheck disable=SC2086 # a list of words
        same "$(strata __complete -- $words "" | cut -f 1,3 | xargs)" "1 2"
    done
    has "$(strata __complete -- help sand)" sandbox

    git init -q
    git -c user.name=ann -c user.email=ann@example.invalid commit -q --allow-empty -m Begin
    git branch release
    git branch 'rel;x'
    same "$(strata __complete -- rules --land rel)" release
}

@test "each topic of help leads to a page that exists, and synonyms lead to topics" {
    strata help topics >topics
    [ "$(wc -l <topics)" -gt 20 ]
    while read -r topic; do
        try 0 help "$topic"
        [ -f "$BATS_TEST_DIRNAME/../../../docs/${lines[0]##*docs/}" ]
    done <topics

    try 0 help Exit codes
    has "$output" reference/json.md
    try 0 help git
    has "$output" reference/git.md
    try 0 help epic
    has "$output" "strata help add"
    try 0 help secret
    has "$output" reference/secret-screen.md
    has "$output" "strata help redact"
}

@test "restore of a tracked file leads to revert, also if the file is gone" {
    mkdir notes
    echo note >'notes/my day.md'
    try 0 track notes/
    run ! strata restore 'notes/my day.md'
    has "$output" "strata revert 'notes/my day.md' --to 1h"
    hasnt "$output" --replace

    rm 'notes/my day.md'
    for path in 'notes/my day.md' notes/; do
        try 1 restore "$path"
        has "$stderr" "strata revert"
    done
}

@test "whoever wants to stop syncing is not sent to a task" {
    has "$(strata help stop syncing)" "strata help sync"
    try 2 stop syncing
    has "$stderr" "strata sync --no-unit"
}
