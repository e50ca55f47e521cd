#!/usr/bin/env bats
# whole_fields.bats - `track DIR/ --all`: its fields and stored forms, and replicas that have not chosen it.

load ../../../support/helpers
load ../../../support/shared_directory

setup_file() {
    make_hub
}

setup() {
    two_clones
    put a/run.sh 'echo a'
    put a/package.json '{}'
    put a/day.md one
    printf 'a\0b' >a/x.png
    chmod +x a/run.sh a/day.md
    on a track ./ --all
    syncs a
}

gets_no_script() {
    put b/run.sh 'echo b'
    on b sync
    on b track ./
    same "$(echo b/*)" "b/day.md b/file b/run.sh"
    [ ! -x b/day.md ]

    printf '\033[32mok\n' >>a/day.md
    rm a/run.sh
    syncs a
    on b sync
    echo two >>b/day.md
    on b sync
    syncs a
    text_is a/day.md $'one|\033[32mok|two'
    text_is b/run.sh 'echo b'
    [ -x a/day.md ]
    printf 'a\0b' | cmp - a/x.png

    on b sync
    same "$(on b pending)" "nothing is pending"
    same "$(on b status --json | jq -e .data.digest)" "$(on a status --json | jq -e .data.digest)"
    on b doctor
}

@test "a replica without --all gets no script and no NUL, and loses nothing" {
    gets_no_script

    printf '\0\n' | tee a/new.md >>a/day.md
    syncs a b
    text_is b/day.md $'one|\033[32mok|two'
    [ ! -e b/new.md ]
    same "$(problems b)" "unshared day.md"

    on b track ./ --all
    cmp a/day.md b/day.md
    cmp a/new.md b/new.md
    [ -x b/day.md ]
}

@test "a file of another type that is tracked by name keeps the lines of both replicas" {
    on a untrack ./
    put a/events.dat one
    share events.dat
    on a append events.dat 'of a'
    on b append events.dat 'of b'
    syncs a b a
    same "$(sort a/events.dat | paste -sd'|')" 'of a|of b|one'
    same "$(on a pending)" "nothing is pending"
}

@test "share: its fields, and a replica without --all beside it" {
    mkdir fakes
    ln -s /bin/false fakes/systemctl
    ln -s /bin/false fakes/launchctl
    mkdir -p a/.git/strata/strong/git/background.lock # so no background process starts
    try 0 -C a share --dry-run --json
    json '.data | keys == ["arrives", "deleted", "differs", "dry_run", "folder", "held", "leaves", "remote", "stays", "steps", "url"]'
    json '[.data.steps[].step] | . - ["workspace"] == ["ledger", "archive", "sync", "ledger-file", "git-records", "service"]'
    PATH=$PWD/fakes:$PATH person 0 -C a share --yes --except private/
    has "$(on a archive list)" "archives what is older than 30 days, and keeps"

    mkdir -p b/.git/strata/strong/git/background.lock
    on b sync origin --ledger --yes
    gets_no_script
}

@test "the fields, and the stored forms" {
    printf '\033\xff\n' >a/day.md
    put a/state.db 1
    printf 'AKIA%016d\n' 7 >a/key.md
    cd a
    try 0 track --json
    json '.data.files[0] == {file: "./", pattern: true, held: false, directory: true, all: true}'
    try 0 pending --json
    json '.data.cases[0] | .evidence.problem == "secret" and [.answers[].name] == ["untrack", "allow"]'
    try 2 track day.md --all
    try 2 track ./ --all --take

    same "$(strata fact get file:run.sh mode)" executable
    same "$(strata fact get file:day.md text)" $'\xef\xb7\x901b\xef\xb7\x90ff'
    same "$(strata fact get file:x.png text)" $'\xef\xb7\x90binary file, 3 bytes, checksum d5a06cd078125351'
    same "$(strata fact get file:.strata/d5a06cd078125351-3 0)" YQBi
    same "$(strata fact get file:.strata/left-out "$(strata status --json | jq -r '.data.replicas[] | select(.name == "a").id')" | sort)" \
        $'key.md\ton hold for a possible secret\nstate.db\tdatabase'
    hasnt "$(strata search YQBi; strata log --all)" .strata/

    strata sync
    cd ../b
    strata sync
    try 0 track ./ --json
    json '.data.elsewhere | index({file: "state.db", replica: "a", reason: "database"})'
}
