#!/bin/sh
# debian-tool.sh etcd|cbmc - prints the path of a program of Debian 13 that the tests need.
#
# Debian 12 has no CBMC, and its etcd is too old. The first call unpacks the packages into the user's cache.
# It installs nothing, so it needs no root, and starts no service.
set -eu

HOME=$(getent passwd "$(id -u)" | cut -d: -f6) # tests change it
# shellcheck source=packaging/common.sh
. "$(dirname "$0")/../packaging/common.sh"

apt_here() {
    apt-get -qq -o Dir::Etc::sourcelist="$PWD/sources.list" -o Dir::Etc::sourceparts=/dev/null \
        -o Dir::State::lists="$PWD/lists" -o Dir::State::status=/dev/null -o Dir::Cache="$PWD" \
        -o APT::Sandbox::User="$(id -un)" "$@"
}

unpack() { # DIRECTORY PACKAGE...
    mkdir -p "$1/apt/lists"
    cd "$1/apt"
    shift
    archive=$(debian_archive)
    echo "deb [signed-by=/usr/share/keyrings/debian-archive-keyring.gpg] $archive trixie main" >sources.list
    apt_here update
    apt_here download "$@"
    for package in *.deb; do
        dpkg -x "$package" ..
    done
    cd ..
    rm -r apt
}

# CBMC needs the C library of its own release.
unpack_cbmc() { # DIRECTORY
    unpack "$1" cbmc minisat libc6 libstdc++6 libgcc-s1
    libraries=$(echo "$1"/usr/lib/*-linux-*)
    mv usr/bin/cbmc usr/bin/cbmc.real
    cat >usr/bin/cbmc <<END
#!/bin/sh
exec "$libraries"/ld-linux-*.so.* --library-path "$libraries:$1/usr/lib" "\$0.real" "\$@"
END
    chmod +x usr/bin/cbmc
}

case ${1:-} in
etcd) directory=$(cached trixie-etcd unpack etcd-server etcd-client) ;;
cbmc) directory=$(cached trixie-cbmc unpack_cbmc) ;;
*) die "usage: scripts/debian-tool.sh etcd|cbmc" ;;
esac
echo "$directory/usr/bin/$1"
