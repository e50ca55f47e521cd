#!/bin/sh
# manual.sh - copies the pages of the manual into a package, in their folders, so that their links hold.
#
#   packaging/manual.sh DIRECTORY
set -eu
docs=$(dirname "$0")/../docs
destination=${1:?directory}

install -D -m 644 -t "$destination" "$docs/README.md"
for folder in guides concepts reference internals; do
    install -D -m 644 -t "$destination/$folder" "$docs/$folder"/*.md
done
