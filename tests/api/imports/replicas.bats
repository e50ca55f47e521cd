#!/usr/bin/env bats
# replicas.bats - the base of an import travels with the workspace.
# shellcheck disable=SC2154 # bats sets $stderr

load ../../support/helpers

setup_file() {
    make_hub
}

setup() {
    program_alone
    git_alone "$BATS_TEST_TMPDIR"
    git clone -q --bare "$BATS_FILE_TMPDIR/hub" hub
}

join() { # join NAME
    git clone -q hub "$1"
    strata -C "$1" init --name "$1" >/dev/null
    strata -C "$1" sync origin --yes
    printf '%s\n' '- [ ] [key:a] [priority:1] Dig' '- [ ] [key:b] Sow' >"$1/list.md"
}

import_in() { # import_in NAME [OPTION...]
    try 0 -C "$1" import "$1/list.md" "${@:2}"
}

@test "another replica keeps a user's edits too, and two imports at once leave no conflict of their own" {
    join desk
    import_in desk
    strata -C desk update 1 --priority 0 --state held
    strata -C desk sync
    join laptop
    import_in laptop --json
    json '.data | .same == 2 and .held == 1 and .records == 0'

    sed -i 's/Sow/Sow beans/' desk/list.md
    sed -i 's/Sow/[priority:3] Sow/' laptop/list.md
    import_in desk
    import_in laptop
    for name in desk laptop desk; do strata -C "$name" sync; done
    try 0 -C desk list --json
    json '.data | sort_by(.seq) | map([.title, .priority]) == [["Dig", 0], ["Sow beans", 3]]'
    try 0 -C desk pending
    hasnt "$output" "2 places"
}

@test "tasks that two replicas have imported before a sync count once" {
    join desk
    join laptop
    import_in desk
    import_in laptop
    for name in desk laptop desk; do strata -C "$name" sync; done
    import_in desk --json
    json '.data | .same == 2 and (has("changes") | not)'
}
