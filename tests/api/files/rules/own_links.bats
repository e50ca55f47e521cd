#!/usr/bin/env bats
# own_links.bats - the user's own symbolic links in a home of `share --clients`, as GNU stow makes them.
# shellcheck disable=SC2154

load ../../../support/helpers
load ../../../support/remote_ledger
load ../../../support/share_command
load ../../../support/client_homes

@test "a linked folder that blocks many files is one item, and its answer ends it" {
    mkdir -p a/.claude a/.codex a/dotfiles/{claude,codex}
    ln -s ../dotfiles/claude a/.claude/skills
    ln -s ../dotfiles/codex a/.codex/skills
    share_clients a
    write_skill b/.claude/skills/pdf 1 4
    write_skill b/.codex/skills/draw 1 3
    share_clients b
    at a try 0 -C a/.claude sync
    hasnt "$stderr" 'symbolic link'
    same "$(items_of a | sort)" "3 files of $TOP/a/.codex/skills/: cannot be shared
4 files of skills/: cannot be shared"
    same "$(in_claude a doctor | grep -c '^broken')" 2

    for path in $(in_claude a pending | sed -n 's/.*Stop sharing it: strata untrack //p'); do
        at a person 0 untrack "$path"
    done
    write_skill b/.claude/skills/later 1
    sync_homes b a b
    same "$(items_of a)" ""
    same "$(find a/dotfiles -type f)" ""
    [ -e b/.claude/skills/pdf/SKILL.md ]
}

@test "status and doctor are quiet about own links and the clients' state, but not about a file that is too large" {
    put a/dotfiles/style.md 'Use tabs.'
    put a/.claude/CLAUDE.md '@style.md'
    put a/.claude/history.jsonl '{}'
    put a/.claude/plugins/installed.json '{}'
    put a/.codex/config.toml 'model = "x"'
    mkdir a/.claude/commands
    ln -s ../dotfiles/style.md a/.claude/style.md
    ln -s ../../dotfiles/style.md a/.claude/commands/style.md
    ln -s ../dotfiles/style.md a/.codex/AGENTS.md
    ln -s "$STRATA" fakes/strata
    share_clients a
    has "$output" 'symbolic link'
    share_clients b
    sync_homes a b
    for machine in a b; do
        same "$(warnings_of $machine)" ""
        hasnt "$(in_claude $machine doctor)" 'stays on'
    done

    head -c 5000000 /dev/zero >a/.claude/commands/film.mp4
    has "$(warnings_of a)" film.mp4
    has "$(in_claude a doctor)" film.mp4
}

@test "status warns if a link has replaced a shared folder" {
    write_skill a/.claude/skills/pdf 1
    share_clients a
    mkdir a/dotfiles
    mv a/.claude/skills a/dotfiles/
    ln -s ../dotfiles/skills a/.claude/skills
    sync_homes a
    has "$(warnings_of a)" 'symbolic link'
}
