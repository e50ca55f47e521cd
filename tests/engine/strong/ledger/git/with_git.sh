#!/bin/sh
# with_git.sh COMMAND... - runs a command with a directory, $STRATA_TEST_REMOTES, for the repositories of on_remote.c.
set -eu
dir=$(mktemp -d)
trap 'rm -rf "$dir"' EXIT
trap 'exit 1' INT TERM
STRATA_TEST_REMOTES=$dir "$@"
