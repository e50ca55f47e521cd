#!/usr/bin/env bats
# v4-backup.bats - a backup of 0.4.0, and the options and fields of `backup` and `restore`.

load ../support/helpers

@test "a backup of 0.4.0 is restored, and backed up again" {
    program_alone
    cd "$BATS_TEST_TMPDIR"
    fields='["file", "bytes", "time", "workspace", "name", "digest", "records", "position"] - keys == []'
    try 0 restore "$BATS_TEST_DIRNAME/backup-v4.tar.gz" --offline --json
    json ".data.backup | $fields"
    json '.data | has("state_dir") and has("replaced") and .newer == 0 and .remotes == []'
    json '.data | .ledger_kept == false and .here == false and .backup.position > 0'
    same "$(strata fact get api port)" 9090
    has "$(strata show 1)" "paint the shed"
    same "$(strata backup again --quiet)" again
    try 0 backup again --overwrite --json
    json ".data | $fields"
    try 0 restore again --dry-run --json
    json '.data.backup.name == "desk"'
    person 0 restore again --replace --decide --by ann
    strata lock acquire door --agent ann
}

@test "restore names the project, and takes --other-project" {
    program_alone
    in_workspace
    strata fact set db password hunter2hunter2
    strata backup ../own
    try 0 restore ../own --dry-run --json
    json '.data.backup | (.project | endswith("/work")) and .other_project == false'
    try 0 restore "$BATS_TEST_DIRNAME/backup-v4.tar.gz" --dry-run --json
    json '.data.backup | has("project") and .project == null and .other_project'
    try 0 restore "$BATS_TEST_DIRNAME/backup-v4.tar.gz" --replace --other-project --offline
}
