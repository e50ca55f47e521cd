#!/usr/bin/env bats
# overview.bats - the commands behind the page's board, graph and files: board, chain, blame, revert.

load ../../support/helpers

setup() {
    program_alone
    in_workspace
}

edit() { # edit AGENT TEXT
    strata track --seen notes.md --agent "$1"
    printf '%b' "$2" >notes.md
    strata status --agent "$1"
}

@test "board: each task is in one column, and the ready ones are in the order of ready" {
    for title in one two three four five six; do strata add "$title"; done
    strata add "Urgent Übung" --priority 0
    strata add later --after 1
    strata send ann "not a task" --create
    strata claim 1 --agent bob
    strata cancel 2
    strata cancel 3
    strata update 4 --state blocked
    strata move 6 --before 5
    try 0 board --json
    json '.data | map_values([.tasks[].seq]) == {waiting: [8], ready: [7, 6, 5], claimed: [1], stopped: [4], closed: [3, 2]}'
    try 0 board --limit 1 --json
    json '.data.ready | .count == 3 and [.tasks[].seq] == [7]'
    for text in urgent üBUNG BOB '#8' 8 blocked waiting claimed; do
        try 0 board "$text" --json
        json '[.data[].count] | add == 1'
    done
    try 0 board
    has "$output" $'claimed: 1 task\n  1  P2  claimed by bob  one'
}

@test "board: a search sees a title that has just changed" {
    strata add apple
    strata doctor --fix
    strata update 1 --title pear
    try 0 board pear --json
    json '.data.ready.count == 1'
    try 0 board apple --json
    json '.data.ready.count == 0'
}

@test "chain: both directions, each task once, without siblings and finished tasks" {
    strata add finished
    strata add first --after 1
    strata add centre --after 2
    strata add sibling --after 2
    strata add next --after 3
    strata add last --after 3,5
    strata cancel 1
    try 0 chain 3 --json
    json '[.data.tasks[] | [.seq, .steps]] == [[3, 0], [2, -1], [5, 1], [6, 1]]'
    try 0 chain 3 --limit 2 --json
    json '.data.more'
    try 1 chain 99
}

@test "chain: a part comes after what its group waits for, and before the group" {
    strata add design
    strata add login --group --after 1
    strata add form --parent 2
    strata add sibling --parent 2
    strata add release --after 2
    try 0 chain 3 --json
    json '[.data.tasks[] | [.seq, .steps]] == [[3, 0], [1, -1], [2, 1], [5, 2]]'
    try 0 chain 5 --json
    json '[.data.tasks[].seq] == [5, 2, 1, 3, 4]'
}

@test "pending: a case counts all tasks that it holds up, and names the first" {
    strata add root
    for n in $(seq 22); do strata add "step $n" --after "$n" --no-flush; done
    strata fail 1 --reason broken
    try 0 pending --json
    json '.data.cases[0].holds_up | .count == 22 and .tasks[-1] == {id: "21", title: "step 20"}'
}

@test "top: in a pipe too, a title cannot turn its line round" {
    strata add $'left\xe2\x80\xaeright'
    try 0 top
    has "$output" 'left\u202eright'
}

@test "revert: only the changed lines get a new author, and a revert can be reverted" {
    printf 'a\r\nb\r\nc\r\n' >notes.md
    strata track notes.md
    edit bob 'a1\r\nb\r\nc1\r\n'
    bobs=$(strata blame notes.md --json | jq -r '.data.lines[0].time')
    edit eve 'a2\r\nb\r\nc1\r\nd\r\n'
    eves=$(strata blame notes.md --json | jq -r '.data.lines[0].time')
    try 0 blame notes.md --as-of "$bobs" --json
    json '[.data.lines[].text] == ["a1", "b", "c1"]'
    try 0 revert notes.md --to "$bobs" --agent pat
    same "$(cat notes.md)" $'a1\r\nb\r\nc1\r'
    try 0 blame notes.md --json
    json '[.data.lines[0, 2].agent] == ["pat", "bob"]'
    try 0 revert notes.md --to "$bobs" --json
    json '.data.changed | not'
    try 0 revert notes.md --to "$eves"
    same "$(cat notes.md)" $'a2\r\nb\r\nc1\r\nd\r'
}

@test "revert: a time before the first edit does not empty the file" {
    echo kept >notes.md
    try 1 blame notes.md
    strata track notes.md
    try 2 revert notes.md
    try 1 revert notes.md --to 1d
    same "$(cat notes.md)" kept
}
