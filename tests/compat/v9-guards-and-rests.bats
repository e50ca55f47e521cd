#!/usr/bin/env bats
# v9-guards-and-rests.bats - exemptions from a guard, and the link from a rest to its partial task.
# shellcheck disable=SC2016

load ../support/helpers
load ../support/run

setup() {
    in_landing_repository
}

@test "a file below .github is exempt only if the rule says so, also in the rules file" {
    add_tasks 3
    person 0 rules --guard .github --guard '!.github/FUNDING.yml'
    person 0 rules --save
    git add -A && git commit -qm rules
    person 0 rules --task 1 --guard .github
    agent 'mkdir -p .github; if [ "$T" = 3 ]; then touch .github/ci.sh; else touch .github/FUNDING.yml; fi'
    night 1 --task 1
    night 1 --task 2,3
    states_are landing,done,landing
}

@test "a rest is linked to the task whose rule it follows" {
    add_tasks 1
    agent 'touch work; echo "Partial: no items."'
    night 1
    same "$(strata fact get strata:landing 'rest #2')" '#1'
}
