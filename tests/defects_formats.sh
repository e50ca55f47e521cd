#!/bin/sh
# defects_formats.sh - every deliberate defect in the handling of changed logs must be caught by the case of
# tests/formats/changed_state.bats that is named here. See defects.sh.
. "$(dirname "$0")/defects.sh"
defects_of src/store/log/changed_lines.c src/store/log/segment_draft.c src/lib/line_repair.c \
    src/store/log/edited_tail.c src/store/index/index_mask.c
program

case_of() {
    case $1 in
    INDEX_AS_TEXT) echo 'cannot rename a key' ;;
    LEDGER_STAND_INS) echo 'never counts' ;;
    LINE_OF_OTHER_BRANCH) echo 'another branch' ;;
    MOVED_LINES_KEEP_EPOCH) echo 'without an original' ;;
    EDITED_TAIL_CUT) echo 'not cut at' ;;
    esac
}

caught_by() {
    [ -n "$1" ] || return 0 # without a defect they are a test of their own
    link strata "$1"
    STRATA=$dir/strata timeout 250 bats -f "$(case_of "$1")" tests/formats/changed_state.bats >"$dir/out" 2>&1 || true
    sed -n 's/^not ok [0-9]* //p' "$dir/out"
}

try_all
