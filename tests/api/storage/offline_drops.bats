#!/usr/bin/env bats
# offline_drops.bats - a drop keeps the base of unsent changes, and a deleted file returns without its dropped text.
# shellcheck disable=SC2154

load ../../support/helpers
load ../../support/remote_ledger
load ../../support/shared_folders

setup_file() {
    make_hub
}

setup() {
    begin_folders
    printf -- '- %s\n' first firstdraftoftheplan middle last >a/plan.md
    share_folders a b
    syncs a
}

teardown() {
    end_folders
}

drop() { # drop FOLDER
    strata -C "$1" archive --older-than 0 --drop-versions --yes
}

drop_online() { # drop_online FOLDER
    syncs "$1"
    [[ $(drop "$1") =~ dropped\ [1-9] ]]
    syncs "$1"
}

change() { # change FOLDER SED-SCRIPT [FILE]
    strata -C "$1" track --seen "${3:-plan.md}" -q
    sed -i "$2" "$1/${3:-plan.md}"
    strata -C "$1" status >/dev/null
}

# Even without a sync, the ledger's requests carry records.
disconnect() { # disconnect FOLDER
    git -C "$1" config remote.origin.uploadpack false
    git -C "$1" config remote.origin.receivepack false
}

reconnect() { # reconnect FOLDER
    git -C "$1" config --unset remote.origin.uploadpack
    git -C "$1" config --unset remote.origin.receivepack
}

join_new_machine() {
    mkdir c
    person 0 -C c share "$TOP/hub" --yes --name new
}

all_have() { # all_have 'WORD WORD' FOLDER...
    local folder
    for folder in "${@:2}"; do
        same "$(cut -c3- "$folder/plan.md" | paste -sd' ')" "$1"
        same "$(strata -C "$folder" pending --json | jq -c .data.cases)" '[]'
    done
}

@test "unsent saves merge after several drops on both sides, and their base goes once they are sent" {
    echo '{"x": 0, "y": 0}' >a/state.json
    printf 'x: 0\ny: 0\n' >a/state.yaml
    syncs a b
    disconnect b
    for round in 1 2; do
        change a "\$a- a$round"
        change a "s/\"x\": ./\"x\": $round/" state.json
        change a "s/x: ./x: $round/" state.yaml
        drop_online a
        change b "2c- b$round"
        change b "s/\"y\": ./\"y\": $round/" state.json
        change b "s/y: ./y: $round/" state.yaml
        run -0 drop b
    done
    has "$output" "plan.md: kept 2 old versions for a change that is not synced with origin yet"

    reconnect b
    syncs b
    join_new_machine
    syncs a
    all_have "first b2 middle last a1 a2" a b c
    same "$(cat {a,b,c}/state.* | sort -u | paste -sd' ')" 'x: 2 y: 2 {"x": 2, "y": 2}'
    run -0 drop b
    hasnt "$output" kept
    hasnt "$(strata -C b history plan.md)" firstdraft
}

@test "the daily rule drops only what is older than the base of an unsent save" {
    export STRATA_PASSED=$PWD/passed
    export STRATA=$STRATA_MORTAL
    echo 0 >passed
    change b /firstdraft/d
    syncs b a
    disconnect b
    change a s/last/server/
    drop_online a
    change b s/first/laptop/
    echo $((29 * 86400)) >passed
    person 0 -C b archive auto --drop-versions --yes
    echo $((31 * 86400)) >passed
    strata -C b status >/dev/null
    patiently grep -qs "kept 1 old version" b/.git/strata/archive-rule.out
    hasnt "$(strata -C b history plan.md)" firstdraft
    reconnect b
    syncs b a
    all_have "laptop middle server" a b
}

# A replica that has received all records before a drop does not learn of it. So only a command may fetch.
forbid_pushes() { # forbid_pushes FOLDER
    forbid_background "$1"
    git -C "$1" config remote.origin.receivepack false
}

@test "a replica that can fetch but not push keeps its bases" {
    forbid_pushes b
    for round in 1 2; do
        change b "1i- b$round"
        run ! strata -C b sync
        drop b
        change a "\$a- a$round"
        drop_online a
    done
    git -C b config --unset remote.origin.receivepack
    syncs b a
    all_have "b2 b1 first firstdraftoftheplan middle last a1 a2" a b
}

