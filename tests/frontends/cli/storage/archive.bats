#!/usr/bin/env bats
# archive.bats - `strata archive`, as its users see it.

load ../../../support/helpers

setup() {
    program_alone
    in_workspace
    strata fact set api port 1
    strata fact add api tag old
}

archive() { try 0 archive --older-than 0 "$@"; }
drop() { archive --drop --yes; }
away() { (cd ../away && "$STRATA" "$@"); }
digest() { "${1:-strata}" status --json | jq -r .data.digest; }
files() { find "$1"/.strata/{identity,log} -type f -exec cksum {} + | sort; }

second_copy() {
    mkdir ../away
    away init --new --name away
    away merge-state ../work
}

meet() {
    away merge-state ../work
    strata merge-state ../away
    same "$(digest)" "$(digest away)"
    away doctor
    strata doctor
}

@test "all that is shown or pending stays, also in a rebuilt index" {
    second_copy
    away fact set api port far
    strata fact set api port near
    strata merge-state ../away
    strata fact set db host a
    strata --agent bob fact set db host b
    strata fact set db host c
    strata fact set db host d
    strata count runs +3
    strata beat busy
    strata add one
    strata add two --after 1
    strata add three
    strata claim 3
    strata "done" 3
    strata send bob hello
    shown() {
        digest
        for command in "fact list" pending "pending --unseen" "list --all" "count runs" "search near" "inbox --agent bob"; do
            # shellcheck disable=SC2086 # words
            strata $command --json | jq -c 'del(.. | .age_ms?, .waited_ms?)'
        done
    }
    before=$(shown)
    has "$before" '"unseen"'
    drop
    same "$(shown)" "$before"
    rm .strata/index-*
    same "$(shown)" "$before"
    same "$(strata add four)" 5
}

@test "young records stay, and a dry run or a refused drop changes nothing" {
    before=$(files .)
    try 0 archive
    has "$output" "nothing new is older than 30 days"
    archive --dry-run
    has "$output" "2 records would"
    run ! strata archive --older-than 0 --drop
    has "$output" "an operator must confirm it"
    person 4 archive auto --older-than 0 --drop
    has "$output" "for good?"
    try 2 archive --older-than 30 --drop --yes
    has "$stderr" "30d for days"
    run ! env PATH=/nowhere "$STRATA" archive --older-than 0
    has "$output" "install gzip"
    same "$(files .)" "$before"
    archive
    archive
    has "$output" "nothing new"
    archive --drop --dry-run
    has "$output" "would be deleted"
}

@test "the logs and the index shrink" {
    seq 1000 | sed "s/.*/{\"entity\":\"big\",\"attribute\":\"n\",\"kind\":\"member\",\"value\":\"& $(printf %0600d 0)\"}/" >many.jsonl
    strata import many.jsonl
    strata status
    strata fact set big n none
    [ "$(cat .strata/index-* | wc -c)" -gt 500000 ]
    archive --json
    json '.data.bytes_after < 200000 and .data.bytes_before > 1000000'
    same "$(gzip -dc .strata/archive/* | grep -o '"op":"add"' | wc -l | tr -d ' ')" 1001
}

@test "unset removes more members than a record has operations" {
    seq 1100 | sed 's/.*/{"entity":"big","attribute":"n","kind":"member","value":"&"}/' >many.jsonl
    strata import many.jsonl
    second_copy
    away fact add big n later
    strata fact unset big n
    run ! strata fact get big n
    drop
    meet
    same "$(strata fact get big n)" later
}

@test "history, log and as-of read the archives, and name the gap without them" {
    past() { strata history api --json && strata log --since 1h | grep -v updated && strata export --as-of "$time"; }
    strata add one
    strata update 1 --title uno
    archive
    for entity in a b c d e api; do strata fact set $entity port 2; done
    time=$(strata history api --json | jq -r '.data.events[0].time')
    strata fact remove api tag old
    strata fact set api port 3
    before=$(past)
    archive
    same "$(past 2>&1 | grep -v 'left out')" "$before"
    second=$(strata archive list --quiet | tail -n 1)
    mv "$second" elsewhere
    for command in "history api" "log --since 1h" "log --since 0" "fact list --as-of $time"; do
        # shellcheck disable=SC2086 # words
        try 0 $command
        has "$stderr" "the history has a gap from ${time:0:4}"
        has "$stderr" "(cursors 5 to 13)"
    done
    try 0 log --since 4 --limit 1 --json
    json '.data.events[0].cursor == 14'
    echo junk >"$second"
    has "$(strata doctor)" "is damaged"
    mv elsewhere "$second"
    same "$(past)" "$before"
}

