#!/usr/bin/env bats
# share_clients_kills.bats - `strata share --clients` is killed, and the next run finishes the setup.
# It tries two points of each kind of setup, or two random ones if KILL_SEED is set.
# shellcheck disable=SC2154

load ../../../support/helpers
load ../../../support/remote_ledger
load ../../../support/share_command
load ../../../support/client_homes
load ../../../support/kill_points

# Strata takes a copied state for a new replica, so each round builds its machines anew.
begin_round() {
    teardown
    rm -rf a b hub
    git -c init.defaultBranch=main init -q --bare --template= hub
    two_shops
    remember a code/shop note.md 'note of a'
    put a/.codex/AGENTS.md 'Be brief.'
    put b/.agents/skills/one/SKILL.md 'One.'
    put b/.claude/settings.json '{"model": "small"}'
}

# Each of these sets up both machines, and calls its argument before one of the setups.
creating() {
    "$1" a
    share_clients a
    share_clients b
}

joining() {
    share_clients a
    "$1" b
    share_clients b
}

upgrading() {
    at a person 0 -C a/.claude share "$HUB" --yes --name a
    in_claude b share "$HUB" --yes --name b
    joining "$1"
}

list_points() {
    STRATA_POINTS=$TOP/labels STRATA=${STRATA_MORTAL:?} share_clients "$1"
    choose_points labels
}

# Background processes pass points too, so a run may end before the chosen one.
die() {
    if ! STRATA_DIE_AT=$point STRATA=$STRATA_MORTAL share_clients "$1" >said; then
        has "$(cat said)" "exit 137"
        kills=$((kills + 1))
    fi
}

survives() { # survives SETUP POINT...
    local point points=("${@:2}") kills=0
    if [ -n "${KILL_SEED-}" ]; then
        begin_round
        "$1" list_points
    fi

    for point in "${points[@]}"; do
        echo "killed at $point"
        begin_round
        "$1" die
        sync_homes a
        shops_have '- from a|- from b|note of a'
        same "$(cat {a,b}/.codex/AGENTS.md {a,b}/.agents/skills/one/SKILL.md | paste -s -d' ')" 'Be brief. Be brief. One. One.'
        jq -e '.model == "small" and (.hooks.SessionStart | length == 1)' b/.claude/settings.json
        at a is_complete a/.claude
        at b is_complete b/.claude
    done
    echo "# killed at $kills of ${#points[@]} points" >&3
    [ -n "${KILL_SEED-}" ] || ((2 * kills > ${#points[@]}))
}

@test "creating the workspace" {
    survives creating share.step:2 share.step:7
}

@test "joining it" {
    survives joining share.step:4 share.step:5
}

@test "upgrading a plain share" {
    survives upgrading share.step:1 share.step:2
}
