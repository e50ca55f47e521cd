#!/usr/bin/env bats
# directory.bats - tracked directories and patterns: which files come and go on another replica.

load ../../../support/helpers
load ../../../support/shared_directory

setup_file() {
    make_hub
}

setup() {
    two_clones
}

teardown() {
    [ -z "${watcher:-}" ] || kill "$watcher"
}

twelve_notes() {
    for i in {1..12}; do put "a/notes/$i.md" "note $i"; done
    share ./
}

@test "creation, deletion and renaming arrive, at any depth, for empty files too" {
    share ./
    for name in a.md B.MD c.txt d.json e.jsonl f.yaml g.yml h.csv 'i [1].md' é.md; do put "a/x/y/$name" 1; done
    touch a/empty.md
    syncs a b
    diff -r -x .git -x .strata a b

    mv b/x b/z
    rm b/empty.md b/z/y/a.md
    syncs b a
    [ ! -e a/empty.md ]
    diff -r a/z b/z

    [ ! -e a/x ]
    mkdir -p a/x/y
    mv a/z/y/c.txt a/x/y/
    touch a/empty.md
    put a/z/y/a.md anew
    syncs a b
    text_is b/x/y/c.txt 1
    text_is b/z/y/a.md anew
    [ -f b/empty.md ]
    same "$(problems a)$(problems b)$(listed a)" ""
}

deleted_and_edited() {
    put a/day.md one
    share ./
    rm a/day.md
    echo two >>b/day.md
    syncs a b a
}

@test "the dashboard may keep or delete a file that has come back, but not by an old item" {
    deleted_and_edited
    same "$(on a pending --json | jq -c '[.data.cases[0].answers[] | .terminal]')" '[false,false]'
    old_id=$(on a pending --json | jq -r '.data.cases[0].id')
    answer a keep
    syncs a b

    rm a/day.md
    echo three >>b/day.md
    syncs a b a
    run -1 on a resolve "$old_id" --accept
    text_is a/day.md 'one|two|three'

    answer a delete
    [ ! -e a/day.md ]
    syncs a b
    [ ! -e b/day.md ]
    same "$(problems a)$(problems b)" ""
}

@test "if one replica keeps such a file and the other deletes it, the deletion holds on both" {
    deleted_and_edited
    answer b delete
    answer a keep
    syncs a b a
    [ ! -e a/day.md ]
    [ ! -e b/day.md ]
    same "$(problems a)$(problems b)" ""
}

@test "of three choices the last holds, although the first two were merged before" {
    put a/day.md '- on Monday' '- tea'
    share ./
    join_hub c
    on c track ./
    for replica in a b c; do put $replica/day.md "- on day $replica" '- tea'; done
    syncs a b c a b
    for replica in a b c; do on $replica resolve --file day.md --from $replica; done
    syncs a b
    echo '- milk' >>b/day.md
    syncs b c a b
    for replica in a b c; do text_is $replica/day.md '- on day c|- tea|- milk'; done
}

@test "of two opposite answers about a script, the one that changes it holds" {
    put a/run.sh port=80
    share ./ --all
    put a/run.sh port=8080
    put b/run.sh port=9090
    syncs a b a
    on a resolve --file run.sh --from a
    on b resolve --file run.sh --from b
    syncs a b a
    same "$(cat a/run.sh b/run.sh | uniq) $(on a pending --json | jq .data.total)" "port=8080 0"
}

@test "an edit that the deletion had not seen brings the file back, until it is answered" {
    put a/day.md one
    share ./
    rm a/day.md
    echo two >>b/day.md
    syncs a b a
    text_is a/day.md 'one|two'
    same "$(problems a), $(problems b)" "returned day.md, returned day.md"

    put b/day.md one # the deleted lines again
    syncs b a
    text_is a/day.md one
    answer a keep
    syncs a b
    same "$(problems a)$(problems b)" ""

    rm b/day.md
    syncs b a
    [ ! -e a/day.md ]
}

@test "a deleted file stays in the history, leaves the search, and can be restored" {
    put a/old/day.md zebra
    put a/old/week.md one
    share ./
    rm -r a/old
    syncs a b
    hasnt "$(on b search zebra)" day.md
    has "$(on a blame old/day.md)" zebra
    on a view render
    [ ! -e a/old ]

    on a track old/day.md
    on a revert old/week.md --to 0s
    syncs a b
    text_is b/old/day.md zebra
    text_is b/old/week.md one
}

