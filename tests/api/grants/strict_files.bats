#!/usr/bin/env bats
# strict_files.bats - files that cannot follow a lock: those that are never shared, and `lock --strict-files`.
# shellcheck disable=SC2016,SC2154

load ../../support/helpers
load ../../support/remote_ledger
load ../../support/share_command
load ../../support/locked_folders
load ../../support/clock

@test "the holder hears of each local file that it has changed, every time" {
    begin
    change='for file in jobs.db .last-id terraform.tfstate .state/cursor; do date +%N >>$file; done'
    mkdir a/.state
    locked a "$change" 2>/dev/null
    run -0 --separate-stderr locked a "$change"
    for name in 'jobs.db (database)' '.last-id (dot file)' 'terraform.tfstate (may hold' '.state/cursor (dot'; do
        has "$stderr" "$name"
    done

    sleep 0.1
    gives 1 locked a "cat jobs.db >/dev/null; $COUNT"
    gives 2 locked b "$COUNT"
    is_not_on_hub last-id
}

@test "a database is named by its content too" {
    begin
    locked a 'printf "SQLite format 3\0one" >jobs.data' 2>/dev/null
    run -0 --separate-stderr locked a 'printf two >>jobs.data'
    has "$stderr" "did not follow the release: jobs.data (database)"
}

@test "a file that is excepted, ignored or a tool's own stays quiet" {
    put a/.gitignore '*.db' .scratch/
    put a/.last-id 1
    begin
    strata -C a track --except .last-id
    gives "" locked a 'mkdir .scratch .claude; for file in jobs.db .last-id .scratch/x .claude/x .n.md.swp; do
        echo 2 >$file; done; : >.lock; : >.gitkeep' --strict-files
}

@test "--strict-files: a change that cannot follow fails both holders, until it has followed" {
    begin_without_dependencies
    gives 1 locked a "$COUNT" --strict-files
    run -113 --separate-stderr locked a "echo $TOKEN >>count.txt; exit 7" --strict-files
    has "$stderr" "the command has run (exit code 7)"

    run -116 --separate-stderr locked b 'touch ../started' --strict-files
    has "$stderr" "count.txt (on a: "
    has "$stderr" "strata pending"
    [ ! -e started ]
    try 0 -C b lock list --json
    json '.data == []'

    echo 5 >a/count.txt
    syncs a
    gives 6 locked b "$COUNT" --strict-files
}

@test "--strict-files: a local file fails only its own holder" {
    begin
    run -113 --separate-stderr locked a 'echo 1 >.last-id' --strict-files
    has "$stderr" .last-id
    gives 1 locked b "$COUNT" --strict-files
}

@test "--strict-files: retiring a machine that is gone ends the wait for its file" {
    begin_without_dependencies
    run -0 locked a "echo $TOKEN >>count.txt"
    syncs a
    run -116 --separate-stderr locked b true --strict-files
    has "$stderr" "strata sync --retire NAME"
    person 0 -C b sync --retire a
    gives 1 locked b "$COUNT" --strict-files
}

@test "--strict-files: declined edits count also after a day" {
    begin_without_dependencies
    syncs a
    hub_scans_for forbidden
    run -113 locked a 'echo forbidden >count.txt' --strict-files
    run -116 locked b true --strict-files
    touch -d '2 days ago' b/.git/strata/views/missed-*
    gives "" locked b true
    run -116 --separate-stderr locked b true --strict-files
    has "$stderr" "changes on a did not follow"

    person 0 -C b sync --retire a
    gives 1 locked b "$COUNT" --strict-files
}

@test "a switched link, a journal and a folder that is renamed into place are named" {
    put backup/jobs.db one
    begin
    sleep 0.1
    run -0 --separate-stderr locked a 'ln -s release-2 current; mv ../backup data; echo x >mail.db-wal'
    for name in 'current (symbolic link' 'data/jobs.db (database)' 'mail.db (database)'; do
        has "$stderr" "$name"
    done
}

@test "the journal of an excepted database, a committed dot file and an adopted rule stay quiet" {
    put a/.gitignore .env
    put b/jobs.db one
    begin
    strata -C b track --except jobs.db
    gives "" locked b 'for file in .env jobs.db-wal jobs.db-shm .editorconfig; do echo 2 >$file; done
        git add .editorconfig && git commit -qm style .editorconfig' --strict-files
    run -113 locked b 'echo 3 >.editorconfig' --strict-files
}

@test "--strict-files in CI: a job must share the folder, and what it leaves behind blocks only until a plain run" {
    begin_without_dependencies
    git -C a commit -qm one && git -C a push -q
    job j --ephemeral
    try 116 lock numbers --strict-files -- true
    has "$stderr" "strata share"

    try 0 share --yes
    cd "$TOP"
    run -0 locked j "echo $TOKEN >>count.txt"
    run -116 --separate-stderr locked b true --strict-files
    has "$stderr" "once without --strict-files"
    run -116 locked b true --strict-files
    run -0 locked b true
    gives 1 locked a "$COUNT" --strict-files
}

@test "an empty dot file is named, since it may be a flag" {
    begin
    run -113 --separate-stderr locked a 'touch .sent' --strict-files
    has "$stderr" '.sent (dot file)'
}

@test "a command that appends to a shared file by redirection continues the previous holder's text" {
    begin
    next='echo $(($(tail -1 count.txt) + 1))'
    locked a "$next" --strict-files >>a/count.txt
    locked b "$next" --strict-files >>b/count.txt
    (cd a && strata once --key third -- sh -c "$next") >>a/count.txt
    locked b "$next" --strict-files >>b/count.txt
    syncs b a
    same "$(paste -sd' ' a/count.txt)" '0 1 2 3 4'
}

@test "so do two commands that inherit one such redirection" {
    put a/ids.log 0
    begin
    next='echo $(($(tail -1 ids.log) + 1))'
    for folder in a b a; do
        { locked $folder "$next" --strict-files && locked $folder "$next" --strict-files; } >>$folder/ids.log
    done
    same "$(paste -sd' ' a/ids.log)" '0 1 2 3 4 5 6'
}

@test "a job hears that it has pulled and removed a file that was never shared" {
    put a/old.md 'shared before'
    begin
    ln -s old.md a/link && git -C a add link
    git -C a commit -qm one && git -C a push -q origin HEAD:main
    job j --ephemeral
    try 0 share --yes
    cd "$TOP"
    git clone -q -b main hub web
    put web/order.md 'one kettle'
    put web/.local 'never shared'
    git -C web add -A && git -C web commit -qm order && git -C web push -q

    run -113 --separate-stderr locked j 'git pull -q --no-rebase origin main && rm order.md old.md .local link' --strict-files
    has "$stderr" "did not follow the release: order.md (removed before it was shared);"

    run -113 locked j 'git commit -qam handled' --strict-files
    gives "" locked j 'git push -q origin HEAD:main' --strict-files
}

@test "a pulled file that a job's sparse checkout leaves out is no removal" {
    put a/notes/old.md 'shared before'
    begin
    git -C a add notes && git -C a commit -qm one && git -C a push -q origin HEAD:main
    job j --ephemeral
    git sparse-checkout set notes
    try 0 share --yes
    cd "$TOP"
    git clone -q -b main hub web
    put web/orders/kettle.md 'one kettle'
    put web/notes/new.md 'a note'
    git -C web add -A && git -C web commit -qm order && git -C web push -q

    run -0 locked j 'git pull -q --no-rebase origin main' --strict-files
    [ ! -e j/orders/kettle.md ]
    gives 'a note' locked a 'cat notes/new.md' --strict-files
}
