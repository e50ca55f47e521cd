#!/usr/bin/env bats
# v11-git-hooks.bats - the hooks, holds and refspecs of a clone that 0.10.0 has set up.

load ../support/beside_git

# The hooks name the program by its path, so an upgrade has to replace that file.
share_with_old() {
    find_old 0.10.0
    new=$STRATA
    STRATA=$TOP/fakes/strata
    cp "$old" "$STRATA"
    share_notes
}

upgrade() {
    ln -sf "$new" "$STRATA"
}

@test "it works as before, and the next share adds the hooks without a step" {
    share_with_old
    echo '- rent' >>a/notes.md
    exchange
    git -C a restore notes.md
    exchange
    before=$(strata -C a pending --json | jq -c '[.data.cases[].id]')
    has "$before" file:

    upgrade
    exchange
    same "$(strata -C a pending --json | jq -c '[.data.cases[].id]')" "$before"
    strata -C a track --take notes.md
    is_complete b
    [ ! -e b/.git/hooks/post-index-change ]

    join --json
    json '.data.steps == []'
    run ! grep '\^refs.*\*' b/.git/config
    errand_is_done_on b a
}

@test "the new service adds the hooks, but not one that the user has removed" {
    share_with_old
    run_service_until b grep -qF '^refs/strata/*' b/.git/config
    rm b/.git/hooks/pre-push

    upgrade
    run_service_until b test -e b/.git/strata-hooks
    [ -x b/.git/hooks/post-index-change ]
    [ ! -e b/.git/hooks/pre-push ]
    run ! grep 'refs/strata/.*\*' b/.git/config
    try 0 -C b pending --json
    json '.data.cases | map([.kind, .subject, .evidence.replica.name, .answers[].name]) == [["replica", "git-hooks", "b", "install", "accept"]]'
}

@test "a clone with core.hooksPath has no item before an installation, and uninit removes the old setup" {
    git init -q a
    git -C a config core.hooksPath "$TOP/hooks"
    share_with_old
    upgrade
    exchange
    nobody_asks

    person 0 -C b uninit
    run ! grep -r 'refs/strata\|strata: begin' b/.git/config b/.git/hooks
}
