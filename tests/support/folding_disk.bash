# shellcheck shell=bash
# folding_disk.bash - a folder that ignores case and Unicode normalisation, as on a Mac. See folding_disk.c.
# Load helpers first, and call unmount_folding_disk at the end of teardown.

build_folding_disk() { # build_folding_disk PROGRAM
    local flags
    flags=$(pkg-config --cflags --libs fuse3 libutf8proc) || skip "NOTICE: libfuse3-dev is not installed"
    # shellcheck disable=SC2086 # a list of words
    cc -o "$1" "${BASH_SOURCE[0]%.bash}.c" $flags
}

folding_disk_has_answered() {
    mountpoint -q "$1" || ! kill -0 "$folding_disk_pid" 2>/dev/null
}

# Mounts it on an empty folder, and makes that a Git repository. Git and Strata keep their data in FOLDER.git,
# because SQLite and Git are slow on a file system without a cache.
mount_folding_disk() { # mount_folding_disk FOLDER
    local program=$BATS_FILE_TMPDIR/folding_disk
    [ -w /dev/fuse ] || skip "NOTICE: FUSE is not available here"
    [ -x "$program" ] || build_folding_disk "$program"

    mkdir -p "$1" "$1.backing"
    "$program" "$1.backing" "$1" 3>&- &
    folding_disk_pid=$!
    eventually folding_disk_has_answered "$1"
    mountpoint -q "$1" || skip "NOTICE: cannot mount FUSE here"

    git -c init.defaultBranch=main init -q --template= --separate-git-dir "$1.git" "$1"
    git -C "$1" config core.ignoreCase true
}

unmount_folding_disk() {
    if [ -n "${folding_disk_pid:-}" ] && kill "$folding_disk_pid" 2>/dev/null; then
        wait "$folding_disk_pid" || true # libfuse reports the signal as a failure
    fi
}
