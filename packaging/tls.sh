# shellcheck shell=sh disable=SC2154,SC2046 # libraries.sh sets the variables; lists of words
# tls.sh - the recipes of libraries.sh for the TLS of strata-serve: Nettle, GnuTLS and libcurl.
# strata takes only SHA-256 from Nettle.
#
# Their configure scripts would take longer with zig than the compilation does. So each recipe states what they
# would find on our two systems. All four platforms are little-endian, with 64 bits.

# configured TEMPLATE NAME[=VALUE]...: prints a config.h.in with these names defined
configured() {
    template=$1
    shift
    printf '%s\n' "$@" | sed '/=/!s/$/=1/; s/=/ /; s/^/#define /'
    sed '/^# *undef [A-Za-z_0-9]*$/d' "$template"
}

prefixed() { # PREFIX NAME...
    start=$1
    shift
    printf -- " $start%s" "$@"
}

# sources FOLDER [PATTERN]: its C files, except those whose names the pattern matches
sources() {
    printf '%s\n' "$1"/*.c | grep -Ev "/(${2:-})\.c$"
}

# The Makefile has the parameters of each curve.
curve_tables() { # DIR
    cc -O2 -w "$src/eccdata.c" -o "$1/eccdata"
    awk '$1 ~ /^\.\/eccdata/ { print $2, $3, $4 }' "$src/Makefile.in" | while read -r curve k c; do
        "$1/eccdata" "$curve" "$k" "$c" 64 >"$1/ecc-$(echo "$curve" | tr _ -).h" 2>/dev/null
    done
}

nettle() {
    tables_of_curves=$(cached "${src##*/}-curves" curve_tables)
    headers=$out/include/nettle
    mkdir "$headers"
    cp "$src"/*.h "$headers"
    minor=$(echo "$1" | cut -d . -f 2)
    sed "s/@MAJOR_VERSION@/${1%%.*}/; s/@MINOR_VERSION@/$minor/; s/@NETTLE_USE_MINI_GMP@/1/; s/@GMP_NUMB_BITS@/64/" \
        "$src/version.h.in" >"$headers/version.h"
    configured "$src/config.h.in" SIZEOF_LONG=8 SIZEOF_SIZE_T=8 WITH_HOGWEED \
        $(prefixed HAVE_ ALLOCA ALLOCA_H BUILTIN_BSWAP64 GCC_ATTRIBUTE) >"$headers/config.h"
    listed=$(sed -n '/^nettle_SOURCES/,/^OPT_SOURCES/p' "$src/Makefile.in" | sed '$d' | grep -o '[^[:space:]]*\.c')
    unused='^(balloon|blowfish|cast128|dsa-compat|eax|pgp|serpent|twofish|yarrow|ocb)|sexp|sm[34]'
    library nettle "$1" "-DHAVE_CONFIG_H -I$headers -I$tables_of_curves" \
        $(prefixed "$src/" mini-gmp.c $(echo "$listed" | grep -Ev "$unused"))
}

# The release of GnuTLS with the fixes that Debian's security team has added since.
fixed_gnutls() { # DIR
    cp -R "$src/lib" "$src/gl" "$src/config.h.in" "$1"
    while read -r fix; do
        git -C "$1" --git-dir=/nonexistent apply --include='lib/*' "$fixes/patches/$fix"
    done <"$fixes/patches/series"
}

gnutls_headers() { # VERSION
    mkdir -p "$out/include/gnutls" "$own/CoreFoundation" "$own/Security"
    cp "$src"/lib/includes/gnutls/*.h "$out/include/gnutls"
    set -- "$1" $(echo "$1" | tr . ' ')
    sed "s/@VERSION@/$1/; s/@MAJOR_VERSION@/$2/; s/@MINOR_VERSION@/$3/; s/@PATCH_VERSION@/$4/
        s/@NUMBER_VERSION@/$(printf 0x%02x%02x%02x "$2" "$3" "$4")/
        s|@DEFINE_IOVEC_T@|#include <sys/uio.h>\\ntypedef struct iovec giovec_t;|" \
        "$src/lib/includes/gnutls/gnutls.h.in" >"$out/include/gnutls/gnutls.h"
    for header in unictype uninorm unistr unitypes; do
        sed 's/@HAVE_UNISTRING_WOE32DLL_H@/0/; s/@[A-Z_0-9]*_DLL_VARIABLE@//' \
            "$src/lib/unistring/$header.in.h" >"$own/$header.h"
    done
    # zig has no frameworks of Apple. GnuTLS needs them only for the keychain, and reads a file instead.
    touch "$own/CoreFoundation/CoreFoundation.h" "$own/Security/Security.h"
    printf '#define bswap_%s __builtin_bswap%s\n' 16 16 32 32 64 64 >"$own/byteswap.h"
}

gnutls_config() { # VERSION
    case $system in
    linux) authorities=/etc/ssl/certs/ca-certificates.crt ;;
    darwin) authorities=/etc/ssl/cert.pem ;;
    esac
    configured "$src/config.h.in" "VERSION=\"$1\"" "PACKAGE_VERSION=\"$1\"" 'PACKAGE="gnutls"' _GNU_SOURCE \
        "DEFAULT_TRUST_STORE_FILE=\"$authorities\"" 'DEFAULT_PRIORITY_STRING="NORMAL"' PKCS12_ITER_COUNT=600000 \
        DISABLE_SYSTEM_CONFIG 'SYSTEM_PRIORITY_FILE=""' 'GNUTLS_POINTER_TO_INT_CAST=(long)' FLEXIBLE_ARRAY_MEMBER= \
        GNUTLS_BUILDING_LIB GNUTLS_INTERNAL_BUILD ASN1_BUILDING C99_MACROS STDC_HEADERS STRICT_DER_TIME \
        'HW_FEATURES=""' 'TLS_FEATURES=""' INI_MAX_LINE=2048 USE_POSIX_THREADS $(prefixed ENABLE_ ALPN ECDHE OCSP) \
        $(grep -o 'GNULIB_UNI[A-Z0-9_]*' "$src/config.h.in") \
        $(prefixed SIZEOF_ INT=4 UNSIGNED_INT=4 LONG=8 LONG_LONG=8 UNSIGNED_LONG_INT=8 TIME_T=8 VOID_P=8) \
        $(prefixed HAVE_ ALLOCA ALLOCA_H CLOCK_GETTIME GETPID GETRUSAGE NETINET_TCP_H STDATOMIC_H STDINT_H) \
        $(prefixed HAVE_ STDBOOL_H SYS_SOCKET_H UNISTD_H) \
        $(prefixed HAVE_PTHREAD_ API MUTEX_LOCK MUTEX_RECURSIVE RWLOCK RWLOCK_RDLOCK_PREFER_WRITER) \
        $(prefixed HAVE_NETTLE_ CBC_AES128_ENCRYPT RSA_OAEP_SHA256_ENCRYPT SHA3_128_SHAKE_OUTPUT SIV_GCM_ENCRYPT_MESSAGE)
    # What gnulib's copies of the system's headers would add.
    cat <<END
#include <stddef.h>
#include <strings.h>
#ifdef __APPLE__
#define secure_getenv getenv
void explicit_bzero(void *, size_t);
int strverscmp(const char *, const char *);
#endif
void *memset_explicit(void *, int, size_t);
END
}

gnutls() {
    fixes=$("$packaging/fetch.sh" gnutls-fixes)
    src=$(cached "${src##*/}-with-${fixes##*/}" fixed_gnutls)
    own=$out/gnutls lib=$src/lib
    gnutls_headers "$1"
    gnutls_config "$1" >"$own/config.h"
    case $system in
    linux) missing="lib/nettle/sysrng-linux.c" ;;
    darwin) missing="lib/nettle/sysrng-getentropy.c gl/explicit_bzero.c gl/strverscmp.c" ;;
    esac
    folders="gl lib lib/x509 lib/minitasn1 lib/unistring lib/nettle lib/nettle/int lib/accelerated"
    # shellcheck disable=SC2086 # lists of words
    library gnutls "$1" "$small -DHAVE_CONFIG_H -I$own -I$out/include $(prefixed "-I$src/" $folders)" \
        $(sources "$lib" 'crypto-selftests.*|fipshmac|pkcs11.*|tpm2.*|vko') \
        $(sources "$lib/algorithms") $(sources "$lib/ext") $(sources "$lib/tls13") $(sources "$lib/minitasn1") \
        $(sources "$lib/auth" 'anon.*|srp.*|vko_gost') $(sources "$lib/x509") $(sources "$lib/system" keys-win) \
        $(sources "$lib/nettle" 'gost.*|rnd-.*|sysrng.*') $(sources "$lib/nettle/int" 'drbg.*') \
        $(sources "$lib/unistring/unictype" 'categ_.*name') $(sources "$lib/unistring/uninorm") \
        $(sources "$lib/unistring/unistr") $(sources "$src/gl/glthread") \
        $(prefixed "$lib/" accelerated/accelerated.c accelerated/afalg.c accelerated/cryptodev.c extras/hex.c inih/ini.c) \
        $(prefixed "$src/gl/" bitrotate.c c-ctype.c c-strcasecmp.c c-strncasecmp.c gl_linkedhash_list.c gl_list.c) \
        $(prefixed "$src/gl/" hash.c hash-pjw-bare.c memset_explicit.c read-file.c xsize.c) $(prefixed "$src/" $missing)
    sed -i 's/^Libs: .*/& -lnettle/' "$out/lib/gnutls.pc"
}

