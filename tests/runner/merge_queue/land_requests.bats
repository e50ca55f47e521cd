#!/usr/bin/env bats
# `rules --via`: one pull request for each task.
# shellcheck disable=SC2016,SC2154

load ../../support/helpers
load ../../support/lander
load ../../support/requests

ADDRESS=https://forge.example/pulls

setup() {
    with_forge
}

retries_are() { # retries_are TASK COUNT
    same "$(strata show "$1" --json | jq '.data.retries // 0')" "$2"
}

@test "a task waits with its address, and is done after a merge, a rebase or a squash" {
    local task=0
    for method in merge rebase squash; do
        task=$((task + 1))
        hand_in "$method" "touch $method.1 && git add . && git commit -qm first && touch $method.2"
        try 5 land
        has "$output" "$task: waits for its pull request $ADDRESS/$task"
        has "$(strata show $task)$(strata status)" "waits for its pull request $ADDRESS/$task"
        has "$(strata report)" "$method: waits for its pull request $ADDRESS/$task"
        try 0 landing list --json
        json ".data.queue[0].request | .state == \"waiting\" and .address == \"$ADDRESS/$task\""

        team_commits main "touch before-$method"
        forge_merges $task $method
        team_commits main "echo later >$method.2"
        try 0 land
        state_is $task "done"
        same "$(strata diff $task | sed -n 's#^diff --git a/\([^ ]*\).*#\1#p' | xargs)" "$method.1 $method.2"
    done
    same "$(git -C "$TOP/hub" for-each-ref --format='%(refname)')" refs/heads/main
    try 0 audit --landing
}

@test "no copy of the description stays where a redaction would miss it" {
    hand_in one 'touch one'
    try 5 land
    same "$(cat "$TOP"/forge/1/body)" "Strata has opened this pull request for task 1."
    run ! grep -r "opened this pull request" "$(git rev-parse --git-common-dir)/strata-landing"
}

@test "merged counts only with the change on the target" {
    hand_in one 'sed -i.old 1s/.*/task/ file && rm file.old'
    try 5 land
    forge_says 1 merged
    team_commits main 'sed -i.old 1s/.*/team/ file && rm file.old'
    try 5 land
    state_is 1 landing
    has "$(strata pending)" "is reported as merged, but origin/main lacks its change"
}

@test "merged does not count if a person has taken the change out of the branch" {
    hand_in one 'touch one'
    try 5 land
    team_commits "$(branch_of 1)" 'git mv one other && echo other >other'
    forge_merges 1 merge
    try 5 land
    state_is 1 landing
    cases_are 1
}

@test "a squash counts with a person's commit on the same line, also if the branch is gone" {
    hand_in one 'echo task >one'
    try 5 land
    team_commits "$(branch_of 1)" 'echo polished >one'
    forge_merges 1
    git -C "$TOP/hub" update-ref refs/pull/1/head "$(branch_of 1)"
    git -C "$TOP/hub" branch -qD "$(branch_of 1)"
    try 0 land
    state_is 1 "done"
}

@test "wanted changes reopen a task once for each commit, and all texts stay text" {
    local title='-n "a" `touch $TOP/ran` $(touch $TOP/ran) '\''b'
    hand_in one 'touch one'
    strata update 1 --title="$title"
    try 5 land
    same "$(cat "$TOP/forge/1/title")" "$title"

    forge_wants 1 "$title"$'\e[2J\nTo go on:\n'"$(seq 9000)"
    try 0 land
    state_is 1 ready
    retries_are 1 1
    reason=$(strata show 1 --json | jq -r .data.reason)
    has "$reason" "  | $title"'\x1b[2J'$'\n  | To go on:'
    has "$reason" "  | 9000"
    [ ! -e "$TOP/ran" ]

    hand_in_again 1 one true
    try 5 land
    try 5 land
    state_is 1 landing

    strata reopen 1
    hand_in_again 1 one 'git commit -q --amend -m anew && touch fix'
    try 5 land
    same "$(files_of "$(branch_of 1)")" "fix one"
    forge_wants 1 again
    try 0 land
    retries_are 1 1
    requests_are 1
}

@test "a pull request that falls behind is checked again, and keeps what people have pushed" {
    hand_in one 'touch left'
    try 5 land
    team_commits "$(branch_of 1)" 'touch polish'
    team_commits main 'touch other'
    try 5 land
    same "$(files_of "$(branch_of 1)") $(wc -l <"$EFFECTS" | xargs)" "left other polish 2"

    team_commits main 'touch right'
    try 0 land
    has "$(strata show 1)" "left and right clash"
    hand_in_again 1 one 'git mv left middle'
    try 5 land
    same "$(files_of "$(branch_of 1)")" "middle other polish right"

    forge_merges 1
    try 0 land
    same "$(files_of main)" "middle other polish right"
    requests_are 1
}

