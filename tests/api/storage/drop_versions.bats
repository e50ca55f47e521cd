#!/usr/bin/env bats
# drop_versions.bats - `archive --drop-versions`. `version_properties.py --drops` tries random histories.
# shellcheck disable=SC2154

load ../../support/helpers
load ../../support/remote_ledger
load ../../support/shared_folders

setup_file() {
    make_hub
}

setup() {
    begin_folders
    printf -- '- %s\n' first firstdraftoftheplan middle last >a/plan.md
    share_folders a b
    syncs a b a
}

teardown() {
    end_folders
}

drop() { # drop FOLDER [ARGUMENT...]
    strata -C "$1" archive --older-than 0 --drop-versions --yes "${@:2}"
}

# A drop keeps the base of a change that is not sent.
sync_and_drop() { # sync_and_drop FOLDER
    syncs "$1"
    drop "$1"
}

drop_without_remote() { # drop_without_remote FOLDER
    mv "$1/.git/strata/sync/remotes" .
    drop "$1"
    mv remotes "$1/.git/strata/sync"
}

change() { # change FOLDER SED-SCRIPT [FILE]
    strata -C "$1" track --seen "${3:-plan.md}" -q
    sed -i "$2" "$1/${3:-plan.md}"
    strata -C "$1" status >/dev/null
}

draw() { # draw FOLDER BYTES
    { printf '\211PNG\0' && head -c "$2" /dev/urandom; } >"$1/chart.png"
    strata -C "$1" status >/dev/null
}

plan_is() { # plan_is 'WORD WORD' FOLDER...
    local folder
    for folder in "${@:2}"; do
        same "$(cut -c3- "$folder/plan.md" | paste -sd' ')" "$1"
    done
}

nothing_is_pending() {
    same "$(strata -C a pending --json | jq -c .data.cases)$(strata -C b pending --json | jq -c .data.cases)" '[][]'
}

answer() { # answer FOLDER NAME
    local words
    mapfile -t words < <(strata -C "$1" pending --json |
        jq -r --arg name "$2" 'first(.data.cases[].answers[] | select(.name == $name)) | .argv[]')
    person 0 -C "$1" "${words[@]}"
}

lacks_draft() { # lacks_draft FOLDER
    "$BATS_TEST_DIRNAME/../../support/find_secret.py" firstdraftoftheplan "$1/.git/strata"
}

# A portable build cannot tell whether a replaced file is still open, so it keeps that file for an hour.
outwait_slow_writers() { # outwait_slow_writers FOLDER
    [ "$(strata --version --json | jq -r .data.calls)" = portable ] || return 0
    echo 3601 >an-hour
    STRATA_CLOCK_AHEAD=$PWD/an-hour "$STRATA_MORTAL" -C "$1" status
}

kilobytes() {
    du -sk --apparent-size "$1" | cut -f1
}

now() {
    date -u +%FT%T.%3NZ
}

@test "a deleted picture leaves the state and the remote, and a job does not download it" {
    for _ in 1 2 3 4 5 6; do
        draw a 400000
    done
    syncs a b
    rm a/chart.png
    syncs a b a
    has "$(drop a)" "dropped 6 versions of 1 file"
    drop b
    syncs a b a
    git -C hub gc -q --prune=now
    [ "$(kilobytes a/.git/strata)" -lt 800 ]
    [ "$(kilobytes hub)" -lt 300 ]

    git clone -q "file://$TOP/hub" job
    strata -C job init --ephemeral
    [ "$(kilobytes job/.git/objects)" -lt 300 ]
    run -1 strata -C a revert ./ --deleted --to 1h
    has "$output" "1 file cannot go back"
    run -1 strata -C a track chart.png
    [ ! -e a/chart.png ]
}

@test "the text, its authors and the history of facts stay, and each query about a dropped version says so" {
    local earlier authors
    earlier=$(now)
    strata -C a fact set api port 8080
    strata -C a archive --older-than 0
    strata -C a fact set api port 9090
    change b s/firstdraft.*/final/
    syncs b a
    authors=$(strata -C a blame plan.md --json)

    run ! strata -C a archive --older-than 0 --drop-versions
    has "$(drop a --dry-run)" "would drop 1 version of 1 file"
    has "$(strata -C a blame plan.md --as-of "$earlier")" firstdraft
    drop a
    outwait_slow_writers a
    lacks_draft a
    same "$(strata -C a blame plan.md --json)" "$authors"
    has "$(strata -C a history api port)" 8080
    has "$(strata -C a search final)" plan.md
    has "$(strata -C a history plan.md)" "earlier versions were dropped"
    for query in "blame plan.md --as-of" "fact get file:plan.md text --as-of" "revert plan.md --to" "revert ./ --to"; do
        # shellcheck disable=SC2086
        run -1 strata -C a $query "$earlier"
        has "$output" "was dropped"
    done

    syncs a b
    plan_is "first final middle last" a b
    has "$(strata -C b blame plan.md --as-of "$earlier")" firstdraft
}

