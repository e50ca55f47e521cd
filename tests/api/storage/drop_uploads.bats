#!/usr/bin/env bats
# drop_uploads.bats - what a rule that drops versions uploads.

load ../../support/helpers
load ../../support/sync_helpers

@test "a rule that drops versions pauses for unchanged pictures, and meanwhile only edits are uploaded" {
    clones a
    mkdir a/files
    head -c 2000000 /dev/urandom >a/files/photo.png
    echo "- first" >a/files/note.md
    strata -C a track files/ --all
    sync a
    archive a
    sync a
    git -C a config remote.origin.receivepack "tee -a '$PWD/uploaded' | git receive-pack"

    rule=a/.git/strata/archive-rule
    for day in 1 3; do
        printf '2592000000 0 %s000\nversions\n' "$(date -d "$day days ago" +%s)" | tee before >$rule
        echo "- day $day" >>a/files/note.md
        strata -C a status
        sync a
        cmp before $rule
    done
    [ "$(wc -c <uploaded)" -lt 20000 ]

    printf '2592000000 0 %s000\nversions\n' "$(date -d "5 days ago" +%s)" >$rule
    strata -C a status
    eventually grep -qs "nothing new" $rule.out
}
