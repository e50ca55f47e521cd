#!/usr/bin/env bats
# encrypted_paths.bats - what Git would encrypt, Strata does not send in plain text.
# shellcheck disable=SC2154

load ../../../support/helpers
load ../../../support/remote_ledger
load ../../../support/share_command
load ../../../support/client_homes

encrypt() { # encrypt REPOSITORY PATTERN...
    git init -q "$1"
    (cd "$1" && git-crypt init)
    printf '%s filter=git-crypt diff=git-crypt\n' "${@:2}" >"$1/.gitattributes"
}

@test "files of git-crypt stay local, also later ones, until they are tracked by name" {
    encrypt a MEMORY.md QUEUE.md 'memory/**'
    put a/MEMORY.md '- hidden-diagnosis'
    put a/QUEUE.md '- [ ] hidden-task'
    put a/SOUL.md 'Be kind.'
    git -C a add . && git -C a commit -qm one && git -C a push -q "$HUB" HEAD
    create
    has "$output" "encrypted in Git, but Strata would send plain text: MEMORY.md, QUEUE.md"

    put 'a/memory/März 1.md' '- hidden-salary'
    cp a/MEMORY.md a/MEMORY.md.bak
    try 0 -C a sync
    has "$stderr" "memory/März 1.md stays on this machine (encrypted in Git"
    git -C a add memory && git -C a commit -qm two && git -C a push -q origin HEAD
    syncs a
    run ! hub_has hidden-

    try 0 -C a track MEMORY.md
    syncs a
    hub_has hidden-diagnosis
    run ! hub_has hidden-salary
}

@test "a filter counts by its name or its command, wherever Git finds the attribute" {
    git init -q a
    for filter in crypt git-agecrypt git-crypt-team SOPS mine lfs nbstripout storage; do
        put "a/sub/$filter.md" "$filter"
        printf '%s.md\tfilter=%s\r\n' "$filter" "$filter" >>a/sub/.gitattributes
    done
    git -C a config filter.mine.clean '/usr/bin/age -R recipients'
    git -C a config filter.storage.clean 'scripts/trim'
    git -C a config core.attributesFile "$TOP/attributes"
    put attributes '[attr]private filter=crypt' '*.txt private' 'open.txt -filter'
    put a/:diary.txt diary
    put a/open.txt open

    try 0 -C a share "$HUB" --dry-run --json
    same "$(files_of leaves)" "open.txt sub/lfs.md sub/nbstripout.md sub/storage.md"
}

@test "with --clients, the attributes of the dotfiles count, also behind links" {
    encrypt a/dotfiles claude/CLAUDE.md 'codex/**' 'claude/projects/**'
    put a/dotfiles/claude/CLAUDE.md hidden-rule
    put a/dotfiles/claude/rules/open.md open-rule
    put a/dotfiles/codex/AGENTS.md hidden-codex
    ln -s dotfiles/claude a/.claude
    ln -s dotfiles/codex a/.codex
    known_project a shop git@example.invalid:ann/shop.git
    remember a shop MEMORY.md '- hidden-memory'

    at a try 0 share --clients "$HUB" --dry-run --json
    same "$(files_of leaves)" rules/open.md
    share_clients a
    has "$output" '/shop: stays on this machine'
    hub_has open-rule
    run ! hub_has hidden-
}

@test "an encrypted note does not leave by being combined, or through a second clone" {
    two_shops
    share_clients a
    encrypt b '**/*-work-shop/memory/MEMORY.md' '**/*-second/memory/own.md'
    remember b work/shop MEMORY.md hidden-index
    share_clients b
    clone_project b second https://example.invalid/ann/shop
    start_session b second
    start_session b work/shop
    remember b second own.md hidden-note
    remember b second open.md open-note
    remember b work/shop MEMORY.md hidden-later
    sync_homes b
    hub_has open-note
    run ! hub_has hidden-
    grep -q hidden-index "$(memory_of b work/shop)/MEMORY.md"
}

@test "a folder that is no clone is warned of the attributes on the remote's branch" {
    encrypt a MEMORY.md
    git -C a add . && git -C a commit -qm one && git -C a push -q "$HUB" HEAD
    put b/MEMORY.md hidden-note
    try 0 -C b share "$HUB" --dry-run
    has "$stderr" 'branch encrypts files (MEMORY.md filter=git-crypt'
    cp a/.gitattributes b
    try 0 -C b share "$HUB" --dry-run --json
    hasnt "$stderr" 'branch encrypts'
    same "$(files_of leaves)" ''
}

@test "the attributes of dotfiles count if their Git directory is elsewhere" {
    put a/.gitattributes '.claude/CLAUDE.md filter=git-crypt' '.claude/rules/own* filter=git-crypt'
    put a/.claude/CLAUDE.md hidden-rule
    put a/.claude/rules/open.md open-rule
    share_clients a
    has "$(grep 'encrypted in Git' <<<"$output")" CLAUDE.md
    put a/.claude/rules/own.md hidden-later
    sync_homes a
    hub_has open-rule
    run ! hub_has hidden-
}

@test "a pattern for one folder does not name an encrypted file" {
    encrypt a 'memory/own-*'
    put a/memory/open.md open-note
    put a/memory/own-1.md hidden-note
    try 0 -C a init
    try 0 -C a track 'memory/*.md'
    put a/memory/own-2.md hidden-later
    git -C a remote add origin "$HUB"
    person 0 -C a sync origin --yes
    hub_has open-note
    run ! hub_has hidden-

    try 0 -C a track memory/own-1.md
    syncs a
    hub_has hidden-note
}

@test "a file that was shared before Git encrypted it is on hold until it is named" {
    put a/MEMORY.md '- one'
    put a/named.md '- one'
    create
    join
    try 0 -C a track named.md
    encrypt a '*.md'
    echo '- hidden-two' | tee -a a/MEMORY.md >>a/named.md
    put a/later.md hidden-note
    syncs a b
    run ! hub_has hidden-
    try 0 -C a pending
    has "$output" "Git now encrypts it"

    try 0 -C a track MEMORY.md
    echo '- three' >>a/MEMORY.md
    person 0 -C a track --allow-secret named.md
    syncs a b
    same "$(cat b/MEMORY.md)" $'- one\n- hidden-two\n- three'
    same "$(cat b/named.md)" $'- one\n- hidden-two'
}
