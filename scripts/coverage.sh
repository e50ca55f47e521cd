#!/bin/sh
# coverage.sh - runs the tests, and prints the share of the lines of src/ that they reach. It leaves out
# the deliberate defects and the explorations. A process that is killed or replaced counts nothing, so
# the figure is a lower bound.
#
#   scripts/coverage.sh DIR [TEST...]    DIR: a build directory of its own
#
# DIR/lines.txt lists the lines that no test reaches, and DIR/functions.txt the whole functions.
set -eu
cd "$(dirname "$0")/.."
dir=${1:?build directory}
shift

scripts/setup.sh "$dir" -Doptimization=0 -Db_coverage=true
ninja -C "$dir"
find "$dir" -name '*.gcda' -delete
# shellcheck disable=SC2046 # a list of words
[ $# -gt 0 ] || set -- $(meson introspect "$dir" --tests |
    jq -r '.[] | select(any(.name, .suite[]; test("explore|spin|defects|clients")) | not) | .name')
status=0
# Some tests run the program where it cannot write its counts. Its complaints must not reach them.
GCOV_ERROR_FILE=/dev/null meson test -C "$dir" --timeout-multiplier 6 "$@" || status=$?

gcovr --root . --filter src/ --gcov-ignore-parse-errors --print-summary \
    --txt "$dir/lines.txt" --json "$dir/coverage.json" "$dir"
jq -r '.files[] | .file as $file | .functions[] | select(.execution_count == 0) | "\($file) \(.name)"' \
    "$dir/coverage.json" >"$dir/functions.txt"
exit "$status"
