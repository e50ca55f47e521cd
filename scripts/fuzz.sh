#!/bin/sh
# fuzz.sh - builds the fuzz targets with clang, libFuzzer and the sanitizers, and runs each for a
# while. What it finds stays in build-fuzz/; exit status 1 then.
#
#   scripts/fuzz.sh [SECONDS [TARGET ...]]      60 s each, all targets
set -eu

cd "$(dirname "$0")/.."
seconds=${1:-60}
[ $# -eq 0 ] || shift
dir=build-fuzz
flags="-std=gnu17 -g -O1 -fsanitize=fuzzer,address,undefined -fno-sanitize-recover=undefined
       -D_GNU_SOURCE -fno-strict-aliasing -Iinclude -Isrc -Itests"

mkdir -p "$dir/objects"
# shellcheck disable=SC2016 # the inner shell expands them
find src tests/support/memkv.c -name '*.c' ! -path 'src/cli/*' ! -path 'src/serve/*' -print0 |
    flags=$flags dir=$dir xargs -0 -P "$(nproc)" -n 1 \
    sh -c '${CLANG:-clang} $flags -c "$1" -o "$dir/objects/${1##*/}.o"' -
rm -f "$dir/all.a"
ar rcs "$dir/all.a" "$dir"/objects/*.o
# shellcheck disable=SC2046 # a list of words
[ $# -gt 0 ] || set -- $(basename -s .c fuzz/fuzz_*.c | sed 's/^fuzz_//')
failed=0
for target in "$@"; do
    sources=
    [ "$target" != merge_lines ] || sources="-DST_LINES_EDITS_MAX=12 src/markdown/line_merge.c"
    [ "$target" != shell_naming ] || sources=src/cli/agents/shell_naming.c
    # shellcheck disable=SC2086 # lists of words
    ${CLANG:-clang} $flags "fuzz/fuzz_$target.c" $sources "$dir/all.a" -ljansson -lyaml -lsqlite3 -lxxhash -lmd4c -lutf8proc -o "$dir/fuzz_$target"
    mkdir -p "$dir/corpus/$target"
    if "$dir/fuzz_$target" -max_total_time="$seconds" -max_len=8192 -timeout=10 \
        -print_final_stats=1 -artifact_prefix="$dir/$target-" "$dir/corpus/$target" \
        "fuzz/corpus/$target" >"$dir/$target.log" 2>&1; then
        echo "$target: $(sed -n 's/^stat::number_of_executed_units: *//p' "$dir/$target.log") runs, nothing found"
    else
        echo "$target: FOUND SOMETHING, see $dir/$target.log"
        failed=1
    fi
done
exit "$failed"
