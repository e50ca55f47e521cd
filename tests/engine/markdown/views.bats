#!/usr/bin/env bats
# views.bats - an edit of a view removes only what a person removed.

load ../../support/helpers

setup() {
    program_alone
    in_workspace git
    git config user.name a && git config user.email a@example.org
}

# with_facts COUNT [OPTION]: api a1 = v1, and so on, in FACTS.md
with_facts() {
    { echo entity,attribute,value; seq "$1" | sed 's/.*/api,a&,v&/'; } | strata import - --format csv >/dev/null
    strata view add facts "${@:2}" >/dev/null
}

with_tasks() {
    for title in "dig the well" "lay the pipe" "fit the pump" "test the water" "paint the lid"; do
        strata add "$title" >/dev/null
    done
    strata view add queue "$@" >/dev/null
}

values() {
    strata status >/dev/null
    strata export | jq -r 'select(.entity == "api") | .value' | xargs
}

states() {
    strata list --all --json | jq -r '.data[].state' | xargs
}

case_id() {
    strata pending --json | jq -er '.data.pending | select(length == 1) | .[0].id'
}

@test "a line that is not understood changes nothing, and its number is reported" {
    with_tasks
    sed -i 's/\[ \] \[seq:2\]/[?] [seq:2]/; s/\[seq:4\]/[seq:4] [priority:9]/; 1i # Work' QUEUE.md
    try 0 list
    has "$stderr" "QUEUE.md, line 4 was not read: an unknown kind of checkbox"
    has "$stderr" "QUEUE.md, line 6 was not read: a tag"
    same "$(states)" "ready ready ready ready ready"
    has "$(sed '1,/strata:end/d' QUEUE.md)" "- [?] [seq:2] lay the pipe"
}

@test "an edit keeps the spelling of the words around it, and one changed character counts" {
    strata fact set api a 'run __init__.py on 80' && strata fact set api b 'log_' && strata fact set api c x
    strata view add facts
    sed -i 's/__/**/g; s/on 80/on \\[81]/; s/log_/log*/; s/| x |/| ^1\\.5$ |/' FACTS.md
    same "$(strata fact get api a) $(strata fact get api b)" 'run __init__.py on [81] log*'
    same "$(strata fact get api c)" '^1\.5$'
}

@test "a row with too few or too many cells is no fact, and neither is a row of another table" {
    with_facts 2
    sed -i 's/| v1 |/| v9 | a note |/; s/| api \(| a2.*\)/\1 |/
        $ i | port | 80 |\n\n| Name | Age | Town |\n|-|-|-|\n| Eve | 7 | Ulm |' FACTS.md
    try 1 fact get x port
    has "$stderr" "FACTS.md, line 6 was not read: expected | entity | attribute | value |"
    same "$(strata export | grep -c entity) $(values)" "2 v1 v2"
    has "$(cat FACTS.md)" "a note"
}

@test "lines stay if other text stands in their place" {
    with_facts 5
    sed -i '/a2/d; /a3/c (the rest as before)' FACTS.md
    sed -i '/a5/d' FACTS.md
    try 0 status
    has "$stderr" "kept 2 missing facts, because unrecognised text (line 5)"
    same "$(values)" "v1 v2 v3 v4"
}

@test "lines stay if the file says the same elsewhere" {
    with_tasks
    sed -i '/seq:[124]/d' QUEUE.md
    printf '\n## Later\n\n- [ ] [seq:1] renamed\n\n| Lay the **pipe** | todo |\n' >>QUEUE.md
    same "$(states)" "ready ready ready cancelled ready"
}

@test "another view in the file does not keep a line" {
    with_facts 2
    strata view add facts --entity api --file FACTS.md
    sed -i '/| api | a1/d' FACTS.md
    same "$(values)" v2
}

@test "a copied row with its id does not replace the original" {
    with_facts 1
    sed -i '/a1/{h; s/a1/b1/; G}' FACTS.md
    try 0 fact get api a1
    has "$stderr" "a new line is written without an id"
}

@test "three missing facts are removed; more are one case for a person" {
    with_facts 9
    sed -i '/| a[123] /d' FACTS.md
    same "$(values)" "v4 v5 v6 v7 v8 v9"
    sed -i '/| a[4-7] /d; s/v9/new/' FACTS.md
    cp FACTS.md ../edited
    try 0 status
    has "$stderr" "FACTS.md: 4 facts went missing"
    cp ../edited FACTS.md # an editor saves it again
    same "$(values)" "v4 v5 v6 v7 v8 new"
    try 2 resolve "$(case_id)" --value yes
    try 0 resolve --all --take latest
    same "$(values)" "v4 v5 v6 v7 v8 new"
    same "$(grep -c '^| api' FACTS.md)" 6
    # a value that was written since the edit is not removed with the others
    sed -i '/| a[4-7] /d' FACTS.md
    strata fact set api a4 later
    try 0 resolve "$(case_id)" --take 1
    hasnt "$(cat FACTS.md)" v5
    has "$(cat FACTS.md)" "| a4 | later |"
}

