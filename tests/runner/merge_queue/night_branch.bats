#!/usr/bin/env bats
# night_branch.bats - the rule --from: the night's branch is made, and goes on after its pull request.
# shellcheck disable=SC2016,SC2154

load ../../support/helpers
load ../../support/lander
load night

setup() {
    with_protected_hub
    land_on origin/night --from origin/main
}

teardown() {
    [ ! -e "$TOP/forced" ]
}

# Main moves before the merge, and afterwards rewrites one line of the night and reverts the other.
second_night() { # second_night METHOD [delete]
    landed one 'sed -i.old "s/^3$/three/" file && rm file.old'
    landed two 'sed -i.old "s/^10$/ten/" file && rm file.old'
    on_main 'echo 21 >>file'
    merge_request "$1"
    on_main 'sed -i.old -e "s/^three$/drei/" -e "s/^ten$/10/" file && rm file.old'
    [ -z "${2:-}" ] || delete_night

    try 0 land
    landed new
    request_shows new
    line_is 3 drei
    line_is 10 10
    tasks_are 3
    cases_are 0
}

@test "the branch is made by rules, land and run, but not by a trial" {
    same "$(hub rev-parse night)" "$(hub rev-parse main)"
    delete_night
    try 0 land
    request_shows

    delete_night
    strata add one
    refs=$(hub for-each-ref)
    try 0 run --try -- sh -c 'echo one >one'
    try 0 run --dry-run -- sh -c 'echo one >one'
    same "$(hub for-each-ref)" "$refs"

    try 0 run -- sh -c 'echo one >one'
    request_shows one
    same "${lines[-1]}" "  git request-pull refs/remotes/origin/main origin refs/remotes/origin/night:night"
}

@test "the trial tries the night's branch, and misses a main that was renamed" {
    strata add one
    try 0 run --try -- true
    has "$output" "origin/night accepts a dry-run push"

    hub branch -m main trunk
    try 1 run --try -- true
    has "$output" "origin/main is no longer on the remote"
    has "$output" "strata rules --from BRANCH"
}

@test "after the rule is lifted, a run names the night's work until it is merged or deleted" {
    local warning="tasks are done on origin/night, but origin/main lacks their work"
    landed one
    strata add two
    try 0 run --try -- true
    [[ $output != *"tasks are done on"* ]]

    person 0 rules --land origin/main --from none
    run strata run -n 1 -- false
    has "$output" "$warning"

    hub branch -m night away
    try 0 run --try -- true
    [[ $output != *"$warning"* ]]

    hub branch -m away night
    merge_request squash
    try 0 run --try -- true
    [[ $output != *"$warning"* ]]
}

@test "after a squash, the next night keeps main's later changes" {
    second_night squash
}

@test "the same after a rebase" {
    second_night rebase
}

@test "the same after a merge" {
    second_night merge
}

@test "a branch that was merged and deleted begins at main; audit, diff and undo still know its tasks" {
    landed one
    landed two
    git worktree add -q -b late "$TOP/late" origin/night
    merge_request squash
    delete_night

    try 0 land
    same "$stderr" "strata: note: the merge queue is empty"
    same "$(hub rev-parse night)" "$(hub rev-parse main)"
    git reflog expire --expire=now --all
    try 0 audit --landing
    try 0 diff 1
    [[ $output == *"+one"* ]]

    delete_night
    person 0 undo 2 --drop
    try 0 land
    request_shows two
    try 0 audit --landing
}

@test "tasks that landed after the merged head stay, even if only the remote remembers them" {
    landed one 'sed -i.old "s/^3$/three/" file && rm file.old'
    merge_request squash
    landed two
    on_main 'sed -i.old "s/^three$/drei/" file && rm file.old'
    delete_night
    git for-each-ref --format='delete %(refname)' refs/strata-nights | git update-ref --stdin

    try 0 land
    [[ $stderr == *"origin/night was deleted with work that origin/main lacks"* ]]
    request_shows two
    line_is 3 drei
    try 0 audit --landing
}

@test "a branch that is merged and deleted while the lander works is made again" {
    landed one
    hand_in two 'touch two'
    merge_request squash
    at land:checked "git -C '$TOP/hub' branch -qD night || :" 0
    request_shows two
    cases_are 0
}

@test "work that takes back a part of the merged head is new work" {
    landed one 'sed -i.old -e "s/^3$/three/" -e "s/^10$/ten/" file && rm file.old'
    merge_request squash
    landed two 'sed -i.old "s/^ten$/10/" file && rm file.old'
    request_shows file
    line_is 10 10
}

@test "a branch that a person has replaced is not brought back, and its loss is told" {
    landed one
    hub branch -qf night main
    try 0 land
    [[ $stderr == *"origin/night has lost commits"* ]]
    request_shows
    try 3 audit --landing
}

