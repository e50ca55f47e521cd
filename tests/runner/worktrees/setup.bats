#!/usr/bin/env bats
# setup.bats - the set-up, the environment and the folder of the trees of tasks and checks.
# shellcheck disable=SC2016,SC2154

load ../../support/helpers
load ../../support/run

setup() {
    in_landing_repository
    echo installed >.gitignore
    echo 1 >needs
    git add -A && git commit -qm needs
    : >"$TOP/setups"
}

teardown() {
    end_night
}

# It installs what `needs` names. In a tree of a task or a check, it notes which that is, and whether it has run there before.
INSTALL='case $PWD in */strata-landing/*) where=check ;; */[0-9]) where=task ;; *) where= ;; esac
[ -z "$where" ] || echo "$where$([ ! -e installed ] || echo -again)" >>"$TOP/setups"; cp needs installed'

setups() {
    grep "^$1" "$TOP/setups" | paste -sd,
}

hand_in() { # hand_in SCRIPT: a new task, from a tree of the agent's own
    local id
    id=$(strata add task)
    git worktree add -q -b "w$id" "$TOP/w$id" main
    (cd "$TOP/w$id" && eval "$1" && git add -A && git commit -qm "work $id" && strata 'done' "$id" --agent ann) >/dev/null
}

@test "land prepares the check's tree outside the project, with the set-up of the result and the included files" {
    printf '%s\n' installed .env >.gitignore && echo .env >.worktreeinclude && echo old >.env
    git add -A && git commit -qm include
    person 0 rules --setup "$INSTALL" --check 'cmp needs installed && echo "$(cat .env) $STRATA_ROOT $PWD" >"$TOP/seen"'
    hand_in 'echo 2 >needs' && try 0 land
    echo newer >.env
    hand_in 'echo 3 >needs' && try 0 land
    states_are 'done,done'
    same "$(setups check)" check,check-again
    has "$(cat "$TOP/seen")" "newer $(pwd -P) $TOP/.local/state/strata/trees/"
}

@test "what a build has made from a file that is gone does not pass the check" {
    person 0 rules --check '[ ! -e source ] || cp source installed; [ ! -e user ] || test -e installed'
    hand_in 'touch source user' && try 0 land
    hand_in 'rm source' && try 0 land
    states_are 'done,ready'
}

@test "the check sees the committed files, also if the set-up changes them" {
    person 0 rules --setup 'rm -f broken'
    hand_in 'touch broken' && try 0 land
    states_are ready
}

@test "--setup-when repeats the set-up only after a change of those files" {
    person 0 rules --setup "$INSTALL" --setup-when 'need*' --check 'cmp needs installed'
    hand_in 'touch a' && hand_in 'touch b' && try 0 land
    same "$(setups check)" check
    hand_in 'echo 2 >needs' && try 0 land
    same "$(setups check)" check,check-again

    person 0 rules --setup-when misspelt
    hand_in 'echo 3 >needs' && hand_in 'touch c' && try 0 land
    same "$(setups check)" check,check-again,check-again,check-again
    states_are 'done,done,done,done,done'
}

@test "--setup-when does not skip a set-up whose files Git does not ignore" {
    person 0 rules --setup 'touch generated' --setup-when needs --check 'test -e generated'
    hand_in 'touch a' && hand_in 'touch b' && try 0 land
    states_are 'done,done'
}

@test "work that breaks the set-up goes back, but a set-up that fails on the target blames no task" {
    person 0 rules --setup '[ ! -e "$TOP/down" ] && { grep -q 1 needs || { echo no such package; false; }; }'
    hand_in 'echo 2 >needs' && try 0 land
    has "$(fields reason)" "because the setup exited with code 1"
    has "$(fields reason)" "no such package"

    touch "$TOP/down"
    hand_in 'touch a' && try 6 land
    states_are ready,landing
}

@test "a pass under one set-up does not count under another" {
    person 0 rules --land none --setup 'touch installed' --check 'test -e installed'
    hand_in 'touch a' && try 0 land
    person 0 rules --setup 'rm installed'
    hand_in 'touch a' && try 0 land
    states_are 'done,ready'
}

# The first attempt fails, after the person has changed what the project needs.
RETRY='[ "$N" = 2 ] || { touch work; git add work; git commit -qm work; cd "$STRATA_ROOT"; echo 2 >needs; git commit -qam more; exit 1; }
cp installed "$TOP/seen"'

@test "a retry that brings in the target runs the rule's set-up again" {
    person 0 rules --setup "$INSTALL"
    add_tasks 1
    agent "$RETRY"
    night 0
    same "$(cat "$TOP/seen") $(setups task)" "2 task,task-again"
}

@test "run --setup reaches the lander, and never runs twice in one tree" {
    person 0 rules --check 'cmp needs installed'
    add_tasks 1
    strata add later --after 1
    agent '[ "$T" = 1 ] || exec touch later
'"$RETRY"
    night 0 --setup "$INSTALL"
    same "$(cat "$TOP/seen") $(setups task) $(setups check)" "2 task,task,task check,check"
    test -e work
}

