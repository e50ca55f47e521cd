#!/usr/bin/env bats
# upkeep.bats - the maintenance of Git that a sync starts.

load ../../support/helpers
load ../../support/sync_helpers

@test "Git's upkeep after a sync keeps the objects of a deleted reference in a pack" {
    git gc -h 2>&1 | grep -q cruft || skip "needs Git 2.37"
    clones a b
    for entity in one two three; do
        write a $entity
        sync a
    done
    old=$(git -C a rev-parse "$(own_ref a)")
    git -C a repack -qd
    archive a
    converge a b
    sync a
    same "$(generations a a)" 1

    git -C a repack -qd
    git -C a config maintenance.auto true
    git -C a config gc.auto 6700
    git -C a config gc.autoPackLimit 1
    git -C a config gc.autoDetach false
    write b news
    sync b
    touch -d '61 minutes ago' a/.git/strata/sync/maintained
    GIT_TRACE=$PWD/trace sync a
    grep -q "git repack" trace
    git -C a cat-file -e "$old"
    [ ! -e "a/.git/objects/${old:0:2}/${old:2}" ]
}

# --- collections ----------------------------------------------------------------------------------

maintained_clones() {
    clones "$@"
    git -C a config maintenance.auto true
    git -C a config gc.autoDetach false
    START=$(($(date +%s) + 600))
}

# The hourly check of `a`, with Git's clock so many days ahead. The files that Git writes get that time too.
check_on_day() {
    local now=$((START + $1 * 86400))
    touch -d '61 minutes ago' a/.git/strata/sync/maintained
    touch before
    GIT_TEST_DATE_NOW=$now GIT_TRACE=$PWD/trace sync a
    find a/.git/objects -type f -newer before ! -newermt '1 minute' -exec touch -d "@$now" {} +
}

collections() {
    awk '/built-in: git gc --quiet/ { n++ } END { print n + 0 }' trace
}

is_stored() {
    git -C a cat-file --batch-all-objects --batch | grep -ac "$1" >/dev/null
}

publish() { # publish CLONE TEXT
    "$STRATA" -C "$1" fact set plan text "$2" >/dev/null
    sync "$1"
}

replace() { # replace CLONE: its ref loses the published text
    publish "$1" other
    archive "$1"
    sync "$1"
}

@test "dropped text leaves the clone after the grace period, with two collections" {
    maintained_clones a
    echo "- zebra" >a/plan.md
    strata -C a track plan.md
    sync a
    echo "- horse" >a/plan.md
    sync a
    strata -C a archive --older-than 0 --drop-versions --yes
    for day in 0 2 13; do check_on_day $day; done
    is_stored zebra
    check_on_day 14
    run ! is_stored zebra

    write a news
    for day in 20 40; do check_on_day $day; done
    same "$(collections)" 2
}

