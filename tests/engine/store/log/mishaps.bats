#!/usr/bin/env bats
# mishaps.bats - restored backups, a slow disk, a wrong clock. STRATA: the program; STRATA_MORTAL: the
# same with a clock and a disk that can be set.

load ../../../support/helpers

setup() {
    program_alone
    export EFFECTS=$BATS_TEST_TMPDIR/effects
    in_workspace
}

teardown() {
    rm -f "$BATS_TEST_TMPDIR/slow"
}

pay() { # pay STATUS [KEY]
    try "$1" once --key "${2:-pay}" -- sh -c 'echo paid >>"$EFFECTS"'
}

# --- backups ---

# Both track notes.md, and leave a backup of the state in ../backup.
in_synced_clone() {
    cd "$BATS_TEST_TMPDIR"
    git init -q --bare hub
    git clone -q hub clone
    cd clone
    echo first >notes.md
    try 0 init
    try 0 track notes.md
    try 0 sync origin --yes
    cp -a .git/strata ../backup
}

in_clone_with_linked_tree() {
    cd "$BATS_TEST_TMPDIR"
    git init -q clone
    cd clone
    git -c user.name=t -c user.email=t@example.org commit -q --allow-empty -m first
    git worktree add -q ../linked
    echo first >notes.md
    try 0 init
    try 0 track notes.md
    cp -a .git/strata ../backup
}

restored_by() { # restored_by COMMAND
    strata add early >/dev/null
    strata once --key first -- true
    cp -a .strata backup
    same "$(strata add forgotten)" 2
    pay 0
    eval "$1"
    try 0 add later
    has "$stderr" "copied or restored"
    has "$output" "@desk-"
    pay 116
    person 0 coordinator move --force --reason restored
    pay 117
    ran 1
    try 0 doctor
}

@test "restored a second time: the error names the restore, not another copy" {
    try 0 restored
    cp -a .strata backup
    pay 117
    cp -a backup/. .strata/
    pay 116
    has "$stderr" "copied or restored, and"
}

@test "restored with cp -a" { restored_by 'cp -a backup/. .strata/'; }
@test "restored with cp -r" { restored_by 'cp -r backup/. .strata/'; }
@test "restored with tar" { restored_by 'tar -C backup -c . | tar -C .strata -x'; }
@test "restored with rsync" { restored_by 'rsync -a --delete backup/ .strata/'; }
@test "restored with rsync in place" { restored_by 'rsync -aI --inplace --delete backup/ .strata/'; }

@test "restored: the lines that it had published since the backup stay in the file once" {
    in_synced_clone
    try 0 append notes.md published
    try 0 sync
    sleep 1.1 # then Strata notes that it knows the references; the note outlives the restore
    echo unpublished >>notes.md
    try 0 status
    rm -f ../backup/sync/fetched-mark
    cp -a ../backup/. .git/strata/
    try 0 status
    try 0 sync
    same "$(xargs <notes.md)" "first published unpublished"
}

@test "restored from a backup of version 0.1.0, which has no witness" {
    restored_by 'rm -r backup/witness backup/strong/witness; cp -a backup/. .strata/'
}

@test "restored, and then many agents start at once: no write is lost" {
    cp -a .strata backup
    strata fact set api port 1
    cp -a backup/. .strata/
    seq 20 | xargs -P 20 -I @ "$STRATA" fact set e@ a v
    same "$(strata fact list | grep -c '^e')" 20
}

@test "restored: the new page is whole before another process can open it" {
    cp -a .strata backup
    strata fact set api port 1
    cp -a backup/. .strata/
    STRATA_DIE_AT=page.replaced run -137 "$STRATA_MORTAL" status
    same "$(stat -c %s .strata/page)" "$(stat -c %s backup/page)"
    try 0 add later
    has "$stderr" "copied or restored"
}

@test "restored: if the witness cannot be read, nothing runs" {
    strata once --key first -- true
    cp -a .strata backup
    pay 0
    cp -a backup/. .strata/
    mv .strata/strong/witness .
    ln -s witness .strata/strong/witness
    pay 111
    ran 1
}

@test "making a backup, or changing modes and times, is no restore" {
    pay 0
    cp -al .strata links
    chmod -R g+w .strata
    find .strata -exec touch {} +
    mv ../work ../moved
    pay 0 next
    same "$stderr" ""
}

@test "restored: after the rollback of a whole machine, what the copy cannot know is in doubt" {
    pay 0 early
    cp -a .strata backup
    pay 0
    roll_back backup .strata
    try 0 restored --json
    json .data.here
    pay 117
    pay 0 early
    ran 2
    has "$(strata add later)" "@desk-"
    try 0 lock acquire db
}

@test "restored: only a person lets new keys run again, and known doubts stay" {
    person 3 coordinator clear --evidence "no doubt yet"
    try 0 restored
    pay 117
    try 4 coordinator clear --evidence "an agent says so"
    person 0 coordinator clear --evidence "the bank shows one payment"
    pay 117
    pay 0 new
    ran 1
    has "$(strata log --ops)" "the bank shows one payment"
}

@test "restored: it does not let a second copy decide" {
    cp -a . ../copy
    cd ../copy
    try 0 restored
    has "$output" "is not the coordinator"
    pay 116
}

# --- a slow disk ---

hangs_in_its_flush() { # hangs_in_its_flush ARGUMENT...
    : >../slow
    STRATA_SLOW_DISK=../slow "$STRATA_MORTAL" "$@" 3>&- &
    eventually test -s ../slow
}

