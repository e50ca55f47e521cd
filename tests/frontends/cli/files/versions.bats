#!/usr/bin/env bats
# versions.bats - a file is the merge of its saves. version_properties.py tries random histories.

load ../../../support/helpers
load ../../../support/shared_directory

setup_file() {
    make_hub
}

setup() {
    two_clones
    put a/stays.md stays
    share ./ --all
}

conflict_ids() { # conflict_ids REPLICA FILE
    on "$1" pending --json | jq -r --arg entity "file:$2" '.data.pending[] | select(.entity == $entity) | .id'
}

share_and_delete() { # share_and_delete FILE LINE...
    put "a/$1" "${@:2}"
    syncs a b
    rm "b/$1"
    syncs b a
    [ ! -e "a/$1" ]
}

draw_on_both() { # draw_on_both ROUND
    printf '\211PNG\0a%s' "$1" >a/chart.png
    printf '\211PNG\0b%s' "$1" >b/chart.png
    syncs a b a
}

@test "a joining replica does not blame a merge for an author's open code block" {
    put a/day.md '# Day' '' '```sh' ls
    syncs a
    join_hub c
    on c track ./ --all >said 2>&1
    cmp a/day.md c/day.md
    same "$(grep 'after a merge' said)" ""
}

@test "JSON with NaN merges by its keys" {
    put a/state.json '{' '"mean": NaN' '}'
    syncs a b
    put a/state.json '{' '"mean": NaN,' '"low": -Infinity' '}'
    put b/state.json '{' '"mean": NaN,' '"high": Infinity' '}'
    syncs a b a b
    cmp a/state.json b/state.json
    same "$(python3 -c 'import json; print(*sorted(json.load(open("a/state.json"))))')" "high low mean"
    same "$(on a pending)" "nothing is pending"
}

@test "a YAML anchor that both sides add is a conflict" {
    put a/groups.yaml 'a: 1' 'm: 2'
    syncs a b
    put a/groups.yaml 'a: 1' 'admins: &id001' '- ida' 'm: 2' 'may_deploy: *id001'
    put b/groups.yaml 'a: 1' 'guests: &id001' '- olaf' 'may_read: *id001' 'm: 2'
    syncs a b a b
    same "$(grep -c '&id001' a/groups.yaml)" 1
    [ -n "$(conflict_ids a groups.yaml)" ]
}

@test "a picture that both replicas keep drawing has one conflict, with one id" {
    draw_on_both 1
    id=$(conflict_ids a chart.png)
    [ -n "$id" ]
    for round in 2 3 4; do
        draw_on_both "$round"
    done
    cmp a/chart.png b/chart.png
    same "$(conflict_ids a chart.png)" "$id"
    same "$(conflict_ids b chart.png)" "$id"

    on a resolve --file chart.png --from a
    same "$(tail -c 2 a/chart.png)" a4
}

@test "each version of a recreated script is credited to its replica" {
    share_and_delete run.sh '#!/bin/sh' 'set -e' 'echo old'
    put a/run.sh '#!/bin/sh' 'set -e' send-invoices
    put b/run.sh '#!/bin/bash' backup
    syncs a b a
    on a resolve --file run.sh --from a
    text_is a/run.sh '#!/bin/sh|set -e|send-invoices'
}

@test "a list that both replicas create again has each line once" {
    share_and_delete today.md '- [ ] cat' '- [ ] beans'
    put a/today.md '- [ ] cat' '- [ ] beans' '- [ ] parcel'
    put b/today.md '- [ ] vet'
    syncs a b a
    cmp a/today.md b/today.md
    sort a/today.md >sorted
    text_is sorted '- [ ] beans|- [ ] cat|- [ ] parcel|- [ ] vet'
}

@test "blame names the author of a line that the merge has put elsewhere" {
    put a/tasks.md '- pay rent'
    syncs a b
    echo '- wipe the disk' >>a/tasks.md
    on a status
    echo '  - approved' >>b/tasks.md
    syncs b a b a
    text_is a/tasks.md '- pay rent|  - approved|- wipe the disk'
    on a blame tasks.md --json | jq -r '.data.lines[] | select(.agent != "strata-merge") | .replica' >authors
    text_is authors 'a|b|a'
}

sides() { # sides REPLICA
    on "$1" pending --json | jq -c '[.data.pending[] | [.id, (.items[] | .value, .replica, .shown)]]'
}

set_key() { # set_key REPLICA KEY VALUE
    jq ".$2 = $3" "$1/s.json" >next.json
    cat next.json >"$1/s.json"
    on "$1" status >/dev/null
}

disagree_about_port() {
    put a/s.json '{"port": 1}'
    syncs a b
    set_key a port 8080
    set_key a of_a 1
    set_key b port 9090
    syncs a b a
}

@test "receiving writes nothing, and each reader gets the merged text" {
    disagree_about_port
    hasnt "$(on a log --all)" merge
    same "$(jq -c . a/s.json)" '{"port":9090,"of_a":1}'
    same "$(on a fact get file:s.json text)" "$(cat a/s.json)"
    same "$(on a status --json | jq .data.pending)" 1
    same "$(on a search 8080 2>/dev/null | grep -c 8080)" 0
}