@test "a merge never forces a push, even if the branch moves at the last moment" {
    landed one
    on_main 'touch theirs'
    mkdir -p "$TOP/bin"
    cat >"$TOP/bin/git" <<END
#!/bin/sh
case "\$*" in *push*:refs/heads/night*)
    if mkdir "$TOP/raced" 2>/dev/null; then
        (cd "$TOP/forge" && git checkout -q origin/night && touch raced && git add raced &&
            git commit -qm raced && git push -q origin HEAD:night)
    fi
esac
exec $(command -v git) "\$@"
END
    chmod +x "$TOP/bin/git"
    PATH=$TOP/bin:$PATH try 0 land
    request_shows one raced
}

@test "a start that is killed before or after its push is finished by the next" {
    landed one
    on_main 'touch theirs'
    killed_at night:checked
    killed_at night:moved
    try 0 land
    request_shows one
    same "$(hub rev-list --merges --count night)" 1
}

# A reviewer pushes to the branch, and this clone never fetches that.
reviewed() { # reviewed REFERENCE SCRIPT
    (
        cd "$TOP/forge" && git fetch -q && git checkout -q origin/night && eval "$2" &&
            git commit -qam review && git push -q origin HEAD:night "HEAD:$1" && git checkout -q main
    )
}

@test "what reviewers took out before a squash stays out, if the remote keeps the pull request's head" {
    landed one
    landed two 'sed -i.old "s/^3$/three/" file && rm file.old'
    reviewed refs/pull/7/head 'rm one && sed -i.old "s/^three$/drei/" file && rm file.old'
    merge_request squash
    delete_night

    try 0 land
    same "$stderr" "strata: note: the merge queue is empty"
    same "$(hub rev-parse night)" "$(hub rev-parse main)"
    try 0 diff 2
}

stays_dropped() { # stays_dropped METHOD SCRIPT: the script goes on after a reviewer has dropped the second task
    landed one
    landed two
    on_main 'touch other'
    on_main "git checkout -q origin/night~1 && $2 && AS_FORGE=1 git push -qf origin HEAD:night HEAD:refs/pull/1/head &&
        git checkout -q main"
    merge_request "$1"
    delete_night
    git for-each-ref --format='delete %(refname)' refs/strata-nights | git update-ref --stdin

    try 0 land
    has "$stderr" "origin/night has lost commits"
    same "$(hub rev-parse night)" "$(hub rev-parse main)"
}

@test "a task that a reviewer dropped in a rebase stays dropped" {
    stays_dropped merge 'git rebase -q main'
}

@test "a task that a reviewer dropped by a reset stays dropped" {
    stays_dropped squash true
}

@test "on a plain remote, a task stays dropped if the last one was merged" {
    landed one
    landed two
    on_main 'touch other'
    try 0 land
    on_main 'git checkout -q origin/night -- two'
    delete_night
    try 0 land
    has "$stderr" "origin/night has lost commits"
    request_shows
}

@test "on a plain remote, the merge of an outdated fetch drops nothing" {
    landed one 'echo first >one'
    landed two 'echo second >one && touch two'
    landed three 'echo first >one'
    on_main 'git merge -q --squash origin/night~2'
    delete_night
    try 0 land
    request_shows two
}

@test "a task that landed after the merge of the pull request was not dropped" {
    landed one
    hub update-ref refs/pull/1/head night
    hand_in two 'touch two'
    { declare -f on_main merge_request && echo 'merge_request squash'; } >"$TOP/merge"
    at land:checked "bash '$TOP/merge'" 0
    delete_night
    try 0 land
    request_shows two
}

@test "a pull request that takes all back, and was not merged, does not cost a deleted branch its work" {
    landed one
    reviewed refs/merge-requests/7/head 'rm one'
    delete_night
    try 0 land
    request_shows one
}

@test "commits that were taken off main are named, and a deleted branch does not bring them back" {
    on_main 'echo key >secret'
    try 0 land
    landed one
    secret=$(hub rev-parse main)
    hub update-ref refs/heads/main main^

    try 0 land
    [[ $stderr == *"removed from origin/main, such as ${secret:0:12}"* ]]
    try 0 report --json
    same "$(jq -r '.data.nights[0].taken_off' <<<"$output")" "$secret"

    hub branch -qD night
    try 0 land
    [[ $stderr == *"origin/night has lost commits"* ]]
    same "$(hub rev-parse night)" "$(hub rev-parse main)"
    try 3 audit --landing
}

@test "uninit names the references of the nights" {
    try 0 uninit
    [[ $output == *"refs/strata-nights/  (the commits of earlier runs"* ]]
}
