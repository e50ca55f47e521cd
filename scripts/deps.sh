#!/bin/sh
# deps.sh - installs the Debian packages that are missing, and says so; does nothing when all are
# there. Debian's Node.js is too old, so this installs none, and fails if the purpose needs a newer one.
#
#   scripts/deps.sh build    what the program and the demo need; clang: a compiler in place of an old GCC
#   scripts/deps.sh check    the quick tests too; check-long: all tests
#   scripts/deps.sh proof    Coq and OCaml; coverage: llvm; experiment: gnuplot; bench: Taskwarrior and Valgrind
#   scripts/deps.sh docs     MkDocs
#   scripts/deps.sh style    clang-format, clang-tidy, shellcheck, mypy, pyflakes; lint: Node.js too
#   scripts/deps.sh dist     what `make dist` needs, except micromamba; check-dist: its tests too
#   scripts/deps.sh guest    what tests/guest/ needs to build the Debian package, and to boot it in QEMU
set -eu

build="gcc libc6-dev meson ninja-build pkg-config libsqlite3-dev libjansson-dev libxxhash-dev
       libmd4c-dev libutf8proc-dev libyaml-dev nettle-dev libmicrohttpd-dev libgnutls28-dev libcurl4-openssl-dev
       python3-xstatic-dagre node-diff curl"
check="acl libcmocka-dev bats jq python3 git procps openssl strace libfuse3-dev"
[ "$(id -u)" -eq 0 ] || check="$check fuse3" # only root can mount without fusermount3
check_long="mandoc valgrind clang-22 libclang-rt-22-dev lld spin bubblewrap socat ripgrep zsh fish mount less vim-tiny
       rsync xfsprogs btrfs-progs bindfs exfat-fuse exfatprogs chromium xxd
       iproute2 nftables gh mkdocs python3-yaml openssh-client libnss-wrapper
       git-lfs git-crypt pre-commit cmake golang-go python3-venv python3-pip python3-pytest python3-setuptools python3-wheel"
style="clang-format clang-tidy-22 shellcheck mypy pyflakes3 jq"
dist="make git tcl jq dpkg-dev xz-utils"
check_dist="bats curl debootstrap lintian busybox-static qemu-user ruby"
guest="python3 mmdebstrap e2fsprogs qemu-system-x86"

case ${1:-build} in
build) wanted=$build ;;
clang) wanted="clang 18 or later" ;;
check) wanted="$build $check" ;;
check-long) wanted="$build $check $check_long" ;;
proof) wanted="$build libcmocka-dev coq ocaml-nox" ;;
coverage) wanted="$build $check $check_long llvm-22" ;;
experiment) wanted="$build python3 git gnuplot-nox" ;;
bench) wanted="$build libcmocka-dev bats python3 git taskwarrior unison time strace valgrind bubblewrap openssl iproute2 nftables openssh-client libnss-wrapper" ;;
docs) wanted=mkdocs ;;
style | lint) wanted=$style ;;
dist) wanted="$build $dist" ;;
check-dist) wanted=$check_dist ;;
guest) wanted="$build $dist $guest" ;;
*)
    echo "usage: scripts/deps.sh build|clang|check|check-long|proof|coverage|experiment|bench|docs|style|lint|dist|check-dist|guest" >&2
    exit 2
    ;;
esac

require_node() {
    major_min=26
    found=$(node --version 2>/dev/null) || found=
    major=${found%%.*}
    major=${major#v}
    [ "${major:-0}" -ge $major_min ] && command -v npm >/dev/null && return

    echo "deps.sh: this needs Node.js $major_min or later with npm, and the PATH has ${found:-no Node.js}." \
        "Install it from nodejs.org or conda-forge." >&2
    exit 1
}

case ${1:-build} in
check-long | coverage | experiment | bench | lint | dist | check-dist | guest) require_node ;;
esac

if ! command -v dpkg-query >/dev/null || ! command -v apt-get >/dev/null; then
    echo "deps.sh: this is not Debian; install the counterparts of these packages: $wanted"
    if command -v brew >/dev/null; then
        echo "deps.sh: for the build, run: brew install meson pkgconf sqlite jansson xxhash md4c utf8proc libyaml nettle" \
            "libmicrohttpd gnutls node && npm ci --prefix src/frontends/serve --ignore-scripts"
    fi
    exit 0
fi

installed() {
    [ "$(dpkg-query -W -f '${db:Status-Status}' "$1" 2>/dev/null)" = installed ] && return 0
    # Other packages provide these too.
    case $1 in
    pkg-config) command -v "$1" ;;
    libcurl4-openssl-dev) command -v curl-config ;;
    *) false ;;
    esac >/dev/null
}

# Says what an administrator has to do.
by_hand() {
    echo "deps.sh: $1 Missing are Debian packages; as root, run: apt-get install$missing" >&2
    exit 1
}

apt() {
    $as_root env DEBIAN_FRONTEND=noninteractive apt-get -qq "$@"
}

# shellcheck disable=SC2086 # lists of words
install_missing() { # install_missing PACKAGES
    missing=
    for package in $1; do
        installed "$package" || missing="$missing $package"
    done
    [ -n "$missing" ] || return 0

    as_root=
    if [ "$(id -u)" -ne 0 ]; then
        command -v sudo >/dev/null || by_hand "You are not root, and there is no sudo here."
        as_root=sudo
    fi
    echo "deps.sh: installing$missing"
    # The lists of packages may be older than the packages.
    apt install -y --no-install-recommends $missing >/dev/null 2>&1 || {
        apt update || by_hand "apt-get update failed."
        apt install -y --no-install-recommends $missing >/dev/null || by_hand "apt-get install failed."
    }
}

# Each distribution packages other versions of clang. This prints the newest that the build accepts, if there is one.
packaged_clang() {
    version=30
    while [ $version -ge 18 ]; do
        if LC_ALL=C apt-cache policy "clang-$version" 2>/dev/null | grep -q 'Candidate: [0-9]'; then
            echo "clang-$version"
            return
        fi
        version=$((version - 1))
    done
}

if [ "${1:-}" = clang ]; then
    wanted=$(packaged_clang)
    if [ -z "$wanted" ]; then # a new machine has no lists of packages
        as_root=$([ "$(id -u)" -eq 0 ] || echo sudo)
        apt update || true
        wanted=$(packaged_clang)
    fi
    [ -n "$wanted" ] || { echo "deps.sh: apt has no clang 18 or later. Install that or GCC 16, and run make again." >&2 && exit 1; }
fi

install_missing "$wanted"
