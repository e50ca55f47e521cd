# shellcheck shell=bash
# landing_rules.bash - what the tests of the rules of landing share, beside plans.bash.

# A repository whose main is checked out in ../work, and an agent in a work tree of its own.
in_own_tree() {
    export XDG_STATE_HOME=$BATS_TEST_TMPDIR/user-state
    in_repository
    git add -A
    git commit -qm setup --allow-empty
    git worktree add -q ../ann -b ann
    cd ../ann || return
}

# hand_in TASK FILE: claims the task, commits the file, and runs `done`.
hand_in() {
    strata claim "$1" >/dev/null
    commit "$2"
    try 0 'done' "$1"
}
