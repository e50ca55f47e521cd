#!/usr/bin/env bats
# adopt.bats - `view add queue --adopt`, keys as names, and what `init` finds.

load ../../../support/helpers

setup() {
    program_alone
    in_workspace
}

adopt() {
    cat >QUEUE.md
    try 0 view add queue --adopt
}

farm() {
    adopt <<'END'
# Farm

Ask before you buy anything.

## Ready

- [ ] feed the hens
  - two scoops
- [ ] close the coop

## In progress

## Done

- [x] sweep
END
}

states() {
    same "$(strata list --all --json | jq -r '[.data[] | "\(.seq) \(.state)"] | join(", ")')" "$1"
}

heading_of() {
    awk -v wanted="$1" '/^## / { heading = substr($0, 4) } index($0, wanted) { print heading }' QUEUE.md
}

move_below() { # move_below HEADING TEXT
    line=$(grep -F "$2" QUEUE.md)
    grep -vF "$2" QUEUE.md | awk -v heading="## $1" -v line="$line" '{ print } $0 == heading { print line }' >new
    cat new >QUEUE.md
}

@test "two plain lines run to the end under two workers" {
    adopt <<'END'
[seq:57] [agent:packer] pack the crates
[seq:58] [depends:57] [agent:driver] load the van
END
    STRATA_AGENT=driver "$STRATA" work --limit 1 --wait 60s -- true 3>&- &
    driver=$!
    STRATA_AGENT=packer "$STRATA" work --limit 1 --wait 60s -- true
    wait "$driver"
    same "$(grep -c '^- \[x\] \[seq:5[78]\]' QUEUE.md)" 2
    same "$(strata add later)" 59
}

@test "a number that is taken is reported, and the file's dependency follows its task" {
    strata add "was here"
    adopt <<<$'[seq:1] first\n[seq:9] [depends:1] second'
    [[ $stderr == *"1 is now 10"* ]]
    try 0 show 9 --json
    json '.data.depends == [10]'
    try 0 show key:1 --json
    json '.data.title == "first"'
    same "$(grep -c 'was here' QUEUE.md)" 1
}

@test "a task goes to the section of its state, with its notes" {
    farm
    strata claim 1
    same "$(heading_of 'feed the hens') $(heading_of 'two scoops')" "In progress In progress"
    strata done 1
    same "$(heading_of 'feed the hens') $(heading_of 'two scoops')" "Done Done"
    strata add "buy straw"
    same "$(heading_of 'buy straw')" Ready
    grep -qx 'Ask before you buy anything.' QUEUE.md
}

@test "moving a line changes its state" {
    farm
    move_below Done 'close the coop'
    move_below Ready sweep
    states "1 ready, 2 done, 3 ready"
    move_below 'In progress' sweep
    states "1 ready, 2 done, 3 in_progress"
    move_below Ready sweep
    states "1 ready, 2 done, 3 ready"
}

@test "deleting a heading moves no task" {
    farm
    sed -i '/^## Done/d' QUEUE.md
    states "1 ready, 2 ready, 3 done"
}

@test "an appended line is open work, although it lands below Done" {
    farm
    printf '%s\n' '- [ ] collect the eggs' '[seq:20] [depends:1] wash them' >>QUEUE.md
    states "1 ready, 2 ready, 3 done, 20 waiting, 21 ready"
    same "$(heading_of 'collect the eggs')" Ready
}

@test "an older text that is saved twice doubles no task, and takes no prose away" {
    farm
    cp QUEUE.md older
    sed -i 's/^Ask before.*/&\nThe vet comes on Monday./' QUEUE.md
    strata done 2
    echo '- [ ] mend the fence' >>older
    for _ in 1 2; do
        cat older >QUEUE.md
        states "1 ready, 2 done, 3 done, 4 ready"
        same "$(grep -c 'The vet comes' QUEUE.md) $(grep -c 'mend the fence' QUEUE.md)" "1 1"
    done
    same "$(strata add next)" 5 # a twin would have taken this number
}

@test "changed notes become the task's data, and a hold in a title counts" {
    farm
    sed -i 's/two scoops/three scoops/; s/^.*close the coop/&\n- [ ] JOB-2 - new roof - **AWAITING_APPROVAL**/' QUEUE.md
    try 0 show 1 --json
    json '.data.data == "- three scoops"'
    try 0 show 4 --json
    json '.data.state != "ready"'
}

