#!/bin/sh
# setup.sh - configures a build directory unless it is configured; leaves out the laboratory (tests,
# simulator, benchmarks) where cmocka or bats are missing, so that the program alone can be built.
# If a tool or a library of the build is missing, it installs that on Debian, and otherwise says what to run.
#
#   scripts/setup.sh DIR [MESON ARGUMENTS]
set -eu

cd "$(dirname "$0")/.."
dir=${1:?build directory}
shift

# Prints what no build can do without. The libraries of strata-serve are optional, so they are not among these.
missing() {
    compiler=${CC:-cc}
    for tool in "${compiler%% *}" meson ninja pkg-config; do
        command -v "$tool" >/dev/null || printf ' %s' "$tool"
    done
    for library in sqlite3 jansson md4c libutf8proc libxxhash yaml-0.1 nettle; do
        pkg-config --exists "$library" >/dev/null 2>&1 || printf ' %s' "$library"
    done
}

if [ ! -f "$dir/build.ninja" ] && [ -n "$(missing)" ]; then
    scripts/deps.sh build
    if [ -n "$(missing)" ]; then
        echo "setup.sh: the build still lacks:$(missing). Install that, and run make again." >&2
        exit 1
    fi
fi

# The limits are those of meson.build. Apple numbers its clang in its own way.
is_accepted() { # is_accepted COMPILER
    printf '#if !(defined __apple_build_version__ || __clang_major__ >= 18 || __GNUC__ >= 16)\n#error\n#endif\n' |
        "$1" -E - >/dev/null 2>&1
}

# Distributions install further compilers beside cc, with the version in the name. This prints the first that will do.
find_compiler() (
    IFS=:
    set -- cc gcc clang
    for folder in $PATH; do
        set -- "$@" "$folder"/gcc-[0-9][0-9] "$folder"/clang-[0-9][0-9]
    done
    for compiler; do
        if is_accepted "$compiler"; then
            echo "$compiler"
            return
        fi
    done
)

# Debian 12 and Ubuntu 24.04 have a GCC that lacks C23, but also a clang that has it.
if [ ! -f "$dir/build.ninja" ] && [ -z "${CC:-}" ]; then
    compiler=$(find_compiler)
    if [ -z "$compiler" ]; then
        scripts/deps.sh clang
        compiler=$(find_compiler)
    fi
    if [ -n "$compiler" ] && [ "$compiler" != cc ]; then
        export CC="$compiler"
    fi
fi

# Ubuntu 22.04 has Meson 0.61.
meson_version=$(meson --version)
if [ "${meson_version%%.*}" = 0 ]; then
    echo "setup.sh: the build needs Meson 1.0 or later, and this is $meson_version. Run this, and then make again:" >&2
    echo "    sudo apt-get install pipx && pipx install meson && export PATH=\"\$HOME/.local/bin:\$PATH\"" >&2
    exit 1
fi

lab=false
if pkg-config --exists cmocka && command -v bats >/dev/null; then
    lab=true
fi
if [ ! -f "$dir/build.ninja" ]; then
    meson setup "$dir" "-Dlab=$lab" "$@"
elif [ $# -gt 0 ] || ! meson introspect "$dir" --buildoptions |
    tr '{' '\n' | grep '"name": "lab"' | grep -q "\"value\": $lab"; then
    meson configure "$dir" "-Dlab=$lab" "$@"
    ninja -C "$dir" --quiet build.ninja
fi
