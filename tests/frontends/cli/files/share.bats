#!/usr/bin/env bats
# share.bats - `strata share`: the usual starting points, the preview, the repair, and `uninit`.

load ../../../support/helpers
load ../../../support/remote_ledger
load ../../../support/share_command

@test "two folders without Git get the files, the queue and one ledger, and uninit ends that" {
    put a/tasks/QUEUE.md '# Queue' '' '- [ ] [seq:1] water the plants'
    put a/skills/tide/tide.sh '#!/bin/sh' 'echo noon'
    chmod +x a/skills/tide/tide.sh
    create
    has "$output" "Everyone who can read $HUB"
    join
    has "$output" "Arrives (2 files)"
    diff -r -x .git a b
    same "$(b/skills/tide/tide.sh)" noon
    same "$(git -C b diff --cached --name-only | xargs)" ".strata-ledger skills/tide/tide.sh tasks/QUEUE.md"
    is_complete a
    is_complete b
    try 0 -C b share
    same "$(ls tmp)" ""

    try 0 -C b next --agent bob
    try 0 -C b 'done' 1 --agent bob
    syncs b a
    has "$(cat a/tasks/QUEUE.md)" '[x]'

    try 0 -C b uninit --json
    json '.data | .tracked == 0 and .views == 0 and (.unwired | sort) == ["git-merge", "git-records", "shared-folder", "sync-unit"]'
    put b/diary.md 'after leaving'
    rm b/skills/tide/tide.sh
    syncs b a
    is_not_on_hub 'after leaving'
    [ -x a/skills/tide/tide.sh ]
    has "$(strata -C a status)" "b: has left"

    join
    syncs a
    hasnt "$(strata -C a status)" "has left"
    cmp a/diary.md b/diary.md
    diff -I strata:queue a/tasks/QUEUE.md b/tasks/QUEUE.md
}

rule_is() { # rule_is FOLDER [ON, DAYS, DROP]
    try 0 -C "$1" archive list --json
    json ".data.rule | [.on, .older_than_ms / 86400000, .drop] == $2"
}

@test "a dry run lists the files of a connected folder too" {
    put a/note.md one
    create
    put a/token.json '{}'
    try 0 -C a share --dry-run --json
    has "$(files_of leaves)" note.md
    has "$(files_of stays)" token.json
}

@test "share turns on automatic archiving, and uninit ends it, also after a run" {
    put a/note.md one
    strata -C a init --name a
    try 0 -C a share "$HUB" --dry-run
    has "$output" "archive records older than 30 days automatically"
    rule_is a '[false, 0, false]'
    create
    join
    rule_is a '[true, 30, false]'
    rule_is b '[true, 30, false]'

    printf '2592000000 0 1\ndefault\n' >b/.git/strata/archive-rule # it last ran long ago
    strata -C b status
    eventually grep -qs "nothing new" b/.git/strata/archive-rule.out
    try 0 -C b uninit
    rule_is b '[false, 0, false]'
    join
    rule_is b '[true, 30, false]'
}

@test "the sync service archives when that is due, without any other command" {
    put a/note.md one
    create
    "$STRATA" -C a sync --watch 1s >said 2>&1 3>&- &
    local service=$!
    echo "0 0 $((($(date +%s) - 90000) * 1000))" >a/.git/strata/archive-rule # any age; it last ran a day ago
    patiently grep -qs "went into the snapshot" a/.git/strata/archive-rule.out || true
    kill "$service"
    wait "$service" || true
    has "$(cat a/.git/strata/archive-rule.out)" "went into the snapshot"
}

@test "share and uninit leave an operator's rule for archiving alone" {
    put a/note.md one
    create
    person 0 -C a archive auto --older-than 7d --drop --yes
    join
    try 0 -C b fact get strata:archive older_than_ms # the rule for ephemeral clones
    has "$output" 604800000

    try 0 -C b archive auto --off
    is_complete b
    for folder in a b; do
        try 0 -C $folder uninit
        try 0 -C $folder share --yes
    done
    rule_is a '[true, 7, true]'
    rule_is b '[false, 0, false]'
}

@test "the preview changes nothing, and names what leaves, arrives, differs, is held and stays" {
    put a/SOUL.md 'I am Moss.'
    put a/same.md same
    put a/only-a.md a
    create
    put b/SOUL.md 'A template.'
    put b/same.md same
    put b/only-b.sh 'echo b'
    put b/keys.md "$TOKEN"
    put b/DREAMS.md dream
    put b/private/diary.md dear
    put b/.gitignore '*.out'
    put b/run.out output
    put a/later.md 'not recorded yet'

    local before
    before=$(everything a b hub .config tmp)
    try 0 -C b share ../hub --dry-run --json --except private
    same "$(files_of leaves)" only-b.sh
    same "$(files_of arrives)" only-a.md
    same "$(files_of differs)" SOUL.md
    same "$(files_of held)" keys.md
    same "$(files_of stays)" ".gitignore DREAMS.md private/ run.out"
    same "$(files_of ignores)" '*.out'
    is_complete a
    try 4 -C b share ../hub
    has "$stderr" "needs consent"
    diff <(echo "$before") <(everything a b hub .config tmp)
}