@test "after concurrent saves, an earlier time gives its own text or is refused" {
    export STRATA_PASSED=$PWD/passed
    STRATA=$STRATA_MORTAL
    for day in 1 2 3 4 5; do
        echo $((day * 86400)) >passed
        change a "\$a - a$day"
        change b "1i - b$day"
        syncs a b a
        cp a/plan.md "day$day"
    done
    strata -C a archive --older-than 12h --drop-versions --yes

    for day in 1 2 3 4; do
        run strata -C a blame plan.md --as-of "$(((5 - day) * 24 - 1))h" --json
        if [ "$status" -ne 0 ] && [ "$day" -lt 4 ]; then
            has "$output" "was dropped"
        else
            same "$(jq -r '.data.lines[].text' <<<"$output")" "$(cat "day$day")"
        fi
    done
    run -1 strata -C a fact get file:plan.md text --as-of 71h
    has "$output" "was dropped"
    same "$(strata -C a history plan.md | grep '^+' | sort | uniq -d)" ""
}

@test "an open conflict and a pending removal keep their versions, and are named" {
    seq -f '- item %g' 40 >a/list.md
    draw a 100
    syncs a b
    draw a 200
    cp a/chart.png first.png
    draw b 300
    rm a/list.md
    syncs a b a
    same "$(drop a --json | jq -c '[.data.versions.kept[] | [.file, .needed_by]]')" \
        '[["chart.png","an open conflict"],["list.md","a pending removal"]]'

    answer a restore
    same "$(wc -l <a/list.md)" 40
    person 0 -C a resolve "$(strata -C a pending --json | jq -r '.data.pending[0].id')" --take \
        "$(strata -C a pending --json | jq '[.data.pending[0].items[].replica] | index("laptop") + 1')"
    cmp a/chart.png first.png
}

@test "a replica that was away merges from its own base, and sends the result with its first sync" {
    forbid_background b
    echo '- old' | tee a/untouched.md >a/edited.md
    seq -f '- line %g of a text that takes several records' 7000 >a/long.md
    syncs a b
    change b s/last/away/
    change b 's/line 7 /seventh /' long.md
    echo '- new' >>b/edited.md
    change a s/firstdraft.*/second/
    change a s/second/final/
    change a 's/line 6900 /late /' long.md
    echo '- more' >>a/untouched.md
    strata -C a status
    rm a/untouched.md a/edited.md
    sync_and_drop a
    syncs a b a
    plan_is "first final middle away" a b
    same "$(grep -c 'seventh\|late' a/long.md) $(wc -l <a/long.md)" "2 7000"
    cmp a/long.md b/long.md
    same "$(strata -C a blame long.md --json | jq '[.data.lines[] | select(.replica == "pi")] | length')" 1

    syncs b a
    [ ! -e b/untouched.md ]
    same "$(cat a/edited.md)" $'- old\n- new'
}

@test "a save that arrives after its parent was dropped is pending, until its replica has sent it again" {
    change b 's/firstdraft.*/&\n- late/'
    change a /firstdraft/d
    sync_and_drop a
    syncs b a
    has "$(strata -C a pending)" "an edit is missing"
    has "$(strata -C a status)" "holds back plan.md (an edit is missing)"
    has "$(strata -C a lock notes -- true 2>&1)" "plan.md (here: an edit needs a dropped version)"
    change a s/last/meanwhile/
    plan_is "first middle meanwhile" a
    syncs a b a b
    plan_is "first late middle meanwhile" a b
    nothing_is_pending
}

@test "an operator can give up a save that nobody sends again" {
    change b s/last/late/
    change a /firstdraft/d
    sync_and_drop a
    syncs b a
    has "$(strata -C a log --all --file plan.md)" late
    answer a take
    syncs a b
    plan_is "first middle last" a b
    nothing_is_pending
}

