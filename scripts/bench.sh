#!/bin/sh
# bench.sh - runs the benchmarks of docs/internals/performance.md. DATA may name a folder with real trackers.
#
#   scripts/bench.sh BUILD_DIR [small]
#
# `small` is for CI, where no speed can be judged. It loads each benchmark, and runs one short section.
set -eu
cd "$(dirname "$0")/.."
build=${1:?build directory} size=${2:-}
export STRATA="$build/strata" NODE="$build/tests/serve/exchange/node"

# Under a name other than __main__, a script imports and defines everything, and measures nothing.
load() { # SCRIPT ARGUMENT...
    PYTHONPATH=$(dirname "$1") python3 -B -c 'import runpy, sys; del sys.argv[0]; runpy.run_path(sys.argv[0])' "$@"
    echo "$1 loads"
}

measure() { # SCRIPT ARGUMENT...
    if [ "$size" = small ]; then
        load "$@"
    else
        python3 -B "$@"
    fi
}

ninja -C "$build" tests/ledger/etcd/cluster_load tests/serve/exchange/node
measure bench/speeds.py "$STRATA" ${DATA:+--data "$DATA"}
measure bench/growth.py "$STRATA"
measure bench/jobs.py "$STRATA"
measure bench/landing.py "$STRATA"
measure bench/checks_ahead.py "$STRATA"
measure bench/failover.py "$STRATA"
measure bench/held_claims.py "$STRATA"
measure tests/serve/exchange/measure.py
measure bench/cluster.py "$build"

[ "$size" != small ] || python3 -B bench/speeds.py "$STRATA" --only mcp
