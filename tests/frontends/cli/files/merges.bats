#!/usr/bin/env bats
# merges.bats - concurrent edits of tracked files keep their meaning, or ask once.
# tests/engine/entries/ has the merge's rules as tables. These tests take them through two replicas and Git.
# A story that needs only two replicas and no command's output is a row of api/files/test_lib_stories.c.

load ../../../support/helpers
load ../../../support/shared_directory

setup_file() {
    make_hub
}

setup() {
    two_clones
    share ./
}

lines() { # lines FILE 'LINE|LINE'
    tr '|' '\n' <<<"$2" >"$1"
}

# begin FILE BASE A B: the texts to come. An empty base is none.
begin() {
    [ -z "$2" ] || lines "a/$1" "$2"
    sides+=("$1" "$3" "$4")
}

# Shares the bases, and then merges both sides of each file. The save of b is the later one.
merge_all() {
    syncs a b
    local i
    for ((i = 0; i < ${#sides[@]}; i += 3)); do
        lines "a/${sides[i]}" "${sides[i + 1]}"
        lines "b/${sides[i]}" "${sides[i + 2]}"
    done
    syncs a b a b
}

both_have() { # both_have FILE 'LINE|LINE'
    text_is "a/$1" "$2"
    text_is "b/$1" "$2"
}

# The versions on offer for a file, sorted, with " / " between them.
versions() { # versions REPLICA FILE
    on "$1" pending --json | jq -r --arg entity "file:$2" \
        '[.data.pending[] | select(.entity == $entity) | .items[] | .value // "" | gsub("\n"; "|")] | sort | join(" / ")'
}

take() { # take REPLICA FILE TEXT: the version that has this text
    local words
    read -ra words < <(on "$1" pending --json | jq -r --arg entity "file:$2" --arg text "$3" \
        '.data.pending[] | select(.entity == $entity) | .id as $id | .items[] | select(.value // "" | contains($text)) | "\($id) --take \(.number)"')
    on "$1" resolve "${words[@]}"
}

nothing_is_pending() {
    same "$(on a pending)" "nothing is pending"
    same "$(on b pending)" "nothing is pending"
}

@test "edits that agree or are independent merge without a question" {
    local hour minute minutes
    hour=$(date -u -d '-1 hour' +%FT%TZ) minute=$(date -u -d '-1 minute' +%FT%TZ) minutes=$(date -u -d '-2 minutes' +%FT%TZ)
    begin ticks.md '- [ ] a|- [ ] b|- [ ] c' '- [x] a|- [x] b|- [ ] c' '- [ ] a|- [x] b|- [x] c'
    begin remark.md '- paper' '- paper|- wipe the disk' '- paper|  - approved by Ida'
    begin entries.md 'a|§|b|§|c' 'a|§|c' 'a|§|b'
    begin day.md '' '# Day||## Mail|9:00||From: Ida|keys||yes' '# Day||## Mail|9:30||From: Ida|loan||no'
    begin state.json "{\"last_run\":\"$hour\",\"jobs\":[]}" "{\"last_run\":\"$minute\",\"jobs\":[\"a\"]}" "{\"last_run\":\"$minutes\",\"jobs\":[\"b\"]}"
    merge_all

    both_have ticks.md '- [x] a|- [x] b|- [x] c'
    both_have remark.md '- paper|  - approved by Ida|- wipe the disk'
    both_have entries.md a
    both_have day.md '# Day||## Mail|9:00||From: Ida|keys||yes||## Mail|9:30||From: Ida|loan||no'
    both_have state.json "{\"last_run\":\"$minute\",\"jobs\":[\"a\",\"b\"]}"
    nothing_is_pending
}

@test "a conflict has only entries that an author wrote, and each answer gives one side's" {
    begin jobs.json '[{"job":"mail","done":0}]' '[{"job":"rent","done":0}]' '[{"job":"mail","done":1}]'
    begin tasks.json '[]' '[{"id":2,"do":"milk","approved":1}]' '[{"id":2,"do":"drop"}]'
    begin sent.json '' '{"sent":["ida"]}' '{"sent":["olaf"]}'
    begin site.yaml 'name: shop' 'name: shop|port: 8080' 'name: shop|port: 9090'
    begin roof.md '# Roof' '---|at: a|---|# Roof' '---|at: b|---|# Roof'
    begin queue.md '## R|- [ ] pay rent|## Doing|## Done' '## R|## Doing|- [ ] pay rent @ann|## Done' '## R|## Doing|## Done|- [x] pay rent'
    merge_all

    both_have jobs.json '[{"job":"mail","done":1}]'
    same "$(versions a tasks.json)" '[{"id":2,"do":"drop"}] / [{"id":2,"do":"milk","approved":1}]'
    both_have sent.json '{"sent":["ida","olaf"]}'
    both_have site.yaml 'name: shop|port: 9090'
    both_have roof.md '---|at: b|---|# Roof'
    same "$(versions b queue.md)" '## Doing|- [ ] pay rent @ann / ## Done|- [x] pay rent'

    # A later save is kept by the answer, but an approval of one new task is not meant for the other.
    lines a/tasks.json '[{"id":2,"do":"drop","urgent":1},{"id":3}]'
    take a tasks.json milk
    take a jobs.json rent
    take a site.yaml 8080
    take b roof.md 'at: a'
    take b queue.md Done
    on b resolve --all --take latest --under file:sent.json
    syncs a b a
    both_have tasks.json '[{"id":2,"do":"milk","approved":1},{"id":3}]'
    both_have jobs.json '[{"job":"rent","done":0}]'
    both_have sent.json '{"sent":["ida","olaf"]}'
    both_have site.yaml 'name: shop|port: 8080'
    both_have roof.md '---|at: a|---|# Roof'
    both_have queue.md '## R|## Doing|## Done|- [x] pay rent'
    nothing_is_pending
}

@test "a second edit hides no conflict, before or after the merge" {
    lines a/plan.md '# Plan|- on Monday'
    syncs a b
    lines a/plan.md '# Plan|- on Tuesday'
    on a status
    lines a/plan.md '# Plan|- on Wednesday'
    lines b/plan.md '# Plan|- on Friday'
    syncs a b a
    same "$(versions a plan.md)" '- on Friday / - on Wednesday'
    run on a pending --json
    json '.data.cases[0].evidence | .original == "- on Monday" and .context == "# Plan"'

    sed -i s/Wednesday/Thursday/ a/plan.md
    syncs a b
    same "$(versions b plan.md)" '- on Friday / - on Thursday'

    sed -i /Friday/d b/plan.md
    syncs b a
    both_have plan.md '# Plan|- on Thursday'
    same "$(on a search Thursday)" "file:plan.md:2: - on Thursday"
    nothing_is_pending
}

@test "replicas that each tracked an equal file merge from what they both got from a third" {
    local replica
    for replica in x y z; do
        git clone -q "$(git -C a remote get-url origin)" $replica 2>/dev/null
        on $replica init --name $replica
        lines $replica/own.md first
        on $replica track own.md
    done
    lines x/own.md 'first|from x'
    on x track --seen own.md
    on y merge-state "$PWD/x/.git/strata"
    on z merge-state "$PWD/x/.git/strata"

    on y track --seen own.md
    lines y/own.md 'first'
    on y track --seen own.md
    lines z/own.md 'first|from x|from z'
    on z merge-state "$PWD/y/.git/strata"
    text_is z/own.md 'first|from z'
}

# The order of first texts follows from their content. So in one of several files, that of c is in the middle.
@test "after three first texts were joined, the base has the order that the replicas saw" {
    join_hub c
    on c track ./
    for n in 1 2 3 4 5 6; do
        printf '{"event": "%s"}\n' "a$n "{one,two,three} >a/$n.jsonl
        printf '{"event": "%s"}\n' "b$n "{four,five,six} >b/$n.jsonl
        printf '{"event": "%s"}\n' "c$n "{seven,eight} >c/$n.jsonl
    done
    syncs a b c a b

    for n in 1 2 3 4 5 6; do
        sed -i /eight/d a/$n.jsonl
        echo '{"event": "from a"}' >>a/$n.jsonl
        echo '{"event": "from b"}' >>b/$n.jsonl
    done
    syncs a b a b
    try 0 -C a pending --json
    json '.data.pending == []'
    same "$(cat a/?.jsonl | wc -l)" 54
}

@test "a replica that joins after an archive leaves a merge and its conflict as they are" {
    lines a/n.md '## Doing|- one|- two|- three|## Later|- four|- five|- six'
    syncs a b
    sed -i s/one/ONE/ a/n.md
    on a status
    lines b/n.md '## Doing|- one|- two|- three|- four|## Later|- five|- six'
    syncs a b
    sed -i /four/d a/n.md
    on a status
    echo '- seven' >>b/n.md
    on b status
    syncs a b a b
    merged=$(paste -sd'|' a/n.md)
    offered=$(versions a n.md)
    [ -n "$offered" ]

    on a archive --older-than 0
    syncs a b a
    join_hub c
    on c track ./
    syncs c a b c
    both_have n.md "$merged"
    text_is c/n.md "$merged"
    same "$(versions a n.md)" "$offered"
}

@test "the text of a past time lacks later edits, also if an older one arrives after them" {
    lines a/s.json '{|"n": 0,|"z": 0|}'
    syncs a b
    lines b/s.json '{|"n": 0,|"z": 1|}'
    on b status
    lines a/s.json '{|"n": 1, "m": 1,|"z": 0|}'
    on a status
    sleep 0.01
    then=$(date -u +%FT%T.%3NZ)
    sleep 0.01
    lines a/s.json '{|"n": 2, "m": 1,|"z": 0|}'
    syncs a b a

    hasnt "$(on a blame s.json --as-of "$then")" '"n": 2'
    on a revert ./ --to "$then"
    same "$(jq -c . a/s.json)" '{"n":1,"m":1,"z":1}'
    has "$(on a revert s.json --to "$then" 2>&1)" already
}

@test "a past time between concurrent saves gives their merge, also after an archive" {
    lines a/c.yaml 'port: 1|host: x'
    lines a/n.md '- base'
    syncs a b
    lines b/c.yaml 'port: b|host: x'
    lines b/n.md '- base|- same'
    on b status
    lines a/c.yaml 'port: a|host: x'
    lines a/n.md '- base|- same|- two'
    on a status
    sleep 0.01
    then=$(date -u +%FT%T.%3NZ)
    sleep 0.01
    echo '- later' >>a/n.md
    syncs a b a b

    same "$(on b blame n.md --as-of "$then" | grep -c same)" 2
    on b revert n.md --to "$then"
    text_is b/n.md '- base|- same|- same|- two'
    on b archive --older-than 0
    on b revert c.yaml --to "$then"
    text_is b/c.yaml 'port: a|host: x'
}
