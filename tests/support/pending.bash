# shellcheck shell=bash
# pending.bash - what the tests of stopped work share.

load "${BASH_SOURCE[0]%/*}/helpers"

# The library of the soak: SOAK_CLOCK_S shifts the clock, and SOAK_DISK.full fills a directory's disk.
with_mishaps() {
    local library=$BATS_FILE_TMPDIR/preload.so
    [ "$(uname)" = Linux ] || skip "needs LD_PRELOAD"
    [[ $(ldd "$STRATA" 2>&1) == *libc.so* ]] || skip "needs a program that loads the C library"
    [[ $(ldd "$STRATA") != *libasan* ]] || skip "ASan has to be the first library"
    [ -f "$library" ] || cc -shared -fPIC -o "$library" "${BASH_SOURCE[0]%/*}/../soak/preload.c"
    export LD_PRELOAD=$library
}

# waits KIND TITLE: this is the only case, and `status` and `top` have it too
waits() {
    try 0 status --json
    json --arg kind "$1" '.data | .needs_you == 1 and .counts[$kind] == 1'
    try 0 top
    has "$output" "$2"
    try 0 pending
    has "$output" "$2"
}

nothing_waits() {
    try 0 pending
    same "$output" "nothing is pending"
}

# answer NAME: a person gives this answer to the first case that has it
answer() {
    local words
    mapfile -t words < <(strata pending --json | jq -r --arg name "$1" --arg typed "${2:-because}" \
        'first(.data.cases[].answers[] | select(.name == $name)).argv[] | sub("^TEXT$"; $typed)')
    person 0 "${words[@]}"
}

change_last_checksum() { # in place, so that the state does not count as a copy
    python3 -c 'import sys
with open(sys.argv[1], "r+b") as log:
    log.seek(log.read().rindex(b"\n") - 6)
    log.write(b"XX")' "$1"
}
