#!/usr/bin/env bats
# v10-people.bats - the people in `status`, and the titles of tasks in the timeline.

load ../support/helpers

setup() {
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
}

@test "an entry about a task has its title" {
    try 0 add 'Paint the boat'
    try 0 claim 1 --agent ann
    try 0 log --task 1 --json
    json '.data.entries | map([.action, .title]) == [["added", "Paint the boat"], ["claimed", "Paint the boat"]]'
}
