#!/usr/bin/env bats
# restored_links.bats - a home of `share --clients` that has lost its links, or its hook.
# shellcheck disable=SC2154

load ../../../support/helpers
load ../../../support/remote_ledger
load ../../../support/share_command
load ../../../support/client_homes

SHOP=git@example.com:ann/shop.git

share_and_back_up() {
    known_project a shop $SHOP
    remember a shop MEMORY.md '- Use the blue database.'
    put a/.claude/CLAUDE.md 'Be brief.'
    put a/.codex/AGENTS.md 'Run the tests first.'
    install_skill a pdf 1
    share_clients a
    share_clients b
    sync_homes a
    in_claude a backup "$TOP/backup.tar.gz"
    echo 'Then lint.' >>b/.codex/AGENTS.md
    sync_homes b
}

has_everything() { # has_everything MACHINE
    same "$(cat "$1/.codex/AGENTS.md")" $'Run the tests first.\nThen lint.'
    same "$(cat "$1/.claude/CLAUDE.md")" 'Be brief.'
    same "$(cat "$1"/.claude/linked/memory/*/MEMORY.md)" '- Use the blue database.'
    grep -q 'version 1' "$1/.claude/skills/pdf/SKILL.md"
    same "$(items_of "$1")" ""
}

finish_restore() {
    [ -e a/shop ] || known_project a shop $SHOP
    share_clients a
    sync_homes a b a
    has_everything a
    has_everything b
    same "$(cat "$(memory_of a shop)/MEMORY.md")" '- Use the blue database.'
    same "$(warnings_of a)" ""
}

@test "a restore writes nothing below linked/, status says what to run, and that finishes the job" {
    share_and_back_up
    restore_home a
    sync_homes a b
    [ ! -e a/.claude/linked ]
    has_everything b
    warnings=$(warnings_of a)
    has "$warnings" 'restored without its links'
    hasnt "$warnings" redact
    finish_restore
}

@test "older files from another backup tool take nothing from the other machine" {
    share_and_back_up
    restore_home a
    cp -a lost/.codex lost/.agents a/
    finish_restore
}

@test "a lost list of links deletes nothing" {
    share_and_back_up
    rm -r a/.claude/.git/strata-links a/.claude/linked
    sync_homes a b
    has_everything b
    finish_restore
}

@test "status and health warn of a lost hook, and leave the settings alone" {
    share_clients a
    echo '{"theme": "dark"}' >a/.claude/settings.json
    has "$(warnings_of a)" 'lacks the hook that finds later projects, so their memory is not shared; run `strata share --clients`'
    has "$(in_claude a health)" 'lacks the hook'
    same "$(cat a/.claude/settings.json)" '{"theme": "dark"}'
    share_clients a
    same "$(warnings_of a)" ""

    share_second_profile a
    rm a/.claude-work/settings.json
    has "$(at a strata -C a/.claude-work status)" "CLAUDE_CONFIG_DIR=$TOP/a/.claude-work strata share --clients"
}

@test "after a restore, a file that differs becomes an item, and is not mixed with the shared text" {
    share_and_back_up
    restore_home a
    put a/.codex/AGENTS.md 'A template of the new machine.'
    share_clients a
    sync_homes a b a
    same "$(cat b/.codex/AGENTS.md)" $'Run the tests first.\nThen lint.'
    has "$(in_claude a pending)" 'A template of the new machine.'
}

@test "a restored profile that owns no other client's folder gets its memory back" {
    share_second_profile a
    known_project a shop $SHOP
    remember a shop MEMORY.md '- Use the blue database.'
    share_clients a
    in_claude a backup "$TOP/backup.tar.gz"
    restore_home a
    known_project a shop $SHOP
    share_clients a
    same "$(cat "$(memory_of a shop)/MEMORY.md")" '- Use the blue database.'
}
