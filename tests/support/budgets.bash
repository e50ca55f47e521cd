# shellcheck shell=bash
# budgets.bash - shared by the tests of budgets.

load "${BASH_SOURCE[0]%/*}/helpers"

setup() {
    program_alone
    in_workspace
    export EFFECTS=$BATS_TEST_TMPDIR/effects
    touch "$EFFECTS"
    # shellcheck disable=SC2016,SC2034 # for the tests; its shell expands it
    pay=(sh -c 'echo "$STRATA_AMOUNT" >>"$EFFECTS"')
    strata budget set ads 100 EUR --per year
}

stands() { # stands SPENT SET_ASIDE [BUDGET]
    same "$(strata budget "${3:-ads}" --json | jq -r '.data.budgets[0] | "\(.spent) \(.set_aside)"')" "$1 $2"
}

# answer KIND NAME [TEXT]: a person gives that answer to the first case of this kind
answer() {
    local words
    mapfile -t words < <(strata pending --json | jq -r --arg kind "$1" --arg name "$2" \
        'first(.data.cases[] | select(.kind == $kind)).answers[] | select(.name == $name).argv[]')
    [ "${#words[@]}" -gt 0 ]
    person 0 "${words[@]/#TEXT/${3:-}}"
}