@test "a deletion outlasts a redaction, an archive and a clone that has the file" {
    put a/day.md 'the key is hunter2hunter2'
    put a/week.md one
    commit_all a
    git -C a push -q
    share ./
    rm a/day.md a/week.md
    on a status
    person 0 -C a redact hunter2hunter2 --yes
    person 0 -C a archive --older-than 0s
    on a track ./
    [ ! -e a/day.md ]
    syncs a
    join_hub c
    on c track ./
    [ ! -e c/week.md ]
}

@test "if most files vanish, the operator decides" {
    twelve_notes
    rm -r a/notes
    syncs a b
    [ -e b/notes/1.md ]
    has "$(problems a)" "vanished notes/"
    answer a restore
    diff -r a/notes b/notes
    same "$(problems a)" ""

    rm -r a/notes
    answer a delete
    syncs a b
    same "$(ls b/notes)$(problems a)" ""
}

@test "moving all files asks nothing, and neither does deleting nine" {
    twelve_notes
    mv a/notes a/archive
    syncs a b
    same "$(ls b/notes)" ""
    rm a/archive/?.md
    syncs a b
    same "$(echo b/archive/*)" "b/archive/10.md b/archive/11.md b/archive/12.md"
}

@test "a checkout deletes nothing elsewhere, but a committed deletion arrives" {
    git -C a branch before
    put a/day.md one
    commit_all a
    share ./
    git -C a checkout -q before
    syncs a b
    text_is b/day.md one
    same "$(problems a)" "vanished day.md"
    git -C a checkout -q main
    same "$(problems a)" ""

    rm a/day.md
    commit_all a
    syncs a b
    [ ! -e b/day.md ]

    git -C a checkout -q HEAD~
    syncs a b
    [ ! -e b/day.md ]
    same "$(problems a)" "held day.md"
}

@test "track lists what it skips, and points out instructions" {
    put a/.gitignore build/ '*.tmp.md'
    for name in AGENTS.md .env.md node_modules/x/a.md inner/a.md token.json package.json hooks.json build/a.md x.tmp.md run.sh; do
        put "a/$name" 1
    done
    git init -q a/inner
    ln -s AGENTS.md a/link.md
    cd a
    try 0 track ./
    has "$stderr" "skipped (package manifest): package.json"
    try 0 track --json
    json '[.data.files[].file] == ["./", "AGENTS.md"] and .data.instructions == [{file: "AGENTS.md"}]'
    json '[.data.skipped[].file] | sort == [".env.md", ".gitignore", "build/", "file", "hooks.json", "inner/", "link.md",
        "node_modules/", "package.json", "run.sh", "token.json", "x.tmp.md"]'
}

@test "a received name becomes a file only within the local rules" {
    local names=(top.md in/fine.md in/package.json in/.claude/x.json in/inner/a.md in/build/a.md in/link/deep/a.md in/run.sh)
    for name in "${names[@]}"; do put "a/$name" 1; done
    on a track "${names[@]}"
    mkdir outside
    git init -q b/in/inner
    ln -s ../../outside b/in/link
    echo build/ >b/.gitignore
    syncs a b
    [ ! -e b/in/fine.md ]

    on b track in/
    same "$(find b/in outside -name .git -prune -o -type f -print)" b/in/fine.md
    [ ! -e b/top.md ]
    [ ! -e outside/deep ]
    same "$(problems b)" "unshared in/link/deep/a.md"
}

@test "a directory that Git ignores as a whole can be tracked" {
    echo memory/ | tee a/.gitignore >b/.gitignore
    put a/memory/.gitignore draft.md
    put a/memory/draft.md 1
    put a/memory/x/day.md 1
    share memory/
    same "$(find b/memory -type f)" b/memory/x/day.md
}

@test "untrack excludes a file or a folder, and deletes nothing" {
    put a/USER.md one
    put a/private/a.md one
    share ./
    on a untrack USER.md private/
    put a/USER.md one two
    mv a/private/a.md a/private/b.md
    syncs a b
    text_is b/USER.md one
    same "$(ls b/private)" a.md

    on a track USER.md
    on a untrack ./
    same "$(on a track)" ""
    rm a/USER.md
    syncs a b
    text_is b/USER.md 'one|two'
}

