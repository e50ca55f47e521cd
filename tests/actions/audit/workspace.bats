#!/usr/bin/env bats
# workspace.bats - the audit of Strata's own log and ledger.

load ../../support/helpers

setup() {
    program_alone
    in_workspace
}

lose_update() {
    strata fact set api "$1" first-value
    strata fact set api "$1" second-value --agent bob
    strata fact set api "$1" third-value
}

join() {
    mkdir ../box
    strata --dir ../box init --name box
    strata --dir ../box merge-state "$PWD"
}

@test "an overwrite is a finding until it is acknowledged" {
    lose_update port
    try 3 audit --json
    json '[.data.findings[] | .key, .records[].value] == ["api port", "first-value", "second-value", "third-value"]'
    try 3 audit
    has "$stderr" 'strata pending --unseen'
    try 2 audit --events --limit 1
    strata resolve "$(strata pending --unseen --json | jq -r '.data.pending[0].id')" --seen
    try 0 audit --json
    json '.data.accepted == 1'
}

@test "a write that expects the value has not lost it" {
    strata fact set api port 1
    strata fact set api port 2 --agent bob
    try 0 fact set api port 3 --expect 2
    hasnt "$stderr" 'had not read'
    strata fact unset api port --expect 3 --agent bob
    strata fact set api port 4 --expect-absent
    try 0 audit --json
    json '.data.guarantees.lost_update.checked == 3'
}

@test "concurrent writes lose nothing, but a write over a received value does" {
    strata fact set api port 1
    strata fact set api host 1
    join
    strata --dir ../box fact get api port --agent bob
    strata --dir ../box fact set api port 2 --agent bob
    strata --dir ../box fact set api host 2 --agent bob
    strata fact set api port 3
    strata merge-state ../box
    try 0 audit
    strata fact set api host 3
    strata --dir ../box merge-state "$PWD"
    try 3 --dir ../box audit --json
    json '[.data.findings[].key] == ["api host"]'
    json 'any(.data.limits[]; .text | test("This replica has .* ledger"))'
}

@test "repeats that Strata allows are no findings" {
    # shellcheck disable=SC2016 # the command kills the process that runs it
    dies=(sh -c 'if mkdir "$0"; then kill -9 $PPID; fi')
    for class in idempotent keyed naked; do
        options=(--key "$class" --class "$class")
        [ "$class" != keyed ] || options+=(--valid-for 1h)
        run ! strata once "${options[@]}" -- "${dies[@]}" "$class"
        [ "$class" != naked ] || eventually person 0 op settle naked --outcome retry --evidence "not sent"
        strata once "${options[@]}" -- "${dies[@]}" "$class"
    done
    run ! strata once --key refused --nothing-happened-on 1 --retry 1 --retry-in 1ms -- false
    strata add task
    for step in claim release claim "done" reopen "done" reopen claim; do
        strata "$step" 1
    done
    strata checkpoint 1 --data half
    strata handoff 1 bob
    strata claim 1 --agent bob
    same "$(strata audit --events | jq -rs 'map(select(.type == "acquire")) | last.agent')" bob
    strata "done" 1 --agent bob
    strata reserve src
    same "$(strata audit --events | grep -c '"effect"')" 8
    try 0 audit
    has "$output" 'does not judge reservations'
}

@test "it reads archives, and says what was dropped" {
    lose_update port
    token=$(strata lock acquire deploy)
    before=$(strata audit --json | jq .data.findings)
    strata archive --older-than 0s
    try 3 audit --json
    json --argjson before "$before" '.data.findings == $before'
    strata archive --older-than 0s --drop --yes
    strata lock release deploy --token "$token"
    strata fact set api port fourth-value
    try 0 audit
    has "$output" 'No archive here has the events 1 to'
    has "$output" 'were dropped'
    lose_update host
    try 3 audit
}

@test "it says that texts were redacted, and shows none" {
    lose_update port
    strata once --key k -- echo second-value
    strata redact second-value --yes
    try 3 audit --json
    json '.data.guarantees.repeated_effect.verdict == "kept"'
    has "$output" 'Texts were redacted'
    hasnt "$output$(strata audit --events)" second-value
}

@test "a forced move is a gap" {
    strata lock acquire deploy
    join
    person 0 --dir ../box coordinator move --force --reason gone
    try 0 --dir ../box audit
    has "$output" 'moved by force'
}

@test "an edit of a view replaces only the write that the view showed" {
    strata fact set api port 1
    strata view add facts --file F.md
    sed 's/| 1 |/| 3 |/' F.md >edited
    strata fact set api port 2 --agent bob
    cp edited F.md
    strata status
    try 0 audit --events
    json -s 'map(select(.key == "api port") | [.value, (.replaces | length)]) == [["1", 0], ["2", 1], ["3", 0]]'
}
