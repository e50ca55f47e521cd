#!/usr/bin/env bats
# one_answer.bats - `run`, `done` and `land` agree on what is uncommitted, and on what the target is.
# shellcheck disable=SC2016

load ../../support/helpers
load ../../support/run

setup() {
    in_landing_repository
    add_tasks 1
}

teardown() {
    end_night
}

@test "the litter of a Mac is no work, for run as for done" {
    agent 'touch .DS_Store ._file'
    night 1 --attempts 1
    has "$(fields reason)" "changed nothing"
    same "$(git log --format=%s)" start
}

@test "a stray local branch with the name of the remote's is not the target" {
    git clone -q --bare . ../hub && git remote add origin ../hub
    git branch origin/main
    touch newer && git add newer && git commit -qm newer && git push -q origin main
    person 0 rules --land origin/main
    agent 'cp newer work'
    night 0 --attempts 1
    git -C ../hub cat-file -e main:work
}

@test "a local branch with a slash is the target if no remote has that name" {
    git branch team/next
    person 0 rules --land team/next
    agent 'touch work'
    night 0
    git cat-file -e team/next:work
}
