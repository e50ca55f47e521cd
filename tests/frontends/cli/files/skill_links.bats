#!/usr/bin/env bats
# The links to ~/.agents/skills, under `strata share --clients`.
# shellcheck disable=SC2154

load ../../../support/helpers
load ../../../support/remote_ledger
load ../../../support/share_command
load ../../../support/client_homes

add_skill() { # add_skill MACHINE NAME [CLIENT]: as the installer does
    put "$1/.agents/skills/$2/SKILL.md" "How to $2."
    mkdir -p "$1/.${3:-claude}/skills"
    ln -s "../../.agents/skills/$2" "$1/.${3:-claude}/skills/$2"
}

have_links() { # have_links NAMES FOLDER...
    local folder
    for folder in "${@:2}"; do
        same "$(find "$folder/skills" -type l -printf '%f\n' | sort | xargs)" "$1"
    done
}

is_quiet() { # is_quiet MACHINE
    at "$1" try 0 -C "$1/.claude" status
    hasnt "$output" link
    hasnt "$output" 'left out'
    hasnt "$output" blocked
}

@test "links are made for the same clients, and are neither followed nor reported" {
    add_skill a pdf
    add_skill a draw codex
    ln -s "$TOP/a/.agents/skills/draw/" a/.claude/skills/draw
    add_skill a private-plan
    put a/.agents/skills/.gitignore 'private-*'
    share_clients a
    hasnt "$output" 'symbolic link'
    share_clients b
    have_links 'draw pdf' b/.claude
    have_links draw b/.codex
    same "$(readlink b/.claude/skills/pdf)" ../../.agents/skills/pdf
    is_not_on_hub file:skills/
    is_not_on_hub private-plan
    is_quiet a
    is_quiet b

    mkdir -p c/config
    CLAUDE_CONFIG_DIR=$TOP/c/config/claude share_clients c
    cmp a/.agents/skills/pdf/SKILL.md c/config/claude/skills/pdf/SKILL.md
}

@test "concurrent installations and removals merge, and a removed link does not come back" {
    add_skill a pdf
    add_skill a old
    share_clients a
    share_clients b
    add_skill a draw
    add_skill b sing
    add_skill a both
    add_skill b both
    rm b/.claude/skills/pdf
    rm -r a/.claude/skills/old a/.agents/skills/old
    sync_homes a b a b
    have_links 'both draw sing' {a,b}/.claude

    rm a/.claude/skills/both
    add_skill a pdf
    sync_homes a b a
    have_links 'draw pdf sing' {a,b}/.claude
}

@test "a killed update neither loses a link nor brings one back" {
    add_skill a old
    share_clients a
    share_clients b
    add_skill a new
    rm a/.claude/skills/old
    for machine in a b; do
        STRATA_DIE_AT=skills.base:1 STRATA=${STRATA_MORTAL:?} at $machine try 137 -C $machine/.claude sync
        sync_homes $machine
    done
    sync_homes a
    have_links new {a,b}/.claude
    rm b/.claude/skills/new
    sync_homes b a b
    have_links '' {a,b}/.claude
}

@test "a folder that is made anew removes no link elsewhere, and gets its links back" {
    for name in one two three; do add_skill a $name; done
    add_skill a one codex
    share_clients a
    share_clients b
    rm -r b/.claude/skills b/.codex
    sync_homes b a
    [ ! -e b/.codex ]
    mkdir -p b/.codex/skills/.system
    sync_homes b a
    have_links 'one three two' {a,b}/.claude
    have_links one {a,b}/.codex

    rm -r b/.claude/skills b/.agents
    sync_homes b a
    have_links 'one three two' a/.claude
}

@test "a folder or another link of that name is never replaced" {
    add_skill a pdf
    add_skill a draw
    put b/.claude/skills/pdf/SKILL.md 'My own way.'
    put b/dotfiles/draw/SKILL.md PRIVATE
    ln -s ../../dotfiles/draw b/.claude/skills/draw
    share_clients a
    share_clients b
    sync_homes a b
    same "$(cat b/.claude/skills/{pdf,draw}/SKILL.md)" $'My own way.\nPRIVATE'
    same "$(cat a/.claude/skills/pdf/SKILL.md)" 'How to pdf.'
    at b try 0 -C b/.claude status
    has "$output" 'no link was made for the skill draw, pdf'
    is_not_on_hub PRIVATE

    mv b/.claude/skills/* b/
    sync_homes b a b
    have_links 'draw pdf' {a,b}/.claude
    is_quiet a
    is_quiet b
}

@test "a shared skill can become a link, and a folder again" {
    put a/.claude/skills/pdf/SKILL.md 'How to pdf.'
    put a/.claude/skills/pdf/notes/more.md 'More.'
    share_clients a
    share_clients b
    mkdir -p a/.agents/skills
    mv a/.claude/skills/pdf a/.agents/skills/
    ln -s ../../.agents/skills/pdf a/.claude/skills/pdf
    sync_homes a b a
    have_links pdf {a,b}/.claude
    cmp {a,b}/.claude/skills/pdf/notes/more.md
    is_quiet a

    rm a/.claude/skills/pdf
    put a/.claude/skills/pdf/SKILL.md 'My own way.'
    sync_homes a b
    same "$(cat b/.{claude,agents}/skills/pdf/SKILL.md)" $'My own way.\nHow to pdf.'
    is_quiet b
}

@test "the user's other links are named, and are neither followed nor broken" {
    add_skill a pdf
    add_skill a pdf codex
    put a/.claude/CLAUDE.md 'From a.'
    put a/.codex/AGENTS.md 'From a, for Codex.'
    put b/dotfiles/CLAUDE.md PRIVATE
    put b/dotfiles/skills/own/SKILL.md PRIVATE
    mkdir -p b/.claude b/.codex b/.agents/skills
    ln -s ../dotfiles/CLAUDE.md b/.claude/CLAUDE.md
    ln -s ../.claude/CLAUDE.md b/.codex/AGENTS.md
    ln -s ../.agents/skills b/.claude/skills
    ln -s ../dotfiles/skills b/.codex/skills
    local before
    before=$(everything b/dotfiles)
    share_clients a
    share_clients b
    has "$output" 'symbolic link or special file: ~/.claude/CLAUDE.md, ~/.codex/AGENTS.md, ~/.codex/skills, ~/.claude/skills'
    sync_homes b a
    readlink b/.claude/{CLAUDE.md,skills} b/.codex/{AGENTS.md,skills}
    same "$(everything b/dotfiles)" "$before"
    is_not_on_hub PRIVATE
    have_links pdf a/.{claude,codex}
    at b try 0 -C b/.claude status
    has "$output" "pdf in $TOP/b/.codex/skills"
    hasnt "$output" "pdf in $TOP/b/.claude/skills"

    in_claude b untrack "$TOP/b/.codex/AGENTS.md"
    in_claude b untrack "$TOP/b/.claude/CLAUDE.md"
    has "$(in_claude b pending)" 'nothing is pending'
}
