#!/usr/bin/env bats
# redact_file.bats - `redact --file` erases a history on every replica, and no working file.
# shellcheck disable=SC2154
load ../../../support/helpers
load ../../../support/remote_ledger

PRIVATE=passportnumberofann

setup_file() {
    make_hub
}

# `a` and `b` share a text, a scan and a note. The test goes on in `a`.
setup() {
    two_clones
    unset STRATA_AGENT
    mkdir -p notes/ann
    echo "first $PRIVATE" >notes/ann/id.md
    scan first >notes/ann/scan.pdf
    echo milk >notes/anniversary.md
    strata track notes/ --all -q
    syncs a b
    strata -C ../b track notes/ --all -q
}

teardown() {
    end_clones
}

scan() { # scan WORD
    printf '%%PDF\0\n%s %s\n' "$1" "$PRIVATE"
}

syncs() { # what each clone says is added to $TOP/CLONE.said
    local name
    for name; do
        strata -C "$TOP/$name" sync >>"$TOP/$name.said" 2>&1
    done
}

erase() {
    person 0 redact --file "$1" --yes
}

withdraw() { # withdraw PATH: runs the command that `track` prints
    run ! strata track "$1"
    script -qec "'$STRATA' ${output##*: strata }" /dev/null </dev/null
}

leftovers() { # leftovers KIND ARGUMENT...
    strata redact --json "${@:2}" | jq -r --arg kind "$1" '[.data.leftovers[] | select(.kind == $kind).name] | sort | join(" ")'
}

lacks_content() { # lacks_content PATH...
    "$BATS_TEST_DIRNAME/../../../support/find_secret.py" "$PRIVATE" "$@"
}

objects_lack_content() { # objects_lack_content REPOSITORY
    local id dir
    dir=$(mktemp -d "$TOP/objects.XXXXXX")
    git -C "$TOP/$1" gc -q --prune=now
    for id in $(git -C "$TOP/$1" cat-file --batch-all-objects --batch-check='%(objectname)'); do
        git -C "$TOP/$1" cat-file -p "$id" >"$dir/$id"
    done
    lacks_content "$dir"
}

is_erased_on() { # is_erased_on CLONE...
    local name
    for name; do
        on "$name"
        lacks_content .git/strata
        same "$(strata status --json | jq .data.digest)" "$(strata -C "../$1" status --json | jq .data.digest)"
        hasnt "$(strata pending; strata pending --unseen)" notes/ann/
        hasnt "$(strata log --json)" gone
        try 0 log verify
        try 0 doctor
        try 0 audit
        hasnt "$output" "lost its content"
    done
    on a
}

@test "a folder leaves all states and the remote, and each machine keeps its files" {
    for name in a b; do
        echo "$name $PRIVATE" >"../$name/notes/ann/id.md"
        scan "$name" >"../$name/notes/ann/scan.pdf"
    done
    syncs a b a
    has "$(strata pending)" notes/ann/
    strata search "$PRIVATE"
    strata archive --older-than 0s
    scan third >notes/ann/scan.pdf
    syncs a
    run ! objects_lack_content hub

    erase notes/ann
    has "$output" "notes/ann is no longer shared"
    has "$output" "copy b"
    echo "away $PRIVATE" >../b/notes/ann/id.md
    scan away >../b/notes/ann/scan.pdf
    echo eggs >>../b/notes/anniversary.md
    syncs b a b a b a
    same "$(grep -c 'no longer shared' ../b.said)" 1
    same "$(cat ../b/notes/ann/id.md)" "away $PRIVATE"
    scan third | cmp - notes/ann/scan.pdf
    same "$(xargs <notes/anniversary.md)" "milk eggs"

    cp -r notes/ann notes/saved
    mv ../b/notes/{ann,anna}
    has "$(strata -C ../b pending)" "notes/anna/id.md: seems to be a private file"
    syncs a b
    rm -r notes/saved
    mv ../b/notes/{anna,ann}

    clone c
    mkdir -p notes/ann
    echo "new $PRIVATE" >notes/ann/id.md
    strata track notes/ --all
    has "$(strata track 2>&1)" "erased by an operator"
    same "$(ls notes/ann)" id.md
    syncs c a b c a b
    is_erased_on a b c
    for name in hub a b c; do objects_lack_content "$name"; done
    try 0 redact --json
    json '.data.leftovers == []'
}

@test "it needs an operator, a yes, and a shared path below the top; a dry run changes nothing" {
    run ! strata redact --file notes/ann --yes
    has "$output" "needs an operator"
    for top in . ./ notes/.. "$PWD"; do
        run ! strata redact --file "$top" --dry-run
        has "$output" "top folder"
    done
    for path in "" notes/an .strata/ ../b; do
        run ! strata redact --file "$path" --dry-run
    done
    try 0 -C notes redact --file ann/ --dry-run --json
    json '[.data.places[] | select(.kind == "tracked").name] | sort == ["notes/ann/id.md", "notes/ann/scan.pdf"]'
    run ! script -qec "'$STRATA' redact --file notes/ann" /dev/null <<<n
    has "$output" notes/ann/scan.pdf
    has "$(strata history notes/ann/id.md --json)" first
    script -qec "'$STRATA' redact --file notes/ann" /dev/null <<<y
    lacks_content .git/strata
}

