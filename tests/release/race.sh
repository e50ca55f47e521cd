#!/bin/sh
# race.sh - in a bare system: the race of tests/fleet (/fleet), and one of the installed program.
set -eu

mkdir -p /data/here
cd /data/here
strata init --new --name here
/fleet --dir /data --processes 8 --seconds 2
for agent in a b c d e f g h; do
    for round in 1 2 3 4 5; do
        strata add "from $agent, $round"
        strata next -q --wait 30s --agent "$agent$round" >>claimed
        strata once -q --key effect --wait 30s --agent $agent -- sh -c 'echo ran >>effects'
    done &
done >/dev/null
wait
[ "$(sort -u claimed | wc -l)" -eq 40 ]
[ "$(cat effects)" = ran ]
strata doctor
