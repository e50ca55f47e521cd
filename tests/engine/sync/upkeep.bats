#!/usr/bin/env bats
# upkeep.bats - the maintenance of Git that a sync starts.

load ../../support/helpers
load ../../support/sync_helpers

@test "Git's upkeep after a sync keeps the objects of a deleted reference in a pack" {
    git gc -h 2>&1 | grep -q cruft || skip "needs Git 2.37"
    clones a b
    for entity in one two three; do
        write a $entity
        sync a
    done
    old=$(git -C a rev-parse "$(own_ref a)")
    git -C a repack -qd
    archive a
    converge a b
    sync a
    same "$(generations a a)" 1

    git -C a repack -qd
    git -C a config maintenance.auto true
    git -C a config gc.auto 6700
    git -C a config gc.autoPackLimit 1
    git -C a config gc.autoDetach false
    write b news
    sync b
    touch -d '61 minutes ago' a/.git/strata/sync/maintained
    GIT_TRACE=$PWD/trace sync a
    grep -q "git repack" trace
    git -C a cat-file -e "$old"
    [ ! -e "a/.git/objects/${old:0:2}/${old:2}" ]
}
