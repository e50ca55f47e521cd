#!/usr/bin/env bats
# absent_files.bats - no file of a whole directory is absent in silence: neither one that does not arrive,
# nor one that does not leave.

load ../../../support/helpers
load ../../../support/shared_directory
load ../../../support/folding_disk

setup_file() {
    make_hub
}

setup() {
    two_clones
    put a/MEMORY.md memory
    share ./ --all
}

teardown() {
    [ -z "${watcher:-}" ] || kill "$watcher"
    unmount_folding_disk
}

# what the sender knows of the receiver
state_of() { # state_of REPLICA
    syncs "$1" a
    on a status | grep -E "^replica +$1"
}

b_has_all() {
    has "$(state_of b)" "up to date"
    same "$(problems b)" ""
}

follow_advice() { # follow_advice REPLICA
    on "$1" status | sed -n 's/.*to share .*, run: strata //p' | (cd "$1" && xargs -L 1 "$STRATA")
}

clone_skill() {
    git init -q a/skills/weather
    put a/skills/weather/SKILL.md sunny
}

@test "a file that is tracked by name arrives, and stays local again after untrack" {
    local names=(token-usage.json memory/vendor/acme.md secrets/plan.md draft.tmp)
    for name in "${names[@]}"; do put "a/$name" one; done
    printf 'scan\0' >a/keys.pdf
    on a track "${names[@]}" keys.pdf
    syncs a b
    diff -r -x .git -x .strata a b
    b_has_all
    hasnt "$(on b status)" "stays on this machine"

    on a untrack token-usage.json
    rm a/token-usage.json a/draft.tmp
    echo two | tee -a b/token-usage.json >>b/memory/vendor/acme.md
    syncs b a b
    text_is a/memory/vendor/acme.md 'one|two'
    [ ! -e a/token-usage.json ]
    [ -e b/draft.tmp ]
    same "$(problems a)" "vanished draft.tmp"
}

@test "dot files and a client's configuration need consent, which shares no other file" {
    put "a/.claude/skills/it's/SKILL.md" skill
    printf 'logo\0' >a/.claude/skills/logo.png
    put a/mcp.json '{}'
    put b/.claude/skills/mine.md salary
    on a track .claude/skills/ --all
    on a track mcp.json
    syncs a b
    [ ! -e b/mcp.json ]
    hasnt "$(on b track 2>&1)" "left on the replica"
    same "$(problems b)" "unreceived .claude/skills/it's/SKILL.md .claude/skills/logo.png mcp.json"
    has "$(state_of b)" "it lacks .claude/"
    has "$(state_of b)" "mcp.json (not received"

    answer b accept
    b_has_all
    same "$(diff -r -x .git -x .strata a b)" "Only in b/.claude/skills: mine.md"
}

@test "a private file keeps its name, also while it is away" {
    put a/secrets.md shared
    put b/secrets.md salary
    on a track secrets.md
    syncs a b
    same "$(problems b)" "unreceived secrets.md"
    mv b/secrets.md away
    echo more >>a/secrets.md
    syncs a b
    [ ! -e b/secrets.md ]

    mv away b/secrets.md
    answer b untrack
    b_has_all
    text_is b/secrets.md salary
    text_is a/secrets.md 'shared|more'
}

@test "nothing is pending for an exception, a deleted file, or without --all" {
    join_hub c
    on c track ./
    on b track --except .notes/mine.md
    for name in mine gone; do put "a/.notes/$name.md" "$name"; done
    on a track .notes/
    syncs a b c
    same "$(problems b), $(problems c)" "unreceived .notes/gone.md, "
    rm a/.notes/gone.md
    syncs a
    b_has_all
}

@test "each obstacle is pending until it is gone" {
    put a/paused/old.md one
    syncs a b
    mkdir elsewhere
    ln -s ../elsewhere b/link
    ln -s MEMORY.md b/alias.md
    printf 'SQLite format 3\0' >b/index
    git init -q b/paused
    for name in link/a.md alias.md index paused/old.md; do put "a/$name" two; done
    syncs a b
    same "$(problems b | sort | xargs)" "unreceived index paused/old.md unshared alias.md unshared link/a.md"
    has "$(state_of b)" blocked

    rm -rf b/link b/alias.md b/index b/paused/.git
    b_has_all
    diff -r -x .git -x .strata a b
}

