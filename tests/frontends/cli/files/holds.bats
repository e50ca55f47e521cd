#!/usr/bin/env bats
# holds.bats - secrets in answers and views, and the answer for many files. tests/api/files/test_lib_holds.c has the rules.

load ../../../support/helpers
load ../../../support/shared_directory

setup_file() {
    make_hub
}

setup() {
    two_clones
    TOKEN=ghp_$(printf 'A1b2%.0s' {1..9})
}

is_in_no_record() {
    run -1 grep -rqF "$TOKEN" a/.git/strata/log b/.git/strata/log
}

@test "the answer to a conflict is refused if it has a secret" {
    put a/day.md one two three
    put a/state.json '{"note": "two"}'
    share ./ --all
    sed -i s/two/left/ a/day.md a/state.json
    sed -i s/two/right/ b/day.md b/state.json
    syncs a b a
    local ids id
    mapfile -t ids < <(on a pending --json | jq -r '.data.pending[].id')
    same "${#ids[@]}" 2
    for id in "${ids[@]}"; do
        try 4 -C a resolve "$id" --value "\"$TOKEN\""
        has "$stderr" "looks like a GitHub token"
        hasnt "$output$stderr" "$TOKEN"
        try 0 -C a resolve "$id" --value '"both"'
    done
    is_in_no_record
}

@test "an answer is screened with the line before it" {
    put a/day.md one 'API key:' two three
    share ./ --all
    sed -i s/two/left/ a/day.md
    sed -i s/two/right/ b/day.md
    syncs a b a
    TOKEN=q7Lm2Xc9VbT4rYp0HsK8dFz1NwE6uJa3
    try 4 -C a resolve "$(on a pending --json | jq -r '.data.pending[0].id')" --value "$TOKEN"
    is_in_no_record
}

@test "a secret in the queue is reported once" {
    put a/QUEUE.md '- [ ] first'
    on a view add queue --adopt
    on a track ./ --all
    echo "- [ ] log in with $TOKEN" >>a/QUEUE.md
    same "$(on a sync 2>&1 | grep -c 'QUEUE.md: line')" 1
    same "$(problems a)" "secret QUEUE.md"

    sed -i "s/$TOKEN/the key/" a/QUEUE.md
    same "$(problems a)" ""
    is_in_no_record
}

@test "a line of the queue with a recorded secret may move to a note" {
    put a/QUEUE.md '- [ ] first'
    on a view add queue --adopt
    on a track ./ --all
    person 0 -C a add "revoke $TOKEN" --allow-secret
    grep revoke a/QUEUE.md >a/done.md
    same "$(problems a)" ""
}

@test "a status outside the block of an adopted view is screened, and other text there is not" {
    put a/STATUS.md '- ann: idle' '- bob: idle'
    on a view add heartbeat --adopt --file STATUS.md
    on a track ./ --all
    printf '\nThe key is %s\n' "${TOKEN/ghp/gho}" >>a/STATUS.md
    same "$(problems a)" ""

    printf '\n- eve: uses %s\n' "$TOKEN" >>a/STATUS.md
    same "$(problems a)" "secret STATUS.md"
    on a status
    is_in_no_record
    run -1 grep -rqF "$TOKEN" a/.git/strata
    person 0 -C a track --allow-secret STATUS.md
    same "$(problems a)" ""
}

@test "a move to a held name is finished by the answer and one sync" {
    put a/old.md 'a line that moves'
    share ./ --all
    mv a/old.md a/new.md
    echo "$TOKEN" >>a/new.md
    has "$(on a sync 2>&1)" "its text is now in a file that is not shared: new.md"
    syncs b
    [ -e b/old.md ]

    person 0 -C a track --allow-secret new.md
    syncs a b
    same "$(cd b && echo *.md)$(problems a)" new.md
}

@test "pending offers one answer for all holds, in their common folder" {
    share ./ --all
    put a/notes/one.md "$TOKEN"
    put a/notes/old/two.md "${TOKEN/ghp/gho}"
    try 0 -C a pending --json
    json '[.data.cases[].answers[] | select(.name == "allow-all") | .argv[] | select(endswith("/a/notes/"))] | length == 2'
    try 4 -C a track --allow-secret notes
    person 0 -C a track --allow-secret notes
    syncs a b
    diff -r a/notes b/notes
    person 1 -C a track --allow-secret notes
}

@test "in a shared folder, what is tracked by name is screened too" {
    put a/.gitignore drafts/
    share ./ --all
    local files=(token-usage.json drafts/x.md .learnings/x.md) file
    mkdir -p a/drafts a/.learnings
    for file in "${files[@]}"; do put "a/$file" '{}'; done
    try 0 -C a track token-usage.json drafts/ .learnings/
    hasnt "$stderr" "stays on this machine"

    for file in "${files[@]}"; do put "a/$file" "{\"n\": \"$TOKEN\"}"; done
    put a/.env "A=$TOKEN"
    try 4 -C a track .env
    syncs a b
    same "$(problems a | grep -o secret | wc -l)" 4
    is_in_no_record

    person 0 -C a track --allow-secret .env
    grep -rqF "$TOKEN" a/.git/strata/log
}

@test "append reports a secret once, also if its label is in a file that is tracked by name" {
    put a/.notes.md 'API key:'
    share ./ --all
    on a track .notes.md
    TOKEN=q7Lm2Xc9VbT4rYp0HsK8dFz1NwE6uJa3
    try 0 -C a append .notes.md "$TOKEN"
    same "$(grep -c '.notes.md: line 2' <<<"$stderr")" 1
    is_in_no_record
}
