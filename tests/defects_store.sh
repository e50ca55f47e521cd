#!/bin/sh
# defects_store.sh - every deliberate defect of the log must be caught on the simulated disk, with small
# segments. See defects.sh. Environment: ARGS: arguments of the test.
. "$(dirname "$0")/defects.sh"
# shellcheck disable=SC2046 # a list of words
defects_of $(find src/store/log -name 'log*.c' | grep -vE 'receive|swapped|restored') # those: defects_lib.sh
flags="$flags -DST_SEGMENT_SIZE=4096"
library
segments=$(grep -lr --include='*.c' ST_SEGMENT_SIZE src)

caught_by() {
    # shellcheck disable=SC2086 # a list of words
    link test_log_sim "$1" $segments sim/*.c tests/log_model.c tests/log_cases.c tests/test_log_sim.c
    # shellcheck disable=SC2086 # a list of words
    if fails test_log_sim 60 ${ARGS:--q -n 1500}; then
        echo "$(grep -a '^scenario' "$dir/out" | tail -n 1 | cut -c11-70):" \
            "$(grep -a '^FAILED' "$dir/out" | tail -n 1 | cut -c9-100)"
    fi
}

try_all
