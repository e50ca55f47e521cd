#!/usr/bin/env bats
# late.bats - an editor saves a text that it has kept for an hour, and a backup has read the file meanwhile.
# shellcheck disable=SC2154

load ../../../support/helpers
load ../../../support/remote_ledger
load ../../../support/share_command
load ../../../support/locked_folders
load ../../../support/clock

errand_arrives() {
    use_fake_clock
    put a/errands.md '# Errands' '- pay the rent'
    begin
    pass_time 3600
    echo '- call the plumber' >>a/errands.md
    strata -C a sync -q
    strata -C b sync -q
    cp b/errands.md backup.md
    pass_time 3600
}

# The fake clock does not reach the times of files.
SAVE='sed -i "s/call the plumber/buy milk/" errands.md && touch -d "2 hours" errands.md'

@test "a line that the save lacks is kept, and the file is pending until the user answers" {
    errand_arrives
    (cd b && eval "$SAVE")
    run -0 --separate-stderr strata -C b sync
    has "$stderr" 'they were kept'
    same "$(cat b/errands.md)" $'# Errands\n- pay the rent\n- call the plumber\n- buy milk'
    has "$(strata -C b pending)" 'errands.md'

    strata -C b track errands.md
    has "$(strata -C b pending)" 'nothing is pending'
}

@test "a correction of that line needs no answer" {
    errand_arrives
    sed -i 's/plumber/plumbers/' b/errands.md
    touch -d '2 hours' b/errands.md
    strata -C b sync -q
    has "$(strata -C b pending)" 'nothing is pending'
}

@test "under the lock of that file, a save that lacks the line is meant" {
    errand_arrives
    gives "" under errands.md b "$SAVE"
    has "$(strata -C b pending)" 'nothing is pending'
}

@test "a claim of an unrelated task turns the merge into an offer" {
    errand_arrives
    strata -C b add 'water the plants'
    strata -C b next --agent claw
    (cd b && eval "$SAVE")
    strata -C b sync -q
    hasnt "$(cat b/errands.md)" plumber
    strata -C b track --merge errands.md
    has "$(cat b/errands.md)" plumber
}

backup() { # backup FOLDER
    git -C "$1" add -A
    git -C "$1" commit -qm backup
    git -C "$1" push -q origin HEAD
}

@test "a line that was pulled from a plain clone counts as another machine's" {
    put a/errands.md '# Errands' '- pay the rent'
    begin
    backup a
    branch=$(git -C a branch --show-current)
    git clone -q -b "$branch" "$(git -C a remote get-url origin)" plain
    echo '- call the plumber' >>plain/errands.md
    backup plain
    git -C a pull -q --no-rebase origin "$branch"
    strata -C a sync -q

    sed -i 's/call the plumber/buy milk/' a/errands.md
    run -0 --separate-stderr strata -C a sync
    has "$(cat a/errands.md)" plumber
    has "$(strata -C a pending)" 'errands.md: a save lacked changes'
}

@test "replacing a line of one's own commit needs no answer" {
    put a/errands.md '# Errands' '- pay the rent'
    begin
    backup a
    echo '- call the plumber' >>a/errands.md
    backup a
    strata -C a sync -q

    sed -i 's/call the plumber/buy milk/' a/errands.md
    strata -C a sync -q
    has "$(strata -C a pending)" 'nothing is pending'
}
