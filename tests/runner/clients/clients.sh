#!/bin/sh
# clients.sh - installs six real clients from npm, and runs real_clients.py and the other real_*.py with them.
# They get a new HOME, and no network but loopback. The packages are large, so this is no part of `make check`:
#
#   STRATA=build/strata tests/runner/clients/clients.sh DIR [-k CLIENT]      (make judges)
#   STRATA=build/strata tests/runner/clients/clients.sh DIR small            loads all tests; installs one client, for one test
#
# DIR keeps the clients for the next run. Skipped (77) without npm or bubblewrap.
set -eu

mkdir -p "${1:?directory}/bin"
dir=$(realpath "$1")
shift
strata=$(realpath "${STRATA:?path of the program}")
here=$(cd "$(dirname "$0")" && pwd)
system=linux-$(uname -m | sed 's/x86_64/x64/; s/aarch64/arm64/')

isolated() {
    bwrap --dev-bind / / --unshare-net --unshare-pid --proc /proc --die-with-parent "$@"
}

install() { # FOLDER PACKAGE...
    folder=$dir/$1
    shift
    "$here/../../frontends/mcp/judges.sh" "$folder" "$@"
}

offer() { # PROGRAM...: those of the last installation
    for program; do
        ln -sf "$folder/node_modules/$program" "$dir/bin"
    done
}

isolated true || exit 77
install claude @anthropic-ai/claude-code@2.1.353
offer "@anthropic-ai/claude-code-$system/claude"

if [ "${1:-}" = small ]; then
    set -- -k real_clients.Clients.test_claude_ends_after_one_prompt
else
    install clients @openai/codex@0.177.3 opencode-ai@1.19.5 @google/gemini-cli@0.72.0 @github/copilot@1.0.102 \
        openclaw@2026.9.6
    offer .bin/codex .bin/gemini .bin/copilot .bin/openclaw "opencode-$system/bin/opencode"
    # opencode 2 has the same command as version 1.
    install opencode2 "@opencode/cli-$system@2.2.5"
    ln -sf "$folder/node_modules/@opencode/cli-$system/bin/opencode" "$dir/bin/opencode2"

    install sandbox-runtime @anthropic-ai/sandbox-runtime@0.0.78
    srt=$folder/node_modules/.bin/srt
fi

# Single tests of the clients leave out the manual's recipe for sandbox-runtime. That closes the network itself.
if [ $# = 0 ]; then
    env SRT="$srt" STRATA="$strata" \
        bats "$here/../worktrees/confined_recipes.bats" -f sandbox-runtime
fi

"$here/../../frontends/serve/node.sh" install
etcd=$("$here/../../../scripts/debian-tool.sh" etcd)
cd "$here"
isolated env CLIENTS="$dir/bin" STRATA="$strata" STRATA_ETCD="$etcd" python3 -B -m unittest -v "$@" real_clients.py \
    real_runs.py real_denials.py real_confined.py real_transcripts.py real_plans.py real_listed_tools.py real_together.py real_opencode2.py real_openclaw.py \
    real_turns.py real_memory.py real_homes.py real_saves.py real_cron.py real_dashboard.py real_undo.py
