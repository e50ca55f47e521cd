#!/usr/bin/env bats
# service.bats - the rounds of `sync --watch` between two shared folders. test_sync_pace.c has their times.

load ../../support/helpers

# No service manager starts anything. The remote counts its pushes.
setup() {
    program_alone
    git_alone "$BATS_TEST_TMPDIR"
    unset XDG_STATE_HOME XDG_CONFIG_HOME
    mkdir a b fakes
    ln -s /bin/true fakes/systemctl
    ln -s /bin/true fakes/loginctl
    export PATH=$PWD/fakes:$PATH
    git init -q --bare hub
    printf '#!/bin/sh\necho push >>"%s/pushes"\n' "$PWD" >hub/hooks/post-receive
    chmod +x hub/hooks/post-receive

    echo "- first" >a/notes.md
    person 0 -C a share "$PWD/hub" --yes --name a
    try 0 -C b share "$PWD/hub" --yes --name b
    services=()
}

teardown() {
    ((${#services[@]} > 0)) || return 0
    kill "${services[@]}"
    wait "${services[@]}" || true
}

soon() { # soon COMMAND...: `eventually`, for a service that takes its time
    for _ in {1..600}; do
        "$@" && return 0
        sleep 0.1
    done
    echo "never so: $*"
    return 1
}

commands() { # commands REPLICA: those of Git that its service has started, without the remote's own
    sed -n 's/ git fetch .*--dry-run.*/ git look/; s/.* built-in: git \([a-z-]*\).*/\1/p' "$1.trace" | grep -vx upload-pack
}

rests() { # rests REPLICA: its last two commands were looks
    [ "$(commands "$1" | tail -n 2 | paste -sd ' ' -)" = "look look" ]
}

serve() { # serve REPLICA INTERVAL
    touch "$1.trace"
    GIT_TRACE=$PWD/$1.trace "$STRATA" -C "$1" sync --watch "$2" >"$1.out" 2>&1 3>&- &
    services+=($!)
    soon grep -q '^origin: ' "$1.out"
}

has_sent() { # has_sent REPLICA COUNT
    (($(grep -c 'sent files' "$1.out") >= $2))
}

@test "a save and a task arrive, and then all replicas are up to date" {
    serve a auto
    serve b auto
    echo "- from a" >>a/notes.md
    soon grep -q "from a" b/notes.md
    strata -C b add photos
    soon eval 'strata -C a list | grep -q photos'
    soon eval 'strata -C a status --json | jq -e "all(.data.replica_states[]; .state == \"up_to_date\")"'
}

@test "a round with nothing new is one Git command" {
    serve a 1s
    soon rests a
    : >a.trace
    soon eval '(($(commands a | wc -l) >= 3))'
    same "$(commands a | sort -u)" look
}

looks_only_at_our_refs() {
    git -C hub for-each-ref --count=1 --format='%(objectname)' | xargs git -C hub update-ref refs/pull/1/head
    printf '#!/bin/sh\ngit upload-pack "$@" | tee -a "%s/received"\n' "$PWD" >fakes/upload
    chmod +x fakes/upload
    git -C a config remote.origin.uploadpack "$PWD/fakes/upload"
    serve a 1s
    soon eval '(($(commands a | grep -cxE "look|ls-remote") >= 2))'
    run ! grep -a refs/pull received

    echo "- from b" >>b/notes.md
    strata -C b sync
    soon grep -q "from b" a/notes.md
    run ! grep -x ls-remote <(commands a)
}

@test "a look does not download other people's refs" {
    looks_only_at_our_refs
}

@test "the same with a current Git" {
    [ -n "${STRATA_NEW_GIT-}" ] || skip "it needs STRATA_NEW_GIT; see scripts/with-tools.sh"
    PATH=$STRATA_NEW_GIT:$PATH looks_only_at_our_refs
}

@test "a look is one Git command also if the transport shows no packets" {
    "$BATS_TEST_DIRNAME/git_host.py" . >/dev/null 2>&1 3>&- &
    services+=($!)
    soon test -s port
    export no_proxy=127.0.0.1
    git config --global http.userAgent member
    git -C a remote set-url origin "http://127.0.0.1:$(<port)/hub"
    person 0 -C a sync origin --ledger --yes
    echo "- from a" >a/more.md
    serve a 1s
    soon eval '[ "$(commands a | tail -n 2 | xargs)" = "ls-remote ls-remote" ]'

    echo "- from b" >>b/notes.md
    strata -C b sync
    soon grep -q "from b" a/notes.md
}

@test "saves without end take at most six pushes a minute" {
    serve a auto
    soon rests a
    : >pushes
    began=$SECONDS
    for number in {1..7}; do
        echo "- save $number" >>a/notes.md
        sleep 1.5
    done
    soon has_sent a 1
    (($(wc -l <pushes) <= 6 * (1 + (SECONDS - began) / 60)))
}

@test "an explicit interval sends each save" {
    serve a 1s
    for number in {1..5}; do
        echo "- save $number" >>a/notes.md
        soon has_sent a "$number"
    done
    strata -C b sync
    cmp a/notes.md b/notes.md
}

@test "a series of saves takes one push each, and the receiver confirms none of them at once" {
    serve a 1s
    serve b 1s
    soon rests a
    soon rests b
    : >a.trace
    : >b.trace
    for number in {1..3}; do
        echo "- save $number" >>a/notes.md
        soon grep -q "save $number" b/notes.md
    done
    same "$(commands a | grep -cx push)" 3
    (($(commands b | grep -cx push) <= SECONDS / 30))
}

@test "after an outage of the remote, the service sends what has waited" {
    serve a 1s
    mv hub away
    echo "- offline" >>a/notes.md
    soon eval 'strata -C a status --json | jq -e ".data.replica_states[0].state == \"blocked\""'
    mv away hub
    soon eval 'strata -C a status --json | jq -e ".data.replica_states[0].state == \"up_to_date\""'
    strata -C b sync
    cmp a/notes.md b/notes.md
}
