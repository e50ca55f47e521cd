#!/usr/bin/env bats
# undo_fields.bats - the options and fields of `strata diff` and `strata undo`.
# shellcheck disable=SC2016,SC2154

load ../../support/helpers
load ../../support/lander

setup() {
    in_repository
    land_on main
    hand_in one 'seq 2 >one'
    try 0 land
}

@test "the fields of diff, and of a change" {
    try 0 diff 1 --stat
    try 0 diff 1 --json
    json --arg from "$(git rev-parse main~)" --arg to "$(git rev-parse main)" \
        '.data | .files == 1 and .added == 2 and .removed == 0 and .ranges == [{from: $from, to: $to}]'
    try 0 show 1 --json
    json '.data.change | .landed and .files == 1 and (.ranges | length) == 1'
    try 0 report --json
    json '.data.done.tasks[0].change.added == 2'
}

@test "the text of a diff, whatever the person's settings, and the lanes of a report" {
    git config diff.noprefix true
    git config color.ui always
    try 0 diff 1 --json --with-text
    json '.data | (.text | startswith("diff --git a/one b/one\n") and endswith("+1\n+2\n")) and .cut == false'
    try 2 diff 1 --with-text

    try 0 report --json --lanes
    json '.data.chart | .lanes_cut == false and [.lanes[].job] == ["one"]'
    json '.data.chart.lanes[0].turns[0] | .task == "1" and .review == false and .began <= .ended'

    hand_in long 'seq 500000 >long'
    try 0 diff 2 --json --with-text
    json '.data | (.text | length) == 2500000 and .cut and .added == 500000'
}

@test "the fields of undo" {
    person 0 undo 1 --dry-run --with-dependents --json
    json '.data | .outcome == "planned" and .task == null and .undone == [{seq: 1, title: "one", state: "done"}]'
    json '.data | [.dependents, .sharing, .waiting, .under_way] == [[], [], [], []]'

    person 0 undo 1 --again --alone --comment why --json
    json '.data | .outcome == "landing" and .task == 2 and .undone[0].state == "waiting"'
    person 0 undo 1 --drop --json
    json '.data | .outcome == "repeated" and .task == 2'
    try 0 show 1 --json
    json '.data.change | .undone_by == 2 and .undo_state == "landing" and (.landed | not)'
}
