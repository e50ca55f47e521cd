#!/usr/bin/env bats
# branches.bats - the change of a branch counts when it reaches the usual branch, and only once.

load ../../../support/beside_git

start_job() { # start_job [CLONE OPTION...]
    git clone -q "$@" "file://$HUB" job
    try 0 -C job init --ephemeral
    try 0 -C job share --yes
    try 0 -C job sync
}

job_leaves_the_draft() { # job_leaves_the_draft [CLONE OPTION...]
    share_notes
    git -C web switch -qc topic
    put web/draft.md '- a tpyo'
    publish web origin topic
    start_job --branch topic "$@"
    asks_about job draft.md
    put job/report.md '- tests passed'
    try 0 -C job sync
    exchange
    both_read report.md '- tests passed'
    [ ! -e a/draft.md ]

    put web/draft.md '- a typo'
    commit web
    git -C web switch -q main
    git -C web merge -q --squash topic
    publish web
    pull a
    exchange
    both_read draft.md '- a typo'
    nobody_asks
}

@test "a job does not share the new files of an unmerged branch" {
    job_leaves_the_draft
}

@test "nor does a job that has only one commit" {
    job_leaves_the_draft --depth 1
}

@test "nor does a job that cannot learn the default branch" {
    share_notes
    git -C web switch -qc topic
    put web/draft.md '- a draft'
    publish web origin topic
    mkdir "$TOP/failing"
    cat >"$TOP/failing/git" <<END
#!/bin/sh
case "\$*" in *'ls-remote --symref origin HEAD') exit 128 ;; esac
exec $(command -v git) "\$@"
END
    chmod +x "$TOP/failing/git"
    PATH=$TOP/failing:$PATH start_job --branch topic
    exchange
    [ ! -e a/draft.md ]
    asks_about job draft.md
}

@test "nor does a job that has merged the branch only for a test" {
    share_notes
    put web/draft.md '- a draft'
    publish web origin HEAD:topic
    git clone -q "$HUB" job
    git -C job merge -q --no-ff --no-edit origin/topic
    put job/report.md '- tests passed'
    commit job
    try 0 -C job init --ephemeral
    try 0 -C job share --yes
    exchange
    both_read report.md '- tests passed'
    [ ! -e a/draft.md ]
}

@test "a job on the default branch shares a file from the web" {
    share_notes
    put web/new.md '- rent'
    publish web
    start_job --depth 1
    exchange
    both_read new.md '- rent'
}

# The branch changes the last line, and main the first.
web_branches() {
    git -C web switch -qc topic
    sed -i s/plants/flowers/ web/notes.md
    git -C web commit -qam flowers
    git -C web push -q origin topic
    git -C web switch -q main
    sed -i s/train/bus/ web/notes.md
    publish web
}

@test "a cherry-picked change does not count again when its branch is merged" {
    share_notes
    web_branches
    pull a
    git -C a cherry-pick origin/topic
    git -C a push -q
    exchange
    both_read notes.md '- bus' '- dentist on Monday' '- flowers'
    sed -i s/flowers/plants/ b/notes.md
    exchange

    pull web
    git -C web merge -q --no-edit topic
    git -C web push -q
    pull b
    exchange
    both_read notes.md '- bus' '- dentist on Monday' '- plants'
    nobody_asks
}

@test "a reverted change counts again when it is cherry-picked" {
    share_notes
    web_appends '- rent'
    pull a
    exchange
    git -C a revert --no-edit HEAD
    exchange
    notes_have_gained
    git -C a cherry-pick HEAD^
    exchange
    notes_have_gained '- rent'
    nobody_asks
}

@test "so does one that a plain clone picks, once for both machines" {
    share_notes
    echo '- rent' >>web/notes.md
    GIT_AUTHOR_DATE="$(($(date +%s) - 60)) +0000" publish web
    pull a
    exchange

    # One save with both changes would look like one from before the arrival.
    sed -i /rent/d a/notes.md
    exchange
    sed -i s/train/bus/ a/notes.md
    publish a
    pull web
    git -C web cherry-pick HEAD^
    git -C web push -q
    pull a
    exchange
    both_read notes.md '- bus' '- dentist on Monday' '- plants' '- rent'

    sed -i /rent/d a/notes.md
    exchange
    pull b
    exchange
    both_read notes.md '- bus' '- dentist on Monday' '- plants'
    nobody_asks
}

@test "an amended commit that was imported before is listed" {
    share_notes
    web_appends '- rnet'
    pull a
    exchange
    sed -i s/rnet/rent/ web/notes.md
    git -C web commit -qa --amend --no-edit
    git -C web push -q --force
    pull b
    exchange
    grep -q rent a/notes.md
    asks_about b notes.md
}

a_proposes() { # a_proposes LINE: on a branch
    share_notes
    git -C a switch -qc topic
    echo "$1" >>a/notes.md
    publish a origin topic
    exchange
}

web_squashes() { # web_squashes [SED]: with a reviewer's edit
    git -C web fetch -q
    git -C web merge -q --squash origin/topic
    sed -i "${1:-}" web/notes.md
    publish web
    pull b
    exchange
}

@test "the squash of a machine's branch changes nothing" {
    a_proposes '- rent'
    web_squashes
    notes_have_gained '- rent'
    nobody_asks
}

@test "a squash with a reviewer's edit is listed" {
    a_proposes '- rnet'
    web_squashes s/rnet/rent/
    grep -q rent a/notes.md
    asks_about b notes.md
}

@test "a squash that brings back a removed line is listed" {
    a_proposes '- rent'
    sed -i /rent/d b/notes.md
    exchange
    sed -i s/train/bus/ web/notes.md
    publish web
    web_squashes
    asks_about b notes.md
}

@test "an unfinished merge deletes and adds no file elsewhere, until it is committed" {
    put a/old.md '- milk'
    share_notes
    rm web/old.md
    put web/new.md '- rent'
    publish web origin HEAD:topic
    git -C a fetch -q
    git -C a merge -q --no-ff --no-commit origin/topic
    exchange
    git -C a merge --abort
    exchange
    both_read old.md '- milk'
    [ ! -e b/new.md ]
    nobody_asks

    git -C a merge -q --no-ff --no-commit origin/topic
    exchange
    git -C a commit -q --no-edit
    exchange
    both_read new.md '- rent'
    [ ! -e b/old.md ]
    nobody_asks
}

@test "a file that is deleted between a fetch and a merge does not stop Git" {
    share_notes
    put b/new.md '- milk'
    exchange
    web_appends '- rent'
    git -C a fetch -q
    rm a/new.md
    pull a
    exchange
    notes_have_gained '- rent'
    [ ! -e b/new.md ]
    [ ! -e a/new.md ] || asks_about a new.md
}

undo_after_fetch() { # undo_after_fetch GIT ARGUMENT...
    share_notes
    echo '- rent' >>b/notes.md
    publish b
    syncs a
    git -C a fetch -q
    sed -i /rent/d a/notes.md
    git -C a "$@"
    exchange
    notes_have_gained
    nobody_asks
}

@test "a line that is deleted between a fetch and a merge stays deleted" {
    undo_after_fetch merge origin/main
}

@test "so does one between a fetch and a pull that fetches nothing" {
    undo_after_fetch pull --rebase
}