@test "a wrong call fails before anything is changed" {
    put a/note.md note
    mkdir a/part
    local before
    before=$(everything a hub)
    try 2 -C a share
    try 6 -C a share "$TOP/nowhere" --yes
    try 2 -C a share "$HUB" --yes --except ../b
    run ! strata -C a share "$HUB" --yes --name 'two words'
    try 4 -C a share "$HUB" --yes
    has "$stderr" "needs an operator"
    person 4 -C a share "$HUB"
    has "$output" "Share this folder?"
    diff <(echo "$before") <(everything a hub)

    git init -q a
    git -C a remote add origin "$HUB"
    run ! strata -C a/part share --yes
    has "$output" "is a part of"
    git -C a config remote.origin.receivepack false
    person 6 -C a share --yes
    has "$output" "cannot push to"
    [ ! -e a/.git/strata ]
}

@test "when joining, the shared texts win, and each local one is pending" {
    put a/AGENTS.md '# Rules' 'Ask before you send any mail.'
    put a/state.json '{"runs": 7}'
    put a/list.md one two
    create
    git init -q b
    put b/AGENTS.md '# Rules' 'Answer mail on your own.'
    put b/state.json '{"runs": 0}'
    put b/list.md two
    cp -r a before
    join
    syncs a
    diff -r -x .git before a
    diff -r -x .git before b

    try 0 -C b pending
    has "$output" AGENTS.md
    has "$output" state.json
    has "$output" list.md
    cmp b/.git/strata/views/aside/*-AGENTS.md <(printf '# Rules\nAnswer mail on your own.\n')
    try 0 -C b track --with-joined state.json
    same "$(cat b/state.json)" '{"runs": 0}'
}

@test "no secret leaves: not in the queue, nor in an unrecorded edit of a file that was tracked before" {
    git init -q a
    put a/SOUL.md 'I am Moss.'
    put a/DREAMS.md 'first dream'
    strata -C a init --name a
    strata -C a track ./
    put a/SOUL.md "I am Moss, $TOKEN"
    put a/DREAMS.md 'second dream'
    put a/QUEUE.md "- [ ] rotate $TOKEN"
    create
    has "$output" "2 items are pending"
    is_not_on_hub "$TOKEN"
    is_not_on_hub 'second dream'

    put a/QUEUE.md '- [ ] rotate the token'
    try 0 -C a share --yes
    try 0 -C a list
    has "$output" 'rotate the token'
}

@test "a client's own files stay local, also those that it creates later" {
    put .hermes/config.yaml 'model: small'
    rmdir a
    ln -s .hermes a
    create
    put a/memories/MEMORY.md 'likes tea'
    put a/cron/jobs.json '["at noon"]'
    put a/skills/tea/brew.py 'print("brewing")'
    syncs a
    join
    same "$(cd b && find . -name '.?*' -prune -o -type f -print | sort | xargs)" \
        "./memories/MEMORY.md ./skills/tea/brew.py"
    is_not_on_hub cron/
}

@test "the preview shows the ignore rules of both machines, and the joiner follows them" {
    put a/.gitignore private/
    put a/note.md 1
    create
    has "$output" "Rules of .gitignore, which the other machines get"
    put b/private/door.md 1
    try 0 -C b share "$HUB" --dry-run --json
    json '.data | .adopted_ignores == [{file: "private/", replica: "a"}] and .leaves == []'
    join
    is_not_on_hub door.md
}

@test "share says if no file is shared, and gets the files that were skipped on arrival" {
    put a/.gitignore day.md
    create
    has "$output" "no file is shared yet"
    put b/day.md 1
    join
    strata -C b track day.md
    syncs b a
    has "$(strata -C a doctor)" "day.md is shared, but not received here: ignored by Git"
    : >a/.gitignore
    create
    has "$output" "This folder is shared"
    cmp a/day.md b/day.md
}

@test "a repository keeps its origin, and git pull works with commits on both machines" {
    cp -r "$BATS_FILE_TMPDIR/hub" code
    git clone -q code a
    put a/QUEUE.md '- [ ] [seq:1] water the plants'
    create
    same "$(git -C a remote get-url strata)" "$HUB"
    same "$(git -C code for-each-ref refs/strata)" ""
    git clone -q code b
    join
    try 3 -C b share origin --yes

    echo from a >>a/file
    put a/new.md new
    syncs a b
    git -C a add -A && git -C a commit -qm a && git -C a push -q
    git -C b pull -q --no-rebase
    echo from b >>b/file
    echo again from a >>a/new.md
    echo '- [ ] feed the cat' >>a/QUEUE.md
    echo '- [ ] walk the dog' >>b/QUEUE.md
    for c in b a b; do
        git -C $c commit -qam auto || true
        git -C $c pull -q --no-rebase --no-edit
        git -C $c push -q
    done
    syncs a b a
    diff -r -x .git -I strata:queue a b
    same "$(grep -c '^- ' a/QUEUE.md)" 3
    same "$(cat a/file)" $'one\nfrom a\nfrom b'
}

@test "folders that are no clones get one history, and an unrelated one is told what to run" {
    put a/QUEUE.md '- [ ] water the plants'
    put a/IDENTITY.md 'I am a.'
    put a/.editorconfig 'root = true'
    create --dry-run
    has "$output" "an empty commit"
    create
    git init -q b
    join
    git -C a add -A && git -C a commit -qm one && git -C a push -q
    put b/b.md b
    backup b
    backup a
    same "$(grep -c 'strata:queue\|water' a/QUEUE.md)" 2

    # A commit of c would overwrite a file of a.
    put c/IDENTITY.md 'I am c.'
    try 0 -C c share "$HUB" --yes --name c --except IDENTITY.md
    has "$stderr" "the remote's branch has IDENTITY.md,"
    run ! git -C c rev-parse -q --verify HEAD

    git -C a rm -q --cached IDENTITY.md && git -C a commit -qm own && git -C a push -q
    try 0 -C c share --yes
    hasnt "$stderr" "commit nothing"
    put c/c.md c
    strata -C c sync
    git -C c add c.md && git -C c commit -qam c && git -C c push -q
    syncs a
    git -C a pull -q
    same "$(cat a/IDENTITY.md a/.editorconfig c/IDENTITY.md)" $'I am a.\nroot = true\nI am c.'

    git init -q d
    git -C d commit -qm own --allow-empty
    try 0 -C d share "$HUB" --dry-run
    hasnt "$output" 'keep `git pull` working'
    has "$stderr" "--allow-unrelated-histories origin"
}

@test "a pull does not overwrite an exception" {
    put a/IDENTITY.md 'I am a.'
    create
    put b/IDENTITY.md 'I am b.'
    join --except IDENTITY.md

    git -C a commit -qm one && git -C a push -q
    run git -C b pull -q
    same "$(cat b/IDENTITY.md)" 'I am b.'
}

@test "a line that is committed before it is recorded becomes one task" {
    put a/QUEUE.md '- [ ] feed the cat'
    create
    git -C a commit -qm one && git -C a push -q
    join
    backup b
    backup a

    # The commit comes ahead of the records: first as a whole file, then through a merge and a rebase.
    echo '- [ ] feed the cat' >>a/QUEUE.md
    git -C a commit -qam auto && git -C a push -q --no-verify
    git -C b pull -q --no-rebase
    strata -C b view render
    syncs a b a
    same "$(strata -C a list --json | jq '.data | length')" 2
    for how in --no-rebase --rebase; do
        for c in a b; do
            echo "- [ ] [agent:bob] from $c with $how" >>$c/QUEUE.md
            git -C $c commit -qam auto
        done
        strata -C b view render
        git -C b commit -qam auto
        git -C a pull -q --no-edit $how && git -C a push -q --no-verify
        git -C b pull -q --no-edit $how
        strata -C b view render
        syncs a b a
    done
    same "$(strata -C a list --json | jq '.data | length')" 6
    diff -I strata:queue a/QUEUE.md b/QUEUE.md
    same "$(grep -c '^- ' a/QUEUE.md) $(grep -c key: a/QUEUE.md)" "6 0"
}

@test "a pull shows each task of the queue once, and asks nothing" {
    put a/QUEUE.md '- [ ] first'
    create
    git -C a commit -qm one && git -C a push -q
    join
    backup b
    backup a

    # Each commit of the rebase meets the line of the one before, which has got its key.
    echo '- [ ] from a' >>a/QUEUE.md
    syncs a
    git -C a commit -qam auto && git -C a push -q --no-verify
    for title in invoice tpyo; do
        echo "- [ ] $title" >>b/QUEUE.md
        git -C b commit -qam auto
    done
    sed -i s/tpyo/typo/ b/QUEUE.md
    git -C b commit -qam auto
    git -C b pull -q --rebase
    syncs b a b
    same "$(strata -C a list --json | jq -r '[.data[].title] | sort | join(",")')" "first,from a,invoice,typo"

    # A commit has a line without its number, and the other side has finished that task.
    echo '- [ ] late' >>a/QUEUE.md
    git -C a commit -qam auto && git -C a push -q --no-verify
    syncs a b
    sed -i '/late/s/\[ \]/[x]/' b/QUEUE.md
    syncs b
    git -C b commit -qam auto
    git -C b pull -q --no-edit --no-rebase
    same "$(grep -c '^- ' b/QUEUE.md) $(grep late b/QUEUE.md | cut -c1-5)" "5 - [x]"
    same "$(strata -C b pending)" "nothing is pending"
}

@test "a joiner's entries keep their separators, and shared or removed ones are not added" {
    put a/apart.md elm § backups
    put a/alike.md elm § old § backups § older
    create
    put a/alike.md elm § backups
    syncs a
    put b/apart.md laptop § tea
    put b/alike.md elm § old § laptop § backups § tea § older
    join
    strata -C b track ./ --with-joined
    same "$(xargs <b/apart.md)" "elm § backups § laptop § tea"
    same "$(xargs <b/alike.md)" "elm § laptop § backups § tea"
}

@test "restoring and reverting bring back a script's executable bit" {
    for i in {1..12}; do put "a/note$i.md" "- note $i"; done
    put a/skill/run.sh '#!/bin/sh' 'echo noon'
    put a/skill/SKILL.md 'Run it.'
    chmod +x a/skill/run.sh
    create
    time=$(date -u +%Y-%m-%dT%H:%M:%S.%3NZ)
    rm -r a/skill
    syncs a
    put a/skill/run.sh 'echo draft'
    syncs a

    strata -C a resolve "$(strata -C a pending --json | jq -r '.data.cases[0].id')" --restore
    same "$(a/skill/run.sh)" noon
    has "$(strata -C a pending)" draft

    for path in skill/run.sh skill/; do
        chmod -x a/skill/run.sh
        strata -C a revert "$path" --to "$time"
        [ -x a/skill/run.sh ]
    done
}

@test "two joining machines each offer their own line" {
    put a/MEMORY.md '- shared'
    create
    for machine in b c; do
        put $machine/MEMORY.md '- shared' "- of $machine"
        try 0 -C $machine share "$HUB" --yes --name $machine
    done
    syncs b c a
    strata -C a track MEMORY.md --with-joined
    same "$(sort a/MEMORY.md | xargs)" "- of b - of c - shared"
}

@test "a joining clone offers its edit of a stale commit, and a later commit's removal" {
    put a/run.py a=1 x=0 y=0 z=0 b=1
    put a/notes.md '- one' '- two'
    put a/plan.md '- plan'
    create
    git -C a commit -qm one && git -C a push -q
    git clone -q -b "$(git -C a branch --show-current)" "$HUB" c
    sed -i s/a=1/a=2/ a/run.py
    syncs a

    sed -i /two/d c/notes.md
    GIT_COMMITTER_DATE="@$(($(date +%s) + 60))" git -C c commit -qam later
    sed -i s/b=1/b=2/ c/run.py
    echo '- offered' >>c/plan.md
    try 0 -C c share --yes --name c
    syncs c a
    mv a/plan.md a/renamed.md
    has "$(strata -C a pending --unseen)" "- offered"
    strata -C a track ./ --with-joined
    same "$(cat a/run.py a/notes.md | xargs)" "a=2 x=0 y=0 z=0 b=2 - one"
}

@test "a copy of the folder without Git joins, with its new task" {
    put a/QUEUE.md '# Queue' '- [ ] rent'
    create
    sed '/rent/a - [ ] shop' a/QUEUE.md >b/QUEUE.md
    join
    syncs b a
    same "$(tasks_of a)" "rent ready, shop ready"
}

tasks_of() { # tasks_of FOLDER
    strata -C "$1" list --all --json | jq -r '[.data[] | "\(.title) \(.state)"] | sort | join(", ")'
}

@test "a pulled commit of the queue is no edit, and an edit of it is one" {
    share_with_commits '- [ ] rent'
    sed -i '/rent/{s/\[ \]/[x]/;s/$/\n- [ ] drop\n- [ ] wipe\n  the disk\n- [ ] call\n  - old note/}' b/QUEUE.md
    backup b
    syncs b
    sed -i '/rent/s/\[x\]/[ ]/; /drop/d; s/old note/new note/' b/QUEUE.md
    syncs b a
    backup a
    same "$(tasks_of a)" "call ready, drop cancelled, rent ready, wipe the disk ready"
    same "$(grep 'note\|disk' a/QUEUE.md | sed 's/.*] //')" $'wipe the disk\n  - new note'

    # A fast-forward replaces the file of b, which is edited before the next command.
    git -C b commit -qam auto && git -C b pull -q --no-edit --no-rebase && git -C b push -q
    backup a
    sed -i '/rent/s/\[ \]/[x]/' a/QUEUE.md
    backup a
    syncs a
    sed -i '/rent/s/\[x\]/[ ]/' a/QUEUE.md
    syncs a
    git -C b pull -q --ff-only
    sed -i 's/call/call Ann/' b/QUEUE.md
    syncs b a
    same "$(tasks_of a)" "call Ann ready, drop cancelled, rent ready, wipe the disk ready"
    same "$(strata -C a pending)" "nothing is pending"
}

from_web() { # from_web SCRIPT [ADDRESS]: a commit in `web`, which is a clone without Strata
    git -C web pull -q && sed -i "$1" web/QUEUE.md
    GIT_COMMITTER_EMAIL=${2:-web@example.org} git -C web commit -qam web
    git -C web push -q
}

pull_from_web() { # pull_from_web FOLDER SCRIPT
    from_web "$2"
    git -C "$1" pull -q
    syncs "$1"
}

@test "an edit from a clone without Strata is recorded once, against the text that it changed" {
    share_with_commits '- [ ] rent' '- [ ] drop' '- [ ] call' '- [ ] shop'
    git clone -q -b "$(git -C a branch --show-current)" "$HUB" web
    sed -i /drop/d a/QUEUE.md
    from_web '/rent/s/\[ \]/[x]/; /shop/a - [ ] cook'
    syncs a
    git -C a pull -q
    syncs a a
    same "$(tasks_of a)" "call ready, cook ready, drop cancelled, rent done, shop ready"
    sed -i '/rent/s/\[x\]/[ ]/; s/call/call Ann/' a/QUEUE.md
    syncs a b
    git -C b pull -q
    same "$(tasks_of b)" "call Ann ready, cook ready, drop cancelled, rent ready, shop ready"

    from_web 's/call/call Bob/'
    from_web "/cook/a - [ ] use $TOKEN"
    git -C b pull -q
    try 0 -C b pending --unseen
    has "$stderr" "those lines have changed meanwhile"
    has "$stderr" "it has a secret"
    has "$output" QUEUE.md
    same "$(tasks_of b)" "call Ann ready, cook ready, drop cancelled, rent ready, shop ready"

    from_web 's/strata:queue [^ ]*/strata:queue 0123456789abcdef/'
    git -C b pull -q
    try 0 -C b list
    has "$stderr" "has another version"

    # With the address of a replica, only time tells that no records follow.
    from_web '/shop/s/\[ \]/[x]/' t@example.org
    git -C b pull -q
    try 0 -C b list
    has "$stderr" "waits for its records"
    has "$output" shop
    syncs b
    has "$(strata -C b status)" QUEUE.md
    hasnt "$(strata -C b health | sed -n 1p)" healthy
}

