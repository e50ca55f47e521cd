#!/usr/bin/env bats
# uncommitted.bats - what an agent wrote is on the target, in the state, or in a place that Strata names.
# shellcheck disable=SC2016,SC2154

load ../../support/helpers
load ../../support/run

setup() {
    in_landing_repository
}

teardown() {
    end_night
}

commit_all() {
    git add -A && git commit -qm "$1"
}

doc_with_view() {
    echo 'Old text.' >DOC.md && commit_all doc
    strata fact set api port 80
    strata view add facts --file DOC.md --committed
    commit_all view
}

adopted_queue() {
    printf '# Queue\n\nOld text.\n\n- [ ] first\n' >QUEUE.md && commit_all queue
    strata view add queue --file QUEUE.md --adopt --committed
    commit_all adopted
}

run_once() { # run_once SCRIPT
    try 0 run --limit 1 -- sh -c "cat >/dev/null; $1"
}

@test "run lands prose in a file with a view" {
    doc_with_view
    strata add doc
    run_once 'echo x >code; sed s/Old/New/ DOC.md >new; mv new DOC.md'
    has "$(git show main:DOC.md)" 'New text.'
}

@test "done refuses prose in a file with a view, but not an edit of the view" {
    doc_with_view
    strata add doc
    git checkout -qb work && echo x >code && commit_all code
    sed 's/80/81/' DOC.md >new && mv new DOC.md
    cp DOC.md "$TOP/edited"
    echo 'More text.' >>DOC.md
    try 3 'done' 1
    has "$stderr" 'not committed: DOC.md'

    cp "$TOP/edited" DOC.md
    try 0 'done' 1
    has "$(strata fact get api port)" 81
}

@test "a line that an agent of run adds to an adopted queue becomes a task" {
    adopted_queue
    try 1 run --limit 1 -- sh -c 'cat >/dev/null; echo x >code; echo "- [ ] follow up" >>QUEUE.md'
    same "$(strata list | grep -c 'follow up')" 1
    same "$(git show main:code)" x
}

@test "run lands prose in an adopted queue" {
    adopted_queue
    run_once 'sed s/Old/New/ QUEUE.md >new; mv new QUEUE.md'
    has "$(git show main:QUEUE.md)" 'New text.'
}

@test "done refuses a line that an adopted queue has not taken in" {
    adopted_queue
    git checkout -qb work && echo x >code && commit_all code
    printf '%s\n' '- [ ] [seq:8] [depends:9] hen' '- [ ] [seq:9] [depends:8] egg' >>QUEUE.md
    try 3 'done' 1
    has "$stderr" 'not committed: QUEUE.md'
}

@test "done counts a tracked file as kept only if its text is recorded" {
    echo one >NOTES.md && commit_all notes
    strata track NOTES.md
    strata add notes
    git checkout -qb work && echo x >code && commit_all code
    printf 'one\n\000\n' >NOTES.md
    try 3 'done' 1
    has "$stderr" 'not committed: NOTES.md'

    printf 'one\ntwo\n' >NOTES.md
    try 0 'done' 1
}

@test "the lines of others in a tracked file are no work of an idle agent" {
    echo one >NOTES.md
    strata track NOTES.md
    strata append NOTES.md 'of a person'
    strata add idle
    try 1 run --attempts 1 -- sh -c 'cat >/dev/null; "$STRATA" list; grep person NOTES.md >"$TOP/seen"'
    has "$(cat "$TOP/seen")" 'of a person'
    same "$(git ls-tree main NOTES.md)" ''
}

@test "a file of the set-up is work once the agent has changed it" {
    person 0 rules --setup 'test -f lock || echo made >lock; echo made >litter'
    strata add dependency
    run_once 'echo dep >>lock'
    same "$(git show main:lock | paste -sd,)" made,dep
    same "$(git ls-tree --name-only main litter)" ''
}

@test "a folder and an included file in the list of the set-up are never work" {
    strata add code
    echo key | tee key .worktreeinclude >>.git/info/exclude
    person 0 rules --setup 'mkdir -p deps; touch deps/lib'
    run_once 'echo "!key" >>.gitignore; mkdir -p deps/a; echo x | tee deps/a/b key >code'
    same "$(git ls-tree --name-only main code deps key)" code
}

@test "the tree of a cancelled task stays while it has prose in a file with a view" {
    doc_with_view
    strata add doc
    run "$STRATA" run --limit 1 -- sh -c 'cat >/dev/null; echo Late. >>DOC.md; pwd >"$TOP/tree"; exit 1'
    strata cancel 1
    run "$STRATA" run -- true
    has "$(cat "$(cat "$TOP/tree")/DOC.md")" Late.
}
