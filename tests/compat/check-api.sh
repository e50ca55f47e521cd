#!/bin/sh
# check-api.sh - a program that was written for an earlier strata.h compiles without a warning, and runs.
#
#   check-api.sh BUILD_DIR                  of the project, as `make` leaves it
#   check-api.sh INCLUDE_DIR LIB_FLAGS...   as check-api.sh /usr/include -lstrata -lsqlite3 -lxxhash
#
# Prints what is not so; exit status 1 then.
set -eu
here=$(cd "$(dirname "$0")" && pwd)
if [ $# -eq 0 ]; then
    sed -n '2,/^set/s/^# \{0,1\}//p' "$0" >&2
    exit 2
fi
if [ $# -eq 1 ]; then
    flags=$(PKG_CONFIG_PATH=$1/meson-uninstalled pkg-config --cflags --libs strata)
else
    flags="-I$1"
    shift
    flags="$flags $*"
fi
dir=$(mktemp -d)
trap 'rm -rf "$dir"' EXIT INT TERM
for program in program-v1 program-v2 program-v3 program-v4 program-v5 program-v6; do
    # shellcheck disable=SC2086 # a list of words
    ${CC:-cc} -D_GNU_SOURCE -std=gnu11 -Wall -Werror ${STRATA_SANITIZE:+-fsanitize=$STRATA_SANITIZE} \
        "$here/$program.c" $flags -o "$dir/$program"
done
for name in $(env | sed -n 's/^\(\(STRATA\|GIT\)_[A-Z_]*\)=.*/\1/p'); do
    unset "$name"
done
export GIT_CONFIG_GLOBAL=/dev/null GIT_CONFIG_SYSTEM=/dev/null HOME="$dir" XDG_STATE_HOME="$dir/state"
cd "$dir"
git init -q --bare hub.git
git init -q desk
git -C desk remote add hub ../hub.git
./program-v1
for version in v2 v3 v4 v5 v6; do
    git init -q $version
    (cd $version && ../program-$version)
done