@test "records that a killed merge has copied are flushed before the log names them" {
    strata fact set api port 1
    own=$(echo .strata/log/*/*.jsonl)
    cp -a . ../copy
    strata -C ../copy fact set api port 2
    cp -r ../copy/.strata/log/*-0002* .strata/log/
    hangs_in_its_flush merge-state ../copy
    hasnt "$(cat "$own")" '"op":"seen"'
    rm ../slow
    wait $!
    same "$(strata fact get api port)" 2
}

@test "a write that was not flushed in time has an unknown outcome" {
    hangs_in_its_flush fact set a b 1
    try 7 add "pay the bill" --wait 200ms
    try 7 send ann hello --create --wait 200ms
    try 7 fact set a b 2 --wait 200ms
    rm ../slow
    wait $!
    has "$(strata list)" "pay the bill"
}

@test "a ledger that cannot be read in time is not an empty list of tasks" {
    strata add one
    hangs_in_its_flush once --key slow -- true
    try 5 claim 1 --agent ann --wait 200ms
    has "$stderr" "cannot read the ledger"
    try 0 next --agent ann --wait 200ms # that time is for a task, and does not limit the read
    rm ../slow
    wait $!
}

with_room() ( # KB, for any file
    trap '' XFSZ
    ulimit -f "$1"
    strata "${@:2}"
)

@test "an import that fails midway does not say that nothing was recorded" {
    seq 20000 | sed 's/.*/{"entity":"e&","attribute":"a","value":"v"}/' >facts.jsonl
    seq 20000 | sed 's/.*/{"id":"t-&","title":"task &","status":"open"}/' >tasks.jsonl
    run -7 with_room 400 import facts.jsonl
    has "$output" "only some of the changes"
    try 0 import facts.jsonl
    same "$(strata status --json | jq .data.attributes)" 20000
    run -7 with_room 2000 import --format beads tasks.jsonl
    has "$output" "a part of the tasks"
}

@test "append without room in the file: the status is 7, and the line comes later, whole and once" {
    seq 400000 | head -c $((2000 * 1024 - 5)) >notes.md
    echo >>notes.md
    strata track notes.md
    strata restored # a new segment, far below the limit
    strata append notes.md x
    cp notes.md expected
    echo "more than there is room for" >>expected
    run -7 with_room 2000 append notes.md "more than there is room for"
    strata status
    cmp notes.md expected
}

@test "a rewrite that finds no room keeps the mark of what its author had read" {
    seq -f '%0999g' 500 >notes.md
    try 0 track notes.md
    try 0 track --seen notes.md
    sed 1d notes.md >rewritten
    try 0 append notes.md later --agent bob
    mv rewritten notes.md
    (trap '' XFSZ && ulimit -f 400 && strata status) >/dev/null 2>&1 || true
    try 0 status
    same "$(tail -n 1 notes.md | cut -c 1-9)" later
}

@test "restored: an edit in a linked work tree removes no line that it never showed" {
    in_clone_with_linked_tree
    (cd ../linked && strata track notes.md && strata append notes.md "line 1")
    cp -a ../backup/. .git/strata/
    try 0 append notes.md "line 2"
    cd ../linked
    echo "line 3" >>notes.md
    try 0 status
    same "$(sort notes.md | xargs)" "first line 1 line 2 line 3"
}

@test "restored: the rest of a published block is not added again" {
    in_synced_clone
    try 0 append notes.md $'goes\nstays'
    try 0 sync
    sed -i /goes/d notes.md
    try 0 status
    cp -a ../backup/. .git/strata/
    try 0 sync
    same "$(grep -c stays notes.md)" 1
}

@test "restored: an edit waits until the published records are received" {
    in_synced_clone
    try 0 append notes.md second
    try 0 append notes.md third
    try 0 sync
    cp -a ../backup/. .git/strata/
    echo fourth >>notes.md
    env PATH=/no-git "$STRATA" status
    try 0 sync
    same "$(xargs <notes.md)" "first second third fourth"
}

@test "restored: a mark in a linked work tree removes no line that its agent never read" {
    in_clone_with_linked_tree
    (cd ../linked && strata track notes.md && strata append notes.md "line 1" && strata track --seen notes.md)
    cp -a ../backup/. .git/strata/
    try 0 append notes.md "line 2"
    cd ../linked
    echo "line 3" >>notes.md
    try 0 status
    same "$(sort notes.md | xargs)" "first line 1 line 2 line 3"
}

# --- a wrong clock ---

with_clock() { # with_clock YEARS ARGUMENT...
    echo $(($1 * 365 * 86400)) >../ahead
    STRATA_CLOCK_AHEAD=../ahead "$STRATA_MORTAL" "${@:2}"
}

is_now() { # is_now TIME
    local distance=$(($(date +%s) - $(date -d "$1" +%s)))
    [ "${distance#-}" -lt 120 ] || { echo "not now: $1"; return 1; }
}

@test "after a command with a wrong clock, later writes have the right date and win" {
    for years in 10 -10; do
        with_clock $years fact set api port wrong
        is_now "$(strata fact set api port right --json | jq -r .data.time)"
        same "$(strata fact get api port)" right
        same "$(strata fact get api port --as-of 2200-01-01T00:00:00Z)" right
    done
}

@test "a status and a sign of life from a wrong clock do not stay for ever" {
    with_clock 10 beat wrong
    strata beat right
    has "$(strata agent list)" right
    has "$(with_clock 1 agent list)" gone
}
