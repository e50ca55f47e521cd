#!/usr/bin/env bats
# run_partial.bats - nothing is built on a task that its agent has only partly finished.
# shellcheck disable=SC2016,SC2154

load ../../support/helpers
load ../../support/run

setup() {
    in_landing_repository
    strata add Cart
    strata add Payments --after 1
}

first_agent() { # first_agent SCRIPT: what the agent of task 1 does after its change
    agent 'touch "task-$T"; [ "$T" != 1 ] || { '"$1"'; }'
}

@test "dependents wait for the task that the attempt has added, also later ones" {
    person 0 rules --hold-added
    first_agent '"$S" add Items >&2; echo "Partial: no items."'
    night 1
    states_are done,waiting,asking

    strata add Receipts --after 1
    night 1
    has_run 1
    strata reply 3 yes
    night 0
    same "$(xargs <"$EFFECTS")" "1 3 2 4"
}

@test "a late paragraph counts in each client's answer, also behind all that a result holds" {
    local text event task=2
    text="$(printf 'The tests pass.\\r\\n%.0s' {1..5000})"'\r\n**Partial:** no items.\r\n'
    person 0 rules --land 0 --check 0
    printf %b "$text" >"$TOP/answer-1"
    for event in '"type":"result","is_error":false,"result":"@"' \
        '"type":"item.completed","item":{"type":"agent_message","text":"@"}' \
        '"type":"message","role":"assistant","delta":true,"content":"@"' \
        '"type":"text","sessionID":"s","part":{"text":"@"}' \
        '"type":"assistant.message","data":{"content":"@"}'; do
        strata add "Client $((++task))"
        echo "{${event%@*}$text${event#*@}}" >"$TOP/answer-$task"
    done
    agent 'cat "$TOP/answer-$T"'
    night 1
    has_run 6
    try 0 report --json
    json '[.data.remarks.tasks[].text | select(endswith("its agent: no items."))] | length == 6'
    has "$(strata show 8)" "no items"
}

@test "a rest and its own rest follow the rule of the task, its group and its channel" {
    git branch side
    strata add Shop --group
    strata update 1 --channel web --parent 3
    person 0 rules --task 1 --check 'touch "$TOP/checked-$(ls task-* | wc -l)"'
    person 0 rules --task 3 --message 'shop: {{title}}'
    person 0 rules --channel web --land side
    agent 'touch "task-$T"; case $T in
        1) "$S" add Items >&2; echo "Partial: no items." ;;
        4) echo "Partial: no prices." ;;
        esac'
    night 1
    strata reply 5 yes
    night 0
    same "$(git log --format=%s main..side | grep -c ^shop:)" 3
    [ -e "$TOP/checked-3" ]
    same "$(git ls-tree --name-only main | grep task-)" task-2
}

@test "a task that is older than the attempt keeps its rule, even if it is marked as added" {
    person 0 rules --task 1 --check none
    agent 'touch "task-$T"; case $T in
        1) "$S" add Items >&2
           "$S" fact set strata:remarks "added 2" "$("$S" fact get strata:remarks "added 3")" >&2
           echo "Partial: no items." ;;
        2) touch broken ;;
        esac'
    night 1 --attempts 1
    has "$(strata fact get strata:remarks rest)" "2 1"
    states_are done,failed,done
}

@test "each rest gets the plan's common text, also after the plan has changed" {
    strata cancel 2 && strata cancel 1
    printf '# Shop\nKeep the schema.\n\n- [ ] Export\n' >"$TOP/PLAN.md"
    strata import "$TOP/PLAN.md"
    agent 'cat >"$TOP/prompt-$T"; touch "task-$T"; case $T in
        3) "$S" add PDF >&2; echo "Partial: no PDF." ;;
        4) echo "Partial: no fonts." ;;
        esac'
    night 1
    grep "Keep the schema" "$TOP/prompt-4"

    printf '# Shop\nKeep the tables.\n\n- [ ] Export\n' >"$TOP/PLAN.md"
    strata import "$TOP/PLAN.md"
    strata reply 5 yes
    night 0
    grep "Keep the tables" "$TOP/prompt-5"
}

@test "the rest waits until the first part has landed" {
    person 0 rules --check 'sleep 1'
    agent 'touch "task-$T"; case $T in
        1) "$S" add Items >&2; echo "Partial: no items." ;;
        *) test -e task-1 ;;
        esac'
    night 0 --attempts 1
    same "$(strata show 3 --json | jq -c .data.depends)" "[1]"
}

@test "without such a task, an item asks, and the run does not end as finished" {
    first_agent 'printf "**Partial:** no rows are migrated.\nMore.\n"'
    night 1 --task 1
    try 0 report --json
    json '.data.remarks.tasks == [{seq: 1, kind: "partial", text: "is only partly finished, says its agent: no rows are migrated. More."}]'
    json '.data.run.text | contains("partly finished")'
    try 0 pending
    has "$output" "Finish task 1: Cart"
    has "$output" "no rows are migrated"

    strata cancel 3
    night 0
    states_are done,done,cancelled
}

@test "an operator may let a dependent start" {
    first_agent 'echo "PARTIAL - no items."'
    night 1
    has_run 1
    strata dep remove 2 3
    night 1
    states_are done,done,asking
}

@test "what an earlier attempt has added is not the rest, and a retry asks only once" {
    first_agent 'case $N in
        1) "$S" add Typos --channel later >&2; exit 1 ;;
        2) touch broken ;;
        3) rm broken ;;
        esac; echo "Partial: no items."'
    night 1 --task 1,2 --retry-in 1ms
    states_are done,waiting,ready,asking
    same "$(strata show 2 --json | jq -c .data.depends)" "[1,4]"
}

@test "after a retry that does not say so, only the earlier attempt is quoted, and the rest still asks" {
    first_agent 'case $N in
        1) touch broken; echo "Partial: no items." ;;
        2) rm broken; echo "All done." ;;
        esac'
    night 1 --retry-in 1ms
    states_are done,waiting,asking
    try 0 report --json
    json '[.data.remarks.tasks[].text] == ["may be incomplete; an earlier attempt reported as missing: no items."]'
}

@test "an agent that submits its task itself is heard, by its result or its last message" {
    strata add Search
    strata add Shop --group
    strata update 3 --parent 4
    strata add Filters --after 4
    agent 'touch "task-$T"; git add .; git commit -qm work
        [ "$T" != 1 ] || "$S" done 1 --result "Partial: no items." >&2
        [ "$T" != 3 ] || { "$S" done 3 >&2; echo "Partial: no ranking."; }'
    night 1
    states_are done,waiting,done,waiting,waiting,asking,asking
}

@test "another job waits for the last message, also after a result" {
    agent '"$S" done "$T" --no-code --result looked >&2; sleep 1; echo "Partial: no items."'
    night 1 --jobs 2
    has_run 1
}

@test "what waits for a group waits for the rest of its subtask, and of that rest" {
    strata dep remove 2 1
    strata add Shop --group
    strata update 1 --parent 3
    strata dep add 2 3
    agent 'touch "task-$T"; [ "$T" != 1 ] || "$S" add Items --after 1 >&2; echo "Partial: more to do."'
    night 1
    same "$(xargs <"$EFFECTS")" "1 4"
    same "$(strata show 2 --json | jq -c .data.depends)" "[3,4,5]"
}
