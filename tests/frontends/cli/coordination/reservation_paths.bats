#!/usr/bin/env bats
# reservation_paths.bats - a reservation is found by its path, from any directory.

load ../../../support/helpers

setup() {
    program_alone
    in_workspace git
}

nothing_is_reserved() {
    try 0 reserve list --json
    json '.data == []'
}

@test "a path and its token release a reservation from any directory" {
    mkdir sub
    token=$(strata reserve 'lib/**')
    try 3 -C sub reserve release other --token "$token"
    try 0 -C sub reserve release 'lib/**' --token "$token"
    try 0 reserve release a.c --token "$(strata -C sub reserve a.c)"
    nothing_is_reserved
}

@test "a path that became a directory is renewed, and either token releases it" {
    for which in 0 1; do
        tokens=("$(strata reserve "out$which")" "$(mkdir "out$which" && strata reserve "out$which")")
        try 0 reserve release "out$which" --token "${tokens[which]}"
        nothing_is_reserved
    done
}
