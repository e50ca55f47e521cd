#!/usr/bin/env bats
# v4-growth.bats - the renewed references of version 0.4.0, and what an earlier release makes of them.

load ../helpers
load ../sync_helpers

@test "a renewed reference has these entries" {
    clones a b
    write a x
    archive a
    converge a b
    ref=$(own_ref a)-00000001
    same "$(git -C hub ls-tree --name-only "$ref" | cut -d - -f 1 | paste -sd ' ' -)" "board log names snapshot strata"
    same "refs/strata/$(git -C hub show "$(own_ref b):taken")" "$ref"
}

@test "an earlier release asks for an update, changes nothing, and founds no second workspace" {
    old=$("$BATS_TEST_DIRNAME/build-old.sh" "$STRATA_OLD_DIR") || { [ $? -eq 77 ] && skip "it is not in this history"; }
    clones a
    STRATA=$old clones b
    STRATA=$old write b mine
    STRATA=$old sync b
    write a x
    archive a
    sync a
    before=$(git -C hub for-each-ref; cat $(logs b))
    run ! "$old" -C b sync
    has "$output" "made by a newer"
    same "$(git -C hub for-each-ref; cat $(logs b))" "$before"
    # After the update, the copy goes on.
    converge a b
    archive b
    converge b a
    same "$(generations a) $(generations b) $(get b x n1) $(get a mine n1)" "1 1 1 1"
    clone c
    "$old" init c
    same "$(status_of c workspace)" "$(status_of a workspace)"
}
