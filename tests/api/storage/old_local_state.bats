#!/usr/bin/env bats
# old_local_state.bats - the first command converts the local files of earlier releases, wherever it is killed.
# tests/compat/ opens workspaces that those releases have written.

load ../../support/helpers
load ../../support/run

STATE=.git/strata
URL=https://job:only-copy@example.invalid/repo

setup() {
    in_landing_repository
    USER_STATE=$HOME/.local/state/strata
    git worktree add -q --detach ../linked
}

# Leaves each old form, and no mark.
age() {
    local target trees=$USER_STATE/trees/0123456789ab
    mkdir -p $STATE/sync $STATE/views .git/worktrees/linked/strata-views .git/hooks "$trees/7"
    printf 'origin\thttps://job:spare@example.invalid/named\n%s\t%s\n' $URL $URL >$STATE/sync/remotes
    echo "1700000000000 1700000060000" >$STATE/last-run
    printf 'abc:-\tnotes.md\n' | tee $STATE/views/seen-ann >.git/worktrees/linked/strata-views/seen-bob
    echo origin >$STATE/git-records
    echo 'strata hook name=git-fetch' >.git/hooks/reference-transaction

    target=$(echo "$USER_STATE"/landing/*/*.target)
    mv "$target" "${target}_via"
    printf 'deps/\0' >"$trees/7.ready"
    echo parked >"$trees/7-files.ready"
    echo 1234 >"$trees/7.bases"
    touch -d @1700000000 "$trees"/7?*
    rm -f $STATE/migrated "$USER_STATE/migrated"
}

has_new_forms() {
    same "$(cat $STATE/sync/remotes)" "$(printf 'origin\thttps://example.invalid/named\n%s\t%s' $URL $URL)"
    same "$(head -1 $STATE/runs/1700000000000)" "1700000060000 worked last unknown"
    same "$(grep -h . $STATE/views/marks/* | uniq)" "u ann 0 0 abc:-"
    same "$(grep -h . .git/worktrees/linked/strata-views/marks/* | uniq)" "u bob 0 0 abc:-"
    same "$(cat .git/strata-hooks)" $'stamp 0\nfile pre-push\nfile post-checkout'
    same "$(cat "$USER_STATE"/landing/*/*.target)" main
    same "$(tr '\0\n' '@ ' <"$USER_STATE"/trees/*/7.worktree-state | sed 's/1700000000000000000/T/g')" \
        "strata worktree 1 ready T 6 deps/@ parked T 7 parked  bases T 5 1234  end "
    same "$(find .git "$USER_STATE" -name last-run -o -name 'seen-*' -o -name '*_via' -o -name '*.ready' -o -name '*.bases')" ""
    test -e $STATE/migrated
    test -e "$USER_STATE/migrated"
}

@test "one command in any worktree converts everything" {
    age
    git worktree add -q --detach --lock .git/strata-landing/main-old/tree
    try 0 -C ../linked count
    has_new_forms
    test ! -e .git/strata-landing/main-old/tree
    hasnt "$(git worktree list)" .git/

    try 0 report --json
    json '.data | .since == "2023-11-14T22:13:20.000Z" and .until == "2023-11-14T22:14:20.000Z" and .run.cause == "unknown"'
    has "$(strata rules)" main
}

@test "nothing is lost if it is killed before any of its changes" {
    local call step kills=0
    strace -o "$TOP/trace" true || skip "this machine cannot trace"
    age
    tar -C "$TOP" -cf "$TOP/aged.tar" work/.git .local

    for call in '/^rename' '/^unlink' '/^mkdir' '/^f(data)?sync$' '/^p?write(64)?$'; do
        for ((step = 1; ; step++)); do
            rm -rf .git "$TOP/.local"
            tar -C "$TOP" -xf "$TOP/aged.tar"
            ASAN_OPTIONS=detect_leaks=0 strace -o "$TOP/trace" -e "trace=$call" -e "inject=$call:signal=KILL:when=$step" \
                "$STRATA" count >/dev/null 2>&1 && break
            kills=$((kills + 1))
            strata count >/dev/null 2>&1
            has_new_forms
        done
    done
    ((kills > 20))
}

@test "a restored backup is converted too" {
    try 0 backup "$TOP/backup.tar.gz"
    mkdir "$TOP/unpacked"
    tar -C "$TOP/unpacked" -xzf "$TOP/backup.tar.gz"
    test ! -e "$TOP/unpacked/strata/migrated"

    echo "1700000000000 1700000060000" >$STATE/last-run
    try 0 backup "$TOP/backup.tar.gz" --overwrite
    rm -rf $STATE
    person 0 restore "$TOP/backup.tar.gz"
    try 0 report --json
    json '.data.run.cause == "unknown"'
}

@test "a state that is copied over the present one is converted despite the mark" {
    cp -a $STATE "$TOP/copy"
    echo "1700000000000 1700000060000" >"$TOP/copy/last-run"
    rm -rf $STATE
    cp -a "$TOP/copy" $STATE
    try 0 report --json
    json '.data.run.cause == "unknown"'
}

@test "a newer target and a newer record of a worktree win" {
    age
    local target=("$USER_STATE"/landing/*/*.target_via) record=$USER_STATE/trees/0123456789ab/7.worktree-state
    printf newer >"${target[0]%_via}"
    printf 'strata worktree 1\nend\n' >"$record"
    try 0 count
    same "$(cat "$USER_STATE"/landing/*/*.target*)" newer
    same "$(cat "$record")" $'strata worktree 1\nend'
}

@test "no command runs while a kept worktree's state cannot be converted, and the files stay" {
    age
    mkdir "$USER_STATE/trees/0123456789ab/7.worktree-state.new"
    try 1 count
    has "$stderr" "cannot convert the state of a kept worktree"

    rmdir "$USER_STATE/trees/0123456789ab/7.worktree-state.new"
    try 0 count
    has_new_forms
}

@test "a reader who cannot write still reads, and changes nothing" {
    add_tasks 1
    age
    unshare -rm true || skip "this machine has no user namespaces"
    # shellcheck disable=SC2016
    run -0 unshare -rm sh -c 'mount -o bind,ro "$TOP" "$TOP" && cd "$TOP/work" && "$STRATA" show 1'
    test -e $STATE/last-run
}

@test "a later command only looks at the two marks" {
    strace -o "$TOP/trace" true || skip "this machine cannot trace"
    try 0 count
    ASAN_OPTIONS=detect_leaks=0 strace -o "$TOP/trace" "$STRATA" count
    same "$(grep -c /migrated "$TOP/trace")" 2
    run ! grep -E '/(trees|landing|worktrees)"' "$TOP/trace"
}