@test "if two replicas without a remote have dropped the base, both texts are pending" {
    change a s/middle/laptops/
    change b s/last/servers/
    drop_without_remote a
    drop_without_remote b
    syncs a b a b a
    cmp a/plan.md b/plan.md
    run -0 strata -C a pending --json
    has "$output" laptops
    has "$output" servers
}

@test "bytes that one replica has dropped are sent again when another uses them" {
    draw a 100
    cp a/chart.png first.png
    draw a 200
    syncs a b
    drop a
    cp first.png b/copy.png
    syncs b a b a
    cmp a/copy.png first.png
    nothing_is_pending
}

@test "a file whose line repeats a dropped one can still be deleted" {
    change a "\$a- again"
    change a /again/d
    syncs a b
    drop a
    change b "\$a- again"
    rm b/plan.md
    syncs b a
    [ ! -e a/plan.md ]
}

@test "a dropped version that comes from Git or a backup brings no line back" {
    draw a 100
    cp -p a/plan.md backup.md
    git -C a add -A
    git -C a commit -qm Notes
    git -C a push -q
    change a /firstdraft/d
    draw a 200
    cp a/chart.png second.png
    syncs a b a
    drop a
    drop b
    syncs a b a

    git -C b pull -q
    git clone -q hub job
    strata -C job init --ephemeral
    strata -C job share --yes
    echo '- job' >>job/plan.md
    syncs job b a
    plan_is "first middle last job" a b
    nothing_is_pending

    git -C a reset -q --hard
    syncs a
    echo '- edit' >>a/plan.md
    syncs a b
    plan_is "first middle last job edit" a b
    cmp b/chart.png second.png

    cp -p backup.md b/plan.md
    syncs b a
    plan_is "first middle last job edit" a
}

@test "after a drop, a large removal is still reported, and the other files can go back" {
    mkdir a/skill
    echo one >a/skill/1.md
    echo two >a/skill/2.md
    syncs a b
    rm a/plan.md
    sync_and_drop a
    rm -r a/skill
    has "$(strata -C a pending)" skill/
    same "$(strata -C a revert ./ --deleted --to 1h --json | jq -c '[.data.files[].change]')" '["dropped","restored","restored"]'
}

@test "lines that a dropped save has removed unread stay listed" {
    printf '%s\n' '{' '"first": 1' '}' >a/state.json
    syncs a b
    change a '1a"jobs": ["firstdraft"],' state.json
    syncs a b
    sed -i /jobs/d b/state.json
    has "$(strata -C b pending --unseen)" firstdraft
    has "$(sync_and_drop b)" "dropped 2 versions"
    has "$(strata -C b pending --unseen)" firstdraft
}

@test "a secret in a checkpoint can be redacted, and the file can be erased" {
    change a s/middle/hunter2secret/
    sync_and_drop a
    strata -C a redact hunter2secret --yes
    syncs a b a
    cmp a/plan.md b/plan.md
    "$BATS_TEST_DIRNAME/../../support/find_secret.py" hunter2secret {a,b}/.git/strata
    person 0 -C a redact --file plan.md --yes
    syncs a b a
    lacks_draft b
    nothing_is_pending
}

@test "a run that is killed at any step loses nothing, and the next one finishes" {
    local point
    for point in prepared packed erased drafted renamed installed removed; do
        change a s/final/firstdraftoftheplan/
        change a s/firstdraft.*/final/
        syncs a
        STRATA_DIE_AT=archive.$point run -137 "$STRATA_MORTAL" -C a archive --older-than 0 --drop-versions --yes
        same "$(strata -C a fact get file:plan.md text)" "$(cat a/plan.md)"
        drop a
        lacks_draft a
    done
    syncs a b
    plan_is "first final middle last" a b
}

@test "the automatic rule drops versions too" {
    person 0 -C a archive auto --older-than 0 --drop-versions --yes
    same "$(strata -C a archive list --json | jq .data.rule.drop_versions)" true
    change a s/firstdraft.*/final/
    syncs a
    sed -i "1s/[0-9]*$/$(date -d '25 hours ago' +%s)000/" a/.git/strata/archive-rule
    strata -C a status
    patiently grep -rqs --include='archive-*' "dropped 1 version" a/.git/strata
    lacks_draft a
}

