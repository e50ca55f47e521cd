#!/usr/bin/env bats
# adopt_restored.bats - an adopted queue waits for the records of another copy, but not for those that a restore has lost.
# shellcheck disable=SC2154

load ../../../support/helpers

setup() {
    program_alone
    git_alone "$BATS_TEST_TMPDIR"
    in_workspace git
    printf '# Queue\n\n- [ ] old\n' >QUEUE.md
    FILE=$BATS_TEST_TMPDIR/backup.tar.gz
}

titles() {
    strata list --all --json | jq -r '.data | map(.title) | sort | join(",")'
}

goes_on() {
    echo '- [ ] typed' >>QUEUE.md
    strata add added
    try 0 view render
    hasnt "$stderr" 'strata sync'
    same "$(titles)" added,newer,old,typed
    same "$(grep -c 'seq:' QUEUE.md)" 4
}

@test "after --replace, the queue goes on, and a newer task comes back once" {
    strata view add queue --adopt
    strata backup "$FILE"
    printf '\nNewer prose.\n\n' >>QUEUE.md
    strata add newer
    echo '- [ ] unseen' >>QUEUE.md
    strata restore "$FILE" --replace
    same "$(titles)" old,unseen
    hasnt "$(cat QUEUE.md)" newer
    has "$(cat QUEUE.md)" 'Newer prose.'

    echo '- [ ] typed' >>QUEUE.md
    strata add added
    has "$(cat QUEUE.md)" added
    strata merge-state .git/strata.replaced-*
    same "$(titles)" added,newer,old,typed,unseen
    same "$(grep -c 'seq:' QUEUE.md)" 5
}

@test "after --replace, a queue without an edit shows the restored tasks" {
    strata view add queue --adopt
    strata backup "$FILE"
    strata add newer
    strata restore "$FILE" --replace
    same "$(grep seq: QUEUE.md)" '- [ ] [seq:1] old'
    same "$(titles)" old
}

@test "after the loss of the state, the line of a newer task is an edit, even if the file cannot be read at first" {
    strata view add queue --adopt
    strata backup "$FILE"
    strata add newer
    rm -r .git/strata

    cp QUEUE.md ../whole
    printf '<<<<<<< ours\n=======\n>>>>>>> theirs\n' >>QUEUE.md
    strata restore "$FILE"
    cp ../whole QUEUE.md
    goes_on
}

@test "in another work tree, the line of a newer task is an edit" {
    strata view add queue --adopt --committed
    git add -A
    git commit -qm queue
    git worktree add -q ../tree
    strata backup "$FILE"
    strata -C ../tree add newer
    strata -C ../tree view render
    strata restore "$FILE" --replace

    cd ../tree
    goes_on
}

@test "a text that comes from another copy after the restore still waits for its records" {
    strata view add queue --adopt
    strata backup "$FILE"
    strata restore "$FILE" --replace
    cp -R . ../other
    strata -C ../other add foreign

    cp ../other/QUEUE.md QUEUE.md
    try 0 list
    has "$stderr" 'strata sync'
    same "$(titles)" old
}