@test "many missing tasks are one case; finished tasks leave the list without one" {
    with_tasks
    strata claim 2 --agent bob
    sed -i '/seq:/d' QUEUE.md
    same "$(states)" "ready claimed ready ready ready"
    try 0 resolve "$(case_id)" --take 1
    same "$(states)" "cancelled claimed cancelled cancelled cancelled"
    sed -i '$ i - [x] a\n- [x] b\n- [x] c\n- [x] d' QUEUE.md
    strata status
    sed -i '/\[x\]/d' QUEUE.md
    same "$(strata pending)" "nothing is pending"
    hasnt "$(cat QUEUE.md)" "[x]"
}

@test "another copy sees the case, and cannot remove the lines" {
    with_facts 4
    sed -i '/^| api/d' FACTS.md
    strata status
    mkdir ../other && cd ../other && strata init --new --name pi && strata merge-state ../work --adopt
    try 2 resolve "$(case_id)" --take 1
    has "$stderr" "on the replica where the file was edited"
    try 0 resolve "$(case_id)" --take 2
}

@test "without any comment the block is found again, and a person decides about a missing line" {
    printf 'before\n' >FACTS.md
    with_facts 4
    printf '\nbehind\n' >>FACTS.md
    sed -i 's/ *<!--.*-->//; s/v2/new/; /a3/d' FACTS.md
    same "$(values)" "v1 new v3 v4"
    same "$(sed '/strata:begin/,/strata:end/d' FACTS.md | xargs)" "before behind"
    case_id
}

@test "a formatted view that is cut off loses nothing, and is there once" {
    with_facts 3
    sed -i '1G; s/---/ :-- /g; s/-->$/& |/; /a3/,$d' FACTS.md
    same "$(values)" "v1 v2 v3"
    same "$(grep -c '| a1' FACTS.md)" 1
}

@test "a view keeps the encoding in which it was saved" {
    strata fact set api town Köln
    printf 'Grüße\n' >FACTS.md
    strata view add facts
    for encoding in UTF-32 UTF-16; do
        sed "s/Köln/& $encoding/; s/\$/\r/" FACTS.md | iconv -f UTF-8 -t $encoding >../saved
        cp ../saved FACTS.md
        has "$(strata fact get api town)" "Köln $encoding"
        iconv -f $encoding -t UTF-8 FACTS.md | sed -n 's/\r$//p' >../saved
        same "$(grep -c 'Grüße\|Köln' ../saved)" 2
        cp ../saved FACTS.md
    done
}

@test "a new task takes its wrapped title, its fields, its text and its parent" {
    with_tasks
    sed -i '$ i \  - [in review] buy\n    the paint\n    - Blocked by: #1 and #2\n    - Priority: high\n\n    green or blue' QUEUE.md
    try 0 show 6 --json
    json '.data | .title == "buy the paint" and .depends == [1, 2] and .priority == 1 and .data == "green or blue"'
    json '.data | .state == "in_review" and .parent == 5'
    same "$(sed '1,/strata:end/d' QUEUE.md)" ""
}

@test "remarks and comments at an existing task stay in the file" {
    with_tasks
    sed -i 's/the well/& <!-- ask Eve -->/; /seq:2/a \  - copper\n' QUEUE.md
    same "$(strata list --json | jq -c '[.data[0,1].title]')" '["dig the well","lay the pipe"]'
    same "$(sed '1,/strata:end/d' QUEUE.md)" $'<!-- ask Eve -->\n- copper'
}

@test "the line about omitted tasks does not become a part of the last title" {
    seq 10001 | sed 's/^/- [ ] task /' | strata import - --format queue
    strata view add queue
    cp QUEUE.md ../before
    sed -zi 's/\n_There are \(more[^_]*\)_/ *There are\n  \1*/' QUEUE.md
    run ! cmp -s QUEUE.md ../before
    try 0 show 1
    cmp QUEUE.md ../before
}

@test "dots in the form of an item remove nothing, and add nothing" {
    with_facts 3
    with_tasks
    sed -i '/| a2 /c | ... | ... | ... |' FACTS.md
    sed -i '/seq:4/d; /seq:5/c - [ ] … (2 more)' QUEUE.md
    same "$(values) $(states)" "v1 v2 v3 ready ready ready ready ready"
}

