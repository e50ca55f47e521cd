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

from_debian() { # DIR PATH SHA256
    archive=$(debian_archive)
    /usr/lib/apt/apt-helper -qq -o APT::Sandbox::User="$(id -un)" \
        download-file "$archive/pool/main/$2" "$1/archive" "SHA256:$3" ||
        die "cannot get $2. If Debian has replaced it, pin its successor in pins.txt: see docs/release.md"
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