@test "an unsent save of a replica that has fetched just before a drop merges with the second sync" {
    forbid_pushes b
    change b 1s/first/laptop/
    change a s/last/server/
    syncs a
    run ! strata -C b sync
    drop_online a
    git -C b config --unset remote.origin.receivepack
    syncs b a b a
    all_have "laptop firstdraftoftheplan middle server" a b
}

@test "a replica that has pushed may drop, because the other one then keeps the base" {
    disconnect a
    change a s/last/server/
    change b /firstdraft/d
    drop_online b
    disconnect b
    change b s/first/laptop/
    drop b
    drop a
    reconnect a
    drop_online a
    reconnect b
    syncs b a
    all_have "laptop middle server" a b
}

@test "a push that overtakes another replica's drop still merges" {
    change a s/last/server/
    change b /firstdraft/d
    cat >race <<END
#!/bin/sh
unset GIT_DIR
if mkdir "$TOP/raced"; then
    strata -C "$TOP/a" sync && strata -C "$TOP/a" archive --older-than 0 --drop-versions --yes
fi >"$TOP/said-\$\$" 2>&1 </dev/null
exec git receive-pack "\$@"
END
    git -C b config remote.origin.receivepack "sh '$TOP/race'"
    syncs b
    has "$(cat said-*)" "dropped 1 version"
    drop b
    syncs a b a
    all_have "first middle server" a b
}

@test "a merge that a drop records keeps its base until it is sent" {
    change a /firstdraft/d
    change b s/last/end/
    syncs a b a
    disconnect b
    has "$(drop b)" "not synced"
    change b s/end/laptop/
    change a s/first/server/
    drop_online a
    reconnect b
    syncs b a
    all_have "server middle laptop" a b
}

@test "an unsent rename keeps the old file, and an unsent new file all its versions" {
    disconnect b
    mv b/plan.md b/moved.md
    for folder in a b; do
        echo "- ${folder}1" >$folder/today.md
        strata -C $folder status >/dev/null
        change $folder "\$a- ${folder}2" today.md
    done
    has "$(drop b)" "plan.md: kept 1 old version"
    change a /firstdraft/d
    drop_online a
    cp b/moved.md b/plan.md
    strata -C b status >/dev/null
    change b s/last/laptop/
    drop b
    reconnect b
    syncs b a
    all_have "first middle laptop" a b
    same "$(sort a/today.md | paste -sd' ')" "- a1 - a2 - b1 - b2"
}

@test "a replica without a remote drops everything" {
    change b /firstdraft/d
    : >b/.git/strata/sync/remotes
    has "$(drop b)" "dropped 1 version"
}

# Only `a` drops the deleted files. `saved` has copies of them.
delete_and_drop() {
    seq -f '- line %g of a text that takes several records' 7000 >a/long.md
    printf '\211PNG\0one' >a/chart.png
    syncs a b
    mkdir saved
    mv a/{plan.md,long.md,chart.png} saved
    syncs a b
    person 0 -C a resolve "$(strata -C a pending | grep -om1 'deletion:[0-9a-f:]*')" --accept
    has "$(drop a)" "dropped 3 versions"
}

files_arrive() {
    syncs b a
    join_new_machine
    for file in plan.md long.md chart.png; do
        cmp saved/$file a/$file
        cmp saved/$file c/$file
    done
    change a /firstdraft/d
    change b s/last/end/
    syncs a b a
    all_have "first middle end" a b
}

