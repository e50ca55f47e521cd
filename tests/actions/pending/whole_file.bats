#!/usr/bin/env bats
# whole_file.bats - the conflicts of one file: how `pending` shows them, and `resolve --file`.

load ../../support/pending

setup() {
    program_alone
    export GIT_CONFIG_NOSYSTEM=1 GIT_CONFIG_GLOBAL=/dev/null # a Git user would be the author
    in_workspace
}

replica() { # NAME
    mkdir "../$1"
    strata -C "../$1" init --new --name "$1"
    strata -C "../$1" merge-state .
    strata -C "../$1" track ./
}

# Each word is a line, with an unchanged line after it.
notes() { # WORD...
    local number=0 word
    for word; do
        printf 'The day is %s\nPlace %d\n' "$word" $((++number))
    done
}

# save FOLDER FILE: takes the text from standard input
save() {
    cat >"../$1/$2"
    strata -C "../$1" status >/dev/null
}

# Each file gets two conflicts, and pi's saves are the later ones. The replica box has none of them.
two_conflicts() { # FILE...
    for file; do notes Monday Tuesday >"./$file"; done
    strata track ./
    replica pi
    replica box
    for file; do notes Wednesday Thursday | save work "$file"; done
    for file; do notes Friday Saturday | save pi "$file"; done
    strata merge-state ../pi
}

command_for_file() { # NAME
    strata pending --json | jq -r --arg name "$1" '.data.cases[0].whole_file.answers[] | select(.name == $name).command'
}

give() { # STATUS COMMAND
    eval "try $1 ${2#strata}"
}

@test "a file is listed once, and one printed command keeps a replica's versions throughout" {
    two_conflicts a.md b.md
    try 0 pending
    same "$(grep -v '^ ' <<<"$output" | grep . | cut -d ' ' -f 1-4)" $'a.md has 2 conflicts\nb.md has 2 conflicts'
    same "$(grep -c ') ann on desk.*: The day is Thursday$' <<<"$output")" 2
    same "$(grep -c ') ann on pi.*: The day is Friday$' <<<"$output")" 2

    give 0 "$(sed -n 's/^  > Keep the versions from desk: \(.* a.md .*\)/\1/p' <<<"$output")"
    has "$output" "settled 2 in a.md with the versions from desk"
    same "$(cat a.md)" "$(notes Wednesday Thursday)"

    try 0 pending --json
    json '[.data.cases[].subject] == ["b.md", "b.md"]'
    give 0 "$(command_for_file latest)"
    same "$(cat b.md)" "$(notes Friday Saturday)"
    nothing_waits
}

@test "the members of a JSON file; a path may look like an option" {
    echo '{"host": "a", "size": 0, "port": 1}' >./-x.json
    strata track ./
    replica pi
    echo '{"host": "b", "size": 5, "port": 2}' | save work -x.json
    echo '{"host": "c", "size": 0, "port": 3}' | save pi -x.json
    strata merge-state ../pi

    try 0 pending
    has "$output" '/port was changed concurrently'
    has "$output" ') ann on pi, in the file: 3'
    has "$output" ') ann on desk: 2'
    give 0 "$(command_for_file from-desk)"
    same "$(jq -cS . <./-x.json)" '{"host":"b","port":2,"size":5}'
    nothing_waits
}

@test "each conflict has its context and its original text" {
    two_sections() { printf '# Ops\n\n- Staging\n  - emptied on %s\n\n# People\n\n- Ida is in %s\n' "$@"; }
    two_sections Monday Oslo >a.md
    strata track ./
    replica pi
    two_sections Friday Rome | save work a.md
    two_sections Sunday Bern | save pi a.md
    strata merge-state ../pi

    try 0 pending
    has "$output" $'    context:\n      | # Ops\n      | - Staging\n    original:   - emptied on Monday\n'
    has "$output" $'    context: # People\n    original: - Ida is in Oslo\n'
}

