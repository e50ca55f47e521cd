#!/usr/bin/env bats
# night_merge.bats - the rule --from: a merge of main that needs an agent, the report, and a refused push.
# shellcheck disable=SC2016,SC2154

load ../../support/helpers
load ../../support/lander
load night

setup() {
    with_protected_hub
}

teardown() {
    [ ! -e "$TOP/forced" ]
}

with_conflict() { # with_conflict [OPTION OF rules...]
    land_on origin/night --from origin/main "$@"
    landed one 'echo night >both'
    on_main 'echo main >both; echo theirs >Makefile'
}

resolved_under() { # resolved_under METHOD
    with_conflict --method "$1" --guard Makefile
    try 0 run -- sh -c 'grep -q "^<<<<<<<" both && echo resolved >both'
    state_is 2 "done"
    request_shows both
    same "$(hub show night:both)" resolved
    cases_are 0
    same "$(pins -C "$TOP/hub")" ""
    try 0 audit --landing
}

@test "an agent resolves a conflict with main under rebase; main's guarded files need no yes" {
    resolved_under rebase
    person 3 undo 2 --drop
}

@test "the same under squash" {
    resolved_under squash
}

@test "under merge, and if the agent keeps only the night's side" {
    land_on origin/night --from origin/main --method merge
    landed one 'echo night >both'
    on_main 'echo main >both'
    try 0 run -- sh -c 'echo night >both'
    request_shows both
}

@test "a conflict is one task, however often main moves, and ends if a person merges" {
    with_conflict
    try 0 land
    on_main 'touch more'
    try 0 land
    tasks_are 2

    on_main 'git rm -q both'
    try 0 land
    state_is 2 cancelled
    request_shows both
}

@test "an agent's own change of a guarded file in that task needs a yes" {
    with_conflict --guard Makefile
    run "$STRATA" run -- sh -c 'echo resolved >both; echo weak >Makefile'
    state_is 2 landing
    cases_are 1
}

@test "a check that fails on the merge becomes a task, and the branch waits for its fix" {
    land_on origin/night --from origin/main
    landed one 'touch left'
    on_main 'touch right'
    try 0 land
    run ! hub merge-base --is-ancestor main night
    try 0 show 2
    [[ $output == *"left and right clash"* ]]

    try 0 run -- mv left other
    request_shows other
}

@test "the tree of a task goes on after its night was squashed and deleted" {
    land_on origin/night --from origin/main
    landed one 'echo one >both'
    strata add two --attempts 1
    run "$STRATA" run -- sh -c 'echo two >two && git add two && git commit -qm two && false'
    merge_request squash
    on_main 'echo later >both'
    delete_night

    strata reopen 2
    try 0 run -- sh -c 'grep -q later both && echo more >>two'
    request_shows two
    cases_are 0
}

@test "the report ends with the way to the pull request, until that is merged" {
    land_on "origin/night's" --from origin/main
    START="origin/night's" landed one
    way_for() {
        git remote set-url origin "$1"
        strata report | tail -n 1
    }

    same "$(way_for git@github.com:us/it.git)" "  gh pr create --repo github.com/us/it --base main --head 'night'\\''s' --title 'Work of a Strata run' --body \"\$(strata report --markdown)\""
    same "$(way_for ssh://git@gitlab.example:22/us/it.git)" "  https://gitlab.example/us/it/-/compare/main...night%27s"
    same "$(way_for http://ann:secret@git.example:3000/us/it)" "  http://git.example:3000/us/it/compare/main...night%27s"
    same "$(strata report --markdown | tail -n 1)" "    http://git.example:3000/us/it/compare/main...night%27s"

    git remote set-url origin "$TOP/hub"
    merge_request squash "origin/night\\'s"
    git fetch -q
    try 0 report --json
    json '.data | has("nights") | not'
}

@test "the case of a refused push names both ways, and the first lands the work" {
    land_on origin/main
    START=origin/main hand_in one 'touch one'
    try 6 land
    try 0 pending
    [[ $output == *'`strata rules --land origin/night --from origin/main`'*'`strata rules --via github`'* ]]

    person 0 rules --land origin/night --from origin/main
    try 0 land
    request_shows one
    cases_are 0
}
