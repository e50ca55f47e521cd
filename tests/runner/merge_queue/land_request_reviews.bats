#!/usr/bin/env bats
# Under `rules --via`: when the branch is pushed, and what becomes of the reviewers' work.
# shellcheck disable=SC2016,SC2154

load ../../support/helpers
load ../../support/lander
load ../../support/requests

setup() {
    with_forge
    touch "$TOP/lenient"
}

head_now() {
    git -C "$TOP/hub" rev-parse "$(branch_of 1)"
}

reviewer_rewrites() { # reviewer_rewrites SCRIPT
    git -C "$TOP/hub" config receive.denyNonFastForwards false
    as_team "$(branch_of 1)" "$1 && git push -qf origin HEAD:$(branch_of 1)"
    git -C "$TOP/hub" config receive.denyNonFastForwards true
}

@test "a moved target causes one check and no push, and reviews count until the work changes" {
    echo 'echo "$STRATA_COMMITS" >"$TOP/heads"' >"$TOP/instead"
    hand_in one 'touch left'
    try 5 land
    first=$(head_now)
    team_commits main 'touch other'
    try 5 land
    try 5 land
    same "$(head_now) $(wc -l <"$EFFECTS" | xargs)" "$first 2"

    rm "$TOP/lenient"
    try 5 land
    same "$(cat "$TOP/heads")" "$first $(head_now)"

    touch "$TOP/lenient"
    team_commits main 'touch right'
    try 0 land
    hand_in_again 1 one 'git mv left middle'
    try 5 land
    same "$(cat "$TOP/heads")" "$(head_now)"
}

@test "a conflict that only the forge would see causes a push" {
    team_commits main 'echo "- start" >CHANGELOG.md'
    git pull -q origin main
    hand_in one 'strata append CHANGELOG.md "- task"'
    try 5 land
    team_commits main 'echo "- team" >>CHANGELOG.md'
    try 5 land
    forge_merges 1
}

@test "a branch in the forge's merge queue just waits" {
    hand_in one 'touch one'
    try 5 land
    team_commits main 'touch other'
    rm "$TOP/lenient"
    echo 'case $1 in */task-1) echo "GH006: it has been added to a merge queue"; exit 1; esac' >>"$TOP/hub/hooks/update"
    hand_in two 'touch two'
    try 5 land
    cases_are 0
    requests_are 2
}

@test "a commit that a reviewer dropped stays dropped, through an update and new work" {
    hand_in one 'touch kept && git add . && git commit -qm kept && touch dropped'
    try 5 land
    dropped=$(head_now)
    reviewer_rewrites 'git reset -q --hard HEAD~1'
    try 5 land
    same "$(files_of "$(branch_of 1)")" kept

    rm "$TOP/lenient"
    team_commits main 'touch other'
    try 5 land
    same "$(files_of "$(branch_of 1)")" "kept other"

    strata reopen 1
    hand_in_again 1 one 'touch more'
    try 5 land
    same "$(files_of "$(branch_of 1)")" "kept more other"
    hasnt "$(git -C "$TOP/hub" rev-list "$(branch_of 1)")" "$dropped"
}

@test "a notice sends the task back, and its agent goes on from the reviewer's rewrite" {
    unset STRATA_AGENT
    strata add one
    try 1 run -- sh -c 'echo agent >kept; touch dropped'
    reviewer_rewrites 'git rm -q dropped && echo person >kept && git commit -qa --amend -m rewritten'
    echo '{ echo "ann has reviewed it"; echo "Round the price."; } >"$STRATA_NOTICE_FILE"' >"$TOP/instead"
    try 5 land
    has "$(strata pending)" "the pull request of task 1: ann has reviewed it"

    rm "$TOP/instead"
    person 0 reopen 1
    try 1 run -- sh -c 'cat >"$TOP/brief"; echo again >>kept'
    has "$(cat "$TOP/brief")" "| Round the price."
    cases_are 0
    forge_merges 1
    try 0 land
    same "$(files_of main) $(git -C "$TOP/hub" show main:kept | xargs)" "kept person again"
}

@test "the command gets the address that an abbreviation stands for" {
    git config "url.$TOP/.insteadOf" here:
    git remote set-url origin here:hub
    echo 'echo "$STRATA_REMOTE_URL" >"$TOP/url"' >"$TOP/instead"
    hand_in one 'touch one'
    try 5 land
    same "$(cat "$TOP/url")" "$TOP/hub"
}

@test "a branch that is merged far behind the target is credited with its own commit" {
    hand_in one 'touch one'
    try 5 land
    as_team main 'for _ in $(seq 101); do git commit -q --allow-empty -m filler; done'
    forge_merges 1
    team_commits main 'touch later'
    try 0 land
    has "$(strata diff 1)" "a/one b/one"
}
