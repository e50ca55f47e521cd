#!/usr/bin/env bats
# skill_removals.bats - which removals of skills and their links are pending, under `share --clients`.
# shellcheck disable=SC2154

load ../../../support/helpers
load ../../../support/remote_ledger
load ../../../support/share_command
load ../../../support/client_homes

share_skills() { # share_skills NAME...
    put a/.claude/CLAUDE.md 'Be brief.'
    for name; do install_skill a "$name" 1; done
    share_clients a
    share_clients b
}

links_of() { # links_of MACHINE
    find "$1/.claude/skills" -type l -printf '%f\n' | sort | xargs
}

undo() { # undo MACHINE [--unseen]: runs the command that the only such item shows
    local id
    id=$(in_claude "$1" pending "${@:2}" | sed -n 's/.*strata resolve .*\(deletion:[^ ]*\).*/\1/p' | sort -u)
    at "$1" person 0 -C "$1/.claude" resolve --restore "$id"
}

@test "removing one skill is listed only as unseen, and its command brings back the files and the link" {
    install_skill a large 1 12
    share_skills pdf
    remove_skill a large
    sync_homes a b
    same "$(items_of a)$(items_of b)" ""
    [ ! -e b/.agents/skills/large ]
    same "$(links_of b)" pdf
    has "$(in_claude b pending --unseen)" '.agents/skills/large/: someone on a deleted 12 files'

    undo b --unseen
    sync_homes b a
    same "$(links_of a)" 'large pdf'
    same "$(find a/.claude/skills/large/ -type f | wc -l)" 12
}

@test "updating one skill is listed only as unseen, and can be undone" {
    share_skills pdf draw
    install_skill a pdf 2
    sync_homes a b
    same "$(items_of a)$(items_of b)" ""
    grep -q 'version 2' b/.claude/skills/pdf/SKILL.md
    undo b --unseen
    grep -q 'version 1' b/.claude/skills/pdf/SKILL.md
}

@test "small skills that go one after the other do not add up" {
    for name in one two three; do put a/.claude/skills/$name/SKILL.md "How to do $name."; done
    share_skills
    for name in one two three; do
        rm -r a/.claude/skills/$name
        sync_homes a
    done
    same "$(items_of a)" ""
    same "$(in_claude a pending --unseen | grep -c 'deleted it')" 3
}

@test "two skills at once, or zeros in one, are pending" {
    share_skills pdf draw ship
    head -c 900 /dev/zero >a/.agents/skills/ship/SKILL.md
    sync_homes a
    has "$(items_of a)" ship/SKILL.md
    undo a

    remove_skill a pdf
    remove_skill a draw
    sync_homes a b
    has "$(items_of b)" 'deleted 4 files'
    undo b
    sync_homes b a
    same "$(links_of a)" 'draw pdf ship'
}

@test "losing most links is pending on each machine, and can be undone; losing one is not" {
    put a/.claude/skills/own/SKILL.md 'My own.'
    share_skills one two three four five
    rm a/.claude/skills/one
    sync_homes a b
    same "$(items_of b)" ""

    rm a/.claude/skills/{two,three,four}
    sync_homes a b
    same "$(links_of b)" five
    same "$(items_of b)" 'skills/: someone on a removed 3 links to skills'
    echo 'Be kind.' >>a/.claude/CLAUDE.md
    same "$(items_of a)" "$(items_of b)"

    undo b
    sync_homes b a
    same "$(links_of a)" 'five four three two'
    same "$(items_of a)" ""
}

@test "the item ends when the links are made again" {
    share_skills one two three
    rm a/.claude/skills/*
    sync_homes a
    has "$(items_of a)" '3 links'
    for name in one two three; do ln -s ../../.agents/skills/$name a/.claude/skills/; done
    sync_homes a b
    same "$(items_of a)$(items_of b)" ""
    same "$(links_of b)" 'one three two'
}
