#!/usr/bin/env bats
# share_advice.bats - what `strata share` checks and says, whether its advice works, and `git stash` afterwards.

load ../../../support/helpers
load ../../../support/remote_ledger
load ../../../support/share_command

follow() { # follow FOLDER START: runs the command of the last output that starts so
    local command
    command=$(grep -o "$2[^\`]*" <<<"$output"$'\n'"${stderr:-}" | tr -d '\r')
    [ -n "$command" ]
    (cd "$1" && eval "$command")
}

# The remote $URL lets in whoever has an SSH agent, or gives the option --key.
serve_by_ssh() {
    cat >fakes/ssh <<'END'
#!/bin/sh
[ -n "$SSH_AUTH_SOCK" ] || [ "$1" = --key ] || { echo "Permission denied (publickey)." >&2; exit 255; }
for last; do :; done
exec sh -c "$last"
END
    chmod +x fakes/ssh
    unset GIT_SSH GIT_SSH_COMMAND
    URL=git@example.invalid:$HUB
}

@test "the question has five steps, only the first machine commits, and the last line sets up notifications" {
    put a/QUEUE.md '- [ ] rent'
    create --except private/
    same "$(sed -n '/^This will/,/^Leaves/p' <<<"$output" | grep -c '^  ')" 5
    has "$output" "The service is set up"
    has "${lines[-1]}" "strata notify add"
    local first=$output

    join
    hasnt "$output$stderr" .strata-ledger
    has "${lines[-1]}" "strata notify add"
    output=$first follow a 'git commit'
    git -C b pull -q

    mkdir c
    try 0 -C c share "$HUB" --yes --name c
    hasnt "$output$stderr" .strata-ledger
    git -C c commit -qm queue && git -C c push -q
    git -C a pull -q
}

@test "without a service, the last lines say so, once" {
    ln -sf /bin/false fakes/systemctl
    create
    same "$(grep -c 'syncs in the background' <<<"$output")" 1
    has "$output" "But nothing syncs"
    join --quiet
    has "$stderr" "nothing syncs"
}

@test "a machine with keys is refused with nothing changed, and both ways forward work" {
    create
    git init -q b
    for folder in b c; do
        mkdir -p $folder
        strata -C $folder init --name $folder
        strata -C $folder once --key invoice -- sh -c 'echo sent >>"$TOP/sent"'
        before=$(everything $folder hub)
        try 3 -C $folder share "$HUB" --yes
        has "$stderr" "such as invoice"
        diff <(echo "$before") <(everything $folder hub)
    done

    follow c 'mv '
    try 0 -C c share "$HUB" --yes --name c
    try 0 -C c op show invoice --state-dir "$TOP/c/.strata-before-joining"
    try 0 -C c once --key invoice -- true
    run ! strata -C a once --key invoice -- sh -c 'echo sent >>"$TOP/sent"'

    git init -q --bare empty
    person 0 -C b share "$TOP/empty" --yes
    try 0 -C b once --key invoice -- sh -c 'echo sent >>"$TOP/sent"'
    same "$(xargs <sent)" "sent sent"
}

@test "a sync does not drop keys either" {
    create
    git init -q b
    strata -C b init --name b
    strata -C b once --key invoice -- true
    git -C b remote add origin "$HUB"
    try 3 -C b sync origin --yes
    hasnt "$stderr" "deletes that ref"
    try 0 -C b op show invoice
    try 0 -C b once --key another -- true
}

@test "a machine joins only after its lock has ended" {
    create
    strata -C b init --name b
    try 3 -C b lock deploy -- "$STRATA" -C "$TOP/b" share "$HUB" --yes
    has "$stderr" "the lock deploy"
    [ ! -e b/.git ]
    join
    try 0 -C b once --key mail -- true
    try 0 -C a sync
    try 0 -C a op show mail
}

