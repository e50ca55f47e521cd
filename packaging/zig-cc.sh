#!/bin/sh
# zig-cc.sh - `zig cc` for one target, as Meson 1.0 expects a compiler. libraries.sh fills in the names.
export ZIG_GLOBAL_CACHE_DIR='@CACHE@' ZIG_LOCAL_CACHE_DIR='@CACHE@'
target=@TARGET@

# For Intel, zig signs only a program with entitlements, and `zig cc` takes none. Ours are an empty list.
link_signed() {
    before=
    for argument; do
        shift
        case $before:$argument in
        -o:*) set -- "$@" "-femit-bin=$argument" --name "${argument##*/}" ;;
        *.[oa] | *:-[lL]*) set -- "$@" "$argument" ;;
        esac
        before=$argument
    done
    exec '@ZIG@' build-exe -target $target -OReleaseFast -fstrip -dead_strip -lc --entitlements "$0.plist" "$@"
}

# Commands spend most of their own time on strings, records, the log, the index and merges. Strata's other
# sources are optimized for size. The first pattern that matches decides.
is_cold() {
    for argument; do
        case $argument in
        */src/engine/sync/*.c | */src/engine/strong/ledger/*.c | */src/engine/store/archive/*.c) return 0 ;;
        */src/engine/eventual/v0_1/*.c) return 0 ;;
        */src/engine/*.c | */src/api/files/conflicts/*.c | */src/api/files/recording/rebase.c) return 1 ;;
        */src/api/files/versions/*item*.c | */src/api/files/versions/merge_sides.c) return 1 ;;
        */src/base/git/*.c | */src/api/*.c | */src/actions/*.c | */src/runner/*.c | */src/frontends/*.c) return 0 ;;
        esac
    done
    return 1
}
optimized=-O2
if is_cold "$@"; then
    optimized=-Os
    set -- "$@" -Xclang -Oz # zig itself takes -Oz for -Os
fi

# zig builds the C library again for each mode of linking, so there is only one.
mode="-O2 -s"
for argument; do
    shift
    case $target:$argument in
    *linux*:-Wl,--version) exec echo 'LLD 18 (compatible with GNU linkers)' ;;
    *:-Wl,--version) echo 'ld: unknown option: --version' >&2 && exit 1 ;;
    *:-Wl,-v) exec echo 'PROJECT:ld64-711' >&2 ;;
    *:-Wl,--wrap=*) argument=$(echo "$argument" | sed 's/--wrap=/-wrap,/g') ;;
    *:-Wl,-O1) continue ;;
    *:-O2) argument=$optimized ;;
    *:-c | *:-E | *:--version | *:-*print-*) mode=-s ;;
    esac
    set -- "$@" "$argument"
done
case $target:$mode:" $* " in x86_64-macos*:-O2*:*'.o '*) link_signed "$@" ;; esac
# With optimization, zig would turn off assertions and the stack protector.
# shellcheck disable=SC2086 # a list of words
exec '@ZIG@' cc -target $target -UNDEBUG -fstack-protector-strong -fno-sanitize=undefined \
    -ffunction-sections -fdata-sections -Werror=unguarded-availability "$@" $mode
