# shellcheck shell=bash
# project_night.bash - the same night for each project. Load helpers.bash and run.bash first.
#
# A test writes a project, and names its SETUP and CHECK. Its tasks 1 and 2 are sound, 3 breaks the source, and 4, if
# there is one, adds a dependency.

# If CONFINE is set, the night is under that rule.
load ../support/confined

in_new_project() {
    [ -z "${CONFINE-}" ] || needs_bubblewrap
    program_alone
    git_alone "$BATS_TEST_TMPDIR"
    unset "${!XDG_@}"
    export TOP=$BATS_TEST_TMPDIR EFFECTS=$BATS_TEST_TMPDIR/effects STRATA SETUP CHECK
    touch "$EFFECTS"

    git init -q -b main work
    cd work || return
    strata init --new --name desk >/dev/null
}

write() { # write FILE, with its text on standard input
    mkdir -p "$(dirname "$1")"
    cat >"$1"
}

# The tests keep their scripts and their sources of packages in the home.
confine_project() {
    local path more=()
    touch "$TOP/linted"
    for path in "$TOP"/{tasks,wheels,proxy} "${npm_config_userconfig:-/none}"; do
        more+=(--confine-read "$path")
    done
    person 0 rules --confine "${more[@]}" --confine-write "$EFFECTS" --confine-write "$TOP/linted"
}

# As a person has it in the evening: all is installed and committed, and the check passes.
begin_project() { # begin_project [OPTION OF rules...]
    sh -c "$SETUP"
    sh -c "$CHECK"
    git add -A
    git commit -qm "chore: begin"

    person 0 rules --land main --setup "$SETUP" --check "$CHECK" "$@"
    [ -z "${CONFINE-}" ] || confine_project
}

task() { # task TITLE, with the agent's script on standard input
    local number
    number=$(strata add --json "$1" | jq .data.seq)
    write "$TOP/tasks/$number"
}

# Only the check may stop task 3. Its output must have the words of the test that fails.
all_lands_but_the_break() { # all_lands_but_the_break STATES WORDS
    # shellcheck disable=SC2016
    agent 'sh -e "$TOP/tasks/$T"'
    night 1 --jobs 2 --attempts 1
    printf '%s\n' "$output" "$stderr"

    same "$(fields state)" "$1"
    same "$(sort "$EFFECTS" | uniq -d)" ""
    has "$(strata output 3)" "$2"

    same "$(git for-each-ref --format='%(refname:short)' refs/heads/strata)" strata/task-3
    [ -n "${CONFINE-}" ] || same "$(task_trees)" 3
    same "$(git status --porcelain)" ""
}

# Leaves what the check has printed in $output.
fresh_clone_passes() {
    git clone -q . "$TOP/clone"
    cd "$TOP/clone" || return
    sh -c "$SETUP"
    run -0 sh -c "$CHECK"
    same "$(git status --porcelain)" ""
}
