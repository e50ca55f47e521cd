#!/usr/bin/env bats
# late_looks.bats - several commits or Git commands pass before Strata looks.

load ../../../support/beside_git

share_uncommitted_rent() {
    share_notes
    echo '- rent' >>b/notes.md
    exchange
}

web_edits() { # web_edits SED
    pull web
    sed -i "$1" web/notes.md
    git -C web commit -qam "edit $((++edit_count))"
    git -C web push -q
}

@test "web commits that change a line back and forth all count" {
    share_uncommitted_rent
    for day in Friday Monday Friday; do
        web_edits "s/on .*/on $day/"
        pull a
    done
    exchange
    both_read notes.md '- train' '- dentist on Friday' '- plants' '- rent'
    nobody_asks
}

@test "a commit of another branch is imported with the merge, also below a fixup" {
    share_notes
    git -C web switch -qc request
    sed -i s/train/bus/ web/notes.md
    publish web origin request
    git -C a fetch -q
    git -C a switch -q request
    echo '- rent' >>a/notes.md
    commit a
    git -C a switch -q main
    exchange
    grep -q train b/notes.md

    git -C a merge -q request
    exchange
    both_read notes.md '- bus' '- dentist on Monday' '- plants' '- rent'
}

@test "a rebase does not import commits from the time when a file was private" {
    share_notes --except diary.md
    git -C a config strata.allowCommit diary.md
    for line in '- zebra' '- harmless'; do
        put a/diary.md "$line"
        git -C a add -f diary.md
        commit a
    done
    echo '- more' >>a/diary.md
    person 0 -C a track diary.md
    web_appends '- rent'
    git -C a pull -q --rebase
    exchange
    both_read diary.md '- harmless' '- more'
    run ! grep -rq zebra b/.git/strata
}

@test "git restore --source removes no line or file elsewhere" {
    share_uncommitted_rent
    put b/new.md '- milk'
    exchange
    git -C a restore --source HEAD .
    exchange
    grep -q rent b/notes.md
    reads b/new.md '- milk'
    asks_about a notes.md
    asks_about a new.md
}

@test "a slow checkout removes no line elsewhere" {
    share_uncommitted_rent
    touch -d '-1 minute' a/.git/index.lock
    git -C a show HEAD:notes.md >committed
    mv committed a/notes.md
    exchange
    grep -q rent b/notes.md
}

@test "a committed removal after a stash keeps the stashed lines" {
    share_uncommitted_rent
    git -C a stash -q
    sed -i /train/d a/notes.md
    commit a
    exchange
    both_read notes.md '- dentist on Monday' '- plants' '- rent'
}

@test "a rename after a stash keeps the stashed lines" {
    share_uncommitted_rent
    git -C a stash -q
    git -C a mv notes.md moved.md
    commit a
    exchange
    grep -q rent b/notes.md
    asks_about b notes.md
}

@test "popping an older stash removes no later line" {
    share_uncommitted_rent
    git -C a stash -q
    git -C a stash apply -q
    echo '- milk' >>b/notes.md
    exchange
    git -C a stash -q
    git -C a stash pop -q 'stash@{1}'
    exchange
    grep -q milk b/notes.md
}

@test "a fresh clone imports the web commits that no machine has pulled" {
    put a/old.md '- milk'
    share_notes
    git -C web rm -q old.md
    web_edits /train/d
    git clone -q "$HUB" c
    try 0 -C c share "$HUB" --yes --name c
    exchange
    both_read notes.md '- dentist on Monday' '- plants'
    [ ! -e a/old.md ]
    nobody_asks
}

join_after_web_removes() { # join_after_web_removes PATH...
    for name in milk rent train; do put "a/cards/$name.md" "- pay for $name"; done
    share_notes
    git -C web rm -qr "$@"
    GIT_AUTHOR_NAME=editor publish web
    git clone -q "$HUB" c
    try 0 -C c share "$HUB" --yes --name c
    has "$output" "all machines may get that change instead"
    exchange
    [ ! -e a/cards/milk.md ]
}

@test "a fresh clone does not take two deleted files for their whole folder" {
    join_after_web_removes cards/milk.md cards/rent.md
    nobody_asks
}

@test "a fresh clone reports a folder that a web commit has deleted" {
    join_after_web_removes cards
    asks_about a "cards/: editor on c deleted 3 files"
}

