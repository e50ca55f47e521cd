#!/usr/bin/env bats
# recurring_texts.bats - a writer brings back a text that Git has too, and runs Git before Strata looks.

load ../../../support/beside_git

# The remote's commit has the errand, but the records have removed it again.
make_commit_lag() {
    echo '- errand' >>a/notes.md
    publish a
    sed -i /errand/d a/notes.md
    exchange
}

b_has_no_errand() {
    reads b/notes.md '- train' '- dentist on Monday' '- plants'
}

@test "a line that is removed just before a backup stays removed" {
    share_notes
    errand_is_done_on b a --rebase
    errand_is_done_on b a --no-rebase
}

@test "so it does if Git has fetched earlier, or writes other files first" {
    put a/other.md '- one'
    share_notes
    for command in 'checkout -q main' 'restore --staged other.md' 'commit -qm other other.md' 'rebase -q' status; do
        echo "git $command"
        echo '- errand' >>a/notes.md
        backup a
        exchange
        git -C b fetch -q

        sed -i /errand/d b/notes.md
        echo "- $command" >>b/other.md
        sleep 0.02 # the times of files are coarse
        # shellcheck disable=SC2086 # a list of words
        git -C b $command
        backup b --rebase
        b_has_no_errand
        backup b
        exchange
        notes_have_gained
    done
    nobody_asks
}

@test "a line that is removed between a pull and a commit stays removed, even without the hooks" {
    share_notes
    echo '- errand' >>a/notes.md
    publish a
    exchange

    git -C b -c core.hooksPath=/dev/null pull -q
    sed -i /errand/d b/notes.md
    git -C b -c core.hooksPath=/dev/null commit -qam done
    exchange
    notes_have_gained
    nobody_asks
}

@test "a file that was never committed here stays deleted after a pull of its commit" {
    share_notes
    put b/plan.md '- milk'
    publish b
    exchange

    rm a/plan.md
    git -C a add -A
    pull a
    [ ! -e a/plan.md ]
    exchange
    [ ! -e b/plan.md ]
    nobody_asks
}

