#!/usr/bin/env bats
# owner_only.bats - other users of a machine read neither Strata's own files, nor a copy of an owner-only file.
# shellcheck disable=SC2154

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

@test "the first command closes what 0.11.0 has left open, unless a group shares it" {
    find_old
    umask 022
    put a/note.md text
    STRATA=$old share_folder a
    same "$(modes a/.git a/.git/strata)" '755 755'
    strata -C a status
    same "$(modes a/.git)" 700
    same "$(find a/.git/strata -perm /044 ! -name git-index)" ''

    git init -q own
    git -C own commit -qm one --allow-empty
    "$old" -C own init
    strata -C own status
    same "$(modes own/.git own/.git/strata)" '755 700'

    mkdir -m 2775 team
    "$old" -C team init
    strata -C team status
    same "$(modes team/.strata)" 2775
}
