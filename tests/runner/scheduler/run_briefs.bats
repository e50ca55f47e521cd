#!/usr/bin/env bats
# run_briefs.bats - a later attempt reads why it is one, and the run says only what is true of a review.
# shellcheck disable=SC2016,SC2154

load ../../support/helpers
load ../../support/run

setup() {
    in_landing_repository
    export MAIN=$PWD
}

@test "a rejection is called one until later work is accepted, and the steps for a conflict are Strata's" {
    strata add dig --review
    agent 'cat >"$TOP/brief$N"
        case $N in
        1) echo mine >file ;;
        2) "$S" comment 1 "a remark"; "$S" reject 1 "dig deeper" ;;
        3) echo deeper >file ;;
        4) echo theirs >"$MAIN/file"; git -C "$MAIN" commit -qam theirs; "$S" accept 1
           until "$S" show 1 | grep -q "conflicts with main"; do sleep 0.1; done ;;
        5) echo both >file ;;
        6) "$S" reject 1 "still too flat" ;;
        7) echo deepest >file ;;
        8) "$S" accept 1 ;;
        esac'
    night 0
    same "$(grep -c "the review rejected it" <<<"$output$stderr")" 2

    has "$(cat "$TOP/brief3")" $', who rejected the work:\n\n> dig deeper'
    has "$(cat "$TOP/brief3")" $'reviewer-1:\n\n> a remark'
    has "$(cat "$TOP/brief3")" "A review rejected the work."
    has "$(cat "$TOP/brief4")" $', who rejected an earlier version of the work:\n\n> dig deeper'

    same "$(grep -E "rejected|dig deeper|This is attempt" "$TOP/brief5")" ""
    has "$(cat "$TOP/brief5")" $'\nThe merge of main into this worktree has begun'
    has "$(cat "$TOP/brief5")" $'`git add`:\n\n> file\n'

    has "$(cat "$TOP/brief7")" "> still too flat"
    hasnt "$(cat "$TOP/brief7")" "conflicts with main"
}

@test "after a question, the brief gives that as the reason" {
    add_tasks 1
    agent 'cat >"$TOP/brief"; if [ "$N" = 1 ]; then "$S" release 1 --ask where; else touch hole; fi'
    night 1
    person 0 reply 1 here
    night 0
    has "$(cat "$TOP/brief")" "An agent stopped to ask an operator."
    hasnt "$(cat "$TOP/brief")" "given back"
}

@test "a review is no case while an agent of the run does it" {
    strata add dig --review
    agent 'if [ -z "$STRATA_REVIEW" ]; then touch hole; exit; fi
        env -u STRATA_AGENT "$S" -C "$MAIN" pending >"$TOP/pending"; "$S" accept 1'
    night 0
    test -s "$TOP/pending"
    hasnt "$(cat "$TOP/pending")" dig
}

@test "a run names uncommitted files, but not the person's settings for Claude Code" {
    mkdir .claude
    echo {} >.claude/settings.local.json
    touch draft
    add_tasks 1
    agent 'touch hole'
    night 0
    has "$stderr" "cannot land: draft"
    hasnt "$output$stderr" settings.local.json
}

@test "the brief names a command that still shows the failed check's output" {
    person 0 rules --check 'test ! -e broken || { echo "it is broken"; false; }'
    strata add dig
    agent 'cat >"$TOP/brief"
        [ "$N" = 2 ] || { touch broken; exit; }
        "$S" $(sed -n "s/.*(more: strata \(.*\)):/\1/p" "$TOP/brief") >"$TOP/more"; rm broken; touch work'
    night 0
    has "$(cat "$TOP/more")" "it is broken"
}

@test "the report has the last words of an agent that has failed, except in Markdown" {
    strata add dig --attempts 1
    agent 'echo "the spade is broken"; exit 1'
    night 1
    has "$output" "last words: the spade is broken"
    has "$(strata report)" "last words: the spade is broken"
    hasnt "$(strata report --markdown)" spade
}

@test "an agent that gives its task up may still say its last message" {
    strata add dig
    agent '"$S" fail 1 --reason rock; sleep 2.5; echo "it is all rock"'
    night 1
    same "$(strata output 1 --attempts --json | jq -r '.data.attempts[0].last_words')" "it is all rock"
}
