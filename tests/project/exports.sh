#!/bin/sh
# exports.sh LIBSTRATA_SO LIST - the library exports the listed symbols, and no others.
set -eu
export LC_ALL=C

exported=$(nm -D --defined-only "$1" | awk '$3 != "_init" && $3 != "_fini" {print $3}' | sort)
added=$(printf '%s\n' "$exported" | comm -23 - "$2")
removed=$(printf '%s\n' "$exported" | comm -13 - "$2")

[ -z "$added" ] || cat >&2 <<EOF
The library exports new symbols:
$added
A released symbol stays forever. If only Strata's own programs need it, name it st_..., and declare it
in an internal header in src/api/internal/. If it is for users, add it to tests/project/exports.txt.
EOF

[ -z "$removed" ] || cat >&2 <<EOF
The library no longer exports these symbols. Users' programs link to them, so restore them:
$removed
EOF

[ -z "$added$removed" ]