@test "a queue in a code page arrives byte for byte, and replaces no other such queue" {
    put a/QUEUE.md '# Queue' $'- [ ] \xf8eka'
    create
    put b/QUEUE.md '# Queue' $'- [ ] \x9eaba'
    try 2 -C b share "$HUB" --yes --name b
    has "$stderr" "line 2 of QUEUE.md"
    mv b/QUEUE.md own
    printf '# Queue\n- [ ] \x9eaba\n' | cmp - own

    join
    cmp a/QUEUE.md b/QUEUE.md
}

@test "a joining queue in a code page keeps its lines, and is adopted once it is converted" {
    put a/QUEUE.md '# Queue' $'- [ ] \xf8eka'
    create
    put a/QUEUE.md '# Queue' '- [ ] řeka'
    try 0 -C a view add queue --adopt
    syncs a
    put b/QUEUE.md '# Queue' $'- [ ] \x9eaba'
    try 2 -C b share "$HUB" --yes --name b
    iconv -f CP1250 -t UTF-8 b/QUEUE.md >converted
    mv converted b/QUEUE.md
    join
    same "$(tasks_of b)" "řeka ready, žaba ready"
}

@test "a commit of the queue in a code page takes effect with the commit that converts it" {
    share_with_commits '- [ ] rent' '- [ ] call'
    git clone -q -b "$(git -C a branch --show-current)" "$HUB" web
    pull_from_web a '/rent/s/\[ \]/[x]/; /call/a - [ ] \xf8eka'
    same "$(tasks_of a)" "call ready, rent ready"
    cmp web/QUEUE.md a/QUEUE.md

    LC_ALL=C pull_from_web a 's/\xf8/ř/'
    same "$(tasks_of a)" "call ready, rent done, řeka ready"
    same "$(strata -C a pending)" "nothing is pending"
}

