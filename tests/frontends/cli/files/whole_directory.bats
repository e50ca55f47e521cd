#!/usr/bin/env bats
# whole_directory.bats - `track DIR/ --all`: scripts, binary files, what stays behind, and secrets.

load ../../../support/helpers
load ../../../support/shared_directory

setup_file() {
    make_hub
}

setup() {
    two_clones
    TOKEN=ghp_$(printf 'A1b2%.0s' {1..9})
}

are_equal() {
    diff -r -x .git -x .strata a b
}

binary() { # binary FILE SIZE
    { printf '\0'; head -c "$2" /dev/urandom; } >"$1"
}

# "FILE: REASON" for each file that other replicas have left out
elsewhere() {
    on "$1" track --json | jq -r '[.data.elsewhere[]? | "\(.file): \(.reason)"] | sort | join(", ")'
}

is_in_no_record() {
    run -1 grep -rqF "$1" a/.git/strata/log b/.git/strata/log
}

@test "a skill arrives with its script, manifest and image, and follows each change" {
    put a/skills/tide/SKILL.md 'Run ./tide.sh'
    put a/skills/tide/tide.sh '#!/bin/sh' 'echo noon'
    put a/skills/tide/package.json '{}'
    chmod +x a/skills/tide/tide.sh
    binary a/skills/tide/map.png 100000
    head -c 300000 /dev/zero | tr '\0' x >a/skills/tide/min.js
    printf 'caf\xe9\0\n' >a/day.md
    share ./ --all
    are_equal
    same "$(b/skills/tide/tide.sh)" noon
    [ ! -x b/day.md ]

    cp a/skills/tide/map.png first.png
    local before
    before=$(date -u +%FT%T.%3NZ)
    chmod -x b/skills/tide/tide.sh
    binary b/skills/tide/map.png 10
    mv b/skills/tide/min.js b/min.js
    syncs b a
    are_equal
    [ ! -x a/skills/tide/tide.sh ]
    same "$(on a pending)" "nothing is pending"

    on a revert skills/tide/map.png --to "$before"
    cmp first.png a/skills/tide/map.png
    run ! on a append skills/tide/map.png line
    cmp first.png a/skills/tide/map.png
}

@test "a script that is tracked by name or pattern keeps its executable bit" {
    put a/tide.sh 'echo noon'
    put a/run 'echo run'
    chmod +x a/tide.sh
    share '**/*.sh' run
    [ -x b/tide.sh ]
    [ ! -x b/run ]
    chmod +x b/run
    syncs b a
    [ -x a/run ]
}

@test "a stray byte or colour code stops no note" {
    put a/day.md begin
    share ./
    printf '\033[32mok\033[0m \xff\n' >>a/day.md
    on b append day.md $'\033[31mlate'
    syncs a b a
    cmp a/day.md b/day.md
    same "$(LC_ALL=C sort a/day.md)" $'\033[31mlate\n\033[32mok\033[0m \xff\nbegin'

    printf '\0' >>a/day.md
    syncs a b
    same "$(problems a), $(elsewhere b)" "unshared day.md, day.md: binary file"
}

@test "code is merged if that is clean; otherwise one version stays, and the other is pending" {
    put a/x.py one two three
    share ./ --all
    put a/x.py ONE two three
    put b/x.py one two THREE
    syncs a b a
    text_is a/x.py 'ONE|two|THREE'
    same "$(on a pending)" "nothing is pending"

    echo 'of a' >>a/x.py
    on a status
    echo 'of b' >>b/x.py
    syncs a b a b
    are_equal
    text_is a/x.py 'ONE|two|THREE|of b'
    on a resolve --file x.py --from a
    syncs a b
    text_is b/x.py 'ONE|two|THREE|of a'
    same "$(on b pending)" "nothing is pending"
}

@test "of two binary versions, one stays, and the other is pending" {
    binary a/x.png 10
    share ./ --all
    binary of-a 70000
    binary of-b 70000
    cp of-a a/x.png
    on a status
    cp of-b b/x.png
    syncs a b a b
    are_equal
    cmp of-b a/x.png
    has "$(on b pending)" ") a: binary file, 70001 bytes"
    on b resolve --file x.png --from a
    syncs b a
    cmp of-a a/x.png
    same "$(on a pending)" "nothing is pending"
}

@test "a joining replica's code is offered whole" {
    put a/x.py one two
    put b/x.py one deux
    binary a/x.png 10
    binary of-b 10
    cp of-b b/x.png
    share ./ --all
    are_equal
    same "$(problems b | sort | xargs)" "offered x.png offered x.py"
    on b track --with-joined ./
    syncs b a
    text_is a/x.py 'one|deux'
    cmp of-b a/x.png
}

