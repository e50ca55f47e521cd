#!/usr/bin/env bats
# v10-drops.bats - a replica that was offline, beside a 0.9.0 that has dropped versions.
# shellcheck disable=SC2154

load ../support/helpers
load ../support/remote_ledger
load ../support/share_command

@test "0.9.0 receives an offline edit, a new file and a restored one, whose earlier texts it has dropped" {
    find_old 0.9.0
    for file in plan again restored; do
        put a/$file.md "- $file" '- middle' '- last'
    done
    STRATA=$old create
    join
    rm a/again.md a/restored.md
    "$old" -C a sync
    syncs b

    git -C b config remote.origin.uploadpack false
    git -C b config remote.origin.receivepack false
    echo '- server' >>a/plan.md
    has "$("$old" -C a archive --older-than 0 --drop-versions --yes)" "dropped 3 versions"
    "$old" -C a sync

    sed -i '1i- laptop' b/plan.md
    put b/again.md '- again' '- middle' '- last'
    strata -C b track restored.md
    has "$(strata -C b archive --older-than 0 --drop-versions --yes)" "not synced with origin"
    git -C b config --unset remote.origin.uploadpack
    git -C b config --unset remote.origin.receivepack
    for _ in request answer; do
        syncs b
        "$old" -C a sync
    done
    same "$(cat a/*.md | cut -c3- | paste -sd' ')" "again middle last laptop plan middle last server restored middle last"
    has "$("$old" -C a pending)" "nothing is pending"
}

@test "a directory without --all lists a file that 0.9.0 has created again from a dropped text" {
    find_old 0.9.0
    put a/notes/list.md '- milk' '- tea'
    mkdir -p b/notes
    strata -C a init
    strata -C a track notes/
    "$old" -C b init
    "$old" -C b merge-state "$PWD/a"
    "$old" -C b track notes/
    strata -C a status
    put a/notes/other.md '- stays'
    rm a/notes/list.md
    has "$(strata -C a archive --older-than 0 --drop-versions --yes --dry-run)" "would drop 1"
    "$old" -C b merge-state "$PWD/a"
    strata -C a archive --older-than 0 --drop-versions --yes
    put b/notes/list.md '- milk' '- tea'
    "$old" -C b status

    strata -C a merge-state "$PWD/b"
    has "$(strata -C a pending)" "list.md (its text needs a version that was dropped"
    run strata -C a doctor
    has "$output" "sync the replica that saved it"
    hasnt "$output" skipped

    "$old" -C b merge-state "$PWD/a"
    strata -C a merge-state "$PWD/b"
    cmp a/notes/list.md b/notes/list.md
    has "$(strata -C a pending)" "nothing is pending"
}