@test "to do without a file whose name is a link here leaves the link's target shared" {
    ln -s MEMORY.md b/alias.md
    put a/alias.md two
    syncs a b
    answer b untrack
    echo more >>b/MEMORY.md
    b_has_all
    text_is a/MEMORY.md 'memory|more'
}

@test "the watcher sees edits of a file that has arrived in a skipped folder" {
    put a/vendor/acme.md one
    on a track vendor/acme.md
    syncs a b
    (cd b && exec "$STRATA" watch) >watched 2>&1 3>&- &
    watcher=$!
    put b/first.md 1
    eventually grep -rq file:first.md b/.git/strata/log
    sleep 1 # until the events of that update have passed
    echo Mondays >>b/vendor/acme.md
    eventually grep -rq Mondays b/.git/strata/log
}

@test "a file waits for a nested repository that is in its way" {
    git init -q b/skills/weather
    put a/skills/weather/SKILL.md sunny
    syncs a b
    same "$(problems b)" "unreceived skills/weather/SKILL.md"
    rm -rf b/skills/weather/.git
    b_has_all
    text_is b/skills/weather/SKILL.md sunny
}

@test "a clash of names is pending until one file is renamed" {
    mount_folding_disk "$PWD/mac"
    git -C mac remote add origin "$PWD/hub"
    put mac/memory.md scratch
    on mac init --name mac
    on mac track ./ --all
    on mac sync origin --yes
    same "$(problems mac)" "unreceived MEMORY.md"
    has "$(state_of mac)" "MEMORY.md (not received)"

    mv mac/memory.md mac/scratch.md
    has "$(state_of mac)" "up to date"
    text_is mac/MEMORY.md memory
}

@test "files that stay by a rule of Strata or of another replica are named once, with a command that works" {
    put b/.gitignore '*.txt' '*.pyc' 'arch*/'
    syncs b a
    clone_skill
    for name in memory/vendor/acme.md archive/a.md "notes/it's day "{1..30}.txt; do put "a/$name" "$name"; done
    on a sync 2>said
    has "$(<said)" "skills/weather/ stays on this machine (nested repository)"
    has "$(<said)" "with 29 more in its folder"
    same "$(grep -c 'stays on' said)" 4
    put a/memory/day.md 1
    hasnt "$(on a sync 2>&1)" "stays on"

    follow_advice a
    hasnt "$(on a status)" "stays on"
    syncs a
    join_hub c
    on c track ./ --all
    diff -r -x .git -x .strata a c
}

@test "dependencies, caches, dot files and the user's own rules stay quiet" {
    put b/.gitignore '*.pyc' cache/
    put a/.gitignore secrets/ skills/weather/
    on a track --except memory/vendor
    syncs b a
    clone_skill
    for name in node_modules/a.js go/vendor/modules.txt py/pyvenv.cfg a.pyc cache/a .env secrets/a memory/vendor/a; do
        put "a/$name" "$name"
    done
    hasnt "$(on a sync 2>&1 && on a status)" "on this machine"
}

@test "a cloned skill is shared once its .git is gone" {
    clone_skill
    sleep 0.1 # a folder that has just changed is read again anyway
    syncs a
    try 0 -C a track --json
    json '.data.skipped == [{file: "skills/weather/", reason: "nested repository"}]'
    rm -rf a/skills/weather/.git
    syncs a b
    text_is b/skills/weather/SKILL.md sunny
}

@test "a local file with a shared text is tracked, or waits for consent" {
    for name in {a,b}/{.notes,vendor}/{equal,older}.md; do put "$name" "${name#?/}"; done
    on a track .notes/ vendor/ --all
    echo more | tee -a a/{.notes,vendor}/older.md
    syncs a b
    echo mine >>b/vendor/equal.md
    syncs b a
    diff -r a/vendor b/vendor
    text_is a/vendor/older.md 'vendor/older.md|more'
    same "$(problems b)" "unreceived .notes/equal.md .notes/older.md"
    has "$(on b pending)" "without your consent"
    answer b accept
    b_has_all
    text_is b/.notes/older.md '.notes/older.md|more'
}

