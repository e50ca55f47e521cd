#!/usr/bin/env bats
# accidents.bats - texts that are no edit, replicas that join, and files that are created again.
# api/files/test_lib_decision.c has the rules as tables.

load ../../../support/helpers
load ../../../support/shared_directory

setup_file() {
    make_hub
}

setup() {
    two_clones
    put a/M.md '# Memory' '- port: 80' '- tea'
    on a track ./
    on b track ./
    syncs a b
}

# answer_file REPLICA NAME: as `answer`, but for the first item about a file that has this answer
answer_file() {
    local words
    mapfile -t words < <(on "$1" pending --json | jq -r --arg name "$2" \
        'first(.data.cases[] | select(.kind == "file") | .answers[] | select(.name == $name)) | .argv[]')
    on "$1" "${words[@]}"
}

nothing_pending() {
    same "$(on a pending)$(on b pending)" "nothing is pendingnothing is pending"
}

# --- no edits ---------------------------------------------------------------------------------------

@test "conflict markers stay local, also after a commit, until they are removed or taken" {
    put b/M.md '# Memory' '<<<<<<< HEAD' '- port: 80' ======= '- port: 90' '>>>>>>> theirs' '- tea'
    commit_all b
    has "$(STRATA_TRACE=1 on b status 2>&1)" "files: M.md: hold: it has new conflict markers"
    on b append M.md '- milk'
    syncs b a
    text_is a/M.md '# Memory|- port: 80|- tea|- milk'
    same "$(problems b)" "markers M.md"

    cp b/M.md marked
    sed -i '/^[<=>]/d; /80/d' b/M.md
    syncs b a
    text_is a/M.md '# Memory|- port: 90|- tea|- milk'
    nothing_pending

    cp marked b/M.md
    answer b take
    syncs b a
    cmp marked a/M.md
}

@test "files from a backup roll nothing back, unless the operator wants that" {
    put a/old.md one
    syncs a b
    cp -a b/M.md b/old.md .
    echo '- milk' >>a/M.md
    rm a/old.md
    syncs a b
    cp -a M.md old.md b/
    syncs b a
    text_is a/M.md '# Memory|- port: 80|- tea|- milk'
    [ ! -e a/old.md ]
    same "$(problems b)" "old M.md old.md"
    answer b restore
    diff -r -x .git -x .strata a b

    cp -a M.md old.md b/
    answer b take
    syncs b a
    cmp M.md a/M.md
    text_is a/old.md one
}

@test "a pull of a line that came and went unseen brings nothing back, also if an edit follows" {
    put a/N.md one
    syncs a b
    commit_all a
    git -C a push -q
    git -C b fetch -q
    git -C b reset -q --hard '@{u}'
    on b sync -q
    echo '- plumber' | tee -a a/M.md >>a/N.md
    syncs a
    GIT_COMMITTER_DATE="$(($(date +%s) + 60)) +0000" commit_all a
    git -C a push -q
    sed -i /plumber/d a/M.md a/N.md
    syncs a b
    git -C b pull -q
    echo '- later' >>b/M.md
    syncs b a
    text_is a/M.md '# Memory|- port: 80|- tea|- later'
    cmp a/M.md b/M.md
    text_is b/N.md one
    nothing_pending
}

@test "a sparse checkout deletes nothing elsewhere" {
    put a/notes/day.md one
    commit_all a
    syncs a b
    git -C a sparse-checkout set src
    syncs a b
    text_is b/notes/day.md one
    same "$(problems a)" "vanished notes/day.md"
    git -C a sparse-checkout disable
    nothing_pending
}

@test "a template that is written during a mass deletion replaces nothing" {
    for i in {1..12}; do put "a/notes/$i.md" "note $i"; done
    syncs a b
    rm -r b/notes
    put b/M.md '# Memory' 'Nothing yet.'
    syncs b
    put b/notes/1.md blank
    echo more >>b/M.md
    syncs b a
    text_is a/M.md '# Memory|- port: 80|- tea'
    text_is a/notes/1.md 'note 1'
    same "$(problems b | grep -c ^rewritten)" 2

    on b track ./
    diff -r -x .git -x .strata a b
    grep -rq 'Nothing yet' b/.git/strata/views/aside
    nothing_pending
}

# --- joining ----------------------------------------------------------------------------------------

# c tracks its files before the records of a come, and d after.

