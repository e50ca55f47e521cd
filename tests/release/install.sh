#!/bin/sh
# install.sh - `make install` gives the program, its documents and a library that pkg-config finds. `make uninstall`
# takes all of that away, and nothing else.
#
#   tests/release/install.sh BUILD_DIR
set -eux

source=$(cd "$(dirname "$0")/../.." && pwd) build=$(realpath "$1")
dir=$(mktemp -d)
trap 'rm -rf "$dir"' EXIT
cd "$dir"
unset STRATA_DIR STRATA_STATE_DIR
export DESTDIR="$dir/a root"

meson install -C "$build" --no-rebuild --quiet
for name in strata.1 strata-fact-set.1 _strata strata.fish github.sh gitea.sh tour.md layers.svg page.png; do
    [ -s "$(find "$DESTDIR" -name $name)" ]
done
ln -s "$DESTDIR" root
lib=$(dirname "$(find "$dir/root/" -name libstrata.a)")
"$(find "$DESTDIR" -path "*/bin/strata")" init --new
PATH=$(dirname "$(find "$dir/root/" -path "*/bin/strata")"):$PATH "$source/tests/release/first_use.sh"

if "$build/strata" --version --json | jq -e '.data | .system == "linux" and .linking != "static"'; then
    readelf -d "$lib/libstrata.so" | grep 'SONAME.*\[libstrata\.so\.0\]'
    nm -g --defined-only -j "$lib/libstrata.a" | grep '^strata_' | sort >public
    nm -D --defined-only -j "$lib/libstrata.so" | sort | diff - public
    # shellcheck disable=SC2046 # a list of words
    ${CC:-cc} "$source/examples/hello.c" ${STRATA_SANITIZE:+-fsanitize="$STRATA_SANITIZE"} -o hello \
        $(PKG_CONFIG_SYSROOT_DIR=$dir/root PKG_CONFIG_PATH=$lib/pkgconfig pkg-config --cflags --libs strata)
    readelf -d hello | grep 'NEEDED.*libstrata'
    LD_LIBRARY_PATH=$lib ./hello | grep 'port is 9090'
fi

other=$(find "$DESTDIR" -name man1)/strata-of-another-project.1
echo .Os >"$other"
# The command alone: a second Ninja must not build beside the other tests.
(cd "$build" && ninja -t commands remove | sh)
[ "$(find "$DESTDIR" ! -type d)" = "$other" ]
[ -s .strata/identity ]
