#!/bin/sh
# demo.sh - `make demo`: a shared folder; five failures, on plain files and on Strata; a short unattended run.
set -eu

cd "$(dirname "$0")/.."
build=${BUILD:-build}
dir=$build/demo

./scripts/deps.sh build
[ -x "$build/strata" ] || echo "The first build takes a few minutes."
./scripts/setup.sh "$build"
ninja -C "$build" strata
rm -rf "$dir"

status=0
./scripts/demo-share.sh "$build/strata" "$dir/share" || status=$?
echo
python3 -B bench/experiment/five_failures.py "$build/strata" "$dir" || status=$?
printf '\nFor rates, and a comparison with Git alone, see docs/internals/failure-rates.md.\n\n'
./scripts/demo-night.sh "$build/strata" "$dir/night" || status=$?

printf '\nLook around, for example:\n'
for command in pending 'log --ops'; do
    echo "  $build/strata --dir $dir/strata/desk/project $command"
done
echo "  $build/strata --dir $dir/night/shop report"
exit "$status"
