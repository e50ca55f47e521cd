#!/usr/bin/env bats
# ephemeral_batches.bats - an ephemeral clone sends the changes of all its files with one push.
# shellcheck disable=SC2016,SC2154

load ../../../../support/helpers
load ../../../../support/remote_ledger

setup_file() {
    make_hub
}

teardown() {
    end_clones
}

# The replica `a` shares the committed folder notes/.
setup() {
    begin_clones
    move_ledger 0
    mkdir notes
    for i in {1..12}; do printf 'note %s\nfirst of %s\nlast of %s\n' "$i" "$i" "$i" >"notes/$i.md"; done
    git add notes
    git commit -qm Notes
    git push -q origin HEAD
    strata track notes/ --all
    strata sync
}

tracking_job() { # tracking_job NAME
    job "$1" --ephemeral
    strata track notes/ --all
}

change_each_kind() {
    for i in {1..20}; do echo "finding $i" >"notes/found$i.md"; done
    echo more | tee -a notes/1.md >>notes/2.md
    rm notes/3.md
    mv notes/4.md notes/four.md
    chmod +x notes/5.md
    echo 'echo run' >notes/run.sh
    chmod +x notes/run.sh
    { printf '\0'; seq 30000; } >notes/picture.png
}

traced() { # traced STATUS ARGUMENT...
    rm -f "$TOP/calls"
    GIT_TRACE2=$TOP/calls GIT_TRACE2_BRIEF=1 try "$@"
}

# How many of these Git commands Strata itself has started. One that Git starts has a name with a slash.
started() { # started PATTERN
    grep -cE "^cmd_name $1 \([^/]*\)$" "$TOP/calls" || true
}

# One fetch, one push, and at most six other commands.
took_one_round() { # took_one_round [COMMANDS FOR NEW FILES]
    same "$(started fetch) $(started push) $(started ls-remote)" "1 1 0"
    [ "$(started '.*')" -le $((8 + ${1:-0})) ]
}

# The remote gets news after the job has begun.
news_from_a() {
    strata -C "$TOP/a" fact set news from a
    strata -C "$TOP/a" sync
}

# The replica `a` gets exactly the job's files, and has nothing to decide.
arrives_from() { # arrives_from JOB
    on a
    strata sync
    diff -r notes "$TOP/$1/notes"
    same "$(find notes -type f -perm -u+x | sort | xargs)" "notes/5.md notes/run.sh"
    try 0 pending --json
    json '.data.cases == [] and .data.pending == []'
}

@test "new, edited, deleted, renamed, executable and binary files share one push, and jobs one lane" {
    tracking_job first
    change_each_kind
    news_from_a
    traced 0 sync
    same "$(started ls-files) $(started update-index) $(started check-attr)" "1 2 2"
    took_one_round 5
    has "$output" "received 1 change"
    run ! grep "received files" <<<"$output"
    arrives_from first

    tracking_job second
    echo again | tee -a notes/1.md >>notes/found1.md
    ln -s 1.md notes/link.md
    traced 0 list
    same "$(started push)" 1
    rm notes/link.md
    strata sync
    arrives_from second
    same "$(writer_count)" 2
}

@test "the edits of files that the job has not tracked join the batch, and start no Git of their own" {
    local count calls=()
    for count in 2 8; do
        job "worker$count" --ephemeral
        strata track notes/12.md
        for i in $(seq "$count") 12; do echo "by $count" >>"notes/$i.md"; done
        news_from_a
        traced 0 sync
        took_one_round
        calls[count]=$(started '.*')
    done
    same "${calls[8]}" "${calls[2]}"

    on a
    strata sync
    same "$(grep -c by notes/{1,8,9,12}.md | xargs)" "notes/1.md:2 notes/8.md:1 notes/9.md:0 notes/12.md:2"
}

@test "if the host declines the edits of untracked files, sync fails, and a later one doubles no line" {
    job worker --ephemeral
    echo good >>notes/1.md
    echo forbidden >>notes/2.md
    hub_scans_for forbidden
    try 6 sync
    git checkout -q notes/2.md
    strata sync
    on a
    strata sync
    same "$(cat notes/1.md notes/2.md | wc -l)" 7
}

@test "a batch that loses a race takes another lane, and has not seen the winner's edit" {
    tracking_job left
    sed -i 's/first/left/' notes/1.md notes/6.md
    tracking_job right
    sed -i 's/first/right/' notes/6.md
    change_each_kind
    on_next_pushes "$(printf '%q ' env -u GIT_DIR "$STRATA" -C "$TOP/left" sync) >/dev/null; push"
    strata sync
    same "$(xargs <notes/1.md)" "note 1 left of 1 last of 1 more"

    on a
    strata sync
    diff -r notes "$TOP/right/notes"
    has "$(strata pending)" notes/6.md
}

