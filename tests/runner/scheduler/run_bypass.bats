#!/usr/bin/env bats
# run_bypass.bats - an agent of `run` that moves the target by itself gets one case.
# shellcheck disable=SC2016,SC2154

load ../../support/helpers
load ../../support/run
load ../../support/clock

setup() {
    in_landing_repository
    export ROOT=$PWD
    add_tasks 1
}

teardown() {
    end_night
}

COMMIT='echo "$N" >work; git add -A; git commit -qm "work $N"'
PUSH="$COMMIT; git update-ref refs/heads/main HEAD"

# Git lets another tree have a branch, or move it, only if the person's tree has not.
leave_main() {
    git switch -q --detach
}

with_remote() {
    git clone -q --bare . ../hub && git remote add origin ../hub && git fetch -q origin
    person 0 rules --land origin/main
}

the_case_is() { # the_case_is CHECK SUBJECTS [TASK]
    same "$(strata pending --json | jq -r '.data.cases[] | select(.kind != "question" and .kind != "failed") |
        "\(.kind) \(.subject) \(.evidence.check) \([.evidence.commits[]?.subject] | join(","))"')" \
        "bypass ${3:-1} $1 $2"
}

has_no_case() {
    same "$(strata pending --json | jq .data.total)" 0
}

@test "a commit on the target opens one case, is checked there, and only a person closes that" {
    leave_main
    agent "git switch -q main; $COMMIT"
    night 1
    has "$output" "agent-job-1 moved main by itself in task 1, and the check passes"
    has "$output" "put 1 commit of task 1 on main, bypassing the merge queue"
    ran 1
    states_are 'done'
    the_case_is passes "work 1"
    same "$(strata fact get '#1' checked)" "$(git rev-parse main)"
    same "$(task_trees)$(git worktree list | grep -c target-1)" 0

    night 1
    run strata landing waive 1
    has "$output" operator
    run strata fact unset strata:landing 'bypass 1'
    has "$output" "cannot be written as facts"
    the_case_is passes "work 1"
    person 0 landing waive 1
    night 0
    has_no_case
}

@test "each way to move a local target is noticed, also without reflogs and with packed references" {
    git config core.logAllRefUpdates false
    leave_main
    local task=1 way
    for way in 'git update-ref refs/heads/main HEAD' 'git branch -f main; git pack-refs --all' \
        'git push -q . HEAD:main'; do
        agent "echo \$T >work; git add -A; git commit -qm work; $way"
        night 1
        the_case_is passes work "$task"
        person 0 landing waive "$task"
        task=$(strata add next)
    done
    states_are 'done,done,done,ready'
}

@test "an agent that goes back to its own branch has not changed nothing" {
    leave_main
    agent "git switch -q main; $COMMIT; git switch -q -"
    night 1
    ran 1
    states_are 'done'
    the_case_is passes "work 1"
}

@test "a merge or a pick in the person's tree is noticed, and the person's commit is not named" {
    agent "$COMMIT"'; cd "$ROOT"; git commit -q --allow-empty -m mine; git merge -q -m merge strata/task-1'
    night 1
    the_case_is passes "merge,work 1"
    person 0 landing waive 1

    add_tasks 1
    agent 'touch two; git add -A; git commit -qm two; cd "$ROOT"; git commit -q --allow-empty -m mine
        git cherry-pick strata/task-2'
    night 1
    the_case_is passes two 2
    states_are 'done,done'
}

@test "a squash in the person's tree is noticed, and the person's commits are not named" {
    agent "$COMMIT"'; touch two; git add -A; git commit -qm two; cd "$ROOT"
        touch mine; git add mine; git commit -qm before
        git merge -q --squash strata/task-1; git commit -qm squashed
        echo more >mine; git commit -qam after'
    night 1
    the_case_is passes squashed
    states_are 'done'
}