@test "later replacements do not postpone a collection, nor does a pack that Git reuses" {
    maintained_clones a
    publish a zebra
    check_on_day 0
    replace a
    check_on_day 2
    publish a okapi
    check_on_day 9
    replace a
    touch -d "@$((START + 10 * 86400))" a/.git/objects/pack/*.pack
    check_on_day 10
    check_on_day 16
    run ! is_stored zebra
    check_on_day 24
    run ! is_stored okapi
}

@test "the deleted ref of another replica is collected" {
    maintained_clones a b
    publish b zebra
    for day in 0 14; do check_on_day $day; done
    old=$(git -C hub rev-parse "$(own_ref b)")
    git -C a cat-file -e "$old"
    git -C hub update-ref -d "$(own_ref b)"
    for day in 16 30; do check_on_day $day; done
    run ! git -C a cat-file -e "$old"
}

@test "a ref that came and went between two checks is collected" {
    maintained_clones a
    for day in 0 14; do check_on_day $day; done
    clones b
    publish b zebra
    sync a
    replace b
    converge a b
    is_stored zebra
    check_on_day 30
    run ! is_stored zebra
}

@test "a collection follows the user's settings" {
    maintained_clones a
    publish a zebra
    replace a
    for setting in gc.auto=0 maintenance.auto=false gc.pruneExpire=never; do
        GIT_CONFIG_PARAMETERS="'$setting'" check_on_day 20
    done
    same "$(collections)" 0

    git -C a config gc.pruneExpire 60.days.ago
    check_on_day 30
    is_stored zebra
    git -C a config gc.pruneExpire now
    check_on_day 32
    run ! is_stored zebra
}

@test "a collection keeps precious objects" {
    maintained_clones a
    publish a zebra
    replace a
    git -C a config extensions.preciousObjects true
    check_on_day 30
    is_stored zebra
}

@test "a collection keeps the user's reflogs, stashes, index and recent objects" {
    maintained_clones a
    git -C a commit -q --allow-empty -m undone
    git -C a reset -q HEAD^
    for text in stashed-first stashed-last; do
        echo $text >a/file
        git -C a stash -q
    done
    echo staged >a/file
    git -C a add file
    id=$(echo dangling | git -C a hash-object -w --stdin)
    touch -d '199 days' "a/.git/objects/${id:0:2}/${id:2}"
    check_on_day 200
    same "$(collections)" 1
    for text in undone stashed-first stashed-last staged dangling; do is_stored "^$text"; done
}

@test "a slow collection blocks no command, keeps no pipe open, and is tried again a day after a failure" {
    maintained_clones a
    git -C a config gc.autoDetach true
    mkdir slow
    cat >slow/git <<END
#!/bin/sh
case "\$*" in
*" gc --quiet"*) touch "$PWD/began"; flock -w 60 "$PWD/gate" touch "$PWD/ended"; exit 1 ;;
esac
exec "$(command -v git)" "\$@"
END
    chmod +x slow/git
    exec 8>gate
    flock 8
    PATH=$PWD/slow:$PATH check_on_day 0 2>&1 20>&1 | cat
    eventually test -e began
    flock -u 8
    eventually test -e ended

    git -C a config gc.autoDetach false
    check_on_day 0
    same "$(collections)" 0
    check_on_day 1
    same "$(collections)" 1
}

@test "a large project is repacked less often" {
    maintained_clones a
    mkdir large
    cat >large/git <<END
#!/bin/sh
case "\$*" in *count-objects*) exec echo "size-pack: 5000000" ;; esac
exec "$(command -v git)" "\$@"
END
    chmod +x large/git
    PATH=$PWD/large:$PATH
    check_on_day 0
    replace a
    check_on_day 6
    same "$(collections)" 1
    check_on_day 7
    same "$(collections)" 2
}

move_ledger() { # move_ledger CLONE...: from the first to the hub; no background process runs
    for c in "$@"; do mkdir -p "$c/.git/strata/strong/git/background.lock"; done
    person 0 -C "$1" coordinator move --to-remote origin --yes
    for c in "${@:2}"; do person 0 -C "$c" sync origin --ledger --yes; done
    converge "$@"
}

replaced_ledger_goes() { # replaced_ledger_goes CLONE: that one replaces it
    maintained_clones a b
    git -C a config core.logAllRefUpdates always
    move_ledger a b
    for key in one two; do strata -C a once --key $key -- true; done
    old=$(git -C hub rev-list --max-parents=0 refs/strata/ledger)
    converge a b
    strata -C "$1" archive --older-than 0 --drop --yes
    converge a b
    check_on_day 15
    run ! git -C a cat-file -e "$old"
    strata -C a once --key three -- true
}

@test "no ref or reflog keeps a ledger that this replica has replaced" {
    replaced_ledger_goes a
}

@test "no ref or reflog keeps a ledger that another replica has replaced" {
    replaced_ledger_goes b
}

@test "an ephemeral clone starts no maintenance" {
    clones b
    move_ledger b
    clone a
    git -C a config maintenance.auto true
    git -C a config gc.autoDetach false
    strata -C a init --ephemeral
    check_on_day 0
    GIT_TRACE=$PWD/trace write a news
    run ! grep "git gc" trace
}

@test "an agent of a run starts no maintenance while its job lasts" {
    maintained_clones a
    export STRATA_AGENT=ann-job-1
    mkdir -p a/.git/strata/work
    exec 8>a/.git/strata/work/note-$STRATA_AGENT
    echo "t parser" >&8
    flock 8
    check_on_day 0
    run ! grep "git gc" trace

    flock -u 8
    check_on_day 0
    same "$(collections)" 1
}
