#!/usr/bin/env bats
# v11-service.bats - a service that 0.10.0 has started, and its unit.

load ../support/real_service

share_with_old_and_upgrade() {
    find_old 0.10.0
    manage_services "$old"
    create
    echo '- from the old service' >>a/notes.md
    patiently reaches_hub 'from the old service'
    install_program "$built"
}

@test "status warns of it, and share renews it without a step" {
    share_with_old_and_upgrade
    warnings_are old_service

    try 0 -C a share --json
    json '.data.steps == [] and (.data | has("unit") | not)'
    patiently share_sees_a_round
    runs_installed_program
    warnings_are ""
}

@test "after starting over, share replaces the one that keeps failing" {
    share_with_old_and_upgrade
    kill -STOP "$(service_pid)"
    mv a gone
    mkdir -p a
    has "$(strata -C gone doctor)" "installed for $PWD/a, but that workspace is gone"
    kill -CONT "$(service_pid)"

    try 0 -C a share "$HUB" --yes --name again
    patiently share_sees_a_round
    put a/second.md '- a second start'
    patiently reaches_hub 'a second start'
}

@test "status warns if it runs on an earlier state" {
    share_with_old_and_upgrade
    kill -STOP "$(service_pid)"
    cp -a a copy
    mv a gone
    mv copy a
    kinds=$(warnings)
    kill -CONT "$(service_pid)"
    same "$kinds" not_syncing
}

@test "the remedy repeats the service's settings" {
    share_with_old_and_upgrade
    install_program "$old"
    try 0 -C a sync origin --unit --watch 5m
    patiently runs_installed_program
    install_program "$built"

    patiently warnings_are old_service
    has "$(strata -C a status 2>&1)" 'renew it with `strata sync origin --unit --watch 5m`'
}
