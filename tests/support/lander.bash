# shellcheck shell=bash
# lander.bash - what the tests of `strata land` share. Load it after helpers.bash.

# A repository `work` with main checked out. Its check fails if the files `bad`, or both `left` and
# `right`, exist. It counts its runs in $EFFECTS, and first runs $TOP/before if that exists.
in_repository() {
    program_alone
    TOP=$BATS_TEST_TMPDIR
    git_alone "$TOP"
    export XDG_CONFIG_HOME=$TOP/config XDG_STATE_HOME=$TOP/state EFFECTS=$TOP/runs TOP
    : >"$EFFECTS"
    cat >check <<'END'
#!/bin/sh
echo run >>"$EFFECTS"
[ ! -e "$TOP/before" ] || . "$TOP/before"
[ ! -e bad ] || { echo "bad is bad"; exit 1; }
[ ! -e left ] || [ ! -e right ] || { echo "left and right clash"; exit 1; }
END
    chmod +x check

    git -c init.defaultBranch=main init -q --template= work
    cd work || return
    seq 20 >file
    echo built >.gitignore
    git add . && git commit -qm start
    "$STRATA" init --new --name desk >/dev/null
    export STRATA_AGENT=ann
}

land_on() { # land_on TARGET [OPTION...]
    person 0 rules --check "$TOP/check" --land "$@"
}

# hand_in NAME SCRIPT [OPTION OF add...]: an agent runs the script in a work tree of its own, commits, and
# is done. Tasks count from 1.
hand_in() {
    local name=$1 script=$2 id
    shift 2
    id=$(strata add "$name" "$@")
    [ -d "$TOP/$name" ] || git worktree add -q -b "$name" "$TOP/$name" "${START:-main}"
    (
        cd "$TOP/$name" || exit
        export STRATA_AGENT=$name
        strata claim "$id" && eval "$script" && git add -A && git commit -q --allow-empty -m "$name" &&
            strata "done" "$id"
    ) >/dev/null
}

state_is() { # state_is TASK STATE
    same "$(strata show "$1" --json | jq -r .data.state)" "$2"
}

history_is() { # history_is SUBJECTS [BRANCH]: the oldest first
    same "$(git log --reverse --topo-order --format=%s "${2:-main}" | paste -sd,)" "$1"
}

cases_are() { # cases_are COUNT
    same "$(strata pending --json | jq '.data.cases | length')" "$1"
}

pins() {
    git "$@" for-each-ref refs/strata-landing
}

# at POINT SCRIPT STATUS: the script runs when the lander first comes to that point
at() {
    run --separate-stderr env STRATA_DIE_AT="$1" STRATA_THERE="unset STRATA_DIE_AT; $2" "$STRATA_MORTAL" land
    same "$status $stderr" "$3 $stderr"
}

killed_at() {
    run env STRATA_DIE_AT="$1" "$STRATA_MORTAL" land
    same "$status" 137
}

with_hub() {
    git clone -q --bare --template= . "$TOP/hub"
    git remote add origin "$TOP/hub"
    git fetch -q origin
}
