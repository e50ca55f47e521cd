#!/bin/sh
# defects_engines.sh - every deliberate defect of the ledger must be caught on the two engines. See
# defects.sh.
. "$(dirname "$0")/defects.sh"
defects_of src/ledger/*.c
defects=$(echo "$defects" | grep -vxF "$(tests/defects_redact.sh --list)") # it tries these
library
libs="$libs -lpthread"

caught_by() {
    link test_engines "$1" tests/test_engines.c tests/order_memory.c
    if fails test_engines 120; then
        failed_tests
    fi
}

try_all
