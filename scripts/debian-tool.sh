#!/bin/sh
# debian-tool.sh etcd|cbmc|jq|promtool - prints the path of a program of Debian 13 that the tests need.
#
# Debian 12 has no CBMC, its etcd is too old, and its jq is slow. The first call unpacks the packages into the user's
# cache. It installs nothing, so it needs no root, and starts no service.
set -eu

HOME=$(getent passwd "$(id -u)" | cut -d: -f6) # tests change it
# shellcheck source=packaging/common.sh
. "$(dirname "$0")/../packaging/common.sh"

unpack() { # DIRECTORY PACKAGE...
    mkdir "$1/apt"
    cd "$1/apt"
    shift
    apt_of_debian_13 deb update
    apt_of_debian_13 deb download "$@"
    for package in *.deb; do
        dpkg -x "$package" ..
    done
    cd ..
    rm -r apt
}

# These programs need the C library of their own release, so a script starts them with it.
unpack_with_libc() { # DIRECTORY PROGRAM PACKAGE...
    directory=$1 program=$2
    shift 2
    unpack "$directory" "$@" libc6
    libraries=$(echo "$directory"/usr/lib/*-linux-*)
    mv "usr/bin/$program" "usr/bin/$program.real"
    cat >"usr/bin/$program" <<END
#!/bin/sh
exec "$libraries"/ld-linux-*.so.* --library-path "$libraries:$directory/usr/lib" "\$0.real" "\$@"
END
    chmod +x "usr/bin/$program"
}

case ${1:-} in
etcd) directory=$(cached trixie-etcd unpack etcd-server etcd-client) ;;
cbmc) directory=$(cached trixie-cbmc unpack_with_libc cbmc cbmc minisat libstdc++6 libgcc-s1) ;;
jq) directory=$(cached trixie-jq unpack_with_libc jq jq libjq1 libonig5) ;;
promtool) directory=$(cached trixie-promtool unpack promtool) ;;
*) die "usage: scripts/debian-tool.sh etcd|cbmc|jq|promtool" ;;
esac
echo "$directory/usr/bin/$1"
