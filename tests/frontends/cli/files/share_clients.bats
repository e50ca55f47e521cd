#!/usr/bin/env bats
# share_clients.bats - `strata share --clients`: its preview, its setup, and their undoing.
# shellcheck disable=SC2154,SC2088,SC2016

load ../../../support/helpers
load ../../../support/remote_ledger
load ../../../support/share_command
load ../../../support/client_homes

SHOP=linked/memory/example.invalid+ann+shop

@test "the preview of a join names the user's paths, changes nothing, and comes true" {
    two_shops
    known_project a blog git@example.invalid:ann/blog.git
    remember a blog MEMORY.md '- blog'
    known_project b scratch
    for machine in a b; do
        put $machine/.claude/CLAUDE.md "Claude on $machine"
        put $machine/.codex/AGENTS.md "Codex on $machine"
        put $machine/.agents/skills/$machine/SKILL.md "skill of $machine"
    done
    share_clients a
    has "$output" "strata share --clients $HUB"
    run ! grep "strata track" <<<"$output"

    before=$(everything b hub)
    at b try 0 share --clients hub --dry-run
    has "$output" "~/work/shop (example.invalid+ann+shop): is combined"
    has "$output" "example.invalid+ann+blog: is used once"
    has "$(grep '~/scratch: stays' <<<"$output")" "git config strata.project NAME"
    has "$output" "Later projects"
    has "$output" "  ~/.agents/skills/b/SKILL.md"
    at b try 0 share --clients hub --dry-run --json
    same "$(files_of leaves)" "linked/agents/skills/b/SKILL.md"
    same "$(files_of arrives)" "linked/agents/skills/a/SKILL.md linked/memory/example.invalid+ann+blog/MEMORY.md"
    same "$(files_of combined)" "$SHOP/MEMORY.md"
    same "$(jq -r '[.data.differs[].path] | join(" ")' <<<"$output")" "$TOP/b/.claude/CLAUDE.md $TOP/b/.codex/AGENTS.md"
    same "$(everything b hub)" "$before"

    share_clients b
    has "$output" "pending: strata -C ~/.claude pending"
    sync_homes a
    shops_have '- from a|- from b'
    diff -r a/.agents b/.agents
    same "$(cat b/.claude/CLAUDE.md b/.codex/AGENTS.md)" $'Claude on a\nCodex on a'
    at b try 0 -C b/.claude pending --json
    has "$output" "Claude on b"
    has "$output" "Codex on b"
    same "$(ls -A b/work/shop) $(ls -A b/.codex) $(ls -A b/.agents)" ".git AGENTS.md skills"
    same "$(git -C a/.claude ls-files)$(git -C b/.claude ls-files)" ""
    at b is_complete b/.claude
}

@test "it works from another workspace, in a home that is one too, and before any client has run" {
    git init -q a
    git init -q a/project
    strata -C a init -q
    strata -C a/project init -q
    cd a/project
    before=$(everything ..)
    at a try 0 share --clients ../../hub --dry-run
    CLAUDE_CONFIG_DIR=$TOP/a/config/claude at a try 0 share --clients ../../hub --dry-run
    run ! at a "$STRATA" share --clients ../../hub
    same "$(everything ..)" "$before"

    before=$(everything . ../.git)
    STRATA_DIR=$TOP/a STRATA_STATE_DIR=$TOP/a/.git/strata at a person 0 share --clients ../../hub --yes
    same "$(everything . ../.git)" "$before"
    cd "$TOP"
    put a/.codex/AGENTS.md 'Be brief.'
    put a/.claude/CLAUDE.md 'Be kind.'
    sync_homes a
    CLAUDE_CONFIG_DIR="$TOP/b/my claude" CODEX_HOME=$TOP/b/codex at b try 0 share --clients hub --yes
    has "$output" "strata -C '$TOP/b/my claude' status"
    same "$(cat b/codex/AGENTS.md 'b/my claude/CLAUDE.md')" $'Be brief.\nBe kind.'
}

