#!/usr/bin/env bats
# week.bats - a week of three machines with real sync services, and what their webhook gets.
# The laptop (`a`) sleeps each night. The service of the pi (`b`) dies. The nas (`c`) has one small disk.

load ../../support/helpers
load ../../support/remote_ledger
load ../../support/shared_folders
load ../../support/clock
load ../../support/heartbeats

setup_file() {
    make_hub
}

setup() {
    begin_folders
    use_calendar
    unshare -m true 2>/dev/null || skip "NOTICE: no mount namespaces here"
    touch posts
    start python3 "$BATS_TEST_DIRNAME/receiver.py" 2>/dev/null

    # The program `nas` runs where `disk` is mounted, and has its home there.
    mkdir disk
    ln -s disk/notes c
    start unshare -m sh -c 'mount -t tmpfs -o size=16m tmpfs disk && mkdir disk/notes mounted && exec sleep 3600'
    disk=/proc/$!/root$TOP/disk nas=$TOP/nas
    printf '#!/bin/sh\nexec nsenter -m -t %s env -C "%s" HOME="%s" "%s" "$@"\n' $! "$TOP" "$TOP/disk" "$STRATA" >nas
    chmod +x nas
    patiently test -e mounted -a -s port
}

teardown() {
    end_folders
}

start_machine() { # start_machine FOLDER NAME
    person 0 -C "$1" share "$TOP/hub" --yes --name "$2"
    person 0 -C "$1" notify add --url "http://127.0.0.1:$(cat port)/hook"
    id_of "$1"
    start_watcher "$1"
    patiently has_replaced "$1" ""
}

# Lets six hours or more pass, and waits until the services of these folders have lived through them.
live() { # live HOURS FOLDER...
    local folder
    local -A before
    for folder in "${@:2}"; do before[$folder]=$(heartbeats "$folder"); done
    pass_hours "$1"
    for folder in "${@:2}"; do patiently has_replaced "$folder" "${before[$folder]}"; done
}

# The agent runs no command for minutes. A second destination shows when the notifier has seen that.
work_without_hooks() { # work_without_hooks AGENT
    local task
    task=$(strata -C b add "chores of $1")
    strata -C b claim "$task" --agent "$1"
    pass_minutes 4
    patiently grep -qs "$1" silent-agents
    echo "- $1 is done" >>b/notes.md
    strata -C b "done" "$task" --agent "$1"
    patiently grep -q "$1 is done" a/notes.md
}

has_posts() {
    (($(wc -l <posts) >= $1))
}

# Waits for these further messages, and checks that there has been no other.
rings() { # rings MACHINE:KIND...
    expected+=("$@")
    patiently has_posts ${#expected[@]}
    same "$(jq -r '.body | fromjson | "\(.machine):\(.kind)"' posts | sort)" "$(printf '%s\n' "${expected[@]}" | sort)"
}

@test "a healthy week rings nobody; then each incident rings once on each machine that can know it" {
    echo "- first" >a/notes.md
    start_machine a laptop
    laptop=$!
    start_machine b pi
    pi=$!
    STRATA=$nas start_machine c nas
    person 0 -C b notify add --on silent -- sh -c 'cat >>silent-agents'

    for day in {1..7}; do
        ((day % 3 != 1)) || work_without_hooks "agent$day"
        live 12 a b c
        kill -STOP "$laptop"
        evening=$(heartbeats a)
        live 12 b c
        kill -CONT "$laptop"
        patiently has_replaced a "$evening"
    done
    same "$(cat posts)" ""

    kill -9 "$pi"
    for _ in 1 2 3; do live 13 a c; done
    rings laptop:replica nas:replica

    run ! dd if=/dev/zero of="$disk/filler" bs=4k
    echo "- too much" >>a/notes.md
    rings nas:storage
    rm "$disk/filler"

    strata -C a fail "$(strata -C a add "renew the domain")" --agent claw --reason "no network"
    rings laptop:failed nas:failed

    # The oldest event goes first. So a repeated one would come before this failure.
    for _ in 1 2; do live 13 a c; done
    strata -C a fail "$(strata -C a add last)" --agent claw
    rings laptop:failed nas:failed
    same "$(jq -r '.body | fromjson | .id' posts | sort -u | wc -l)" 4
}