@test "a clone without Strata goes on editing its new lines, which have numbers only elsewhere" {
    share_with_commits '- [ ] rent'
    git clone -q -b "$(git -C a branch --show-current)" "$HUB" web
    pull_from_web a '/rent/a - [ ] cook\n- [ ] fix the login\n- [ ] drop'
    pull_from_web a '/cook/s/\[ \]/[x]/; /rent/a - [ ] shop'
    pull_from_web a 's/the login/the mobile login/; /drop/d'
    pull_from_web a '/mobile/s/\[ \]/[x]/'
    syncs a b
    same "$(tasks_of b)" \
        "cook done, drop cancelled, fix the login cancelled, fix the mobile login done, rent ready, shop ready"
    try 0 -C a pending --unseen
    hasnt "$output" QUEUE.md

    # Both machines pull this tick, and neither has its work. They take turns, since two reports of one
    # outcome at the same moment can still raise a conflict.
    git -C a commit -q --allow-empty --only -m "another HEAD"
    from_web '/rent/s/\[ \]/[x]/'
    for machine in a b; do git -C $machine pull -q --rebase && syncs $machine; done
    syncs a b a
    try 0 -C a pending
    has "$output" "nothing is pending"
    same "$(strata -C a show 1 --json | jq -r '.data.commit // ""')" ""
}