@test "the remote gets no conversation, setting, credential, login, ignored file or exception" {
    known_project a shop https://ann:private-login@example.invalid/ann/shop.git
    known_project a diary git@example.invalid:ann/diary.git
    known_project a scratch
    remember a shop MEMORY.md shared-memory
    remember a shop .gitignore ignored.md
    remember a shop ignored.md private-ignored
    remember a shop excepted.md private-excepted
    remember a shop ../1.jsonl '{"text":"private-conversation"}'
    remember a diary MEMORY.md private-project
    remember a scratch MEMORY.md private-unnamed
    put a/.codex/skills/one/SKILL.md shared-skill
    put a/.codex/skills/.gitignore draft.md
    put a/.agents/.gitignore skills/own/
    local file
    for file in .claude.json.backup .claude/{settings.json,.credentials.json,history.jsonl,plans/a.md} \
        .codex/{auth.json,config.toml,history.jsonl,sessions/1.jsonl,skills/{.system/a.md,one/draft.md,work/SKILL.md}} \
        .agents/{notes.md,skills/own/SKILL.md}; do
        put "a/$file" "{\"text\":\"private-$file\"}"
    done

    at a try 2 share --clients hub --except "$HUB/HEAD"
    share_clients a --except a/diary --except "$(memory_of a shop)/excepted.md" --except '~/.codex/skills/work' \
        --except a/.agents/skills/later/
    has "$output" "~/diary: stays on this machine"
    put a/.agents/skills/later/SKILL.md private-later
    clone_project a later git@example.invalid:ann/later.git
    remember a later MEMORY.md private-later-project
    share_clients a --except "$(memory_of a later)"
    start_session a later
    start_session a diary
    sync_homes a
    hub_has shared-memory
    hub_has shared-skill
    run ! hub_has private-
    hasnt "$(in_claude a status)" auth.json
}

@test "the hook joins the user's settings, doctor misses it, and plain share repairs it" {
    put a/dotfiles/settings.json '{"model": "small", // mine' '}'
    mkdir a/.claude
    ln -s ../dotfiles/settings.json a/.claude/settings.json
    ln -s "$STRATA" fakes/strata
    before=$(everything a hub)
    run ! share_clients a
    has "$output" "cannot add a hook to $TOP/a/.claude/settings.json"
    same "$(everything a hub)" "$before"

    own='{"model":"small","hooks":{"SessionStart":[{"hooks":[{"type":"command","command":"strata hook session-start || exit 0"}]}]}}'
    put a/dotfiles/settings.json "$own"
    share_clients a
    share_clients a
    same "$(grep -c link-memory a/dotfiles/settings.json)" 1

    put a/dotfiles/settings.json "$own"
    known_project a shop git@example.invalid:ann/shop.git
    remember a shop MEMORY.md '- one'
    ln -sfn "$TOP/b" a/.claude/linked/codex
    run in_claude a doctor
    has "$output" "lacks the hook"
    has "$output" "the memory of 1 project is not shared yet"
    has "$output" "linked/codex has replaced a link"
    rm a/.claude/linked/codex
    in_claude a share --yes
    [ a/.claude/linked/codex -ef a/.codex ]
    has "$(in_claude a doctor)" "the workspace is in order"

    in_claude a uninit
    [ -L a/.claude/settings.json ]
    same "$(jq -c . a/dotfiles/settings.json)" "$own"
}

@test "uninit leaves working homes, and sharing again catches up" {
    two_shops
    put a/.codex/AGENTS.md 'Be brief.'
    share_clients a
    share_clients b
    in_claude b uninit
    [ ! -e b/.claude/linked ]
    [ ! -e b/.claude/settings.json ]
    sync_homes b a
    shops_have '- from a|- from b'
    same "$(cat {a,b}/.codex/AGENTS.md)" $'Be brief.\nBe brief.'

    remember a code/shop MEMORY.md '- later a'
    remember b work/shop MEMORY.md '- later b'
    put a/.codex/AGENTS.md 'Be kind.'
    sync_homes a
    share_clients b
    sync_homes a
    shops_have '- from a|- from b|- later a|- later b'
    same "$(cat {a,b}/.codex/AGENTS.md)" $'Be kind.\nBe kind.'
}

@test "plain share warns of memory that Claude Code will not read" {
    two_shops
    at a person 0 -C a/.claude share "$HUB" --yes --name a
    at a try 0 -C a/.claude share --dry-run
    same "$stderr" ""
    at b try 0 -C b/.claude share "$HUB" --dry-run
    has "$stderr" "memory arrives for 1 path where this machine has no project"
    has "$stderr" "strata share --clients"

    share_clients a
    at b try 0 -C b/.claude share "$HUB" --dry-run
    has "$stderr" "another machine uses --clients"
    run ! grep linked/ <<<"$output"
}
