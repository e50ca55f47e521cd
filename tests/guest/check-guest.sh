#!/bin/sh
# check-guest.sh - builds Strata's Debian package, and runs both tests of it in a guest. It needs root.
#
#   check-guest.sh BUILD     BUILD/guest gets the package, the disks and the logs
#
# The package is that of `make dist`, from the same build directory. Afterwards, this runs the power cuts with 0.10.0:
#
#   tests/guest/power_cuts.py --old build/guest/old build/guest/strata_*.deb build/old/0.10.0/strata
set -eu
cd "$(dirname "$0")/../.."
build=${1:?build directory}
work=$build/guest

scripts/deps.sh guest
rm -rf --one-file-system "$work"
mkdir -p "$work"
packaging/debian.sh "$build-dist/debian" "$work"
old_program=$(tests/compat/build-old.sh "$build/old" 0.10.0)

status=0
for test in service_life power_cuts; do
    "tests/guest/$test.py" "$work/$test" "$work"/strata_*.deb "$old_program" || status=1
done
exit "$status"
