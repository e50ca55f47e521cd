#!/bin/sh
# beside.sh VERSION COMMAND... - runs a command with two more arguments: --beside, and the program of that release.
# It keeps the build in STRATA_OLD_DIR.
set -eu
old=$("$(dirname "$0")/build-old.sh" "${STRATA_OLD_DIR:?}" "$1")
shift
exec "$@" --beside "$old"
