# shellcheck shell=bash
# unexpected_exits.bash - a crash or a usage error of Strata fails the case, also where the shell drops the exit code.
#
# `hasnt "$(strata list)" secret` would pass after a crash. A subshell cannot fail its case. So it notes the
# command in a file, which is read before the teardown. Cases copy, move and kill "$STRATA", so that remains the
# real program, and only the shell watches: in the function `strata`, in `run`, and in the trap for errors.

is_called_by() { # is_called_by FUNCTION
    [[ " ${FUNCNAME[*]} " == *" $1 "* ]]
}

# note_exit CODE COMMAND...: returns CODE. Cases send other signals on purpose, so those are no crashes.
note_exit() {
    local what i
    [ -n "${UNEXPECTED_EXITS:-}" ] && [ "$1" != "${MAY_EXIT:-}" ] || return "$1"
    case $1 in
    2)
        ! is_called_by run || return "$1"
        what="usage error"
        ;;
    132 | 133 | 134 | 135 | 136 | 139) what="crash by SIG$(kill -l "$1")" ;;
    *) return "$1" ;;
    esac

    {
        echo "unexpected $what (exit code $1): ${*:2}"
        for ((i = 2; i < ${#BASH_SOURCE[@]}; i++)); do
            [[ ${BASH_SOURCE[i]} != */bats-core/* ]] || continue
            echo "  at ${BASH_SOURCE[i]}:${BASH_LINENO[i - 1]}"
        done
        echo "  If the case expects it, write \`try $1 ARGUMENT...\`, or \`MAY_EXIT=$1 strata ARGUMENT...\`."
        echo "  A line \`MAY_EXIT=$1\` allows it for the rest of the case."
    } >>"$UNEXPECTED_EXITS"
    return "$1"
}

# note_failed_command CODE TEXT: for the trap; returns CODE
note_failed_command() {
    [[ $2 == *'"$STRATA" '* ]] || return "$1"
    note_exit "$@"
}

copy_function() { # copy_function NAME NEW_NAME
    local text
    text=$(declare -f "$1")
    eval "$2${text#"$1"}"
}

# A file defines its teardown after it has loaded the helpers. So this runs in the setup.
watch_exits() {
    [ -n "${BATS_TEST_TMPDIR:-}" ] && [ -z "${UNEXPECTED_EXITS:-}" ] || return 0
    UNEXPECTED_EXITS=$BATS_RUN_TMPDIR/exits-$BATS_SUITE_TEST_NUMBER

    copy_function run unwatched_run
    run() {
        unwatched_run "$@" || return
        is_called_by try || is_called_by person || note_exit "$status" run "$@" || true
    }

    copy_function teardown own_teardown
    teardown() {
        if [ -s "$UNEXPECTED_EXITS" ]; then
            echo "These commands fail the case, even if bats blames the setup above:"
            echo "$(<"$UNEXPECTED_EXITS")"
            own_teardown
            return 1
        fi
        own_teardown
    }
}
