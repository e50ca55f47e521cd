#!/bin/sh
# defects_outages.sh - each checker that this machine has must reject a history of a cluster with one of these
# defects. docs/checkers.md has the table. See defects.sh. This one needs BUILD, and namespaces.
. "$(dirname "$0")/defects.sh"
choose "$(printf '%s\n' RELEASE_ANY_TOKEN MACHINE_TERM_BEFORE_LEARNT)"
: "${BUILD:?a build directory}"
PYTHONPATH=tests/soak python3 -Bc 'import network; network.enter_namespaces(); exit(not network.Network().delay_line)' || {
    echo "skipped: these defects show only with slow links and separate boot clocks"
    exit 77
}
program
of_program=$archives
ar rcs "$dir/serve.a" "$build"/src/serve/strata-serve.p/*.o
of_service="$dir/serve.a $build/src/serve/libstrata_parts.a $build/src/libstrata.a"
at_once=2

caught_by() {
    case $1 in
    '') return 0 ;; # without a defect, the histories are a test of their own
    ETCD_RESENT_RENAMED | MACHINE_RENEWAL_UNLEARNT) by=any ;; # on request: only Porcupine finds them
    *) by=all ;;
    esac
    archives=$of_program
    link strata "$1"
    archives=$of_service libs="-lmicrohttpd -lcurl -lgnutls $libs"
    link strata-serve "$1"
    TMPDIR=$dir python3 -B tests/histories/record.py "$dir/strata" --cluster --defective $by --kinds lock |
        sed -n 's/^rejected by //p'
}

try_all
