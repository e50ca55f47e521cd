#!/usr/bin/env bats
# refused_edits.bats - an edit that Strata refuses costs only its own line, in each kind of queue.

load ../../../support/helpers

setup() {
    program_alone
    git_alone "$BATS_TEST_TMPDIR"
    in_workspace git
    git commit -q --allow-empty -m start
    git branch -M main
}

queue() { # [--adopt]
    for title in first second third; do strata add $title >/dev/null; done
    [ $# -eq 0 ] || echo '# Queue' >QUEUE.md
    try 0 view add queue "$@"
    person 0 rules --land main --check true
    person 0 rules --channel docs --check "true docs"
}

edit() {
    sed -i.old "$1" QUEUE.md
    rm QUEUE.md.old
}

field() {
    strata show "$1" --json | jq -r ".data.$2"
}

# refused SCRIPT: it changes the line of task 2. The edits of the lines around it count.
refused() {
    local line round=$((++rounds))
    line=$(grep -F '[seq:2]' QUEUE.md)
    edit "/\[seq:2\]/$1; s/first[0-9]*/first$round/; s/third[0-9]*/third$round/"
    try 0 list
    has "$stderr" "some of the edit could not be applied"
    same "$(grep -F '[seq:2]' QUEUE.md)" "$line"
    same "$(field 1 title) $(field 3 title)" "first$round third$round"

    try 0 add "new$round"
    same "$stderr" ""
    grep -q "new$round" QUEUE.md
}

each_refusal() {
    refused 's/\[seq:2\]/& [channel:docs]/'
    refused '{s/second/renamed/; s/\[ \]/[x]/; s/\[seq:2\]/& [channel:docs]/;}'
    refused 's/\[ \]/[x]/'
    refused 's/\[seq:2\]/& [depends:2]/'
    strata claim 2 --agent bob
    refused 'd'
}

@test "each kind of refusal in an adopted queue" {
    queue --adopt
    each_refusal
}

@test "each kind of refusal in a plain queue" {
    queue
    each_refusal
}

@test "the note names the restored line and the cause, and claims no record" {
    queue --adopt
    edit 's/\[seq:1\]/& [channel:docs]/'
    try 0 list
    has "$stderr" "QUEUE.md: the line of 1 is restored: "
    hasnt "$stderr" recorded

    edit 's/\[seq:2\]/& [state:blocked]/'
    same "$(field 2 state)" blocked
}