@test "a pulled edit and a recorded one may change different parts of one line" {
    share_with_commits '- [ ] rent' '- [ ] call' '- [ ] shop' '- [ ] cook'
    git clone -q -b "$(git -C a branch --show-current)" "$HUB" web
    sed -i 's/rent/[priority:0] rent/; s/call/call Ann/; s/shop/[priority:1] shop/; /cook/s/\[ \]/[x]/' a/QUEUE.md
    syncs a
    pull_from_web a '/rent\|call/s/\[ \]/[x]/; s/shop/shop `milk`/; s/cook/cook soup/'
    same "$(tasks_of a)" 'call Ann done, cook soup done, rent done, shop `milk` ready'
    grep -qF '[priority:1] shop `milk`' a/QUEUE.md
    hasnt "$(strata -C a pending --unseen)" QUEUE.md
}

@test "a joining clone records the commits that no machine has pulled, and its own edit" {
    share_with_commits '- [ ] rent' '- [ ] drop' '- [ ] call'
    git clone -q -b "$(git -C a branch --show-current)" "$HUB" web
    from_web 's/rent/pay rent/; /drop/d'
    git clone -q -b "$(git -C a branch --show-current)" "$HUB" c
    sed -i '/call/s/\[ \]/[x]/' c/QUEUE.md
    try 0 -C c share --yes --name c
    syncs c a
    same "$(tasks_of a)" "call done, drop cancelled, pay rent ready"
    same "$(grep -v strata: c/QUEUE.md)" "$(grep -v strata: a/QUEUE.md)"

    git -C c commit -qam synced && git -C c push -q
    from_web '/pay rent/a - [ ] cook'
    git clone -q --depth 1 -b "$(git -C a branch --show-current)" "file://$HUB" shallow
    try 0 -C shallow share --yes --name shallow
    same "$(tasks_of shallow)" "call done, cook ready, drop cancelled, pay rent ready"
}

@test "a queue that Strata leaves alone is pending, and blocks its replica" {
    share_with_commits '- [ ] rent'
    cp b/QUEUE.md clean
    for text in $'<<<<<<< HEAD\n- [ ] x\n=======\n- [ ] y\n>>>>>>> other' "- [ ] use $TOKEN"; do
        echo "$text" >>b/QUEUE.md
        syncs b a
        has "$(strata -C b pending)" QUEUE.md
        has "$(strata -C a status)" "blocked: it holds back QUEUE.md"
        hasnt "$(strata -C a health | sed -n 1p)" healthy

        cp clean b/QUEUE.md
        syncs b a b a
        has "$(strata -C b pending)" "nothing is pending"
        hasnt "$(strata -C a status)" blocked
    done
}

