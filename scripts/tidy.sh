#!/bin/sh
# tidy.sh - clang-tidy, as .clang-tidy says, over every C file that is compiled in a build directory, each
# once. Any finding fails.
#
#   scripts/tidy.sh BUILD_DIR [PATTERN]    only files whose path matches the extended regular expression
#   scripts/tidy.sh BUILD_DIR changed      for CI: the sources and tests that have changed since the last release
#   scripts/tidy.sh BUILD_DIR search       the same, and then the analyzer on a sample of those; SEED repeats it
#
# The static analyzer takes many times as long as the other checks, so `changed` leaves it out. The selection depends
# only on the files' content: a later commit cannot take a file with a finding out of it.
set -eu

last_release=8532fd3e14116c7e28b0e2b9d30e08fc1753194c

cd "$(dirname "$0")/.."
build=${1:?build directory}
pattern=${2:-.}
dir=$build/tidy
mkdir -p "$dir"
# Files of several targets are there several times, and would be looked at as often.
jq 'unique_by(.file)' "$build/compile_commands.json" >"$dir/compile_commands.json"
jq -r '.[] | .directory + "/" + .file' "$dir/compile_commands.json" | xargs realpath --relative-to=. >"$dir/files"

# A move, and new includes or comments, are no change of the code.
changed_files() {
    git diff -M -l0 -U0 -I '^#include' -I '^ */?[*] ' "$last_release" -- '*.c' >"$dir/diff"
    sed -n 's|^+++ b/||p' "$dir/diff" | grep -Fxf "$dir/files" || true
}

status=0 scope=
tidy() { # LIST FILES_PER_PROCESS [OPTION]
    list=$1 batch=$2
    shift 2
    xargs -r -P "$(nproc)" -n "$batch" clang-tidy-22 --quiet -p "$dir" "$@" <"$list" >>"$dir/findings" 2>>"$dir/log" || status=$?
}

rm -f "$dir/findings" "$dir/log"
if [ "$pattern" = changed ] || [ "$pattern" = search ]; then
    changed_files >"$dir/checked"
    scope=" (those changed since the last release, without the static analyzer)"
    # Without the analyzer, starting clang-tidy takes nearly as long as checking a file.
    tidy "$dir/checked" 20 '--checks=-clang-analyzer-*'
else
    grep -E "$pattern" "$dir/files" >"$dir/checked"
    tidy "$dir/checked" 1
fi

if [ "$pattern" = search ]; then
    sample_size=100
    seed=${SEED:-$(shuf -i 0-999999 -n 1)}
    scope=" (those changed since the last release; with the static analyzer, $sample_size of them by SEED=$seed)"
    awk -v seed="$seed" 'BEGIN { srand(seed) } { print rand(), $0 }' "$dir/checked" | sort | head -n $sample_size |
        cut -d ' ' -f 2- >"$dir/sample"
    tidy "$dir/sample" 1
fi

cat "$dir/findings"
if [ "$status" -ne 0 ] && [ ! -s "$dir/findings" ]; then
    cat "$dir/log" >&2
fi
echo "clang-tidy: $(wc -l <"$dir/checked") of $(wc -l <"$dir/files") files$scope, $(grep -c ' error: ' "$dir/findings") findings"
exit "$status"
