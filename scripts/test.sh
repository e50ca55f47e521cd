#!/bin/sh
# test.sh - builds and runs one set of tests.
#
#   scripts/test.sh BUILD_DIR SET [ARGUMENT OF meson test...]
#
#   quick     those that tests/quick.txt names
#   costly    those that tests/costly.txt names
#   long      all others, except the real clients of `make judges`
#   all       the three sets together
#   sample    a random tenth of `long`; it prints the SEED that repeats the choice
#
# If STRATA_TESTS_PASSED names a file, the tests that it lists are left out. That is how check_all.py resumes.
set -eu

cd "$(dirname "$0")/.."
build=$(cd "${1:?build directory}" && pwd)
suite=${2:?quick, long, costly, all or sample}
shift 2

# If a meson.build has changed, the list of tests is out of date until this has run.
ninja -C "$build" --quiet build.ninja
every_test=$(meson introspect "$build" --tests | jq -r '.[] | select(.suite | index("strata:clients") | not) | .name')

# grep fails if it selects no line.
only() { grep -Fxf "$1" || [ $? = 1 ]; }
without() { grep -vFxf "$1" || [ $? = 1 ]; }

# Many tests wait, so several run on each processor. Clusters time out on a crowded machine, so the long tests get fewer.
per_processor=2
case $suite in
quick) names=$(echo "$every_test" | only tests/quick.txt) per_processor=3 ;;
long) names=$(echo "$every_test" | without tests/quick.txt | without tests/costly.txt) ;;
costly) names=$(echo "$every_test" | only tests/costly.txt) ;;
all) names=$every_test ;;
sample)
    seed=${SEED:-$(shuf -i 0-999999 -n 1)}
    echo "test.sh: SEED=$seed"
    names=$(echo "$every_test" | without tests/quick.txt | without tests/costly.txt |
        awk -v seed="$seed" 'BEGIN { srand(seed) } rand() < 0.1')
    ;;
*) echo "test.sh: the set is quick, long, costly, all or sample, not $suite" >&2 && exit 2 ;;
esac
[ -n "$names" ] || { echo "test.sh: $build has no test of the set $suite" >&2 && exit 1; }

# Without names, Meson would run every test.
names=$(echo "$names" | without "${STRATA_TESTS_PASSED:-/dev/null}")
[ -n "$names" ] || { echo "test.sh: no test of the set $suite is left to run" && exit; }
unset STRATA_TESTS_PASSED

# Meson makes every program of a test overwrite the memory that it allocates. That adds half to the page faults,
# and a tenth to the time. The quick tests keep that check, and so do `core_tests` and `library_tests`.
if [ "$suite" = long ] || [ "$suite" = costly ]; then
    export MALLOC_PERTURB_=0
fi

# The tests start Python thousands of times, and a version manager's shim takes nine times as long as the system's.
case $(command -v python3) in
*/shims/*)
    mkdir -p "$build/test-tools"
    ln -sf /usr/bin/python3 "$build/test-tools"
    export PATH="$build/test-tools:$PATH"
    ;;
esac

# Most programs load each of a locale's twelve categories when they start, which takes an eighth of their time.
# Only one category of C.UTF-8 behaves otherwise than in C.
if [ "${LANG:-}" = C.UTF-8 ]; then
    export LANG=C LC_CTYPE="${LC_CTYPE:-C.UTF-8}"
fi

# shellcheck disable=SC2086 # a list of words
exec meson test -C "$build" --print-errorlogs --logbase "testlog-$suite" --timeout-multiplier 4 \
    --num-processes $((per_processor * $(getconf _NPROCESSORS_ONLN))) "$@" $names
