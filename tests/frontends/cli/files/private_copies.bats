#!/usr/bin/env bats
# private_copies.bats - a private file stays private under another name, and a new archive is put on hold.
# shellcheck disable=SC2154

load ../../../support/helpers
load ../../../support/shared_directory

setup_file() {
    make_hub
}

setup() {
    two_clones
    TOKEN=ghp_$(printf 'A1b2%.0s' {1..9})
}

private() { # private FILE...: gives each a text of its own
    local file
    for file; do put "$file" "confidential: all about $file"; done
}

teardown() {
    [ -z "${service:-}" ] || kill "$service"
}

diary() { # diary FILE...: the same with several lines
    local file
    for file; do put "$file" "confidential: the "{first,second,third,fourth}" line of $file"; done
}

stays() { # stays TEXT: no object on the remote has it
    git -C hub cat-file --batch-all-objects --batch >objects
    grep -qaF '"here"' objects
    run ! grep -qaF "$1" objects
}

held() { # held REPLICA CAUSE
    on "$1" pending --json | jq -r --arg cause "$2" '[.data.cases[].evidence | select(.hold == $cause) | .files[]] | sort | join(" ")'
}

pack() { # pack FILE...
    local file
    for file; do
        mkdir -p "${file%/*}"
        echo "$file" | gzip >"$file"
    done
}

needs_birth_times() {
    [ "$(stat -c %W .)" != 0 ] || skip "this file system has no birth times"
}

@test "a copy of each kind of private file is held, and neither its text nor its name leaves" {
    private a/{private/diary.md,memory/health.md,drafts/plan.md,.drafts/plan.md,token.json,.env}
    put a/.gitignore drafts/ .drafts/
    put a/memory/people.md Ida
    share ./ --all --except private --except memory/health.md
    cp -r a/private a/private-2027-01-01
    cp -r a/memory a/saved
    cp a/drafts/plan.md a/1.md
    cp a/.drafts/plan.md a/2.md
    ln a/token.json a/3.txt
    cat a/.env - <<<more >a/4.txt
    syncs a b
    same "$(held a copy)" "1.md 2.md 3.txt 4.txt private-2027-01-01/diary.md saved/health.md"
    text_is b/saved/people.md Ida

    sed -i 's/all/much/' a/1.md
    on a append 2.md more
    syncs a
    mv a/1.md a/5.md
    syncs a
    stays confidential
    stays health.md

    try 4 -C a track --allow-secret 5.md
    person 0 -C a track --allow-secret 5.md
    syncs a b
    cmp a/5.md b/5.md

    rm -r a/[2-4].* a/private-2027-01-01
    on a untrack saved/
    same "$(problems a)" ""
}

@test "a rename is held, also after edits that Strata has not seen" {
    needs_birth_times
    share ./ --all
    on a track --except private --except mem/health.md --except diary.md
    private a/{private/old.md,mem/health.md{,.bak},diary.md}
    syncs a
    private a/private/new.md
    sed -i 's/all/much/' a/mem/health.md
    put a/mem/people.md Ida
    put a/diary.md 'confidential, and written anew'
    mv a/private a/open
    mv a/mem a/memory
    mv a/diary.md a/notes.md
    echo more >>a/notes.md
    syncs a
    same "$(held a copy)" "memory/health.md memory/health.md.bak notes.md open/new.md open/old.md"
    stays confidential

    person 0 -C a track --allow-secret open/
    put a/open/later.md public
    syncs a b
    text_is b/open/later.md public
}

@test "a rename right after the exception is held, and so is an earlier text" {
    private a/notes/diary.md a/notes/private/old.md
    on a track notes/ --except notes/diary.md --except notes/private
    mv a/notes/diary.md a/notes/1.md
    syncs a
    private a/notes/private/new.md
    syncs a
    cp a/notes/private/new.md earlier
    put a/notes/private/new.md other
    syncs a
    cp earlier a/notes/2.md
    syncs a
    same "$(held a copy)" "notes/1.md notes/2.md"
    stays confidential
}

@test "empty files, shared texts, sources of ignored files and ended exceptions are not held" {
    put a/.gitignore dist/
    put a/template.md 'the heading of each daily note'
    put a/once.md 'this was shared before its exception'
    private a/private/diary.md a/private/gone.md
    cp a/private/diary.md a/private/twin.md
    : >a/private/empty.md
    share ./ --all --except private
    on a untrack once.md
    cp a/template.md a/private/day.md

    rm a/private/gone.md
    put a/page.md 'the source of a page' # it may get the same inode number
    sleep 0.05
    mkdir a/dist
    cp a/page.md a/dist/
    cp a/once.md a/twice.md
    cp a/private/empty.md a/private/day.md a/
    echo more >>a/day.md
    same "$(problems a)" ""

    on a track private/
    mv a/private a/open
    put a/open/later.md public
    syncs a b
    same "$(problems a)" ""
    diff -r a/open b/open
}

@test "a linked worktree knows the private files of the main one" {
    share ./ --all --except private
    git -C a worktree add -q ../linked
    private a/private/diary.md
    cp a/private/diary.md linked/copy.md
    try 4 -C linked track copy.md
    syncs linked a
    same "$(held linked copy)" copy.md
    stays confidential
}

