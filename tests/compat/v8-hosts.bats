#!/usr/bin/env bats
# v8-hosts.bats - logins and refusals of Git hosts, beside the real 0.7.0.
# shellcheck disable=SC2016,SC2154

load ../support/helpers
load ../support/remote_ledger

setup_file() {
    make_hub
}

teardown() {
    end_clones
}

# A file URL may have a login too, which Git ignores.
@test "the consent that 0.7.0 has stored with a token stays valid without it" {
    find_old
    begin_clones
    git remote set-url origin "file://job:demo-token-1@host$TOP/hub"
    STRATA=$old person 0 coordinator move --to-remote origin --yes
    grep -q demo-token-1 .git/strata/sync/remotes

    git remote set-url origin "file://job:demo-token-2@host$TOP/hub"
    effect 0 mail
    run ! grep -rla demo-token .git/strata
    try 0 sync --json
    json --arg url "file://host$TOP/hub" '.data.remotes[0].url == $url'
}

@test "a URL that 0.7.0 has stored with its token still works for both versions" {
    local url
    find_old
    begin_clones
    url=file://job:demo-token@host$TOP/hub
    STRATA=$old try 0 sync "$url" --yes
    try 0 sync
    hasnt "$output$stderr" demo-token
    STRATA=$old try 0 sync
    has "$output" "$url"
}

@test "0.7.0 reads the entries that went ahead of a declined record, and gets that record later" {
    find_old
    begin_clones
    person 0 coordinator move --to-remote origin --yes
    STRATA=$old clone b
    on a
    hub_scans_for demo-secret
    try 0 once --key mail -- "$STRATA" fact set -q api token demo-secret
    try 0 pending --json
    json '.data.cases[0] | .kind == "coordinator" and .subject == "remote-refuses" and .evidence.remote == "origin"'
    on b
    run -0 "$old" once --key mail -- "$STRATA" fact set -q api token demo-secret
    STRATA=$old try 1 fact get api token

    on a
    rm "$TOP/hub/hooks/pre-receive"
    effect 0 other
    on b
    STRATA=$old effect 0 other
    ran 1
    same "$("$old" fact get api token)" demo-secret
}
