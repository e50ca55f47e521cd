#!/bin/sh
# defects_document.sh - every deliberate defect of the text of tracked files must be caught by its unit tests, or
# else by a small history. See defects.sh. (Without a defect the histories are a test of their own.)
. "$(dirname "$0")/defects.sh"
defects_of src/core/document*.c src/markdown/text_edit.c
library

caught_by() {
    link test_document "$1" tests/state_world.c tests/test_document.c
    if fails test_document 60; then
        failed_tests
        return
    fi
    [ -n "$1" ] || return 0
    link explore_document "$1" tests/explore_document.c
    if fails explore_document 300; then
        echo "explore_document ($(sed -n 's/^MISMATCH in //p' "$dir/out"))"
    fi
}

try_all