# Only for the requests between machines: HTTP/1.1 with TLS.
curl() {
    own=$out/curl
    mkdir -p "$own/SystemConfiguration" "$out/include/curl"
    # On macOS, libcurl asks a framework for the proxies, and drops the answer. zig has no frameworks.
    printf '%s\n' '#define CFDictionaryRef void *' '#define SCDynamicStoreCopyProxies(store) 0' '#define CFRelease(value)' \
        >"$own/SystemConfiguration/SCDynamicStoreCopySpecific.h"
    cp "$src"/include/curl/*.h "$out/include/curl"
    case $system in
    linux) found=$(prefixed HAVE_ MSG_NOSIGNAL CLOCK_GETTIME_MONOTONIC PIPE2) ;;
    darwin) found=HAVE_MACH_ABSOLUTE_TIME ;;
    esac
    # shellcheck disable=SC2086 # a list of words
    configured "$src/lib/curl_config.h.in" $found "CURL_OS=\"$target\"" BUILDING_LIBCURL CURL_STATICLIB HTTP_ONLY \
        STDC_HEADERS $(prefixed USE_ GNUTLS IPV6 THREADS_POSIX) \
        $(prefixed CURL_DISABLE_ ALTSVC AWS BASIC_AUTH BEARER_AUTH BINDLOCAL COOKIES DIGEST_AUTH DOH FORM_API GETOPTIONS) \
        $(prefixed CURL_DISABLE_ HSTS IPFS KERBEROS_AUTH MIME NEGOTIATE_AUTH NETRC NTLM PROGRESS_METER WEBSOCKETS) \
        $(prefixed SIZEOF_ INT=4 CURL_SOCKET_T=4 LONG=8 LONG_LONG=8 OFF_T=8 CURL_OFF_T=8 SIZE_T=8 TIME_T=8) \
        $(prefixed HAVE_ ARPA_INET_H FCNTL_H NETDB_H NETINET_IN_H NETINET_TCP_H NET_IF_H POLL_H PTHREAD_H STDATOMIC_H) \
        $(prefixed HAVE_ STDBOOL_H STRINGS_H UNISTD_H) $(prefixed HAVE_SYS_ SELECT_H SOCKET_H STAT_H TIME_H TYPES_H) \
        $(prefixed HAVE_ ATOMIC BOOL_T FCNTL FCNTL_O_NONBLOCK FREEADDRINFO GETADDRINFO GETADDRINFO_THREADSAFE) \
        $(prefixed HAVE_ GETPEERNAME GETSOCKNAME GETTIMEOFDAY GMTIME_R IF_NAMETOINDEX INET_NTOP INET_PTON LONGLONG) \
        $(prefixed HAVE_ PIPE POLL POSIX_STRERROR_R RECV SA_FAMILY_T SELECT SEND SIGACTION SIGNAL SOCKET SOCKETPAIR) \
        $(prefixed HAVE_ SOCKADDR_IN6_SIN6_SCOPE_ID STRDUP STRERROR_R STRUCT_SOCKADDR_STORAGE STRUCT_TIMEVAL) \
        >"$own/curl_config.h"
    library libcurl "$1" "$small -DHAVE_CONFIG_H -D_GNU_SOURCE -I$own -I$out/include -I$src/lib" \
        $(sources "$src/lib" 'dict|dllmain|file|ftp.*|gopher|imap|.*ldap|mqtt|pop3|rtsp|smb|smtp|telnet|tftp') \
        $(sources "$src/lib/curlx") $(sources "$src/lib/vtls" 'mbedtls.*|openssl|rustls|schannel.*|wolfssl') \
        "$src/lib/vauth/vauth.c" "$src/lib/vquic/vquic.c"
    sed -i 's/^Libs: .*/& -lgnutls -lnettle/' "$out/lib/libcurl.pc"
}
