#!/usr/bin/env bats
# upgrade.bats - a shared folder goes from the real 0.12.0 to this release, one machine or job at a time.
#
# The machines are a, b and c, and `deploy` is a job. Each has its own installed program.

load ../../support/real_service
load ../../support/pending

NEWER="newer Strata"

# The service of `a` runs fakes/strata, so that is its program.
program_of() { # program_of NAME
    if [ "$1" = a ]; then echo "$TOP/fakes/strata"; else echo "$TOP/programs/$1/strata"; fi
}

install_on() { # install_on NAME PROGRAM
    mkdir -p "$TOP/programs/$1"
    STRATA=$(program_of "$1") install_program "$2"
}

at() { # at NAME STATUS ARGUMENT...
    STRATA=$(program_of "$1") try "$2" -C "$TOP/$1" "${@:3}"
}

fails_at() { # fails_at NAME ARGUMENT...: it stops, and asks for an upgrade
    run ! "$(program_of "$1")" -C "$TOP/$1" "${@:2}"
    has "$output" "$NEWER"
}

sync_at() { # sync_at NAME...
    for name; do at "$name" 0 sync; done
}

# Each run of the job has a fresh clone, and uses one key.
job_runs() { # job_runs KEY
    rm -rf "$TOP/deploy"
    git clone -q "$HUB" "$TOP/deploy" 2>/dev/null
    "$(program_of deploy)" -C "$TOP/deploy" init --ephemeral --name deploy &&
        "$(program_of deploy)" -C "$TOP/deploy" once --key "$1" -- sh -c "echo $1 >>'$EFFECTS'"
}

days_from_now() ( # days_from_now DAYS COMMAND...
    with_mishaps
    export SOAK_CLOCK_S=$(($1 * 24 * 60 * 60))
    "${@:2}"
)

format_at() { # the file shows it without a command, which might raise it
    jq .format "$TOP/$1/.git/strata/identity"
}

has_risen_at() {
    [ "$(format_at "$1")" = 6 ]
}

has_not_risen() {
    for name; do (($(format_at "$name") == 5)); done
}

waits_for() { # waits_for AT NAME...
    at "$1" 0 pending --json
    json --arg names "${*:2}" \
        '[.data.cases[] | select(.subject == "format")] | length == 1 and
         ([.[0].evidence.behind[].name] | sort) == ($names | split(" ") | sort)'
}

raise_at() { # raise_at NAME STATUS
    STRATA=$(program_of "$1") person "$2" -C "$TOP/$1" format raise
}

# With this in front of the PATH, `share` starts no service.
idle_manager() {
    mkdir -p "$TOP/idle"
    ln -sf /bin/true "$TOP/idle/systemctl"
    echo "$TOP/idle"
}

# All have 0.12.0. Only `a` may have a service.
old_workspace() { # old_workspace [with-service]
    find_old
    with_mishaps && unset LD_PRELOAD # it skips the test if it cannot shift the clock
    export EFFECTS=$TOP/effects
    manage_services "$old"
    new=$built
    for name in b c deploy; do install_on "$name" "$old"; done
    if [ $# -gt 0 ]; then create; fi

    PATH=$(idle_manager):$PATH
    if [ $# -eq 0 ]; then create; fi
    at b 0 share "$HUB" --yes --name b
    PATH=${PATH#*:}
}

has_each_line_once() { # has_each_line_once FOLDER LINE...
    [ "$(sort "$TOP/$1/notes.md")" = "$(printf -- '- %s\n' "${@:2}" | sort)" ]
}

upgrade() { # upgrade NAME: as a package manager does it; then it works again
    install_on "$1" "$new"
    case $1 in
    a) patiently runs_installed_program && sync_at a ;;
    b) sync_at b ;;
    deploy) job_runs second ;;
    esac
}

upgrades_in_order() { # upgrades_in_order NAME NAME NAME
    old_workspace with-service
    job_runs first
    at b 0 --agent bob lock acquire build --ttl 1h --quiet
    local token=$output

    # The machine c was last seen 40 days ago. It has one recorded edit, and one in its folder.
    mkdir c
    PATH=$(idle_manager):$PATH days_from_now -40 "$(program_of c)" -C c share "$HUB" --yes --name c
    echo "- recorded on c" >>c/notes.md
    days_from_now -40 "$(program_of c)" -C c status
    echo "- saved on c" >>c/notes.md

    at b 0 append notes.md "- recorded on b"
    echo "- saved on b" >>b/notes.md
    echo "- saved on a" >>a/notes.md

    upgrade "$1"
    upgrade "$2"
    sync_at a b a
    has_not_risen a b
    if [ "$3" = a ]; then waits_for b a; else waits_for a "$3"; fi

    upgrade "$3"
    sync_at a b a b
    has_risen_at a
    has_risen_at b
    at a 0 pending --json
    json '.data.cases == []'

    # The lock and the keys have survived.
    at a 5 --agent ann lock acquire build
    at b 0 --agent bob lock release build --token "$token"
    job_runs first
    same "$(xargs <"$EFFECTS")" "first second"

    fails_at c sync
    fails_at c lock build -- touch ran
    fails_at c once --key third -- touch ran
    [ ! -e c/ran ]
    [ ! -e ran ]

    install_on c "$new"
    sync_at c a b c
    for name in a b c; do
        has_each_line_once $name first {recorded,saved}\ on\ {b,c} "saved on a"
        cmp a/notes.md $name/notes.md
    done
    at c 0 lock build -- true
}

