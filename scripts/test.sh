#!/bin/sh
# test.sh - builds and runs the quick tests, which tests/quick.txt names, or all the others.
#
#   scripts/test.sh BUILD_DIR quick|commands|long [ARGUMENT OF meson test...]
#
# `commands` selects the quick tests that bats runs, which need almost no test programs.
# With STRATA_THIRD, `commands` runs only a third of them, and `long` a third of those that tests/costly.txt names.
set -eu

cd "$(dirname "$0")/.."
build=$(cd "${1:?build directory}" && pwd)
suite=${2:?quick, commands or long}
shift 2

meson introspect "$build" --tests | jq -r --arg suite "$suite" '.[]
    | select(.suite | all(IN("strata:clients", "strata:on-etcd", "strata:on-git", "strata:simulations") | not))
    | select($suite != "commands" or (.cmd | any(endswith(".bats"))))
    | .name' >"$build/tests.txt"

# Many tests wait, so several run on each processor. Clusters time out on a crowded machine, so the long tests get fewer.
case $suite in
quick | commands) names=$(grep -Fxf tests/quick.txt "$build/tests.txt") per_processor=3 ;;
long) names=$(grep -vFxf tests/quick.txt "$build/tests.txt") per_processor=2 ;;
*) echo "test.sh: the suite is quick, commands or long, not $suite" >&2 && exit 2 ;;
esac

if [ "$suite" = long ] && [ -n "${STRATA_THIRD:-}" ]; then
    grep '^[a-z]' tests/costly.txt | awk -v third="$STRATA_THIRD" 'NR % 3 != third % 3' >"$build/left-out.txt"
    names=$(echo "$names" | grep -vFxf "$build/left-out.txt")
    echo "left to other commits: $(xargs <"$build/left-out.txt")"
fi
if [ "$suite" = commands ] && [ -n "${STRATA_THIRD:-}" ]; then
    names=$(echo "$names" | awk -v third="$STRATA_THIRD" 'NR % 3 == third % 3')
fi

# Meson makes every program of a test overwrite the memory that it allocates. That adds half to the page faults,
# and a tenth to the time. The quick tests keep that check, and so do `core_tests` and `library_tests`.
if [ "$suite" = long ]; then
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