@test "a machine that loses the race for the remote keeps its keys" {
    strata -C b init --name b
    strata -C b once --key invoice -- true
    export STRATA_THERE="env -u STRATA_DIE_AT '$STRATA' -C '$TOP/a' share '$HUB' --yes"
    STRATA_DIE_AT=git.sealed STRATA=${STRATA_MORTAL:?} person 3 -C b share "$HUB" --yes
    has "$output" "coordinator move --force"
    person 0 -C b coordinator move --force --reason race --yes
    person 0 -C b coordinator clear --evidence 'no other machine had it'
    try 0 -C a once --key mail -- true
    try 0 -C b op show invoice
    try 0 -C b once --key another -- true
}

@test "one command gets all committed files that are not shared" {
    for name in {1..12} 'a b' '*'; do put "a/.hub/$name" 1; done
    put a/.editorconfig theirs
    put b/.editorconfig mine
    ln -s .editorconfig a/.link
    create
    git -C a add -A && git -C a commit -qm one && git -C a push -q
    join
    has "$stderr" "overwrites your .editorconfig;"
    follow b 'git checkout'
    join
    hasnt "$stderr" "commit nothing"
    same "$(git -C b status --short)" ""
}

@test "what was staged at the join does not override a later commit" {
    put a/.gitignore '*.pyc'
    put b/.gitignore '*.log'
    put a/app.py 'limit = 10'
    create
    git -C a add -A && git -C a commit -qm one && git -C a push -q
    join
    follow b 'git checkout'
    put a/app.py 'limit = 20'
    git -C a commit -qam fix && git -C a push -q
    syncs a b
    put b/.mine staged
    git -C b add .mine
    join
    same "$(git -C b status --short)" "A  .mine"
}

@test "the preview has the login of a conditional include" {
    serve_by_ssh
    git config --file login core.sshCommand 'ssh --key'
    put a/note.md one
    SSH_AUTH_SOCK=agent person 6 -C a share "$URL" --yes --name a
    has "$output" "SSH agent"

    git init -q b
    git -C b config "includeIf.gitdir:$TOP/b/.git.path" "$TOP/login"
    git init -q work/repository
    mkdir work/plain elsewhere
    export GIT_CONFIG_GLOBAL=$TOP/global
    git config --global "includeIf.gitdir:$TOP/work/.path" "$TOP/login"
    for folder in b work/repository work/plain; do
        SSH_AUTH_SOCK='' try 0 -C $folder share "$URL" --dry-run --json
        same "$(files_of arrives)" note.md
        hasnt "$stderr" "SSH agent"
    done
    try 6 -C elsewhere share "$URL" --dry-run
}

shares_with_hash() { # shares_with_hash HASH: of the remote, which is empty for `a` only
    HUB=$TOP/$1
    git init -q --bare --object-format="$1" "$HUB"
    put a/note.md one
    create
    join
    has "$output" "Arrives (1 file)"
    cmp a/note.md b/note.md
    same "$(git -C b rev-parse --show-object-format)" "$1"
}

@test "a new repository gets the remote's hash: SHA-256" {
    GIT_DEFAULT_HASH=sha1 shares_with_hash sha256
}

@test "a new repository gets the remote's hash: SHA-1" {
    GIT_DEFAULT_HASH=sha256 shares_with_hash sha1
}

