#!/usr/bin/env bats
# v4-growth.bats - the renewed references of version 0.4.0, and what an earlier release makes of them.

load ../support/helpers
load ../support/sync_helpers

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

# Those releases skip a reference that they cannot use, and no remote can make them stop.
@test "the writes of an earlier release still travel, and bring nothing back" {
    old=$("$BATS_TEST_DIRNAME/build-old.sh" "$STRATA_OLD_DIR") || { [ $? -eq 77 ] && skip "it is not in this history"; }
    clones a
    STRATA=$old clones b
    printf 'one\nremoved\nthree\n' >b/NOTES.md
    "$old" -C b track "$PWD/b/NOTES.md"
    STRATA=$old write b removed
    STRATA=$old sync b
    sync a
    strata -C a track "$PWD/a/NOTES.md"
    printf 'one\nthree\n' >a/NOTES.md
    strata -C a fact unset removed n1
    strata -C a archive --older-than 0 --force --drop --yes
    sync a --retire b
    same "$(generations a) $(get a strata:retired "$(git -C hub rev-parse "$(STRATA=$old own_ref b)")")" "1 b"
    echo four >>b/NOTES.md
    STRATA=$old write b late
    others() { git -C hub for-each-ref | grep -v "$(STRATA=$old own_ref b)"; }
    before=$(others; cat $(logs b) b/NOTES.md)
    run ! "$old" -C b sync
    has "$output" "made by a newer"
    same "$(others; cat $(logs b) b/NOTES.md)" "$before"
    for copy in a b; do # b is updated
        sync $copy
        same "$(get $copy removed n1) $(get $copy late n1) $(xargs <$copy/NOTES.md)" "nothing 1 one three four"
    done
}

@test "an earlier release reads a large commit with its padding" {
    old=$("$BATS_TEST_DIRNAME/build-old.sh" "$STRATA_OLD_DIR") || { [ $? -eq 77 ] && skip "it is not in this history"; }
    clones a
    jq -nc 'range(150) | {entity: "e\(.)", attribute: "a", value: ("x" * 30000)}' >facts.jsonl
    strata -C a import facts.jsonl
    sync a
    git -C hub cat-file -e "$(own_ref a):padding"
    STRATA=$old clones b
    same "$(STRATA=$old get b e149 a | wc -c)" 30001
}
