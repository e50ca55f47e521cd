#!/bin/sh
# debian-tool.sh etcd|cbmc - prints the path of a program of Debian 13 that the tests need.
#
# Debian 12 has no CBMC, and its etcd is too old. The first call unpacks the packages into the user's cache.
# It installs nothing, so it needs no root, and starts no service.
set -eu

# shellcheck source=packaging/common.sh
. "$(dirname "$0")/../packaging/common.sh"

case ${1:-} in
etcd) packages="etcd-server etcd-client" ;;
cbmc) packages="cbmc minisat libc6 libstdc++6 libgcc-s1" ;;
*) die "usage: scripts/debian-tool.sh etcd|cbmc" ;;
esac
cache=${XDG_CACHE_HOME:-$(getent passwd "$(id -u)" | cut -d: -f6)/.cache}/strata-tests # tests change HOME
root=$cache/$1

apt_here() {
    apt-get -qq -o Dir::Etc::sourcelist="$PWD/sources" -o Dir::Etc::sourceparts=- -o Dir::State::lists="$PWD" \
        -o Dir::State::status=/dev/null -o Dir::Cache="$PWD" -o APT::Sandbox::User="$(id -un)" "$@" >&2
}

# Makes a program run with the C library that was unpacked beside it.
wrap() { # PROGRAM
    libraries=$(cd files && echo usr/lib/*-linux-*)
    mv "files/usr/bin/$1" "files/usr/bin/$1.real"
    cat >"files/usr/bin/$1" <<END
#!/bin/sh
exec "$root/$libraries"/ld-linux-*.so.* --library-path "$root/$libraries:$root/usr/lib" "\$0.real" "\$@"
END
    chmod +x "files/usr/bin/$1"
}

mkdir -p "$cache"
exec 9>"$root.lock"
flock 9
if [ ! -d "$root" ]; then
    scratch=$(mktemp -d "$root.XXXXXX")
    trap 'rm -rf "$scratch"' EXIT
    cd "$scratch"
    archive=$(debian_archive)
    echo "deb [signed-by=/usr/share/keyrings/debian-archive-keyring.gpg] $archive trixie main" >sources
    apt_here update
    # shellcheck disable=SC2086 # a list of words
    apt_here download $packages
    for package in *.deb; do
        dpkg -x "$package" files
    done
    [ "$1" != cbmc ] || wrap cbmc
    mv files "$root"
fi
echo "$root/usr/bin/$1"