@test "a flag that is set back and committed under a lock reaches the next holder" {
    put a/flag.txt 0
    share_notes
    for folder in a b a; do
        (cd $folder && strata lock flag -- sh -ec 'cat flag.txt >>../seen; sed -i y/01/10/ flag.txt
            echo "- flipped" >>notes.md; git commit -qam Flip')
    done
    reads seen 0 1 0
}

@test "quick turns without any hook lose no committed line in silence" {
    share_notes
    rm -r {a,b}/.git/hooks
    for turn in b:ferry a:errand b:piano; do
        echo "- ${turn#*:}" >>"${turn%:*}/notes.md"
        backup "${turn%:*}" --rebase
    done
    put a/notes.md "$(grep -v errand a/notes.md)"
    backup a --rebase
    exchange
    grep -q ferry b/notes.md || asks_about b notes.md
}

@test "after a merge, the next reader finds the shared text, despite a forgotten stash" {
    share_notes
    echo '- idea' >>b/notes.md
    git -C b stash -q
    strata -C b track --take notes.md
    git -C b commit -q --allow-empty -m later
    make_commit_lag
    pull b
    b_has_no_errand
}

@test "so it does after a rebase, with and without commits to copy" {
    share_notes
    make_commit_lag
    git -C b fetch -q
    git -C b rebase -q
    b_has_no_errand

    backup a
    pull b
    make_commit_lag
    put b/new.md '- milk'
    commit b
    git -C b pull -q --rebase
    b_has_no_errand
    exchange
    notes_have_gained
    nobody_asks
}

@test "a pull between a stash and its pop does not bring a removed line back" {
    put a/other.md '- one'
    share_notes
    echo '- errand' >>a/notes.md
    publish a
    exchange

    sed -i /errand/d b/notes.md
    echo '- two' >>b/other.md
    sleep 0.02 # the times of files are coarse
    git -C b stash -q
    pull b
    git -C b stash pop -q
    exchange
    both_read other.md '- one' '- two'
    notes_have_gained
    nobody_asks
}

@test "an ignore rule in the autostash still counts for the hook after a pull" {
    put a/.gitignore '*.log'
    share_notes
    web_appends '- rent'
    echo diary.md >>b/.gitignore
    put b/diary.md '- a zebra-shaped shadow'
    pull b
    exchange
    notes_have_gained '- rent'
    [ ! -e a/diary.md ]
    is_not_on_hub zebra-shaped
}

@test "a committed text that the replay takes for Git's is listed before it is replaced" {
    share_notes
    echo '- errand' >>b/notes.md
    git -C b add notes.md
    exchange
    sed -i /errand/d b/notes.md
    exchange

    # Without hooks, this looks like a restore of the staged text.
    sed -i '$a - errand' b/notes.md
    git -C b -c core.hooksPath=/dev/null commit -qam again
    exchange
    asks_about b notes.md
    try 0 -C b pending --unseen
    has "$output" "committed here was replaced"
    has "$output" "- errand"
}

# The errand has arrived on b, whose HEAD lacks it.
send_errand() {
    put a/other.md '- one'
    share_notes
    echo '- errand' >>a/notes.md
    exchange
}

# The same for a file, which Strata has staged.
send_mail() {
    share_notes
    put a/mail.md 'Dear Ida'
    exchange
}

@test "a reset that writes no file does not hide an edit" {
    put a/other.md '- one'
    share_notes
    for reset in 'git reset -q' 'git commit -qam first && git reset -q --soft HEAD~'; do
        echo '- errand' >>a/notes.md
        backup a
        exchange

        sed -i /errand/d b/notes.md
        echo '- more' >>b/other.md
        (cd b && sh -c "$reset")
        backup b --rebase
        exchange
        notes_have_gained
        nobody_asks
        backup a
    done
}

@test "a hard reset without hooks is no edit" {
    send_errand
    git -C b -c core.hooksPath=/dev/null reset -q --hard
    git -C b add -A
    exchange
    grep -q errand a/notes.md
}

@test "an edit after a stash, a pull and a pop is shared" {
    send_errand
    git -C a commit -q --allow-empty -m other
    git -C a push -q
    git -C b stash -q
    pull b
    git -C b stash pop -q

    sed -i /errand/d b/notes.md
    publish a
    backup b --rebase
    exchange
    notes_have_gained
    nobody_asks
}

@test "if no hook tells of the pop, a pull that undoes that edit lists the file" {
    send_errand
    git -C b stash -q
    syncs b
    git -C b stash apply -q

    sed -i /errand/d b/notes.md
    publish a
    pull b
    exchange
    asks_about b notes.md
    has "$(strata -C b pending --unseen)" 'may be your edit'
}

@test "a pull does not end the question about a save between two writes of Git" {
    send_errand
    publish a
    git -C b checkout -q main
    sed -i /errand/d b/notes.md
    git -C b add -A
    git -C b checkout -q main
    backup b --rebase
    exchange
    asks_about b notes.md
    has "$(strata -C b pending --unseen)" 'may be your edit'
}

@test "a pop does not bring back a deleted file in silence" {
    send_mail
    rm b/mail.md
    echo '- sent' >>b/notes.md
    git -C b stash -q
    pull b
    git -C b stash pop -q
    publish b
    exchange
    asks_about b mail.md

    rm b/mail.md
    exchange
    [ ! -e a/mail.md ]
    nobody_asks
}

@test "nor does a pull, if git restore may have removed the file" {
    send_mail
    publish a
    git -C b restore notes.md
    rm b/mail.md
    backup b --rebase
    exchange
    asks_about b mail.md
}

@test "a file that is deleted after a pull is deleted everywhere" {
    send_mail
    web_appends '- rent'
    git -C b pull -q --rebase
    rm b/mail.md
    backup b --rebase
    exchange
    [ ! -e a/mail.md ]
    nobody_asks
}

@test "a file that a forced checkout has removed is not, although its folder changes later" {
    send_mail
    git -C b checkout -qf main
    put b/later.md '- milk'
    commit b
    exchange
    reads a/mail.md 'Dear Ida'
    asks_about b mail.md
}

@test "nor is a file that git clean has removed after a reset" {
    send_mail
    local clean='git reset -q && git clean -fdq'
    for commands in "$clean" "git checkout -q main && $clean" "$clean && sleep 0.02 && git checkout -q main"; do
        (cd b && sh -c "$commands")
        exchange
        reads a/mail.md 'Dear Ida'
        asks_about b mail.md
        strata -C b track ./
    done
}

@test "after a pull of its last edit, a deleted file is gone and blocks no pull" {
    put a/mail.md 'Dear Ida'
    share_notes
    echo 'Regards' >>a/mail.md
    publish a
    rm a/mail.md
    exchange

    git -C b pull -q --rebase
    [ ! -e b/mail.md ]
    same "$(git -C b stash list)" ''
    pull b
    exchange
    nobody_asks
}

@test "a file that is committed again with the same text survives the autostash of its earlier deletion" {
    share_notes
    for option in --no-rebase --rebase; do
        pull web
        echo rebuild >web/request.md
        publish web
        git -C b pull -q $option
        rm b/request.md
        exchange
        pull a
        git -C a diff --quiet HEAD || publish a

        pull web
        echo rebuild >web/request.md
        git -C web add -A
        git -C web commit -qm "again $option"
        git -C web push -q
        git -C b pull -q $option
        exchange
        both_read request.md rebuild

        rm b/request.md
        publish b
        exchange
    done
    nobody_asks
}

@test "a deletion that a plain clone has reverted is not imported by the second pull" {
    share_notes
    rm a/notes.md
    exchange
    git -C web rm -q notes.md
    publish web
    git -C web revert --no-edit HEAD
    git -C web push -q
    for folder in b a; do
        pull $folder
        exchange
        notes_have_gained
    done
    nobody_asks
}

@test "a backup that still has a file does not undo a plain clone's deletion of it" {
    share_notes
    put a/card.md '- call Ida'
    publish a
    exchange
    pull web
    git -C web rm -q card.md
    publish web

    echo '- errand' >>b/notes.md
    commit b
    strata -C b sync
    git -C b pull -q --rebase
    git -C b push -q
    exchange
    [ ! -e a/card.md ]
    [ ! -e b/card.md ]
    nobody_asks
}
