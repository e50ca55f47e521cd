# shellcheck shell=bash disable=SC2016
# stale_build.bash - a project whose check never updates its build. Load helpers.bash and run.bash first.

# Each check notes in $TOP/checks whether it has found a build. The setup fails while $TOP/down exists.
stale_build_rule() { # stale_build_rule [OPTION...]
    person 0 rules --reuse-trees --setup 'test ! -e "$TOP/down"' --setup-when file "$@" --check \
        'if [ -e built ]; then echo warm; else echo cold; cp source built; fi >>"$TOP/checks"; grep good built'
}

in_stale_project() {
    in_landing_repository
    printf '%s\n' built cache >.gitignore
    echo good >source
    git add -A && git commit -qm source
    stale_build_rule --land main
    agent 'test ! -e cache || echo "$T" >>"$TOP/reused"
        touch cache
        case $STRATA_TASK_TITLE in
        Break) echo bad >source ;;
        Note) touch "note-$T" ;;
        *) echo good >source ;;
        esac'
}

# Task 1 lands on an old build, and task 2 offers the fix.
break_main() {
    "$STRATA" add -q Break
    night 1
    states_are done,asking
    : >"$TOP/checks"
}

fix_by_hand() {
    echo good >source
    git commit -qam fix
}

next_run_succeeds() {
    night 0
    hasnt "$("$STRATA" report)" "fresh worktree"
    same "$(strata pending --json | jq -c .data.cases)" "[]"
}