@test "a job's edit has not seen what its sync fetches, even if that is too large for a parcel" {
    tracking_job worker
    change_each_kind
    sed -i 's/first/job/' notes/6.md
    on a
    sed -i 's/first/a/' notes/6.md
    { printf '\0'; seq 200000; } >notes/large.png
    strata sync

    on worker
    strata sync
    cmp notes/large.png ../a/notes/large.png
    on a
    strata sync
    diff -r notes ../worker/notes
    has "$(strata pending)" notes/6.md
    same "$(writer_count)" 2
}

@test "a batch counts once after a refusal, a lost reply, a late arrival or a kill" {
    local number=0 script
    while read -r script; do
        number=$((number + 1))
        tracking_job "job$number"
        [ $number != 1 ] || change_each_kind
        echo "round $number" | tee -a notes/1.md notes/2.md >"notes/round$number.md"
        rm "notes/$((number + 6)).md"
        on_next_pushes "$script" '[ ! -e "$TOP/late" ] || "$BASH" "$TOP/late"; rm -f "$TOP/late"; push'
        run "$STRATA" sync --wait 1s </dev/null
        rm -f "$TOP"/shim/scripts/*
        [ ! -e "$TOP/away" ] || mv "$TOP/away" "$TOP/hub"
        strata sync </dev/null
        arrives_from "job$number"
        same "$(grep -c "round $number" notes/1.md)$(cat "notes/round$number.md")" "1round $number"
        [ ! -e "notes/$((number + 6)).md" ]
    done <<'END'
mv "$TOP/hub" "$TOP/away"; push
push; exit 128
keep; exit 128
push; mv "$TOP/hub" "$TOP/away"; exit 128
kill -9 $PPID
push; kill -9 $PPID
END
    same "$number" 6
}

@test "a batch above the limit of a parcel takes several pushes in one lane" {
    tracking_job worker
    change_each_kind
    for i in 1 2 3; do { printf '\0'; seq "$i" 100000; } >"notes/large$i.png"; done
    traced 0 sync
    [ "$(started push)" -gt 1 ]
    [ "$(started push)" -le 3 ]
    arrives_from worker
    same "$(writer_count)" 2
}

@test "a large removal in a batch is reported, and a revert and a confirmed deletion are batches too" {
    mkdir notes/old
    for i in 1 2 3; do echo "old $i" >"notes/old/$i.md"; done
    strata sync
    tracking_job worker
    rm -r notes/old
    traced 0 sync
    same "$(started push)" 2
    try 0 pending --json
    json '[.data.cases[].kind] == ["deletion"]'

    traced 0 revert notes/ --deleted --to 1h
    [ "$(started push)" -le 2 ]
    [ -s notes/old/3.md ]

    rm notes/*.md
    try 3 sync
    traced 0 track --take notes/
    [ "$(started push)" -le 2 ]
    on a
    strata sync
    same "$(ls notes)" old
}

@test "if the host declines the batch because of one file, the others arrive, and the error names that one" {
    tracking_job job
    hub_scans_for hunter2
    echo fine | tee notes/a.md >notes/z.md
    echo hunter2 >notes/m.md
    try 3 sync
    has "$stderr" "the change of notes/m.md was not sent"
    hasnt "$stderr" notes/a.md
    on a
    strata sync
    same "$(cat notes/a.md notes/z.md | xargs)" "fine fine"
}

@test "a job that is behind another replica's archive receives the snapshot beside the rest of a segment" {
    edit() {
        echo "from $1" >>"$TOP/$1/notes/1.md"
        strata -C "$TOP/$1" sync
    }
    clone b
    strata track notes/ --all
    edit b
    edit a
    tracking_job job
    edit b
    strata sync
    edit a
    edit b
    strata -C "$TOP/b" archive --older-than 0
    edit a
    edit b
    strata -C "$TOP/a" sync
    strata -C "$TOP/b" sync
    try 0 sync
    cmp notes/1.md "$TOP/b/notes/1.md"
}

@test "a job screens a file that it tracks by name" {
    job job --ephemeral
    strata track notes/1.md
    echo "ghp_$(printf 'A1b2%.0s' {1..9})" >>notes/1.md
    try 3 sync
    has "$stderr" "the change of notes/1.md was not sent"
    run ! grep -a ghp_ <(git -C "$TOP/hub" cat-file --batch-all-objects --batch)
}
