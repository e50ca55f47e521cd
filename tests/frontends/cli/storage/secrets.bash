# shellcheck shell=bash
# secrets.bash - what the tests of redaction share.

# The screen lets this one pass, so it reaches the records.
SECRET=Zq7xK9mabc123Tv8Bn3c

setup() {
    program_alone
    git_alone "$BATS_TEST_TMPDIR"
    in_workspace
    export EFFECTS=$BATS_TEST_TMPDIR/effects
    : >"$EFFECTS"
}

clean() { # clean PATH...: no file has the secret, in any spelling
    "$BATS_TEST_DIRNAME/../../../support/find_secret.py" "$SECRET" "$@"
}

redact() { # redact [OPTION...]
    try 0 redact - --yes "$@" <<<"$SECRET"
}

# shellcheck disable=SC2016 # for the inner shell
effect() { # effect KEY [TEXT] [OPTION...]: an operation that prints the text
    strata once --key "$1" "${@:3}" -- sh -c 'echo >>"$EFFECTS"; echo "$0"' "${2:-}"
}

leak() {
    strata fact set db url "postgres://ann:$SECRET@db" -q
    effect login "token $SECRET" >/dev/null
}

copy() { # copy NAME: another copy of the workspace, in ../NAME
    mkdir "../$1"
    strata --dir "../$1" init --new --name "$1" >/dev/null
    strata --dir "../$1" merge-state "$PWD" -q
}

clones() { # two clones of ../hub, with one workspace; goes into the first
    cd .. || return
    git init -q --bare hub
    for name in one two; do
        git init -q "$name"
        git -C "$name" remote add origin "$PWD/hub"
        (cd "$name" && strata init --name "$name" && strata sync origin --yes --ledger) >/dev/null
    done
    cd one || return
}

digest() {
    strata --dir "${1:-.}" status --json | jq -er .data.digest
}

ledger_head() {
    strata --dir "${1:-.}" log verify --json | jq -er '.data | "\(.position + 0) \(.head | ascii_downcase)"'
}

healthy() {
    try 0 --dir "${1:-.}" doctor
    # shellcheck disable=SC2154 # set by try
    [[ $output == *"nothing is damaged, but the replicas may differ"* ]] || has "$output" "in order"
}
