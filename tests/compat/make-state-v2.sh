#!/bin/sh
# make-state-v2.sh - makes two small copies with what version 0.2.0 adds to the records: edits of lines,
# versions, a message with data, and a declared restore.
#
#   make-state-v2.sh STRATA ARCHIVE
set -eu
program=$(realpath "$1")
archive=$(realpath "$2")
scratch=$(mktemp -d)
trap 'rm -rf "$scratch"' EXIT
cd "$scratch"

desk() { (cd desk && "$program" --agent ann "$@"); }
pi() { (cd pi && "$program" --agent pia "$@"); }

mkdir desk pi
desk init --new --name desk
pi init --new --name pi
printf '%s\n' one two three four five six seven >desk/notes.md
desk track notes.md
pi merge-state ../desk
pi track notes.md

sed -i 's/^two$/two-desk/; /^four$/d' desk/notes.md
desk append notes.md end-desk
sed -i 's/^two$/two-pi/; s/^six$/six\ninserted/' pi/notes.md
pi append notes.md end-pi
desk send bob hello --create --data payload
desk once --key bytes -- printf '\377'
desk restored --by eve --reason snapshot
desk merge-state ../pi # pi has not received the edits of desk

tar --owner=0 --group=0 --numeric-owner --exclude='pi/*/index-*' -cf - desk pi | gzip -9n >"$archive"
