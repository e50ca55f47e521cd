#!/bin/sh
# git_shim.sh - the `git` of a clone in git_soak.py. If the directory `intercept` exists, the next push of the ledger
# does not run. It leaves its arguments in `push`, and fails when the soak has removed that file.
case $* in
*" push "*:refs/strata/ledger)
    if rmdir "$SOAK_MACHINE/intercept" 2>/dev/null; then
        printf '%s\n' "$@" >"$SOAK_MACHINE/push.new"
        mv "$SOAK_MACHINE/push.new" "$SOAK_MACHINE/push"
        while [ -e "$SOAK_MACHINE/push" ]; do
            sleep 0.05
        done
        echo "fatal: the remote end hung up unexpectedly" >&2
        exit 128
    fi
    ;;
esac
exec "$SOAK_GIT" "$@"
