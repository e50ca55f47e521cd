#!/usr/bin/env bats
# run_voice.bats - all that an agent of `run` reads agrees on how it works and ends.
# shellcheck disable=SC2016

load ../../support/helpers
load ../../support/pending
load ../../support/recurring
load ../../support/run

setup() {
    in_landing_repository
    without_sandbox
}

# The script becomes the client. It finds the brief in $HEARD, and has the functions of voice_tour.bash.
client() { # client NAME SCRIPT
    mkdir -p "$TOP/clients"
    cat >"$TOP/clients/$1" <<END
#!/usr/bin/env bash
[ -n "\$STRATA_TASK" ] || exit 0
ROLE=author
[ -z "\$STRATA_REVIEW" ] || ROLE=reviewer
HEARD=\$TOP/\$ROLE
printf '%s\n' "\$@" >"\$HEARD.may"
cat >>"\$HEARD"
. "$BATS_TEST_DIRNAME/voice_tour.bash"
$2
END
    chmod +x "$TOP/clients/$1"
    PATH=$TOP/clients:$PATH
}

# Prints the commands in a role's texts that its client would deny.
denied() { # denied ROLE
    local program first second
    grep -v '^--- ' "$TOP/$1" | grep -oE '\b(strata|git) [a-z]+( [a-z]+)?' | sort -u | while read -r program first second; do
        grep -qE "\($program $first( $second)?:" "$TOP/$1.may" || echo "$program $first"
    done
}

# Prints the advice in a role's texts that is meant for agents outside a run.
contradictions() { # contradictions ROLE
    grep -iE 'take (the next|a task)|commit (all|only|the|your)|ready (now|tasks)|merge queue is not running|To go on|offers (it|the review)|still claimed by you' "$TOP/$1" || true
}

@test "an author and a reviewer meet no contradiction, and no command that they may not run" {
    strata add "dig" -c build --review
    strata add "deploy" -c ops
    strata add "plant" -c ops --after 1
    client claude '
        if [ ! -e "$TOP/$ROLE.again" ]; then
            touch "$TOP/$ROLE.again"
            if [ $ROLE = author ]; then touch broken; else say accept 1; fi
            exit
        fi
        tour_of_commands
        tour_of_tools
        if [ $ROLE = author ]; then
            rm broken; touch hole
            say reserve hole; say append NOTES.md dug; say dep add 3 2; say accept 1
            say done 1; say done 1 --no-code
            git add -A; git commit -qm dig
            say done 1
        else
            say done 1; say reject 1; say accept 1; say accept 1
        fi
        say show 1; say status; say checkpoint 1 --data late'
    try 0 run claude -c build

    same "$(denied author)" ""
    same "$(denied reviewer)" ""
    same "$(contradictions author)$(contradictions reviewer)" ""
    same "$(grep -iE 'uncommitted|commits |git commit|checkpoint [0-9]' "$TOP/reviewer")" ""
    has "$(cat "$TOP/author")" "the check failed with this change, but passes on main without it"
    has "$(cat "$TOP/author")" "Now end with your last message"
    has "$(cat "$TOP/author")" 'the tool `once_begin` with the key task-1-VERB'
    has "$(cat "$TOP/author.may")" "strata append"
    states_are done,ready,waiting,ready,ready,ready
}

@test "each other way to let go of a task is answered with the same words" {
    add_tasks 6
    client claude '
        case $STRATA_TASK in
        1) say fail 1 --reason no ;;
        2) say release 2 --ask why ;;
        3) say done 3 --no-code ;;
        4) tool update "{\"id\":\"4\",\"action\":\"fail\",\"text\":\"no\"}" ;;
        5) tool update "{\"id\":\"5\",\"action\":\"release\",\"ask\":\"why\"}" ;;
        6) tool update "{\"id\":\"6\",\"action\":\"done\",\"no_code\":true}" ;;
        esac'
    try 1 run claude

    same "$(denied author)$(contradictions author)" ""

    # The job stops an agent whose task has failed, perhaps before it has read the answer.
    local said
    for said in "^2: waits" "^3 is " "^Task 5 waits" "^Task 6: done"; do
        has "$(grep -A1 "$said" "$TOP/author")" "Now end with your last message"
    done
}

