#!/usr/bin/env bats
# home_table.bats - plain `share` and `track` in the homes of clients, and a client's own cleanup.

load ../../../support/helpers
load ../../../support/remote_ledger
load ../../../support/share_command
load ../../../support/codex_home

@test "Codex's sessions and configuration stay, also later ones" {
    link_home a .codex
    link_home b .codex
    codex_files a never
    codex_files b on-request
    put a/AGENTS.md 'Be brief.'
    put a/skills/tides/run.sh 'echo tides'
    HOME=$TOP/home-a create
    put a/sessions/2026/12/30/rollout-later.jsonl private-later
    put a/of-a-later-release.json private-later
    syncs a
    HOME=$TOP/home-b join
    syncs b a

    cmp a/AGENTS.md b/AGENTS.md
    cmp a/skills/tides/run.sh b/skills/tides/run.sh
    grep -q on-request b/config.toml
    is_not_on_hub private-
    is_not_on_hub approval_policy
    same "$(leak_commands a)" ""
}

@test "an empty home takes no settings, and stays a home for a process without its variable" {
    put a/AGENTS.md 'Be brief.'
    put a/config.toml 'approval_policy = "never"'
    create
    CODEX_HOME=$TOP/b join
    put b/history.jsonl private-b
    syncs b
    cmp a/AGENTS.md b/AGENTS.md
    [ ! -e b/config.toml ]
    is_not_on_hub private-
}

@test "the table counts without --all, and in a home below the tracked directory" {
    git init -q a
    codex_files a/work never
    put a/work/AGENTS.md 'Be brief.'
    put a/sessions/monday.md 'a note'
    strata -C a init --name a
    strata -C a track ./
    grep -rqF 'Be brief.' a/.git/strata/log
    grep -rqF 'a note' a/.git/strata/log
    run ! grep -rE 'private-|history.jsonl|config.toml' a/.git/strata/log
}

@test "a skill that the curator archives stays on the other machine until you answer" {
    put a/skills/tides/SKILL.md 'Look up the tides.'
    put a/skills/tea/SKILL.md 'Brew it.'
    put a/skills/old/SKILL.md 'Unwanted.'
    : >a/skills/tea/__init__.py
    HERMES_HOME=$TOP/a create
    HERMES_HOME=$TOP/b join

    mkdir a/skills/.archive
    mv a/skills/tides a/skills/.archive/
    rm -r a/skills/old
    syncs a b
    [ ! -e b/skills/old ]
    echo 'And the moon.' >>b/skills/tides/SKILL.md
    syncs b a
    answer a restore
    same "$(xargs <a/skills/tides/SKILL.md)" 'Look up the tides. And the moon.'

    put a/skills/tea/SKILL.md 'An edit that was never recorded.'
    mv a/skills/tea a/skills/.archive/
    syncs a b
    same "$(echo b/skills/tea/* | wc -w)" 2
    answer a delete
    syncs a b
    same "$(ls b/skills)" tides
}

@test "a project that Claude Code purges keeps its memory on the other machine" {
    put a/projects/-shop/memory/MEMORY.md '- Use the blue database.'
    put a/projects/-shop/memory/wrong.md 'Use the red one.'
    put a/projects/-shop/1.jsonl '{}'
    CLAUDE_CONFIG_DIR=$TOP/a create
    CLAUDE_CONFIG_DIR=$TOP/b join
    rm a/projects/-shop/memory/wrong.md
    syncs a
    rm -r a/projects/-shop
    syncs a b
    same "$(ls b/projects/-shop/memory)" MEMORY.md
    answer a restore
    diff -r a/projects b/projects
}

link_home() { # link_home FOLDER NAME: makes it ~/NAME for the user whose home is home-FOLDER
    mkdir "home-$1"
    ln -s "$TOP/$1" "home-$1/$2"
}

answer() { # answer FOLDER CHOICE: to the only pending item
    try 0 -C "$1" pending --json
    json '[.data.cases[].evidence.problem] == ["vanished"]'
    eval "strata -C $1 $(jq -er --arg id "$2" '.data.cases[0].answers[] | select(.name == $id).argv | @sh' <<<"$output")"
    has "$(strata -C "$1" pending)" 'nothing is pending'
}

@test "a project's folders for clients are no homes" {
    local folder
    for folder in .codex .gemini .cursor .agents; do
        put "a/$folder/config.toml" one
    done
    create
    join
    strata -C a track .codex/ .gemini/ .cursor/ .agents/ --all
    strata -C b track .codex/ .gemini/ .cursor/ .agents/ --all
    echo two | tee -a a/.{codex,gemini,cursor,agents}/{config.toml,new.md}
    syncs a b
    diff -r -x .git a b
    same "$(leak_commands a)" ""
}

@test "a folder that proves to be a home later sends no more, and the commands of status erase what has left" {
    put a/AGENTS.md 'Be brief.'
    put a/history.jsonl '"private-prompt"'
    put a/config.toml 'approval_policy = "never"'
    put b/config.toml 'approval_policy = "on-request"'
    create
    join
    syncs a b
    cmp {a,b}/history.jsonl

    for folder in a b; do
        put $folder/installation_id "id of $folder"
        put $folder/shell_snapshots/one.sh 'export NOTE=private-note'
    done
    echo '"a later prompt"' >>a/history.jsonl
    syncs a b
    is_not_on_hub 'a later prompt'

    local before
    before=$(everything a/* b/*)
    ln -s "$STRATA" fakes/strata
    leak_commands b >advice
    head -n -1 advice | sh -e
    same "$(cat b/.git/strata-replaced-files/*-config.toml)" 'approval_policy = "on-request"'
    same "$(leak_commands b)" "$(tail -1 advice)"
    printf 'y\n%.0s' {1..9} | env -u STRATA_AGENT -u CLAUDECODE -u CLAUDE_CODE_ENTRYPOINT script -qec "$(tail -1 advice)" /dev/null
    syncs b a b a
    git -C hub gc -q --prune=now
    is_not_on_hub private-
    is_not_on_hub approval_policy
    same "$(everything a/* b/*)" "$before"
    same "$(leak_commands a)$(leak_commands b)" ""
}