@test "headings with a status, and the rows of a table" {
    adopt <<'END'
# Plan

| Task | Status | Phase |
|---|---|---|
| paint | done | 7 |

## PR-1: build
- Status: DONE
- Branch: one

## PR-2: test
- Status: TODO
- Depends on: PR-1
END
    states "1 done, 2 done, 3 ready"
    grep -q 'Phase: 7' QUEUE.md
    grep -qx -- '- Branch: one' QUEUE.md
    strata done key:PR-2
    grep -q '^## \[x\] \[seq:3\].* PR-2: test' QUEUE.md
    echo '- [ ] a step' >>QUEUE.md
    try 0 list
    [[ $stderr == *"checklist of task 3"* ]]
}

@test "a file that was imported before, or has a view, doubles no task" {
    printf '%s\n' '- [ ] one' '[seq:7] two' >QUEUE.md
    strata import QUEUE.md
    try 0 view add queue
    [[ $stderr == *"2 tasks are outside"*"--adopt"* ]]
    try 0 view add queue --adopt
    states "1 ready, 2 ready"
    same "$(grep -c ' one$' QUEUE.md) $(grep -c ' two$' QUEUE.md) $(grep -c strata: QUEUE.md)" "1 1 1"
    try 2 import QUEUE.md
    states "1 ready, 2 ready"
}

@test "a task line outside a block gets one note" {
    strata view add queue
    echo '- [ ] unseen' >>QUEUE.md
    try 0 add one
    [[ $stderr == *"1 task is outside"* ]]
    echo 'Some prose.' >>QUEUE.md
    try 0 add two
    [[ $stderr != *outside* ]]
}

@test "the file keeps its encoding, and gets its earlier bytes back" {
    printf '# Café\r\n\r\n- [ ] crème\r\n' | iconv -f UTF-8 -t UTF-16 >before
    adopt <before
    strata done 1
    same "$(iconv -f UTF-16 -t UTF-8 QUEUE.md | grep -c $'\[x\].* crème\r$')" 1
    try 0 view remove queue --restore
    cmp before QUEUE.md
    states "1 done"
}

@test "a file that is deleted or emptied comes back, and cancels nothing" {
    farm
    cp QUEUE.md whole
    rm QUEUE.md
    states "1 ready, 2 ready, 3 done"
    : >QUEUE.md
    states "1 ready, 2 ready, 3 done"
    diff <(grep -v strata:queue whole) <(grep -v strata:queue QUEUE.md)
}

@test "a merge of Git that leaves two lines for a task counts both ticks" {
    adopt <<<$'- [ ] a\n- [ ] b'
    cp QUEUE.md base
    sed '/ b$/s/\[ \]/[x]/' QUEUE.md >theirs
    strata done 1
    strata merge-driver base QUEUE.md theirs 7 QUEUE.md
    states "1 done, 2 done"
    same "$(grep -c seq: QUEUE.md)" 2
}

@test "new lines mean each other by a number that is taken" {
    adopt <<<'[seq:1] one'
    strata add two
    printf '%s\n' '[seq:2] build' '[seq:3] [depends:2] deploy' >>QUEUE.md
    strata done 2
    states "1 ready, 2 done, 3 waiting, 4 ready"
}

@test "a rewrite without the comment counts, but frees no task" {
    adopt <<<$'## Todo\n[seq:1] pack\n- [ ] load\n- [x] plan'
    printf '%s\n' '## Todo' '[seq:1] pack crates' '- [ ] plan' '## Blocked' '- [ ] load' >QUEUE.md
    states "1 ready, 2 blocked, 3 done"
    printf '%s\n' '## Todo' '[seq:1] pack crates' '- [x] plan' '- [ ] load' '## Blocked' >QUEUE.md
    try 0 list
    [[ $stderr == *"could not be applied"* ]]
    states "1 ready, 2 blocked, 3 done"
}

@test "an appended line that takes its state from the last heading gets a note" {
    farm
    echo '- buy milk' >>QUEUE.md
    try 0 list
    [[ $stderr == *"is done, because it stands below"* ]]
}

@test "a cycle refuses the adoption, and changes nothing" {
    printf '%s\n' '[seq:1] [depends:2] a' '[seq:2] [depends:1] b' | tee before >QUEUE.md
    try 2 view add queue --adopt
    [[ $stderr == *cycle* ]]
    cmp before QUEUE.md
    same "$(strata add first)" 1
}