@test "renamed and copied files keep their content, and are named, as are commits" {
    git add notes
    git commit -qm notes
    cp notes/ann/scan.pdf notes/picture.pdf
    mv notes/ann/id.md notes/moved.md
    syncs a
    same "$(leftovers file --file notes/ann --dry-run)" "notes/moved.md notes/picture.pdf"
    erase notes/ann
    has "$output" "file notes/moved.md"
    same "$(leftovers commit)" "$(git rev-parse HEAD)"
    syncs a b
    cmp notes/picture.pdf ../b/notes/picture.pdf
    erase notes/picture.pdf
    erase notes/moved.md
    lacks_content .git/strata
}

@test "a copy that a machine has made while it was away still reaches the others" {
    erase notes/ann
    syncs a
    cp ../b/notes/ann/scan.pdf ../b/notes/picture.pdf
    syncs b a b a
    scan first | cmp - ../b/notes/picture.pdf
    scan first | cmp - notes/picture.pdf
    same "$(leftovers file)" notes/picture.pdf
}

@test "an operator can share the path again, also beside another erasure" {
    erase notes/anniversary.md
    erase notes/ann
    syncs a b a
    strata append notes/anniversary.md "$PRIVATE"
    lacks_content .git/strata
    run ! strata track notes/ann/id.md
    read -ra words <<<"${output##*: strata }"
    run ! strata "${words[@]}"
    run ! strata fact unset "${words[@]:2:2}"
    person 0 "${words[@]}"
    rm ../b/notes/ann/scan.pdf
    strata track notes/ann/
    syncs a b
    strata -C ../b track notes/ann/
    strata redact
    echo more >>../b/notes/ann/id.md
    syncs b a
    diff -r notes/ann ../b/notes/ann
    same "$(xargs <notes/ann/id.md)" "first $PRIVATE more"
    erase notes/ann
    syncs a b a
    is_erased_on a b
}

@test "a job and a linked worktree keep their files, and send them no more" {
    git worktree add -q ../linked
    strata -C ../linked track notes/ --all
    job worker --ephemeral
    strata track notes/ --all
    scan job >notes/ann/scan.pdf
    syncs worker a
    on a
    erase notes/ann
    syncs a
    scan late | tee ../linked/notes/ann/scan.pdf >../worker/notes/ann/scan.pdf
    syncs worker linked b a b worker a
    scan late | cmp - ../worker/notes/ann/scan.pdf
    same "$(cat ../{linked,worker}/notes/ann/id.md | uniq)" "first $PRIVATE"
    job next --ephemeral
    strata track notes/ --all
    [ ! -e notes/ann ]
    lacks_content ../{a,b,worker,next}/.git/strata ../a/.git/worktrees
    objects_lack_content hub
}

@test "an archived segment that arrives anew does not bring the file back" {
    echo "b $PRIVATE" >../b/notes/ann/id.md
    syncs b a
    erase notes/ann
    strata archive --older-than 0s
    strata -C ../b fact set b is away
    strata merge-state ../b
    lacks_content .git/strata
}

@test "a late edit that the ledger carries is erased by the sync that receives it" {
    job worker --ephemeral
    strata track notes/ --all
    on a
    erase notes/ann
    scan late >../worker/notes/ann/scan.pdf
    strata -C ../worker status
    syncs a
    lacks_content .git/strata
}

@test "if the background process has erased it, the next command says so" {
    on b
    allow_background
    strata add letters
    on a
    erase notes/ann
    syncs a
    mkdir ../elsewhere
    STRATA_AGENT=bob strata -C ../elsewhere next --state-dir "$TOP/b/.git/strata"
    patiently lacks_content ../b/.git/strata/log
    has "$(strata -C ../b status 2>&1)" "no longer shared"
    hasnt "$(strata -C ../b status 2>&1)" "no longer shared"
}

@test "a staged file leaves Git's index, so a reset keeps it" {
    git -C ../b add notes
    erase notes/ann
    syncs a b
    same "$(git -C ../b ls-files notes)" notes/anniversary.md
    git -C ../b reset -q --hard
    diff -r notes/ann ../b/notes/ann
}

