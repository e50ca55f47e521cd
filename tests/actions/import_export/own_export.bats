#!/usr/bin/env bats
# own_export.bats - a workspace that imports its own export of tasks gets no task twice.

load ../../support/helpers

setup() {
    program_alone
    in_workspace
}

titles() {
    strata list --all --json | jq -r '.data | sort_by(.seq) | map(.title) | join(",")'
}

adds() { # adds COUNT FILE [OPTION...]
    try 0 import "${@:2}" --json
    json ".data.added == $1"
}

@test "tasks without a key come back as themselves, with their links" {
    strata add first
    strata add second --after 1
    strata add keyed --key api-1 --after 2
    strata 'done' 1
    strata export --format beads >issues.jsonl

    adds 0 issues.jsonl --dry-run
    adds 0 issues.jsonl
    same "$(titles)" first,second,keyed
    same "$(strata ready --json | jq -r '.data[].title')" second

    strata export --format beads >again.jsonl
    adds 0 again.jsonl
    json '.data.changed == 0'
}

@test "an edit of the export changes the task, and a new issue can wait for it" {
    strata add first
    strata export --format beads | jq -c '.title = "renamed"' >issues.jsonl
    echo '{"id":"bd-1","title":"new","dependencies":[{"depends_on_id":"strata-1","type":"blocks"}]}' >>issues.jsonl

    adds 1 issues.jsonl
    same "$(titles)" renamed,new
    same "$(strata ready --json | jq -r '.data[].title')" renamed
}

@test "the task of another workspace with the same number is another task, also in the next export" {
    strata add ours
    strata export --format beads >early.jsonl
    jq -c '.title = "theirs" | .created_at = "2020-01-01T10:00:00.000Z"' early.jsonl >theirs.jsonl
    adds 1 theirs.jsonl

    strata export --format beads >both.jsonl
    same "$(jq -r .id both.jsonl | LC_ALL=C sort | paste -sd, -)" strata-1,strata-1-own
    for file in both early theirs; do
        adds 0 $file.jsonl
        same "$(titles)" ours,theirs
    done
}
