#!/usr/bin/env bats
# disks.bats - full disks that copy on write, FUSE mounts, two users in one group.
#
#   STRATA=build/strata bats tests/base/os/disks.bats
#
# A test mounts image files in a mount namespace of its own, and is skipped with a notice where it may not.

# shellcheck disable=SC2154 # bats sets stderr
load ../../support/helpers

GROUP=61000

setup() {
    program_alone
    [ "$(id -u)" -eq 0 ] || skip "NOTICE: only root can mount, and act as other users"
    place=$(mktemp -d)
    chmod 755 "$place"
    cd "$place" || return
    install -m 755 "$STRATA" strata
    STRATA=$place/strata
    export STRATA_AGENT=ann HOME=$place
    mkdir work
}

teardown() {
    [ -n "${place:-}" ] || return 0
    cd /
    exec 7>&- # a server ends with its input
    [ -z "${holder:-}" ] || inside umount -l "$place/work" || true
    [ -z "${holder:-}" ] || kill "$holder"
    rm -rf "$place"
}

# From here on the program runs in a new mount namespace, in `work`; $disk is that directory from outside.
namespace() { # namespace TOOL
    command -v "$1" >/dev/null || skip "NOTICE: $1 is not installed"
    unshare -m true 2>/dev/null || skip "NOTICE: no mount namespaces here"
    unshare -m sh -c ': >ready; exec sleep 300' 3>&- &
    holder=$!
    disown
    eventually test -e ready
    disk=/proc/$holder/root$place/work
    printf '#!/bin/sh\nexec nsenter -m -t %s env -C "%s" "%s" "$@"\n' "$holder" "$place/work" "$STRATA" >entered
    chmod +x entered
    STRATA=$place/entered
}

inside() {
    nsenter -m -t "$holder" env -C "$place" "$@" 3>&-
}

# --- full disks ---

workspace_on() { # workspace_on TYPE SIZE [MKFS_OPTION...]
    namespace "mkfs.$1"
    truncate -s "$2" image
    "mkfs.$1" -q "${@:3}" image >/dev/null
    inside mount -o loop image work || skip "NOTICE: cannot mount $1 here"
    local first=(inside env -C work "$place/strata")
    "${first[@]}" init --new
    "${first[@]}" fact set api port 1
    "${first[@]}" add build
    "${first[@]}" once --key early -- true
    "${first[@]}" reserve notes.md
}

# On a smaller image the metadata gets 8 MiB, most of which Linux 6.18 reserves. Freeing data then makes no room.
on_btrfs() {
    workspace_on btrfs 256M -m single
}

snapshot() {
    inside btrfs -q subvolume snapshot work work/snapshot
}

fill() {
    local size i=0
    mkdir "$disk/fill"
    for size in 32M 4M 512K 64K 4K 4K; do
        sync -f "$disk"
        while fallocate -l "$size" "$disk/fill/$((i++))" 2>/dev/null; do :; done
    done
    cat /dev/zero >>"$disk/fill/0" 2>/dev/null || true
    sync -f "$disk"
    # XFS still has some blocks for small writes.
    dd if=/dev/zero of="$disk/fill/0" bs=4k oflag=append,sync conv=notrunc 2>/dev/null || true
}

make_room() {
    truncate -s 0 "$disk/fill/0"
    sync -f "$disk"
}

survives_full_disk() {
    fill
    try 0 fact get api port
    same "$output" 1
    try 0 list
    has "$output" build
    try 0 op show early
    has "$output" early
    try 0 search api
    try 0 status
    try 6 fact set api port 2 --json
    has "$output$stderr" no_space
    try 6 next
    run strata once --key late -- touch "$place/effect"
    has "$output" space
    [ ! -e effect ]
    make_room
    try 0 fact get api port
    same "$output" 1
    try 0 fact set api port 3
    try 0 next
    try 0 once --key late -- touch "$place/effect"
    [ -e effect ]
    try 0 doctor
}

@test "a full btrfs: reads go on, writes are refused until there is room" {
    on_btrfs
    survives_full_disk
}

@test "a full btrfs after a snapshot" {
    on_btrfs
    snapshot
    survives_full_disk
}

@test "a full XFS after cp --reflink" {
    workspace_on xfs 300M
    cp -a --reflink=always "$disk/.strata" "$disk/backup"
    survives_full_disk
}

@test "a copy that has no room for its new epoch can be read" {
    on_btrfs
    snapshot
    fill
    try 0 --dir snapshot fact get api port
    same "$output" 1
    try 6 --dir snapshot fact set api port 2
    has "$stderr" "no space"
    make_room
    try 0 --dir snapshot fact set api port 2
}

serve() {
    mkfifo requests answers
    "$STRATA" mcp <requests >answers 2>errors 3>&- &
    server=$!
    exec 7>requests 8<answers
    request initialize '{"protocolVersion":"2025-06-18","capabilities":{},"clientInfo":{"name":"t","version":"1"}}'
}

request() {
    echo "{\"jsonrpc\":\"2.0\",\"id\":1,\"method\":\"$1\",\"params\":$2}" >&7
    read -r -t 20 output <&8 || { cat errors; return 1; }
}

call() { # call FAILS TOOL ARGUMENTS
    request tools/call "{\"name\":\"$2\",\"arguments\":$3}" || return
    json ".result and (.result.isError // false) == $1"
}