@test "names in bold or as code are the same names, with and without ids" {
    with_facts 2
    strata fact add api tag x
    for ids in '' 's/ <!--.*//'; do
        sed -i "s/^| api | \([a-z0-9]*\)/| **api** | \`\1\`/; $ids" FACTS.md
        try 0 fact get api a1
        same "$stderr$(values)" "v1 v2 x"
    done
}

@test "a task that is typed again in other words is not cancelled" {
    with_tasks
    sed -i 's/.*seq:1.*/- [x] Dig the well./; s/seq:2\]/seq:2/; s/.*seq:4.*/- [ ] test the water today/' QUEUE.md
    same "$(strata list --all --json | jq -r '.data | sort_by(.seq)[:5][].state' | xargs)" "done ready ready ready ready"
}

@test "a field needs no bullet, but a wrapped title is no field" {
    strata add "print Status: done"
    with_tasks
    sed -i 's/print /print\n  /; /seq:3/a \  Blocked by: 2' QUEUE.md
    same "$(states)" "ready ready waiting ready ready ready"
    has "$(cat QUEUE.md)" $'[depends:2] lay the pipe\n'
}

@test "a new task can be the parent of a new task" {
    strata view add queue
    sed -i '$ i - [ ] a\n  - [ ] b\n    - [ ] c\n  - [ ] d\n- [ ] e' QUEUE.md
    same "$(strata list --json | jq -c '[.data | sort_by(.seq)[].parent]')" '[null,1,2,1,null]'
}

@test "view render does not deny the edit that it has recorded" {
    with_facts 1
    sed -i s/v1/new/ FACTS.md
    try 0 view render
    has "$stderr" "1 edited line was recorded"
    same "$output" "the views are up to date"
}

# merged FILE OURS THEIRS [COMMAND...]: sed edits the file on two branches. The command runs before our commit.
merged() {
    strata init --git-merge "$1"
    git add "$1" && git commit -qm base && git checkout -qb side
    sed -i "$3" "$1" && git commit -qam theirs && git checkout -q -
    sed -i "$2" "$1" && "${@:4}" && git commit -qam ours
    git merge -q --no-edit side
}

tidy='s/ <!-- [0-9a-f]* -->//; s/^| \([^|]*\)| \([^|]*\)|/|  \2 |  \1 |/; s/---/ :-: /g'

@test "a merge: one branch is reformatted" {
    with_facts 3 --committed
    merged FACTS.md 's/v1/ours/; /a2/d' "$tidy; s/v3/theirs/"
    same "$(values) $(strata pending)" "ours theirs nothing is pending"
}

@test "a merge: the other branch was rendered again meanwhile" {
    with_facts 3 --committed
    merged FACTS.md 's/v1/ours/; /a2/d' "$tidy; s/v3/theirs/" strata view render
    same "$(values) $(strata pending)" "ours theirs nothing is pending"
}

@test "a merge: escaped, wrapped and unreadable tasks" {
    with_tasks --committed
    merged QUEUE.md '/seq:1/s/\[ \]/[x]/' '/seq:3/s/\[ \]/[?]/; /seq:5/d; /^-/{s/^-/*/; s/\[/\\[/g; s/ the/\n  the/}'
    same "$(states)" "done ready ready ready cancelled"
}

@test "a merge: many lines are missing on one branch" {
    with_facts 5 --committed
    merged FACTS.md 's/v1/ours/' '/| a[2-5] /d'
    same "$(values)" "ours v2 v3 v4 v5"
    case_id
}

@test "a merge: many lines are missing on one branch, and the other was rendered again" {
    with_facts 5 --committed
    merged FACTS.md 's/v1/ours/' '/| a[2-5] /d' strata view render
    same "$(values)" "ours v2 v3 v4 v5"
    case_id
}

@test "a merge: a box is ticked on a reformatted branch, and the other was rendered again" {
    with_tasks --committed
    merged QUEUE.md '/seq:1/s/\[ \]/[x]/' '/seq:3/s/\[ \]/[✓]/; s/^-/*/' strata view render
    same "$(states)" "done ready done ready ready"
}

@test "a merge: our branch has lost all comments" {
    with_facts 4 --committed
    merged FACTS.md 's/ *<!--.*-->//; s/v1/ours/' 's/v3/theirs/'
    same "$(values) $(grep -c '| a2' FACTS.md)" "ours v2 theirs v4 1"
}

@test "a merge: a branch without comments does not bring old values back" {
    with_facts 4 --committed
    merged FACTS.md 's/v1/ours/' 's/ *<!--.*-->//' strata view render
    same "$(values) $(strata pending)" "ours v2 v3 v4 nothing is pending"
}
