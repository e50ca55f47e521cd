#!/usr/bin/env bats
# v10-homes.bats - the homes of clients that the real 0.9.0 has shared.

load ../support/helpers
load ../support/remote_ledger
load ../support/share_command
load ../support/codex_home

setup_file() {
    OLD=$("$BATS_TEST_DIRNAME/build-old.sh" "${STRATA_OLD_DIR:-${STRATA%/*}/old}" 0.9.0) || [ $? = 77 ]
    export OLD
    [ -n "$OLD" ] || skip "version 0.9.0 is not in this history"
    make_hub
}

@test "no new conversation leaves, and the commands of status erase the earlier ones" {
    codex_files a never
    put a/AGENTS.md 'Be brief.'
    put "a/it's \$new.json" '"private-state"'
    STRATA=$OLD create
    STRATA=$OLD join
    rm -r a/shell_snapshots
    STRATA=$OLD syncs a b
    cmp a/history.jsonl b/history.jsonl

    echo '"after-upgrade"' | tee -a a/history.jsonl a/sessions/2026/12/30/rollout-{never,new}.jsonl
    put b/config.toml 'approval_policy = "of-b"'
    put b/sessions/2026/12/30/rollout-b.jsonl '"private-b"'
    echo 'Be kind.' >>b/AGENTS.md
    STRATA=$OLD syncs b
    syncs a
    is_not_on_hub after-upgrade
    cmp a/AGENTS.md b/AGENTS.md
    grep -q never a/config.toml
    [ ! -e a/sessions/2026/12/30/rollout-b.jsonl ]
    try 0 -C a share --dry-run --json
    has "$(files_of stays)" history.jsonl

    local before
    before=$(everything a/* b/*)
    ln -s "$STRATA" fakes/strata
    leak_commands a >advice
    sh -c "$(head -1 advice)"
    has "$(leak_commands a)" 'redact --file ./sessions/'
    printf 'y\n%.0s' {1..9} | env -u STRATA_AGENT -u CLAUDECODE -u CLAUDE_CODE_ENTRYPOINT script -qec "$(tail -1 advice)" /dev/null
    syncs a b a b
    git -C hub gc -q --prune=now
    is_not_on_hub private-
    is_not_on_hub approval_policy
    same "$(everything a/* b/*)" "$before"
    same "$(leak_commands a)$(leak_commands b)" ""
    has "$(strata -C a pending)" 'nothing is pending'
}

@test "after untrack, status still erases all, and first saves the settings that a join has replaced" {
    codex_files a never
    codex_files b on-request
    STRATA=$OLD create
    STRATA=$OLD join
    syncs a b
    ln -s "$STRATA" fakes/strata
    leak_commands b >advice
    head -2 advice | sh -e
    same "$(leak_commands b)" "$(tail -1 advice)"
    printf 'y\n%.0s' {1..9} | env -u STRATA_AGENT -u CLAUDECODE -u CLAUDE_CODE_ENTRYPOINT script -qec "$(tail -1 advice)" /dev/null
    same "$(leak_commands b)" ""
    same "$(cat b/.git/strata-replaced-files/*-config.toml)" 'approval_policy = "on-request"'
}

@test "in a home below the shared folder, you can go on sharing what you choose" {
    codex_files a/codex never
    put a/codex/prompts/review.md one
    STRATA=$OLD create
    STRATA=$OLD join
    STRATA=$OLD syncs a
    has "$(leak_commands a)" ./codex/config.toml

    echo two >>a/codex/prompts/review.md
    echo 'model = "small"' >>a/codex/config.toml
    syncs a
    STRATA=$OLD syncs b
    cmp {a,b}/codex/prompts/review.md
    is_not_on_hub small

    strata -C a track codex/config.toml
    strata -C a track codex/prompts/ --all
    syncs a
    STRATA=$OLD syncs b
    cmp {a,b}/codex/config.toml
    run ! grep -E 'config.toml|prompts' <<<"$(leak_commands a)"
}

@test "a project's folders for clients are no homes" {
    local folder
    for folder in .codex .gemini .cursor .agents; do
        put "a/$folder/config.toml" one
    done
    STRATA=$OLD create
    STRATA=$OLD join
    STRATA=$OLD strata -C a track .codex/ .gemini/ .cursor/ .agents/ --all
    strata -C b track .codex/ .gemini/ .cursor/ .agents/ --all
    echo two | tee -a a/.{codex,gemini,cursor,agents}/{config.toml,new.md}
    syncs a b
    diff -r -x .git a b
    same "$(leak_commands a)" ""
}
