#!/usr/bin/env bats
# imports.bats - a commit whose change Strata lacks is imported once. No other commit is an edit.

load ../../../support/beside_git

# If the line were recorded twice, one deletion would not be enough.
rent_is_there_once() {
    exchange
    notes_have_gained '- rent'
    sed -i /rent/d b/notes.md
    exchange
    notes_have_gained
    nobody_asks
}

is_gone_or_a_asks() { # is_gone_or_a_asks WORD
    exchange
    if grep -q "$1" a/notes.md b/notes.md; then
        asks_about a notes.md
    else
        notes_have_gained
    fi
}

publish_edit() { # publish_edit FOLDER SED: as a record, and as a commit
    sed -i "$2" "$1/notes.md"
    syncs "$1"
    publish "$1"
}

revert_on_web() {
    pull web
    git -C web revert --no-edit HEAD
    git -C web push -q
}

is_recorded() { # is_recorded WORD
    grep -rqF "$1" a/.git/strata/log b/.git/strata/log
}

# --- a web editor

@test "a web edit that one machine pulls is imported once" {
    share_notes
    web_appends '- rent'
    pull a
    rent_is_there_once
}

@test "a web edit that both machines pull before they sync is imported once" {
    share_notes
    web_appends '- rent'
    for folder in a b; do
        pull $folder
        strata -C $folder status
    done
    rent_is_there_once
}

@test "a web edit removes a line, although a concurrent save has had the resulting text" {
    share_notes
    web_appends '- rent'
    revert_on_web
    sleep 1
    web_appends '- rent'
    pull a
    syncs a
    echo '- milk' >>b/notes.md
    exchange
    publish a
    pull web
    sed -i /rent/d web/notes.md
    publish web

    # The text of the commit's parent recurs, in a later second.
    sleep 1
    for edit in '$a - tea' /tea/d; do
        sed -i "$edit" a/notes.md
        syncs a
    done
    pull a
    exchange
    notes_have_gained '- milk'
    nobody_asks
}

@test "a second machine's import does not bring back a line that the first has deleted" {
    share_notes
    web_appends '- rent'
    for folder in a b; do
        pull $folder
        strata -C $folder status
    done
    sed -i /rent/d a/notes.md
    exchange
    notes_have_gained
    nobody_asks
}

@test "a late pull of an imported commit brings nothing back" {
    share_notes
    web_appends '- rent'
    pull a
    rent_is_there_once
    pull b
    exchange
    notes_have_gained
    nobody_asks
}

@test "two web edits are imported once, whether they are pulled singly or together" {
    share_notes
    web_appends '- milk'
    pull a
    strata -C a status
    sed -i s/milk/rent/ web/notes.md
    publish web
    pull a
    pull b
    strata -C b status
    rent_is_there_once
}

@test "a web edit is a change from its parent, so it undoes no uncommitted edit" {
    share_notes
    put b/notes.md '- bus' '- dentist on Monday' '- plants'
    exchange
    web_appends '- rent'
    pull a
    exchange
    both_read notes.md '- bus' '- dentist on Monday' '- plants' '- rent'
    nobody_asks
}

@test "a web deletion deletes the file everywhere" {
    put a/old.md '- out of date'
    share_notes
    rm web/old.md
    publish web
    pull a
    exchange
    [ ! -e a/old.md ]
    [ ! -e b/old.md ]

    pull b
    exchange
    [ ! -e b/old.md ]
    nobody_asks
}

@test "a file from the web reaches every machine once" {
    share_notes
    put web/new.md '- rent' '- milk'
    publish web
    pull a
    exchange
    both_read new.md '- rent' '- milk'

    pull b
    exchange
    both_read new.md '- rent' '- milk'
    nobody_asks
}

# --- the order of commits and records

@test "the records arrive before the commit" {
    share_notes
    publish_edit a '$a - rent'
    syncs b
    pull b
    rent_is_there_once
}

@test "the records arrive after the commit" {
    share_notes
    echo '- rent' >>a/notes.md
    strata -C a status
    publish a --no-verify
    pull b
    syncs b
    rent_is_there_once
}

@test "late records do not bring back a line that came by their commit, and was deleted" {
    share_notes
    echo '- rent' >>a/notes.md
    strata -C a status
    publish a --no-verify
    pull b
    syncs b
    sed -i /rent/d b/notes.md
    syncs b
    exchange
    notes_have_gained
    nobody_asks
}

# --- git revert

@test "a local revert removes a line everywhere" {
    share_notes
    publish_edit a '$a - rent'
    exchange
    git -C a revert --no-edit HEAD
    exchange
    notes_have_gained
    nobody_asks
}

@test "a local revert restores a removed line" {
    share_notes
    publish_edit a /dentist/d
    exchange
    git -C a revert --no-edit HEAD
    exchange
    notes_have_gained
    nobody_asks
}

@test "a revert from a plain clone removes a line everywhere" {
    share_notes
    publish_edit a '$a - rent'
    exchange
    revert_on_web
    pull a
    exchange
    notes_have_gained
    nobody_asks
}

@test "a revert from a plain clone restores a removed line once" {
    share_notes
    publish_edit a /dentist/d
    exchange
    revert_on_web
    pull a
    pull b
    strata -C b status
    exchange
    notes_have_gained
    nobody_asks
}

@test "a revert counts if it is pulled together with the commit that it reverts" {
    share_notes
    publish_edit a '$a - rent'
    exchange
    revert_on_web
    pull b
    exchange
    notes_have_gained
    nobody_asks
}

# --- what is not imported

