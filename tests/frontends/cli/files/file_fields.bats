#!/usr/bin/env bats
# file_fields.bats - the fields and stored forms of tracked directories, their history and large removals.

load ../../../support/helpers
load ../../../support/shared_directory

setup_file() {
    make_hub
}

setup() {
    two_clones
}

remove_much() {
    rm -r a/memory
    : >a/MEMORY.md
    syncs a
}

@test "the fields of the item, of its answer and of revert, and the stored form" {
    seq -f '- fact %g' 30 >a/MEMORY.md
    put a/memory/1.md one
    put a/memory/2.md two
    on a track ./
    syncs a
    cp -r a before
    sleep 0.01
    time=$(date -u +%Y-%m-%dT%H:%M:%S.%3NZ)
    remove_much
    same "$(on a pending --json | jq -c '.data | .counts.deletion, (.cases[] | [.kind, .subject, (.evidence | keys), .answers[].name])' | xargs)" \
        '1 [deletion,./,[agent,count,files,lines,replica,shown],restore,accept]'
    stored=$(on a fact get strata:deletions open)
    grep -Eq '^[0-9a-f]{8}:[0-9a-f]+ 1 deleted [0-9]+ memory/1.md$' <<<"$stored"
    grep -Eq '^[0-9a-f]{8}:[0-9a-f]+ 30 cut [^ ]+ [^ ]+ MEMORY.md$' <<<"$stored"

    same "$(on a revert ./ --to "$time" --dry-run --json | jq -c '.data | keys + (.files[0] | keys)')" \
        '["changed","dry_run","file","files","authors","change","file","lines_replaced","lines_restored"]'
    id=$(on a pending --json | jq -r '.data.cases[0].id')
    same "$(on a resolve "$id" --restore --json | jq -c '.data | [.settled == "'"$id"'", .restored, .count]')" '[true,true,3]'
    same "$(on a pending --json | jq '.data.counts | has("deletion")')" false
}

@test "the fields, and the stored form of a deletion" {
    put a/day.md one two
    cd a
    try 0 track ./ --json
    json '.data == {files: ["./"], skipped: [{file: "file", reason: "other file type"}]}'
    try 0 track --json
    json '.data.files == [{file: "./", pattern: true, held: false, directory: true}, {file: "day.md", pattern: false, held: false}]'
    try 0 pending --json
    json '.data.counts | has("file") | not'

    rm day.md
    same "$(strata fact get file:day.md presence)" "deleted 7dc4d27cab5f0c06"
    printf '\0' >nul.md
    try 0 pending --json
    json '.data.counts.file == 1 and (.data.cases[0].evidence | .problem == "unshared" and .count == 1 and .files == ["nul.md"])'
    try 0 resolve --all --seen --json
    json '.data.count == 0'
}

@test "authors, changes and shared files" {
    git -C a config user.name Ann
    put a/plan.md one
    put a/old.md old
    on a track .
    rm a/old.md
    syncs a
    try 0 -C a blame plan.md --json
    json '.data.lines[0] | [.agent, .author, .replica] == ["a", "Ann", "a"]'
    try 0 -C a log old.md --json
    json '.data.entries[-1] | [.action, .change, .agent, .author] == ["extended", "deleted", "a", "Ann"]'

    change='{file: "plan.md", change: "added", authors: [{agent: "a", replica: "a", author: "Ann"}],
        added: 1, removed: 0, diff: "@@ -0,0 +1 @@\n+one\n"}'
    try 0 -C a log --patch plan.md --json
    json ".data | .more == false and .changes[0].time and [.changes[] | del(.time)] == [$change]"
    try 0 -C a diff --since 1h --json
    json "[.data.changes[] | del(.time)] == [$change]"

    try 0 -C a track --shared --json
    json '.data.files | .[0].time and map(del(.time)) ==
        [{file: "old.md", deleted: true}, {file: "plan.md"}, {file: "file", left_out: "other file type"}]'
    try 0 -C a revert old.md --deleted --to 1h --json
    json '.data.files[0].change == "restored"'
}

@test "the stored header of a save, which an archive keeps" {
    put a/n.md '- lunch'
    share ./
    echo '- later' >>a/n.md
    on a status
    header=$(grep -rho '{"op":"save"[^}]*}' a/.git/strata/log | tail -1)
    [[ $(jq -r '"\(.at | length): \(.v)"' <<<"$header") =~ ^1:\ 3\ 1\ 0\ [0-9a-f]{16}\ typed$ ]]
    on a archive --older-than 0
    grep -rqF "$header" a/.git/strata/snapshot*
}
