#!/bin/sh
# dist.sh - `make dist`: all files of a release. See docs/internals/release.md.
#
#   packaging/dist.sh WORK OUT [quick]     WORK holds the build directories
#
# `quick` builds only for Linux on x86-64, and no Debian package.
# RELEASE_URL is where the files will be published. Without it, install.sh and the formula look beside themselves.
set -eu
# shellcheck source=packaging/common.sh
. "$(dirname "$0")/common.sh"

work=$(realpath -m "${1:?directory for the builds}") out=$(realpath -m "${2:?directory for the release}") quick=${3:-}
platforms=linux-x86_64
[ -n "$quick" ] || platforms="$platforms macos-arm64 macos-x86_64 linux-arm64"

licences() {
    cat <<END
strata-serve contains GNU libmicrohttpd, GnuTLS and libtasn1 under the GNU Lesser General Public License 2.1 or later, and
Nettle, mini-gmp and libunistring under the GNU Lesser General Public License 3 or later. Their copyright belongs to the
Free Software Foundation, Christian Grothoff, Nikos Mavrogiannopoulos, Niels Möller and the other authors that their sources
name. strata contains the SHA-256 of Nettle, under the same licence. The end of this file lists those sources.

You may link both programs with your own versions of these libraries. In the source of Strata $version, name them in
packaging/pins.txt and run packaging/build.sh. Or run make, which uses the shared libraries of your system.

END
    for file in jansson/LICENSE xxhash/LICENSE md4c/LICENSE.md utf8proc/LICENSE.md yaml/License \
        microhttpd/COPYING gnutls/COPYING.LESSERv2 gnutls/lib/inih/LICENSE.txt nettle/COPYING.LESSERv3 nettle/COPYINGv3 \
        curl/COPYING zig/lib/zig/libc/musl/COPYRIGHT; do
        printf '==== %s\n\n' "${file##*/libc/}"
        cat "$("$packaging/fetch.sh" "${file%%/*}")/${file#*/}"
    done
    for file in "$page_modules"/@dagrejs/*/LICENSE "$page_modules/diff/LICENSE"; do
        printf '==== %s\n\n' "${file##*/node_modules/}"
        cat "$file"
    done
    printf '==== SQLite is in the public domain. The sources of the libraries, in the pool of Debian:\n\n'
    awk '$1 == "debian" && $2 != "cmocka" { print $2, $3 }' "$packaging/pins.txt" | while read -r library pinned; do
        cat "$("$packaging/fetch.sh" "$library")/.successor" 2>/dev/null || echo "$pinned"
    done
}

# What all platforms have in common.
shared_files() { # DIR
    DESTDIR='' "$root/scripts/install-docs.sh" "$work/linux-x86_64/strata" "$1/man" "$1"
    install -D -m 644 -t "$1/doc/strata" "$root/LICENSE"
    licences >"$1/doc/strata/THIRD-PARTY"
}

# Replaces @VERSION@, @URL@ and the checksums, such as @linux-arm64@.
fill() { # TEMPLATE URL
    script="s|@VERSION@|$version|g; s|@URL@|$2|g"
    for platform in $platforms; do
        script="$script; s|@$platform@|$(sha256sum <"$out/strata-$version-$platform.tar.gz" | cut -c 1-64)|"
    done
    sed "$script" "$packaging/$1" >"$out/$1"
}

for platform in $platforms; do
    echo "building for $platform"
    dir=$work/$platform
    "$packaging/build.sh" "$platform" "$dir"
    [ "$platform" != linux-x86_64 ] || rm -rf "$work/trees"
    install -D -t "$work/trees/$platform/bin" "$dir/strata" "$dir/strata-serve"
    case $platform in
    macos-*) "$("$packaging/fetch.sh" strip)/bin/llvm-strip-18" "$work/trees/$platform/bin"/* ;;
    esac
done

mkdir -p "$out"
rm -f "$out"/strata-*.tar.gz "$out"/strata-coord-*.tgz "$out"/*strata*.deb "$out/SHA256SUMS"
shared_files "$work/trees/share"
for platform in $platforms; do
    cp -R "$work/trees/share" "$work/trees/$platform"
    pack "$out/strata-$version-$platform.tar.gz" "$work/trees/$platform" "strata-$version"
done
fill install.sh "${RELEASE_URL:-}"
fill strata.rb "${RELEASE_URL:-"file://#{__dir__}"}"
"$packaging/npm.sh" "$work/trees" "$out" "$work/registry"
"$packaging/modules.sh" "$out"
[ -n "$quick" ] || "$packaging/debian.sh" "$work/debian" "$out"
cd "$out"
sha256sum install.sh -- *strata* | tee SHA256SUMS
