#!/usr/bin/env bats
# redact_etcd.bats - a redaction reaches etcd. tests/engine/strong/ledger/etcd/with_etcd.sh runs it.
load ../../../support/helpers
load secrets

stored() { # all values in etcd, at its present revision
    mkdir -p ../stored && rm -f ../stored/*
    curl -sf --unix-socket "$STRATA_TEST_SOCKET" http://localhost/v3/kv/range -d '{"key":"AA==","range_end":"AA=="}' |
        jq -r '.kvs[].value // empty' | while read -r value; do base64 -d <<<"$value" >"$(mktemp -p ../stored)"; done
}

@test "etcd's keys and database lose the value, and the ledger goes on" {
    leak
    stored
    run ! clean ../stored
    before=$(ledger_head)
    redact --json
    json '.data.leftovers | any(.kind == "cluster")'
    stored
    clean . ../stored
    clean "$(dirname "$STRATA_TEST_SOCKET")/default.etcd/member/snap"
    same "$(ledger_head)" "$before"
    has "$(effect login "token $SECRET")" "[redacted-"
    strata archive --older-than 0s --drop --yes
    run ! effect login "token $SECRET"
    effect next
    ran 2
}
