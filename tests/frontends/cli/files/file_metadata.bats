#!/usr/bin/env bats
# file_metadata.bats - the times and hard links of shared files.

load ../../../support/helpers
load ../../../support/remote_ledger
load ../../../support/share_command
load ../../../support/client_homes

days_old() { # days_old FILE
    echo $((($(date +%s) + 60 - $(stat -c %Y "$1")) / 86400))
}

titles() { # titles FOLDER
    strata -C "$1" pending --json | jq -r '.data.cases[].title'
}

@test "a file that is new to a machine has the time of its last edit, and an arriving edit has its own" {
    for number in {1..40}; do put "a/$number.md" "- note $number"; done
    touch -d '200 days ago' a/*.md
    touch -d tomorrow a/2.md
    create
    echo '- later' >>a/3.md
    touch -d '20 days ago' a/3.md
    syncs a
    join
    same "$(days_old b/1.md) $(days_old b/2.md) $(days_old b/3.md) $(days_old b/40.md)" "200 0 20 200"

    mv a/1.md a/moved.md
    echo '- now' >>a/4.md
    echo '- from b' >>b/5.md
    syncs a b a
    same "$(days_old b/moved.md) $(days_old b/4.md) $(days_old a/5.md)" "200 0 0"
    diff -r -x .git a b
    same "$(titles a)$(titles b)" ""
}

@test "a note keeps its time where two folders of a project's memory are combined" {
    two_shops
    remember a code/shop deploy.md 'Deploy to blue.'
    remember b work/shop tests.md 'Run the tests twice.'
    touch -d '200 days ago' "$(memory_of a code/shop)/deploy.md" "$(memory_of b work/shop)/tests.md"
    share_clients a
    share_clients b
    sync_homes b a
    same "$(days_old "$(memory_of b work/shop)/deploy.md") $(days_old "$(memory_of a code/shop)/tests.md")" "200 200"
}

@test "an arriving edit that separates hard links is a pending item, for three days or until it is dismissed" {
    put a/AGENTS.md 'Be brief.'
    put a/notes.md '- one'
    ln a/AGENTS.md a/CLAUDE.md
    create
    join
    echo '- two' >>b/notes.md
    syncs b a
    same "$(titles a)" ""

    echo 'Never push to main.' >>b/AGENTS.md
    syncs b a
    same "$(titles a)" "an edit has cut the hard link between AGENTS.md and CLAUDE.md on a"
    same "$(cat a/CLAUDE.md)" 'Be brief.'

    echo $((73 * 3600)) >passed
    STRATA=${STRATA_MORTAL:?} STRATA_PASSED=$PWD/passed try 0 -C a pending --json
    json '.data.cases == []'
    has "$(strata -C a log --since 1h)" "cut the hard link"

    (cd a && eval "$(strata pending --json | jq -r '.data.cases[0].answers[0].command')")
    same "$(titles a)" ""
}

@test "the skills that OpenClaw has learned travel with its home, and its sessions do not" {
    for machine in a b; do
        put $machine/.openclaw/openclaw.json '{}'
        put $machine/.openclaw/agents/main/agent/models.json "{\"of\": \"$machine\"}"
    done
    put a/.openclaw/agents/main/sessions/one.md 'a private chat'
    put a/.openclaw/agents/main/agent/workshop-skills/taxes/SKILL.md 'Begin early.'
    at a person 0 -C a/.openclaw share "$HUB" --yes --name a
    hasnt "$output" "learned skills"
    at b person 0 -C b/.openclaw share "$HUB" --yes --name b

    same "$(cat b/.openclaw/agents/main/agent/workshop-skills/taxes/SKILL.md)" 'Begin early.'
    same "$(cat b/.openclaw/agents/main/agent/models.json)" '{"of": "b"}'
    run ! hub_has 'a private chat'
}

@test "a second repository shares the learned skills beside a shared workspace" {
    git init -q --bare --template= second
    for machine in a b; do
        put $machine/.openclaw/openclaw.json '{}'
        put $machine/.openclaw/workspace/SOUL.md 'Be kind.'
        put $machine/.openclaw/agents/main/agent/workshop-skills/$machine/SKILL.md "Learned on $machine."
        at $machine person 0 -C $machine/.openclaw/workspace share "$HUB" --yes --name $machine
        has "$output" "stay on this machine: $machine. To share them too"
        at $machine person 0 -C $machine/.openclaw share "$TOP/second" --yes --name $machine
        at $machine person 0 -C $machine/.openclaw/workspace share --dry-run
        hasnt "$output" "learned skills"
    done

    same "$(cat b/.openclaw/agents/main/agent/workshop-skills/a/SKILL.md)" 'Learned on a.'
    same "$(ls b/.openclaw/workspace)$(titles b/.openclaw)" SOUL.md
}
