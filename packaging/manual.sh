#!/bin/sh
# manual.sh - copies README.md, CHANGELOG.md and docs/, with the pictures and data, in the repository's layout, so that their links hold.
#
#   packaging/manual.sh DIRECTORY
set -eu
root=$(dirname "$0")/..
destination=${1:?directory}
umask 022

rm -rf "$destination/docs" # an earlier version may have had other pages
(cd "$root" && find README.md CHANGELOG.md docs -type f) | grep -E '\.(md|svg|png|csv)$' | while read -r file; do
    copy=$destination/$file
    [ -d "${copy%/*}" ] || mkdir -p "${copy%/*}"
    install -m 644 "$root/$file" "$copy"
done