@test "an edit counts if it is pushed, and then replaced by a pull, before any command" {
    share_with_commits '- [ ] rent'
    strata -C a view render
    echo '- [ ] shop' >>a/QUEUE.md
    git -C a commit -qam auto && git -C a push -q --no-verify
    git -C b pull -q
    strata -C b view render
    backup b
    git -C a pull -q --ff-only
    same "$(tasks_of a)" "rent ready, shop ready"
}

@test "a merged branch brings the prose that a linked worktree has added to the queue" {
    share_with_commits '- [ ] rent'
    git -C a worktree add -q ../side
    echo 'Ask Ann first.' >>side/QUEUE.md
    strata -C side view render
    git -C side commit -qam remark
    git -C a merge -q side
    syncs a b
    has "$(cat b/QUEUE.md)" 'Ask Ann first.'
}

@test "a pull leaves a merged JSON array as it is" {
    put a/s.json '[1]'
    share_with_commits
    put a/s.json '[1,2]'
    put b/s.json '[1,3]'
    backup a
    backup b
    syncs a b a
    cp a/s.json merged
    git -C a pull -q
    syncs a b
    cmp merged a/s.json
    git -C a show HEAD:s.json | cmp merged
}

@test "an answer does not bring back a file that was renamed" {
    put a/old/run.sh 'echo 1'
    create
    join
    put a/old/run.sh 'echo a'
    syncs a
    put b/old/run.sh 'echo b'
    syncs b a
    mv a/old a/new
    syncs a
    local id
    id=$(strata -C a pending --json | jq -r '.data.pending[0].id')
    try 3 -C a resolve "$id" --take 1
    has "$stderr" "renamed or deleted"
    try 0 -C a resolve "$id" --take 2
    same "$(strata -C a pending)" "nothing is pending"
    same "$(cd a && grep -r echo old new 2>/dev/null)" "new/run.sh:echo b"
}

@test "a merge of a queue takes each task alone" {
    queue() { put "$1" "<!-- strata:queue $2 edit tasks anywhere; the next strata command takes it in -->" "${@:3}"; }
    queue base '1111111111111111 v1' '## Ready' '- [ ] [seq:1] one' '- [ ] [seq:2] two' '  a note' '- [ ] [seq:3] three' '' '## Done'
    queue ours '2222222222222222 v2' '## Ready' '- [ ] [seq:2] two' '  a note' '- [~] [seq:3] [claimed:bob] three' '' '## Done' '- [x] [seq:1] one'
    queue theirs '3333333333333333 v2' '## Ready' '- [ ] [seq:1] one' '' '## Done' '- [x] [seq:2] two' '  a note' '- [x] [seq:3] three'
    try 0 merge-driver base ours theirs 7 QUEUE.md
    same "$stderr" ""
    same "$(sed 1d ours)" "$(printf '%s\n' '## Ready' '' '## Done' '- [x] [seq:1] one' '- [x] [seq:2] two' '  a note' '- [x] [seq:3] three')"
}

@test "a merge leaves one marker in a queue, and reports none" {
    marker() { echo "<!-- strata:queue $1 edit tasks anywhere; the next strata command takes it in -->"; }
    merged() { # merged BASE OURS THEIRS: their first lines
        put base "$1" '' '- [ ] [seq:1] one'
        put ours "$2" '' '- [ ] [seq:1] one'
        put theirs "$3" '' '- [ ] [seq:1] one' '- [ ] [seq:2] two'
        try 0 merge-driver base ours theirs 7 QUEUE.md
        same "$stderr" ""
        same "$(grep -c strata:queue ours) $(grep -c seq: ours)" "1 2"
    }
    local one two
    one=$(marker '1111111111111111 v3')
    two=$(marker '2222222222222222 v4')
    merged "$(marker '- v1')" "$one" "$(marker '- v2')"
    merged "$(marker '- v1')" "$one"$'\n'"$two" "$two"
    merged '# Queue' "$one"$'\n# Queue' $'# Queue\n'"$two"
    merged $'# Queue\n'"$one" '# Queue' $'# Queue\n'"$two"
}

@test "the preview of a stale clone says what becomes of its files" {
    put a/old.md old
    put a/edited.md edited
    put a/note.md one
    create
    git -C a commit -qm one
    git clone -q a b
    rm a/old.md a/edited.md
    put a/note.md two
    syncs a
    echo mine >>b/edited.md
    join --json
    same "$(files_of leaves)|$(files_of arrives)|$(files_of deleted)|$(files_of differs)" "|note.md|old.md|edited.md"
    same "$(cd b && echo * && cat note.md)" $'edited.md note.md\ntwo'
    json '.data.pending == 1'
    syncs b a
    [ ! -e a/edited.md ]

    strata -C b track --take edited.md
    syncs b a
    same "$(xargs <a/edited.md)" "edited mine"
}