@test "a client that may run no command of Strata is told only of tools" {
    strata add "dig" -c build --review
    strata add "deploy" -c ops
    client copilot '
        tour_of_tools
        hook session-start
        if [ $ROLE = author ]; then
            touch hole
            tool update "{\"id\":\"1\",\"action\":\"done\"}"
            git add -A; git commit -qm dig
            tool update "{\"id\":\"1\",\"action\":\"done\"}"
        else
            tool plan "{\"id\":\"1\",\"action\":\"accept\"}"
        fi'
    try 0 run copilot -c build

    same "$(denied author)$(denied reviewer)" ""
    same "$(contradictions author)$(contradictions reviewer)" ""
    has "$(cat "$TOP/author")" "Task 1: done is recorded. Now end"
    has "$(cat "$TOP/reviewer")" "Task 1: accept is recorded. Now end"
}

@test "an agent cannot take or end another task, and a worker of its own cannot either" {
    strata add "dig" -c build
    strata add "deploy" -c ops
    agent 'touch hole
        for step in next wait "claim 2" "done 2 --no-code" "next --agent other" "work --wait 0 -- true"; do
            "$S" $step >>"$TOP/heard" 2>&1 || echo refused >>"$TOP/heard"
        done'
    night 0 -c build
    same "$(grep -cx refused "$TOP/heard") $(grep -c "you were started only" "$TOP/heard")" "6 6"
    states_are done,ready

    # The name is an ordinary one again.
    try 0 next --agent agent-job-1
}

@test "the note of a job that was killed binds nobody" {
    add_tasks 1
    local state
    state=$(strata status --json | jq -r .data.state_dir)
    test -d "$state/log"
    mkdir -p "$state/work"
    echo "t 7" >"$state/work/note-agent-job-1"
    try 0 next --agent agent-job-1
}

@test "an agent reads no message that was meant for an earlier one, but each new one" {
    add_tasks 1
    strata add "plant" --after 1
    agent 'if [ "$T" = 1 ]; then
            "$S" send --agent ann "$STRATA_AGENT" "old news"
            if [ -e broken ]; then rm broken; touch hole; else touch broken; fi
        else
            "$S" send --agent ann "$STRATA_AGENT" "On task 1: late news"
            "$S" comment --agent ann 2 "fresh news"
            { "$S" prime; "$S" inbox; } >"$TOP/heard"
            touch tree
        fi'
    night 0
    same "$(grep -c "fresh news" "$TOP/heard")" 2
    same "$(grep -E "did not land|old news|late news" "$TOP/heard")" ""
}

@test "an author and a reviewer read the plan's goal and rules, also with a template" {
    printf '%s\n' "# Pond" "" "Goal: stop the pump." "" "## Frost" "" "- [ ] Add the check" "" "## Rules" "" \
        "Never edit vendor." >PLAN.md
    git add PLAN.md && git commit -qm plan
    strata import PLAN.md
    strata rules --review
    echo "{{task}}" >"$TOP/template"
    agent 'cat >"$TOP/brief$STRATA_REVIEW"; if [ -n "$STRATA_REVIEW" ]; then "$S" accept "$T"; else touch check; fi'
    night 0 --template "$TOP/template"

    local brief words
    for brief in brief brief1; do
        for words in PLAN.md Frost "stop the pump" "Never edit vendor"; do
            has "$(cat "$TOP/$brief")" "$words"
        done
    done
}

@test "after a conflict, the brief names the files and no step of Git" {
    add_tasks 1
    export MAIN=$PWD
    agent 'cat >"$TOP/brief"; echo "mine $N" >file
        [ "$N" = 2 ] || { echo theirs >"$MAIN/file"; git -C "$MAIN" commit -qam theirs; }'
    night 0
    has "$(cat "$TOP/brief")" "its commit conflicts with main in file"
    has "$(cat "$TOP/brief")" "Resolve the conflicts in these files"
    same "$(grep -E "git rebase|git merge|strata claim" "$TOP/brief")" ""
}