@test "the merge's own text is labelled so, and is no replica's version" {
    echo '{"port": 1, "mail": {}}' >a.json
    strata track ./
    replica pi
    echo '{"port": 2, "mail": {"sent": ["ida"]}}' | save work a.json
    echo '{"port": 3, "mail": {"sent": ["olaf"]}}' | save pi a.json
    strata merge-state ../pi

    try 0 pending --json
    json 'any(.data.cases[].answers[]; .label == "Keep the file as it is merged now")'
    json 'any(.data.cases[].evidence; has("original") | not)'
    try 0 pending
    has "$output" ') as merged: ["ida",'
    hasnt "$output" strata-merge
    hasnt "$output" "(settles"
    give 0 "$(command_for_file from-pi)"
    same "$(jq -c . a.json)" '{"port":3,"mail":{"sent":["olaf"]}}'
}

@test "a conflict without a version of the replica stays open, and the answer says so" {
    notes Monday Tuesday >a.md
    strata track ./
    replica pi
    replica box
    notes Wednesday Thursday | save work a.md
    notes Friday Tuesday | save pi a.md
    notes Monday Sunday | save box a.md
    strata merge-state ../pi
    strata merge-state ../box

    try 0 pending
    has "$output" "> Keep the versions from desk: "
    has "$output" "> Keep the versions from pi (settles 1 of 2): "
    try 0 resolve --file a.md --from pi
    has "$stderr" "1 still open, because pi has no version there"
    hasnt "$(cat a.md)" Wednesday

    try 1 resolve --file a.md --from pi
    has "$stderr" "no conflict in a.md has exactly one version from pi"
    try 0 pending --json
    json '.data.cases | length == 1 and (.[0] | has("whole_file") | not)'
    json '[.data.cases[0].evidence.items[].replica] | sort == ["box", "desk"]'
}

@test "of two versions from one replica name, neither is taken" {
    notes Monday Tuesday >a.md
    strata track a.md
    cp -r . ../other
    notes Wednesday Thursday | save work a.md
    notes Friday Saturday | save other a.md
    strata merge-state ../other

    try 0 pending --json
    json '[.data.cases[0].evidence.items[].replica] == ["desk", "desk"]'
    json '[.data.cases[0].whole_file.answers[].name] == ["latest"]'
    try 1 resolve --file a.md --from desk
}

@test "a printed command does not settle versions that came later" {
    two_conflicts a.md
    late=$(command_for_file from-pi)
    notes Sunday Tuesday | save box a.md
    strata merge-state ../box

    before=$(cat a.md)
    give 3 "$late"
    has "$stderr" "the conflicts in a.md have changed"
    same "$(cat a.md)" "$before"
    give 0 "$(command_for_file from-pi)"
    same "$(cat a.md)" "$(notes Friday Saturday)"
    give 1 "$late"
    has "$stderr" "a.md has no conflicts"
}

@test "in the text a file counts once towards the limit, and has at most ten conflicts" {
    notes old{1..12} >many.md
    notes old >one.md
    strata track ./
    replica pi
    notes here{1..12} | save work many.md
    notes there{1..12} | save pi many.md
    notes here | save work one.md
    notes there | save pi one.md
    strata merge-state ../pi

    try 0 pending --limit 2
    has "$output" "many.md has 12 conflicts"
    has "$output" "... and 2 more"
    has "$output" "one.md: "
    try 0 pending --limit 1
    hasnt "$output" "one.md"
    try 0 pending --limit 0
    same "$(grep -c ') ann on pi' <<<"$output")" 13
    try 0 pending --limit 2 --json
    json '.data | .more and (.cases | length == 2) and .cases[0].whole_file.count == 12'
}