@test "a fresh clone adds nothing old, offers what was never shared, and keeps its own edit" {
    put a/N.md '# Notes' '- port: 70' '- tea' '- host: elm'
    commit_all a
    git -C a push -q
    join_hub c
    put a/N.md '# Notes' '- port: 80' '- tea' '- host: elm'
    syncs a
    sed -i /tea/d a/N.md
    syncs a

    on c track ./
    echo '- from c' >>c/N.md
    syncs c a
    text_is a/N.md '# Notes|- port: 80|- host: elm|- from c'
    cmp a/N.md c/N.md
    same "$(problems a)" "offered N.md"

    join_hub d
    on d track ./
    cmp a/N.md d/N.md

    answer_file a add
    text_is a/N.md '# Notes|- port: 80|- port: 70|- host: elm|- from c'
    same "$(problems a)" ""
}

@test "any replica undoes a combination in one step, and later edits stay" {
    join_hub c
    put a/state.json '{"name": "Moss", "runs": 7}'
    syncs a
    put c/M.md '# Memory' 'Nothing yet.'
    put c/state.json '{"name": "", "first": true}'
    on c track ./
    syncs c a
    grep -q 'Nothing yet' a/M.md
    same "$(problems a | sort | xargs)" "combined M.md combined state.json"
    has "$(on a pending --json | jq -c '.data.cases[].evidence.shown')" '+Nothing yet.'

    sed -i 's/80/90/' a/M.md
    on a track --without-joined ./
    syncs a b c
    for replica in a b c; do
        text_is $replica/M.md '# Memory|- port: 90|- tea'
        same "$(jq -c . $replica/state.json)" '{"name":"Moss","runs":7}'
    done
    nothing_pending
    try 1 -C a track --without-joined ./
}

@test "a replica that tracks after its first sync is asked too, and two that create a file are not" {
    put a/day.md '# Day' '- of a'
    put b/day.md '# Day' '- of b'
    syncs a b a
    nothing_pending

    join_hub c
    put c/day.md '# Day' '- of c'
    on c track day.md
    syncs c a
    answer_file a keep
    syncs a c
    same "$(sort c/day.md | paste -sd'|')$(problems c)" '# Day|- of a|- of b|- of c'
}

@test "long joining texts that are left out or undone are no large removal" {
    join_hub c
    put a/N.md shared
    syncs a
    seq -f '- committed %g' 30 >c/N.md
    commit_all c
    seq -f '- template %g' 30 >c/M.md
    on c track ./
    syncs c a
    on a track --without-joined ./
    syncs a b
    nothing_pending
}

@test "a fresh clone does not bring back a deleted file" {
    put a/draft.md committed
    commit_all a
    git -C a push -q
    join_hub c
    put a/draft.md shared
    syncs a
    rm a/draft.md
    syncs a
    join_hub d
    on d track ./
    on c track ./
    syncs d c a
    [ ! -e a/draft.md ]
    same "$(problems c), $(problems d)" "held draft.md, held draft.md"
}

@test "a clone's file that was deleted before tracking is asked about, and a new one is not" {
    join_hub c
    put c/gone.md one
    put c/dropped.md two
    commit_all c
    git -C c push -q
    join_hub d
    git -C c rm -q dropped.md
    git -C c commit -qm less
    rm c/gone.md
    on c track ./
    put d/new.md three
    commit_all d
    on d track ./
    syncs d c c
    same "$(cd c && echo *.md)" "M.md new.md"
    same "$(problems c)" "vanished dropped.md gone.md"

    on c track gone.md
    answer c delete
    syncs c d
    same "$(cd d && echo *.md)$(problems c)" "M.md gone.md new.md"
}

@test "a clone's edit before it tracks is taken from HEAD" {
    commit_all a
    git -C a push -q
    join_hub c
    put a/M.md '# Memory' '- tea' '- milk'
    syncs a c
    echo '- of c' >>c/M.md
    on c track ./
    syncs c a
    text_is a/M.md '# Memory|- tea|- milk|- of c'
    same "$(problems a)" "combined M.md"

    sed -i '/of c/d' a/M.md
    syncs a b
    nothing_pending
}