@test "a redacted secret leaves the file, and doubles no task" {
    adopt <<<$'- [ ] use sk-0123456789abcdefghij\n  - it is sk-0123456789abcdefghij'
    person 0 redact sk-0123456789abcdefghij --yes
    states "1 ready"
    run ! grep -rq sk-0123456789abcdefghij .
}

@test "commands take a key for a task, and answer with its number" {
    strata add one --key a
    strata add two --key b --after key:a
    try 0 dep remove key:b key:a --json
    json '.data.seq == 2 and .data.on == 1'
    strata claim key:a
    try 0 checkpoint key:a --data half --json
    json '.data.seq == 1'
    strata done key:a
    strata cancel key:b
    states "1 done, 2 cancelled"
    try 1 show key:c
    [[ $stderr == *"no task has the key 'c'"* ]]
}

@test "init names what it could take in, and changes none of it" {
    mkdir -p specs/001
    echo '[seq:1] pack' | tee before >QUEUE.md
    echo '- [ ] T001 build' >specs/001/tasks.md
    echo 'Only prose.' >TODO.md
    try 0 init --json
    json '[.data.found[].command] == ["strata view add queue --adopt", "strata import specs/001/tasks.md"]'
    cmp before QUEUE.md
    strata view add queue --adopt
    try 0 init
    [[ $output == *"strata import specs/001/tasks.md"* && $output != *--adopt* ]]
}

@test "a line that is deleted, and comes back ticked, is done" {
    adopt <<<$'- [ ] [seq:1] back up\n- [ ] [seq:2] [depends:1] drop'
    sed -i '/back up/d' QUEUE.md
    states "1 cancelled, 2 waiting"
    echo '- [x] [seq:1] back up' >>QUEUE.md
    states "1 done, 2 ready"
}

@test "a rewrite without boxes and numbers keeps the states that its fields name" {
    adopt <<<$'## PR-1: dig\n- Status: DONE\n\n## PR-2: sow\n- Status: TODO'
    marker=$(grep strata:queue QUEUE.md)
    printf '%s\n' "$marker" '## PR-1: dig' '- Status: DONE' '' '## PR-2: sow' '- Status: DONE' >QUEUE.md
    states "1 done, 2 done"
}

@test "a dependency ends with the remark that has made it" {
    adopt <<<$'## Blocked\n- [ ] [seq:1] buy (needs: a card)\n## Ready\n- [ ] [seq:2] dig\n- [ ] [depends:2] sow (needs: rain)\n- [ ] reap (needs: dig)'
    same "$(strata pending --json | jq -c '[.data.cases[].subject | tostring] | sort')" '["3"]'
    sed -i 's/ (needs.*//' QUEUE.md
    same "$(strata list --json | jq -c '[.data[].depends]')" '[[],[],[2],[]]'
}

@test "subtasks stay below their open task, and keep their states when it moves" {
    adopt <<<$'## Ready\n- [ ] move\n  - [ ] pack\n  - [ ] drive\n## Blocked\n## Done'
    sed -i '/pack/s/\[ \]/[x]/' QUEUE.md
    states "1 ready, 2 done, 3 ready"
    has "$(grep -A1 move QUEUE.md)" $'\n  - [x]'
    sed -i '/^## Blocked/d; s/^## Ready/&\n## Blocked/' QUEUE.md
    states "1 blocked, 2 done, 3 blocked"
}

@test "where tasks have boxes, a table is text" {
    farm
    printf '\n## Jobs\n\n| Task | Status |\n|---|---|\n| Feeds | ok |\n' >>QUEUE.md
    states "1 ready, 2 ready, 3 done"
    grep -q '| Feeds | ok |' QUEUE.md
}

@test "deleting the line of a group's last open subtask does not complete the group" {
    adopt <<<'# Farm'
    strata add -q harvest --group
    strata add -q cut --parent 1
    strata add -q bind --parent 1
    strata add -q sell --after 1
    strata done 2
    line=$(grep bind QUEUE.md)
    sed -i /bind/d QUEUE.md
    states "1 held, 2 done, 3 cancelled, 4 waiting"
    echo "$line" >>QUEUE.md
    states "1 waiting, 2 done, 3 ready, 4 waiting"

    sed -i /bind/d QUEUE.md
    strata update 1 --state open
    states "1 done, 2 done, 3 cancelled, 4 ready"
}
