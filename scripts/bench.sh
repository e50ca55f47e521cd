#!/bin/sh
# bench.sh - `make bench`: builds what the benchmarks need, and lets bench/performance.py write the tables of
# docs/internals/performance.md. DATA may name a folder with real trackers.
#
#   scripts/bench.sh BUILD_DIR [--small] [TABLE...]
#
# --small leaves the page alone. Without a TABLE it is for `make check-all`: it loads each benchmark, and runs the quickest ones.
set -eu
cd "$(dirname "$0")/.."
build=${1:?build directory}
shift

# Under a name other than __main__, a script imports and defines everything, and measures nothing.
load() { # SCRIPT
    PYTHONPATH=bench python3 -B -c 'import runpy, sys; del sys.argv[0]; runpy.run_path(sys.argv[0])' "$1" "$build"
    echo "$1 loads"
}

# If a tool cannot be installed, only the benchmark that needs it fails.
install_tools() {
    scripts/deps.sh bench || true
    [ -n "${STRATA_SSHD:-}" ] || STRATA_SSHD=$(scripts/with-tools.sh --sshd) || STRATA_SSHD=/usr/sbin/sshd
    [ -n "${STRATA_GITEA:-}" ] || STRATA_GITEA=$(scripts/with-tools.sh --gitea) || true
    export STRATA_SSHD STRATA_GITEA
    [ -d "$build/peers/node_modules/backlog.md" ] ||
        npm install --silent --ignore-scripts --prefix "$build/peers" backlog.md@1.52.0 || true
}

if [ "$*" = --small ]; then
    for script in bench/*.py; do
        load "$script"
    done
    set -- --small speeds landing worktrees growth pushes git_ledger contention job_start session_start
else
    install_tools
fi

scripts/setup.sh "$build"
ninja -C "$build" programs fleet tests/strata_mortal tests/growth/aged tests/engine/strong/ledger/etcd/cluster_load tests/frontends/serve/exchange/node \
    tests/engine/strong/ledger/git/git_history
exec python3 -B bench/performance.py "$build" "$@"
