#!/usr/bin/env bats
# share_service.bats - what `share`, `status` and `doctor` say of the service, and how it meets upgrades and outages.
# tests/guest/ does the same under a real systemd.

load ../../../support/real_service

begin() {
    manage_services "$STRATA"
    create
    patiently share_sees_a_round
}

@test "share says that it syncs only after it has seen a round, and restarts no current service" {
    create
    hasnt "$output" "It now syncs"
    has "$output" "has not been seen to sync yet"

    systemctl --user stop "$(basename "$HOME"/.config/systemd/user/*)"
    begin
    pid=$(service_pid)
    share_sees_a_round
    same "$(service_pid)" "$pid"
    warnings_are ""
}

@test "a replaced program is executed by the same process, with the same options" {
    begin
    try 0 -C a sync --unit --watch 1s
    patiently share_sees_a_round
    pid=$(service_pid)

    install_program /bin/false
    patiently grep -q "does not start" "$HOME/unit.log"
    install_program "$built"
    patiently runs_installed_program
    same "$(service_pid)" "$pid"
    has "$(tr '\0' ' ' <"/proc/$pid/cmdline")" "sync --watch 1s --dir "
    same "$(grep -c "does not start" "$HOME/unit.log")" 1

    echo '- after the upgrade' >>a/notes.md
    patiently reaches_hub 'after the upgrade'
}

processes() { # processes WORD: the programs of those that have this word and this test's state among their arguments
    local pid
    for pid in $(pgrep -f -- "$1 .*$TOP/a/"); do
        readlink "/proc/$pid/exe"
    done
}

only_runs_new() { # only_runs_new WORD
    [ "$(processes "$1")" = "$STRATA" ]
}

@test "after an upgrade, neither the old sender nor the old renewer of leases is left" {
    begin
    strata -C a lock printer -- sh -c "until [ -e '$TOP/end' ] || [ ! -e '$TOP' ]; do sleep 0.2; done" 3>&- &
    patiently only_runs_new --notify
    patiently only_runs_new ledger-background

    install_program "$built"
    echo '- wakes the service' >>a/notes.md
    patiently runs_installed_program
    patiently only_runs_new --notify
    patiently only_runs_new ledger-background
    touch end
    wait $!
}

@test "share renews the service of another program, with its settings and without a step" {
    begin
    try 0 -C a sync origin --unit --watch 7m --wait 90s
    cp "$STRATA" other-strata
    STRATA=$PWD/other-strata

    try 0 -C a share --json
    json '.data.steps == [] and (.data | has("unit") | not)'
    patiently runs_installed_program
    has "$(cat "$HOME"/.config/systemd/user/*)" '"sync" "origin" "--watch" "7m" "--wait" "90s"'
}

@test "a service whose state is replaced ends with an error, and share starts over" {
    begin
    "$STRATA" -C a sync --watch 1s 2>watch.err 3>&- &
    watcher=$!
    echo '- seen' >>a/notes.md
    patiently reaches_hub seen

    mv a gone
    mkdir -p a
    code=0
    wait "$watcher" || code=$?
    ((code > 0 && code < 128))
    patiently service_has_ended
    has "$(cat "$HOME/unit.log")" "was removed or replaced"

    try 0 -C a share "$HUB" --yes --name again
    patiently share_sees_a_round
    put a/second.md '- a second start'
    patiently reaches_hub 'a second start'
}

@test "doctor names the unit of a folder that is gone, and its command removes that unit" {
    begin
    try 0 -C a doctor
    hasnt "$output" "workspace is gone"

    mv a moved
    patiently service_has_ended
    try 1 -C b doctor
    has "$stderr" "installed for $PWD/a, but that workspace is gone"
    try 0 -C moved doctor
    has "$output" "installed for $PWD/a, but that workspace is gone"

    sh -c "$(sed -n 's/.*To remove the old unit, run: //p' <<<"$output")"
    try 0 -C moved doctor
    hasnt "$output" "workspace is gone"
}

units() {
    cat "$HOME"/.config/systemd/user/*.service | grep ^ExecStart
}

# A stopped service stands for one that has not noticed the move yet. It still holds its lock.
@test "after a rename, status warns, and share replaces the service and keeps its settings" {
    begin
    try 0 -C a sync --unit --watch 1s
    patiently share_sees_a_round
    pid=$(service_pid)
    kill -STOP "$pid"
    mv a renamed
    strata -C renamed status --json >status.json
    kill -CONT "$pid"
    jq -e --arg old "$PWD/a" '.data.warnings[0] | .kind == "not_syncing" and (.text | contains($old) and contains("strata share"))' status.json

    try 0 -C renamed share --yes
    [ "$(service_pid)" != "$pid" ]
    same "$(units | wc -l)" 1
    has "$(units)" "\"--watch\" \"1s\" \"--dir\" \"$PWD/renamed\""
    echo '- after the rename' >>renamed/notes.md
    patiently reaches_hub 'after the rename'
    hasnt "$(strata -C renamed status 2>&1)" background
}

@test "a link at the old place does not hide a move, and uninit removes the old unit" {
    begin
    mv a moved
    ln -s moved a
    warnings_are not_syncing

    person 0 -C moved uninit
    service_has_ended
    same "$(find "$HOME/.config/systemd/user" -name '*.service')" ""
}

@test "a copy of the folder leaves the original's service alone" {
    begin
    pid=$(service_pid)
    cp -a a copy
    hasnt "$(strata -C copy status 2>&1)" "has moved"
    try 0 -C copy sync --no-unit
    same "$(service_pid)" "$pid"
    has "$(units)" "$PWD/a"
}

@test "an outage is one line of the log, and a warning while it lasts" {
    begin
    try 0 -C a sync --unit --watch 1s
    mv hub away
    patiently warnings_are service_fails
    has "$(strata -C a doctor)" "the service cannot sync"
    same "$(strata -C a status | grep -cE 'git (fetch|push) failed')" 1
    hasnt "$(strata -C a status)" login
    outage=$(echo a/.git/strata/sync/outage-????????????????)
    patiently eval '(($(cut -d" " -f3 "$outage") > 2000))'

    mv away hub
    patiently warnings_are ""
    patiently grep -q "syncing again" "$HOME/unit.log"

    # The outage may begin between a fetch and its push. No failure is logged twice.
    failures=$(grep -oE "git (fetch|push) failed" "$HOME/unit.log")
    same "$(sort <<<"$failures" | uniq -d)" ""
    hasnt "$(cat "$HOME/unit.log")" hint:
}

@test "share, status and doctor warn of a service that stops at logout, except on a desktop" {
    rm fakes/loginctl
    put fakes/loginctl '#!/bin/sh' 'case $* in *enable-linger*) exit 1 ;; *) echo no ;; esac'
    chmod +x fakes/loginctl
    begin
    has "$output" "But the service stops when you log out"
    has "$(strata -C a doctor)" 'sudo loginctl enable-linger $USER'
    warnings_are stops_at_logout
    DISPLAY=:0 warnings_are ""
}

@test "status warns if the service runs on an earlier state" {
    begin
    kill -STOP "$(service_pid)"
    cp -a a copy
    mv a gone
    mv copy a
    kinds=$(warnings)
    kill -CONT "$(service_pid)"
    same "$kinds" not_syncing
}
