# shellcheck shell=bash
# several.bash - a plain folder with the repositories lib (main) and api (master). Load helpers.bash and run.bash first.

commit_in() { # commit_in REPOSITORY SUBJECT
    git -C "$1" add -A
    git -C "$1" commit -qm "$2"
}

in_folder_of_repositories() {
    program_alone
    git_alone "$BATS_TEST_TMPDIR"
    export TOP=$BATS_TEST_TMPDIR EFFECTS=$BATS_TEST_TMPDIR/effects STRATA
    unset XDG_STATE_HOME XDG_CONFIG_HOME
    touch "$EFFECTS"
    mkdir "$TOP/shop"
    cd "$TOP/shop" || return
    git init -q -b main lib
    git init -q -b master api
    echo 1 >lib/version
    echo 1 >api/needs
    commit_in lib Begin
    commit_in api Begin
}

# The check passes only if both change together.
land_in_both() { # land_in_both [OPTION...]
    "$STRATA" init --new --name desk >/dev/null
    person 0 rules --land lib:main,api:master --check 'cmp lib/version api/needs'
    [ $# = 0 ] || person 0 rules "$@"
}

subjects() { # subjects REPOSITORY
    git -C "$1" log --format=%s | paste -sd'|'
}

versions() {
    echo "$(git -C lib show main:version) $(git -C api show master:needs)"
}

checkouts_are_clean() {
    same "$(git -C lib status --short)$(git -C api status --short)" ""
}

kept_worktree() { # kept_worktree TASK
    echo "$HOME"/.local/state/strata/trees/*/"$1"
}
