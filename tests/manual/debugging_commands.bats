#!/usr/bin/env bats
# debugging_commands.bats - the commands with which tests/README.md debugs Git in a shared folder.

@test "the commands print their steps, and keep a directory" {
    cd "$BATS_TEST_TMPDIR"
    mkdir build
    ln -s "$STRATA" build/strata
    ln -s "$BATS_TEST_DIRNAME/.." tests

    commands=$(sed -n '/^    export STRATA=/,/^$/p' tests/README.md)
    TMPDIR=$PWD run sh -ec "$commands"
    [ "$status" -eq 0 ]
    [[ $output == *"git stash"*"kept in $PWD/"*"seed 7"* ]]
}
