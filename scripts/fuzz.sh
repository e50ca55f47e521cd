#!/bin/sh
# fuzz.sh - builds the fuzz targets with clang, libFuzzer and the sanitizers, and runs each for a
# while. What it finds stays in build-fuzz/; exit status 1 then.
#
#   scripts/fuzz.sh [SECONDS [TARGET ...]]      60 s each, all targets; 0 s: the same 1,000 inputs each time
set -eu

cd "$(dirname "$0")/.."
seconds=${1:-60}
[ $# -eq 0 ] || shift
# shellcheck disable=SC2046 # a list of words
[ $# -gt 0 ] || set -- $(basename -s .c fuzz/fuzz_*.c | sed 's/^fuzz_//')
dir=build-fuzz
limit=-max_total_time=$seconds
[ "$seconds" -gt 0 ] || limit="-runs=1000 -seed=1"

CC=${CLANG:-clang-22} CFLAGS="-fsanitize=fuzzer-no-link -fsanitize=address,undefined -fno-sanitize-recover=undefined" \
    scripts/setup.sh "$dir" -Doptimization=1 -Ddebug=true -Db_lundef=false >/dev/null

failed=0
for target in "$@"; do
    ninja -C "$dir" --quiet "fuzz/fuzz_$target"
    mkdir -p "$dir/corpus/$target"
    # shellcheck disable=SC2086 # a list of words
    if "$dir/fuzz/fuzz_$target" $limit -max_len=8192 -timeout=10 \
        -print_final_stats=1 -artifact_prefix="$dir/$target-" "$dir/corpus/$target" \
        "fuzz/corpus/$target" >"$dir/$target.log" 2>&1; then
        echo "$target: $(sed -n 's/^stat::number_of_executed_units: *//p' "$dir/$target.log") runs, nothing found"
    else
        echo "$target: FOUND SOMETHING, see $dir/$target.log"
        failed=1
    fi
done
exit "$failed"
