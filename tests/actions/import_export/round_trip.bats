#!/usr/bin/env bats
# round_trip.bats - whatever `export` writes, `import` reads.
# shellcheck disable=SC2154 # try() sets $stderr

load ../../support/helpers

setup() {
    program_alone
    export XDG_STATE_HOME=$BATS_TEST_TMPDIR/state
    in_workspace git
}

use_every_feature() {
    strata fact set api port 80
    strata fact set api formula '=1+1'
    strata fact set api notes $' two\r\nlines, "quoted"\tand é '
    strata fact set api empty ''
    strata fact add api tag public
    strata fact add api type db --link
    strata count visits +3
    strata count strata:cost:USD +5
    echo text >NOTES.md
    strata track NOTES.md

    strata add one --key first --channel ci
    strata add two --after 1
    strata add brief --every "0 7 * * *"
    strata add asks
    strata claim 4
    strata release 4 --ask "which port?"
    strata send bob hello --create
    strata claim 1 --agent bob
    strata agent await bob

    person 0 rules --review --attempts 2 --check true
    person 0 rules --once-tool mcp__mail__send --key-from to
    strata append NOTES.md more
    person 0 access grant robot
    person 0 budget set ads 5 EUR
    person 0 pause --reason "main is broken"
    strata fact set api password leaked-0123456789
    person 0 redact leaked-0123456789 --yes
    for entity in retired usage-limit budget-wanted accepted-failures budget-warnings other-copy-decides; do
        person 0 fact set "strata:$entity" 1 1
    done
}

new_workspace() { # new_workspace NAME
    mkdir "../$1"
    strata init "../$1" --new >/dev/null
}

facts_of() { # facts_of DIR: all but the rules that only their command sets, and what names tasks or runs
    local left_out='"strata:once-tools", "strata:questions", "strata:schedule", "strata:accepted-failures"'
    strata --dir "$1" export 2>/dev/null | jq -cS "select(.entity | IN($left_out) | not) | del(.time, .agent)" | sort
}

@test "a script imports each format of a workspace that uses every feature, also twice" {
    use_every_feature >/dev/null
    for format in jsonl csv memory beads; do
        strata export --format "$format" >"../file.$format" 2>/dev/null
        new_workspace "$format"
        try 0 --dir "../$format" import "$PWD/../file.$format"
        has "$(strata --dir "../$format" export --format "$format" 2>/dev/null)" "$([ "$format" = beads ] && echo brief || echo public)"
        try 0 --dir "../$format" import "$PWD/../file.$format"
        try 0 import "../file.$format" --dry-run
    done
}

@test "a person's import brings every fact, and names the rule that it leaves out" {
    use_every_feature >/dev/null
    for format in jsonl csv; do
        strata export --format "$format" >"../file.$format" 2>/dev/null
        new_workspace "$format"
        person 0 --dir "../$format" import "$PWD/../file.$format"
        has "$output" "left out: strata:once-tools mail_send"
        has "$output" "left out: strata:schedule rules"
        same "$(facts_of "../$format")" "$(facts_of .)"
    done
}

@test "the export of an empty workspace is read" {
    for format in jsonl csv memory beads; do
        strata export --format "$format" >../file
        try 0 import ../file
    done
}

@test "the lines that 0.5.0 wrote for a once-only tool do not keep the facts out" {
    cat >../old.jsonl <<'END'
{"entity":"api","attribute":"port","value":"80","kind":"value","time":"2026-12-01T10:00:00.000Z"}
{"entity":"strata:once-tools","attribute":"mail_send","value":"0 3600000 300000 mcp__mail__send","kind":"value","time":"2026-12-01T10:00:00.000Z"}
END
    try 0 import ../old.jsonl
    has "$stderr" "strata rules"
    same "$(strata fact get api port)" 80
    hasnt "$(strata rules)" mail
}

@test "the export of a task as facts says that it is not for import" {
    strata add one >/dev/null
    try 0 export --entity '#1'
    has "$stderr" "does not read this file"
}
