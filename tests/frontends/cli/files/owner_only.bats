#!/usr/bin/env bats
# owner_only.bats - other users of a machine read neither Strata's own files, nor a copy of an owner-only file.
# shellcheck disable=SC2154,SC2030,SC2031

load ../../../support/helpers
load ../../../support/remote_ledger
load ../../../support/share_command

modes() { # modes FILE...
    stat -c %a "$@" | paste -sd' '
}

share_folder() { # share_folder NAME
    mkdir -p "$TOP/$1"
    person 0 -C "$TOP/$1" share "$HUB" --yes --name "$1"
}

share_notes() {
    umask 022
    put a/health.md 'the diagnosis'
    put a/plain.md milk
    chmod 600 a/health.md
    share_folder a
    share_folder b
}

@test "an owner-only file arrives that way, and the state and the repository are closed" {
    share_notes
    echo more >>b/health.md
    syncs b a
    same "$(modes {a,b}/health.md b/plain.md)" '600 600 644'
    same "$(modes {a,b}/.git {a,b}/.git/strata)" '700 700 700 700'
}

@test "the user's own repository is closed once it gets an owner-only file" {
    umask 022
    git init -q a
    git init -q b
    put a/plain.md milk
    share_folder a
    share_folder b
    same "$(modes {a,b}/.git)" '755 755'

    (umask 077 && put a/health.md 'the diagnosis')
    try 0 -C a sync
    has "$stderr" "to other users, because only you may read health.md"
    syncs b
    same "$(modes {a,b}/.git)" '700 700'
}

@test "chmod closes every copy, but opens only its own, and a rewritten file is closed again" {
    share_notes
    chmod 600 b/plain.md
    echo 'a new text' >b/new
    mv b/new b/health.md
    syncs b a
    same "$(modes {a,b}/plain.md {a,b}/health.md)" '600 600 600 600'

    chmod 644 a/plain.md
    syncs a b a
    share_folder c
    same "$(modes {a,b,c}/plain.md c/health.md)" '644 600 644 600'
}

@test "the umask of a receiver closes no other copy" {
    share_notes
    umask 077
    share_folder c
    echo eggs >>c/plain.md
    syncs c a
    same "$(modes {a,c}/plain.md)" '644 600'
}

@test "the files of a linked worktree are closed too" {
    share_notes
    git -C a worktree add -q ../linked
    put linked/more.md text
    strata -C linked track more.md
    same "$(modes a/.git/worktrees/linked/strata-views)" 700
}

# Up to 0.11.0, the umask gave the modes, and the mark of converted state had another name.
as_of_old_release() { # as_of_old_release STATE [MODE]
    rm -f "$1/migrated"
    chmod -R "${2:-go+rX}" "$1"
}

@test "the first command closes what 0.11.0 has left open, unless a group shares it" {
    umask 022
    put a/note.md text
    share_folder a
    chmod go+rx a/.git
    as_of_old_release a/.git/strata
    same "$(modes a/.git a/.git/strata)" '755 755'
    strata -C a status
    same "$(modes a/.git)" 700
    same "$(find a/.git/strata -perm /044 ! -name git-index)" ''

    git init -q own
    git -C own commit -qm one --allow-empty
    strata -C own init
    as_of_old_release own/.git/strata
    strata -C own status
    same "$(modes own/.git own/.git/strata)" '755 700'

    mkdir -m 2775 team
    strata -C team init
    as_of_old_release team/.strata g+rwX,o+rX
    strata -C team status
    same "$(modes team/.strata)" 2775
}

# --- several users ---

TEAM=61000

# Another user cannot reach the test's directory, so the case moves to one that teardown removes.
with_second_user() {
    [ "$(id -u)" -eq 0 ] || skip "NOTICE: only root can act as another user"
    place=$(mktemp -d /tmp/owner-only.XXXXXX)
    chmod 755 "$place"
    install -m 755 "$STRATA" "$place/strata"
    install -d -o 61001 "$place/home"
    printf '[safe]\ndirectory = *\n' >"$place/home/.gitconfig"
    chmod 644 "$place/home/.gitconfig"
    umask 022
    mkdir "$place/work"
    cd "$place/work" || return
}

teardown() {
    end_clones
    [ -z "${place:-}" ] || rm -rf "$place"
}

second() { # second COMMAND...
    setpriv --reuid=61001 --regid=61001 --groups=$TEAM env -i HOME="$place/home" PATH="$place:/usr/bin:/bin" "$@"
}

share_with_team() {
    chgrp $TEAM .
    chmod g+rwxs .
}

is_locked_out() { # is_locked_out COMMAND
    run ! second strata "$1"
    has "$output" 'closed to this user'
    has "$output" 'chmod g+rwxs . && strata doctor --fix'
}

@test "a group gets a folder of share by the steps that the error names" {
    with_second_user
    put note.md text
    person 0 share "$HUB" --yes --name a
    is_locked_out list
    share_with_team
    has "$(strata doctor)" 'can lock out'
    is_locked_out list
    strata doctor --fix
    second strata add task
    second strata append note.md more
    second git add note.md
    run ! grep 'lock out' <<<"$(strata doctor)"
}

@test "a group gets the state in the user's own repository, whose permissions stay" {
    with_second_user
    git init -q
    strata init
    is_locked_out list
    is_locked_out init
    share_with_team
    strata doctor --fix
    second strata add task
    same "$(modes .git .git/hooks)" '755 755'
}

@test "without Git, a user who is locked out learns why" {
    with_second_user
    strata init
    is_locked_out list
    is_locked_out init
}

@test "a new state in an older repository is shared as its folder is" {
    with_second_user
    git init -q
    share_with_team
    strata init
    second strata add task
}

@test "with core.sharedRepository, the state gets the folder's group" {
    with_second_user
    git init -q --shared=group
    strata init
    share_with_team
    strata doctor --fix
    same "$(stat -c '%a %g' .git/strata)" "2770 $TEAM"
    second strata add task
}

@test "a state of 0.11.0 that a group can write to stays shared" {
    with_second_user
    git init -q
    strata init
    as_of_old_release .git/strata
    chgrp -R $TEAM .
    chmod -R g+rwX .
    strata add one
    second strata add two
    strata add three
    same "$(find .git/strata ! -perm -g+rw -o ! -gid $TEAM)" ''
}

@test "a state of 0.11.0 that an ACL opens to a group stays shared" {
    with_second_user
    strata init
    as_of_old_release .strata
    command -v setfacl || skip "NOTICE: setfacl is not installed"
    setfacl -R -m "g:$TEAM:rwX,d:g:$TEAM:rwX" .
    strata add one
    second strata add two
}

@test "a umask of 002 shares neither a new state, nor an old one with a private group" {
    with_second_user
    umask 002
    strata init
    as_of_old_release .strata g+rwX,o+rX
    same "$(modes .strata)" 775
    strata status
    same "$(modes .strata)" 700

    mkdir ../new
    setpriv --regid=$TEAM --clear-groups "$STRATA" -C ../new init
    same "$(modes ../new/.strata)" 700
}
