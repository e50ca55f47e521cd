# shellcheck shell=bash
# confined.bash - for tests that need bubblewrap.

# A container or a system's policy may forbid it.
needs_bubblewrap() {
    bwrap --unshare-pid --ro-bind / / --dev /dev --proc /proc true 2>/dev/null && return 0
    [ -z "${STRATA_MUST_INSTALL-}" ] || { echo "bubblewrap cannot start here"; return 1; }
    skip "bubblewrap cannot start here"
}
