#!/usr/bin/env bats
# diff.bats - `strata diff`, and the figures of a change in `show` and the report.
# shellcheck disable=SC2016,SC2154

load ../../support/helpers
load ../../support/lander

setup() {
    in_repository
    land_on main
}

files_are() { # files_are NAMES [ARGUMENT...]
    try 0 diff "${@:2}" --name-only
    same "$(grep -v '^Commits\|^$' <<<"$output" | paste -sd,)" "$1"
}

TWO_COMMITS='seq 3 >$name-a && git add . && git commit -qm a && touch $name-b'

@test "it has all commits of a task and no others, before and after each method has landed it" {
    task=0
    for method in rebase merge squash; do
        task=$((task + 1))
        land_on main --method $method
        hand_in $method "$TWO_COMMITS"
        touch "before-$method" && git add . && git commit -qm person
        files_are "$method-a,$method-b" $task
        same "$(strata show $task --json | jq -c '.data.change | [.landed, .files]')" '[false,2]'

        try 0 land
        files_are "$method-a,$method-b" $task
        has "$(strata show $task)" "2 files, +3 -0 in $(git rev-parse --short=7 'main@{1}')..$(git rev-parse --short=7 main)"
    done

    try 0 diff 1 --stat -- rebase-a
    has "$output" "1 file changed, 3 insertions"
    has "$(strata report)" "2 files, +3 -0"
}

@test "the figures of landed work need no Git" {
    hand_in one 'sed -i.old 1d file && rm file.old'
    try 0 land

    for command in report "show 1"; do
        # shellcheck disable=SC2086
        has "$(PATH=/nowhere "$STRATA" $command)" "1 file, +0 -1"
    done
}

@test "it shows work in review, work that was sent back, and work on a branch that has landed before" {
    hand_in one 'touch one' --review
    files_are one 1

    hand_in two 'touch two'
    git commit -qm person --allow-empty
    try 0 land
    hand_in two 'touch bad'
    try 0 land
    state_is 3 ready
    files_are bad 3
}

@test "it has both landings of a task that was reopened, and work that was merged by hand" {
    hand_in one 'touch first'
    try 0 land
    touch other && git add . && git commit -qm person
    strata reopen 1
    (cd "$TOP/one" && strata claim 1 && touch second && git add . && git commit -qm more && strata 'done' 1)
    try 0 land
    files_are first,second 1

    hand_in two "$TWO_COMMITS"
    git merge -q two
    try 0 land
    files_are two-a,two-b 2
}

@test "without a number it has what the last run landed, and a failed task has its uncommitted files" {
    try 1 diff
    has "$stderr" "name a task"

    hand_in early 'touch early'
    try 0 land
    strata add two && strata add three && strata add fails --attempts 1
    run "$STRATA" run -- sh -c 'echo work >"task-$STRATA_TASK"; [ "$STRATA_TASK" != 4 ]'
    files_are task-2,task-3
    same "$(strata diff --json | jq -c '.data | [.files, .added, (.ranges | length)]')" '[2,2,1]'
    files_are task-4 4
}

@test "it says what to do if there is no change" {
    strata add new
    try 1 diff 1
    has "$stderr" "strata show 1"
    same "$(strata show 1 --json | jq '.data | has("change")')" false
    try 2 diff 1 --json --output=file
}

@test "a terminal gets the person's pager, but no control character of a file or its name" {
    export GIT_PAGER='sed s/^/paged:/'
    hand_in plain 'printf "caf\303\251\r\n" >plain'
    person 0 diff 1
    has "$output" "paged:"
    TERM=xterm NO_COLOR=1 person 0 diff 1
    hasnt "$output" $'\033'

    hand_in steers 'seq 50000 >long && printf "\033]0;title\007" | tee -a long >"$(printf "a\033[2Jb")"'
    person 0 diff 2
    has "${output: -400}" '\x1b]0;title'
    [[ $output != *$'\033'* ]]

    strata diff 2 | git apply
    cmp long "$TOP/steers/long"
}
