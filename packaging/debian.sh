#!/bin/sh
# debian.sh - the packages strata, libstrata0 and libstrata-dev, for this machine's processor. They use Debian's
# shared libraries, so they run on this release of Debian and on later ones.
#
#   packaging/debian.sh BUILD_DIR OUT      MAINTAINER is "Name <address>"; the default is the last commit's author
set -eu
# shellcheck source=packaging/common.sh
. "$(dirname "$0")/common.sh"

build=$(realpath -m "${1:?build directory}") out=$(realpath "${2:?directory for the packages}")
stage=$build/packages
maintainer=${MAINTAINER:-$(git -C "$root" log -1 --format='%an <%ae>')}
lib=lib/$(dpkg-architecture -qDEB_HOST_MULTIARCH)
SOURCE_DATE_EPOCH=$(release_time)
export SOURCE_DATE_EPOCH

# Its soname differs between Debian 12 and 13, so Meson gets to see only the archive.
static_utf8proc() { # DIR
    mkdir -p "$1"
    sed "s|^Libs:.*|Libs: /usr/$lib/libutf8proc.a|" "/usr/$lib/pkgconfig/libutf8proc.pc" >"$1/libutf8proc.pc"
}

compile() {
    page_libraries
    static_utf8proc "$build/static"
    [ -f "$build/build.ninja" ] || quietly env CC=gcc meson setup "$build" "$root" --prefix=/usr "--libdir=$lib" \
        "--pkg-config-path=$build/static" -Dlab=false -Dlinking=shared -Dserve=enabled \
        -Doptimization=2 -Db_pie=true '-Dc_link_args=-Wl,-z,relro,-z,now' \
        "-Dc_args=-fstack-protector-strong -D_FORTIFY_SOURCE=2 -ffile-prefix-map=$(realpath -m --relative-to="$build" "$root")/="
    quietly ninja -C "$build" -j "$(nproc)"
    rm -rf "$stage"
    quietly meson install -C "$build" --destdir "$stage/strata"
}

split_files() {
    mkdir -p "libstrata0/usr/$lib" libstrata0/DEBIAN libstrata-dev/usr debian
    strip --strip-unneeded -R .comment strata/usr/bin/* "strata/usr/$lib/libstrata.so.$version"
    strip --strip-debug -R .comment --enable-deterministic-archives "strata/usr/$lib/libstrata.a"
    chmod 644 "strata/usr/$lib/libstrata.so.$version"
    mv "strata/usr/$lib"/libstrata.so.* "libstrata0/usr/$lib"
    mv strata/usr/lib strata/usr/include libstrata-dev/usr
    mv strata/usr/share/zsh/site-functions strata/usr/share/zsh/vendor-completions
    gzip -9n strata/usr/share/man/man1/*
    printf '%s\n' '# An import also understands the wrong spelling.' 'spelling-error-in-binary superceded *' |
        install -D -m 644 /dev/stdin strata/usr/share/lintian/overrides/strata
    echo "libstrata 0 libstrata0 (>= $version)" >libstrata0/DEBIAN/shlibs
    echo 'activate-noawait ldconfig' >libstrata0/DEBIAN/triggers
    printf 'libstrata.so.0 libstrata0 #MINVER#\n* Build-Depends-Package: libstrata-dev\n' >libstrata0/DEBIAN/symbols
    nm -D --defined-only -j "libstrata0/usr/$lib/libstrata.so.0" | sed "s/.*/ &@Base $version/" >>libstrata0/DEBIAN/symbols
}

needs() { # FILE...
    : >debian/control
    dpkg-shlibdeps -O "$@" 2>/dev/null | sed 's/^shlibs:Depends=//' | grep . || die "dpkg-shlibdeps failed"
}

documents() { # DIR
    mkdir -p "$1"
    {
        echo "Copyright $(date -d "@$SOURCE_DATE_EPOCH" +%Y) the Strata authors"
        echo "Strata has the Apache License 2.0: see /usr/share/common-licenses/Apache-2.0."
        printf '\nIt includes code under these licences:\n\n'
        cat "$("$packaging/fetch.sh" xxhash)/LICENSE" "$("$packaging/fetch.sh" utf8proc)/LICENSE.md" \
            "$page_modules"/@dagrejs/*/LICENSE "$page_modules/diff/LICENSE" | tr -d '\r'
    } >"$1/copyright"
    printf 'strata (%s) unstable; urgency=medium\n\n  * Release %s.\n\n -- %s  %s\n' "$version" "$version" \
        "$maintainer" "$(date -R -d "@$SOURCE_DATE_EPOCH")" | gzip -9n >"$1/changelog.gz"
}

package() { # NAME SECTION CONTENT RELATIONS
    mkdir -p "$1/DEBIAN"
    documents "$1/usr/share/doc/$1"
    cat >"$1/DEBIAN/control" <<END
Package: $1
Source: strata
Version: $version
Architecture: $(dpkg --print-architecture)
Maintainer: $maintainer
Installed-Size: $(find "$1/usr" -type f -printf '%s\n' | awk '{ sum += int($1 / 1024) + 1 } END { print sum }')
$4
Section: $2
Priority: optional
Description: coordination for agents that share a workspace - $3
 With Strata, agents share facts, tasks, messages, files and locks.
 Acknowledged writes survive concurrent writers and killed processes.
 .
 This package contains the $3.
END
    (cd "$1" && find usr -type f | sort | xargs md5sum >DEBIAN/md5sums)
    find "$1" -exec touch -h -d "@$SOURCE_DATE_EPOCH" {} +
    quietly dpkg-deb --root-owner-group -Zxz --build "$1" "$out"
}

echo "building for Debian"
compile
cd "$stage"
split_files
of_programs=$(needs strata/usr/bin/*)
of_library=$(needs "libstrata0/usr/$lib/libstrata.so.$version")
package strata devel programs "Depends: $of_programs, curl
Recommends: git"
package libstrata0 libs 'shared library' "Depends: $of_library"
package libstrata-dev libdevel headers "Depends: libstrata0 (= $version), libsqlite3-dev, libmd4c-dev, libutf8proc-dev, nettle-dev"