@test "a, then b, then the job" { upgrades_in_order a b deploy; }
@test "a, then the job, then b" { upgrades_in_order a deploy b; }
@test "b, then a, then the job" { upgrades_in_order b a deploy; }
@test "b, then the job, then a" { upgrades_in_order b deploy a; }
@test "the job, then a, then b" { upgrades_in_order deploy a b; }
@test "the job, then b, then a" { upgrades_in_order deploy b a; }

@test "a job never raises the number" {
    old_workspace
    install_on deploy "$new"
    days_from_now 40 job_runs late
    has_not_risen deploy
    sync_at a b
    raise_at deploy 4
}

@test "an operator raises it at once, and a job with a pinned version stops before its command" {
    old_workspace
    job_runs first
    upgrade b
    waits_for b a deploy
    at b 0 pending
    has "$output" "a ran 0.12.0 when it was last seen"
    has "$output" "deploy has not reported the new version"
    has "$output" "strata format raise"

    at b 4 --agent bob format raise
    raise_at b 0
    run ! job_runs second
    has "$output" "$NEWER"
    same "$(cat "$EFFECTS")" first
    fails_at a lock build -- true

    # The old program is shut out of a raised replica too.
    run ! "$old" -C b fact set api port 1
    has "$output" "$NEWER"
}

@test "a job counts although an archive has dropped its entries, and is not cut off while it holds a lock" {
    old_workspace
    job_runs first
    install_on a "$new"
    upgrade b
    sync_at a
    STRATA=$(program_of a) person 0 -C a archive --older-than 0 --drop --yes
    sync_at a b a
    waits_for a ephemeral

    at deploy 0 lock acquire build --ttl 1h
    raise_at a 3
    has "$output" "a job holds build"
}

@test "a machine that only uses keys counts too" {
    old_workspace
    git clone -q "$HUB" c 2>/dev/null
    at c 0 init --name c
    at c 0 once --key nightly -- true
    install_on a "$new"
    upgrade b
    sync_at a b
    waits_for b c

    install_on c "$new"
    at c 0 once --key next-night -- true
    sync_at b
    has_risen_at b
}

# Runs until the file `go` exists.
WAITS='touch "$TOP/began"; until [ -e "$TOP/go" ]; do sleep 0.1; done'

@test "it waits for a running key" {
    old_workspace
    install_on a "$new"
    "$STRATA" -C a once --key slow -- sh -c "$WAITS" 3>&- &
    patiently test -e began
    upgrade b
    sync_at a b
    has_not_risen a b
    raise_at b 3
    has "$output" "the command of the key slow is running"

    touch go
    wait $!
    sync_at b
    has_risen_at b
}

@test "it waits for a command that 0.12.0 runs under a lock, so that its edit follows the lock" {
    old_workspace
    "$old" -C a lock build -- sh -c "$WAITS; echo '- under the lock' >>'$TOP/a/notes.md'" 3>&- &
    patiently test -e began
    install_on a "$new"
    upgrade b
    sync_at a b
    has_not_risen a b
    waits_for b a
    raise_at b 3

    touch go
    wait $!
    at b 0 lock build -- grep "under the lock" "$TOP/b/notes.md"
    sync_at a b a
    has_risen_at a
}

@test "a single machine waits for a worker of 0.12.0, also after its agent has ended the claim" {
    find_old
    manage_services "$STRATA"
    "$old" -C a init
    "$old" -C a add task
    "$old" -C a work --agent ann --wait 0s -- sh -c "'$STRATA' done \$STRATA_TASK; $WAITS" 3>&- &
    patiently test -e began
    at a 0 status --json
    json '.data.format == 5'

    touch go
    wait $!
    at a 0 status --json
    json '.data.format == 6'
}

@test "a command that this release runs under a lock goes on while the number rises" {
    old_workspace
    install_on a "$new"
    "$STRATA" -C a lock build -- sh -c "$WAITS; echo '- under the lock' >>'$TOP/a/notes.md'" 3>&- &
    patiently test -e began
    upgrade b
    sync_at a b
    has_risen_at a

    touch go
    wait $!
    at b 0 lock build -- grep "under the lock" "$TOP/b/notes.md"
}

@test "0.12.0 cannot join a new workspace, and makes no second one" {
    find_old
    manage_services "$STRATA"
    PATH=$(idle_manager):$PATH create
    git clone -q "$HUB" c 2>/dev/null
    run ! "$old" -C c init --ephemeral
    has "$output" "$NEWER"
    run ! "$old" -C c once --key deploy -- touch "$TOP/ran"
    PATH=$(idle_manager):$PATH run ! "$old" -C b share "$HUB" --yes
    [ ! -e ran ]
    same "$(git -C hub for-each-ref 'refs/strata/????????????????' | wc -l)" 1
}

@test "a kill at any step of the sync that raises the number loses nothing" {
    old_workspace
    install_on a "$new"
    sync_at a
    echo "- saved on b" >>b/notes.md

    # A copied state would begin an epoch of its own. So each round goes on from the kill before it.
    install_on b "$STRATA_MORTAL"
    local point
    for point in sync.verified epoch.begin epoch.frozen epoch.recorded epoch.stored format.raised sync.taken-in; do
        STRATA_DIE_AT=$point run "$(program_of b)" -C b sync
        same "$point $status" "$point 137"
    done

    sync_at b a b
    has_risen_at a
    for name in a b; do
        has_each_line_once $name first "saved on b"
        at $name 0 doctor
    done
}
