#!/bin/sh
# libraries.sh - prints a directory with a compiler for one platform, the static libraries that Strata
# needs there, and Meson's cross file. It builds what the cache lacks.
#
#   packaging/libraries.sh PLATFORM [OPTIMIZATION]     linux-x86_64, linux-arm64, macos-x86_64, macos-arm64; 2
set -eu
# shellcheck source=packaging/common.sh
. "$(dirname "$0")/common.sh"

platform=${1:?platform}
level=${2:-2}
cpu=$(echo "${platform#*-}" | sed s/arm64/aarch64/)
case $platform in
linux-x86_64 | linux-arm64) system=linux target=$cpu-linux-musl ;;
macos-x86_64 | macos-arm64) system=darwin target=$cpu-macos.12.0 ;;
*) die "unknown platform: $platform" ;;
esac
zig=$("$packaging/fetch.sh" zig)/bin/zig
# The flag for a library that is optimized for size.
small=-Os
[ "$level" != 0 ] || small=-O0

defines() { # PREFIX NAME...
    start=$1
    shift
    printf -- " -D$start%s" "$@"
}

# library NAME VERSION FLAGS SOURCE...: NAME is that of pkg-config. zig keeps the objects in its own cache.
library() {
    name=$1 short=${1#lib} flags=$3
    printf 'Name: %s\nDescription: %s\nVersion: %s\nCflags: -isystem %s\nLibs: -L%s -l%s\n' \
        "$name" "$name" "$2" "$out/include" "$out/lib" "$short" >"$out/lib/$name.pc"
    shift 3
    number=1000 # sources of several folders have the same name
    for source; do
        number=$((number + 1))
        # shellcheck disable=SC2086 # a list of words
        "$out/cc" "-O$level" $no_unwind_tables -w -DNDEBUG -U_DEBUG "-ffile-prefix-map=$cache=" $flags \
            -c "$source" -o "$out/$number.o"
    done
    "$zig" ar rcs "$out/lib/lib$short.a" "$out"/*.o
    rm "$out"/*.o
}

amalgamate() { # DIR
    quietly make -C "$1" -f "$src/Makefile.linux-gcc" "TOP=$src" sqlite3.c
}

# A command lives for a millisecond, so memory that SQLite sets up in advance only costs page faults.
# SQLite is a third smaller if it is optimized for size. Without the checks for hooks that Strata never
# sets, it regains part of the speed.
#
# Strata also reads OpenClaw's database, whose schema may use any SQL. So only parts of SQLite's C interface
# are left out, and no part of the language.
sqlite() {
    whole=$(cached "${src##*/}-whole" amalgamate)
    cp "$whole/sqlite3.h" "$out/include"
    case $system in
    linux) own=-DHAVE_FDATASYNC ;;
    darwin) own=$(defines SQLITE_ DEFAULT_CKPTFULLFSYNC ENABLE_LOCKING_STYLE=0 WITHOUT_ZONEMALLOC) ;;
    esac
    library sqlite3 "$1" "$small $own
        $(defines SQLITE_ ENABLE_FTS5 THREADSAFE=2 MAX_WORKER_THREADS=0 DEFAULT_MEMSTATUS=0 DEFAULT_PCACHE_INITSZ=0)
        $(defines SQLITE_OMIT_ LOOKASIDE LOAD_EXTENSION DEPRECATED SHARED_CACHE UTF16 DESERIALIZE)
        $(defines SQLITE_OMIT_ PROGRESS_CALLBACK AUTHORIZATION TRACE DECLTYPE)
        $(defines SQLITE_ UNTESTABLE MAX_EXPR_DEPTH=0)" "$whole/sqlite3.c"
}

jansson() {
    cp "$src/src/jansson.h" "$out/include"
    sed 's/@json_inline@/inline/; s/@json_have[a-z_]*@/1/' "$src/src/jansson_config.h.in" >"$out/include/jansson_config.h"
    : >"$out/include/jansson_private_config.h"
    library jansson "$1" "-I$out/include -DUSE_URANDOM
        $(defines HAVE_ STDINT_H UNISTD_H FCNTL_H SYS_TIME_H ATOMIC_BUILTINS GETPID GETTIMEOFDAY)" "$src"/src/*.c
}

xxhash() {
    cp "$src/xxhash.h" "$out/include"
    library libxxhash "$1" "" "$src/xxhash.c"
}

md4c() {
    cp "$src/src/md4c.h" "$out/include"
    library md4c "$1" "$small" "$src/src/md4c.c"
}

utf8proc() {
    cp "$src/utf8proc.h" "$out/include"
    library libutf8proc "$1" -DUTF8PROC_STATIC "$src/utf8proc.c"
}

# Strata only parses. pkg-config knows the library as yaml-0.1.
yaml() {
    cp "$src/include/yaml.h" "$out/include"
    echo "$1" | awk -F. '{ printf "#define YAML_VERSION_STRING \"%s\"\n", $0
        print "#define YAML_VERSION_MAJOR", $1; print "#define YAML_VERSION_MINOR", $2
        print "#define YAML_VERSION_PATCH", $3 }' >"$out/include/yaml_version.h"
    library yaml-0.1 "$1" "$small -I$out/include -include $out/include/yaml_version.h" \
        "$src/src/api.c" "$src/src/reader.c" "$src/src/scanner.c" "$src/src/parser.c"
}