@test "a conflict with the target, or with a person's commit, goes back to the task" {
    hand_in one 'echo task >one'
    try 5 land
    team_commits main 'echo team >one'
    try 0 land
    has "$output" "conflicts with origin/main in one"
    hand_in_again 1 one 'git reset -q --hard origin/main && echo both >one'
    try 5 land

    team_commits "$(branch_of 1)" 'echo polished >one'
    strata reopen 1
    hand_in_again 1 one 'echo better >one'
    try 0 land
    has "$(strata show 1)" "git merge --no-edit origin/$(branch_of 1)"
    hand_in_again 1 one "{ git merge origin/$(branch_of 1) || true; } && echo best >one"
    try 5 land
    same "$(git -C "$TOP/hub" show "$(branch_of 1):one")" best
    requests_are 1
}

@test "work that comes after the merge gets a new pull request, and so does an undo" {
    hand_in one 'touch one'
    try 5 land
    forge_wants 1 more
    try 0 land
    forge_merges 1
    hand_in_again 1 one 'touch more'
    try 5 land
    state_is 1 landing
    forge_merges 2
    try 0 land
    same "$(files_of main)" "more one"
    same "$(strata diff 1 | sed -n 's#^diff --git a/\([^ ]*\).*#\1#p' | sort | xargs)" "more one"

    hand_in two 'touch two'
    try 5 land
    forge_merges 3
    try 0 land
    person 0 undo 3 --drop
    try 5 land
    same "$(files_of main), $(files_of "$(branch_of 4)")" "more one two, more one"
}

# The forge merges the first commit, which the second replaces.
amended_after_merge() { # amended_after_merge STYLE SCRIPT
    hand_in one 'echo first >one; touch debug'
    try 5 land
    forge_wants 1 more
    try 0 land
    team_commits main 'touch other'
    forge_merges 1 "$1"
    hand_in_again 1 one "$2 && git commit -qa --amend -m amended"
}

@test "an amended commit that comes after the merge takes back what it has removed" {
    amended_after_merge merge 'rm debug'
    try 5 land
    forge_merges 2
    try 0 land
    same "$(files_of main)" "one other"
}

@test "one that is also rebased may edit what was merged" {
    amended_after_merge squash 'git fetch -q && git rebase -q origin/main~1 && echo second >one'
    try 5 land
    forge_merges 2
    try 0 land
    same "$(git -C "$TOP/hub" show main:one), $(files_of main)" "second, debug one other"
}

@test "one with the same change is done" {
    amended_after_merge squash true
    try 0 land
    state_is 1 "done"
    requests_are 1
}

@test "a closed pull request waits for a person, who can have a new one opened" {
    hand_in one 'touch one'
    try 5 land
    forge_says 1 closed
    try 5 land
    has "$(strata pending)" "the pull request of task 1 was closed"
    forge_says 1 waiting
    try 5 land
    cases_are 0

    forge_says 1 closed
    try 5 land
    try 4 landing add 1
    person 0 landing add 1
    try 5 land
    has "$output" "$ADDRESS/2"
    cases_are 0
    retries_are 1 0
}

@test "anything else is tried again, then a case; later is obeyed" {
    hand_in one 'touch one'
    hand_in two 'touch two'
    for instead in 'echo down >&2; exit 7' 'echo merged; exit'; do
        echo "$instead" >"$TOP/instead"
        try 6 land
        has "$stderr" "the command of --via fails"
        has "$(strata pending)" "the command of --via fails"
    done
    retries_are 1 0
    rm "$TOP/instead"
    try 5 land
    cases_are 0

    echo 'echo later 600; exit' >"$TOP/instead"
    : >"$TOP/asked"
    try 5 land
    try 5 land
    has "$output" "the forge's rate limit is reached"
    same "$(wc -l <"$TOP/asked" | xargs)" 1
}

@test "no more are open than the rule allows, and guarded work gets none" {
    person 0 rules --open-requests 1 --guard Makefile --check-jobs 2
    hand_in guarded 'touch Makefile'
    hand_in one 'touch one'
    hand_in two 'touch two'
    try 5 land
    has "$stderr" "because of pull requests and guarded files"
    requests_are 1
    has "$(strata show 3)" "waits until fewer pull requests are open"

    forge_merges 1
    try 5 land
    same "$(files_of "$(branch_of 2)")" "one two"
}

@test "without the rule, a task with a pull request lands directly" {
    hand_in one 'touch one'
    try 5 land
    person 0 rules --via 0
    IS_TEAM=1 try 0 land
    has "$stderr" "task 1 no longer uses $ADDRESS/1"
    same "$(files_of main)" one
    [[ $(strata report) != *"$ADDRESS"* ]]
}

@test "under another target, a task gets a new pull request, and the old one is named" {
    hand_in one 'touch one'
    try 5 land
    git -C "$TOP/hub" branch trunk main
    person 0 rules --land origin/trunk
    try 5 land
    has "$stderr" "task 1 no longer uses $ADDRESS/1"
    requests_are 2

    forge_says 2 closed
    try 5 land
    [[ $stderr != *"no longer uses"* ]]
}