@test "a file that was accepted or tracked by name follows deletions and renames" {
    git init -q a/clone
    for name in .notes/{gone,moved}.md token-usage.json clone/a.md; do put "a/$name" "$name"; done
    on a track .notes/{gone,moved}.md token-usage.json clone/a.md
    syncs a b
    answer b accept
    hasnt "$(on a track 2>&1)" "still shared"
    rm a/.notes/gone.md b/token-usage.json
    answer a delete
    syncs a b a
    rm b/clone/a.md
    mv b/.notes/moved.md b/
    answer b delete
    syncs b a
    same "$(find a b -name .git -prune -o -name .strata -prune -o -type f -name '*.*' -print | LC_ALL=C sort | xargs)" \
        "a/MEMORY.md a/moved.md b/MEMORY.md b/moved.md"
    b_has_all
}

@test "a dot file that moves to a name which is not shared is not deleted elsewhere" {
    put a/.notes/old.md 'a long note'
    on a track .notes/old.md
    syncs a b
    answer b accept
    mv b/.notes/{old,new}.md
    syncs b a
    [ -e a/.notes/old.md ]
    same "$(problems b)" "vanished .notes/old.md"
    on b track .notes/new.md
    syncs b a
    [ ! -e a/.notes/old.md ]
}

@test "a file that is tracked by name outlasts its whole directory" {
    put a/draft.tmp one
    on a track draft.tmp
    on a untrack ./
    echo two >>a/draft.tmp
    syncs a
    rm a/draft.tmp
    syncs a b
    text_is b/draft.tmp 'one|two'
}

@test "a name for credentials that has only arrived sends no login until that is allowed" {
    put a/cookies.json '{}'
    on a track cookies.json
    syncs a b
    put a/cookies.json '[]'
    syncs a b
    text_is b/cookies.json '[]'
    git -C b worktree add -q ../tree
    syncs tree
    put tree/cookies.json '["tree"]'
    put b/cookies.json '["login"]'
    syncs tree b a
    text_is a/cookies.json '[]'
    same "$(problems b)" "secret cookies.json"

    person 0 -C b track --allow-secret cookies.json
    put b/cookies.json '["later"]'
    syncs b a
    text_is a/cookies.json '["later"]'
}

@test "tracking a folder for credentials allows the edits of its files" {
    put a/secrets/plan.md one
    on a track secrets/plan.md
    syncs a b
    on b track secrets/ --all
    echo two >>b/secrets/plan.md
    syncs b a
    text_is a/secrets/plan.md 'one|two'
}

@test "a lock warns of a file that is not received, until its folder is declined" {
    put b/.state/one/n.txt 41
    on b track .state/ --all
    syncs b a
    has "$(on a lock count -- true 2>&1)" ".state/one/n.txt (here: not received)"
    answer a untrack-folder
    put b/.state/two/n.txt 1
    syncs b a
    same "$(problems a)" ""
    hasnt "$(on a lock count -- true 2>&1)" "did not follow"
}

@test "the advice of status keeps a token, and shares a name with brackets" {
    put a/token.json '{}'
    put 'a/key[1].json' '[]'
    has "$(on a status)" "strata track --except PATH"
    on a track --except token.json
    follow_advice a
    hasnt "$(on a status)" "--except"
    syncs a b
    same "$(echo b/*.json)" 'b/key[1].json'
}

@test "a folder is shared once its line has left info/exclude" {
    put a/.git/info/exclude drafts/
    put a/notes/drafts/plan.md plan
    sleep 0.1 # a folder that has just changed is read again anyway
    syncs a b a
    [ ! -e b/notes/drafts ]
    put a/.git/info/exclude '# nothing'
    syncs a b
    text_is b/notes/drafts/plan.md plan
}

@test "git clean deletes no accepted file elsewhere, and a deleted name stays tracked" {
    put a/.editorconfig one
    on a track .editorconfig
    syncs a b
    answer b accept
    git -C b clean -fq .editorconfig
    syncs b a
    text_is a/.editorconfig one

    answer b delete
    syncs b a
    [ ! -e a/.editorconfig ]
    b_has_all
    put a/.editorconfig one
    syncs a b
    text_is b/.editorconfig one
    b_has_all
}
