#!/usr/bin/env bats
# v5-safety.bats - the flags and fields that 0.5.0 adds to `restore` and `redact`.

load ../support/helpers

setup() {
    program_alone
    in_workspace
    strata fact set db password hunter2hunter2
}

@test "restore names the project, and takes --other-project" {
    strata backup ../own
    try 0 restore ../own --dry-run --json
    json '.data.backup | (.project | endswith("/work")) and .other_project == false'
    try 0 restore "$BATS_TEST_DIRNAME/backup-v4.tar.gz" --dry-run --json
    json '.data.backup | has("project") and .project == null and .other_project'
    try 0 restore "$BATS_TEST_DIRNAME/backup-v4.tar.gz" --replace --other-project --offline
}

@test "a dry run of redact has the places" {
    try 0 redact --fact db password --dry-run --json
    json '.data.places == [{kind: "fact", name: "db password", count: 1}]'
}
