#!/bin/sh
# install-etcd.sh - the last step of `make install`. A cluster needs a newer etcd than Debian 12 has. So on that system,
# this puts the etcd of Debian 13 into PREFIX/libexec/strata. Strata uses it if PATH has no fitting one.
#
#   scripts/install-etcd.sh BUILD_DIR
set -eu

grep -qsx VERSION_CODENAME=bookworm /etc/os-release || exit 0
program=$(meson introspect "${1:?build directory}" --installed | tr '"' '\n' | grep '/strata-serve$' | tail -n 1)
[ -n "$program" ] || exit 0
spare=${DESTDIR:-}${program%/*/*}/libexec/strata/etcd
# Members may have run on it, so it must not be replaced by an older one.
[ ! -x "$spare" ] || exit 0

if etcd=$("$(dirname "$0")/debian-tool.sh" etcd); then
    install -D "$etcd" "$spare"
    echo "installed the etcd of Debian 13 as $spare, for \`strata cluster\`"
else
    echo "Strata is installed, but without etcd. Only \`strata cluster start\` needs it, and says how to get it." >&2
fi