@test "the item about a web commit that empties a file names its author" {
    put a/long.md '- line '{1..30}
    share_notes
    : >web/long.md
    GIT_AUTHOR_NAME=editor publish web
    pull a
    asks_about a "long.md: editor on a"
}

@test "a shallow job is told how to adopt a queue that a web commit has reworded" {
    put a/QUEUE.md '- [ ] call Ann'
    share_notes
    sed -i s/Ann/Bob/ web/QUEUE.md
    GIT_COMMITTER_EMAIL=web@example.org publish web
    git clone -q --depth 1 "file://$HUB" job
    strata -C job init --ephemeral
    has "$(strata -C job share --yes 2>&1)" "git fetch --unshallow"

    git -C job fetch -q --unshallow
    strata -C job share --yes
    has "$(strata -C job list)" "call Bob"
}

@test "a job that tracks a file or a pattern imports the web commits too" {
    share_uncommitted_rent
    for pair in notes.md:train '*.md:plants'; do
        word=${pair#*:}
        web_edits "/$word/d"
        git clone -q "$HUB" "$word"
        strata -C "$word" init --ephemeral
        strata -C "$word" track "${pair%:*}"
        reads "$word/notes.md" "$(cat web/notes.md)" '- rent'
    done
    pull a
    exchange
    both_read notes.md '- dentist on Monday' '- rent'
    nobody_asks
}

@test "a line that both sides remove is no conflict, also if one adds another there" {
    share_notes
    web_edits /plants/d
    sed -i /plants/d a/notes.md
    syncs a
    echo '- rent' >>a/notes.md
    pull a
    exchange
    both_read notes.md '- train' '- dentist on Monday' '- rent'
    nobody_asks
}

@test "git fetch leaves the ledger's ref alone, which a background process may be moving" {
    share_notes
    for folder in a b; do
        fetched=$(git -C $folder fetch -v 2>&1)
        has "$fetched" refs/strata-remote
        hasnt "$fetched" /ledger
    done
}

@test "git fetch leaves the refs of records to the service" {
    share_notes
    run_service_until a grep -q left-to-the-service a/.git/config

    echo '- rent' >>b/notes.md
    syncs b
    hasnt "$(git -C a fetch -v 2>&1)" refs/strata-remote
    person 0 -C a uninit
    hasnt "$(cat a/.git/config)" refs/strata
}

@test "a merge fetches the records that the service has not brought yet, and reports no conflict" {
    share_notes
    run_service_until a grep -q left-to-the-service a/.git/config
    sed -i s/Monday/Tuesday/ a/notes.md
    commit a
    exchange
    sed -i s/Tuesday/Friday/ b/notes.md
    strata -C b status >/dev/null
    echo '- rent' >>a/notes.md
    syncs a b
    sed -i s/train/bus/ a/notes.md
    commit a
    publish b origin HEAD:side
    syncs b

    git -C a fetch -q
    hasnt "$(git -C a merge --no-edit origin/side 2>&1)" strata:
    exchange
    both_read notes.md '- bus' '- dentist on Friday' '- plants' '- rent'
    nobody_asks
}

@test "the commits of a file that a shallow clone has shared bring no line back" {
    share_notes
    put web/new.md '- milk' '- stamps'
    publish web
    sed -i s/milk/tea/ web/new.md
    publish web
    git clone -q --depth 1 "file://$HUB" c
    try 0 -C c share origin --yes --name c
    exchange
    sed -i /stamps/d a/new.md
    exchange
    pull a
    exchange
    both_read new.md '- tea'
}

share_uncommitted_plan() {
    share_notes
    put b/plan.md '- milk'
    exchange
}

@test "a copy does not turn a stash or a reset into a rename" {
    share_uncommitted_plan
    for command in 'stash -q' 'stash -q -- plan.md && git add -A' 'reset -q --hard && git add -A'; do
        cp -p a/plan.md "a/copy$((++count)).md"
        sh -c "cd a && git $command"
        exchange
        reads b/plan.md '- milk'
        asks_about a plan.md
        strata -C a track ./
    done
}

@test "a file that was never committed is renamed without a question" {
    share_uncommitted_plan
    mv a/plan.md a/second.md
    git -C a add -u
    exchange

    cp a/second.md a/third.md
    rm a/second.md
    git -C a add -A
    exchange
    same "$(echo b/*.md)" 'b/notes.md b/third.md'
    nobody_asks
}

# Without this hook, the removal looks like a stash.
remove_plan_then_pull_it() {
    sed -i "1a exit 0" a/.git/hooks/post-index-change
    publish b
    rm a/plan.md
    git -C a add -A
    pull a
    exchange
    asks_about a plan.md
    has "$(strata -C a pending --unseen)" 'delete it again'

    rm a/plan.md
    exchange
    test ! -e b/plan.md
    nobody_asks
}

@test "a pull does not silently undo the removal of a file that was never committed here" {
    share_uncommitted_plan
    remove_plan_then_pull_it
}

@test "nor does a pull of a later text of that file" {
    share_uncommitted_plan
    echo '- rent' >>b/plan.md
    remove_plan_then_pull_it
}

@test "a pull ends the question about a file that a reset has removed" {
    share_uncommitted_plan
    publish b
    git -C a reset -q --hard
    pull a
    exchange
    both_read plan.md '- milk'
    nobody_asks
}

stash_rename_and_pull() { # stash_rename_and_pull SECONDS_BEFORE
    share_uncommitted_plan
    publish b
    sleep "$1"
    git -C a mv plan.md moved.md
    git -C a stash -q
    pull a
    git -C a stash pop -q
    exchange
    both_read moved.md '- milk'
    asks_about a plan.md
}

@test "a stash, a pull and a pop do not silently turn a rename into a copy" {
    stash_rename_and_pull 0
}

@test "a stashed rename is no copy with a reftable, whose times are whole seconds" {
    [ -n "${STRATA_NEW_GIT:-}" ] || skip "set STRATA_NEW_GIT to a directory with a current Git"
    export PATH=$STRATA_NEW_GIT:$PATH GIT_DEFAULT_REF_FORMAT=reftable
    stash_rename_and_pull 1
}

@test "a rename on a branch that was left again counts with the merge" {
    share_notes
    git -C a switch -qc try
    git -C a mv notes.md moved.md
    commit a
    git -C a switch -q main
    exchange
    notes_have_gained

    git -C a merge -q try
    exchange
    same "$(echo [ab]/*.md)" 'a/moved.md b/moved.md'
    nobody_asks
}

@test "a committed deletion that is undone at once deletes nothing" {
    share_notes
    local restore='git checkout -q HEAD~ -- notes.md && git commit -qm back'
    for undo in 'git reset -q --hard HEAD~' 'git reset -q HEAD~ && git restore .' 'git revert --no-edit HEAD' \
        "$restore" "$restore --amend --allow-empty"; do
        rm a/notes.md
        git -C a commit -qam "mistake $((++count))"
        sh -c "cd a && $undo"
        exchange
        notes_have_gained
        nobody_asks
    done
}

@test "a file that is restored after its committed deletion is put on hold" {
    share_notes
    rm a/notes.md
    commit a
    git -C a checkout -q HEAD~ -- notes.md
    exchange
    grep -q train a/notes.md
    asks_about a notes.md
}

@test "a reset that takes a new commit back puts the file on hold" {
    share_notes
    sed -i /train/d a/notes.md
    put a/travel.md '- train'
    commit a
    git -C a reset -q --hard HEAD~
    exchange
    grep -q train a/notes.md
    asks_about a notes.md
}

@test "after a soft or mixed reset, a corrected line replaces the old one" {
    share_notes
    echo '- rent of May' >>a/notes.md
    for undo in 'git reset --soft HEAD~' 'git reset HEAD~' 'git reset --soft HEAD~ && git commit -m again'; do
        commit a
        exchange
        sh -c "cd a && $undo"
        sed -i "s/rent of .*/rent of month $((++count))/" a/notes.md
        exchange
        notes_have_gained "- rent of month $count"
        nobody_asks
    done
}

@test "a file stays listed if an edit ends its hold, and lines come back" {
    share_notes
    for undo in 'checkout HEAD~ -- notes.md' 'reset --hard HEAD~'; do
        echo "- mistake $((++count))" >>a/notes.md
        commit a
        exchange
        sh -c "cd a && git $undo"
        exchange
        echo "- rule $count" >>a/notes.md
        exchange
        grep -q "mistake $count" b/notes.md
        asks_about a notes.md
        strata -C a track notes.md
        commit a
    done
}

@test "a commit that undoes the one before it counts" {
    share_notes
    for day in Friday Monday; do
        sed -i "s/on .*/on $day/" a/notes.md
        commit a
    done
    exchange
    notes_have_gained
    nobody_asks
}