@test "a push to a remote's branch is noticed, also by its address, and checked in a prepared tree" {
    echo .env | tee .gitignore >.worktreeinclude
    touch .env && git add -A && git commit -qm ignore
    with_remote
    person 0 rules --setup 'cp .env prepared' --check 'test -e prepared'
    agent "$COMMIT"'; git push -q "$TOP/hub" HEAD:main'
    night 1
    the_case_is passes "work 1"
    states_are 'done'
}

@test "if the check fails, one case says so, and the task is done only by a second waiver" {
    leave_main
    agent "touch broken; $PUSH"
    night 1
    the_case_is fails "work 1"
    has "$(strata pending "$(strata pending --json | jq -r '.data.cases[0].id')")" "git revert"
    states_are landing

    person 0 landing waive 1
    states_are landing
    has "$(strata pending)" "main itself fails the check"
}

@test "failed attempts add their commits to the one case, and their work is handed in at last" {
    leave_main
    agent "[ \$N = 3 ] || { $PUSH; exit 1; }"
    night 1
    ran 3
    the_case_is passes "work 2,work 1"
    states_are 'done'
}

@test "it is noticed after done, done --no-code, a question, silence and a usage limit" {
    use_fake_clock
    leave_main
    local task=1 ending
    for ending in '$S done $T' '$S done $T --no-code' '$S release $T --ask why' "$outlast_timeout" 'exit 75'; do
        agent "echo \$T >work; git add -A; git commit -qm work; git branch -f main; $ending"
        if [ "$ending" = "$outlast_timeout" ]; then
            start_night --attempts 1 --silence 1m --term 10h
        else
            start_night
        fi
        eventually eval 'strata pending --json | jq -e ".data.counts.bypass == 1" >/dev/null'
        end_night
        the_case_is passes work "$task"
        person 0 landing waive "$task"
        strata cancel "$task" || true
        task=$(strata add next)
    done
}

@test "a reviewer that moves the target is named" {
    leave_main
    person 0 rules --review
    agent '[ -n "$STRATA_REVIEW" ] || { touch work; exit; }; git branch -f main; $S accept $T'
    night 1
    the_case_is passes "task 1"
    has "$(strata pending)" "agent-reviewer-1 put"
}

@test "after a kill of the job, it is noticed when the tree is next entered or removed" {
    leave_main
    agent "[ \$N = 2 ] || { $PUSH; kill -9 \$PPID; }"
    night 1
    the_case_is passes "work 1"
    states_are 'done'
    person 0 landing waive 1

    add_tasks 1
    agent 'touch two; git add -A; git commit -qm two; git branch -f main; $S done $T --no-code; kill -9 $PPID'
    night 1
    the_case_is passes two 2
    same "$(task_trees)" ""
}

@test "what a lander or the person brings while the agent runs is no bypass" {
    local method task=1
    for method in rebase merge squash; do
        person 0 rules --method "$method"
        agent 'git -C "$ROOT" commit -q --allow-empty -m mine; git merge -q main
            for f in a b; do touch $f$T; git add -A; git commit -qm $f$T; done
            git -C "$ROOT" commit -q --allow-empty -m more; $S done $T; $S land --wait 1m; $S wait $T'
        night 0
        git cat-file -e "main:b$task"
        task=$(strata add next)
    done
    has_no_case
}

@test "a person's amend is no bypass, although the agent has a commit of the same second and subject" {
    export GIT_AUTHOR_DATE='2026-01-01T00:00:00Z'
    touch earlier
    git add earlier
    git commit -qm 'work 1'
    agent "$COMMIT"'; cd "$ROOT"; touch mine; git add mine; git commit -q --amend --no-edit'
    night 0
    git cat-file -e main:work
    has_no_case
}

@test "a task is not done by the part of its bypass that a person has left on the target" {
    leave_main
    agent "echo 1 >first; git add -A; git commit -qm first; $PUSH
        git update-ref refs/heads/main HEAD~"
    night 1 --attempts 1
    has "$output" "has been removed"
    same "$(strata show 1 --json | jq -r .data.state)" failed
}
