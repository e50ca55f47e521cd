#!/bin/sh
# defects_faults.sh - tests/faults must catch an error that the program swallows. See defects.sh.
. "$(dirname "$0")/defects.sh"
defects_named FAULT
program

caught_by() {
    [ -n "$1" ] || return 0 # without a defect it is a test of its own
    link strata "$1"
    $cc -shared -fPIC tests/faults/failing_malloc.c -o "$dir/malloc.so"
    tests/faults/every_call.py "$dir/strata" "$dir/malloc.so" prime | sed -n 's/^FINDING //p' | sed -n 1p | cut -f 1,2
}

try_all
