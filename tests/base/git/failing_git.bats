#!/usr/bin/env bats
# failing_git.bats - if Git fails to answer one question, that is an error, and decides nothing.
# shellcheck disable=SC2016,SC2154

load ../../support/helpers
load ../../support/lander

setup() {
    in_repository
    land_on main
    strata add one
}

git_dies_at() { # git_dies_at PATTERN
    mkdir -p "$TOP/failing"
    cat >"$TOP/failing/git" <<END
#!/bin/sh
case "\$*" in $1) echo "fatal: out of order" >&2; exit 128 ;; esac
exec "$(command -v git)" "\$@"
END
    chmod +x "$TOP/failing/git"
}

# failing_at PATTERN ARGUMENT...: runs strata with a Git that dies if its arguments match
failing_at() {
    git_dies_at "$1"
    run env PATH="$TOP/failing:$PATH" "$STRATA" "${@:2}"
    [ "$status" -ne 0 ]
    has "$output" "out of order"
}

@test "reverted work does not count as landed" {
    hand_in two 'touch two'
    start=$(git rev-parse HEAD)
    git merge -q two && git revert --no-edit HEAD

    failing_at "*rev-parse*--verify*$start" land
    state_is 2 landing

    try 0 land
    state_is 2 ready
}

@test "work that undoes the target branch is not handed in" {
    git worktree add -q -b one "$TOP/one"
    echo later >later && git add later && git commit -qm later
    cd "$TOP/one"
    strata claim 1
    git reset -q --soft main
    touch mine && git add mine && git commit -qm mine

    failing_at '*--walk-reflogs*' 'done' 1
    same "$(pins)" ""

    run strata 'done' 1
    has "$output" "this work undoes what has changed on main"
}

@test "a target branch that cannot be read is not called missing" {
    failing_at '*rev-parse*main^*' run -- true
    hasnt "$output" "does not exist"
}

@test "one failure at a hand-in does not end the run" {
    mkdir "$TOP/failing"
    cat >"$TOP/failing/git" <<END
#!/bin/sh
case "\$*" in *worktrees/1*is-ancestor*) mkdir "$TOP/failed" 2>/dev/null && exit 128 ;; esac
exec "$(command -v git)" "\$@"
END
    chmod +x "$TOP/failing/git"

    PATH=$TOP/failing:$PATH try 0 run -- touch mine
    [ -d "$TOP/failed" ]
    state_is 1 'done'
}

@test "a tracked file that Git may have written waits until Git works" {
    strata track file
    git branch older
    echo later >>file && strata status && git commit -qam later
    git switch -q older

    echo '[typo' >"$TOP/broken"
    GIT_CONFIG_GLOBAL=$TOP/broken try 0 pending
    has "$output" "bad config"

    try 0 pending
    has "$stderr" "file has an older text"
    strata track file
    same "$(tail -n 1 file)" later
}

@test "no command is advised on a guess" {
    git worktree add -q -b one "$TOP/one"
    git commit -q --allow-empty -m later
    git_dies_at '*--cherry*'
    PATH=$TOP/failing:$PATH try 0 -C "$TOP/one" show 1
    has "$stderr" "out of order"
    hasnt "$output" "git rebase"
}

@test "a view that cannot be compared is not called uncommitted work" {
    echo 'The manual.' >DOC.md
    strata view add facts --entity api --file DOC.md
    strata claim 1
    git add . && git commit -qm view
    strata fact set api port 80
    has "$(git status --porcelain)" DOC.md
    failing_at '*cat-file*--filters*' 'done' 1
}
