#!/usr/bin/env bats
# other_machine.bats - messages, hand-offs and work that have to reach an agent on another replica. a is the coordinator.

load ../../../support/helpers
load ../../../support/sync_helpers

on() { "$STRATA" -C "$@"; }

exchange() { sync a && sync b && sync a; }

inbox_of() { on "$1" inbox --agent "$2" --json | jq -r '[.data[].text] | join(" ")'; }

agent_of() { on "$1" show "$2" --json | jq -r .data.agent; }

# main works on both replicas, and scout only on b.
two_machines() {
    clones a b
    on a add report --agent main --for main
    on b beat idle --agent main
    on b beat idle --agent scout
    exchange
    on a next --agent main
}

@test "a message for AGENT@REPLICA reaches only that replica, in order, and so does its answer" {
    two_machines
    on a send main one --agent main
    id=$(on a send main@b two --agent main --question)
    on a send main three --agent main
    exchange
    same "$(inbox_of a main), $(inbox_of b main)" "one three, one two three"

    on b reply "$id" four --agent main
    exchange
    same "$(inbox_of b main)" "one three"
    has "$(inbox_of a main)" four

    on a send scout@b wake --agent main
    exchange
    has "$(on b wait --wait 0s --agent scout)" wake
}

@test "an unknown replica gets neither a message nor a task" {
    two_machines
    try_in 1 a send scout@pie hello --agent main
    has "$stderr" "unknown replica: pie"
    try_in 1 a handoff 1 scout@pie --agent main
    try_in 2 a handoff 1 scout@ --agent main
    try_in 0 a done 1 --agent main
}

@test "a mistyped agent gets no hand-off, and a task for a mistyped replica is pending" {
    two_machines
    try_in 1 a handoff 1 scuot@b --agent main
    has "$stderr" "unknown agent: scuot@b"
    try_in 0 a done 1 --agent main

    on a add sweep --for scout@bb
    on a add shear --for scout@b
    same "$(on a pending --json | jq -c '[.data.cases[] | .kind, .evidence.agent, .answers[].name]')" \
        '["stranded","scout@bb","assign-1","unassign"]'
    same "$(on a pending --json | jq -r '.data.cases[0].answers[0].label')" "Give it to scout@b"
    on a update 2 --for scout@b
    same "$(on a pending --json | jq .data.total)" 0
}

@test "a hand-off reaches an agent that works only on the other replica, and comes back" {
    two_machines
    try_in 0 a handoff 1 scout "please finish" --agent main
    same "$(agent_of a 1)" scout@b
    exchange
    has "$(inbox_of b scout)" "please finish"
    has "$(on b next --agent scout)" report

    try_in 0 b handoff 1 main@b --agent scout
    try_in 0 b handoff 1 scout --agent main
    same "$(agent_of b 1)" scout@b
    try_in 0 b handoff 1 main --agent scout
    exchange
    has "$(on a next --agent main)" report
    try_in 0 a done 1 --agent main
}

@test "a hand-off to an agent that also works on the coordinator keeps the claim" {
    two_machines
    on a beat idle --agent scout
    try_in 0 a handoff 1 scout --agent main
    same "$(agent_of a 1)" scout
    same "$(on a pending --json | jq .data.total)" 0
}

shared_folder() {
    clones a b
    printf '# Queue\n\n- [ ] build\n- [ ] test\n- [ ] deploy\n' >a/QUEUE.md
    echo old >a/logo.png
    sleep 0.05
    on a view add queue --adopt
    on a track ./
    exchange
}

finish() { # finish TASK
    on a claim "$1"
    try_in 0 a 'done' "$1"
}

@test "done says nothing of the queue, shared notes, private files and earlier leftovers" {
    shared_folder
    echo 'Spend nothing.' >>a/QUEUE.md
    echo '- built' >a/MEMORY.md
    echo hush >a/.env
    finish 1
    same "$stderr" ""
}

@test "done names a script that stays behind, even if it is committed, and only once" {
    shared_folder
    echo 'exit 0' >a/build.sh
    git -C a add build.sh
    git -C a commit -qm script
    sleep 0.05
    finish 1
    has "$stderr" "agents elsewhere do not get them: build.sh (other file type);"
    finish 2
    same "$stderr" ""

    echo 'exit 1' >a/build.sh
    git -C a commit -qam again
    git -C a push -qu origin HEAD
    finish 3
    same "$stderr" ""
}

@test "prime says which files are shared" {
    clones a
    hasnt "$(on a prime)" "Shared as"
    echo '- [ ] build' >a/QUEUE.md
    on a view add queue --adopt
    on a track ./
    has "$(on a prime)" 'without a commit: notes and data in "./", "QUEUE.md"'$'\n''Not shared: scripts,'
    on a track ./ --all
    has "$(on a prime)" 'without a commit: all in "./", "QUEUE.md"'$'\n''Not shared: credentials,'
}