@test "what is excluded is never recorded, also after a restore" {
    put a/USER.md zebra
    put a/day.md one
    on a track ./ --except USER.md
    on a backup ../backup.tgz
    has "$(on a untrack day.md 2>&1)" "recorded already still reaches"
    echo zebra >>a/day.md
    on a restore ../backup.tgz --replace
    same "$(on a track)" "./ (and what matches later)"
    run ! grep -r zebra a/.git/strata/log
}

@test "a file becomes a directory, and a file again" {
    put a/day.md one
    share ./
    rm a/day.md
    put a/day.md/inner.md two
    syncs a b
    text_is b/day.md/inner.md two
    rm -r b/day.md
    put b/day.md three
    syncs b a
    text_is a/day.md three
}

@test "a file that cannot be shared is pending, and fails doctor, until it is fixed" {
    put a/day.md one
    share ./
    printf '\0FAIL\n' >>a/day.md
    put a/odd/$'a\nb.md' 1
    same "$(problems a | sort | xargs)" "folder odd/ unshared day.md"
    run ! on a doctor
    has "$output" "day.md cannot be shared"

    echo two >>b/day.md
    syncs b a
    grep -q FAIL a/day.md
    put a/day.md FAIL one
    rm a/odd/*
    syncs a b
    text_is b/day.md 'FAIL|one|two'
    same "$(problems a)" ""
    on a doctor
}

@test "a pattern receives files, and its deletions stay local" {
    share 'memory/**/*.md'
    put a/memory/2026/day.md one
    put a/memory/2026/day.txt one
    syncs a b
    same "$(ls b/memory/2026)" day.md
    rm a/memory/2026/day.md
    syncs a b
    same "$(problems a)" ""

    echo two >>b/memory/2026/day.md
    syncs b a
    same "$(problems a)" "missing memory/2026/day.md"
    answer a restore
    text_is a/memory/2026/day.md 'one|two'
}

@test "a new shared file does not block git pull, whoever commits it" {
    share ./
    on a sync origin --git-records --yes
    on b sync origin --git-records --yes
    put a/of-a.md one
    put b/of-b.md one
    syncs b a b
    commit_all a
    git -C a push -q
    echo two >>b/of-a.md
    syncs b
    git -C b pull -q --no-rebase
    syncs b a
    text_is a/of-a.md 'one|two'
    diff -r -x .git -x .strata a b
    same "$(git -C b stash list)$(problems b)" ""
}

@test "a task's worktree publishes no committed file" {
    put a/README.md one
    commit_all a
    put a/notes.md one
    share ./
    on a add task
    cd a
    person 0 rules --land main --check true
    run strata run --limit 1 -- sh -c "'$STRATA' track ./; echo two | tee -a README.md notes.md new.md; '$STRATA' cancel 1"
    cd ..
    syncs a b
    text_is b/notes.md 'one|two'
    text_is b/README.md one
    [ ! -e b/new.md ]
}

@test "a queue that only one replica has adopted is pending on the other" {
    put a/QUEUE.md '- [ ] build'
    share ./
    has "$(on a view add queue --adopt --json)" "/a/.git/strata/views/"
    syncs a b
    same "$(problems b)" "view QUEUE.md"
    on b view add queue --adopt
    same "$(problems b)" ""
}

@test "watch records a file in a new directory" {
    share ./
    (cd a && exec "$STRATA" watch) >watched 2>&1 3>&- &
    watcher=$!
    put a/first.md one
    eventually grep -rq file:first.md a/.git/strata/log
    put a/x/y/day.md one
    eventually grep -rq file:x/y/day.md a/.git/strata/log
}

@test "syncing one edit opens no other file" {
    strace true 2>/dev/null || skip "needs strace"
    export ASAN_OPTIONS=${ASAN_OPTIONS:-}:detect_leaks=0 # that search fails under strace
    twelve_notes
    sleep 0.05 # only an older file's times prove that it is unchanged
    syncs a b
    echo more >>a/notes/7.md
    for replica in a b; do
        (cd $replica && strace -o ../opened -e trace=open,openat "$STRATA" sync)
        same "$(grep -o 'notes/[0-9]*\.md' opened | sort -u)" notes/7.md
    done
}

@test "uninit counts the files of a directory, and not the directory" {
    twelve_notes
    try 0 -C a uninit --json
    json '.data.tracked == 12'
}
