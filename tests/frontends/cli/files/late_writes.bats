#!/usr/bin/env bats
# late_writes.bats - a program keeps a file open while Strata replaces it. Descriptor 7 is that program's.
load ../../../support/helpers

setup() {
    program_alone
    export STRATA_AGENT=ann
    cd "$BATS_TEST_TMPDIR"
    in_workspace
}

# After a long pause, the text counts as saved. Without a last newline, `append` replaces the file.
pause_in_tracked_file() {
    printf 'one\ntwo\n' >N.md
    try 0 track N.md
    exec 7>N.md
    printf 'one' >&7
    touch -m -t 202001010000 N.md
    try 0 append N.md other
}

with_view() {
    try 0 fact set api port 1
    try 0 view add facts --file F.md
}

@test "the rest of a tracked file arrives, each part once" {
    pause_in_tracked_file
    printf '\ntwo\n' >&7
    try 0 status
    echo three >&7
    exec 7>&-
    try 0 fact get file:N.md text
    same "$output" $'one\ntwo\nthree\nother'
    same "$(cat N.md)" "$output"
}

@test "the rest of a view arrives, however often Strata has written the view since" {
    with_view
    text=$(sed 's/| port | 1 |/| port | 2 |/' F.md)
    exec 7>F.md
    head -n 2 <<<"$text" >&7
    for i in {1..40}; do
        try 0 fact set db size "$i"
        touch -m -t 203001010000 F.md # Linux's file times are too coarse to tell a rename from a write
    done
    tail -n +3 <<<"$text"$'\n\nmy notes' >&7
    exec 7>&-
    try 0 fact get api port
    same "$output" 2
    has "$(cat F.md)" "my notes"
    has "$(cat F.md)" "| size | 40 |"
    [ "$(find .strata -path '*/displaced/*.read' | wc -l)" -le 20 ]
}

@test "a writer that had not begun loses nothing, nor does an edit in between" {
    with_view
    exec 7>>F.md
    try 0 fact set api port 2
    echo between >>F.md
    echo late >&7
    try 0 fact get api port
    same "$output" 2
    has "$stderr" views/aside
    has "$(cat F.md)" late
    has "$(cat .strata/views/aside/*)" between
}

@test "if the file is gone, the late text goes aside" {
    pause_in_tracked_file
    rm N.md
    printf ' two' >&7
    try 0 status
    has "$stderr" views/aside/late-
    printf ' three' >&7
    same "$(cat .strata/views/aside/late-*)" "one two three"
}

# This replica has a save to record, and a line of another replica to write. The command runs just before that write.
overtake_arrival() { # overtake_arrival COMMAND
    echo first >N.md
    strata track N.md
    local other=$BATS_TEST_TMPDIR/other
    mkdir "$other"
    strata -C "$other" init --new --name other
    strata -C "$other" merge-state "$PWD" --adopt
    strata -C "$other" track N.md
    strata -C "$other" append N.md theirs

    # The kill leaves the arrived line for the update that finds the save.
    STRATA_DIE_AT=files.replace run -137 "$STRATA_MORTAL" merge-state "$other"
    echo one >>N.md
    STRATA_DIE_AT=files.replace STRATA_THERE=$1 "$STRATA_MORTAL" status
}

@test "a line that is appended just before an arrival is written doubles no earlier line" {
    overtake_arrival 'echo two >>N.md'
    same "$(sort N.md | xargs)" "first one theirs two"
    hasnt "$(strata pending --unseen)" "lacked changes"
}

@test "a writer that has read such a file just before the arrival removes no arrived line" {
    overtake_arrival 'echo two >>N.md; cp N.md draft'
    { cat draft; echo three; } >N.md
    try 0 status
    same "$(sort N.md | xargs)" "first one theirs three two"
}
