#!/usr/bin/env bats
# home_repository.bats - a repository that `share --clients` has created cannot publish the home.
# shellcheck disable=SC2154

load ../../../support/helpers
load ../../../support/remote_ledger
load ../../../support/share_command
load ../../../support/client_homes

@test "a habitual commit sends no credentials, also on a machine that joins or has left" {
    for machine in a b; do
        home_in_dotfiles $machine
        share_clients $machine
    done
    echo 'Be brief.' >>a/.claude/CLAUDE.md
    put a/.claude/skills/new/SKILL.md 'A new skill.'
    sync_homes a b
    cmp {a,b}/.claude/skills/new/SKILL.md
    at b person 0 -C b/.claude uninit --yes

    for home in {a,b}/.claude; do
        run ! git -C "$home/skills" add -A
        has "$output" "To commit to your dotfiles, run Git in their top folder"
        run ! git -C "$home" add -f .credentials.json
        git -C "$home" commit -qam two --allow-empty --no-verify
        run ! git -C "$home" push
        git -C "$home" push -qf origin HEAD
    done
    run ! hub_has hidden-

    git -C a/dotfiles add -A
    has "$(git -C a/dotfiles status --short)" "M  claude/CLAUDE.md"
    has "$(git -C a/dotfiles status --short)" "A  claude/skills/new/SKILL.md"

    # The manual gives these commands.
    git -C a/.claude config --unset core.attributesFile
    git -C a/.claude config --unset push.default
    sync_homes a
    git -C a/.claude add CLAUDE.md
}

@test "a repository of the user's own takes commits, even if it was still empty" {
    git init -q a/.claude
    put a/.claude/CLAUDE.md own-rule
    share_clients a
    sync_homes a
    git -C a/.claude add CLAUDE.md
    git -C a/.claude commit -qm one
    git -C a/.claude push -q
    same "$(git -C hub show "$(git -C a/.claude rev-parse HEAD):CLAUDE.md")" own-rule
}

@test "a switch to --clients guards the repository that a plain share has created, but not the user's own" {
    git init -q b/.claude
    for machine in a b; do
        put $machine/.claude/CLAUDE.md own-rule
        put $machine/.claude/.credentials.json hidden-login
        at $machine person 0 -C $machine/.claude share "$HUB" --yes --name $machine
        share_clients $machine
    done
    run ! git -C a/.claude add --force .credentials.json
    git -C b/.claude add -A
}