@test "a server lives through a full disk" {
    on_btrfs
    serve
    call false fact_set '{"entity":"api","attribute":"port","value":"2"}'
    call false reserve '{"path":"a.c"}'
    try 0 fact set api host example
    snapshot
    fill
    call false fact_search '{"words":"example"}'
    has "$output" host
    call false prime '{}'
    call true fact_set '{"entity":"api","attribute":"port","value":"3"}'
    has "$output" "no space"
    call true reserve '{"path":"b.c"}'
    try 0 search example # beside the server, SQLite's memory is not made anew
    try 0 op list
    make_room
    call false fact_set '{"entity":"api","attribute":"port","value":"4"}'
    call false reserve '{"path":"b.c"}'
    try 0 fact get api port
    same "$output" 4
    try 0 doctor
}

# A file that is cut short gives the same signal as a disk that fills up in the middle of a write.
@test "after a fault in shared memory a process waits, and goes on or ends with an error" {
    strata init --new
    serve
    call false fact_set '{"entity":"api","attribute":"port","value":"1"}'
    cp .strata/page page
    : >.strata/page
    { sleep 0.3 && cat page >>.strata/page; } 3>&- &
    call false fact_search '{"entity":"api"}'
    : >.strata/page
    run ! call false fact_search '{"entity":"api"}'
    wait "$server" || status=$?
    same "$status" 7
    has "$(<errors)" "the disk is full"
}

# --- FUSE ---

on_fuse() { # on_fuse TYPE
    namespace bindfs
    mkdir below
    inside bindfs -o "subtype=$1" below work || skip "NOTICE: cannot mount FUSE here"
}

@test "init refuses a network mount, and names what works" {
    on_fuse sshfs
    try 2 init --dry-run
    try 2 init
    has "$stderr" "network file system (fuse.sshfs)"
    has "$stderr" "strata sync"
    same "$(ls -A below)" ""
    export STRATA_STATE_DIR=$place/state
    try 0 init
    same "$stderr" ""
    try 0 doctor
}

@test "a workspace on a network mount still opens, and doctor objects" {
    on_fuse sshfs
    ./strata init below
    try 0 init
    try 0 fact set api port 1
    try 1 doctor
    has "$output" "broken a network file system"
}

@test "init and doctor warn about a FUSE mount that they do not know" {
    on_fuse other
    try 0 init
    has "$stderr" "(fuse.other) only if"
    same "$(ls -A below)" .strata
    try 0 doctor
    has "$output" "(fuse.other) only if"
}

# --- two users ---

as() { # as 1|2 COMMAND...
    local id=$((GROUP + $1))
    (umask 077 && STRATA_AGENT=user$1 setpriv --reuid=$id --regid=$id --groups=$GROUP "${@:2}")
}

in_group_directory() { # in_group_directory MODE
    as 1 test -x "$STRATA" || skip "NOTICE: cannot act as another user here"
    printf '[safe]\ndirectory = *\n[user]\nname = t\nemail = t@example.org\n' >.gitconfig
    chmod 644 .gitconfig
    chgrp $GROUP work
    chmod "$1" work
    cd work || return
}

works() { # works USER
    as "$1" "$STRATA" fact set api port "$1"
    as "$1" "$STRATA" beat busy
    as "$1" "$STRATA" add "task $1"
    as "$1" "$STRATA" next
    as "$1" "$STRATA" once --key "key$1" -- true
    as "$1" "$STRATA" search api
}

all_open() {
    same "$(find "$@" ! -perm -g+rw -o ! -gid $GROUP)" ""
}

@test "two users share a state in a setgid directory" {
    in_group_directory 2770
    as 1 "$STRATA" init
    works 1
    works 2
    as 1 "$STRATA" append plain.md one
    as 2 "$STRATA" append plain.md two
    as 1 "$STRATA" once --key look -- find .strata ! -perm -g+rw >../closed
    same "$(<../closed)" ""
    all_open .
    same "$(find . -perm /o+rwx)" ""
}

@test "two users share tracked files and views" {
    in_group_directory 2770
    as 1 "$STRATA" init
    as 1 sh -c 'umask 022; echo one >notes.md'
    as 1 "$STRATA" track notes.md
    as 1 "$STRATA" view add facts --file FACTS.md
    as 2 "$STRATA" append notes.md two
    as 2 "$STRATA" fact set api port 8443
    as 2 "$STRATA" view render
    as 1 grep 8443 FACTS.md
    as 1 sh -c 'echo three >>notes.md'
    all_open .
}

@test "a replaced file keeps its group without the setgid bit" {
    in_group_directory 770
    install -d -m 2770 -o $((GROUP + 1)) -g $GROUP .strata
    install -m 660 -o $((GROUP + 1)) -g $GROUP /dev/null notes.md
    as 1 "$STRATA" init
    as 1 "$STRATA" track notes.md
    as 2 "$STRATA" append notes.md two
    as 1 grep two notes.md
    all_open .
}

@test "two users sync a repository with core.sharedRepository" {
    in_group_directory 2770
    as 1 git init -q --shared=group --bare remote.git
    as 1 git init -q --shared=group .
    as 1 git remote add origin "$PWD/remote.git"
    chmod g-s .git # only the setting tells
    as 1 "$STRATA" init --agents
    chmod g+s .git
    works 1
    as 1 "$STRATA" sync origin --yes
    works 2
    as 2 "$STRATA" sync origin --yes
    as 1 git commit -q --allow-empty -m first
    as 1 git worktree add -q second
    chmod g+rwx .git/worktrees/second # Git leaves this one to the umask
    as 1 "$STRATA" --dir second view add facts
    all_open .git/strata .git/worktrees/second/strata-views
}

@test "a state is private until its directory is shared and doctor opens it" {
    in_group_directory 770
    as 1 "$STRATA" init
    works 1
    same "$(find .strata -perm /go+rwx)" ""
    chmod g+s .
    has "$(as 1 "$STRATA" doctor)" "can lock out"
    has "$(as 1 "$STRATA" doctor --fix)" "were opened"
    works 2
    all_open .
}
