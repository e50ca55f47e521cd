#!/usr/bin/env bats
# people.bats - the people in `status`, and the titles of tasks in the timeline.

load ../../../support/helpers

setup() {
    program_alone
    in_workspace
}

@test "status lists the Git user that the folder's name stands for" {
    unset STRATA_AGENT
    try 0 status --json
    json '.data | has("people") | not'

    git init -q
    git config user.name 'Ann Lee'
    echo note >notes.md
    try 0 track notes.md
    try 0 status --json
    json '.data | .people == [{agent, replica: .name, author: "Ann Lee"}]'

    echo more >>notes.md
    try 0 status --agent Ann-Lee # as an imported commit names its author
    has "$(strata log -p notes.md)" "edited by Ann Lee on "
}

@test "an entry about a task has its title" {
    try 0 add 'Paint the boat'
    try 0 claim 1 --agent ann
    try 0 log --task 1 --json
    json '.data.entries | map([.action, .title]) == [["added", "Paint the boat"], ["claimed", "Paint the boat"]]'
}

@test "a save has the same author in blame, in its diff and in the timeline" {
    unset STRATA_AGENT
    echo note >notes.md
    try 0 track notes.md
    echo more >>notes.md
    try 0 status --agent main

    has "$(strata blame notes.md | tail -n 1)" "main on "
    has "$(strata log -p notes.md)" "edited by main on "
    try 0 log notes.md --json
    json '.data.entries[-1] | .agent != "main" and .author == "main" and (.text | contains("by main on "))'
}
