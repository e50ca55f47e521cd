#!/usr/bin/env bats
# backups.bats - less usual ways to back up a shared folder do no harm.

load ../../../support/beside_git
load ../../../support/client_homes

# --- a backup that moves the branch to the remote's, and commits what is on disk

commit_over_remote() { # commit_over_remote FOLDER [ARGUMENT OF FETCH...]
    git -C "$1" fetch -q "${@:2}"
    git -C "$1" update-ref refs/heads/main origin/main
    git -C "$1" reset -q
    git -C "$1" add -A
    git -C "$1" commit -q --allow-empty -m "backup $((++backup_count))"
    git -C "$1" push -q
}

@test "a commit that lacks a file which has yet to arrive is no deletion" {
    share_notes
    put a/today.md '- call'
    commit_over_remote a
    for _ in before-the-question during-the-question; do
        commit_over_remote b
        run ! git -C b cat-file -e HEAD:today.md
        exchange
        commit_over_remote a
        exchange
        reads a/today.md '- call'
    done

    asks_about b today.md
    try 0 -C b track ./
    exchange
    both_read today.md '- call'
    nobody_asks
}

@test "neither is it if the file's records have yet to arrive, and a pull removes the file" {
    share_notes
    put a/today.md '- call'
    publish a
    commit_over_remote b origin main
    pull a
    exchange
    reads a/today.md '- call'
}

@test "such a backup still shares the deletion of a file that has arrived" {
    put a/today.md '- call'
    share_notes
    rm b/today.md
    commit_over_remote b
    commit_over_remote a
    exchange
    [ ! -e a/today.md ]
    nobody_asks
}

# --- a file that is in the way of a pull

@test "a skill that was removed to make room for a pull stays, with its uncommitted lines" {
    local skill=.claude/skills/review/SKILL.md
    git init -q --bare -b main config
    git clone -q config a/.claude
    put a/.claude/CLAUDE.md 'Be brief.'
    publish a/.claude -u origin HEAD:main
    git clone -q config b/.claude
    share_clients a
    share_clients b

    put a/$skill 'Read the diff.'
    git -C a/.claude add skills
    git -C a/.claude commit -qm skill
    at a git -C a/.claude push -q origin HEAD:main
    echo 'Run the tests.' >>a/$skill
    sync_homes a b
    run ! at b pull b/.claude
    has "$output" "move or remove them"

    rm b/$skill
    at b pull b/.claude
    sync_homes b a b
    both_read $skill 'Read the diff.' 'Run the tests.'
    has "$(in_claude b pending)" SKILL.md

    rm b/$skill
    sync_homes b a b
    [ ! -e a/$skill ]
    [ ! -e b/$skill ]
}

@test "a staged file blocks no pull, so its deletion holds when a pull adds it" {
    share_notes
    put a/mail.txt 'Your order is ready.'
    publish a
    exchange
    rm b/mail.txt
    exchange
    pull b
    exchange
    [ ! -e a/mail.txt ]
    [ ! -e b/mail.txt ]
    nobody_asks
}

# --- filters

both_append_and_back_up() { # both_append_and_back_up PULL_OPTION
    put a/log.jsonl '{"id":1}'
    share_notes
    echo '{"id":2}' >>b/log.jsonl
    backup b "$1"
    exchange
    echo '{"id":3}' >>a/log.jsonl
    backup a "$1"
    exchange

    git clone -q "$HUB" fresh
    for folder in a b fresh; do
        reads $folder/log.jsonl '{"id":1}' '{"id":2}' '{"id":3}'
    done
    nobody_asks
}

@test "the driver merges the contents of a file in Git LFS, and commits a valid pointer" {
    command -v git-lfs || skip "needs git-lfs"
    git lfs install --skip-repo
    git init -q -b main a
    git -C a lfs install
    git -C a lfs track '*.jsonl'
    both_append_and_back_up --no-rebase
    git -C fresh show HEAD:log.jsonl | git lfs pointer --check --stdin
}

@test "it does so with any other filter" {
    git config --global filter.packed.clean 'gzip -n'
    git config --global filter.packed.smudge 'gzip -d'
    put a/.gitattributes '*.jsonl filter=packed'
    both_append_and_back_up --rebase
    git -C fresh show HEAD:log.jsonl | gzip -t
}

@test "without the contents, the driver leaves our pointer as it is, and fails" {
    share_notes
    for side in 1 2 3; do
        put $side 'version https://git-lfs.github.com/spec/v1' "oid sha256:$(printf %064d $side)" "size $side"
    done
    cp 2 ours
    for place in a/notes.md web/notes.md web/log.jsonl web/picture.png; do
        try 1 -C "${place%/*}" merge-driver "$TOP"/{1,2,3} 7 "${place#*/}"
        has "$stderr" "pointer of Git LFS"
        cmp 2 ours
    done
}

# --- the queue without a reflog

web_adds_task() { # web_adds_task TITLE
    pull web
    sed -i "/rent/i - [ ] $1" web/QUEUE.md
    GIT_COMMITTER_EMAIL=web@example.org publish web
}

titles_are() { # titles_are LIST
    exchange
    same "$(strata -C b list --json | jq -r '[.data[].title] | sort | join(" ")')" "$1"
    nobody_asks
}

@test "without a reflog, a pulled task and a committed one each count once" {
    put a/QUEUE.md '- [ ] rent'
    share_notes
    git -C a config core.logAllRefUpdates false
    rm -r a/.git/logs
    web_adds_task milk
    try 0 -C a add own
    git -C a pull -q --rebase
    titles_are "milk own rent"

    backup a
    sed -i '/rent/i - [ ] typed' a/QUEUE.md
    commit a
    titles_are "milk own rent typed"

    web_adds_task tea
    backup a
    pull b
    titles_are "milk own rent tea typed"
}

@test "a pulled task counts if the reflog expires before Strata looks" {
    put a/QUEUE.md '- [ ] rent'
    share_notes
    git -C a reflog expire --expire=all --all
    web_adds_task milk
    try 0 -C a add own
    git -C a -c core.hooksPath=/dev/null pull -q --rebase
    git -C a reflog expire --expire=all --all
    titles_are "milk own rent"
}

@test "a pull while a file is on hold for a secret asks for a check, and never quotes the secret" {
    share_notes
    git -C a config strata.allowCommit notes.md
    sed -i "/train/d; /plants/a - $TOKEN" a/notes.md
    sed -i 's/Monday/Friday/; s/plants/roses/' b/notes.md
    exchange
    backup b
    backup a --no-rebase 2>said
    has "$(cat said)" 'kept both'
    hasnt "$(cat said)" "${TOKEN:0:12}"

    sed -i "/$TOKEN/d" a/notes.md
    exchange
    asks_about a notes.md
    strata -C a track notes.md
    nobody_asks
}
