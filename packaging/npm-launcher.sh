#!/bin/sh
# Starts the program of this platform's package. If npm may run scripts, link.sh replaces this file with a link.
self=$0
while [ -L "$self" ]; do
    target=$(readlink "$self")
    case $target in
    /*) self=$target ;;
    *) self=${self%/*}/$target ;;
    esac
done
for program in "${self%/*}"/../node_modules/strata-coord-*/bin/strata "${self%/*}"/../../strata-coord-*/bin/strata; do
    [ ! -x "$program" ] || exec "$program" "$@"
done
echo "strata: npm installed no program for $(uname -sm)
hint: install again with Node.js 26 or later, and without --omit=optional
hint: there are programs for Linux and macOS, on x86-64 and arm64" >&2
exit 1
