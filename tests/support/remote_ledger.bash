# shellcheck shell=bash
# remote_ledger.bash - clones whose ledger is on the bare repository `hub`. Load helpers.bash first, call make_hub
# in setup_file, and end_clones in teardown. No background process runs unless a test allows it.

LEDGER_REF=refs/strata/ledger

begin_clones() {
    program_alone
    git_alone "$BATS_TEST_TMPDIR"
    export TOP=$BATS_TEST_TMPDIR EFFECTS=$BATS_TEST_TMPDIR/effects STRATA STRATA_AGENT=ann
    unset XDG_STATE_HOME XDG_CONFIG_HOME
    touch "$EFFECTS"
    cp -r "$BATS_FILE_TMPDIR/hub" hub
    clone a
}

# `a` has moved the ledger, and `b` has joined. The test goes on in `a`.
two_clones() {
    begin_clones
    person 0 coordinator move --to-remote origin --yes
    clone b
    on a
}

on() { # on CLONE
    cd "$TOP/$1" || return
}

# A lock that cannot be opened keeps the background process from starting.
clone() { # clone NAME [REPOSITORY]
    git clone -q "$TOP/${2:-hub}" "$TOP/$1"
    on "$1"
    strata init --name "$1" >/dev/null 2>&1
    mkdir -p .git/strata/strong/git/background.lock
}

allow_background() {
    rmdir .git/strata/strong/git/background.lock
}

background_has_ended() {
    ! pgrep -f "ledger-background --state-dir $(realpath "$TOP")/" >/dev/null
}

# A background process ends when its lock is gone. One that is only starting creates the lock anew, so each try
# removes it.
dismiss_background() {
    rm -rf "$TOP"/{*/.git,*.git,*/.claude/.git}/strata/strong/git/background.lock
    background_has_ended
}

end_clones() {
    patiently dismiss_background
}

# From then on, only the test's commands fetch and push there.
forbid_background() { # forbid_background FOLDER
    patiently dismiss_background
    mkdir "$1/.git/strata/strong/git/background.lock"
}

patiently() { # patiently COMMAND...: a minute at least
    eventually "$@" || eventually "$@" || eventually "$@" || eventually "$@" || eventually "$@" || eventually "$@"
}

tip() {
    git -C "$TOP/hub" rev-parse "$LEDGER_REF"
}

pushes() {
    git -C "$TOP/hub" rev-list --count "$LEDGER_REF"
}

effect() { # effect STATUS KEY [OPTION...]
    try "$1" once --key "$2" "${@:3}" -- sh -c "echo $2 >>'$EFFECTS'; echo result of $2"
}

# The scripts take the place of the next pushes, one each. In them, `push` is the real one, and `keep` saves it as $TOP/late.
on_next_pushes() { # on_next_pushes SCRIPT...
    local real script number=0
    PATH=${PATH#"$TOP/shim:"}
    real=$(command -v git)
    mkdir -p "$TOP/shim/scripts"
    for script in "$@"; do
        number=$((number + 1))
        echo "$script" >"$TOP/shim/scripts/$number"
    done
    cat >"$TOP/shim/git" <<END
#!$BASH
words=("$real" "\$@")
push() { "\${words[@]}"; }
keep() { printf '%q ' "\${words[@]}" >"$TOP/late"; }
set -- "$TOP"/shim/scripts/*
[[ \${words[*]} == *" push "* && -e \$1 ]] || exec "\${words[@]}"
script=\$(<"\$1")
rm "\$1"
eval "\$script"
END
    chmod +x "$TOP/shim/git"
    PATH=$TOP/shim:$PATH
}

mirror() { # mirror NAME: a copy of the hub with all its refs
    git clone -q --mirror "$TOP/hub" "$TOP/$1"
}

# This clone's `origin` becomes a new, empty repository.
new_host() { # new_host NAME
    git init -q --bare --template= "$TOP/$1"
    git remote set-url origin "$TOP/$1"
}

move_ledger() { # move_ledger STATUS [OPTION...]
    person "$1" coordinator move --to-remote origin --yes "${@:2}"
}

archive_all() {
    person 0 archive --older-than 1ms --drop --force --yes
}

hub_checks() { # hub_checks SCRIPT: for each pushed commit $new. What it prints declines the push.
    mkdir -p "$TOP/hub/hooks"
    printf '#!/bin/sh\nwhile read -r _ new _; do\n(%s) 2>/dev/null | grep . && exit 1\ndone\nexit 0\n' "$1" \
        >"$TOP/hub/hooks/pre-receive"
    chmod +x "$TOP/hub/hooks/pre-receive"
}

hub_scans_for() { # hub_scans_for TEXT
    hub_checks "git rev-list --objects \$new --not --all | cut -d' ' -f1 | git cat-file --batch |
        grep -aq '$1' && echo Push cannot contain secrets"
}

# A shallow checkout, as a CI job has it. The test goes on there.
job() { # job NAME [OPTION of init...]
    git clone -q --depth 1 --template= "file://$TOP/hub" "$TOP/$1"
    on "$1"
    try 0 init --name "$1" "${@:2}"
    mkdir -p .git/strata/strong/git/background.lock
}

destroy() { # destroy CLONE
    cd "$TOP" && rm -rf "${TOP:?}/$1"
}

hub_bytes() {
    git -C "$TOP/hub" cat-file --batch-all-objects --batch-check='%(objectsize)' | awk '{ n += $1 } END { print n }'
}

# How many writers the ledger's last batch names. Each has four numbers in the line after the entries.
writer_count() {
    git -C "$TOP/hub" show "$LEDGER_REF:batch" | awk 'after_entries { print NF / 4; exit } $0 == "" { after_entries = 1 }'
}

# Makes the ref as long as many heartbeats would. The last batch must have no entries.
repeat_last_batch() { # repeat_last_batch COUNT
    local number
    for number in $(seq "$1"); do
        printf 'commit %s\ncommitter t <t@example.org> 0 +0000\ndata 0\n' "$LEDGER_REF"
        [ "$number" != 1 ] || echo "from $LEDGER_REF^0"
    done | git -C "$TOP/hub" fast-import --quiet
}
