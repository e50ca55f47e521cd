#!/bin/sh
# first_run.sh - plays the README's first example and `share --clients`, with a home directory for each machine.
#
# STRATA is the program. No command runs between an edit and its arrival, so only the services can have carried it.
# On a Mac, launchd runs them, and the system's own tools are enough. Elsewhere, a stand-in for systemd does.
#
# shellcheck disable=SC2016 # the shell at the terminal expands $hub
set -eu

# An edit takes about ten seconds. The rest is for a loaded machine.
WAIT_S=180

tests=$(cd "$(dirname "$0")/.." && pwd)
program=$(cd "$(dirname "${STRATA:?path of the program}")" && pwd)/${STRATA##*/}
top=$(cd "$(mktemp -d)" && pwd -P)

fail() {
    echo "first_run.sh: $*" >&2
    find "$top" \( -name unit.log -o -name 'strata-sync-*.log' \) -exec tail -n 20 /dev/null {} + >&2
    exit 1
}

await() { # CONDITION...
    waited_s=0
    until "$@"; do
        [ $waited_s -lt $WAIT_S ] || return 1
        sleep 1
        waited_s=$((waited_s + 1))
    done
}

has_text() { # FILE TEXT
    [ "$(cat "$1" 2>/dev/null)" = "$2" ]
}

arrives() { # FILE TEXT
    await has_text "$top/$1" "$2" || fail "$1 has '$(cat "$top/$1")', not '$2'"
    echo "arrived: $1"
}

# Nothing of the caller's environment may mark the command as an agent's.
# launchd gives a service the HOME of the login. So the variables that a unit keeps name the machine's own files.
on() ( # MACHINE COMMAND...
    home=$top/$1
    shift
    cd "$home"
    exec env -i PATH="$top/bin:$PATH" HOME="$home" XDG_STATE_HOME="$home/.local/state" GIT_CONFIG_GLOBAL="$home/.gitconfig" \
        ASAN_OPTIONS="${ASAN_OPTIONS:-}" UBSAN_OPTIONS="${UBSAN_OPTIONS:-}" hub="$hub" "$@" </dev/null
)

at_terminal() { # MACHINE LINE
    if [ "$(uname)" = Darwin ]; then
        on "$1" script -q /dev/null /bin/sh -c "$2"
    else
        on "$1" script -qec "$2" /dev/null
    fi
}

has_no_process() {
    ! pgrep -f "$top/" >/dev/null
}

clean_up() {
    status=$?
    for folder in laptop/notes server/notes desk/.claude cloud/.claude; do
        [ ! -d "$top/$folder/.git/strata" ] || on "${folder%/*}" strata -C "$top/$folder" sync --no-unit || status=1
    done
    await has_no_process || fail "a service still runs: $(pgrep -lf "$top/")"
    rm -rf "$top"
    exit $status
}

play_readme() {
    hub=$top/agents.git
    git init -q --bare "$hub"
    mkdir -p "$top/laptop/notes" "$top/server/notes"
    echo '- The dentist is on Monday at 9.' >"$top/laptop/notes/MEMORY.md"

    at_terminal laptop 'cd notes && strata share "$hub" --name laptop --yes'
    at_terminal server 'cd notes && strata share "$hub" --name server --yes'
    arrives server/notes/MEMORY.md '- The dentist is on Monday at 9.'

    echo '- The dentist is on Tuesday at 9.' >"$top/laptop/notes/MEMORY.md"
    echo '- The plants need water.' >>"$top/server/notes/MEMORY.md"
    both=$(printf '%s\n' '- The dentist is on Tuesday at 9.' '- The plants need water.')
    arrives server/notes/MEMORY.md "$both"
    arrives laptop/notes/MEMORY.md "$both"
}

# The hourly upkeep is the longest script that a service runs. It writes gc-refs after it has collected.
play_upkeep() {
    files=$top/laptop/notes/.git/strata/sync
    touch -t 202601010000 "$files/maintained"
    echo '- Ida likes tea.' >"$top/laptop/notes/IDA.md"
    arrives server/notes/IDA.md '- Ida likes tea.'
    await test -e "$files/gc-refs" || fail "the upkeep of Git has not finished"
}

play_clients() {
    hub=$top/memory.git
    git init -q --bare "$hub"
    mkdir -p "$top/desk/.claude" "$top/desk/.codex" "$top/cloud/.claude" "$top/cloud/.codex"
    echo 'Be brief.' >"$top/desk/.claude/CLAUDE.md"
    echo 'Run the tests.' >"$top/desk/.codex/AGENTS.md"

    at_terminal desk 'strata share --clients "$hub" --name desk --yes'
    at_terminal cloud 'strata share --clients "$hub" --name cloud --yes'
    arrives cloud/.claude/CLAUDE.md 'Be brief.'
    arrives cloud/.codex/AGENTS.md 'Run the tests.'

    echo 'Be very brief.' >"$top/desk/.claude/CLAUDE.md"
    echo 'Run all tests.' >"$top/cloud/.codex/AGENTS.md"
    arrives cloud/.claude/CLAUDE.md 'Be very brief.'
    arrives desk/.codex/AGENTS.md 'Run all tests.'
}

hub=
trap clean_up EXIT
trap 'exit 1' HUP INT TERM

mkdir "$top/bin"
ln -s "$program" "$top/bin/strata"
if [ ! -e /bin/launchctl ]; then
    ln -s "$tests/support/systemctl.py" "$top/bin/systemctl"
    ln -s /bin/true "$top/bin/loginctl"
fi

play_readme
play_upkeep
play_clients
