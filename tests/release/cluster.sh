#!/bin/sh
# cluster.sh - a member on x86-64 and a guest on arm64 form a cluster, and share its claims, operations and facts.
#
#   tests/release/cluster.sh STRATA_FOR_X86_64 STRATA_FOR_ARM64      in an empty directory
set -eux

intel=$1 arm=$2
STRATA_ETCD=${STRATA_ETCD:-$("$(dirname "$0")/../../scripts/debian-tool.sh" etcd)}
export STRATA_ETCD

# Strata starts its own programs, so the kernel has to hand them to QEMU. Since Linux 6.7, a user namespace can have its
# own rule for that. An older system needs the package qemu-user-binfmt.
if [ -n "${IN_OWN_NAMESPACE:-}" ]; then
    mkdir rules
    mount -t binfmt_misc none rules
    # The field e_machine of ELF.
    printf '%s' ":arm64:M:18:\\xb7\\x00::$(command -v qemu-aarch64):" >rules/register
elif ! "$arm" --version; then
    IN_OWN_NAMESPACE=1 exec unshare --map-root-user --mount "$0" "$@"
fi

unset STRATA_DIR STRATA_STATE_DIR STRATA_AGENT
mkdir box pi
top=$PWD net=127.$(($$ % 250 + 1)).38
# Without these files, the services end.
trap 'rm -f "$top"/*/.strata/cluster/machine' EXIT

box() {
    XDG_STATE_HOME=$top/box-state "$intel" -C "$top/box" "$@"
}

pi() {
    XDG_STATE_HOME=$top/pi-state STRATA_ETCD=no-etcd "$arm" -C "$top/pi" "$@"
}

eventually() {
    for _ in $(seq 600); do
        ! "$@" || return 0
        sleep 0.2
    done
    return 1
}

box --version --json | jq -e '.data | .processor == "x86_64" and .linking == "static"'
pi --version --json | jq -e '.data | .processor == "arm64" and .linking == "static"'
box init --new --name box
box cluster start --address "$net.1" --wait 3m
pi cluster join "$(box cluster invite pi --quiet)" --address "$net.2" --wait 3m
pi cluster status --json | jq -e '.data | .available and [.machines[] | .name, .role] == ["box", "member", "pi", "guest"]'

task=$(box add "paint the fence")
eventually pi show "$task"
pi next --agent bob --wait 1m | grep "paint the fence"
if box claim "$task" --agent ann; then
    exit 1
fi

pi once --key mail --agent bob --wait 1m -- sh -c "echo sent >>'$top/mails'"
box once --key mail --agent ann --wait 1m -- sh -c "echo sent >>'$top/mails'"
[ "$(cat mails)" = sent ]

pi fact set api port 8080 --agent bob
eventually box fact get api port