# An edit may arrive before its merge. Then a further round brings the whole file.
sync_with_resending() {
    syncs a b a b a b
}

conflict() { # conflict [FILE]
    change a s/middle/centre/ "$@"
    change b s/middle/heart/ "$@"
    syncs a b a
}

@test "the lines that a conflict has quoted go with their versions" {
    local file
    cp a/plan.md a/settled.md
    cp a/plan.md a/open.md
    echo '{"step": "firstdraftoftheplan middle"}' >a/open.json
    syncs a b
    for file in plan.md settled.md open.md open.json; do
        conflict $file
    done
    change a s/last/end/ # stores the open conflict
    syncs a b a
    strata -C a archive --older-than 0
    strata -C a resolve --file plan.md --take latest
    strata -C a resolve --file settled.md --take latest
    change a /firstdraft/d
    rm a/settled.md a/open.*
    syncs a b a
    same "$(drop a --json | jq -c '[.data.versions.kept[] | [.file, .needed_by]]')" \
        '[["open.json","an open conflict"],["open.md","an open conflict"]]'
    strata -C a resolve --file open.md --take latest
    strata -C a resolve --file open.json --take latest
    syncs a b a

    drop a
    sync_and_drop b
    syncs b a b a
    outwait_slow_writers a
    lacks_draft a
    git -C hub gc -q --prune=now
    run ! grep -a -e firstdraft -e centre <(git -C hub cat-file --batch-all-objects --batch)
    plan_is "first heart end" a b
    nothing_is_pending
}

@test "after a drop, two different answers to a conflict are a conflict again" {
    conflict
    change a /heart/d
    change b /centre/d
    change a /firstdraft/d
    drop_without_remote a
    sync_with_resending
    for folder in a b; do
        has "$(strata -C $folder pending)" centre
        has "$(strata -C $folder pending)" heart
    done
    strata -C a resolve --file plan.md --from laptop
    syncs a b
    plan_is "first centre last" a b
    nothing_is_pending
}

@test "after a drop, two equal answers to a conflict stay settled" {
    conflict
    change a /centre/d
    change b /centre/d
    change a /firstdraft/d
    strata -C b merge-state "$PWD/a"
    change b s/last/end/
    drop_without_remote a
    sync_with_resending
    plan_is "first heart end" a b
    nothing_is_pending
}

@test "after a drop, an answer whose line has changed since is not offered as an empty version" {
    conflict
    change a /centre/d
    change b /centre/d
    change a s/heart/core/
    drop_without_remote a
    sync_with_resending
    plan_is "first firstdraftoftheplan core last" a b
    same "$(strata -C a pending --json | jq -c '[.data.cases[].evidence.items[].value]')" '["- heart","- core"]'
}

@test "a drop that keeps recent versions says how its text leaves the log files" {
    export STRATA_PASSED=$PWD/passed
    STRATA=$STRATA_MORTAL
    echo 0 >passed
    change a s/firstdraft.*/final/
    syncs a b a
    echo $((10 * 86400)) >passed
    change a s/last/end/
    syncs a b a

    for folder in a b; do
        run -0 strata -C $folder archive --older-than 7d --drop-versions --yes
        has "$output" "too: strata archive --older-than 0"
        strata -C $folder archive --older-than 0
        syncs $folder
    done
    git -C hub gc -q --prune=now
    run ! grep -a firstdraft <(git -C hub cat-file --batch-all-objects --batch)
    strata -C a revert plan.md --to 1d
    plan_is "first final middle last" a
}

@test "an offer whose versions were dropped fails, and stays pending" {
    echo '- the port is 8080' >>a/plan.md
    syncs a b
    sed -i s/8080/9090/ b/plan.md
    syncs b a b
    sync_and_drop b

    run -1 strata -C b track --merge plan.md
    has "$output" "their versions were dropped"
    has "$(strata -C b pending)" plan.md
    has "$(strata -C b pending --unseen)" 8080
}

@test "a change whose earlier version is dropped is not taken back, and a later one is" {
    change b s/middle/spoilt/
    syncs b a b a
    drop a
    try 0 -C a revert --by pi --since 1h --json
    json '.data.changed == false and .data.files[0].why == "dropped"'

    since=$(date -u +%FT%T.%3NZ)
    change b s/last/worse/
    syncs b a
    try 0 -C a revert --by pi --since "$since"
    same "$(tail -2 a/plan.md | xargs)" '- spoilt - last'
}
