#!/bin/sh
# with_etcd.sh COMMAND... - runs a command beside one etcd, which listens on $STRATA_TEST_SOCKET only.
set -eu
etcd=${STRATA_ETCD:-$("$(dirname "$0")/../../../../../scripts/debian-tool.sh" etcd)}
dir=$(mktemp -d /tmp/strata-etcd-XXXXXX)
(cd "$dir" && exec "$etcd" --listen-client-urls unix://client:1 --advertise-client-urls unix://client:1 \
    --listen-peer-urls unix://localhost:2 --initial-advertise-peer-urls unix://localhost:2 \
    --initial-cluster default=unix://localhost:2 --heartbeat-interval 20 --election-timeout 100 \
    --unsafe-no-fsync) >"$dir/log" 2>&1 &
pid=$!
trap 'kill -9 $pid; wait $pid 2>/dev/null || :; rm -rf "$dir"' EXIT
trap 'exit 1' INT TERM
for _ in $(seq 1200); do
    ! grep -qs 'serving client traffic\|serving insecure' "$dir/log" || break
    kill -0 $pid || { cat "$dir/log" >&2 && exit 1; }
    sleep 0.05
done
STRATA_TEST_SOCKET=$dir/client:1 "$@"
