#!/usr/bin/env bats
# v10-skill-links.bats - 0.9.0 works beside machines that share imports and links to skills.
# shellcheck disable=SC2154

load ../support/helpers
load ../support/remote_ledger
load ../support/share_command
load ../support/client_homes

@test "0.9.0 gets no imports or links and asks nothing, and --clients then brings both" {
    find_old 0.9.0
    put a/.claude/CLAUDE.md @style.md
    put a/.claude/style.md 'Be brief.'
    put a/.agents/skills/pdf/SKILL.md 'Read PDFs.'
    mkdir a/.claude/skills b/.claude
    ln -s ../../.agents/skills/pdf a/.claude/skills/pdf
    STRATA=$old at a person 0 -C a/.claude share "$HUB" --yes --name a
    STRATA=$old in_claude b share "$HUB" --yes --name b
    sync_homes a
    is_not_on_hub 'Be brief'

    in_claude a share --clients --yes
    hasnt "$(in_claude a status)" 'left out'
    STRATA=$old sync_homes b
    has "$(STRATA=$old in_claude b pending)" 'nothing is pending'
    same "$(ls b/.claude)" CLAUDE.md

    share_clients b
    same "$(cat b/.claude/{style.md,skills/pdf/SKILL.md})" $'Be brief.\nRead PDFs.'
}
