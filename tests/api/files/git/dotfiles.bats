#!/usr/bin/env bats
# dotfiles.bats - what the Git of a dotfiles repository takes away is held, and what the user removes is removed.

load ../../../support/helpers
load ../../../support/remote_ledger
load ../../../support/share_command
load ../../../support/client_homes

dot() { # dot ARGUMENT...: Git in the dotfiles of a
    git -C a --git-dir="${DOTFILES:-.git}" --work-tree=. "$@"
}

# The dotfiles of a have committed the first rule. The second one comes from b, which has no dotfiles.
share_two_rules() {
    put a/.claude/CLAUDE.md 'Be brief.'
    put a/.claude/skills/deploy/SKILL.md 'Run make deploy.'
    put a/.claude/agents/review.md 'Review the code.'
    dot init -q
    dot add .claude/CLAUDE.md
    dot commit -qm one
    share_clients a
    share_clients b
    echo 'Answer in German.' >>b/.claude/CLAUDE.md
    sync_homes b a
}

rules_are() { # rules_are MACHINE 'LINE|LINE'
    same "$(paste -sd'|' "$1/.claude/CLAUDE.md")" "$2"
}

stash_is_held_until_its_pop() {
    share_two_rules
    dot stash -q
    sync_homes a b
    rules_are a 'Be brief.'
    rules_are b 'Be brief.|Answer in German.'
    has "$(items_of a)" CLAUDE.md

    dot stash pop -q
    echo 'Test first.' >>b/.claude/CLAUDE.md
    sync_homes b a
    rules_are a 'Be brief.|Answer in German.|Test first.'
    same "$(items_of a)" ""
}

@test "a stash is held until its pop" {
    stash_is_held_until_its_pop
}

@test "so is that of a bare repository whose worktree is the home" {
    DOTFILES=.dotfiles stash_is_held_until_its_pop
}

@test "a restore from an older commit is held" {
    share_two_rules
    dot commit -qam two
    sleep 1
    dot restore --source HEAD~ .claude/CLAUDE.md
    sync_homes a b
    rules_are b 'Be brief.|Answer in German.'
    has "$(items_of a)" CLAUDE.md
}

@test "a restore does not bring back a file that another machine has deleted" {
    share_two_rules
    dot add .claude/agents
    dot commit -qm agents
    rm b/.claude/agents/review.md
    sync_homes b a
    sleep 1
    dot restore .claude/agents
    sync_homes a b
    [ ! -e b/.claude/agents/review.md ]
    has "$(items_of a)" review.md
}

@test "an edit after a restore is shared, and removes nothing" {
    share_two_rules
    dot restore .claude
    sync_homes a
    echo 'Test first.' >>a/.claude/CLAUDE.md
    sync_homes a b
    same "$(sort b/.claude/CLAUDE.md | paste -sd'|')" 'Answer in German.|Be brief.|Test first.'
}

@test "an older branch changes nothing elsewhere, and the way back ends the holds" {
    share_two_rules
    dot branch older
    dot add .claude/CLAUDE.md .claude/agents/review.md
    dot commit -qm two
    sleep 0.05 # a file's time has steps of some milliseconds
    dot switch -q older
    sync_homes a b
    rules_are b 'Be brief.|Answer in German.'
    [ -e b/.claude/agents/review.md ]

    dot switch -q -
    sync_homes a b
    same "$(items_of a)" ""
}

@test "the user's own removals are shared, whether they are committed or not" {
    share_two_rules
    dot add .claude/agents/review.md
    dot commit -qm two
    sed -i /German/d a/.claude/CLAUDE.md
    sync_homes a b
    rules_are b 'Be brief.'

    sed -i s/brief/kind/ a/.claude/CLAUDE.md
    rm a/.claude/agents/review.md
    dot commit -qam three
    sync_homes a b
    rules_are b 'Be kind.'
    [ ! -e b/.claude/agents/review.md ]
    same "$(items_of a)" ""
}

@test "what git clean removes is held, but without dotfiles a removed skill is gone" {
    share_two_rules
    git -C a/.claude clean -qfd
    sync_homes a b
    rules_are b 'Be brief.|Answer in German.'
    [ -e b/.claude/skills/deploy/SKILL.md ]
    [ -e b/.claude/agents/review.md ]
    has "$(in_claude a pending)" 'either you or Git'

    rm -r b/.claude/skills/deploy
    sync_homes b
    hasnt "$(in_claude b pending)" 'either you or Git'
}

@test "a project's memory that the home's own repository has committed is held too" {
    git init -q a/.claude
    two_shops
    git -C a/.claude add -A
    git -C a/.claude commit -qm one
    share_clients a
    share_clients b
    sync_homes a b a
    remember b work/shop MEMORY.md '- later'
    sync_homes b a

    git -C a/.claude restore projects
    sync_homes a b
    has "$(cat "$(memory_of b work/shop)/MEMORY.md")" '- later'
    has "$(items_of a)" MEMORY.md
}
