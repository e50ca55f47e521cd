#!/bin/sh
# git_shim.sh - the `git` of a clone in git_soak.py. If the directory `intercept` exists, the next push of the ledger
# does not run. It leaves its arguments in `push`, and fails when the soak has removed that file.
await_removal() { # FILE...
    for file in "$@"; do
        while [ -e "$file" ]; do
            sleep 0.05
        done
    done
}

save() { # ARGUMENT...
    printf '%s\n' "$@" >"$SOAK_MACHINE/intercept/$$" && ln "$SOAK_MACHINE/intercept/$$" "$SOAK_MACHINE/push"
}

case $* in
*" push "*:refs/strata/ledger)
    if [ -d "$SOAK_MACHINE/intercept" ] && save "$@" 2>/dev/null; then
        await_removal "$SOAK_MACHINE/push"
        echo "fatal: the remote end hung up unexpectedly" >&2
        exit 128
    fi

    # An intercepted push would lose almost every race, so the others wait for it.
    await_removal "$SOAK_MACHINE"/../*/push
    ;;
esac
exec "$SOAK_GIT" "$@"