@test "another branch is imported when it is merged, and not when it is checked out" {
    share_notes
    git -C web switch -qc topic
    echo '- rent' >>web/notes.md
    put web/draft.md '- a draft'
    publish web origin topic

    git -C a fetch -q
    git -C a switch -q topic
    exchange
    hasnt "$(cat b/notes.md)" rent
    [ ! -e b/draft.md ]

    git -C a switch -q main
    exchange
    notes_have_gained
    git -C a merge -q --no-edit topic
    rent_is_there_once
    both_read draft.md '- a draft'
}

@test "commits from before the sharing are not imported" {
    git clone -q "$HUB" a
    put a/notes.md '- train'
    publish a -u origin main
    git clone -q "$HUB" b
    echo '- zebra' >>a/notes.md
    put a/diary.md '- a zebra again'
    publish a

    put a/notes.md '- train' '- plants'
    rm a/diary.md
    publish a
    create
    join
    pull b
    exchange
    both_read notes.md '- train' '- plants'
    [ ! -e b/diary.md ]
    is_recorded plants
    run ! is_recorded zebra
}

@test "a commit with a secret is not imported" {
    share_notes
    web_appends "- $TOKEN"
    pull a
    exchange
    hasnt "$(cat b/notes.md)" "$TOKEN"
    run ! is_recorded "$TOKEN"
    asks_about a notes.md
}

@test "a secret that the next commit removes is not recorded" {
    share_notes
    web_appends "- $TOKEN"
    sed -i "s/$TOKEN/rent/" web/notes.md
    publish web
    pull a
    exchange
    run ! is_recorded "$TOKEN"
    grep -q rent b/notes.md || asks_about a notes.md
}

@test "a commit of an excepted file is not imported" {
    share_notes --except private
    put web/private/diary.md '- zebra'
    web_appends '- rent'
    pull a
    exchange
    notes_have_gained '- rent'
    reads a/private/diary.md '- zebra'
    [ ! -e b/private ]
    run ! is_recorded zebra
}

@test "after versions are dropped, a commit that lags revives nothing silently" {
    share_notes
    publish_edit b '$a - rent'
    exchange
    sed -i /rent/d b/notes.md
    exchange
    exchange
    drop_versions a
    exchange
    for folder in a b; do
        strata -C $folder archive --older-than 0
    done
    exchange

    pull a
    is_gone_or_a_asks rent
}

# --- an edit beside a pull, with no look in between

undo_after_pull() { # undo_after_pull EDIT UNDO [PULL ARGUMENT...]
    share_notes
    publish_edit b "$1"
    pull a "${@:3}"
    cmp a/notes.md b/notes.md
    sed -i "$2" a/notes.md
}

undo_before_pull() { # undo_before_pull EDIT UNDO [PULL ARGUMENT...]
    share_notes
    publish_edit b "$1"
    syncs a
    cmp a/notes.md b/notes.md
    sed -i "$2" a/notes.md
    pull a "${@:3}"
}

@test "a line is deleted right after git pull" {
    undo_after_pull '$a - rent' /rent/d
    is_gone_or_a_asks rent
}

@test "a line is set back right after git pull" {
    undo_after_pull s/Monday/Friday/ s/Friday/Monday/
    is_gone_or_a_asks Friday
}

@test "a line is deleted right after git pull origin main" {
    undo_after_pull '$a - rent' /rent/d origin main
    is_gone_or_a_asks rent
}

@test "a line is set back right after git pull origin main" {
    undo_after_pull s/Monday/Friday/ s/Friday/Monday/ origin main
    is_gone_or_a_asks Friday
}

@test "a line is deleted right before git pull" {
    undo_before_pull '$a - rent' /rent/d
    is_gone_or_a_asks rent
}

@test "a line is set back right before git pull" {
    undo_before_pull s/Monday/Friday/ s/Friday/Monday/
    is_gone_or_a_asks Friday
}

@test "a line is deleted right before git pull origin main" {
    undo_before_pull '$a - rent' /rent/d origin main
    is_gone_or_a_asks rent
}

@test "a line is set back right before git pull origin main" {
    undo_before_pull s/Monday/Friday/ s/Friday/Monday/ origin main
    is_gone_or_a_asks Friday
}

# --- conflicts

conflicts_after_two_pulls() { # conflicts_after_two_pulls EDIT-OF-a FIRST-OF-b SECOND-OF-b
    share_notes
    sed -i "$1" a/notes.md
    publish_edit b "$2"
    pull a
    publish_edit b "$3"
    pull a
    exchange
    both_read notes.md '- train' '- dentist on Friday' '- plants' '- rent'
    for folder in a b; do
        has "$(strata -C $folder pending)" "notes.md: the same text was changed concurrently"
    done
}

@test "a deletion of a line conflicts with a change that the first of two pulls brings" {
    conflicts_after_two_pulls /dentist/d s/Monday/Friday/ '$a - rent'
}

@test "a deletion of a line conflicts with a change that the second of two pulls brings" {
    conflicts_after_two_pulls /dentist/d '$a - rent' s/Monday/Friday/
}

@test "a change of a line conflicts with a deletion that the first of two pulls brings" {
    conflicts_after_two_pulls s/Monday/Friday/ /dentist/d '$a - rent'
}

@test "after a rebase that conflicts with an unseen edit, resolve --from leaves the other machine's version" {
    share_notes
    publish_edit b s/Monday/Friday/
    sed -i s/Monday/Sunday/ a/notes.md
    commit a
    pull a --rebase
    exchange

    person 0 -C a resolve --file notes.md --from b
    exchange
    both_read notes.md '- train' '- dentist on Friday' '- plants'
    nobody_asks
}
