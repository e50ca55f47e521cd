#!/usr/bin/env bats
# run_outside.bats - work of an agent that its task's tree does not show neither gets lost nor counts by half.
# shellcheck disable=SC2016,SC2154

load ../../support/helpers
load ../../support/run

setup() {
    in_landing_repository
    export ROOT=$PWD
    add_tasks 1
}

commit() { # commit FILE
    touch "$1" && git add "$1" && git commit -qm "$1"
}

with_remote() {
    git clone -q --bare . "$TOP/hub" && git remote add origin "$TOP/hub" && git fetch -q origin
    person 0 rules --land origin/main
}

the_case_has() { # the_case_has MARK SUBJECTS
    same "$(strata pending --json | jq -r --arg mark "$1" '.data.cases[] | select(.kind == "bypass") |
        [.evidence.commits[] | select(.[$mark]) | .subject] | join(",")')" "$2"
}

@test "an agent that resets the target gets a case, which names the lost commit" {
    commit mine
    agent 'git update-ref refs/heads/main HEAD~; touch work'
    night 1
    has "$output" "main lost 1 commit outside the merge queue"
    the_case_has lost mine
}

@test "so does a forced push that only takes commits off" {
    commit mine
    with_remote
    agent 'git push -qf origin HEAD~:main; touch work'
    night 1
    the_case_has lost mine
}

@test "a person's reset during an attempt opens no case" {
    commit mine
    agent 'git -C "$ROOT" reset -q --hard HEAD~; touch work'
    night 0
}

@test "nor does it if their tree has not seen the move that it takes back" {
    commit mine
    agent 'git update-ref refs/heads/main "$(git commit-tree -m landed -p main "main^{tree}")"
        git -C "$ROOT" reset -q --hard HEAD~; touch work'
    night 0
}

@test "a push from a work tree that the agent has added gets a case, and that tree is named" {
    with_remote
    agent 'git worktree add -q -b side "$TOP/side" && cd "$TOP/side"
        touch pushed; git add .; git commit -qm pushed; git push -q origin HEAD:main
        touch more; git add .; git commit -qm more'
    night 1 --attempts 1
    has "$stderr" "has work that has not landed"
    has "$stderr" "/side"
    the_case_has unsure pushed

    # The commit may be a person's, so it does not make the task done.
    states_are failed
}

@test "done on another branch is refused while the task's branch has more" {
    git switch -q --detach
    agent 'touch first; git add .; git commit -qm first; git switch -q -c other main
        "$S" done "$T" --no-code 2>"$TOP/said"
        touch second; git add .; git commit -qm second; "$S" done "$T" 2>>"$TOP/said"
        git merge -q --no-edit strata/task-1 && "$S" done "$T"'
    night 0
    same "$(grep -c 'the branch strata/task-1 has commits' "$TOP/said")" 2
    git cat-file -e main:first
    git cat-file -e main:second
}

@test "edits in a merge that the agent's rebase has dropped are on a named branch" {
    agent 'touch first; git add .; git commit -qm first
        (cd "$ROOT" && touch mine && git add mine && git commit -qm mine)
        git merge -q --no-commit main; touch edit; git add .; git commit -qm merged
        git rebase -q main'
    night 0
    has "$stderr" "has dropped a merge with edits"
    git cat-file -e "$(git branch --list --format='%(refname)' 'strata/left-1-*'):edit"
}

@test "a task is not done by the rest of its work if a person has reverted an earlier push of it" {
    agent 'touch first; git add .; git commit -qm first; git -C "$ROOT" merge -q --ff-only strata/task-1
        git -C "$ROOT" revert --no-edit HEAD; touch second'
    night 1 --attempts 1
    has "$output" "has been removed or reverted"
    states_are failed
}

@test "prose that two agents append to an adopted queue lands, with one marker and no case" {
    printf '# Queue\n\n- [ ] [seq:1] task 1\n- [ ] task 2\n' >QUEUE.md
    strata view add queue --adopt -q
    git add . && git commit -qm queue

    # Each waits for the other, so both begin on the same commit.
    agent 'printf "\nprose %s\n" "$T" >>QUEUE.md
        until [ "$(wc -l <"$EFFECTS")" -ge 2 ]; do sleep 0.1; done'
    night 0 --jobs 2
    same "$(git show main:QUEUE.md | grep -c '^prose\|strata:queue\|seq:')" 5
    same "$(strata pending --json | jq .data.total)" 0
    states_are "done,done"
}
