#!/usr/bin/env bats
# request_rules.bats - the rules about pull requests: options, fields and stored forms.
# shellcheck disable=SC2016

load ../../support/helpers
load ../../support/run

setup() {
    in_landing_repository
    git init -q --bare "$TOP/origin.git"
    git remote add origin "$TOP/origin.git"
    git push -q origin main
}

@test "the options, their fields, and where they are stored" {
    person 0 rules --land origin/main --via github --auto-merge --open-requests 3
    try 0 rules --json
    json '.data[0].landing | [.via, .auto_merge, .open_requests] == ["github", true, 3]'
    has "$(strata rules)" 'land: origin/main, via: github, auto-merge: yes, open requests: 3'
    same "$(strata fact get strata:landing via)" yes
    same "$(strata fact get strata:landing open_requests)" 3

    person 0 rules --via 0 --no-auto-merge --open-requests 0 --land origin/night --from origin/main
    try 0 rules --json
    json '.data[0].landing.from == "origin/main"'

    person 0 rules --from 0
    try 0 rules --json
    json '.data[0].landing | keys == ["check", "check_timeout_ms", "checks", "known", "lands", "method", "target"]'
}

@test "they need a target on a remote, and exclude each other" {
    person 2 rules --via github
    has "$output" "--via needs a target on a remote"
    person 2 rules --from origin/main
    person 2 rules --land origin/main --from origin/main
    person 2 rules --land origin/night --from main
    person 2 rules --land origin/night --from origin/main --via gitea
    person 2 rules --auto-merge --no-auto-merge
    person 2 rules --open-requests 1001

    person 0 rules --land origin/main --via gitea
    person 2 rules --land main
    person 2 rules --channel docs --land origin/night --from origin/main
    person 0 rules --channel docs --land origin/night --from origin/main --via none
}

@test "only a person sets them, and no agent moves a task out of them" {
    add_tasks 1
    person 0 rules --land origin/main --via github
    try 4 rules --via 0
    try 4 rules --auto-merge
    try 4 rules --open-requests 100
    try 4 rules --from origin/other

    person 0 rules --channel direct --via none
    person 0 rules --channel eager --auto-merge
    try 4 update 1 --channel direct
    try 4 update 1 --channel eager
}

@test "a machine that lacks the command does not know the rule" {
    person 0 rules --land origin/main --via github
    rm "$HOME"/.local/state/strata/landing/*/*.via
    try 0 rules --json
    json '.data[0].landing.known == false'
}
