#!/usr/bin/env bats
# run_tracked.bats - the commit of a task has only its own lines of a tracked file.
# shellcheck disable=SC2016

load ../../support/helpers
load ../../support/run

setup() {
    in_landing_repository
    export MAIN=$PWD
    printf '%s\n' "# Log" first second >LOG.md
    git add LOG.md && git commit -qm log
    strata track LOG.md
}

@test "each commit and each review has only its task's line, and a failed task's line is nowhere" {
    add_tasks 3
    strata rules --review

    # The first attempts leave their lines in three trees, before any work lands.
    agent 'if [ -n "$STRATA_REVIEW" ]; then
            git diff main...HEAD | grep "^[-+][^-+]" >"$TOP/diff$T"; "$S" accept "$T"
        elif [ "$N" = 1 ]; then
            "$S" append LOG.md "line $T" 2>>"$TOP/heard"; "$S" release "$T" --ask more
        else
            "$S" inbox >>"$TOP/heard" 2>&1
            [ "$T" != 2 ] || "$S" fail 2 --reason no
        fi'
    night 1
    same "$(xargs <LOG.md)" "# Log first second"

    local task
    for task in 1 2 3; do
        person 0 reply "$task" yes
    done
    night 1
    states_are done,failed,done
    same "$(cat "$TOP/diff1" "$TOP/diff3" | paste -sd,)" "+line 1,+line 3"
    same "$(git log -2 --format= --numstat | cut -f1,2 | xargs)" "1 0 1 0"
    same "$(grep -E "track|line" "$TOP/heard")" ""
    same "$(task_trees)" 2

    same "$(strata blame LOG.md | grep -o "line ." | sort | paste -sd,)" "line 1,line 3"
    same "$(git status --porcelain)" ""
}

@test "a person's uncommitted line stays in the file, and out of the task's commit" {
    strata append LOG.md mine
    add_tasks 2
    agent '"$S" status >/dev/null; echo "line $T" >>LOG.md'
    night 0
    same "$(git show main:LOG.md | sort | xargs)" "# Log first line 1 line 2 second"

    strata list
    same "$(sort LOG.md | xargs)" "# Log first line 1 line 2 mine second"
    same "$(task_trees)" ""
}

@test "a task that only moves lines keeps its change if another line lands first" {
    add_tasks 1
    agent 'printf "%s\n" first "# Log" second >LOG.md
        "$S" -C "$MAIN" append LOG.md third; git -C "$MAIN" commit -qam third'
    night 0
    same "$(git show main:LOG.md | xargs)" "first # Log second third"
}

@test "notes that Git lacks are shared at once, and never committed" {
    echo old >MEMORY.md
    strata track MEMORY.md
    add_tasks 1
    agent '"$S" append MEMORY.md new; touch hole
        "$S" -C "$MAIN" list >/dev/null; cat MEMORY.md "$MAIN/MEMORY.md" >"$TOP/seen"
        rm MEMORY.md; "$S" list >"$TOP/heard" 2>&1; "$S" append MEMORY.md last'
    night 0
    same "$(xargs <"$TOP/seen")" "old new old new"
    hasnt "$(cat "$TOP/heard")" "strata track"
    same "$(git show --name-only --format=)" hole
    same "$(task_trees)" ""
}

@test "a new file of a tracked pattern lands with its task" {
    mkdir notes && echo old >notes/old.md
    git add notes && git commit -qm notes
    strata track 'notes/*.md'
    add_tasks 1
    agent '"$S" append notes/old.md more; "$S" append notes/new.md new
        "$S" -C "$MAIN" list; cat "$MAIN/notes/old.md" >"$TOP/seen"'
    night 0
    same "$(cat "$TOP/seen")" old
    same "$(cat notes/new.md notes/old.md | xargs)" "new old more"
}
