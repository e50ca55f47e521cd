# task_lists.bash - imports a plan, and looks at its tasks.

setup() {
    program_alone
    in_workspace
}

# Imports standard input. A second import must change nothing.
plan() {
    cat >plan.md
    try 0 import plan.md --json
    strata import plan.md --json | jq -e '.data | .added + .changed == 0'
}

# column FIELD EXPECTED: the field of all tasks, as JSON
column() {
    same "$(strata list --all --json | jq -c "[.data | sort_by(.seq)[].$1]")" "$2"
}

notes() {
    strata show "$1" --json | jq -r .data.data
}
