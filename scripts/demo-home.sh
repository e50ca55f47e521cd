# shellcheck shell=sh
# demo-home.sh - what the scenes of `make demo` share. They source it.

absolute() {
    echo "$(cd "$(dirname "$1")" && pwd)/$(basename "$1")"
}

# Worktrees, rules, services and Git's settings belong to a user. So a scene has a home of its own.
enter_home() { # enter_home STRATA DIRECTORY
    mkdir -p "$2/bin"
    ln -s "$(absolute "$1")" "$2/bin/strata"
    HOME=$(absolute "$2")
    export HOME PATH="$HOME/bin:$PATH" GIT_CONFIG_NOSYSTEM=1
    unset XDG_CONFIG_HOME XDG_STATE_HOME XDG_DATA_HOME XDG_CACHE_HOME GIT_CONFIG_GLOBAL GIT_CONFIG_COUNT
    unset STRATA_DIR STRATA_STATE_DIR STRATA_AGENT GIT_DIR GIT_WORK_TREE
    printf '[user]\nname = Demo\nemail = demo@example.org\n[init]\ndefaultBranch = main\n' >"$HOME/.gitconfig"
    cd "$HOME" || exit
}

# Some commands need an operator at a terminal, and `make demo` may run without one.
as_operator() {
    python3 -c 'import os, subprocess, sys
sys.exit(subprocess.call(sys.argv[1:], stdin=os.openpty()[1], env={n: os.environ[n] for n in ("HOME", "PATH")}))' \
        strata "$@"
}