@test "a later attempt reads what the earlier one answered and left, and goes on from there" {
    add_tasks 1
    agent 'cat >"$TOP/brief$N"
        case $N in
        1) touch kept; git add kept; git commit -qm kept; touch begun; echo "half is dug"; exit 75 ;;
        2) touch broken; echo "all is dug" ;;
        3) rm broken ;;
        esac'
    night 0 --retry-in 100ms
    hasnt "$(cat "$TOP/brief1")" "later attempt"
    has "$(cat "$TOP/brief1")" 'strata once --key task-1-VERB -- COMMAND'
    has "$(cat "$TOP/brief2")" "## This is a later attempt"
    has "$(cat "$TOP/brief2")" "> half is dug"
    has "$(cat "$TOP/brief2")" $'> Changed, and committed:\n>   kept\n> Changed, and not committed:\n>   begun'
    has "$(cat "$TOP/brief3")" "The task may fail 3 times, and 1 of them is used up."
    has "$(cat "$TOP/brief3")" "> all is dug"
    git cat-file -e main:begun
}

# Task 1 leaves its changes uncommitted, and waits for task 2.
waits_for_feature() { # waits_for_feature CHANGE
    add_tasks 2
    agent 'if [ "$T" = 2 ]; then touch feature; "$S" append NOTES.md "feature is there"
        elif [ "$N" = 1 ]; then '"$1"'; "$S" dep add 1 2
        else cp feature manual && rm -f unfinished
        fi'
    night 0
    same "$(paste -sd, "$EFFECTS")" 1,2,1
}

@test "a tree has the code of a task that it waited for, also if a tracked file has changed there" {
    echo "# Notes" >NOTES.md
    git add NOTES.md && git commit -qm notes
    strata track NOTES.md
    waits_for_feature '"$S" append NOTES.md "manual waits"'
    same "$(git show main:NOTES.md | sort | paste -sd,)" "# Notes,feature is there,manual waits"
}

@test "a tree has that code beneath the agent's edits, which land as one commit" {
    waits_for_feature 'touch draft'
    same "$(git show --name-only --format=%s | paste -sd,)" "task 1,,draft,manual"
}

@test "a tree has that code even if a hook refuses the edits, and no commit gets past the hook" {
    printf '#!/bin/sh\ntest ! -e unfinished\n' >.git/hooks/pre-commit
    chmod +x .git/hooks/pre-commit
    waits_for_feature 'touch draft unfinished'
    same "$(git show --name-only --format=%s | paste -sd,)" "task 1,,draft,manual"
    same "$(git log --format=%s -- unfinished)" ""
}

@test "the session hook names the same way as the brief, and Claude Code may call the tools of the brief" {
    strata add "dig" --review
    client claude 'hook session-start; if [ $ROLE = author ]; then touch hole; else say accept 1; fi'
    try 0 run claude

    same "$(grep -c 'End with one of `strata accept 1`' "$TOP/reviewer")" 2
    same "$(cat "$TOP/author" "$TOP/reviewer" | grep -o 'the tool `[a-z_]*`' | sort -u)" 'the tool `once_begin`'
    grep -qx -- --allowedTools=mcp__plugin_strata_strata "$TOP/author.may"
}

@test "the rejection of a last attempt names no command that the reviewer may not run" {
    strata rules --review --attempts 1
    add_tasks 1
    client claude 'if [ $ROLE = author ]; then touch hole; else say reject 1 no; fi'
    try 1 run claude

    has "$(cat "$TOP/reviewer")" "that was its last attempt"
    same "$(denied reviewer)" ""
}

@test "an occurrence names the guard that its agent may use" {
    with_mishaps
    at 06 06:30
    strata add report --every '0 7 * * *' --tz UTC
    at 06 07:30
    client claude 'say show "$STRATA_TASK"; touch hole'
    try 0 run claude

    has "$(cat "$TOP/author")" 'only once for this occurrence: the tool `once_begin`'
    same "$(denied author)" ""
}

@test "a long plan and a reserved file name only tools to a client that may run no command" {
    { echo "# Pond"; seq -f "Rule %g of the pond is to keep the water clean." 600; echo; echo "- [ ] dig"; } >"$TOP/PLAN.md"
    strata import "$TOP/PLAN.md"
    client copilot '
        mcp resources/read "{\"uri\":\"strata://task/1\"}"
        "$STRATA" reserve file --agent ann
        hook pre-tool "\"tool_name\":\"Edit\",\"tool_input\":{\"file_path\":\"$PWD/file\"}"
        touch hole'
    try 0 run copilot

    has "$(cat "$TOP/author")" 'Read the rest with `fact_search'
    has "$(cat "$TOP/author")" "for its goal and rules: fact_search"
    has "$(cat "$TOP/author")" 'the tool `message`, to ann'
    same "$(denied author)" ""
}
