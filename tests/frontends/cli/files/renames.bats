#!/usr/bin/env bats
# renames.bats - one replica renames a file while another edits it.

load ../../../support/helpers
load ../../../support/shared_directory

setup_file() {
    make_hub
}

setup() {
    two_clones
    local name
    for name in notes/gaps notes/plans notes/old/ideas other; do
        put "a/$name.md" "# $name" "- first of $name" "- second of $name" "- third of $name"
    done
    share ./
}

titles() {
    on "$1" pending --json | jq -r '.data.cases[].title'
}

item() {
    on "$1" pending --json | jq -r '.data.cases[0].id'
}

@test "the item names the new path, and one answer carries the edits there" {
    echo '- from b' >>b/notes/gaps.md
    mv a/notes/gaps.md a/questions.md
    sed -i '1s/.*/# Questions/' a/questions.md
    syncs a b a
    sed -i /first/d b/notes/gaps.md
    syncs b a
    same "$(titles a)" 'notes/gaps.md -> questions.md: renamed on one replica and edited on another'
    same "$(item a)" "$(item b)"

    answer b move
    syncs b a
    text_is a/questions.md '# Questions|- second of notes/gaps|- third of notes/gaps|- from b'
    [ ! -e a/notes/gaps.md ]
    has "$(on a pending)" 'nothing is pending'
}

@test "one item covers a folder, and two machines may both answer it" {
    echo '- from b' | tee -a b/notes/gaps.md >>b/notes/old/ideas.md
    mv a/notes a/docs
    syncs a b a
    same "$(titles a)" '2 files of notes/: renamed on one replica and edited on another'
    has "$(on a pending)" 'notes/old/ideas.md -> docs/old/ideas.md'

    answer a move
    answer b move
    syncs a b a
    [ ! -e b/notes ]
    same "$(cat a/docs/gaps.md a/docs/old/ideas.md | grep -c 'from b')" 2
    [ ! -e a/notes ]
    diff -r -x .git a b
    has "$(on b pending)" 'nothing is pending'
}

@test "the answer keeps what the renaming machine has changed, and doubles no line that was copied over" {
    sed -i /first/d a/other.md
    on a status
    mv a/other.md a/new.md
    echo '- from b' >>b/other.md
    syncs a b a
    printf '%s\n' '- from b' '- from a' >>a/new.md
    answer a move
    text_is a/new.md '# other|- second of other|- third of other|- from b|- from a'
}

@test "a moved folder is gone on the machine that did not answer" {
    echo '- from b' >>b/notes/plans.md
    mv a/notes a/docs
    syncs a b a
    answer a move
    syncs a b
    [ ! -e b/notes ]
}

@test "an edit that the answer has not seen follows the note too" {
    echo '- from b' >>b/other.md
    mv a/other.md a/new.md
    syncs a b a
    echo '- again from b' >>b/other.md
    answer a move
    syncs a b a
    has "$(titles a)" 'other.md -> new.md'
    answer a move
    text_is a/new.md '# other|- first of other|- second of other|- third of other|- from b|- again from b'
}

@test "a new name belongs only to the text that it is most like" {
    put a/ida.md '- a line of the template' '- another line of the template' '- Ida'
    put a/cy.md '- a line of the template' '- another line of the template' '- Cy'
    syncs a b
    echo '- from b' | tee -a b/ida.md >>b/cy.md
    rm a/ida.md
    mv a/cy.md a/new.md
    syncs a b a
    has "$(titles a)" 'cy.md -> new.md'
    has "$(titles a)" 'ida.md: deleted on one replica'
}

@test "both names can stay" {
    echo '- from b' | tee -a b/notes/gaps.md >>b/notes/plans.md
    mv a/notes a/docs
    syncs a b a
    answer a keep
    has "$(cat a/notes/gaps.md)" 'from b'
    hasnt "$(cat a/docs/gaps.md)" 'from b'
    has "$(on a pending)" 'nothing is pending'
}

@test "an older note with the same text is no new name" {
    put a/one.md '- the same line'
    put a/two.md '- the same line'
    syncs a b
    echo '- from b' >>b/one.md
    rm a/one.md
    syncs a b a
    has "$(titles a)" 'one.md: deleted on one replica'
}

@test "if the new name is gone, the answer fails and deletes nothing" {
    echo '- from b' >>b/other.md
    mv a/other.md a/new.md
    syncs a b a
    id=$(item a)
    rm a/new.md
    try 1 -C a resolve "$id" --accept
    has "$(cat a/other.md)" 'from b'
    has "$(titles a)" 'other.md: deleted on one replica'
}
