#!/bin/sh
# tidy.sh - clang-tidy, as .clang-tidy says, over every C file that is compiled in a build directory, each
# once. Any finding fails.
#
#   scripts/tidy.sh BUILD_DIR [PATTERN]      only files whose path matches the extended regular expression
#
# Paths are relative to the project. The most recently changed files come first. With TIDY_FILES, it checks
# only so many.
set -eu

cd "$(dirname "$0")/.."
build=${1:?build directory}
pattern=${2:-.}
dir=$build/tidy
mkdir -p "$dir"
# Files of several targets are there several times, and would be looked at as often.
jq 'unique_by(.file)' "$build/compile_commands.json" >"$dir/compile_commands.json"
jq -r '.[] | .directory + "/" + .file' "$dir/compile_commands.json" | xargs realpath --relative-to=. |
    grep -E "$pattern" >"$dir/files"
git log --format= --name-only | cat - "$dir/files" | grep -Fxf "$dir/files" |
    awk -v most="${TIDY_FILES:-0}" '!seen[$0]++ && (most == 0 || ++count <= most)' >"$dir/checked"
status=0
xargs -r -P "$(nproc)" -n 1 clang-tidy --quiet -p "$dir" <"$dir/checked" >"$dir/findings" 2>"$dir/log" || status=$?
cat "$dir/findings"
if [ "$status" -ne 0 ] && [ ! -s "$dir/findings" ]; then
    cat "$dir/log" >&2
fi
echo "clang-tidy: $(wc -l <"$dir/checked") of $(wc -l <"$dir/files") files, $(grep -c ' error: ' "$dir/findings") findings"
exit "$status"