@test "both replicas name a script that stays behind, and no private name is sent" {
    put a/.gitignore 'ignored*'
    for name in tide.py ignored.py excluded.py private/x.py token.json.bak .hidden.sh; do put "a/$name" 1; done
    ln -s tide.py a/link.md
    share ./ --except excluded.py --except private/
    same "$(elsewhere b)" "link.md: symbolic link or special file, tide.py: other file type"
    has "$(on b track 2>&1)" "left on the replica a (other file type): tide.py"
    has "$(on b doctor)" "tide.py stays on the replica a: other file type"
    has "$(on a doctor)" "tide.py stays on this replica"
    for name in ignored.py excluded private token hidden; do is_in_no_record "$name"; done

    rm a/link.md
    on a track ./ --all
    syncs a b
    same "$(elsewhere b)" ""
    has "$(on b doctor)" "tide.py is shared, but not received here"
}

@test "a large file and a database stay behind, and nothing is written over them" {
    share ./ --all
    binary a/film.mp4 4194304
    printf 'SQLite format 3\0' >a/state.bin
    put a/state.db 1
    syncs a b
    same "$(elsewhere b)" "film.mp4: too large, state.bin: database, state.db: database"
    same "$(on a pending 2>&1)" "nothing is pending"

    put b/state.bin text
    syncs b a
    on a track ./
    on a track --take ./
    printf 'SQLite format 3\0' | cmp - a/state.bin
    syncs a b
    text_is b/state.bin text

    rm a/film.mp4 a/state.db
    on a untrack state.bin
    syncs a b
    same "$(elsewhere b)" ""
}

@test "a received name writes through no link, and over no skipped kind of file" {
    local names=(top.sh in/fine.sh in/.profile in/mcp.json in/id_rsa in/x.db in/hook/handler.js in/link/a.sh in/link.sh in/node_modules/a.js)
    for name in "${names[@]}"; do put "a/$name" theirs; done
    chmod +x a/in/link.sh
    on a track "${names[@]}"
    put outside/kept.sh kept
    put b/in/hook/HOOK.md mine
    put b/in/mcp.json mine
    ln -s ../../outside b/in/link
    ln -s ../../outside/kept.sh b/in/link.sh
    syncs a b
    on b track in/ --all
    same "$(find b/in outside -type f | sort | xargs)" "b/in/fine.sh b/in/hook/HOOK.md b/in/id_rsa b/in/mcp.json b/in/node_modules/a.js outside/kept.sh"
    same "$(cat b/in/mcp.json outside/kept.sh | xargs)" "mine kept"
    [ ! -x outside/kept.sh ]
    has "$(problems b)" "unreceived in/.profile in/hook/handler.js in/x.db"
    same "$(echo b/*)" "b/file b/in"
}

@test "a workspace never turns into a client's home, and doctor names what a guess keeps" {
    put a/openclaw.json '{}'
    put a/memory/1.md one
    share ./ --all
    put a/agents/main/1.jsonl '{}'
    put a/memory/2.md two
    put b/agents/of-b.md three
    syncs b a b
    same "$(cat b/memory/* | xargs)" "one two"
    has "$(on a doctor)" "agents/main/1.jsonl stays on this replica: sessions of this machine"
    has "$(on a doctor)" "agents/of-b.md is shared, but not received here: sessions"
    is_in_no_record 1.jsonl

    rm a/openclaw.json
    syncs a b
    are_equal
}

@test "git init pauses a shared folder on both sides, and nothing is lost" {
    put a/proj/n.md one two three
    put a/proj/deep/gone.md 1
    share ./ --all
    git init -q a/proj
    put a/proj/n.md ONE two three
    put a/proj/deep/new.md new
    put b/proj/n.md one two THREE
    put b/proj/b.md b
    rm b/proj/deep/gone.md
    syncs b a b
    on a track ./
    syncs a b
    text_is a/proj/n.md 'ONE|two|three'
    text_is b/proj/n.md 'one|two|THREE'
    has "$(on a doctor)" "proj/ stays on this replica: nested repository"
    has "$(on a doctor)" "proj/b.md is shared, but not received here: nested repository"
    same "$(elsewhere b)" "proj/: nested repository"

    rm -rf a/proj/.git
    syncs a b
    are_equal
    text_is b/proj/n.md 'ONE|two|THREE'
    same "$(elsewhere b), $(on a pending)" ", nothing is pending"
}

