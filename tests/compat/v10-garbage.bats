#!/usr/bin/env bats
# v10-garbage.bats - the unreachable objects that the real 0.9.0 has left in a clone.
# shellcheck disable=SC2154

load ../support/helpers
load ../support/remote_ledger
load ../support/share_command

@test "the ref that 0.9.0 has replaced is collected, and 0.9.0 goes on in that clone" {
    find_old 0.9.0
    put a/MEMORY.md '- Ida likes tea'
    STRATA=$old create
    commit=$(git -C a for-each-ref --count=1 --format='%(objectname)' refs/strata)
    put a/MEMORY.md '- Ida likes coffee'
    STRATA=$old syncs a
    STRATA=$old try 0 -C a archive --older-than 0 --drop-versions --yes
    STRATA=$old syncs a a
    git -C a cat-file -e "$commit"

    git -C a config maintenance.auto true
    git -C a config gc.autoDetach false
    find a/.git/objects a/.git/strata/sync/maintained -type f -exec touch -d '15 days ago' {} +
    syncs a
    run ! git -C a cat-file -e "$commit"

    echo '- and cake' >>a/MEMORY.md
    STRATA=$old syncs a
    STRATA=$old join
    cmp a/MEMORY.md b/MEMORY.md
}