@test "a repository with the other hash works with the hinted remote" {
    for hashes in sha1:sha256 sha256:sha1; do
        ours=${hashes%:*} theirs=${hashes#*:}
        git init -q --object-format="$ours" "$ours"
        git init -q --bare --object-format="$theirs" "$theirs.git"
        try 6 -C "$ours" share "$TOP/$theirs.git" --yes
        has "$stderr" "uses the hash $theirs, but this folder's repository uses $ours"
        mkdir "for-$ours"
        follow "for-$ours" 'git init'
        try 0 -C "$ours" share "$TOP/for-$ours/PATH" --dry-run
    done
}

@test "it refuses until the rules of Syncthing are carried over" {
    put a/.stignore '// mine' '!keep.md' private '(?d)*.tmp' /drafts '(?i)diary*' '#include more'
    put a/private/d.md plain-diary
    put a/MEMORY.md '- A note.'
    person 4 -C a share "$HUB" --yes
    has "$output" "keep local: private (?d)*.tmp /drafts (?i)diary* #include more"
    [ ! -e a/.git ]

    put a/.gitignore private '*.tmp' '(?i)diary*' '#include more'
    person 4 -C a share "$HUB" --yes --except drafts/
    has "$output" "keep local: (?i)diary* #include more"

    sed -i '/diary\|include/d' a/.stignore
    create --except drafts/
    is_not_on_hub plain-diary
    put b/.stignore private '*.tmp'
    join
    echo later >>a/.stignore
    is_complete a
}

@test "it warns in a code repository, but not of an agent's scripts" {
    while read -r verdict paths; do
        rm -rf a
        git init -q a
        for path in $paths; do put "a/$path" text; done
        git -C a add -A
        try 0 -C a share "$HUB" --dry-run
        "$verdict" "$stderr" "code repository"
    done <<'END'
has README.md AGENTS.md Cargo.toml src/main.rs
has README.md app.py util.py
hasnt MEMORY.md day.md backup.py
hasnt MEMORY.md package.json skills/a/run.js skills/b/run.py
END
}

@test "--yes does not begin to share the code of a code repository" {
    git init -q a
    for path in Makefile src/main.c src/util.c notes.md; do put a/$path text; done
    git -C a add -A
    git -C a commit -qm Begin
    person 4 -C a share "$HUB" --yes
    has "$output" "without --yes"
    same "$(git -C hub for-each-ref)" ""
    try 0 -C a share "$HUB" --dry-run --except src
    hasnt "$stderr" "code repository"

    script -qec "$(printf '%q ' "$STRATA" -C a share "$HUB" --name a)" /dev/null <<<y
    git -C a push -q origin HEAD:main
    git clone -q "$HUB" b
    join
}

@test "--yes shares an agent's workspace that has scripts and a manifest" {
    git init -q a
    for path in package.json scripts/weather.js SOUL.md; do put a/$path text; done
    git -C a add -A
    git -C a commit -qm Begin
    create
    has "$output" "looks like a code repository"
}

@test "it warns in another user's folder, and leaves no repository that Git refuses" {
    chown 12345 a || skip "needs root"
    unset SUDO_UID
    try 0 -C a share "$HUB" --dry-run
    has "$stderr" "belongs to another user"
    run ! create
    same "$(ls -A a)" ""
}

@test "it warns where the service will lack the SSH agent, or stop with the last terminal" {
    serve_by_ssh
    SSH_AUTH_SOCK=agent WSL_DISTRO_NAME=Debian try 0 -C a share "$URL" --dry-run
    has "$stderr" "SSH agent"
    has "$stderr" "last terminal"
    ln -sf /bin/false fakes/loginctl
    DISPLAY='' WAYLAND_DISPLAY='' create
    has "$output" "last terminal"
}

@test "words for leaving lead to the right commands" {
    try 2 unshare
    has "$stderr" "strata uninit"
    try 2 share --stop
    has "$stderr" "strata uninit"
    try 2 help retire
    has "$stderr" "strata sync --retire"
}

stash_and_pop() { # stash_and_pop WORD: b writes it meanwhile
    git -C a stash -q -u
    echo "- $1" | tee -a b/MEMORY.md >"b/$1.md"
    echo "- [ ] $1" >>b/QUEUE.md
    syncs b
    before=$(everything b/*)
    syncs a b
    same "$(everything b/*)" "$before"
    has "$(strata -C a pending)" "git stash pop"

    git -C a stash pop -q
    syncs a b a
    diff -r -x .git -I strata:queue a b
    for folder in a b; do same "$(strata -C $folder pending)" "nothing is pending"; done
}

@test "a stash changes nothing elsewhere, and can be popped after a sync" {
    put a/MEMORY.md '- one'
    put a/QUEUE.md '- [ ] one'
    create
    join
    stash_and_pop two

    git -C a commit -qam all
    echo '- three' >>a/MEMORY.md
    echo '- [ ] three' >>a/QUEUE.md
    syncs a b
    echo '- [ ] unrecorded' >>a/QUEUE.md
    stash_and_pop four
    same "$(xargs <b/MEMORY.md) $(grep -c '^- ' b/QUEUE.md)" "- one - two - three - four 5"

    # Strata has not seen this edit, so it goes on writing to the file.
    git -C a commit -qam all
    echo '- five' >>a/MEMORY.md
    git -C a stash -q
    echo '- six' >>b/MEMORY.md
    syncs b a
    git -C a add -u && git -C a stash pop -q
    syncs a b
    same "$(tail -n +5 b/MEMORY.md | sort | xargs)" "- five - six"
}

@test "a stashed queue comes back without a pop, too" {
    put a/QUEUE.md '- [ ] one'
    create
    for answer in 'git -C a stash drop' 'strata -C a view render'; do
        git -C a add -A && git -C a stash -q
        syncs a
        [ ! -e a/QUEUE.md ]
        $answer
        strata -C a add "after $answer"
        has "$(cat a/QUEUE.md)" "after $answer"
        same "$(strata -C a pending)" "nothing is pending"
    done
}

@test "it advises no push of the user's commits, even on top of its own empty one" {
    create
    git init -q b
    git init -q c
    git -C c pull -q ../a
    for folder in b c; do
        put $folder/.env "$TOKEN"
        git -C $folder add .env && git -C $folder commit -qm secret
        git init -q --bare $folder.git
        person 0 -C $folder share "$TOP/$folder.git" --yes
        has "$output" "git commit"
        hasnt "$output" "git push"
    done
}

@test "without systemd, the advised loop restarts a service that the host has refused" {
    ln -sf /bin/false fakes/systemctl
    create
    has "$(strata -C a status)" "until strata sync --watch auto; do"
    mkdir hub/hooks
    put hub/hooks/pre-receive '#!/bin/sh' 'echo "quota exceeded" >&2' 'exit 1'
    chmod +x hub/hooks/pre-receive
    put a/note.md one
    loop=$(grep -o 'until .*; done' <<<"$output")
    run -42 timeout 120 sh -c 'sleep() { mkdir paused || exit 42; }; '"$loop"
}

@test "the files that leave are sorted" {
    for name in c a e b/x d; do put a/$name.md text; done
    try 0 -C a share "$HUB" --dry-run
    has "$output" "a.md, b/x.md, c.md, d.md, e.md"
}

@test "the preview names each top-level file and folder, and a dry run names each file" {
    for day in {10..21}; do
        put "a/memory/$day.md" "day $day"
        put "a/note-$day.md" "note $day"
        put "a/.hidden-$day" "hidden $day"
    done
    put a/memory.md index
    put a/memory2/a.md more
    put a/taxes/2025/return.csv income,1
    put a/taxes/2026.csv income,2

    try 0 -C a share "$HUB" --dry-run
    for file in a/memory/* a/note-* a/.hidden-* a/taxes/2025/*; do has "$output" "${file#a/}"; done

    create
    for entry in memory.md 'memory/ (12 files)' 'memory2/ (1 file)' note-{10..21}.md 'taxes/ (2 files)'; do
        has "$output" "  $entry"
    done
}

@test "a queue that has turned into zeros is not shared, and deleting it brings it back" {
    put a/QUEUE.md '# Queue' '' 'Ask Ida first.' '' '## Ready' '- [ ] sweep'
    create
    join
    head -c 100 /dev/zero >a/QUEUE.md
    has "$(strata -C a pending)" "it has NUL bytes"
    syncs a b
    grep 'Ask Ida' b/QUEUE.md

    rm a/QUEUE.md
    try 0 -C a pending --json
    json '.data.cases == []'
    grep 'Ask Ida' a/QUEUE.md
}

@test "the status of a shared folder counts the layers only on request" {
    put a/MEMORY.md '- Ida likes tea'
    create
    hasnt "$(strata -C a status)" '% eventual'
    has "$(strata -C a status --stats)" '% eventual'
}