@test "a copy that was away for many snapshots merges" {
    strata add one
    strata count runs +1
    second_copy
    away fact set own note kept
    away count runs +10
    away fact set api port far
    away add theirs
    strata fact remove api tag old
    for i in 2 3 4; do
        strata fact set api port $i
        strata count runs +1
        drop
    done
    strata fact set db host a
    strata --agent bob fact set db host b
    strata fact set db host c
    drop
    meet
    run ! away fact get api tag
    same "$(strata fact get own note) $(away count runs)" "kept 14"
    has "$(strata list)" theirs
    same "$(away status --json | jq -c '.data | [.pending, .unseen]')" "[1,1]"
    has "$(away history own)" kept
}

@test "a writer goes on in a segment that the other copy has archived" {
    second_copy
    strata merge-state ../away
    away fact set other key 1
    strata merge-state ../away
    drop
    away fact set api port 2 # it has seen port 1, which only its covered records say
    meet
    same "$(strata status --json | jq .data.pending)" 0
}

@test "records that a copy has stored but not named come with the snapshot" {
    second_copy
    strata merge-state ../away # its only record says what it has received
    away archive --older-than 0
    away fact set api port 2
    strata merge-state ../away
    same "$(strata fact get api port)" 2
}

@test "tracked files and views merge with edits that wait in them" {
    printf 'one\ntwo\nthree\n' >NOTES.md
    strata track NOTES.md
    strata view add facts
    second_copy
    away track NOTES.md
    away view add facts
    cp FACTS.md stale.txt
    echo far >>../away/NOTES.md
    away status
    sed -i.bak /two/d NOTES.md
    strata fact remove api tag old
    drop
    sed -i.bak s/one/uno/ ../away/NOTES.md
    away archive --older-than 0
    meet
    same "$(cat NOTES.md ../away/NOTES.md | xargs)" "uno three far uno three far"
    has "$(strata history file:NOTES.md --json)" two
    hasnt "$(cat ../away/FACTS.md)" "old <"
    rm .strata/views/kept/*
    cp stale.txt FACTS.md
    run ! strata fact get api tag
}

@test "a copy that wrote after a rollback is told so before anything changes" {
    second_copy
    cp -a ../away ../saved
    for i in 1 2 3; do away fact set lost n $i; done
    strata merge-state ../away
    drop
    roll_back ../saved ../away
    run ! away merge-state ../work
    has "$output" "strata restored"
    away fact set own note kept
    before=$(files ../away)
    run ! away merge-state ../work
    has "$output" "too old to merge"
    has "$output" "strata export"
    same "$(files ../away)" "$before"
    has "$(away export)" kept
}

@test "the snapshot of a copy that was rolled back does not replace its forgotten records" {
    cp -a . ../saved
    strata fact set forgotten there 1
    second_copy
    roll_back ../saved .
    strata fact set a b 1
    strata fact set c d 2
    drop
    run ! away merge-state ../work
    same "$(away fact get forgotten there)" 1
}

@test "a fork is found if the snapshots have no record to compare" {
    archive
    cp -a . ../saved
    for i in 1 2 3; do strata fact set forgotten there $i; done
    second_copy
    roll_back ../saved .
    for i in 1 2 3 4 5; do strata fact set a b $i; done
    drop
    run ! away merge-state ../work
    has "$output" "since a rollback"
    away fact set own note 1
    away archive --older-than 0 --drop --yes
    run ! away merge-state ../work
    has "$output" "since a rollback"
    run ! strata merge-state ../away
    has "$output" "since a rollback"
    same "$(away fact get forgotten there) $(strata fact get a b)" "3 5"
}

@test "a copied or restored state goes on" {
    second_copy
    cp -a . ../before
    archive
    strata fact set api port 2
    cp -a . ../between
    strata fact set api port 3
    archive
    away merge-state ../work
    for backup in between:2 before:1; do
        cp -a "../${backup%:*}/." .
        same "$(strata fact get api port)" "${backup#*:}"
        strata fact set from "${backup%:*}" yes
        archive
        meet
        same "$(strata fact get api port)" 3
    done
}

# The archive closes the segment, so the next one continues the backup's log without a gap.
restored_before_an_archive() { # COMMAND
    away fact set far first 1
    strata merge-state ../away
    strata fact set api port 2
    cp -a .strata ../backup
    archive
    strata fact set api port 3
    away fact set far second 2
    strata merge-state ../away
    sh -c "$1"
    same "$(strata fact get api port)" 2
    meet
    same "$(strata fact get far second)" 2
    grep -rq '"port","v":"3"' .strata/quarantine
}

@test "a restore by cp drops later segments that name records which are gone" {
    second_copy
    archive
    restored_before_an_archive 'cp -a ../backup/. .strata'
}

@test "a restore by tar drops later segments that name records which are gone" {
    second_copy
    archive
    restored_before_an_archive 'tar -C ../backup -c . | tar -C .strata -x'
}

@test "a restore drops such segments also if the backup has no snapshot" {
    # An archive would raise the format, and so begin an epoch. A redaction does that now, and writes no snapshot.
    strata fact set api token hunter2-hunter2
    strata redact --fact api token --yes
    second_copy
    restored_before_an_archive 'cp -a ../backup/. .strata'
}

@test "a copy keeps its own records if those of another copy are missing" {
    second_copy
    away fact set far first 1
    archive
    strata fact set api port 0
    strata archive --older-than 1h # only begins a segment
    strata merge-state ../away
    strata fact set api port 2
    cp -a . ../copy
    cd ../copy
    rm -r ".strata/log/$(jq -r '"\(.replica)-\(.epoch)"' ../away/.strata/identity)" .strata/index-*
    try 1 fact get api port
    [[ $stderr$output == *"doctor --fix"* ]]
    strata doctor --fix --from ../away
    same "$(strata fact get api port) $(strata fact get far first)" "2 1"
}

@test "doctor restores a snapshot that another program changed" {
    second_copy
    strata fact set api port 2
    drop
    strata fact set api host h
    drop
    before=$(digest)
    snapshot=$(echo .strata/snapshot/*.jsonl)
    for change in s/api/app/ /tag/d "\$d" d; do
        sed "$change" "$snapshot" >changed
        mv changed "$snapshot"
        run ! away merge-state ../work
        run ! strata doctor
        has "$output" "another program changed the snapshot"
        strata doctor --fix
    done
    rm "$snapshot" .strata/index-*
    run ! strata fact get api port
    strata doctor --fix
    same "$(digest)" "$before"
}

@test "doctor undoes a search and replace in a log that begins late" {
    archive
    strata fact set api port 2
    archive
    strata fact set api host here
    before=$(digest)
    grep -rlI api .strata | xargs sed -i.bak s/api/service/
    find .strata -name '*.bak' -delete
    strata doctor --fix --replaced api --with service
    same "$(digest)" "$before"
}

@test "sync repairs a log that has forked after the snapshot" {
    mkdir ../clone
    git_alone "$BATS_TEST_TMPDIR/clone"
    git init -q .
    git init -q --bare ../hub
    strata init --new
    for i in 1 2; do
        strata fact set api port $i
        archive
    done
    strata sync ../hub --yes
    cp -r .git/strata ../saved
    strata fact set forgotten n 1
    strata sync
    roll_back ../saved .git/strata
    strata fact set later n 2
    strata sync
    same "$(strata fact get forgotten n) $(strata fact get later n) $(strata fact get api port)" "1 2 2"
    strata doctor
}

@test "a dropped operation never runs again" {
    export EFFECTS=$PWD/effects
    strata once -k pay -- sh -c 'echo x >>effects; echo receipt'
    archive
    same "$(strata once -k pay -- sh -c 'echo x >>effects; echo receipt')" receipt
    drop
    run strata once -k pay -- sh -c 'echo x >>effects; echo receipt'
    hasnt "$output" receipt
    ran 1
}

@test "the automatic rule needs a person, and then runs once a day" {
    a_day_passes() { echo "0 0 $((($(date +%s) - 90000) * 1000))" >.strata/archive-rule; }
    run ! strata archive auto
    has "$(strata archive list)" "archiving is off"
    person 0 archive auto --older-than 0
    strata fact set api port 2
    [ ! -e .strata/archive-rule.out ]
    a_day_passes
    strata fact get api port
    eventually grep -qs "went into the snapshot" .strata/archive-rule.out
    run ! grep -r port .strata/log
    has "$(strata archive list)" "its last run said"
    try 0 archive auto --off
    has "$(strata archive list)" "archiving is off"
}

@test "a rule waits a day for each megabyte of the snapshot" {
    last_ran() { echo "$1 $2 $((($(date +%s) - $3 * 86400 - 60) * 1000))" >.strata/archive-rule; } # AGE DROP DAYS_AGO
    seq 100 | sed "s/.*/{\"entity\":\"big\",\"attribute\":\"n&\",\"value\":\"$(printf %035000d 0)\"}/" >many.jsonl
    archive
    strata import many.jsonl
    person 0 archive auto --drop-versions --yes
    has "$(strata archive list)" "every 3 days" # the logs count too
    archive
    last_ran 2592000000 1 0
    has "$(strata archive list)" "every 3 days"
    has "$(strata archive list)" "up to 30 days late"
    last_ran 172800000 0 0
    has "$(strata archive list)" "every 2 days"

    last_ran 2592000000 0 2
    local before
    before=$(cat .strata/archive-rule)
    has "$(strata archive list)" "every 3 days"
    strata fact set api port 2
    same "$(cat .strata/archive-rule)" "$before"
    last_ran 2592000000 0 3
    strata fact set api port 3
    eventually grep -qs "nothing new" .strata/archive-rule.out
}

@test "after a pause, a rule drops only as far as an earlier command has seen the clock" {
    days_ago() { echo $((($(date +%s) - $1 * 86400) * 1000)); }
    last_ran() { printf '2592000000 0 %s\nversions\n' "$(days_ago "$1")" >.strata/archive-rule; }
    age_of_run() { # in days
        last_ran 20
        strace -f -s 100 -e trace=execve -o calls "$STRATA" fact get big n1 >/dev/null
        echo $(($(grep -oE '"[0-9]+ms"' calls | head -n 1 | tr -dc 0-9) / 86400000))
    }
    seq 100 | sed "s/.*/{\"entity\":\"big\",\"attribute\":\"n&\",\"value\":\"$(printf %035000d 0)\"}/" >many.jsonl
    strata import many.jsonl
    archive
    same "$(age_of_run)" 48

    last_ran 2
    strata fact set api port 2
    same "$(age_of_run)" 30
}

@test "doctor names the files whose history is largest, if it is large" {
    seq 300000 >large.txt
    seq 10 >small.txt
    strata track large.txt small.txt
    try 0 doctor --json
    json '.data | has("largest_histories") | not'

    mkdir pictures
    strata track pictures/ --all
    for version in 1 2 3; do
        seq -f "version $version, line %060g" 10000 >small.txt
        { printf '\0'; seq "${version}00000" "$((version + 2))00000"; } >pictures/chart.png
        strata status
    done
    archive
    try 0 doctor --json
    json '.data.healthy and [.data.largest_histories[].file] == ["pictures/chart.png", "small.txt"]'
    json '.data.largest_histories | .[0].edits == 3 and .[0].bytes > 3700000 and .[1].bytes > 1500000 and .[1].bytes < 1700000'
    try 0 doctor
    has "$output" "the history of pictures/chart.png takes 3.7 MB (3 edits)"
    has "$output" "the workspace is in order"
}

@test "if the output of gzip cannot be read, the history stays whole" {
    strace -o /dev/null true || skip "strace does not work here"
    cp -a . ../before
    # The pause lets gzip end first, so that it succeeds, and the count of reads stays the same.
    again() { # again STRACE_OPTION...: archives a fresh copy
        rm -r .strata && cp -a ../before/.strata .
        strace -o ../reads -e trace=read,/poll -e inject=/poll:delay_enter=50000 "$@" \
            "$STRATA" archive --older-than 0 || true
    }
    again
    for n in $(grep '^read' ../reads | grep -n '"\\37\\213' | cut -d: -f1); do
        again -e "inject=read:error=EIO:when=$n"
        find .strata -name '*.gz' -exec gzip -t {} +
        try 0 log
        has "$output" "api port = 1"
    done
    [ -n "$n" ]
}
