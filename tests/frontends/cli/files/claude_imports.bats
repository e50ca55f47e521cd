#!/usr/bin/env bats
# The files that CLAUDE.md imports, under `strata share --clients`.
# shellcheck disable=SC2154

load ../../../support/helpers
load ../../../support/remote_ledger
load ../../../support/share_command
load ../../../support/client_homes

@test "imports travel in each spelling, also nested ones, and their neighbours stay" {
    mkdir a/dotfiles
    ln -s dotfiles a/.claude
    put a/.claude/CLAUDE.md '@one.md @./d/two.md @~/.claude/three.md' "@$TOP/a/.claude/four.md" '' '~~~' '@code.md' '~~~'
    put a/.claude/d/two.md 'See @e/my\ notes.md, and @../CLAUDE.md.'
    put 'a/.claude/d/e/my notes.md' '@../two.md'
    for name in one three four; do put a/.claude/$name.md "Text $name."; done
    put a/.claude/code.md PRIVATE-code
    put a/.claude/d/other.md PRIVATE-neighbour
    local all='CLAUDE.md d/e/my notes.md d/two.md four.md one.md three.md'
    share_clients a --dry-run --json
    same "$(files_of leaves)" "$all"
    share_clients a
    share_clients b --dry-run --json
    same "$(files_of arrives)" "$all"

    share_clients b
    for name in one d/two three four 'd/e/my notes'; do cmp {a,b}/.claude/"$name".md; done
    is_not_on_hub PRIVATE
    echo 'From b.' >>b/.claude/four.md
    sync_homes b a
    grep -q 'From b' a/.claude/four.md
}

@test "an import may come before or after its file, and removing it deletes nothing" {
    put a/.claude/CLAUDE.md 'Be brief.'
    put a/.claude/d/old.md 'Was here before.'
    put a/.claude/e/other.md 'Stays.'
    share_clients a
    share_clients b
    echo '@d/old.md @e/new.md' >>a/.claude/CLAUDE.md
    sync_homes a b
    cmp {a,b}/.claude/d/old.md
    run ! git -C a/.claude check-ignore d/old.md
    git -C a/.claude check-ignore e/other.md
    put a/.claude/e/new.md 'Came later.'
    sync_homes a b
    cmp {a,b}/.claude/e/new.md

    put a/.claude/CLAUDE.md 'Be brief.' 'And kind.'
    sync_homes a b
    share_clients c
    echo 'From c.' >>c/.claude/d/old.md
    sync_homes c a
    same "$(cat a/.claude/d/old.md)" $'Was here before.\nFrom c.'
    at c try 0 -C c/.claude status
    hasnt "$output" old.md
}

@test "an import from another machine takes no private file, and the preview names what it takes" {
    local name private=(settings.json .credentials.json secrets.md notes.txt ignored.md excepted.md plugins/x.md
        projects/-p/notes.md ../outside.md ../.codex/memories/x.md)
    put a/.claude/CLAUDE.md "${private[@]/#/@}" @link.md @away/x.md @linked/codex/memories/x.md @plain.md
    for name in "${private[@]}" nested.md ../away/x.md; do put "b/.claude/$name" "{\"PRIVATE\": \"$name @nested.md \"}"; done
    put b/.claude/.gitignore ignored.md
    put b/.claude/plain.md 'An ordinary note.'
    ln -s nested.md b/.claude/link.md
    ln -s ../away b/.claude/away
    put a/.claude/excepted.md 'From a.'
    share_clients a
    share_clients b --dry-run --except "$TOP/b/.claude/excepted.md"
    has "$output" $'Leaves this machine (1 file):\r\n  ~/.claude/plain.md'
    share_clients b --except "$TOP/b/.claude/excepted.md"
    sync_homes b a
    cmp {a,b}/.claude/plain.md
    is_not_on_hub PRIVATE
    grep -q PRIVATE b/.claude/excepted.md

    put b/.claude/later.md 'Another note.'
    echo @later.md >>a/.claude/CLAUDE.md
    sync_homes a b b a
    cmp {a,b}/.claude/later.md
}

@test "the preview and status name the imports that stay" {
    put a/.claude/CLAUDE.md '@~/team.md @list.txt @~/.codex/AGENTS.md @missing.md, says @ann'
    put a/team.md 'Of the team.'
    put a/.claude/list.txt 'A list.'
    put a/.codex/AGENTS.md 'Be brief.'
    local warning="these imports stay on this machine: $TOP/a/team.md, list.txt;"
    share_clients a --dry-run
    has "$output" "$warning"
    share_clients a
    at a try 0 -C a/.claude status
    has "$output" "$warning"
}

@test "a plain share takes no import" {
    put a/.claude/CLAUDE.md @one.md
    put a/.claude/one.md PRIVATE
    at a person 0 -C a/.claude share "$HUB" --yes
    is_not_on_hub PRIVATE
}

@test "a rule's import is reported, and a renamed import is no deletion until it is imported again" {
    put a/.claude/CLAUDE.md '@x.md'
    put a/.claude/x.md 'Be brief.'
    put a/.claude/rules/r.md '@../docs/r.md'
    put a/.claude/docs/r.md 'Be kind.'
    share_clients a
    has "$(in_claude a status)" 'imports stay on this machine: docs/r.md'
    share_clients b

    mv a/.claude/{x,y}.md
    sync_homes a b
    [ -e b/.claude/x.md ]
    has "$(in_claude a pending)" y.md
    put a/.claude/CLAUDE.md '@y.md'
    sync_homes a b
    cmp {a,b}/.claude/y.md
    [ ! -e b/.claude/x.md ]
}
