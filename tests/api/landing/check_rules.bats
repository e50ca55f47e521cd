#!/usr/bin/env bats
# check_rules.bats - the rules that repeat checks and run them ahead: options, fields and stored forms.

load ../../support/helpers
load ../../support/run

setup() {
    in_landing_repository
}

@test "the options, their fields, and where they are stored" {
    person 0 rules --check-retries 2 --check-jobs 4
    try 0 rules --json
    json '.data[0].landing | [.check_retries, .check_jobs] == [2, 4]'
    strata rules | grep -F 'check retries: 2, check jobs: 4'
    same "$(strata fact get strata:landing check_retries)" 2
    same "$(strata fact get strata:landing check_jobs)" 4

    person 0 rules --check-retries 0 --check-jobs 0
    try 0 rules --json
    json '.data[0].landing | has("check_retries") or has("check_jobs") | not'
}

@test "a task inherits each of them by itself" {
    add_tasks 1
    person 0 rules --check-retries 2 --check-jobs 4
    person 0 rules --task 1 --check-retries 1
    try 0 show 1 --json
    json '[.. | objects | select(has("check_jobs")) | .check_retries, .check_jobs] == [1, 4]'
}

@test "only a person sets them, and within their bounds" {
    try 4 rules --check-retries 1
    try 4 rules --check-jobs 2
    person 2 rules --check-retries 11
    person 2 rules --check-jobs 33
    person 0 rules --check-retries 10 --check-jobs 32
}
