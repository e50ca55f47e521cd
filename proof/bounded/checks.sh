# shellcheck shell=sh disable=SC2154 # check.sh sets the variables
# checks.sh - what CBMC checks: the subjects codec and merge. Loops are unwound as far as the inputs need. CBMC fails
# if a bound is too low, or if a function has no body.

core_of() { # SUBJECT
    case $1 in
    codec) names="logical_clocks record record_encode record_unknown" ;;
    merge) names="logical_clocks record state state_read state_rows state_writers" ;;
    esac

    echo "$sources/base/pure/buffer.c"
    for name in $names; do
        echo "$sources/engine/core/$name.c"
    done
}

expect() { # VERDICT SUBJECT FUNCTION BOUND [OPTION...]
    verdict=$1 file=$2 function=$3 bound=$4
    shift 4
    # shellcheck disable=SC2046 # a list of words
    said=$("$cbmc" -Iinclude -I"$sources" "proof/bounded/$file.c" $(core_of "$file") --function "check_$function" \
        --unwind "$bound" --drop-unused-functions --slice-formula --object-bits 10 "$@" 2>&1) || true

    # A missing function fails too, and would pass for a defect that was caught.
    case $said in
    *"no body for callee"*) ;;
    *"VERIFICATION $verdict")
        echo "ok  $function $*"
        return
        ;;
    esac

    echo "$said" | grep -E 'FAILURE|[Ee]rror|^VERIFICATION' || true
    echo "FAILED: $function $*: expected $verdict"
    exit 1
}

codec() {
    expect SUCCESSFUL codec string 7 --unwindset add_escape.0:8
    expect SUCCESSFUL codec delta 6
    expect SUCCESSFUL codec dot 23
    expect SUCCESSFUL codec seal 18
    expect SUCCESSFUL codec varint 12
    expect SUCCESSFUL codec name 8
    expect SUCCESSFUL codec head 18 --unwindset st_take_digits.0:43
}

merge_of() { # VERDICT FIRST SECOND
    expect "$1" merge merge 3 "-DFIRST=ST_OP_$2" "-DSECOND=ST_OP_$3"
}

merge() {
    for first in SET UNSET ADD REMOVE; do
        for second in SET UNSET ADD REMOVE; do
            merge_of SUCCESSFUL $first $second
        done
    done

    for defect in COMPARE_CLOCKS REMOVE_NO_DOT ROW_ORDER; do
        echo "with the defect $defect:"
        mkdir -p "$scratch/$defect/src"
        cp -R src/base src/engine "$scratch/$defect/src"
        tests/defects/check.py --apply $defect "$scratch/$defect"
        (
            sources=$scratch/$defect/src
            merge_of FAILED SET UNSET
        )
    done
}