@test "a join's conflict names both replicas, and undoing the join keeps a later value" {
    join_hub c
    put a/s.json '{"name": "Moss", "runs": 1}'
    syncs a
    put c/s.json '{"name": "", "runs": 0}'
    on c track ./
    syncs c a
    has "$(on a pending)" ') a: 1'

    sed -i 's/"runs": 0/"runs": 7/' a/s.json
    on a track --without-joined ./
    syncs a b
    same "$(jq -c . b/s.json)" '{"name":"Moss","runs":7}'
    nothing_pending
}

@test "a copy with its modification time is the base of later edits" {
    printf '%s\n' '- tmp' '- [ ] pay' >>a/M.md
    on a status
    cp -p a/M.md b/M.md
    on b status
    sed -i '/tmp/d; s/\[ \]/[x]/' a/M.md
    syncs a b a
    text_is a/M.md '# Memory|- port: 80|- tea|- [x] pay'
    nothing_pending
}

@test "a save that may be such a copy is listed" {
    echo '- tmp' | tee -a a/M.md >>b/M.md
    on a status
    sed -i /tmp/d a/M.md
    syncs b a
    text_is a/M.md '# Memory|- port: 80|- tea|- tmp'
    syncs a a
    same "$(listed a)" '# Memory|- port: 80|- tea|- tmp'
}

# copy_each_save COMMAND...
copy_each_save() {
    for line in one two; do
        echo "- $line" >>a/M.md
        sleep 0.02 # so a kept time differs from that of the copying
        "$@" a/M.md b/M.md
        syncs b
    done
    echo '- three' >>a/M.md
    syncs a b a
}

@test "lines that another tool copies with their time appear once" {
    copy_each_save cp -p
    text_is a/M.md '# Memory|- port: 80|- tea|- one|- two|- three'
    nothing_pending
}

@test "several lines that may be a plain copy stay twice, and are pending" {
    copy_each_save cp
    text_is a/M.md '# Memory|- port: 80|- tea|- one|- two|- one|- two|- three'
    same "$(problems a)" "guessed M.md"
    has "$(listed a)" '# Memory|- port: 80|- tea|- one|- two|- three'
}

# --- a save removes only what its file showed -------------------------------------------------------

@test "a new file takes nothing from a namesake that is restored or created meanwhile" {
    rm a/M.md
    syncs a b
    on a track M.md
    echo '- bins' >>b/M.md
    syncs a b a
    same "$(sort a/M.md | paste -sd'|')" '# Memory|- bins|- port: 80|- tea'

    rm a/M.md
    syncs a b
    put a/M.md '- tea' '- of a'
    put b/M.md '- of b'
    syncs a b a
    same "$(sort a/M.md | paste -sd'|')" '- of a|- of b|- tea'
    cmp a/M.md b/M.md
}

@test "neither append nor view render brings back a deleted file" {
    rm a/M.md
    on a append M.md '- bins'
    syncs a b
    text_is b/M.md '- bins'
    nothing_pending

    put a/notes.rst one
    on a track notes.rst
    rm a/notes.rst
    on a view render
    [ ! -e a/notes.rst ]
}

@test "lines that moved to another file are not put back, with a read mark or without" {
    for mark in true "on a track --seen M.md --agent ann"; do
        $mark
        echo "- paid $RANDOM" >>b/M.md
        syncs b a
        cat a/M.md >>a/archive.md
        put a/M.md "- start $RANDOM"
        cp a/M.md saved
        on a --agent ann status
        cmp saved a/M.md
        syncs a b
    done
    same "$(listed a)" ""
}

# --- alarms -----------------------------------------------------------------------------------------

@test "no alarm for a field of the first text, or for the writer's own line" {
    sed -i 's/port: 80/port: 81/' b/M.md
    on b --agent box append M.md '- box: idle'
    sed -i 's/box: idle/box: at work on the plan/' b/M.md
    on b --agent box status
    text_is b/M.md '# Memory|- port: 81|- tea|- box: at work on the plan'
    same "$(listed b)" ""
}

@test "no alarm for a comma, or for lines that a read mark covered" {
    put a/s.json '{' '  "b": 1' '}'
    syncs a b
    put b/s.json '{' '  "b": 1,' '  "a": 1' '}'
    syncs b a

    echo '- host: elm' >>a/M.md
    syncs a b
    on b track --seen M.md --agent bob
    sed -i 's/tea/coffee/; s/elm/oak/' b/M.md
    on b --agent bob status
    same "$(listed b)" ""
}