@test "files that are created again after a drop arrive with one sync" {
    delete_and_drop
    sed -i 's/line 7 /seventh /' saved/long.md
    cp saved/* b
    files_arrive
}

@test "files that are restored after a drop arrive with one sync, and keep their authors" {
    delete_and_drop
    strata -C b track plan.md
    strata -C b revert ./ --deleted --to 1h
    same "$(strata -C b blame long.md --json | jq -c '[.data.lines[].replica] | unique')" '["laptop"]'
    files_arrive
}

@test "a revert to a dropped version, and a copy of that text, arrive with one sync" {
    printf '\211PNG\0one' | tee first.png >a/chart.png
    syncs a b
    earlier=$(date -u +%FT%T.%3NZ)
    printf '\211PNG\0two' >a/chart.png
    change a /firstdraft/d
    syncs a b
    drop_online a
    strata -C b revert ./ --to "$earlier"
    cp b/plan.md b/copy.md
    syncs b a
    all_have "first firstdraftoftheplan middle last" a b
    cmp a/copy.md a/plan.md
    cmp a/chart.png first.png
}

@test "a file that both have deleted, and one has created again offline, ends as it does without a drop" {
    disconnect b
    rm a/plan.md
    drop_online a
    mv b/plan.md saved.md
    strata -C b status >/dev/null
    cp saved.md b/plan.md
    reconnect b
    syncs b a
    [ ! -e a/plan.md ]
    [ ! -e b/plan.md ]
    has "$(strata -C a pending)" "nothing is pending"
}

@test "an edit of a deleted file that is sent before the drop is known is pending until the next sync" {
    forbid_background b
    disconnect b
    change b s/last/laptop/
    rm a/plan.md
    syncs a
    disconnect a
    drop a
    reconnect b
    syncs b
    reconnect a
    syncs a
    has "$(strata -C a pending)" "plan.md (its text needs a version that was dropped"
    has "$(strata -C a status)" "plan.md (not received)"
    hasnt "$(strata -C a doctor)" skipped
    syncs b a
    has "$(cat a/plan.md)" laptop
    cmp a/plan.md b/plan.md
    hasnt "$(strata -C a pending)" "was dropped"
}

@test "an offline edit of a file that was renamed and dropped arrives with one sync" {
    disconnect b
    change b s/last/laptop/
    mv a/plan.md a/moved.md
    drop_online a
    reconnect b
    syncs b a
    has "$(cat a/plan.md)" laptop
}

# `a` deletes three files, runs the command, and creates them again. `b` edits two before that, and one afterwards.
recreate_beside_edits() { # recreate_beside_edits COMMAND
    echo '- old' >a/today.md
    echo '{"x": 0, "y": 0}' >a/state.json
    syncs a b
    disconnect b
    change b "\$a- laptop"
    change b "\$a- laptop" today.md
    rm a/{plan.md,today.md,state.json}
    syncs a
    for removal in $(strata -C a pending | grep -om1 'deletion:[0-9a-f:]*'); do
        person 0 -C a resolve "$removal" --accept
    done
    "$1" a
    printf -- '- %s\n' first server middle last >a/plan.md
    printf -- '- %s\n' fresh new >a/today.md
    echo '{"x": 1, "y": 0}' >a/state.json
    syncs a
    change b 's/0}/2}/' state.json
    reconnect b
    syncs b a
    all_have "first server middle last laptop" a b
    same "$(cat a/today.md a/state.json | paste -sd' ')" '- fresh - new - laptop {"x": 1, "y": 2}'
}

@test "a recreated file merges with a concurrent edit" {
    recreate_beside_edits syncs
}

@test "a recreated file merges alike after a drop" {
    recreate_beside_edits drop_online
}

@test "two recreated files keep all their lines after a drop" {
    rm a/plan.md
    syncs a b
    disconnect b
    echo '- server' >a/plan.md
    drop_online a
    printf -- '- %s\n' first last laptop >b/plan.md
    reconnect b
    syncs b a b a
    same "$(cut -c3- a/plan.md | sort | paste -sd' ')" "first laptop last server"
}

@test "a recorded merge does not undo a concurrent deletion" {
    echo '{"x": 0, "y": 0}' >a/state.json
    syncs a b
    disconnect b
    change a /firstdraft/d
    change a 's/0,/1,/' state.json
    change b s/last/end/
    change b 's/0}/2}/' state.json
    reconnect b
    syncs a b a
    disconnect b
    drop_online a
    mv b/plan.md b/moved.md
    drop b
    rm b/state.json
    reconnect b
    syncs b a b
    same "$(echo a/* b/*)" "a/moved.md b/moved.md"
    has "$(strata -C a pending)" "nothing is pending"
}

@test "a line keeps its place in a file that is recreated concurrently" {
    disconnect b
    mv a/plan.md saved.md
    syncs a
    sed "\$a- end" saved.md >a/plan.md
    syncs a
    change b '1a- second'
    reconnect b
    syncs b a
    all_have "first second firstdraftoftheplan middle last end" a b
}

@test "a file that returns after a drop also reaches a replica that has deleted it offline" {
    disconnect b
    mv b/plan.md saved.md
    strata -C b status >/dev/null
    rm a/plan.md
    drop_online a
    cp saved.md a/plan.md
    syncs a
    reconnect b
    syncs b a b
    cmp saved.md a/plan.md
    cmp saved.md b/plan.md
}