@test "a folder that was nested from the start gets its files once it is not" {
    git init -q b/proj
    put a/proj/n.md 1
    share ./ --all
    rm -rf b/proj/.git
    put b/new.md 1
    syncs b a
    are_equal
}

@test "track and doctor name ignored files that are shared all the same" {
    put a/logs/l.md 1
    put a/.gitignore state.json
    put a/state.json 1
    share ./ --all
    put a/.gitignore state.json logs/
    put b/state.json 2
    on a track '!logs/'
    on b track state.json
    syncs b a
    try 0 -C a track --json
    json '[.data.still_shared[].file, .data.declined[].file] == ["logs/l.md", "state.json"]'
    has "$(on a track 2>&1)" "still shared (ignored by Git), until you run"
    has "$(on a doctor)" "state.json stays on this replica, but another one shares its own: ignored by Git"

    on a untrack logs/
    echo private >>a/logs/l.md
    syncs a b
    is_in_no_record private
}

@test "the others learn of a file that became a link, and of names that no record can have" {
    put a/l.md old
    share ./ --all
    ln -sf file a/l.md
    put a/.gitignore 'ignored*'
    for name in 'trail.md ' $'caf\351.md' $'two\nlines.md' $'ignored\351.md'; do put "a/$name" 1; done
    syncs a a b
    local bad='the name cannot be shared'
    same "$(elsewhere b)" \
        "caf\\xe9.md: $bad, l.md: symbolic link or special file, trail.md\\x20: $bad, two\\x0alines.md: $bad"

    rm a/*.md a/trail*
    syncs a b
    same "$(elsewhere b)" ""
}

@test "a new version of a binary file removes no line" {
    binary a/x.png 10
    share ./ --all
    binary a/x.png 20
    syncs a b
    binary b/x.png 30
    same "$(on b sync 2>&1 | grep -c 'binary file')" 0
    same "$(listed b)" ""
}

@test "a secret is held without being quoted, and stays in the file" {
    put a/day.md one
    put a/run.sh "export KEY=$TOKEN"
    share ./ --all
    on a append day.md "$TOKEN"
    on a append day.md two
    put b/day.md zero one
    syncs b a b
    on a track ./
    run ! on a track day.md
    run ! on a track --take day.md
    syncs a b
    same "$(problems a | sort | xargs)" "secret day.md secret run.sh"
    hasnt "$(on a pending 2>&1; on a pending --json 2>&1; on a doctor 2>&1)" "$TOKEN"
    same "$(elsewhere b)" "day.md: on hold for a possible secret, run.sh: on hold for a possible secret"
    is_in_no_record "$TOKEN"
    text_is a/day.md "one|$TOKEN|two"

    put a/day.md one two
    rm a/run.sh
    syncs a b
    text_is b/day.md 'zero|one|two'
    same "$(problems a)$(elsewhere b)" ""
}

@test "a secret is known by its shape, and a placeholder is shared" {
    random=$(printf 'q7Zk2Wm9%.0s' {1..6})
    put a/gemini.md "use AQ.$random"
    put a/url.md "postgres://app:$random@db/shop"
    printf 'The key is %s.\r\n' "$random" | iconv -t UTF-16 >a/wide.txt
    put a/skill.md "KEY=sk-ant-api03-${random//?/x}" AKIAIOSFODNN7EXAMPLE "-----BEGIN PRIVATE KEY-----"
    share ./ --all
    same "$(problems a | sort | xargs)" "secret gemini.md secret url.md secret wide.txt"
    cmp a/skill.md b/skill.md
}

@test "an operator lets a secret through, but not the next one" {
    share ./ --all
    put a/day.md "$TOKEN"
    cd a
    try 4 track --allow-secret day.md
    person 0 track --allow-secret day.md
    echo two >>day.md
    cd ..
    syncs a b
    text_is b/day.md "$TOKEN|two"

    echo "${TOKEN}x" >>b/day.md
    same "$(problems b)" "secret day.md"
}

@test "a secret in an adopted queue is held too, unless a command has recorded it" {
    put a/QUEUE.md '# Queue' '- [ ] [seq:1] build'
    on a view add queue --adopt
    on a track ./ --all
    on b track notes/
    person 0 -C a add "revoke ${TOKEN/ghp/gho}" --allow-secret
    echo '- [ ] test' >>a/QUEUE.md
    same "$(problems a)" ""

    echo "- [ ] deploy with $TOKEN" >>a/QUEUE.md
    on a add other
    syncs a b
    same "$(problems a), $(elsewhere b)" "secret QUEUE.md, QUEUE.md: on hold for a possible secret"
    is_in_no_record "$TOKEN"

    cd a
    person 0 track --allow-secret QUEUE.md
    has "$(strata list)" "deploy with"
    same "$(problems .)" ""
}

@test "neither an older worktree nor an older backup lets a secret through" {
    put a/day.md one
    on a track ./
    git -C a worktree add -q ../tree
    on tree track
    on a backup ../backup.tar.gz
    on a track ./ --all
    echo "$TOKEN" | tee -a a/day.md >>tree/day.md
    same "$(problems a), $(problems tree)" "secret day.md, secret day.md"

    cd a
    person 0 restore ../backup.tar.gz --replace
    cd ..
    same "$(problems a)" "secret day.md"
    is_in_no_record "$TOKEN"
}

@test "a merge in Git records no secret" {
    put a/day.md one
    share ./ --all
    put ./base one
    put ./ours "$TOKEN"
    put ./theirs other
    on a merge-driver "$PWD/base" "$PWD/ours" "$PWD/theirs" 7 day.md
    text_is ours "$TOKEN|other"
    is_in_no_record "$TOKEN"
}

@test "with commits on both replicas, git pull merges code and binary files without markers" {
    put a/x.py one
    binary a/x.png 10
    share ./ --all
    local replica
    for replica in a b; do
        on $replica sync origin --git-records --yes
        put $replica/x.py "of $replica"
        binary $replica/x.png 10
        commit_all $replica
        on $replica status
    done
    for replica in a b a; do
        git -C $replica pull -q --no-rebase --no-edit
        git -C $replica push -q
        syncs $replica
    done
    are_equal
    text_is a/x.py 'of b'
    same "$(on a pending --json | jq -c '[.data.pending[].entity] | sort')" '["file:x.png","file:x.py"]'
}

long_json() { # long_json NAME
    jq -nc --arg name "$1" '[range(15000) | {id: ., name: $name}]'
}

@test "JSON with a line over the limit travels whole, and merges again once it is short" {
    put a/seen.json '[]'
    share ./ --all
    long_json first >a/seen.json
    syncs a b
    are_equal
    run ! on b append seen.json more

    long_json of-a >a/seen.json
    on a status
    long_json of-b >b/seen.json
    syncs b a b
    are_equal
    long_json of-b | cmp - a/seen.json
    has "$(on a pending)" seen.json

    put a/seen.json '{"a":0,"b":0}'
    syncs a b
    put a/seen.json '{"a":1,"b":0}'
    put b/seen.json '{"a":0,"b":1}'
    syncs a b a
    text_is a/seen.json '{"a":1,"b":1}'
}

@test "a file becomes a folder, and the reverse, without blocking git pull" {
    back_up_and_pull() {
        same "$(syncs a b 2>&1)" ""
        commit_all a
        git -C a push -q origin HEAD
        git -C b pull -q
        syncs b
        are_equal
    }
    on a sync origin --git-records
    on b sync origin --git-records
    put a/ideas one
    share ./ --all
    back_up_and_pull

    rm a/ideas
    put a/ideas/deep/first.md one
    put a/today.md new
    back_up_and_pull

    rm -r a/ideas
    put a/ideas one
    back_up_and_pull
}

@test "a code block that its author left open is not blamed on a merge" {
    put a/first.md '```sh' ls
    put a/later.md '# Day'
    hasnt "$(share ./ --all 2>&1)" "after a merge"
    put a/later.md '# Day' '```sh' ls
    hasnt "$(syncs a b 2>&1)" "after a merge"
    are_equal
}

@test "a folder that goes after its files goes everywhere, and can be made again" {
    put a/out/day/1.md one
    share ./ --all
    rm a/out/day/1.md
    syncs a b a
    [ -d b/out/day ]
    rm -r a/out
    syncs a b
    [ ! -e b/out ]

    mkdir -p a/out/day b/out
    syncs a b a b
    [ -d a/out/day ]
    [ -d b/out ]
}

@test "a skill that is removed and unpacked again arrives whole" {
    put a/tide/SKILL.md v1
    put a/tide/tide.py 'print("noon")'
    touch -t 202001010000 a/tide/*
    share ./ --all
    mv a/tide download
    syncs a b
    put download/SKILL.md v2
    cp -rp download a/tide
    syncs a b
    are_equal
}

@test "a code block that a merge leaves open is reported" {
    put a/day.log '```' 1 2 '```' 3 4 '```' 5 6 '```'
    share ./ --all
    put a/day.log 1 2 3 4 '```' 5 6 '```'
    put b/day.log '```' 1 2 3 4 5 6 '```'
    has "$(syncs a b 2>&1)" "after a merge"
}
