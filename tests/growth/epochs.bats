#!/usr/bin/env bats
# epochs.bats - restarts do not make everyday commands slower. Valgrind counts the instructions.
#
#   STRATA=$PWD/build/strata MANY_EPOCHS=$PWD/build/tests/growth/many_epochs bats tests/growth/epochs.bats
#
# With STRATA_FULL_SIZE=1, there are 4,000 epochs, and the figures are printed.

load ../support/helpers

EPOCHS=1000
[ -z "${STRATA_FULL_SIZE:-}" ] || EPOCHS=4000

setup() {
    program_alone
    export STRATA_AGENT=ann
    cd "$BATS_TEST_TMPDIR" || return
}

# workspace DIRECTORY RESTARTS: the same facts and tasks, written before so many restarts
workspace() {
    mkdir "$1"
    strata init --new "$1"
    strata -C "$1" fact set api port 8080
    strata -C "$1" once --key first -- true
    echo first >"$1/notes.md"
    strata -C "$1" track notes.md
    for n in 1 2 3 4 5 6; do strata -C "$1" add "task $n"; done
    "$MANY_EPOCHS" "$2" "$1/.strata" "$1/.strata/strong"

    # The first commands after a restart read the new epoch's context.
    strata -C "$1" fact set api host here
    strata -C "$1" once --key second -- true
    strata -C "$1" status
}

instructions() { # instructions DIRECTORY ARGUMENT...
    valgrind --tool=callgrind --callgrind-out-file=counted --log-file=valgrind.log \
        "$STRATA" -C "$@" >out 2>&1 || { cat out >&2; return 1; }
    sed -n 's/^summary: //p' counted
}

@test "everyday commands take at most 1.3 times the instructions of one epoch" {
    command -v valgrind >/dev/null || skip "needs valgrind"
    [ -z "${STRATA_SANITIZE:-}" ] || skip "valgrind cannot run a sanitized program"
    # It reads as many more pages of the index, but starts with far fewer instructions.
    linking=$(strata --version --json | jq -r .data.linking)
    [ "$linking" != static ] || skip "the ratio is that of the dynamic program"
    workspace one 0 >/dev/null
    workspace many $((EPOCHS - 1)) >/dev/null
    same "$(find many/.strata/log -mindepth 1 -maxdepth 1 | wc -l)" "$EPOCHS"

    slow=
    for line in "fact set api port 9090" "fact get api port" "history api" "add more" ready "show 1" next \
        "done 1" "send ann hello" inbox "beat busy" "count builds +1" "append notes.md line" prime status \
        pending "once --key third -- true" "lock acquire build"; do
        few=$(instructions one $line)
        lots=$(instructions many $line)
        [ -z "${STRATA_FULL_SIZE:-}" ] || echo "# $line: $few and $lots, $((lots * 100 / few))%" >&3
        ((lots * 10 <= few * 13)) || slow+="$line: $few and $lots instructions; "
    done
    same "$slow" ""

    try 0 -C many status --json
    json ".data.log_bytes == $(cat many/.strata/log/*/* | wc -c) and .data.replicas[0].records == .data.records"

    # The value from before the restarts was in the writer's context.
    try 0 -C many fact get api port --json
    json '.data.value == "9090" and (.data.pending | not)'
}
