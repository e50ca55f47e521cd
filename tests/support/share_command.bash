# share_command.bash - two folders and an empty remote, for the tests of `strata share`.

setup_file() {
    make_hub
}

# The remote `hub` is empty. The service manager only notes whether the unit runs.
setup() {
    program_alone
    git_alone "$BATS_TEST_TMPDIR"
    export TOP=$BATS_TEST_TMPDIR HUB=$BATS_TEST_TMPDIR/hub TMPDIR=$BATS_TEST_TMPDIR/tmp PATH=$PWD/fakes:$PATH
    unset XDG_STATE_HOME XDG_CONFIG_HOME SSH_AUTH_SOCK
    mkdir a b fakes tmp
    git -c init.defaultBranch=main init -q --bare --template= hub
    cat >fakes/systemctl <<'END'
#!/bin/sh
for unit; do :; done
case $2 in
enable) touch "$HOME/runs-${unit##*/}" ;;
stop) rm -f "$HOME/runs-${unit##*/}" ;;
is-active) [ -e "$HOME/runs-${unit##*/}" ] ;;
esac
END
    chmod +x fakes/systemctl
    ln -s /bin/true fakes/loginctl
    TOKEN=ghp_$(printf 'A1b2%.0s' {1..9})
}

teardown() {
    end_clones
}

put() { # put FILE LINE...
    mkdir -p "$(dirname "$1")"
    printf '%s\n' "${@:2}" >"$1"
}

create() { # create [OPTION...]
    person 0 -C a share "$HUB" --yes --name a "$@"
}

join() { # join [OPTION...]
    try 0 -C b share "$HUB" --yes --name b "$@"
}

syncs() {
    for c; do strata -C "$c" sync >/dev/null 2>&1; done
}

# the names and the contents of all files
everything() {
    find "$@" | sort
    find "$@" -type f ! -name '*-shm' -exec cksum {} + | sort
}

files_of() { # files_of LIST: of the last --json
    jq -r "[.data.$1[].file] | sort | join(\" \")" <<<"$output"
}

is_complete() { # is_complete FOLDER
    try 0 -C "$1" share --dry-run --json
    json '.data.steps == []'
}

is_not_on_hub() {
    git -C hub cat-file --batch-all-objects --batch >objects
    run ! grep -qF "$1" objects
}

backup() { # backup FOLDER [PULL OPTION]: as a job does that knows nothing of Strata
    git -C "$1" add -A
    git -C "$1" commit -qm auto --allow-empty
    git -C "$1" pull -q --no-edit "${2:---no-rebase}"
    git -C "$1" push -q
}

share_with_commits() { # share_with_commits LINE...: of the queue
    put a/QUEUE.md '# Queue' '' '## Ready' "$@" '' '## Done'
    create
    git -C a commit -qm one && git -C a push -q
    join
    backup b
    backup a
}