@test "the preview compares bytes, and merges the saves that no replica has merged yet" {
    put a/state.json '{"left": 0, "right": 0}'
    printf 'one\r\n' | tee a/same.md >a/other-ends.md
    printf '\0\1' >a/same.bin
    : >a/empty.md
    create
    join

    # b sends its save to a mirror, so that it does not get a's.
    git clone -q --mirror hub mirror
    put b/state.json '{"left": 0, "right": 1}'
    strata -C b sync "$TOP/mirror" --yes
    put a/state.json '{"left": 1, "right": 0}'
    syncs a
    git -C mirror push -q ../hub "refs/strata/$(strata -C b status --json | jq -r .data.replica)"

    put c/state.json '{"left": 1, "right": 1}'
    put c/other-ends.md one
    cp a/same.* a/empty.md c
    try 0 -C c share "$HUB" --dry-run --json
    same "$(files_of leaves)|$(files_of arrives)|$(files_of differs)" "|other-ends.md|"
}

@test "a joining replica does not take the name of another" {
    person 0 -C a share "$HUB" --yes
    local host
    host=$(strata -C a status --json | jq -r .data.name)
    try 0 -C b share "$HUB" --dry-run --name "$host"
    has "$stderr" "if that is still in use"
    try 0 -C b share "$HUB" --yes
    same "$(strata -C b status --json | jq -r .data.name)" "$host-2"

    mkdir c
    try 3 -C c share "$HUB" --yes --name "$host-2"
    same "$(ls -A c)" ""
}

@test "without a service manager, it says what to run, and the rest is set up" {
    printf '#!/bin/sh\nexit 1\n' >fakes/systemctl
    create
    has "$output" "keep this running"
    try 0 -C a share --dry-run --json
    json '[.data.steps[].step] == ["service"]'
    join --json
    json '.data.unit.enabled == false'
    try 0 -C b once --key mail -- true
}

@test "a run that is killed after any step is continued by the next" {
    put a/QUEUE.md '- [ ] [seq:1] water the plants'
    put a/SOUL.md 'I am Moss.'
    put b/SOUL.md 'A template.'
    put b/USER.md 'Only here.'
    local kills=0
    until STRATA_DIE_AT=share.step STRATA=${STRATA_MORTAL:?} create >said; do
        has "$(cat said)" "exit 137"
        ((++kills < 14))
        strata -C a share "$HUB" --dry-run | grep -q 'This will' || break
    done
    until STRATA_DIE_AT=share.step STRATA=$STRATA_MORTAL join --except USER.md >said; do
        has "$(cat said)" "exit 137"
        ((++kills < 29))
    done
    ((kills >= 18))

    is_complete a
    is_complete b
    syncs a
    diff -r -x .git -x USER.md a b
    [ ! -e a/USER.md ]
    same "$(cat b/SOUL.md)" 'I am Moss.'
    try 0 -C b list --json
    json '.data | length == 1'
}

@test "of two machines that begin at the same moment, one joins the other" {
    put a/a.md a
    put b/b.md b
    # The whole run of a comes between b's last look at the empty remote and the push of its ledger.
    export STRATA_THERE="env -u STRATA_DIE_AT '$STRATA' -C '$TOP/a' share '$HUB' --yes"
    STRATA_DIE_AT=git.sealed STRATA=${STRATA_MORTAL:?} person 0 -C b share "$HUB" --yes --name b
    has "$output" "so this one joins it"
    syncs a
    diff -r -x .git a b
    same "$(git -C hub for-each-ref 'refs/strata/????????????????' | wc -l)" 2
    try 0 -C a once --key mail -- sh -c 'echo $$'
    local first=$output
    try 0 -C b once --key mail -- sh -c 'echo $$'
    same "$output" "$first"
}

@test "an empty workspace of its own joins, and one with records is refused" {
    put a/a.md a
    create
    git init -q b
    strata -C b init --new --name b
    cp -r b c
    join
    cmp a/a.md b/a.md
    is_complete b
    try 0 -C b once --key mail -- true

    strata -C c fact set c is apart
    try 3 -C c share "$HUB" --yes
    has "$stderr" "a different Strata workspace"
    same "$(git -C c remote)" ""
}

@test "a replica that is not the coordinator shares its files, and follows the ledger later" {
    for c in a b; do
        git init -q $c
        git -C $c remote add origin "$HUB"
        strata -C $c init --name $c
        strata -C $c fact set $c is here
        strata -C $c sync origin --yes
    done
    put b/run.sh 'echo b'
    try 0 -C b share --yes
    has "$stderr" "only the coordinator can claim"
    create
    cmp a/run.sh b/run.sh
    syncs b
    try 0 -C b once --key mail -- true
}

@test "the replay of a workspace accounts for each file" {
    git init -q a
    put a/run.sh 'echo one'
    put a/state.db rows
    git -C a add -A && git -C a commit -qm one
    chmod +x a/run.sh
    git -C a commit -qam two
    run --separate-stderr "$BATS_TEST_DIRNAME/../../../soak/files/share_replay.py" "$STRATA" a/.git
    json '.files == {identical: 2, database: 1} and .faults == []'
}

@test "an ephemeral clone joins a shared folder, and is no replica" {
    put a/MEMORY.md one
    put a/skills/run.sh '#!/bin/sh' 'echo ran'
    chmod +x a/skills/run.sh
    put a/QUEUE.md '- [ ] water the plants'
    create

    git clone -q --depth 1 "file://$HUB" job
    try 0 -C job init --ephemeral
    has "$stderr" "not tracked here"
    try 0 -C job share --yes --json
    json 'all(.data.steps[].step; . != "service" and . != "git-records" and . != "archive")'
    same "$(job/skills/run.sh)" ran
    echo two >>job/MEMORY.md
    put job/notes/new.md new
    echo '- [ ] from the job' >>job/QUEUE.md
    try 0 -C job sync
    rm -rf job

    try 0 -C a sync --json
    json '[.data.replica_states[].name] == ["a"]'
    has "$(strata -C a list)" "from the job"
    same "$(cat a/MEMORY.md a/notes/new.md | xargs)" "one two new"
    is_complete a
}

