#!/usr/bin/env bats
# A repair, a restore, a lost file or a conflict takes no protection away in silence.
# shellcheck disable=SC2154 # try() sets $stderr
load ../../support/helpers
load ../../support/lander

setup() {
    in_repository
    STATE=$PWD/.git/strata
}

hook() { # hook NAME CALL
    echo "{\"session_id\":\"s\",\"tool_name\":\"mcp__mail__send\",\"tool_use_id\":\"$2\",\"tool_input\":{}}" |
        env -u STRATA_AGENT "$STRATA" hook "$1"
}

second_copy() {
    git init -q --bare --template= ../hub
    git init -q --template= ../laptop
    git remote add origin "$TOP/hub"
    git -C ../laptop remote add origin "$TOP/hub"
    try 0 sync origin --yes
    try 0 -C ../laptop init
    try 0 -C ../laptop sync origin --yes
}

exchange() {
    try 0 sync
    try 0 -C ../laptop sync
    try 0 sync
}

conflict_of() { # conflict_of ENTITY
    strata pending --json | jq -c --arg name "$1" '.data.cases[] | select(.kind == "conflict" and .subject == $name)'
}

@test "doctor names the rules that a repair has set aside, and quarantine restore brings back what it may" {
    try 0 add one
    cp -R "$STATE/log" "$TOP/older"
    person 0 rules --once-tool mcp__mail__send
    person 0 pause
    cp "$TOP"/older/*/* "$STATE"/log/*/

    try 0 doctor --fix
    has "$output" "the rule for the once-only tool \`mail_send\` is in quarantine"
    has "$output" "the pause or rule"

    person 0 quarantine restore "$(ls "$STATE/quarantine")"
    try 0 doctor
    has "$output" "mail_send"
    hasnt "$output" "the pause or rule"
}

@test "a restore names the rules and holds of tasks that it undoes" {
    try 0 add one
    try 0 add two
    try 0 backup "$TOP/backup.tar.gz"
    person 0 update 1 --review
    person 0 update 2 --state held

    person 0 restore "$TOP/backup.tar.gz" --replace
    has "$output" "undone \`review yes\` of task 1"
    has "$output" "undone \`state held\` of task 2"
}

@test "a session that holds a task keeps its name after a restore, and without its file" {
    try 0 add one
    try 0 backup "$TOP/backup.tar.gz"
    hook session-start 0
    try 0 claim 1 --agent claude-1

    person 0 restore "$TOP/backup.tar.gz" --replace
    has "$(hook session-start 0)" claude-1

    rm -r "$STATE/sessions"
    has "$(hook session-start 0)" claude-1
}

@test "a check that another copy lifts at the same time holds until a person answers" {
    try 0 add one
    second_copy
    person 0 rules --check false
    person 0 -C ../laptop rules --check none
    exchange

    try 0 "done" 1 --no-code
    state_is 1 landing

    local conflict id
    conflict=$(conflict_of strata:landing)
    id=$(jq -r .id <<<"$conflict")
    same "$(jq -c '[.answers[].command | select(contains("--value"))]' <<<"$conflict")" "[]"
    try 4 resolve "$id" --take 1
    person 4 resolve "$id" --value yes
    person 0 resolve "$id" --take 1
    same "$(conflict_of strata:landing)" ""
}

@test "a person settles two rules for one once-only tool" {
    second_copy
    person 0 rules --once-tool mcp__mail__send --needs-approval
    person 0 -C ../laptop rules --once-tool mcp__mail__send --key-from to
    exchange

    person 0 resolve "$(conflict_of strata:once-tools | jq -r .id)" --take 1
    cases_are 0
}

@test "an agent's answer to a conflict skips no review" {
    try 0 add one
    person 0 rules --review
    second_copy
    try 0 update 1 --state held
    try 0 -C ../laptop update 1 --state blocked
    exchange

    local id
    id=$(conflict_of "#1" | jq -r .id)
    try 4 resolve "$id" --value "done"
    has "$stderr" "needs a review"
    try 0 resolve "$id" --value open
}

@test "doctor enters a recurring task again that the schedule has lost" {
    try 0 add brief --every 1h
    local attribute
    for attribute in rules changed_at; do
        person 0 fact unset strata:schedule "$attribute"
        try 1 doctor
        has "$output" "never run: 1"
        try 0 doctor --fix
        try 0 doctor
    done
}

@test "doctor names a lost list of views, and redact a lost list of backups" {
    try 0 view add queue
    try 0 view remove queue
    try 0 doctor
    hasnt "$output" "list of views"

    try 0 view add queue
    rm "$STATE/views/files"
    try 0 doctor
    has "$output" "the list of views is lost"

    try 0 fact set db password leaked-0123456789
    try 0 backup "$TOP/backup.tar.gz"
    rm "$STATE/backups"
    person 0 redact leaked-0123456789 --yes
    has "$output" "the list of backups is lost"
}

@test "redact names a commit whose file has the secret, or whose subject has it in lower case" {
    try 0 add "F3a9c0d17be24 has leaked"
    git commit -q --allow-empty -m "fix: f3a9c0d17be24 has leaked"
    person 0 redact F3a9c0d17be24 --yes
    has "$output" "$(git rev-parse HEAD)"

    try 0 fact set db password leaked-0123456789
    echo leaked-0123456789 >>file
    git commit -qam notes
    person 0 redact leaked-0123456789 --yes
    has "$output" "$(git rev-parse HEAD)"
}

@test "an older text of a check is refused until a person sets it again" {
    person 0 rules --check true
    local text=("$XDG_STATE_HOME"/strata/landing/*/*.check)
    person 0 rules --check false

    printf true >"${text[0]}"
    has "$(strata doctor)" "incomplete or outdated"
    person 0 rules --check true
    hasnt "$(strata doctor)" "incomplete or outdated"

    printf 'as 0.5.0 sets it' >"${text[0]}"
    hasnt "$(strata doctor)" "incomplete or outdated"
}
