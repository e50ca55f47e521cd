# shellcheck shell=bash disable=SC2016
# run.bash - what the tests of `strata run` share. Load helpers.bash first.

# A workspace without Git. $TOP is outside it, for what the agents note.
in_directory() {
    program_alone
    in_workspace
    export TOP=$BATS_TEST_TMPDIR HOME=$BATS_TEST_TMPDIR EFFECTS=$BATS_TEST_TMPDIR/effects STRATA
    unset STRATA_AGENT XDG_STATE_HOME XDG_CONFIG_HOME
    touch "$EFFECTS"
}

# A repository whose tasks land on main. A file named `broken` fails the check.
in_landing_repository() {
    program_alone
    git_alone "$BATS_TEST_TMPDIR"
    export TOP=$BATS_TEST_TMPDIR EFFECTS=$BATS_TEST_TMPDIR/effects STRATA
    unset XDG_STATE_HOME XDG_CONFIG_HOME
    touch "$EFFECTS"
    git init -q -b main work
    cd work || return
    echo start >file
    git add file
    git commit -qm start
    "$STRATA" init --new --name desk >/dev/null
    git add -A
    git commit -q --amend --no-edit
    person 0 rules --land main --check 'test ! -e broken'

    # Otherwise the offer of the sandbox would take the answer to a test's own question.
    mkdir -p .git/strata/work
    echo confine >.git/strata/work/offered
}

add_tasks() { # add_tasks COUNT
    local i
    for ((i = 1; i <= $1; i++)); do
        "$STRATA" add -q "task $i" >/dev/null
    done
}

# The agent is a script. It can use $S, the task's number $T, and $N, which counts its runs of that task.
agent() { # agent SCRIPT
    cat >"$TOP/agent" <<END
#!/bin/sh
S=\$STRATA T=\$STRATA_TASK
echo "\$T" >>"\$EFFECTS"
N=\$(grep -cx "\$T" "\$EFFECTS")
$1
END
    chmod +x "$TOP/agent"
}

# For a fake client that reports through files in $TOP, which the default sandbox hides.
without_sandbox() {
    person 0 rules --no-confine
}

# Puts a `claude` on the PATH that changes a file, and reports this cost.
paid_client() { # paid_client DOLLARS
    without_sandbox
    agent 'echo work >"task-$T"'
    echo "echo '{\"type\":\"result\",\"is_error\":false,\"result\":\"Done.\",\"total_cost_usd\":$1}'" >>"$TOP/agent"
    mkdir -p "$TOP/clients"
    cp "$TOP/agent" "$TOP/clients/claude"
    PATH=$TOP/clients:$PATH
}

# Puts a script on the PATH.
fake_program() { # fake_program NAME SCRIPT
    mkdir -p "$TOP/fakes"
    printf '#!/bin/sh\n%s\n' "$2" >"$TOP/fakes/$1"
    chmod +x "$TOP/fakes/$1"
    PATH=$TOP/fakes:$PATH
}

night() { # night STATUS [OPTION...]
    try "$1" run "${@:2}" -- "$TOP/agent"
}

start_night() { # start_night [OPTION...]
    "$STRATA" run "$@" -- "$TOP/agent" >"$TOP/log" 2>&1 3>&- &
    NIGHT=$!
}

night_ends_with() { # night_ends_with STATUS
    local status=0
    wait "$NIGHT" || status=$?
    NIGHT=
    same "$status" "$1" || { cat "$TOP/log"; return 1; }
}

end_night() {
    [ -z "${NIGHT:-}" ] || { kill "$NIGHT" && wait "$NIGHT"; } || true
}

# Of all tasks, in their order.
fields() { # fields NAME
    local task
    for task in $(strata list --all --json | jq '.data | map(.seq) | sort[]'); do
        "$STRATA" show "$task" --json
    done | jq -rs --arg name "$1" 'map((.data[$name] | select(. != "")) // 0) | join(",")'
}

states_are() {
    [ "$(strata list --all --json | jq -r '.data | sort_by(.seq) | map(.state) | join(",")')" = "$1" ]
}

has_run() { # has_run COUNT
    [ "$(wc -l <"$EFFECTS")" -eq "$1" ]
}

task_trees() {
    git worktree list --porcelain | sed -n 's#^branch refs/heads/strata/task-##p' | sort | paste -sd, -
}

is_gone() { # is_gone PID
    ! ps -o stat= -p "$1" | grep -qv Z
}
