#!/usr/bin/env bats
# notices.bats - a forge's notice: its file, field and stored form. Also a branch that has to stay as it is.
# shellcheck disable=SC2016

load ../../../support/helpers
load ../../../support/lander
load ../../../support/requests

@test "a notice is pending until it is dismissed, and again once it changes" {
    with_forge --message $'{{title}}\n\n{{summary}} {{client}}'
    echo 'cat "$TOP/notice" >"$STRATA_NOTICE_FILE"' >"$TOP/instead"
    printf 'headline\ntext\n' >"$TOP/notice"
    hand_in one 'touch one'
    try 5 land
    try 0 pending --json
    json '[.. | .notice? | values] == ["headline\n  | text\n"]'
    has "$(strata fact get strata:landing 'notice 1')" headline

    person 0 landing add 1
    has "$(strata fact get strata:landing 'dismissed 1')" headline
    team_commits main 'touch other'
    try 5 land
    cases_are 0
    same "$(strata fact get strata:landing 'heads 1')" "$(git rev-parse one one | xargs)"

    echo another >"$TOP/notice"
    try 5 land
    cases_are 1
}

@test "under auto-merge, a command gets its branch updated unless it says as-is" {
    with_forge --auto-merge
    touch "$TOP/lenient"
    hand_in one 'touch one'
    try 5 land
    team_commits main 'touch other'
    echo 'echo "waiting $STRATA_REQUEST as-is"; exit' >"$TOP/instead"
    try 5 land
    same "$(files_of "$(branch_of 1)")" one

    rm "$TOP/instead"
    try 5 land
    same "$(files_of "$(branch_of 1)")" "one other"
}
