#!/bin/sh
# check-commands.sh - runs the command-line tests of a build directory: those that bats runs.
#
#   scripts/check-commands.sh BUILD_DIR
set -eu

names=$(meson introspect "${1:?build directory}" --tests |
    jq -er '.[] | select((.cmd | any(endswith(".bats"))) and (.suite | all(. != "strata:clients"))) | .name')
# These tests often wait, so more of them run than there are processors.
# shellcheck disable=SC2086 # a list of words
exec meson test -C "$1" --print-errorlogs --num-processes $(($(nproc) * 3)) --timeout-multiplier 2 $names
