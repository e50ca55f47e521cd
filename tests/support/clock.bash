# shellcheck shell=bash
# clock.bash - the fake clock of suspended.c. A test sets a deadline that even a slow machine meets, and then
# advances the clock past it. That wakes no process which waits in the kernel, such as the guardian of a lock.

# From here on, $STRATA reads the fake clock. The commands that it starts can call pass_time too.
use_fake_clock() {
    [ "$(uname)" = Linux ] || skip "the fake clock needs a linker with --wrap"
    local dir=$BATS_TEST_TMPDIR/clock
    STRATA=${STRATA_MORTAL:?path of the program with the fake clock}
    export STRATA_PASSED=$dir/passed STRATA_SUSPENDED=$dir/suspended STRATA_CLOCK_AHEAD=$dir/ahead

    mkdir "$dir"
    printf '#!/bin/sh\n%s\npass_time "$@"\n' "$(declare -f pass_time)" >"$dir/pass_time"
    chmod +x "$dir/pass_time"
    PATH=$dir:$PATH
}

# Advances all clocks, or only that of $STRATA_SUSPENDED or $STRATA_CLOCK_AHEAD.
# An empty file would set the clock back, so the file is replaced in one step.
pass_time() { # pass_time SECONDS [FILE]
    local file="${2:-$STRATA_PASSED}" before=0
    [ ! -e "$file" ] || read -r before <"$file"
    echo $((before + $1)) >"$file.new"
    mv "$file.new" "$file"
}

# A script that outlasts a timeout of a minute. Strata may start to count only after the script has started,
# so a single jump could come too early.
outlast_timeout='for _ in $(seq 200); do pass_time 20; sleep 0.1; done'

was_renewed() { # was_renewed COUNT: the ledger has at least so many renewals of a lease
    [ "$("$STRATA" log --ops --limit 0 | grep -c "renewed the lease")" -ge "$1" ]
}
