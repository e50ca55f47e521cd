#!/bin/sh
# check.sh - runs CBMC on the codec and on the merge of two records. Loops are unwound as far as the inputs
# need; CBMC fails if a bound is too low.
set -eu
cd "$(dirname "$0")/../.."
cbmc=${CBMC:-$(scripts/debian-tool.sh cbmc)}
sources=src

expect() { # VERDICT FILE FUNCTION BOUND [OPTION...]
    verdict=$1 file=$2 function=$3 bound=$4
    shift 4
    core=$(for name in base clock record record_encode record_unknown state state_rows state_read; do
        echo "$sources/core/$name.c"
    done)
    # shellcheck disable=SC2086 # a list of words
    said=$("$cbmc" -Iinclude -I"$sources" "proof/bounded/$file.c" $core --function "check_$function" --unwind "$bound" \
        --drop-unused-functions --slice-formula --object-bits 10 "$@" 2>&1) || true
    case $said in
    *"VERIFICATION $verdict") echo "ok  $function $*" ;;
    *)
        echo "$said" | grep -E 'FAILURE|[Ee]rror|^VERIFICATION'
        echo "$function $*: expected $verdict"
        exit 1
        ;;
    esac
}

expect SUCCESSFUL codec string 7 --unwindset add_escape.0:8
expect SUCCESSFUL codec delta 6
expect SUCCESSFUL codec dot 23
expect SUCCESSFUL codec seal 18
expect SUCCESSFUL codec varint 12
expect SUCCESSFUL codec name 8
expect SUCCESSFUL codec head 18 --unwindset st_take_digits.0:43
for first in SET UNSET ADD REMOVE; do
    for second in SET UNSET ADD REMOVE; do
        expect SUCCESSFUL merge merge 3 -DFIRST=ST_OP_$first -DSECOND=ST_OP_$second
    done
done

wrong=$(mktemp -d)
trap 'rm -rf "$wrong"' EXIT INT TERM
for defect in COMPARE_CLOCKS REMOVE_NO_DOT ROW_ORDER; do
    echo "with the defect $defect:"
    mkdir -p "$wrong/$defect/src"
    cp -R src/core "$wrong/$defect/src"
    tests/defects/check.py --apply $defect "$wrong/$defect"
    sources=$wrong/$defect/src
    expect FAILED merge merge 3 -DFIRST=ST_OP_SET -DSECOND=ST_OP_UNSET
done
