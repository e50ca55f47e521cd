#!/usr/bin/env bats
# evidence.bats - an operation keeps its command, its task and its last output.

load ../../../support/helpers
load ../../../support/clock

setup() {
    program_alone
    in_workspace
}

teardown() {
    rm -f running
}

prints() {
    [[ $(strata op output "$1") == *"$2"* ]]
}

@test "a person sees the exact command before approving it" {
    try 115 once -k pay --needs-approval -- printf '<%s>' "it's" '' 'a b' '$HOME'
    try 113 once -k pay --needs-approval -- echo harmless
    rm .strata/strong/index-*
    try 0 op show pay
    has "$output" "command: printf '<%s>'"
    try 0 op show pay --json
    json --arg here "$(pwd -P)" '.data | .directory == $here and .asked_by == "ann"'
    same "$(sh -c "$(jq -r .data.command <<<"$output")")" "<it's><><a b><\$HOME>"
}

@test "--private keeps the command out of the state" {
    try 0 once -k open -- true s3cret
    stored=$(printf 'true s3cret' | base64)
    same "$(grep -rh "$stored" .strata/strong/log | wc -l)" 1
    try 0 once -k hidden --private -- true s3cret
    try 0 op begin -k steps --private --params 'true s3cret'
    same "$(grep -rh "$stored" .strata/strong/log | wc -l)" 1
    try 0 op list --json
    json '[.data[].command] == ["", "true s3cret", ""]'
}

@test "a long command, or one that is not text, runs and shows safely" {
    try 0 once -k odd -- true $'\e[2J\xff' "$(printf 'x%.0s' {1..20000})"
    try 0 op show odd
    has "$output" '\x1b[2J\xff'
    has "$output" "cut here"
}

@test "an operation belongs to the task that its agent holds" {
    strata add one && strata add two && strata claim 2
    strata once -k mine -- true
    strata once -k other --agent bob -- true
    strata work --agent cem --wait 0s -- "$STRATA" once -k worked -- true
    try 0 op list --json
    json '[.data[].task] == ["2", "", "1"]'
    try 0 op list --task '#2' --json
    json '[.data[].key] == ["mine"]'
}

@test "the output can be read while the command runs, and after a kill" {
    touch running
    "$STRATA" once -k deploy -- sh -c 'echo step 1; echo trouble >&2; while [ -e running ]; do sleep 0.05; done' 3>&- &
    eventually prints deploy trouble
    kill -9 $!
    rm running
    try 0 op show deploy
    has "$output" $'step 1\ntrouble'
}

@test "the output stays after a timeout and after a refusal" {
    use_fake_clock
    try 117 once -k slow --timeout 1m -- sh -c "echo waiting; $outlast_timeout"
    prints slow waiting
    try 75 once -k busy --nothing-happened-on 75 -- sh -c 'printf "busy\377\0!"; exit 75'
    try 0 op output busy --json
    json '.data == {output: "busy\ufffd\ufffd!", output_cut: false}'
}

@test "exactly the last 64 KB stay, in a file of bounded size" {
    seq 200000 >numbers
    for size in 65535 65536 65537 98304 98305 1000003; do
        strata once -k "$size" -- head -c "$size" numbers >/dev/null
        cmp <(strata op output "$size") <(head -c "$size" numbers | tail -c 65536)
    done
    same "$(find .strata/output -type f -size +100k)" ""
}

@test "a reader never gets a mix of old and new output" {
    touch running
    "$STRATA" once -k fast -- sh -c 'seq 1000000 9999999; rm running' >/dev/null 3>&- &
    eventually prints fast 0
    while [ -e running ]; do
        strata op output fast -q | sed '1d;$d' | awk 'NR > 1 && $1 != last + 1 { exit 1 } { last = $1 }'
    done
    wait $!
}

@test "old output goes, but successes do not displace a failure" {
    try 1 once -k failure -- sh -c 'echo why; exit 1'
    touch -t 200001010000 .strata/output/*
    strata once -k recent -- echo kept
    seq -f '.strata/output/done/%016g' 999 | xargs touch -t 201001010000
    strata once -k newest -- echo kept
    same "$(find .strata/output/done -type f | wc -l)" 751
    prints recent kept
    prints failure why
    sleep 0.01
    strata op prune --older-than 1ms
    same "$(find .strata/output -type f -size +0)" ""
}

@test "if the output cannot be kept, the command still runs" {
    touch .strata/output
    try 0 once -k k -- echo hello
    same "$output" hello
    has "$stderr" "cannot keep"
}
