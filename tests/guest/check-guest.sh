#!/bin/sh
# check-guest.sh - builds Strata's Debian package, and runs both tests of it in a guest. It needs root.
#
#   check-guest.sh BUILD     BUILD/guest gets the package, the disks and the logs
#
# The package is that of `make dist`, from the same build directory.
set -eu
cd "$(dirname "$0")/../.."
build=${1:?build directory}
work=$build/guest

scripts/deps.sh guest
rm -rf --one-file-system "$work"
mkdir -p "$work"
packaging/debian.sh "$build-dist/debian" "$work"
old_program=$(tests/compat/build-old.sh "$build/old")

status=0
tests/guest/service_life.py "$work/service_life" "$work"/strata_*.deb "$old_program" || status=1
tests/guest/power_cuts.py "$work/power_cuts" "$work"/strata_*.deb || status=1
exit "$status"
