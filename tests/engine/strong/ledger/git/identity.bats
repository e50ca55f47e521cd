#!/usr/bin/env bats
# identity.bats - whose a lease is, and when a process counts as dead, with the ledger on a Git remote.
# shellcheck disable=SC2016,SC2154

load ../../../../support/helpers
load ../../../../support/remote_ledger
load ../../../../support/clock

setup_file() {
    make_hub
}

setup() {
    use_fake_clock
    begin_clones
    strata add -q one
    person 0 coordinator move --to-remote origin --yes
    HOLDS='touch "$TOP/began"; while [ -e "$TOP/began" ] && [ ! -e "$TOP/end" ]; do sleep 0.1; done'
}

teardown() {
    touch "$TOP/end"
    end_clones
}

# Runs `strata ARGUMENT... -- COMMAND` in the background, until $TOP/end exists.
hold() { # hold ARGUMENT...
    "$STRATA" "$@" -- sh -c "$HOLDS" &>/dev/null 3>&- &
    HOLDER=$!
    patiently test -e "$TOP/began"
}

# From here on, $STRATA sees that host name and that boot.
become() { # become HOST BOOT_DIGIT
    unshare -rmu true 2>/dev/null || skip "it needs user namespaces"
    echo "0000000$2-0000-4000-8000-000000000000" >"$TOP/boot"
    printf '#!/bin/sh\nexec unshare -rmu sh -ec %s "%s" "$@"\n' \
        "'hostname $1; mount --bind \"$TOP/boot\" /proc/sys/kernel/random/boot_id; exec \"\$0\" \"\$@\"'" \
        "$STRATA_MORTAL" >"$TOP/as"
    chmod +x "$TOP/as"
    STRATA=$TOP/as
}

# Runs a script in a container whose image is the clone `a`. All have one host name, and one path.
in_container() { # in_container NAME SCRIPT
    mkdir -p "$TOP/upper-$1" "$TOP/work-$1" "$TOP/box"
    unshare -rm sh -ec "mount -t overlay overlay -o lowerdir=$TOP/a,upperdir=$TOP/upper-$1,workdir=$TOP/work-$1,userxattr $TOP/box
        cd $TOP/box; $2"
}

needs_containers() {
    in_container probe true 2>/dev/null || skip "it needs an overlay file system in a user namespace"
}

# The clone of a virtual machine: `twin` has the files and the number of `a`, and nothing shows that it is a copy.
make_twin() {
    cp -a "$TOP/a" "$TOP/twin"
    on twin
    strata lock list
    dd if="$TOP/a/.git/strata/strong/run/.machine" of=.git/strata/strong/run/.machine bs=16 count=1 conv=notrunc status=none
    on a
}

state_of() { # state_of KEY
    strata op show "$1" --json | jq -r .data.state
}

@test "containers from one image keep their own locks and claims, also after a restart" {
    needs_containers
    in_container 1 "\$STRATA next; \$STRATA lock deploy -- sh -c '$HOLDS'" &>/dev/null 3>&- &
    patiently test -e "$TOP/began"
    run -5 in_container 2 '$STRATA lock acquire deploy'
    run -3 in_container 2 '$STRATA done 1'
    touch "$TOP/end"
    wait $!
    in_container 1 '$STRATA once --key mail -- true; $STRATA done 1'
}

@test "a container does not own what its image holds" {
    needs_containers
    strata next
    hold lock deploy
    run -5 in_container 1 '$STRATA lock acquire deploy'
    run -3 in_container 1 '$STRATA done 1'
    try 0 "done" 1
}

@test "a copy does not take the original's commands for dead, or its leases for its own" {
    strata next
    strata lock acquire db
    pass_time 301
    hold once --key long
    cp -a "$TOP/a" "$TOP/copy"
    on copy
    same "$(state_of long)" executing
    try 3 unlock db
    try 3 checkpoint 1 --data mine
    on a
    try 0 unlock db
}

@test "a twin with the same number owns only what it has got" {
    strata add -q two
    make_twin
    strata claim 1
    token=$(strata lock acquire db)
    hold lock deploy
    on twin
    try 5 lock acquire deploy
    try 3 unlock db
    for step in "done" release renew "checkpoint --data mine"; do
        # shellcheck disable=SC2086
        try 3 $step 1
        has "$stderr" "on another machine"
    done
    strata claim 2
    on a
    strata sync
    try 3 "done" 2
    try 0 "done" 1
    on twin
    try 0 "done" 2

    strata lock renew db --token "$token"
    try 0 unlock db
}

