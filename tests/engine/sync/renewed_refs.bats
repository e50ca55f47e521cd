#!/usr/bin/env bats
# renewed_refs.bats - the reference that a replica renews after an archive.

load ../../support/helpers
load ../../support/sync_helpers

@test "a renewed reference has these entries" {
    clones a b
    write a x
    archive a
    converge a b
    ref=$(own_ref a)-00000001
    same "$(git -C hub ls-tree --name-only "$ref" | cut -d - -f 1 | paste -sd ' ' -)" "board log names snapshot strata"
    same "refs/strata/$(git -C hub show "$(own_ref b):taken")" "$ref"
}

# Those releases skip a reference that they cannot use, and no remote can make them stop.
@test "the late writes of a retired replica still travel, and bring nothing back" {
    clones a
    clones b
    printf 'one\nremoved\nthree\n' >b/NOTES.md
    strata -C b track "$PWD/b/NOTES.md"
    write b removed
    sync b
    sync a
    strata -C a track "$PWD/a/NOTES.md"
    printf 'one\nthree\n' >a/NOTES.md
    strata -C a fact unset removed n1
    strata -C a archive --older-than 0 --force --drop --yes
    sync a --retire b
    same "$(generations a) $(get a strata:retired "$(git -C hub rev-parse "$(own_ref b)")")" "1 b"
    echo four >>b/NOTES.md
    write b late
    converge b a
    for copy in a b; do
        same "$(get $copy removed n1) $(get $copy late n1) $(xargs <$copy/NOTES.md)" "nothing 1 one three four"
    done
}

@test "a large commit has padding, and a new clone reads it" {
    clones a
    jq -nc 'range(150) | {entity: "e\(.)", attribute: "a", value: ("x" * 30000)}' >facts.jsonl
    strata -C a import facts.jsonl
    sync a
    git -C hub cat-file -e "$(own_ref a):padding"
    clones b
    same "$(get b e149 a | wc -c)" 30001
}
