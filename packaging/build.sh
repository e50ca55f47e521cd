#!/bin/sh
# build.sh - configures a build directory for one platform of a release, and builds the programs.
#
#   packaging/build.sh PLATFORM DIR [MESON ARGUMENTS]
set -eu
# shellcheck source=packaging/common.sh
. "$(dirname "$0")/common.sh"

platform=${1:?platform} dir=${2:?build directory} level=2
shift 2
libraries=$("$packaging/libraries.sh" "$platform" "$level")
unset CFLAGS CPPFLAGS LDFLAGS PKG_CONFIG_PATH
page_libraries
mkdir -p "$dir"
if [ ! -f "$dir/build.ninja" ]; then
    # The bytes must not depend on where the sources are.
    flags=-ffile-prefix-map=$(realpath --relative-to="$dir" "$root")/=
    flags="$flags $no_unwind_tables"
    # A program for macOS would export the name of each function, which takes over 0.1 MB.
    case $platform in macos-*) flags="$flags -fvisibility=hidden" ;; esac
    quietly meson setup "$dir" "$root" --cross-file "$libraries/cross.ini" -Dlab=false -Dserve=enabled \
        "-Doptimization=$level" "-Dc_args=$flags" "$@"
elif [ $# -gt 0 ]; then
    quietly meson configure "$dir" "$@"
fi
quietly ninja -C "$dir" -j "$(nproc)" -k 0 --quiet programs