@test "a commit does not bring a copy or an archive past the hold" {
    private a/private/diary.md
    share ./ --all --except private
    cp a/private/diary.md a/copy.md
    pack a/all.zip
    git -C a add copy.md all.zip
    git -C a commit -qm copies
    syncs a b
    same "$(held a copy) $(held a archive)" "copy.md all.zip"
    stays confidential
    [ ! -e b/all.zip ]
}

@test "the preview of the first share names the holds" {
    git init -q --bare empty.git
    private c/private/diary.md
    cp c/private/diary.md c/copy.md
    pack c/all.zip c/letter.docx
    try 0 -C c share "$PWD/empty.git" --except private --dry-run --json
    json '[.data.held[].file] | sort == ["all.zip", "copy.md"]'
    json '[.data.leaves[].file] == ["letter.docx"]'
}

@test "one answer allows the archives whose names differ in their numbers, also on other machines, and no others" {
    share ./ --all
    pack a/packs/{1.zip,2.zip,deep/3.zip} a/letter.docx
    on a backup state.saved
    syncs a b
    same "$(held a archive)" "packs/1.zip packs/2.zip packs/deep/3.zip state.saved"
    cmp a/letter.docx b/letter.docx
    hasnt "$(tar tzf a/state.saved)" views/private

    mv a/packs/2.zip a/packs/4.zip
    cp a/state.saved a/state.bin
    person 0 -C a track --allow-secret packs/1.zip
    syncs a b
    same "$(echo b/packs/* b/state*)" "b/packs/1.zip b/packs/4.zip b/state*"
    pack b/packs/5.zip
    syncs b a
    cmp a/packs/5.zip b/packs/5.zip

    for name in 1.zip 4.zip 5.zip; do
        rm "a/packs/$name"
        on a status
    done
    pack a/packs/{16,home}.zip
    syncs a b
    same "$(echo b/packs/*)" b/packs/16.zip
    has "$(held a archive)" packs/home.zip
}

@test "the backup of a held or excepted file stays held in an allowed folder" {
    put a/logs/app.log started
    pack a/logs/first.gz
    private a/diary.md
    share ./ --all --except diary.md
    person 0 -C a track --allow-secret logs/

    echo "$TOKEN" >>a/logs/app.log
    syncs a
    mv a/logs/app.log a/logs/app.log.1
    : >a/logs/app.log
    gzip a/logs/app.log.1
    gzip -c a/diary.md >a/logs/diary.md.gz
    put a/logs/new.log "$TOKEN"
    gzip -k a/logs/new.log
    syncs a b
    same "$(held a copy)" "logs/app.log.1.gz logs/diary.md.gz logs/new.log.gz"

    mv a/logs/app.log.{1,2}.gz
    pack a/logs/app.log.1.gz
    syncs a b
    same "$(echo b/logs/*.gz)" "b/logs/app.log.1.gz b/logs/first.gz"
}

@test "an exception comes before the update that would record its new file" {
    share ./ --all
    private a/1.md a/2.md
    on a track --except 1.md --except 2.md
    private a/new/3.md 'a/[4].md'
    on a untrack new '[4].md'
    syncs a
    stays confidential
}

@test "untrack declines a folder that a whole directory has only skipped" {
    share ./ --all
    put a/.tools/1.md one
    on a track .tools/ --all
    syncs a b
    on b untrack .tools/
    put a/.tools/2.md two
    syncs a b
    hasnt "$(on b pending)" .tools
}

@test "a save of a shared file is held while it has a private text" {
    diary a/private/{2,3}.md
    for name in 1 2 3; do put "a/$name.md" "note $name"; done
    share ./ --all --except private
    diary a/private/1.md
    cp a/private/1.md a/1.md
    mv a/private/2.md a/2.md
    cat a/private/3.md >>a/3.md
    syncs a
    same "$(held a copy)" "1.md 2.md 3.md"
    stays confidential

    put a/3.md 'note 3' more
    person 0 -C a track --allow-secret 1.md
    echo more >>a/1.md
    syncs a b
    text_is b/3.md 'note 3|more'
    cmp a/1.md b/1.md
}

@test "a second rotation does not send a held log under a shared name" {
    put a/logs/app.log started
    pack a/logs/app.log.1.gz
    share ./ --all
    person 0 -C a track --allow-secret logs/
    echo "$TOKEN" >>a/logs/app.log
    syncs a
    mv a/logs/app.log.{1,2}.gz
    mv a/logs/app.log{,.1}
    : >a/logs/app.log
    gzip a/logs/app.log.1
    syncs a b
    same "$(held a copy)" logs/app.log.1.gz
    hasnt "$(gzip -dc b/logs/*.gz)" "$TOKEN"
}

