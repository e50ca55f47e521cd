#!/usr/bin/env bats
# v8-merges.bats - 0.8.0 merges tracked files by other rules than 0.7.0, and works beside it.

@test "with a replica of 0.7.0, all converge, lose and double no line, and stop writing repairs" {
    old=$("$BATS_TEST_DIRNAME/build-old.sh" "${STRATA_OLD_DIR:-${STRATA%/*}/old}" 0.7.0) || [ $? = 77 ]
    [ -n "$old" ] || skip "version 0.7.0 is not in this history"
    "$BATS_TEST_DIRNAME/../frontends/cli/files/merge_properties.py" --beside "$old"
}