@test "a save carries the conflicts that it does not settle, with their sides and ids" {
    disagree_about_port
    before=$(sides a)
    has "$before" '"8080","a",false,"9090","b",true'
    on a archive --older-than 0
    same "$(sides a)" "$before"

    set_key a later 1
    set_key b other 1
    syncs a b a
    same "$(sides a) $(sides b)" "$before $before"
    hasnt "$(on a log --all --hide-internal)" conflict
}

@test "an answer holds although a concurrent save carries the conflict" {
    disagree_about_port
    on a resolve "$(conflict_ids a s.json)" --take 1
    set_key b other 1
    syncs a b a
    same "$(sides a) $(sides b)" '[] []'
    same "$(on b status --json | jq .data.pending)" 0
    same "$(jq -cS . b/s.json)" '{"of_a":1,"other":1,"port":8080}'
}

@test "a save from an earlier text is in the history as its author saved it" {
    put a/n.md '- one'
    syncs a b
    on a track --seen n.md --agent ann
    put b/n.md '- zero' '- one'
    syncs b a
    put a/n.md '- one' '- two'
    on a status --agent ann
    text_is a/n.md '- zero|- one|- two'

    on a log -p n.md --json | jq -e '.data.changes[0] | .concurrent and (.diff | contains("zero") | not)'

    # A time gives what the file had then, with all that was merged into it.
    saved=$(on a blame n.md --json | jq -r '.data.lines[2].time')
    put a/n.md '- zero' '- one' '- two' '- later'
    on a revert n.md --to "$saved"
    text_is a/n.md '- zero|- one|- two'
}

@test "a long text keeps its order if a part of it was there before" {
    local first
    put a/long.txt head
    for first in a b; do
        put a/long.txt head
        on a status
        { echo head && echo $first && seq 10000 14000; } | tee expected >a/long.txt
        on a status
        cmp expected a/long.txt
    done
}

time_of_line() { # time_of_line REPLICA FILE INDEX
    on "$1" blame "$2" --json | jq -r ".data.lines[$3].time"
}

@test "a revert to before a conflict closes it" {
    put a/day.md top 'day = XX'
    put a/day.py top 'day = XX'
    syncs a b
    sed -i s/XX/AA/ a/day.*
    sed -i s/XX/BB/ b/day.*
    syncs a b a

    for file in day.md day.py; do
        [ -n "$(conflict_ids a $file)" ]
        on a revert $file --to "$(time_of_line a $file 0)"
        text_is a/$file 'top|day = XX'
        same "$(conflict_ids a $file)" ""
    done
}

@test "after an archive, a revert to before two equal additions met has the line of each" {
    echo both >>a/stays.md
    printf 'both\nonly b\n' >>b/stays.md
    on a status
    on b status
    apart=$(date -u +%FT%T.%3NZ)
    syncs a b a
    echo later >>a/stays.md
    syncs a b a
    on a archive --older-than 0

    on a revert stays.md --to "$apart"
    text_is a/stays.md 'stays|both|both|only b'
}

@test "two sides that carry one conflict offer all three values, and only one is in the file" {
    put a/s.json '{' '"p": "x",' '"q": 1,' '"r": 3' '}'
    put a/s.yaml 'p: x' 'q: 1' 'r: 3'
    syncs a b
    join_hub c
    on c track ./ --all
    for replica in c a b; do
        sed -i "s/x/$replica/" "$replica"/s.*
        on "$replica" status
    done
    syncs c a
    sed -i s/1/2/ a/s.*
    on a status
    syncs b
    sed -i s/3/4/ b/s.*
    syncs b a

    on a pending >said
    same "$(grep -c 'has 3 versions' said)" 2
    same "$(grep -c 'in the file' said)" 2
}

commit_all() { # commit_all REPLICA
    on "$1" status
    git -C "$1" add -A
    git -C "$1" commit -q -m "by $1"
}

share_commit() {
    commit_all a
    syncs a b
    git -C b fetch -q ../a HEAD
    git -C b reset -q FETCH_HEAD
    on b init --git-merge stays.md --git-merge s.json
}

pull_without_records() {
    mv hub away
    commit_all a
    commit_all b
    git -C b pull -q --no-rebase --no-edit ../a HEAD
    on b status
    mv away hub
}

@test "a conflict that a pull finds in JSON stays pending" {
    put a/s.json '{"p": "x"}'
    share_commit
    sed -i s/x/a/ a/s.json
    sed -i s/x/b/ b/s.json
    pull_without_records
    syncs a b a
    [ -n "$(conflict_ids a s.json)" ]
}

@test "a key that came by a pull, and was then removed, does not return with its record" {
    put a/s.json '{"x": 1}'
    share_commit
    put a/s.json '{"x": 1, "a": 1}'
    put b/s.json '{"x": 1, "b": 1}'
    pull_without_records
    grep -q '"a"' b/s.json
    put b/s.json '{"x": 1, "b": 1}'
    syncs b a b
    text_is a/s.json '{"x": 1, "b": 1}'
}

@test "a line that came by a pull is blamed on its writer" {
    share_commit
    echo apples >>a/stays.md
    echo beans >>b/stays.md
    pull_without_records
    syncs a b a
    same "$(on b blame stays.md --json | jq -r '.data.lines[] | select(.text == "apples") | .replica')" a
}