@test "a copy is held after an edit on either side, until its lines are shared" {
    diary a/private/1.md
    share ./ --all --except private
    sed -i s/second/2nd/ a/private/1.md
    mv a/private/1.md a/1.md
    diary a/private/{2,3}.md
    cp a/private/{2,3}.md a/
    seq -f 'a later entry, which has the number %g' 9 >>a/private/2.md
    sed -i s/first/1st/ a/private/3.md
    syncs a
    same "$(held a copy)" "1.md 2.md 3.md"
    stays confidential

    sleep 0.05
    syncs a
    on a track private/2.md
    syncs a b
    cmp a/2.md b/2.md
    same "$(held a copy)" "1.md 3.md"
}

@test "notes from a template, and originals of private files, are not held" {
    needs_birth_times
    put a/.gitignore dist/ '*.bak'
    diary a/template.md
    mkdir a/private a/dist
    share ./ --all --except private
    cp a/template.md a/private/day.md
    syncs a
    echo mine >>a/private/day.md
    echo '## Tasks' >>a/template.md
    syncs a
    cat a/template.md - <<<Monday >a/monday.md

    diary a/{page.js,note.md,config.example.json}
    echo '## Later' >>a/template.md
    sleep 0.05
    cp a/page.js a/template.md a/dist/
    echo more | tee -a a/page.js a/template.md
    sed -i.bak s/first/1st/ a/note.md
    sed s/first/1st/ a/config.example.json >a/credentials.json
    same "$(held a copy)" ""
}

@test "the service sees a private file before it moves out" {
    put a/private/deep/open.md public
    share ./ --all --except private
    on a track private/deep/open.md
    timeout 60 "$STRATA" -C a sync --watch auto >/dev/null 2>&1 3>&- &
    service=$!
    sleep 4 # its first round would find the file anyway
    private a/private/deep/new.md
    eventually grep -qa deep/new.md a/.git/strata/views/private
    echo 'still watched' >>a/private/deep/open.md
    eventually grep -rqa 'still watched' a/.git/strata/log
    mv a/private/deep/new.md a/
    same "$(held a copy)" new.md
}

@test "a job holds a copy, a save with a private text, and an archive" {
    put a/note.md public
    share ./ --all
    person 0 -C a coordinator move --to-remote origin --yes
    git clone -q hub job
    on job init --ephemeral
    on job track ./ --all
    syncs job
    private job/.env
    cp job/.env job/copy.txt
    cp job/.env job/note.md
    pack job/all.zip
    run ! on job sync
    same "$(held job copy) $(held job archive)" "copy.txt note.md all.zip"
    stays confidential
}

@test "an ignored clone is private, and so is what a tracked clone excludes" {
    put a/.gitignore vault/
    private a/vault/1.md a/skill/data/2.md
    put a/skill/README.md public
    git init -q a/vault
    git init -q a/skill
    put a/skill/.git/info/exclude /data/
    share ./ skill/ --all
    cp a/vault/1.md a/
    syncs a b
    text_is b/skill/README.md public
    stays confidential
}

@test "the main worktree knows the rules and the private files of a linked one" {
    put a/note.md public
    share ./ --all --except private
    git -C a worktree add -q ../linked
    put linked/.gitignore '*.md' '!open.md' later/
    syncs linked
    private a/later/1.md linked/private/2.md
    cp linked/private/2.md a/
    put a/open.md public
    syncs a b
    same "$(held a copy)" 2.md
    text_is b/open.md public
    stays confidential
}

@test "an answer for DIR/ covers later subfolders, except at the top, and names the secrets" {
    share ./ --all
    pack a/chat/01/1.gz a/top.zip
    put a/chat/key.md "$TOKEN"
    has "$(on a pending)" .gitignore
    person 0 -C a track --allow-secret chat/ ./
    has "$output" 'covers chat/key.md'
    pack a/chat/02/2.gz a/other/{3.skill,4.tar.gz.aa,5.z01}
    syncs a b
    cmp a/chat/02/2.gz b/chat/02/2.gz
    same "$(held a archive)" "other/3.skill other/4.tar.gz.aa other/5.z01"
}

@test "a note may quote an ignored log, or have the headings of a private note" {
    put a/.gitignore logs/ dist/
    put a/note.md public
    put a/page.md public
    put a/private/day.md '## What happened today' '## Open questions'
    diary a/logs/run.log
    share ./ --all --except private
    cat a/logs/run.log >>a/note.md
    seq -f 'an entry, which has the number %g' 9 | cat a/private/day.md - >a/monday.md
    diary a/page.md
    mkdir a/dist
    cp a/page.md a/dist/
    sed -i s/first/1st/ a/page.md
    same "$(held a copy)" ""
}

@test "the others learn that a shared file is held for a private text" {
    put a/note.md public
    diary a/private/1.md
    share ./ --all --except private
    cp a/private/1.md a/note.md
    syncs a b
    has "$(on b status)" "holds back note.md"
}

@test "a source that was edited after its build is not held, but an edited copy of another ignored file is" {
    put a/.gitignore dist/ drafts/
    diary a/site/dist/index.html a/drafts/plan.md
    sleep 0.05
    sed s/first/1st/ a/site/dist/index.html >a/site/index.html
    sed s/first/1st/ a/drafts/plan.md >a/plan.md
    share ./ --all
    same "$(held a copy)" plan.md
}