@test "a long version is shown from where the versions differ, and stays text" {
    echo 'text: old' >a.yaml
    strata track ./
    replica pi
    long() { printf 'text: |\n' && printf '  %s\n' {1..20} "$1" {101..120}; }
    long $'here\xe2\x80\xae' | save work a.yaml
    long '> there' | save pi a.yaml
    strata merge-state ../pi

    try 0 pending
    has "$output" $'(lines 22 to 29 of 42):\n    |   here'
    has "$output" $'(lines 22 to 29 of 42):\n    |   > there'
    hasnt "$output" '|   120'
    hasnt "$output" $'\xe2\x80\xae'
    try 0 pending "$(strata pending --json | jq -r '.data.cases[0].id')"
    same "$(grep -c -E '^    \|   (1|120)$' <<<"$output")" 4
}

@test "each version of a script is a diff from the original, or else from its rival" {
    script() { printf '%s\n' '#!/bin/sh' {2..99} "$1" {101..199} "${@:2}"; }
    script noon >tide
    strata track ./ --all
    replica pi
    strata -C ../pi track ./ --all
    script dawn | save work tide
    script dusk '> end' | save pi tide
    echo 'x = 1' | save work new.py
    echo 'x = 2' | save pi new.py
    strata merge-state ../pi

    try 0 pending
    has "$output" "$(printf '    | %s\n' '@@ -97,7 +97,7 @@' ' '{97..99} -noon +dawn ' 101')"
    has "$output" "$(printf '    | %s\n' -noon +dusk ' '{101..103} '@@ -197,3 +197,4 @@' ' '{197..199} '+> end')"
    has "$output" $'| -x = 1\n    | +x = 2'
    has "$output" $'| -x = 2\n    | +x = 1'
    hasnt "$output" '#!/bin/sh'
    try 0 pending --json
    json '.data.cases[] | select(.subject == "tide").evidence | [.original, .shown[].text] | all(startswith("#!"))'
}

@test "wrong calls change nothing" {
    two_conflicts a.md
    for words in "" "--take 1" "--value x" "--seen" "--from pi --take latest" "--from pi --all" "--from pi c0" \
        "--from pi --under api" "--from pi --link"; do
        # shellcheck disable=SC2086 # a list of words
        try 2 resolve --file a.md $words
    done
    try 2 resolve --all --take latest --from pi
    try 2 resolve --all --take latest --checksum 0
    try 0 pending --json
    json '.data.total == 2'
}

@test "--file counts from the top, unless the path is absolute or begins with a dot" {
    mkdir sub
    two_conflicts a.md b.md c.md sub/a.md
    try 0 -C sub resolve --file a.md --from pi --json
    json '.data.file == "a.md"'
    try 1 -C sub resolve --file a.md --from pi
    has "$stderr" "give sub/a.md"

    for path in ./a.md ../b.md "$PWD/c.md"; do
        try 0 -C sub resolve --file "$path" --from pi
    done
    hasnt "$(cat ./*.md sub/a.md)" Wednesday
}

@test "conflicts are listed by file and position, also after an answer" {
    # The later a place is in the file, the earlier it is changed.
    json_with() { printf '{"z": %s, "m": {"y": %s, "b": %s}, "a": %s}\n' "$@"; }
    notes 1 1 1 1 1 | tee a.md >z.md
    json_with 1 1 1 1 >m.json
    strata track ./
    replica pi
    for side in work:2 pi:3; do
        n=${side#*:}
        notes "${n}a" "${n}b" "${n}c" "${n}d" "${n}e" | save "${side%:*}" z.md
        json_with "${n}1" "${n}2" "${n}3" "${n}4" | save "${side%:*}" m.json
        notes "${n}f" 1 "${n}g" 1 "${n}h" | save "${side%:*}" a.md
    done
    strata merge-state ../pi

    order() { strata pending --json | jq -r '[.data.cases[].evidence.items[0].value[-1:]] | join("")'; }
    same "$(order)" fgh1234abcde
    same "$(strata track --shared --json | jq -c '[.data.files[].conflicts[]]')" "$(strata pending --json | jq -c '[.data.cases[].id]')"

    strata resolve "$(strata pending --json | jq -r '.data.cases[8].id')" --take 1
    same "$(order)" fgh1234acde
}
