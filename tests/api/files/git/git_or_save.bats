#!/usr/bin/env bats
# git_or_save.bats - Strata tells Git's output from a save, in stories that git_matrix.py does not have.

load ../../../support/beside_git

objects_of() { # objects_of REPOSITORY
    git -C "$1" gc -q --prune=now
    git -C "$1" cat-file --batch-all-objects --batch | tr -cd '[:print:]\n'
}

delete_line_then_pull_it() {
    share_notes
    put b/new.md '- rent' '- milk' '- stamps'
    publish b
    syncs b a
    grep -q milk a/new.md

    sed -i /milk/d a/new.md
    pull a
    exchange
    both_read new.md '- rent' '- stamps'
}

@test "a command that cannot start Git does not turn a checkout into a deletion" {
    share_notes
    git -C a branch old
    put a/door.md '- the code has changed'
    exchange
    commit a
    exchange

    git -C a checkout -q old
    put a/idea.md '- an idea'
    run env PATH="$TOP/fakes" "$STRATA" -C a status
    exchange
    reads b/door.md '- the code has changed'
    asks_about a door.md
}

@test "a line appended after a switch to an older branch removes nothing elsewhere" {
    share_notes
    git -C a branch old
    echo '- rent' >>a/notes.md
    commit a
    exchange

    git -C a switch -q old
    echo '- milk' >>a/notes.md
    exchange
    grep -q rent b/notes.md
    grep -q milk b/notes.md || asks_about a notes.md
}

@test "what Strata has staged does not keep a dropped text" {
    put a/plan.md '# Plan' '- the scan showed a zebra-shaped shadow'
    create
    put a/plan.md '# Plan' '- all is well'
    syncs a

    drop_versions a
    strata -C a archive --older-than 0
    syncs a a
    same "$(objects_of hub | grep -c zebra-shaped)" 0
    same "$(objects_of a | grep -c zebra-shaped)" 0
}

@test "a save of the committed text is an edit, also if git status runs before Strata looks" {
    put a/status.md 'state: idle'
    share_notes
    put a/status.md 'state: busy'
    exchange

    put a/status.md 'state: idle'
    sleep 1.1 # Git trusts a file's time only if the index is newer
    git -C a status
    exchange
    both_read status.md 'state: idle'
    nobody_asks
}

@test "a line that is written again stays, after a pull that has brought nothing" {
    put blank '# Today' '' 'weather: dry' '' '## Chores' '' '- [ ] backup' '- [ ] mail'
    sed 's/\[ \] backup/[x] backup/; $a - water the beans' blank >ticked
    cp blank a/today.md
    share_notes
    cp ticked a/today.md
    exchange
    cp blank a/today.md
    exchange

    # The pauses give the file, the pull and the save clearly different times.
    sleep 3
    syncs a
    sleep 1
    pull a
    git -C a status
    syncs a
    sleep 1

    sed -i s/dry/rain/ b/today.md
    strata -C b status
    cp ticked a/today.md
    exchange
    both_read today.md "$(sed s/dry/rain/ ticked)"
    nobody_asks
}

@test "git restore does not cut a received note to its first text" {
    share_notes
    put b/today.md '# Monday'
    syncs b a
    echo '- Ida is away' >>b/today.md
    syncs b a

    git -C a restore .
    exchange
    reads b/today.md '# Monday' '- Ida is away'
}

@test "discarding a hunk does not remove its line elsewhere" {
    share_notes
    echo '- rent' >>b/notes.md
    for command in restore checkout stash; do
        syncs b a
        (cd a && git $command --patch <<<y)
        exchange
        grep -q rent b/notes.md
        asks_about a notes.md
        strata -C a track notes.md
    done
}

@test "a stash of a folder does not delete a received note elsewhere" {
    put a/memory/old.md '- one'
    share_notes
    put b/memory/today.md '- Ida is away'
    syncs b a

    git -C a stash push -- memory/
    exchange
    reads b/memory/today.md '- Ida is away'
}

@test "a pull does not bring back a deleted line of a new file" {
    delete_line_then_pull_it
}

@test "nor does it with a reftable" {
    [ -n "${STRATA_NEW_GIT:-}" ] || skip "set STRATA_NEW_GIT to a directory with a current Git"
    export PATH=$STRATA_NEW_GIT:$PATH GIT_DEFAULT_REF_FORMAT=reftable
    delete_line_then_pull_it
    same "$(git -C a rev-parse --show-ref-format)" reftable
}
