#!/bin/sh
# purity.sh LIBCORE_A - src/engine/core touches nothing but memory.
set -eu

fail() {
    echo "purity.sh: $*" >&2
    exit 1
}

# Symbols that the archive needs and does not define itself. A sanitizer adds its own.
needed=$(nm "$1" 2>/dev/null |
    awk '$1 == "U" {needed[$2] = 1} NF == 3 {defined[$3] = 1}
         END {for (s in needed) if (!(s in defined)) print s}' | sort)
[ -n "$needed" ] || fail "no symbols found in $1"
extra=$(printf '%s\n' "$needed" |
    grep -vE '^(memcpy|memmove|memcmp|memset|memchr|strlen|_GLOBAL_OFFSET_TABLE_)$' |
    grep -vE '^__(asan|ubsan|tsan|msan|sanitizer|gcov|llvm|stack_chk)_' || true)
[ -z "$extra" ] || fail "the core needs more than memory:
$extra"
