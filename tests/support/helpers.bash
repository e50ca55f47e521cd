# shellcheck shell=bash
# helpers.bash - what the tests of the program share; each .bats file loads it first.

bats_require_minimum_version 1.5.0
load "${BASH_SOURCE[0]%/*}/unexpected_exits"

# `script` gives its line to $SHELL, or to sh if that is not set. The tests quote such lines for bash.
export SHELL=$BASH

# jq 1.6 takes 40 ms to start, ten times as long as a command of Strata. So we take a newer one if we can get it.
# Bats loads this file once before a file's tests, and they inherit what it exports.
choose_jq() {
    local newer
    export STRATA_JQ_CHOSEN=1
    [ "$(jq --version 2>&1)" = jq-1.6 ] || return 0
    newer=$("${BASH_SOURCE[0]%/*}/../../scripts/debian-tool.sh" jq 2>/dev/null) || return 0
    export PATH=${newer%/*}:$PATH
}
[ -n "${STRATA_JQ_CHOSEN:-}" ] || choose_jq

# Bats notes the call stack before every command, because bash 4 gives wrong lines afterwards. That costs more than
# most commands of Strata. So with a newer bash, it notes the stack only when a command has failed.
trace_only_failures() {
    [ "${BASH_VERSINFO[0]}" -ge 5 ] && [ "${BATS_TRACE_LEVEL:-0}" -eq 0 ] || return 0
    declare -F bats_debug_trap bats_error_trap >/dev/null || return 0
    trap - DEBUG
    trap 'note_failed_command $? "$BASH_COMMAND" || bats_error_trap; bats_debug_trap "$BASH_SOURCE"' ERR
}

# the first lines of every setup: the program by its full path, and nothing of the caller's world
program_alone() {
    trace_only_failures
    watch_exits
    case $STRATA in
    /*) ;;
    *) STRATA=$PWD/${STRATA:?path of the program} ;;
    esac
    unset STRATA_DIR STRATA_STATE_DIR STRATA_AGENT GIT_DIR GIT_WORK_TREE CLAUDE_ENV_FILE CI GITHUB_RUN_ID CI_JOB_ID
    unset GITHUB_RUN_ATTEMPT GITHUB_JOB
    # These choose a client's account, which would be part of the name of a run's wait.
    unset "${!ANTHROPIC_@}" "${!OPENAI_@}" "${!GOOGLE_@}" OPENROUTER_API_KEY AWS_PROFILE GH_TOKEN GITHUB_TOKEN XDG_DATA_HOME
    unset "${!CLAUDE@}" "${!CODEX_@}" "${!COPILOT_@}" "${!GEMINI_@}" "${!OPENCODE@}" "${!CURSOR_@}" "${!STRATA_OPEN@}"
}

# the rest of most setups: a workspace of its own, to be in; with `git`, in a repository
in_workspace() { # in_workspace [git]
    export STRATA_AGENT=ann
    mkdir "$BATS_TEST_TMPDIR/work"
    cd "$BATS_TEST_TMPDIR/work" || return
    [ "${1:-}" != git ] || git init -q .
    "$STRATA" init --new --name desk >/dev/null # without --new it asks git about remotes
}

strata() {
    "$STRATA" "$@" || note_exit $? strata "$@"
}

# For the tests of an upgrade: sets `old` to the program of 0.12.0. The first call builds it.
find_old() {
    old=$("${BASH_SOURCE[0]%/*}/../compat/build-old.sh" "${STRATA_OLD_DIR:-${STRATA%/*}/old}") || [ $? = 77 ]
    [ -n "$old" ] || skip "version 0.12.0 is not in this history"
}

# try STATUS ARGUMENT...: run with standard output in $output and standard error in $stderr
try() {
    local expected=$1
    shift
    run --separate-stderr "$STRATA" "$@"
    if [ "$status" -ne "$expected" ]; then
        echo "strata $*: exit $status, not $expected"
        echo "stdout: $output"
        echo "stderr: $stderr"
        return 1
    fi
}

# person STATUS ARGUMENT...: as a person at a terminal; what is printed, on both, goes to $output
person() {
    local expected=$1 line
    shift
    printf -v line ' %q' "$STRATA" "$@"
    run env -u STRATA_AGENT -u CLAUDECODE -u CLAUDE_CODE_ENTRYPOINT -u CODEX_SANDBOX \
        -u OPENCLAW_AGENT -u OPENCLAW_SESSION script -qec "$line" /dev/null </dev/null
    if [ "$status" -ne "$expected" ]; then
        echo "a person:$line: exit $status, not $expected: $output"
        return 1
    fi
}

# jq on the JSON of the last try
json() {
    [ -n "$output" ] || { echo "no output, so not: $*"; return 1; } # jq 1.6 would pass
    jq -e "$@" <<<"$output" >/dev/null || { echo "not so: $* in $output"; return 1; }
}

same() {
    [ "$1" = "$2" ] || { echo "got: $1"; echo "not: $2"; return 1; }
}

has() {
    [[ $1 == *"$2"* ]] || { echo "\`$2' is not in: $1"; return 1; }
}

hasnt() {
    [[ $1 != *"$2"* ]] || { echo "\`$2' is in: $1"; return 1; }
}

# ran COUNT: so many effects are in the file that Strata never reads
ran() {
    [ "$(wc -l <"$EFFECTS")" -eq "$1" ] || { echo "ran $(wc -l <"$EFFECTS") times, not $1"; return 1; }
}

# until a command succeeds; 10 s at most
eventually() {
    local i
    for i in {1..500}; do
        "$@" && return 0
        sleep 0.02
    done
    echo "never so: $*"
    return 1
}

# A cluster's service ends once its workspace names no machine. Until then it writes there, and bats could not remove
# the test's directory. So a teardown has to wait for it.
end_cluster_services() {
    find "$BATS_TEST_TMPDIR" -path '*/cluster/machine' -delete
    for _ in {1..600}; do
        pgrep -f "strata-serve .*$BATS_TEST_TMPDIR/" >/dev/null || return 0
        sleep 0.1
    done
    echo "a cluster's service did not end"
    return 1
}

# roll_back SAVED DIRECTORY: as the snapshot of a whole machine does it, so that no file shows it
roll_back() {
    cp -r "$1/." "$2/"
    find "$2" -path '*/witness/*' -delete
}

git_alone() {
    export GIT_AUTHOR_NAME=t GIT_AUTHOR_EMAIL=t@example.org
    export GIT_COMMITTER_NAME=t GIT_COMMITTER_EMAIL=t@example.org
    export GIT_CONFIG_NOSYSTEM=1 GIT_CONFIG_GLOBAL=$BATS_FILE_TMPDIR/gitconfig HOME=$1
    cd "$1" || return
}

# For setup_file: a bare repository `hub` with one commit. Git starts no maintenance of its own.
make_hub() {
    git_alone "$BATS_FILE_TMPDIR"
    printf '[%s]\n %s = false\n' maintenance auto receive autogc >gitconfig
    git -c init.defaultBranch=main init -q --template= seed
    (cd seed && echo one >file && git add file && git commit -qm one)
    git clone -q --bare --template= seed hub
    git -C hub remote remove origin
}
