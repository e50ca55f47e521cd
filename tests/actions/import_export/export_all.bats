#!/usr/bin/env bats
# export_all.bats - `strata export --all`.
# shellcheck disable=SC2016,SC2154

load ../../support/helpers

setup() {
    program_alone
    in_workspace git
    export STRATA_AGENT=ann
}

line() { # line TYPE FILTER: a line of that type passes the filter
    jq -es --arg type "$1" "map(select(.type == \$type)) | any($2)" ../all.jsonl
}

@test "it has tasks with results and comments, messages, operations, spends, files and history" {
    strata fact set api port 8080
    strata fact set api port 9090
    strata count builds +2
    strata add "index the photos" --data "all of them"
    strata add "water" --every 1d
    strata comment 1 "begin with May"
    strata claim 1
    strata "done" 1 --result "4,200 photos"
    strata send bob "is it done?" --create
    strata inbox --agent bob --ack
    strata once --key invoice -- echo receipt-4711
    strata budget set models 10 USD
    strata spend models 3 --key tokens -- true

    mkdir notes
    printf 'one\r\ntwo' >notes/plan.md
    echo old >notes/old.md
    touch notes/empty.md
    printf '\0\377png' >notes/logo.png
    strata track notes/ --all
    rm notes/old.md

    try 0 export --all --output ../all.jsonl --json
    json ".data.lines == $(wc -l <../all.jsonl)"
    head -n 1 ../all.jsonl | jq -e '.type == "workspace" and .format == 1'
    line fact '.entity == "api" and .attribute == "port" and .value == "9090"'
    line counter '.name == "builds" and .total == 2'
    line task '.seq == 1 and .data == "all of them" and .result == "4,200 photos" and .comments[0].text == "begin with May"'
    line task '.title == "water" and .every != null'
    line message '.from == "ann" and .to == "bob" and .text == "is it done?" and .acknowledged'
    line operation '.key == "invoice" and (.result | contains("receipt-4711"))'
    line budget '.name == "models"'
    line spend '.key == "tokens"'
    line ledger '.key == "invoice"'
    line event '.entity == "api" and .value == "8080"'
    line file '.path == "notes/plan.md" and .text == "one\r\ntwo" and (.deleted | not)'
    line file '.path == "notes/old.md" and .deleted and .text == "old\n"'
    line file '.path == "notes/empty.md" and .text == ""'
    line file ".path == \"notes/logo.png\" and .base64 == \"$(base64 notes/logo.png)\""
    same "$(jq -s 'map(select(.type == "file" or .type == "message")) | length' ../all.jsonl)" 5
}

@test "a replica without the ledger says that it lacks operations; --all takes no selection" {
    strata once --key invoice -- true
    mkdir ../pi
    strata init --name pi ../pi
    strata -C ../pi fact set api port 1
    strata -C ../pi merge-state . --adopt
    cp -a ../pi ../copy
    try 0 -C ../copy export --all
    has "$stderr" "export on the coordinator"
    has "$output" '"entity":"api"'

    try 2 export --all --entity api
    try 2 export --all --format csv
}
