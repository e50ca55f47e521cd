#!/usr/bin/env bats
# v10-git.bats - Git in a folder that 0.9.0 has shared, and beside a replica of 0.9.0.

load ../support/beside_git

# Git's hook and merge driver name the program by its path, so an upgrade has to replace that file.
share_with_old() {
    find_old 0.9.0
    new=$STRATA
    STRATA=$TOP/fakes/strata
    cp "$old" "$STRATA"
    share_notes
}

upgrade() {
    ln -sf "$new" "$STRATA"
}

add_line_and_file() {
    echo '- rent' >>a/notes.md
    put a/door.md '- the code has changed'
    exchange
}

both_files_are_on_hold() {
    exchange
    asks_about a notes.md
    asks_about a door.md
    reads a/notes.md '- train' '- dentist on Monday' '- plants'
    [ ! -e a/door.md ]
    grep -q rent b/notes.md
    [ -e b/door.md ]
}

holds_survive_upgrade() {
    both_files_are_on_hold
    upgrade
    both_files_are_on_hold
    echo '- milk' >>b/notes.md
    both_files_are_on_hold
}

holds_have_ended() {
    exchange
    notes_have_gained '- rent' '- milk'
    both_read door.md '- the code has changed'
    nobody_asks
}

exchange_with_old() {
    strata -C a sync
    "$old" -C b sync
    strata -C a sync
}

@test "the holds of a stash survive the upgrade, and git stash pop ends them" {
    share_with_old
    add_line_and_file
    git -C a stash -q
    holds_survive_upgrade
    git -C a stash pop -q
    holds_have_ended
}

@test "the holds of an older branch survive the upgrade, and switching back ends them" {
    share_with_old
    git -C a branch older
    add_line_and_file
    commit a
    git -C a switch -q older
    holds_survive_upgrade
    git -C a switch -q main
    holds_have_ended

    # The usual branch is main, although the upgrade has found another.
    git -C a push -q
    put web/new.md '- stamps'
    pull web
    publish web
    pull a
    exchange
    both_read new.md '- stamps'
}

@test "an upgrade imports no old commit" {
    share_with_old
    # Because of this edit, no version has the text of a web commit.
    sed -i s/train/bus/ a/notes.md
    exchange
    web_appends '- rent'
    web_appends '- milk'
    pull a
    exchange
    sed -i /rent/d a/notes.md
    exchange
    history_size=$(strata -C a history notes.md | wc -l)

    upgrade
    exchange
    both_read notes.md '- bus' '- dentist on Monday' '- plants' '- milk'
    same "$(strata -C a history notes.md | wc -l)" "$history_size"
    nobody_asks
}

@test "a replica of 0.9.0 that does not use Git gets each web edit once" {
    find_old 0.9.0
    put a/notes.md '- train' '- plants'
    put a/old.md '- out of date'
    create
    publish a
    git clone -q "$HUB" web
    STRATA=$old join

    # The old replica's edit is concurrent with the import.
    sed -i '1i - keys' b/notes.md
    "$old" -C b status
    put web/new.md '- stamps'
    rm web/old.md
    web_appends '- rent'
    pull a
    exchange_with_old
    both_read notes.md '- keys' '- train' '- plants' '- rent'
    both_read new.md '- stamps'
    [ ! -e b/old.md ]

    # The next commit still has a line that the old replica has deleted.
    sed -i /rent/d b/notes.md
    exchange_with_old
    sed -i /train/d web/notes.md
    web_appends '- milk'
    backup a --rebase
    exchange_with_old
    both_read notes.md '- keys' '- plants' '- milk'

    # A deletion is concurrent with the import.
    web_appends '- soap'
    sed -i /keys/d b/notes.md
    pull a
    exchange_with_old
    both_read notes.md '- plants' '- milk' '- soap'
    same "$(strata -C a pending)" "nothing is pending"
    same "$("$old" -C b pending)" "nothing is pending"
}

@test "a web deletion that the old release took in does not remove the file a second time" {
    share_with_old
    git -C web rm -q notes.md
    GIT_COMMITTER_DATE="$(($(date +%s) - 1)) +0000" publish web
    mv a/notes.md kept
    exchange
    cp kept a/notes.md
    exchange
    upgrade
    exchange
    pull b
    exchange
    notes_have_gained
}

@test "a clone that joins does not ask about a revert of the queue from the time of 0.9.0" {
    put a/QUEUE.md '- [ ] rent'
    share_with_old
    sed -i 's/\[ \]/[x]/' a/QUEUE.md
    exchange
    commit a
    git -C a revert --no-edit HEAD
    git -C a push -q
    upgrade

    git clone -q "$HUB" c
    try 0 -C c share "$HUB" --yes --name c
    hasnt "$(strata -C c pending)" QUEUE.md
    has "$(strata -C c list --all)" "done  rent"
}

@test "an untagged line that 0.9.0 has imported twice stays one task" {
    put a/QUEUE.md '- [ ] rent'
    share_with_old
    for edit in '/rent/a - [ ] shop' /shop/d '/rent/a - [ ] shop'; do
        sed -i "$edit" web/QUEUE.md
        GIT_COMMITTER_EMAIL=web@example.org publish web
        pull a
        exchange
    done
    upgrade

    sed -i '/shop/s/\[ \]/[x]/' web/QUEUE.md
    GIT_COMMITTER_EMAIL=web@example.org publish web
    pull a
    exchange
    same "$(strata -C b list --all | grep shop)" "2  P2  done  shop"
}

@test "0.9.0 reads the mark of a commit that has failed in a job, and keeps its new task once" {
    put a/QUEUE.md '- [ ] call' '- [ ] rent'
    share_with_old
    strata -C a claim 1 --agent bob
    exchange
    sed -i '/call/s/\[ \]/[x]/; /rent/a - [ ] shop' web/QUEUE.md
    GIT_COMMITTER_EMAIL=web@example.org publish web
    git clone -q "$HUB" job
    "$new" -C job init --ephemeral
    "$new" -C job share --yes
    has "$("$new" -C job pending)" QUEUE.md
    "$new" -C job sync

    exchange
    pull a
    exchange
    same "$(strata -C b list --all | grep -c shop)" 1
    try 0 -C a doctor
}
