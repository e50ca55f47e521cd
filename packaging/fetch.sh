#!/bin/sh
# fetch.sh - prints the directory of something that pins.txt names, and first downloads it if necessary.
#
#   packaging/fetch.sh NAME
set -eu
# shellcheck source=packaging/common.sh
. "$(dirname "$0")/common.sh"

name=${1:?a name from pins.txt}
pins=$(awk -v name="$name" '$2 == name' "$packaging/pins.txt")
[ -n "$pins" ] || die "pins.txt does not name $name"

# Debian's pool keeps only the newest fixes for a release of a library. If the pinned ones have left it, this takes
# their successor, which apt checks against Debian's signed index. DIR/.successor then has its path in the pool.
newer_fixes() ( # DIR PATH
    pinned=${2##*/}
    package=${pinned%%_*}
    release=${pinned%-*}

    mkdir "$1/apt"
    cd "$1/apt"
    apt_of_debian_13 deb-src update
    apt_of_debian_13 deb-src source --diff-only "$package"

    current=$(echo "$release"-*.debian.tar.xz)
    [ -f "$current" ] || die "Debian 13 no longer has $release. Pin its new release and fixes: see docs/internals/release.md"
    dpkg --compare-versions "$(version_of_fixes "$current")" gt "$(version_of_fixes "$pinned")" ||
        die "cannot get $2 with the checksum in pins.txt, and Debian has no successor of it"

    echo "fetch.sh: $pinned has left Debian's pool, so this build takes $current. Pin it: see docs/internals/release.md"
    echo "${2%/*}/$current" >../.successor
    mv "$current" ../archive
    cd ..
    rm -r apt
)

version_of_fixes() { # FILE
    basename "${1#*_}" .debian.tar.xz
}

from_debian() { # DIR PATH SHA256
    archive=$(debian_archive)
    if ! /usr/lib/apt/apt-helper -qq -o APT::Sandbox::User="$(id -un)" \
        download-file "$archive/pool/main/$2" "$1/archive" "SHA256:$3"; then
        case $2 in
        *.debian.tar.xz) newer_fixes "$1" "$2" ;;
        *) die "cannot get $2. If Debian has replaced it, pin its successor in pins.txt: see docs/internals/release.md" ;;
        esac
    fi

    tar -xf "$1/archive" -C "$1" --strip-components=1 --no-same-owner
    rm "$1/archive"
}

from_conda() { # DIR
    command -v micromamba >/dev/null || die "install micromamba: it gets $name from conda-forge"
    rmdir "$1"
    echo "$pins" | cut -d ' ' -f 3 | xargs micromamba create -qy -p "$1" --override-channels -c conda-forge
    echo "$pins" | while read -r _ _ build sum; do
        [ "$(jq -r .sha256 "$1/conda-meta/$(echo "$build" | tr '=' -).json")" = "$sum" ] ||
            die "$build does not have the checksum in pins.txt"
    done
}

# shellcheck disable=SC2086 # the words of the first pin
set -- $pins
cached "$name-$(echo "$pins" | digest)" "from_$1" "$3" "$4"
