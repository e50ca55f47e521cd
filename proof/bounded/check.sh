#!/bin/sh
# check.sh - runs CBMC on the codec and on the merge of two records.
#
#   proof/bounded/check.sh [SUBJECT...]    all checks of these subjects; both by default
#   proof/bounded/check.sh changed         for CI: all checks of a subject whose files have changed, or else one
#
# When all checks of a subject have passed, SUBJECT.passed gets the checksums of the files that they read. Commit it.
set -eu
cd "$(dirname "$0")/../.."
cbmc=${CBMC:-$(scripts/debian-tool.sh cbmc)}
sources=src
scratch=$(mktemp -d)
trap 'rm -rf "$scratch"' EXIT INT TERM
# shellcheck source=proof/bounded/checks.sh
. proof/bounded/checks.sh

# The compiler knows the headers, and the C files that the check includes.
checksums() { # SUBJECT
    # shellcheck disable=SC2046 # a list of words
    rules=$(cc -MM -Iinclude -Isrc "proof/bounded/$1.c" $(core_of "$1"))
    echo "$rules proof/bounded/checks.sh" | tr ' ' '\n' | grep / | LC_ALL=C sort -u | xargs sha256sum
}

check_whole() { # SUBJECT
    checksums "$1" >"$scratch/before"
    "$1"
    cp "$scratch/before" "proof/bounded/$1.passed"
}

check_if_changed() { # SUBJECT SAMPLE...
    subject=$1
    shift

    checksums "$subject" >"$scratch/now"
    if cmp -s "$scratch/now" "proof/bounded/$subject.passed"; then
        echo "$subject: all checks have passed on these files; one runs again"
        "$@"
    else
        echo "$subject: its files have changed, so all checks run; \`make proof\` saves CI this time"
        "$subject"
    fi
}

[ $# -gt 0 ] || set -- codec merge
for wanted; do
    case $wanted in
    codec | merge) check_whole "$wanted" ;;
    changed)
        check_if_changed merge merge_of SUCCESSFUL SET UNSET
        check_if_changed codec expect SUCCESSFUL codec varint 12
        ;;
    *)
        echo "usage: proof/bounded/check.sh [codec] [merge] | changed" >&2
        exit 2
        ;;
    esac
done
