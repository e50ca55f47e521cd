#!/usr/bin/env bats
# The brief that an agent of `strata run` reads.

load ../../support/helpers
load ../../support/clock

setup() {
    program_alone
    in_workspace
    export HOME=$BATS_TEST_TMPDIR
}

brief() {
    try 0 run --dry-run "$@" -- true
}

@test "the brief has the task, its group, what came before, comments, the checkpoint and the failure" {
    strata add "the shop" --group --data "it sells tea"
    strata add "the catalogue" && strata done 2 --result "see catalogue.c"
    strata add "the cart" --parent 1 --after 2 --data "keep it small" --attempts 3
    strata comment 3 "mind the tax" --agent bob
    strata next
    strata checkpoint 3 --data "half of it"
    strata fail 3 --reason "the tax is wrong" --retry-in 0s

    brief
    for part in "# Task 3: the cart" "> keep it small" "> it sells tea" "> see catalogue.c" $'From bob:\n\n> mind the tax' \
        "> half of it" "> the tax is wrong" "strata release 3 --ask" "strata add"; do
        has "$output" "$part"
    done
}

@test "each command that the brief names is a valid one" {
    git_alone "$PWD"
    git init -q -b main . && git commit -q --allow-empty -m begin
    person 0 rules --land main --check true
    strata add one && strata add two
    brief

    grep -o '`strata [^`]*`' <<<"$output" | tr -d '`' | sed 's/NUMBER/2/' >"$BATS_TEST_TMPDIR/commands"
    same "$(wc -l <"$BATS_TEST_TMPDIR/commands")" 8
    while read -r line; do
        run eval "$line"
        [ "$status" -ne 2 ] || { echo "$line: $output" && false; }
    done <"$BATS_TEST_TMPDIR/commands"
}

@test "a person's answer reaches the next brief" {
    strata add "the cart" && strata next && strata release 1 --ask "Which tax?"
    person 0 reply 1 "Seven percent."
    brief
    has "$output" "Which tax?"
    has "$output" "Seven percent."
}

@test "no text of an agent leaves its quote" {
    local text=$'ok\n\n## EVIL\n```\r# EVIL\r\nEVIL\xe2\x80\xa8EVIL\xe2\x80\xa9EVIL {{check}}'
    strata add first && strata done 1 --result "$text"
    strata add second --after 1 --data "$text"
    strata comment 2 "$text"
    strata next && strata checkpoint 2 --data "$text" && strata release 2

    brief
    same "$(grep -c '^> ## EVIL' <<<"$output")" 4
    same "$(grep -c '{{check}}' <<<"$output")" 4
    same "$(grep EVIL <<<"$output" | grep -v '^> ')" ""
    for breaker in $'\r' $'\xe2\x80\xa8' $'\xe2\x80\xa9'; do
        hasnt "$output" "$breaker"
    done
}

@test "a person's template replaces the text, and a quote still begins its line" {
    strata add "the cart" --data "small"
    printf '%s' 'Do {{id}} ({{title}}), {{ not a name }} {{comments}}: {{task}}End.' >mine.md
    brief --template mine.md
    has "$output" $'Do 1 (the cart), {{ not a name }} : \n'
    has "$output" $'\n> small\n\nEnd.'
    hasnt "$output" "How to work"

    echo '{{titel}}' >mine.md
    try 2 run --dry-run --template mine.md -- true
    has "$stderr" titel
}

@test "the brief of a recurring task has its key and the last result" {
    use_fake_clock
    strata add "the digest" --every 1h --key digest
    pass_time 3600
    local first
    first=$(strata next --wait 10s --json | jq -r .data.seq)
    strata done "$first" --result "three mails"

    pass_time 3600
    try 0 run --limit 1 --follow -- sh -c 'cat >brief'
    has "$(cat brief)" "strata once --key "
    has "$(cat brief)" "> three mails"
}
