#!/usr/bin/env bats
# record_screen.bats - secrets in records: the refusal, the masking, and the review before the records first leave.
# tests/actions/planted_secrets.py tries each command.
# shellcheck disable=SC2016,SC2154

load ../../../support/helpers
load ../../../support/remote_ledger
load ../../../support/share_command
load ../../../support/client_homes

token() { # token NUMBER
    echo "ghp_$(printf 'A1b2%.0s' {1..8})Zq$1x"
}

# The workspace a has a remote that it has not approved yet.
alone() {
    put a/note.md plain
    git init -q a
    git -C a remote add origin "$HUB"
    try 0 -C a init --new
}

@test "a caller's secret is refused, and the error names the field but not the secret" {
    alone
    try 0 -C a sync origin --yes
    try 0 -C a add Deploy
    try 0 -C a claim 1

    refuses() { # refuses WORDS COMMAND...
        try 4 -C a "${@:2}"
        has "$stderr" "$1 has what looks like"
        hasnt "$stderr" ghp_
    }
    refuses "github: the value" fact set github token "$(token 1)"
    refuses "db: the value" fact set db password Xk3jf9sLq2Zp
    refuses "Release: the data" add Release --data "log in with $(token 2)"
    refuses "the comment" comment 1 "log in with $(token 3)"
    refuses "the checkpoint" checkpoint 1 --data "$(token 4)"
    refuses "the result" 'done' 1 --result "$(token 5)"
    refuses "the name" fact set "$(token 6)" a b

    try 0 -C a 'done' 1 --result fine
    person 0 -C a coordinator move --to-remote origin --yes
    run ! hub_has A1b2A1b2A1b2A1b2
}

@test "a key or a lock may be named after a random ID, but not after a token" {
    alone
    try 0 -C a sync origin --ledger --yes
    try 0 -C a once --key sheet-1QmWv7TzXk2RbN9cJd4HsLp6YgAe3FuK8oViB5nCxZt0 -- true
    try 0 -C a lock sheet-1QmWv7TzXk2RbN9cJd4HsLp6YgAe3FuK8oViB5nCxZt0 -- true
    try 114 -C a once --key "$(token 1)" -- true
}

@test "only an operator can allow a secret, and Strata can then copy and remove it" {
    alone
    try 0 -C a sync origin --yes
    try 4 -C a add Deploy --data "$(token 1)" --allow-secret
    has "$stderr" "needs an operator"

    person 0 -C a fact add github tokens "$(token 1)" --allow-secret
    try 0 -C a track note.md
    person 0 -C a append note.md "$(token 2)" --allow-secret
    syncs a
    hub_has "$(token 1)"
    hub_has "$(token 2)"
    try 0 -C a fact remove github tokens "$(token 1)"
    try 4 -C a fact add github tokens "$(token 3)"
}

@test "commands run, and another machine sees their secrets masked" {
    put a/MEMORY.md notes
    create
    try 0 -C a once --key call -- true -H "Authorization: Bearer $(token 1)"
    try 0 -C a add Rotate
    NEW=$(token 2) try 0 -C a work --wait 0s -- sh -c 'echo "new token: $NEW"'
    syncs a
    join
    try 0 -C b op show call
    has "$output" "Bearer ****"
    try 0 -C b show 1
    has "$output" "new token: ****"
    run ! hub_has A1b2A1b2A1b2A1b2
}

@test "a file that is tracked by name is on hold once there is a remote" {
    alone
    try 0 -C a track note.md
    try 0 -C a sync origin --yes
    token 1 >>a/note.md
    syncs a
    run ! hub_has A1b2A1b2A1b2A1b2
    try 0 -C a pending
    has "$output" "note.md: may have a secret"
}

secrets_at_home() {
    alone
    try 0 -C a fact set github token "$(token 1)"
    try 0 -C a fact set github token gone
    try 0 -C a add Deploy --data "$(token 2)"
    try 0 -C a once --key rotate -- echo "$(token 3)"
    token 4 >>a/note.md
    try 0 -C a track note.md
}

@test "without a remote nothing is refused, and then no command sends those secrets" {
    secrets_at_home
    try 0 -C a share "$HUB" --dry-run
    for place in "fact github, token" "task or message #1, data" "ledger entry rotate, result" "file note.md"; do
        has "$stderr" "$place"
    done
    hasnt "$output$stderr" ghp_

    for command in "share $HUB" "sync origin" "init --git-records" "coordinator move --to-remote origin"; do
        # shellcheck disable=SC2086
        person 4 -C a $command --yes
        has "$output" "offers to redact"
    done
    same "$(git -C "$HUB" for-each-ref)" ""

    # The ledger's secrets count when the ledger first leaves.
    person 0 -C a sync origin --yes --allow-secret
    hub_has "$(token 1)"
    try 4 -C a sync origin --ledger --yes
    has "$stderr" "ledger entry rotate"
    run ! hub_has "$(token 3)"
}

@test "an archived secret is listed too" {
    alone
    try 0 -C a fact set github token "$(token 1)"
    person 0 -C a archive --older-than 0s
    try 4 -C a sync origin --yes
    has "$stderr" "a GitHub token"
}

@test "a yes redacts them, and the rest is shared" {
    secrets_at_home
    run env -u STRATA_AGENT -u CLAUDECODE -u CLAUDE_CODE_ENTRYPOINT \
        script -qec "'$STRATA' -C a share '$HUB' --name a" /dev/null <<<$'y\ny'
    has "$output" "Redact these secrets"
    same "$status" 0
    hub_has Deploy
    run ! hub_has A1b2A1b2A1b2A1b2
}
