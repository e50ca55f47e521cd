#!/usr/bin/env bats
# machines.bats - containers, sandboxes without /proc, and disks in another order. Each case runs in a
# mount name space of its own, and is skipped where that is not permitted.

load ../../support/helpers
load ../../support/clock

setup() {
    program_alone
    export STRATA
    unshare -rm true 2>/dev/null || skip "name spaces are not permitted here"
    in_workspace
    strata fact set api port 1
}

in_container() { # in_container ARGUMENT...: with a new boot id
    cat /proc/sys/kernel/random/uuid >../boot_id
    unshare -rm sh -c 'mount --bind ../boot_id /proc/sys/kernel/random/boot_id && exec "$@"' - "$@"
}

without_proc() { # without_proc ARGUMENT...
    unshare -rm sh -c 'mount -t tmpfs none /proc && exec "$@"' - "$STRATA" "$@"
}

one_epoch() {
    local logs=(.strata/log/* .strata/strong/log/*)
    same ${#logs[@]} 2
}

@test "containers with their own boot id work beside the host, in one epoch" {
    seq 100 | xargs -I @ "$STRATA" fact set host n @ -q 3>&- &
    for i in {1..10}; do
        in_container "$STRATA" fact set box n "$i"
        in_container "$STRATA" once --key "k$i" -- true
    done
    wait $!
    one_epoch
}

@test "so does a container with its own time name space" {
    unshare -r --time --boottime 1000 true 2>/dev/null || skip "unshare --time is not permitted here"
    in_container unshare --time --boottime 1000 --fork "$STRATA" fact set box n 1
    strata fact set host n 1
    one_epoch
}

@test "without /proc: reads, writes and locks work" {
    [ -z "${STRATA_SANITIZE:-}" ] || skip "the sanitizers need /proc"
    strata lock acquire db
    same "$(without_proc fact get api port)" 1
    without_proc fact set api port 2
    run -5 without_proc lock acquire db --agent bob
    same "$(without_proc once --key k -- echo ran)" ran
    same "$(strata fact get api port)" 2
    one_epoch
}

@test "a term ends on time across a sandbox that hides the boot's id, in both directions" {
    use_fake_clock
    : >../hidden
    in_sandbox() {
        unshare -rm sh -c 'mount --bind ../hidden /proc/sys/kernel/random/boot_id && exec "$@"' - "$STRATA" "$@"
    }
    in_sandbox lock acquire inside --ttl 1h --agent ann
    pass_time 3601
    strata lock acquire inside --agent bob
    strata lock acquire outside --ttl 1h --agent ann
    pass_time 3601
    in_sandbox lock acquire outside --agent bob
    run -5 strata lock acquire outside --agent ann
    one_epoch
}

@test "where the kernel does not report a command's end, Strata seldom looks for it" {
    [ -z "${STRATA_SANITIZE:-}" ] || skip "the sanitizers do not work under strace"
    strace -o /dev/null true || skip "strace does not work here"
    strace -o ../calls -e trace=pidfd_open,wait4 -e inject=pidfd_open:error=ENOSYS "$STRATA" lock z -- sleep 1
    [ "$(grep -c WNOHANG ../calls)" -lt 100 ]
}

@test "XFS under another device number is the same place; a clone of the disk is not" {
    cd "$BATS_TEST_TMPDIR"
    mkdir disk other
    truncate -s 300M image other.image
    mkfs.xfs -q image && mkfs.xfs -q other.image || skip "there is no mkfs.xfs"
    unshare -m mount -o loop other.image other || skip "loop mounts are not permitted here"
    cat >order.sh <<'END'
mount -o loop image disk
"$STRATA" init -q --name desk disk
"$STRATA" -C disk once --key a -- true
first=$(findmnt -no SOURCE disk)
exec 5<"$first" # keeps the device in use
umount disk
cp --sparse=always image other.image
mount -o loop other.image other
[ "$(findmnt -no SOURCE other)" != "$first" ]
"$STRATA" -C other once --key b -- true
umount other
cp --sparse=always other.image clone.image
xfs_admin -U generate clone.image
mount -o loop clone.image other
"$STRATA" -C other once --key c -- true || [ $? -ne 116 ] || exit 0
exit 1
END
    unshare -m sh -eux order.sh
}
