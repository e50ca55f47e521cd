#!/usr/bin/env bats
# ephemeral.bats - clones of `init --ephemeral`: their writes, what they leave behind, and their deaths.
# shellcheck disable=SC2016,SC2154

load ../../../../support/helpers
load ../../../../support/remote_ledger
load ../../../../support/clock

setup_file() {
    make_hub
}

teardown() {
    end_clones
}

setup() {
    use_fake_clock
    begin_clones
    strata add -q one
    move_ledger 0
}

ephemeral() { # ephemeral NAME
    job "$1" --ephemeral
}

# The command runs in another job, between this one's fetch and its push.
race_with() { # race_with CLONE ARGUMENT...
    on_next_pushes "$(printf '%q ' env -u GIT_DIR "$STRATA" -C "$TOP/$1" "${@:2}") >/dev/null; push"
}

# The job dies with the push that has this command, as if its machine were switched off.
dies_after() { # dies_after COMMAND ARGUMENT...
    local script='push; ! (unset GIT_DIR; git -C "$TOP/hub" show refs/strata/ledger:batch) | grep -q \"'$1'\" || kill -9 $PPID'
    on_next_pushes "$script" "$script"
    try 137 "${@:2}"
    rm -f "$TOP"/shim/scripts/*
}

@test "a job's writes are on the remote when it ends, under its name, and it leaves no replica" {
    local refs
    refs=$(git -C "$TOP/hub" for-each-ref --format='%(refname)')
    ephemeral build-17
    allow_background
    strata fact set release url here
    strata count builds +1
    strata send bob "it is out" --create
    try 0 add -q "follow up"
    background_has_ended
    [ ! -e .git/strata/strong/git/background.lock ]
    try 0 sync
    run ! grep replica <<<"$output"
    try 0 status --json
    json '.data | has("replica_states") | not'
    destroy build-17

    on a
    try 0 sync
    run ! grep -E "sent (tasks|facts)" <<<"$output"
    same "$(strata fact get release url)" here
    has "$(strata history release url)" build-17
    has "$(strata list)" "follow up"
    has "$(strata inbox --agent bob)" "it is out"
    try 0 status --json
    json '[.data.replicas[].name, .data.replica_states[].name] == ["a", "a"]'
    same "$(git -C "$TOP/hub" for-each-ref --format='%(refname)')" "$refs"
    try 0 doctor
}

@test "jobs in a row share one lane, add equal bytes, and need four round trips for a once" {
    local added=() before
    for number in 1 2 3 4; do
        before=$(hub_bytes)
        rm -f "$TOP/calls"
        GIT_TRACE=$TOP/calls ephemeral "job$number"
        GIT_TRACE=$TOP/calls effect 0 "key$number"
        strata fact set last job "$number"
        destroy "job$number"
        added[number]=$(($(hub_bytes) - before))
    done

    same "$(grep -cE 'built-in: git (fetch|push|ls-remote)' "$TOP/calls")" 4
    same "$(writer_count)" 2
    [ "${added[4]}" -le $((added[2] + 16)) ]
    ephemeral reader
    effect 0 key1
    ran 4
    try 0 pending --json
    json '.data.cases == []'
}

@test "a write follows those that the remote has, and one that races is concurrent" {
    ephemeral left
    ephemeral right
    strata -C "$TOP/left" fact set api port 1
    try 0 fact set api port 2
    has "$output" replaced

    race_with left fact set api host left
    strata fact set api host right
    race_with left add "from left"
    strata add "from right"
    race_with left count builds +1
    strata count builds +1

    on a
    strata sync
    try 0 pending --json
    json '[.data.pending[].attribute] == ["host"]'
    same "$(strata count builds)" 2
    try 0 list --json
    json '[.data[].seq] | unique | length == 3'
    same "$(writer_count)" 3
}

@test "without the remote, a write fails and is gone" {
    ephemeral worker
    strata next
    mv "$TOP/hub" "$TOP/away"
    try 6 fact set api port 1
    has "$stderr" "nothing was recorded"
    try 6 "done" 1
    try 6 sync
    mv "$TOP/away" "$TOP/hub"
    strata sync
    try 1 fact get api port
}

@test "a write whose reply is lost, or that arrives late, counts once" {
    ephemeral worker
    on_next_pushes 'push; exit 128'
    strata count builds +1
    on_next_pushes 'keep; exit 128' '"$BASH" "$TOP/late"; push'
    strata count builds +1
    on_next_pushes 'exit 128'
    strata count builds +1
    same "$(strata count builds)" 3

    on_next_pushes 'push; mv "$TOP/hub" "$TOP/away"; exit 128'
    try 7 count builds +1 --wait 1s
    mv "$TOP/away" "$TOP/hub"
    ephemeral reader
    same "$(strata count builds)" 4
}

@test "a job that dies between done and its record has finished the task" {
    ephemeral worker
    strata next
    dies_after claim-finish "done" 1 --result "4,200 photos"
    ephemeral later
    try 0 show 1 --json
    json '.data.state == "done" and .data.result == "4,200 photos"'
}

@test "edits of a tracked file merge, and sync fails if it cannot send them" {
    printf 'one\ntwo\nthree\n' >notes.md
    strata track notes.md
    strata sync
    for name in left right; do
        ephemeral $name
        strata track notes.md
    done
    echo right >>notes.md
    on left
    sed -i '1i left' notes.md
    mv "$TOP/hub" "$TOP/away"
    try 6 sync
    mv "$TOP/away" "$TOP/hub"
    try 0 sync --json
    json '.data.remotes[0].sent > 0'
    on right
    strata sync

    on a
    strata sync
    same "$(xargs <notes.md)" "left one two three right"
    cmp notes.md "$TOP/right/notes.md"
}

commit_and_push() { # commit_and_push FILE...
    git add "$@"
    git commit -qm Change
    git push -q origin HEAD
}

@test "sync delivers the edit of a shared file that the job has not tracked, and leaves others alone" {
    echo one | tee notes.md >other.md
    commit_and_push notes.md other.md
    strata track notes.md other.md
    echo two | tee -a notes.md >>other.md
    strata sync

    ephemeral worker
    sed -i '1i zero' notes.md
    strata sync
    same "$(cat other.md)" one
    on a
    strata sync
    same "$(xargs <notes.md)" "zero one two"
}

@test "the pending item of a join names the lines of each joining job, and no others" {
    echo '- one' >notes.md
    commit_and_push notes.md
    strata track notes.md
    strata sync

    ephemeral first
    strata track notes.md
    for i in {1..6}; do strata fact set job step "$i"; done # the lane outgrows a job's own log
    echo '- tracked' >>notes.md
    strata sync
    for name in second third; do
        ephemeral $name
        echo "- $name" >>notes.md
        strata sync
    done

    on a
    strata sync
    try 0 pending
    same "$(grep -o '+- .*' <<<"$output" | sort | xargs)" "+- second +- third"
    strata track notes.md --without-joined
    same "$(xargs <notes.md)" "- one - tracked"
}

@test "sync fails for a change that stays on hold, and sends the edit of a file that was deleted elsewhere" {
    mkdir notes
    for i in {1..12} gone; do echo "note $i" >"notes/$i.md"; done
    commit_and_push notes
    strata track notes/
    strata sync
    rm notes/gone.md
    strata sync

    ephemeral editor
    echo important >>notes/gone.md
    strata sync
    on a
    strata sync
    has "$(strata pending)" gone.md

    ephemeral remover
    strata track notes/
    rm notes/*
    try 3 sync
    has "$stderr" "was not sent (missing)"
}

@test "a job keeps a committed text that is newer than the shared one, and records nothing" {
    echo 'echo v1' >run.sh
    commit_and_push run.sh
    strata track run.sh
    strata sync
    git clone -q "$TOP/hub" "$TOP/plain"
    on plain
    echo 'echo v2' >run.sh
    commit_and_push run.sh

    ephemeral worker
    try 0 track run.sh
    has "$stderr" "stays unchanged"
    strata sync
    same "$(sh run.sh)" v2
    on a
    strata sync
    git pull -q
    strata sync
    same "$(sh run.sh)" v2

    on worker
    echo 'echo more' >>run.sh
    strata sync
    on a
    strata sync
    same "$(sh run.sh | xargs)" "v2 more"
}

@test "a job's edit of a note from a newer commit doubles no line" {
    printf -- '- %s\n' one two three >notes.md
    commit_and_push notes.md
    strata track notes.md
    strata sync
    git clone -q "$TOP/hub" "$TOP/plain"
    on plain
    sed -i s/two/second/ notes.md
    commit_and_push notes.md

    ephemeral worker
    strata track notes.md
    echo '- result' >>notes.md
    strata sync
    on a
    strata sync
    same "$(cut -c3- notes.md | sort | xargs)" "one result second three two"
    has "$(strata pending)" notes.md
}

@test "a job's done does not undo a cancellation that the remote has" {
    ephemeral worker
    strata next
    strata -C "$TOP/a" cancel 1
    strata -C "$TOP/a" sync
    try 3 "done" 1
    has "$stderr" cancelled
}

@test "jobs go on after an archive, which forgets their names" {
    for name in first second third; do
        ephemeral $name
        strata fact set last job $name
    done
    on a
    strata sync
    archive_all
    run ! grep -rE -e '-(first|second)"' .git/strata/snapshot

    on third
    strata fact set last job again
    ephemeral fresh
    same "$(strata fact get last job)" again
    strata fact set last job fresh
    on a
    strata sync
    same "$(strata fact get last job)" fresh
    try 0 pending --json
    json '.data.cases == []'
    same "$(writer_count)" 3
}

@test "jobs follow the automatic rule, with one ref and no epoch" {
    person 0 archive auto --older-than 1h --drop --force --yes
    for round in 1 2; do
        ephemeral "old$round"
        effect 0 "key$round"
        strata fact set old "$round" kept
        strata fact add colours all red
        strata fact remove colours all red
        pass_time 7200
        strata fact set young "$round" kept
        repeat_last_batch 100

        ephemeral "archiver$round"
        same "$stderr" ""
        [ "$(pushes)" -lt 3 ]
        strata count archives +1
    done
    same "$(git -C "$TOP/hub" for-each-ref 'refs/strata/e9e3e7a1*' | wc -l)" 1

    ephemeral fresh
    has "$(strata archive list)" "older than 60 min"
    same "$(strata count archives)" 2
    same "$(strata fact get old 1)" kept
    has "$(strata history young 2)" old2
    run ! strata once --key key1 -- touch "$TOP/again"
    [ ! -e "$TOP/again" ]
    local checksum
    checksum=$(strata status --json | jq -r .data.digest)

    on a
    strata sync
    try 0 status --json
    json --arg checksum "$checksum" '.data.digest == $checksum and (.data.replicas | length) == 1'
    run ! grep -r '"r":"e9e3e7a100000001","e":"0' .git/strata/log .git/strata/snapshot
    try 0 doctor
}

@test "the first job after a redaction replaces the jobs' ref, and confirms for all" {
    person 0 archive auto --older-than 1h --drop --force --yes
    ephemeral old
    strata add first
    strata fact set api key hunter2secret
    pass_time 7200
    strata fact set api port 1
    repeat_last_batch 100
    ephemeral archiver
    on a
    strata sync
    person 0 redact --fact api key --yes
    has "$output" "copy ephemeral"
    has "$output" "strata init --ephemeral"
    strata sync

    ephemeral first
    git -C "$TOP/hub" rev-list --objects --no-object-names --all | git -C "$TOP/hub" cat-file --batch >objects
    run ! grep -q hunter2secret objects
    local refs
    refs=$(git -C "$TOP/hub" for-each-ref)
    ephemeral second
    same "$(git -C "$TOP/hub" for-each-ref)" "$refs"
    has "$(strata add -q second)" 3@
    on a
    strata sync
    person 0 redact
    run ! grep "copy ephemeral" <<<"$output"
}

@test "a redaction waits for no job if the jobs have no ref" {
    ephemeral writer
    strata fact set api key hunter2secret
    destroy writer
    on a
    strata sync
    person 0 redact --fact api key --yes
    run ! grep "copy ephemeral" <<<"$output"
    strata sync
    git -C "$TOP/hub" rev-list --objects --no-object-names --all | git -C "$TOP/hub" cat-file --batch >objects
    grep -q '"api"' objects
    run ! grep -q hunter2secret objects
}

@test "a dead job's lock and claim end 15 minutes after they ran out, and a lasting clone's do not" {
    strata lock acquire kept --ttl 5m
    ephemeral dead
    strata next --term 5m
    strata lock acquire deploy --ttl 5m
    destroy dead

    pass_time 1140
    ephemeral early
    try 5 lock acquire deploy --wait 1ms
    try 5 next
    pass_time 61
    ephemeral late
    try 0 lock acquire deploy --wait 1ms
    try 0 next
    try 5 lock acquire kept --wait 1ms
}

@test "a dead job's lock ends even if its entry is archived" {
    ephemeral dead
    strata lock acquire deploy --ttl 5m
    on a
    strata sync
    archive_all

    ephemeral first
    try 5 lock acquire deploy --wait 1ms
    pass_time 1201
    ephemeral second
    try 0 lock acquire deploy --wait 1ms
}

@test "what a dead job held stays free if an archive drops its entries later" {
    person 0 archive auto --older-than 1h --drop --force --yes
    ephemeral dead
    strata next
    strata lock acquire deploy
    dies_after start once --key deploy -- true
    strata fact set last job dead
    repeat_last_batch 100

    pass_time 86400
    ephemeral archiver
    [ "$(pushes)" -lt 3 ]
    ephemeral later
    try 0 op show deploy --json
    json '.data.state == "in_doubt"'
    try 0 lock acquire deploy --wait 1ms
    try 0 next
}

@test "a dead job's operation is in doubt for a fresh clone, and does not run again" {
    ephemeral dead
    dies_after start once --key deploy -- true
    pass_time 1140
    ephemeral early
    try 0 op show deploy --json
    json '.data.state == "executing"'

    pass_time 63
    ephemeral late
    try 0 op show deploy --json
    json '.data.state == "in_doubt"'
    try 117 once --key deploy -- true
    has "$(strata pending)" deploy
}

@test "jobs share a budget, also if they race or die" {
    strata budget set ads 10 EUR
    ephemeral dead
    dies_after start spend ads 3 --key dead -- true
    ephemeral left
    ephemeral right
    race_with left spend ads 4 --key left -- true
    try 114 spend ads 4 --key right -- touch "$TOP/overspent"
    [ ! -e "$TOP/overspent" ]
    try 0 spend ads --up-to 3 --key small -- true
    destroy right

    pass_time 1300
    ephemeral later
    try 0 spend settle small 1
    try 114 spend ads 3 --key more -- true
    try 117 spend ads 3 --key dead -- true
    try 0 spend ads 2 --key rest -- true
    on a
    strata sync
    try 114 spend ads 1 --key last -- true
}

@test "a replica relays the writes of all jobs with one Git process" {
    ephemeral worker
    for number in 1 2 3 4 5 6; do
        strata fact set step "$number" taken
    done
    on a
    GIT_TRACE=$TOP/calls strata sync
    [ "$(grep -c 'built-in: git hash-object' "$TOP/calls")" -lt 6 ]

    person 0 coordinator move --from-remote --yes
    git -C "$TOP/hub" update-ref -d "$LEDGER_REF"
    git clone -q "$TOP/hub" "$TOP/b"
    strata -C "$TOP/b" init
    same "$(strata -C "$TOP/b" fact get step 6)" taken
}

@test "a job renews what it holds in the background" {
    ephemeral worker
    allow_background
    strata next
    pass_time 400
    strata list
    patiently was_renewed 1
}

@test "init --ephemeral needs the ledger on a remote, and a clone that is no replica" {
    try 3 init --ephemeral
    has "$stderr" "lasting replica"
    try 2 init --ephemeral --new

    ephemeral first
    strata -C "$TOP/a" fact set api port 1
    strata -C "$TOP/a" sync
    GITHUB_RUN_ID=42 try 0 init --ephemeral --json
    json '.data.ephemeral and .data.name == "job-42"'
    same "$(strata fact get api port)" 1

    git clone -q --bare "$TOP/hub" "$TOP/fork"
    git clone -q "$TOP/fork" "$TOP/forked"
    on forked
    try 1 init --ephemeral
    has "$stderr" "--to-remote"
    [ ! -e .git/strata ]
}

@test "a job refuses what would lose the writes of other jobs" {
    ephemeral worker
    mirror other
    git remote add other "$TOP/other"
    for words in "archive --older-than 1ms --drop --force --yes" "coordinator move --from-remote" \
        "coordinator move --to-remote other --yes" "sync other --yes" "merge-state $TOP/a/.git/strata"; do
        # shellcheck disable=SC2086
        person 4 $words
        has "$output" "an ephemeral clone cannot"
    done
}
