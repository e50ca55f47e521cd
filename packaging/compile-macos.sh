#!/bin/sh
# compile-macos.sh - compiles the OS layer for both processors of macOS. Any warning fails.
#
# No other folder calls the system (tests/project/system_calls.py). So this finds most of what would break the build
# there, in seconds. `make check-dist` builds and inspects the whole programs.
set -eu
# shellcheck source=packaging/common.sh
. "$(dirname "$0")/common.sh"

zig=$("$packaging/fetch.sh" zig)/bin/zig
xxhash=$("$packaging/fetch.sh" xxhash)
utf8proc=$("$packaging/fetch.sh" utf8proc)
scratch=$(mktemp -d)
trap 'rm -rf "$scratch"' EXIT
export ZIG_GLOBAL_CACHE_DIR="$scratch" ZIG_LOCAL_CACHE_DIR="$scratch"

cd "$root"
for cpu in aarch64 x86_64; do
    for source in src/base/os/*.c; do
        "$zig" cc -target $cpu-macos.12.0 -std=gnu23 -Wall -Wextra -Wunguarded-availability -Werror \
            -D_GNU_SOURCE -DST_PORTABLE -include src/base/os/gnu_strings.h \
            -Iinclude -Isrc -isystem "$xxhash" -isystem "$utf8proc" -c "$source" -o "$scratch/object.o"
    done
done