@test "an agent gets to mend the set-up that its earlier attempt has broken, also in an open merge" {
    person 0 rules --setup '! grep "<<<" needs && cp needs installed && echo noise >>file'
    add_tasks 1
    agent 'if [ "$N" = 1 ]; then echo mine >needs; cd "$STRATA_ROOT"; echo theirs >needs; git commit -qam more
        else cat >"$TOP/brief"; echo both >needs; fi'
    night 0
    has "$(cat "$TOP/brief")" "the setup command failed: <<<"
    same "$(cat needs file | paste -sd,)" both,start
}

@test "nothing points into the person's tree, with or without a set-up" {
    mkdir -p tools "$TOP/venv/bin" "$TOP/venv/lib/python3.11/site-packages"
    echo "$(pwd -P)/src" >"$TOP/venv/lib/python3.11/site-packages/__editable__.app.pth"
    export VIRTUAL_ENV=$TOP/venv PATH=$TOP/venv/bin:$PWD/tools:$PATH PYTHONPATH=$PWD/src:/elsewhere OWN_FILE=$PWD/file
    note='echo "${VIRTUAL_ENV-none} $PYTHONPATH $OWN_FILE $(echo "$PATH" | grep -c -e /tools -e /venv)" >>"$TOP/seen"'
    person 0 rules --check "$note"
    hand_in 'touch a' && try 0 land

    person 0 rules --setup "$note"
    printf '#!/bin/sh\n%s\ntouch b\n' "$note" >tools/solve && chmod +x tools/solve
    add_tasks 1
    try 0 run -- solve
    same "$(sort -u "$TOP/seen")" "none /elsewhere $PWD/file 0"
    [ "$(wc -l <"$TOP/seen")" -ge 4 ]
}

@test "agents and checks that run at once have different small numbers" {
    person 0 rules --check '[ ! -e 1 ] || { echo "$STRATA_SLOT" >>"$TOP/slots"; touch "$TOP/checked"; }'
    add_tasks 3
    agent 'echo "$STRATA_SLOT" >>"$TOP/slots"; touch "$T"
        until [ "$(wc -l <"$TOP/slots")" -ge 3 ] && { [ "$T" = 1 ] || [ -e "$TOP/checked" ]; }; do sleep 0.05; done'
    night 0 --jobs 3
    same "$(head -n 4 "$TOP/slots" | sort -u | grep -cx '[1-5]')" 4
}

@test "a template gives the message of run's commit, and of a squash" {
    person 0 rules --message 'feat: {{subject}}

Task: {{task}}'
    strata add "API for the shop."
    strata add "Rework how the catalogue, the cart and the checkout share their prices and taxes" --after 1
    person 0 rules --task 2 --method squash
    agent 'touch "$T"'
    night 0
    same "$(git log -1 --format=%B main~ | paste -sd,)" "feat: api for the shop,,Task: 1,"
    same "$(git log -1 --format=%s)" "feat: rework how the catalogue, the cart and the checkout share"

    person 2 rules --message '{{titel}}'
    has "$output" "unknown placeholder {{titel}}"
}

@test "--folder is named from here or from the top, and never leads outside" {
    mkdir -p apps/web && cd apps/web
    person 0 rules --folder .
    has "$output" "folder: apps/web"
    person 0 rules --channel web --folder apps/web
    person 0 rules --channel all --folder ../..
    try 0 rules --json
    json '[.data[].landing.folder] == ["apps/web", "none", "apps/web"]'
    person 2 rules --folder "$TOP"
    person 2 rules --folder ../../.git
}

@test "only a person sets the new rules, and a machine that lacks one lands nothing" {
    try 4 rules --setup true
    try 4 rules --folder .
    person 0 rules --setup true
    rm "$TOP"/.local/state/strata/landing/*/*.setup
    hand_in 'touch a' && try 4 land
    try 0 rules
    has "$output" "is not set on this machine"
}

@test "an agent cannot move its task to where another set-up applies" {
    person 0 rules --channel easy --setup 'rm -rf tests'
    add_tasks 1
    try 4 update 1 --channel easy
}

@test "an agent that merges the target itself does not put an old submodule back" {
    export GIT_CONFIG_COUNT=1 GIT_CONFIG_KEY_0=protocol.file.allow GIT_CONFIG_VALUE_0=always
    git init -q "$TOP/lib" && git -C "$TOP/lib" commit -q --allow-empty -m one
    git submodule -q add "$TOP/lib" lib && git commit -qm lib
    git -C "$TOP/lib" commit -q --allow-empty -m two
    person 0 rules --setup 'git submodule -q update --init'
    add_tasks 1
    agent '(cd "$STRATA_ROOT" && git -C lib pull -q && git commit -qam newer) && git merge -q main && touch work'
    night 0
    same "$(git rev-parse main:lib)" "$(git -C "$TOP/lib" rev-parse HEAD)"
}
