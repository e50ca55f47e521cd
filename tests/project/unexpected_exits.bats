#!/usr/bin/env bats
# unexpected_exits.bats - support/unexpected_exits.bash, with a Strata that crashes in `list`.
# shellcheck disable=SC2016

load ../support/helpers

setup() {
    program_alone
    in_workspace
    printf '#!/bin/sh\nulimit -c 0\n[ "$1" != list ] || kill -SEGV $$\nexec "%s" "$@"\n' "$STRATA" >crashing
    chmod +x crashing
}

write_cases() { # write_cases BODY...
    local body count=0
    {
        echo "load '$BATS_TEST_DIRNAME/../support/helpers'"
        echo 'setup() { program_alone; }'
        echo 'teardown() { echo >>teardowns; [ -z "${BREAKS:-}" ]; }'
        for body; do
            printf '@test "case %d" {\n%s\n}\n' $((++count)) "$body"
        done
    } >cases.bats
}

run_cases() { # run_cases PROGRAM
    run env STRATA="$1" "$BATS_ROOT/bin/bats" --tap cases.bats
}

@test "a crash fails a case that asserts only an absence, and its teardown still runs" {
    write_cases 'hasnt "$(strata list --all)" secret' \
        'same "$(strata list | cat)" ""' \
        'same "$("$STRATA" list)" ""' \
        'on() { (cd . && env "$STRATA" "$@"); }; same "$(on list | cat)" ""' \
        'run ! "$STRATA" list --wrong'
    run_cases "$STRATA"
    same "$(grep -c '^ok' <<<"$output")" 5

    run_cases "$PWD/crashing"
    same "$(grep -c '^not ok' <<<"$output")" 5
    has "$output" "unexpected crash by SIGSEGV (exit code 139): strata list --all"
    has "$output" "cases.bats:5"
    [ "$(wc -l <teardowns)" -eq 10 ]
}

@test "a usage error fails a case unless the case expects it" {
    write_cases 'hasnt "$(strata log --wrong)" secret' \
        'try 2 log --wrong; run ! strata log --wrong; try 139 list' \
        'same "$(MAY_EXIT=2 strata log --wrong)" ""; same "$(strata fact get no such)" ""'
    run_cases "$PWD/crashing"
    same "$(grep '^not ok' <<<"$output")" "not ok 1 case 1"
    has "$output" "unexpected usage error (exit code 2): strata log --wrong"
    has "$output" "MAY_EXIT=2 strata"
}

@test "a failure of a command, of run or of the teardown still fails a case" {
    write_cases 'strata fact get no such; true' 'run ! true; true' 'BREAKS=1'
    run_cases "$STRATA"
    same "$(grep -c '^not ok' <<<"$output")" 3
}
