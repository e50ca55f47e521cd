#!/usr/bin/env bats
# run_trees.bats - the work trees of `run`, and how their work lands.
# shellcheck disable=SC2016

load ../../support/helpers
load ../../support/run

setup() {
    in_landing_repository
}

teardown() {
    end_night
}

@test "each task has a tree with the work before it, and what is left there lands under its title" {
    strata add "dig the hole"
    strata add "plant the tree" --after 1
    agent '[ "$T" = 1 ] || test -e 1 || exit 1; pwd >"$T"; rm -f file'
    night 0 --jobs 2
    ran 2
    same "$(git log --format=%s | paste -sd,)" "plant the tree,dig the hole,start"
    [ "$(cat 1)" != "$(cat 2)" ]
    test ! -e file
    same "$(task_trees)$(git branch --list 'strata/*')$(git status --porcelain)" ""
    test ! -e "$(cat 1)"
}

@test ".worktreeinclude and the set-up prepare a tree once, and neither lands" {
    printf '%s\n' .env secret cache/ >.gitignore
    printf '%s\n' .env 'cache/**' notes >.worktreeinclude
    git add -A && git commit -qm ignore
    mkdir -p "cache/a b" && touch .env secret notes "cache/a b/c"
    add_tasks 1
    agent '[ "$N" = 2 ] || { touch begun; exit 1; }; ls -A . cache/* >"$TOP/seen"; cat prepared >work'
    night 0 --setup 'echo "$STRATA_ROOT" >>prepared; echo more >>file'
    same "$(grep -cx '.env\|c\|begun' "$TOP/seen") $(grep -cx 'secret\|notes' "$TOP/seen")" "3 0"
    same "$(cat work)" "$(pwd -P)"
    same "$(git show --name-only --format= | paste -sd,)$(task_trees)" begun,work
}

@test "work is committed even if Git knows no name" {
    unset "${!GIT_AUTHOR@}" "${!GIT_COMMITTER@}"
    git config user.useConfigOnly true
    add_tasks 1
    agent 'touch work'
    night 0
    same "$(git log -1 --format=%an)" agent-job-1
}

@test "with a remote's branch as the target, a tree has what others have pushed" {
    git clone -q --bare . ../hub && git remote add origin ../hub && git fetch -q origin
    person 0 rules --land origin/main
    git clone -q ../hub ../other
    (cd ../other && touch theirs && git add . && git commit -qm theirs && git push -q)
    add_tasks 1
    agent 'cp theirs ours'
    night 0
    git -C ../hub cat-file -e main:ours
    same "$(task_trees)" ""
}

@test "a set-up that fails starts no agent, and says why" {
    add_tasks 1
    agent true
    night 1 --setup 'echo no network >&2; false'
    has "$stderr" "no network"
    ran 0
    states_are ready
}

@test "a set-up that fails after the preflight fails its task" {
    add_tasks 1
    agent true
    night 1 --setup 'echo no network >&2; mkdir "$TOP/once"'
    has "$(fields reason)" "no network"
    ran 0
}

@test "a run that changed nothing has failed, unless it says --no-code" {
    add_tasks 2
    agent '[ "$T" = 1 ] || $S done 2 --no-code'
    night 1
    states_are failed,done
    has "$(fields reason)" "changed nothing"
    same "$(task_trees)" ""
}

@test "a view that Strata writes into the tree is no change" {
    add_tasks 1
    strata view add queue --committed
    git add -A && git commit -qm view
    agent '$S list'
    night 1 --attempts 1
    has "$(fields reason)" "changed nothing"
}

agent_edits_queue() {
    printf '# Queue\n\n- [ ] one\n' >QUEUE.md
    strata view add queue --adopt -q
    git add -A && git commit -qm queue
    agent 'touch work; echo "- [ ] two" >>QUEUE.md; git add -A; git commit -qm more'
}

@test "the lander's notes come as text" {
    agent_edits_queue
    run "$STRATA" run -n 1 -- "$TOP/agent"
    has "$output" "strata: note: QUEUE.md: "
    same "$(grep -c schema_version <<<"$output")" 0
}

@test "with --json, the lander's notes come as JSON" {
    agent_edits_queue
    run "$STRATA" run -n 1 --json -- "$TOP/agent"
    has "$output" '{"schema_version":1,"note":"QUEUE.md: '
}

@test "the next attempt finds a conflict in its tree, and resolves it by editing" {
    add_tasks 2
    agent 'cat >"$TOP/brief$T.$N"
        until [ "$(wc -l <"$EFFECTS")" -ge 2 ]; do sleep 0.02; done
        case $N in 1) echo "$T" >file ;; 3) grep -q "<<<" file && echo both >file ;; esac'
    night 0 --jobs 2
    has "$output" "conflict markers"
    has "$(cat "$TOP"/brief?.2)" "remove their markers"
    same "$(cat file)$(git rev-list --merges main)$(task_trees)" both
}

@test "work that fails the check comes back, and its tree stays if it never passes" {
    add_tasks 2
    agent 'echo "$N" >"$T"; touch broken; [ "$T.$N" != 2.2 ] || rm broken'
    night 1
    states_are failed,done
    ran 5
    same "$(task_trees)" 1
}

@test "a tree with more than what has landed is kept" {
    add_tasks 2
    agent 'touch "$T"; git add .; git commit -qm "$T"; $S done "$T"; touch more; [ "$T" = 1 ] || { git add .; git commit -qm more; }'
    night 0
    same "$(task_trees)" 1,2
    test ! -e more
}

@test "what a killed run has left of a removed tree goes with the next run" {
    add_tasks 1
    agent 'pwd >"$T"'
    night 0
    git worktree add -q --detach "$(cat 1)"
    rm -r "$(cat 1)"
    touch "$(cat 1).lock"
    add_tasks 1
    night 0
    test ! -e "$(cat 1).lock"
    same "$(git worktree list | grep -c '/trees/[0-9a-f]*/[0-9]')" 0
}

@test "a reviewer sees the task's tree, and the work lands after it" {
    strata rules --review
    add_tasks 1
    agent 'if [ -z "$STRATA_REVIEW" ]; then touch work; else test -e work && $S accept 1; fi'
    night 0
    test -e work
    same "$(task_trees)" ""
}

@test "a run ends if the target itself fails its check" {
    touch broken && git add . && git commit -qm broken
    add_tasks 1
    agent 'touch work'
    night 1
    states_are landing
    ran 1
}