# Its configure script would take minutes with zig.
microhttpd() {
    cp "$src/src/include/microhttpd.h" "$out/include"
    # Strata uses neither shared keys nor classic Diffie-Hellman, so our GnuTLS lacks them.
    cat >"$out/include/MHD_config.h" <<END
#include <gnutls/gnutls.h>
#define gnutls_psk_allocate_server_credentials(...) GNUTLS_E_UNIMPLEMENTED_FEATURE
#define gnutls_psk_free_server_credentials(...) (void)0
#define gnutls_psk_set_server_credentials_function(...) (void)0
#define gnutls_certificate_set_dh_params(...) (void)0
END
    case $system in
    linux) own="-DLINUX $(defines HAVE_ ACCEPT4 PIPE2_FUNC SOCK_NONBLOCK LISTEN_SHUTDOWN)" ;;
    darwin) own=$(defines HAVE_STRUCT_SOCKADDR_ SA_LEN IN_SIN_LEN IN6_SIN6_LEN STORAGE_SS_LEN) ;;
    esac
    # shellcheck disable=SC2046 # a list of words
    library libmicrohttpd "$1" "$own -I$out/include -I$src/src/include -D_GNU_SOURCE -DBUILDING_MHD_LIB
        -DCOOKIE_SUPPORT -DHTTPS_SUPPORT
        $(defines _MHD_ ITC_PIPE NORETURN=_Noreturn static_inline=static)
        $(defines MHD_ USE_POSIX_THREADS USE_GETSOCKNAME USE_SYS_TSEARCH NO_THREAD_NAMES SYS_FD_SETSIZE_=1024)
        $(defines SIZEOF_ INT=4 UNSIGNED_INT=4 INT64_T=8 UINT64_T=8 SIZE_T=8 UNSIGNED_LONG_LONG=8 STRUCT_TIMEVAL_TV_SEC=8)
        $(defines HAVE_ ARPA_INET_H FCNTL_H INTTYPES_H LIMITS_H NETDB_H NETINET_IN_H NETINET_TCP_H POLL_H PTHREAD_H)
        $(defines HAVE_ SIGNAL_H STDBOOL_H STDDEF_H STDLIB_H STRING_H TIME_H UNISTD_H)
        $(defines HAVE_SYS_ IOCTL_H MMAN_H SELECT_H SOCKET_H STAT_H TIME_H TYPES_H)
        $(defines HAVE_ CALLOC CLOCK_GETTIME GMTIME_R INET6 MESSAGES POLL PREAD PTHREAD_SIGMASK SENDMSG SNPRINTF SYSCONF)" \
        $(printf "$src/src/microhttpd/%s.c " connection connection_https daemon internal memorypool reason_phrase response \
            mhd_compat mhd_itc mhd_mono_clock mhd_panic mhd_send mhd_sockets mhd_str mhd_threads)
}

cmocka() {
    [ "$platform" = linux-x86_64 ] || return 0 # the tests run only there
    cp "$src/include/cmocka.h" "$out/include"
    library cmocka "$1" "-I$src/include -D_GNU_SOURCE
        $(defines HAVE_ SIGNAL_H INTTYPES_H STRINGS_H SIGLONGJMP STRSIGNAL GCC_THREAD_LOCAL_STORAGE)" "$src/src/cmocka.c"
}

# macOS has iconv in a library of its own. zig lacks the list of its symbols, which the linker needs.
declare_iconv() {
    cat >"$out/lib/libiconv.tbd" <<END
--- !tapi-tbd
tbd-version: 4
targets: [ x86_64-macos, arm64-macos ]
install-name: '/usr/lib/libiconv.2.dylib'
current-version: 7
compatibility-version: 7
exports:
  - targets: [ x86_64-macos, arm64-macos ]
    symbols: [ _iconv, _iconv_close, _iconv_open ]
...
END
}

# shellcheck source=packaging/tls.sh
. "$packaging/tls.sh"

# The directory keeps its name when a recipe changes, so that build directories stay valid.
out=$cache/$platform-O$level
build() {
    rm -rf "$out" "$out"-*/.complete
    mkdir -p "$out/include" "$out/lib"
    sed "s|@ZIG@|$zig|; s|@TARGET@|$target|; s|@CACHE@|$cache/zig-cache|g" "$packaging/zig-cc.sh" >"$out/cc"
    echo '<?xml version="1.0" encoding="UTF-8"?><plist version="1.0"><dict/></plist>' >"$out/cc.plist"
    chmod +x "$out/cc"
    sed "s|@ZIG@|$zig|; s|@DIR@|$out|; s|@SYSTEM@|$system|; s|@CPU@|$cpu|" "$packaging/cross.ini" >"$out/cross.ini"
    [ $system != darwin ] || declare_iconv
    for recipe in sqlite jansson xxhash md4c utf8proc yaml nettle gnutls curl microhttpd cmocka; do
        src=$("$packaging/fetch.sh" $recipe)
        $recipe "$(sed -n "s/^debian $recipe .*_\(.*\)\.orig.*/\1/p" "$packaging/pins.txt")"
    done
}

cached "$platform-O$level-$(cd "$packaging" && cat libraries.sh tls.sh zig-cc.sh cross.ini pins.txt | digest)" build >/dev/null
echo "$out"
