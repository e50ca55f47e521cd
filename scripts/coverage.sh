#!/bin/sh
# coverage.sh - runs the tests, and prints the share of the lines of src/ that they reach.
#
#   scripts/coverage.sh DIR [TEST...]    DIR: a build directory of its own
#   scripts/coverage.sh DIR small        builds only the core, and counts what one of its tests reaches
#
# DIR/lines.txt has each line with its count, and DIR/functions.txt the functions that no test reaches.
#
# All processes of a program count in one mapped file, so killed ones count too. clang derives some counts
# from others: if a process ends inside a function, later lines of that function may pass for reached.
set -eu
cd "$(dirname "$0")/.."
mkdir -p "${1:?build directory}"
dir=$(realpath "$1")
shift

long='explore|spin|sim$|soak|^fleet|histories$|million|growth-(work|snapshots)|^year|long-cut|laptop|on-etcd|on-git|experiment'
long="$long|searches"
other_subject='defects|proof|valgrind|clients|judges|formatters|^page|checker-|install|structure|purity|system-calls'

CC=clang-22 CFLAGS="-fprofile-instr-generate=$dir/profiles/%m%c.profraw -fcoverage-mapping -fprofile-update=atomic
    -mllvm -runtime-counter-relocation -Wno-unused-command-line-argument" scripts/setup.sh "$dir" -Doptimization=0
rm -rf "$dir/profiles"
programs="strata strata-serve libstrata.so"

if [ "${1:-}" = small ]; then
    ninja -C "$dir" -t query programs strata strata-serve >/dev/null # they still have these names
    programs=tests/test_clock
    set -- test_clock
else
    ninja -C "$dir" programs
    meson compile -C "$dir" strata:shared_library
    (umask 0 && "$dir/strata" --version) # some tests run it as other users
fi

# shellcheck disable=SC2046 # a list of words
[ $# -gt 0 ] || set -- $(meson introspect "$dir" --tests |
    jq -r --arg out "$long|$other_subject" '.[] | select(any(.name, .suite[]; test($out)) | not) | .name')
status=0
meson test -C "$dir" --timeout-multiplier 6 "$@" || status=$?

llvm-profdata-22 merge -o "$dir/counts" "$dir"/profiles/*.profraw
cov() {
    # shellcheck disable=SC2086 # a list of words
    (cd "$dir" && printf '%s\n' $programs | sed '1!s/^/-object=/' |
        xargs llvm-cov-22 "$@" -instr-profile counts -ignore-filename-regex "^/usr/")
}
cov show -use-color=0 >"$dir/lines.txt"
cov export -format=lcov | awk -F '[:,]' -v list="$dir/functions.txt" '
    BEGIN { printf "" >list }
    $1 == "SF" { file = substr($2, index($2, "../src/") + 3) }
    $1 == "FNDA" && $2 == 0 && file ~ /\.c$/ { print file, $NF >list }
    { sum[$1] += $2 }
    END { printf "%d of %d lines (%.1f%%), %d of %d functions\n",
        sum["LH"], sum["LF"], 100 * sum["LH"] / sum["LF"], sum["FNH"], sum["FNF"] }'
exit "$status"