@test "the report of a removal, and the texts beside the logs, go too" {
    seq -f "line %.0f of $PRIVATE" 200 >notes/ann/long.md
    syncs a b
    rm notes/ann/long.md
    exec 7>>notes/ann/id.md
    echo more >>../b/notes/ann/id.md
    syncs b a
    has "$(strata pending)" notes/ann/long.md
    run ! lacks_content .git/strata/views/displaced
    mkdir -p .git/strata/{quarantine,views/aside}
    echo "$PRIVATE" >.git/strata/views/aside/0123-long.md
    echo bread >.git/strata/views/aside/0123-anniversary.md
    grep -rh '"file:' .git/strata/log | sed 'p; s/.....$//' >.git/strata/quarantine/lines
    erase notes/ann
    lacks_content .git/strata
    exec 7>&-
    hasnt "$(strata pending)" notes/ann/
    grep -q bread .git/strata/views/aside/*
    same "$(grep -c milk .git/strata/quarantine/lines)" 2
}

@test "redacting a value names the binary files that have it, also deleted ones and old versions" {
    scan ZZ-made-up-7741 >notes/deleted.pdf
    scan "old ZZ-made-up-7741" >notes/changed.pdf
    strata status
    rm notes/deleted.pdf
    scan new >notes/changed.pdf
    try 3 redact ZZ-made-up-7741 --yes
    has "$output" "file notes/changed.pdf"
    has "$output" "file notes/deleted.pdf"
    erase notes/deleted.pdf
    try 3 redact --json
    same "$(leftovers file --dry-run)" notes/changed.pdf
    erase notes/changed.pdf
    try 0 redact
}

@test "a value goes from notes in UTF-16 and UTF-32, and is found in other such files" {
    local encoding nul
    for encoding in UTF-16 UTF-16BE; do
        printf 'wifi hunter2-xyz-quux\r\nbank pässwort-пароль\r\nend\r\n' | iconv -f UTF-8 -t $encoding >notes/$encoding.txt
    done
    echo wifi hunter2-xyz-quux end | iconv -t UTF-32 >notes/wide.txt
    cp notes/UTF-16.txt notes/run.ps1
    syncs a b
    try 3 redact hunter2-xyz-quux --yes
    has "$output" "file notes/run.ps1"
    erase notes/run.ps1
    try 0 redact pässwort-пароль --yes
    syncs a b
    on b
    for encoding in UTF-16 UTF-16BE; do
        run -0 iconv -f $encoding -t UTF-8 notes/$encoding.txt
        has "$output" 'wifi [redacted-'
        has "$output" $'\r\nend'
        hasnt "$output" sswort
    done
    has "$(iconv -f UTF-32 notes/wide.txt)" 'wifi [redacted-'
    nul=$(printf '\357\267\22000')
    run ! grep -rqaF "h${nul}u${nul}n${nul}t" .git/strata ../a/.git/strata
}

@test "after a withdrawal, a copy stays local until its own machine tracks it" {
    erase notes/ann/id.md
    syncs a b
    run ! strata -C ../b track notes/ann/id.md
    clone c
    mkdir -p notes/ann
    echo "new $PRIVATE" >notes/ann/id.md
    strata track notes/ --all
    on a
    echo clean >notes/ann/id.md
    withdraw notes/ann/id.md
    strata track notes/ann/id.md
    syncs a b c a
    hasnt "$(strata history notes/ann/id.md --json; strata pending)" "$PRIVATE"
    same "$(cat {.,../b,../c}/notes/ann/id.md | xargs)" "clean first $PRIVATE new $PRIVATE"
}

@test "the withdrawal for a tracked folder shares no copy either" {
    erase notes
    syncs a b
    withdraw notes/
    rm -r notes/ann
    strata track notes/ --all
    syncs a b
    touch ../b/notes/new.md
    syncs b a
    lacks_content notes .git/strata
    strata -C ../b track notes/ --all
    syncs b a
    diff -r notes/ann ../b/notes/ann
}

@test "the printed withdrawal works for odd names" {
    for name in ./@x.md ./-x.md "./@ x.md"; do
        echo text >"$name"
        strata track "$name"
        erase "$name"
        withdraw "$name"
        strata track "$name"
    done
}

@test "a view is refused, and so is its folder" {
    echo "# Queue" >notes/ann/QUEUE.md
    strata view add queue --file notes/ann/QUEUE.md
    syncs a b
    run ! strata redact --file notes/ann --dry-run
    has "$output" "notes/ann/QUEUE.md contains a view"
    for name in a b; do
        run ! strata -C "../$name" redact --file notes/ann/QUEUE.md --dry-run
        has "$output" "strata redact VALUE"
    done
}

@test "a replica that has dropped versions points to the others" {
    scan ZZ-made-up-7741 >notes/ann/scan.pdf
    strata fact set db password ZZ-made-up-7741
    syncs a b
    scan clean >notes/ann/scan.pdf
    syncs a b a
    person 0 archive --older-than 0 --drop-versions --yes
    same "$(leftovers file ZZ-made-up-7741 --yes)" "(unknown)"
    syncs a b
    on b
    same "$(leftovers file --dry-run)" notes/ann/scan.pdf
}

@test "git gc does not hold the next deletion" {
    git update-ref HEAD "$(git commit-tree -p HEAD -m empty 'HEAD^{tree}')"
    syncs a
    git gc -q
    rm notes/anniversary.md
    syncs a b
    [ ! -e ../b/notes/anniversary.md ]
}