@test "a twin's operation runs until its machine has been silent, and then may still run" {
    make_twin
    pass_time 301
    hold once --key long
    on twin
    same "$(state_of long)" executing
    pass_time 301
    same "$(state_of long)" in_doubt
    person 6 op settle long --outcome retry --evidence "no trace"
    has "$output" "may still run"
}

@test "a missing run file proves nothing" {
    hold lock deploy
    rm .git/strata/strong/run/*
    try 5 lock acquire deploy
}

@test "a grant is this directory's even if its process died before the answer" {
    STRATA_DIE_AT=git.pushed try 137 next
    STRATA_DIE_AT=git.pushed try 137 lock acquire db
    try 0 unlock db
    try 0 "done" 1
}

@test "old receipts are removed, but not those that a lease or an operation needs" {
    receipts=.git/strata/strong/git/receipts
    STRATA_DIE_AT=git.pushed try 137 next
    STRATA_DIE_AT=git.pushed effect 137 mail
    effect 117 mail
    ls $receipts >"$TOP/needed"
    strata lock acquire db
    strata unlock db
    spent=$(comm -13 "$TOP/needed" <(ls $receipts))
    [ -e "$receipts/$spent" ]

    pass_time 3700
    strata reserve file{1..200} &>/dev/null # the tokens decide when a sweep is due
    [ ! -e "$receipts/$spent" ]
    try 0 "done" 1
    person 0 op settle mail --outcome retry --evidence "no trace"
}

@test "a new host name and a reboot take no claim, lock or reservation away" {
    become mac.local 1
    strata next
    strata lock acquire db
    strata reserve file
    become mac.home 1
    try 0 reserve release file
    try 0 checkpoint 1 --data renamed
    become mac.home 2
    try 0 checkpoint 1 --data rebooted
    become mac.office 3
    try 0 unlock db
    try 0 "done" 1
}

@test "a claim is still renewed in the background under a new host name" {
    become mac.local 1
    strata next
    become mac.home 1
    allow_background
    strata fact set background may start
    patiently was_renewed 1
}

@test "a reboot ends a run, unless the host name has changed too" {
    become mac.local 1
    STRATA_DIE_AT=git.pushed effect 137 first
    become mac.local 2
    person 0 op settle first --outcome retry --evidence "no trace"

    STRATA_DIE_AT=git.pushed effect 137 second
    become clone.local 3
    person 6 op settle second --outcome retry --evidence "no trace"
}

@test "an agent here says nothing about its namesake on another machine" {
    strata next
    strata lock acquire deploy
    strata agent register
    clone b
    try 3 unlock deploy
    has "$stderr" "on another machine"
    try 3 agent retire
    hasnt "$(strata hook stop <<<'{"session_id":"s"}' 2>&1)" "claimed by you"

    strata hook session-start <<<'{"session_id":"s"}'
    strata hook session-end <<<'{"session_id":"s"}'
    try 3 unlock deploy --agent bob
    same "$(strata pending --agent bob --json | jq .data.total)" 0
    strata free ann
    try 5 claim 1 --agent bob
    try 0 unlock deploy --force
}

@test "a done that is refused later reaches its author and the operator" {
    clone b
    strata claim 1
    mv "$TOP/hub" "$TOP/away"
    strata "done" 1 --result "three hours of work" --wait 100ms
    mv "$TOP/away" "$TOP/hub"
    (on a && strata claim 1 --agent bob --take-over)

    strata sync
    has "$(strata inbox)" "task 1 was saved offline, and then refused"
    on a
    strata sync
    try 0 pending --json
    json '.data.cases | map([.kind, .subject, .evidence.agent, .evidence.result]) == [["late", "1", "ann", "three hours of work"]]'
    has "$(strata pending "$(jq -r '.data.cases[0].id' <<<"$output")")" "claimed by bob"
}

@test "free finds what an agent got since this clone last fetched" {
    clone b
    on a
    strata claim 1 --agent gone
    on b
    try 0 free gone
    has "$output" "1 task,"
}
