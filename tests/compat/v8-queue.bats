#!/usr/bin/env bats
# v8-queue.bats - what 0.8.0 adds for queues and hand-offs, and how it gets on with 0.7.0.

load ../support/helpers
load ../support/shared_directory

setup_file() {
    OLD=$("$BATS_TEST_DIRNAME/build-old.sh" "${STRATA_OLD_DIR:-${STRATA%/*}/old}" 0.7.0) || [ $? = 77 ]
    export OLD
    make_hub
}

setup() {
    two_clones
}

text_of() { grep -v strata:queue "$1/QUEUE.md" | tr '\n' '|'; }

@test "queues that 0.7.0 has adopted keep their remarks, and come to read the same" {
    [ -n "$OLD" ] || skip "version 0.7.0 is not in this history"
    for replica in a b; do
        printf '# Queue\n\n- [ ] feed\n- [ ] water\n\nFrom %s.\n' $replica >$replica/QUEUE.md
        STRATA=$OLD on $replica view add queue --adopt
        STRATA=$OLD syncs a b
    done

    on a add sweep
    syncs a
    STRATA=$OLD syncs b
    has "$(text_of b)" "sweep||From b.|"
    same "$(STRATA=$OLD on b pending --json | jq .data.total)" 0
    has "$(on a fact list strata:layout)" " p From a."

    on b add shear
    syncs b a b
    same "$(text_of a)" "$(text_of b)"
    same "$(grep -c 'From [ab]' a/QUEUE.md) $(grep -c seq: a/QUEUE.md)" "2 4"
}

@test "the fields of a stranded task, and the stored address of a message" {
    on a add report --for scout
    same "$(on a pending --json | jq '.data.counts | has("stranded")')" false
    on b beat idle --agent scout
    syncs b a
    same "$(on a pending --json | jq -c '.data.cases[] | [.kind, .subject, .evidence.agent, .evidence.replicas, .answers[].name]')" \
        '["stranded","1","scout",["b"],"assign-1","unassign"]'

    same "$(on a send scout@b hello --json | jq -r .data.to)" scout@b
    same "$(on a fact get '#2' to)" scout@b
}