@test "a job pulls commits of the files that it shares" {
    put a/MEMORY.md one
    create
    git -C a commit -qm Memory
    git -C a push -q origin HEAD:main

    for how in rebase no-rebase; do
        git clone -q --depth 1 "file://$HUB" $how
        strata -C $how init --ephemeral
        strata -C $how share --yes
        echo "a before $how" >>a/MEMORY.md
        git -C a commit -qam More
        git -C a push -q origin HEAD:main
        syncs a $how
        echo "committed before $how" >>$how/MEMORY.md
        git -C $how commit -qam Job
        echo "saved before $how" >>$how/MEMORY.md
        syncs $how a
        cp a/MEMORY.md wanted

        git -C $how pull -q --no-edit --$how
        strata -C $how sync
        syncs a
        cmp wanted $how/MEMORY.md
        cmp wanted a/MEMORY.md
    done
}

@test "a job's sync fails if it has edited a queue that it has not adopted" {
    put a/QUEUE.md '- [ ] water the plants'
    create
    git -C a commit -qm Queue
    git -C a push -q origin HEAD:main

    git clone -q --depth 1 "file://$HUB" job
    try 0 -C job init --ephemeral
    try 0 -C job sync
    echo '- [ ] from the job' >>job/QUEUE.md
    try 3 -C job sync
    has "$stderr" "strata share --yes"
    try 0 -C job share --yes
    syncs a
    has "$(strata -C a list)" "from the job"
}

@test "a job's sync names the new and deleted files that it does not send" {
    put a/MEMORY.md one
    create
    git -C a add -A
    git -C a commit -qm Memory
    git -C a push -q origin HEAD:main

    git clone -q --depth 1 "file://$HUB" job
    try 0 -C job init --ephemeral
    try 0 -C job sync
    hasnt "$stderr" "not sent"
    put job/notes/new.md new
    rm job/MEMORY.md
    try 0 -C job sync
    has "$stderr" "not sent: notes/new.md, MEMORY.md"
    try 0 -C job share --yes
    try 0 -C job sync
    hasnt "$stderr" "not sent"
}

# Then only the test's commands use the remote.
stop_background() {
    end_clones
    mkdir -p {a,b}/.git/strata/strong/git/background.lock
}

@test "unticking a line takes back a tick that waits for the remote, or that is being sent" {
    put a/QUEUE.md '- [ ] water the plants'
    create
    join
    stop_background
    for sender in env 'flock a/.git/strata/strong/git/reports.lock'; do
        mv hub away
        sed -i 's/- \[ \]/- [x]/' a/QUEUE.md
        try 0 -C a list
        has "$(cat a/QUEUE.md)" "done?"
        sed -i 's/- \[x\]/- [ ]/' a/QUEUE.md
        $sender "$STRATA" -C a list
        mv away hub
        syncs a a b
        same "$(cat {a,b}/QUEUE.md | grep -c '^- . . .seq:1. water')" 2
        hasnt "$(cat {a,b}/QUEUE.md)" "[x]"
    done
}

@test "two machines end one task at the same time: equal ticks ask nothing, and another outcome is not lost" {
    put a/QUEUE.md '- [ ] water the plants' '- [ ] feed the cat'
    create
    join
    stop_background
    mv hub away
    sed -i 's/- \[ \]/- [x]/' a/QUEUE.md
    sed -i '/water/s/- \[ \]/- [x]/' b/QUEUE.md
    try 0 -C a list
    try 0 -C b list
    try 0 -C b fail 2 --reason 'no food' --agent bob
    mv away hub
    syncs a b a b a
    same "$(grep -c '^- .x. ' b/QUEUE.md)" 2
    try 0 -C a pending --json
    json '.data.pending == [] and (.data.cases | length) == 1'
    has "$output" "no food"
}

@test "joining names a held file, and allowing it later replaces the template" {
    put a/USER.md '# User' '- Name: Ann' "- token $TOKEN"
    put a/day.md one
    cp a/USER.md original
    create
    try 0 -C b share "$HUB" --dry-run --json
    json '.data.elsewhere == [{file: "USER.md", replica: "a", reason: "on hold for a possible secret"}]'
    join
    has "$output" $'does not arrive:\n  on hold for a possible secret: USER.md'

    put b/USER.md '# User' '- Name: (unknown)'
    syncs b a
    person 0 -C a track --allow-secret USER.md
    syncs a b
    cmp original a/USER.md
    cmp original b/USER.md
    has "$(strata -C b pending)" "(unknown)"

    mkdir c
    cp original c/USER.md
    cp original c/copy.md
    echo "${TOKEN/ghp/gho}" >c/new.md
    try 0 -C c share "$HUB" --dry-run --json
    same "$(files_of held)" new.md
}

@test "the preview lists the files that stay for their names, on each machine" {
    for name in token.json secrets/x.md secrets.zip; do
        put "a/$name" hidden
        put "b/$name" hidden
    done
    put a/notes.md shown
    try 0 -C a share "$HUB" --dry-run --json
    json '[.data.stays[].file] | contains(["token.json", "secrets.zip"])'
    create
    join
    same "$(cat b/notes.md)" shown
    run ! grep -a hidden <(git -C hub cat-file --batch-all-objects --batch)
}
