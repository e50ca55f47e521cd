#!/usr/bin/env bats
# followed_links.bats - the files behind the links of `strata share --clients`.

load ../../../support/helpers
load ../../../support/remote_ledger
load ../../../support/share_command
load ../../../support/client_homes

# Both machines have the project. Their memory folders are $A and $B.
two_homes() {
    known_project a shop git@example.com:ann/shop.git
    known_project b work/shop https://example.com/ann/shop
    A=$(memory_of a shop) B=$(memory_of b work/shop)
    remember a shop MEMORY.md '# Memory' '- [Ports](ports.md)' '- [Tests](tests.md)'
    remember a shop ports.md 'The staging server of the shop listens on port 8443, behind the proxy.'
    remember a shop tests.md 'Run the tests twice.'
    put a/.codex/AGENTS.md 'Be brief.'
    put a/.codex/skills/pdf/SKILL.md 'Read PDFs.'
    share_clients a
    share_clients b
    diff -r "$A" "$B"
}

problems() { # problems MACHINE
    in_claude "$1" pending --json | jq -r '[.data.cases[].evidence.problem] | sort | join(" ")'
}

answer() { # answer MACHINE TEXT: runs the first command of `pending` with that text, outside the workspace
    local command
    command=$(in_claude "$1" pending | grep -o 'strata .*' | grep -m1 -F -- "$2")
    eval "at $1 person 0 ${command#strata }"
}

@test "edits and deletions travel, and an emptied target stays" {
    two_homes
    rm "$B/tests.md"
    put "$B/MEMORY.md" 'all new'
    rm -r b/.codex/skills b/.codex/AGENTS.md
    sync_homes b a
    diff -r "$A" "$B"
    [ ! -e "$A/tests.md" ]
    same "$(ls -A a/.codex && echo there)" there
    same "$(problems a)$(problems b)" ""
    is_not_on_hub file:projects/
}

@test "a purged project and a removed home are asked about one by one" {
    two_homes
    rm -r "${A%/memory}" a/.codex
    sync_homes a b
    [ -e "$B/ports.md" ]
    same "$(problems a)" "vanished vanished"
    has "$(in_claude a pending)" "3 files of $A/: missing here"
    has "$(in_claude a revert ./ --deleted --to 7d 2>&1)" "missing only on this machine"

    at a person 0 track --take --only vanished a/.claude/
    answer a "$A/"
    diff -r "$A" "$B"
    sync_homes a b
    [ -e b/.codex/AGENTS.md ]
    answer a --take
    sync_homes a b
    [ ! -e b/.codex/AGENTS.md ]
    same "$(problems a)" ""
}

@test "a folder that the client made anew before the next update removes nothing" {
    two_homes
    rm -r "${A%/memory}"
    remember a shop MEMORY.md '# Memory' '- [Fresh](fresh.md)'
    remember a shop fresh.md fresh
    sync_homes a
    remember a shop MEMORY.md '- more'
    sync_homes a b
    same "$(cd "$B" && echo *)" "MEMORY.md fresh.md ports.md tests.md"
    grep -q Ports "$B/MEMORY.md"
    same "$(problems a)" "rewritten vanished"
    hasnt "$(in_claude a status)" linked/

    answer a 'only vanished'
    has "$(in_claude a pending)" 'Keep the lines of both'
    answer a MEMORY.md
    sync_homes a b
    same "$(paste -sd '|' "$B/MEMORY.md")" '# Memory|- [Ports](ports.md)|- [Tests](tests.md)|- [Fresh](fresh.md)|- more'
    same "$(problems a)" ""
}

@test "a new clone gets purged memory, whether or not an update has seen the purge" {
    two_homes
    rm -r "${A%/memory}"
    has "$(sync_homes a 2>&1)" "missing from $A/,"
    for clone in second third; do
        clone_project a $clone git@example.com:ann/shop.git
        start_session a $clone
        diff -r "$B" "$(memory_of a $clone)"
        sync_homes a b
        [ -e "$B/ports.md" ]
        same "$(problems a)" ""
        rm -r "$(memory_of a $clone)"
    done
    [ ! -e "$A" ]
}

@test "the preview warns of committed files in a target" {
    put a/.codex/AGENTS.md one
    git init -q a/.codex
    at a try 0 share --clients "$HUB" --dry-run
    hasnt "$stderr" 'Git has committed'
    git -C a/.codex add . && git -C a/.codex commit -qm one
    at a try 0 share --clients "$HUB" --dry-run
    has "$stderr" "Git has committed files in $TOP/a/.codex/."
}

@test "it removes nothing after a plain share either" {
    remember a shop MEMORY.md one two
    remember a shop note.md note
    at a person 0 -C a/.claude share "$HUB" --yes --name a
    rm -r a/.claude/projects/*
    remember a shop MEMORY.md fresh
    same "$(problems a)" "rewritten vanished"
}

@test "a removed folder without files asks nothing, and works again from either side" {
    two_homes
    rm -r a/.agents b/.agents
    sync_homes a b
    put a/.agents/skills/new/SKILL.md new
    sync_homes a b
    same "$(cat b/.agents/skills/new/SKILL.md)" new
    same "$(problems a)$(problems b)" ""
}

@test "a link that was made or changed by someone else is not followed" {
    two_homes
    put elsewhere/AGENTS.md 'foreign text'
    put elsewhere/skills/pdf/more.md 'foreign text'
    ln -s "$TOP/elsewhere" a/.claude/linked/memory/mine
    ln -sfn "$TOP/elsewhere" a/.claude/linked/codex
    rm -r "$A"
    ln -s "$TOP/elsewhere" "$A"
    echo 'Be kind.' >>b/.codex/AGENTS.md
    put b/.claude/linked/memory/mine/note.md arrives
    before=$(everything elsewhere)
    sync_homes b a b
    same "$(everything elsewhere)" "$before"
    is_not_on_hub 'foreign text'
    [ -e b/.codex/skills/pdf/SKILL.md ]
    [ -e "$B/ports.md" ]
    has "$(in_claude a pending)" "a symbolic link leads from $TOP/a/.claude/linked/codex to"

    rm a/.claude/linked/codex
    sync_homes a
    diff -r a/.codex b/.codex
}

@test "ignore files count behind a link, and in the repository around its target" {
    git init -q a/dotfiles
    git init -q a/.agents
    mkdir a/dotfiles/codex
    ln -s dotfiles/codex a/.codex
    put a/dotfiles/.gitignore /codex/skills/work/
    put a/.codex/skills/work/SKILL.md 'ignored 1'
    put a/.codex/skills/pdf/.gitignore local.md
    put a/.codex/skills/pdf/local.md 'ignored 2'
    put a/.agents/.git/info/exclude mine.md
    put a/.agents/skills/one/mine.md 'ignored 3'
    put a/.agents/skills/one/SKILL.md one
    put a/.claude/.gitignore '*.local.md'
    at a try 0 share --clients "$HUB" --dry-run --json
    has "$(files_of leaves)" one/SKILL.md
    hasnt "$(files_of leaves)" local.md
    two_homes
    remember a shop .gitignore salary.md
    remember a shop salary.md 'ignored 4'
    remember a shop a.local.md 'ignored 5'
    sync_homes a b
    remember b work/shop salary.md 'ignored 6'
    sync_homes b
    for i in {1..6}; do is_not_on_hub "ignored $i"; done
    [ -e b/.agents/skills/one/SKILL.md ]
    [ -e b/.codex/skills/pdf/SKILL.md ]
}

@test "a home that ignores all but a few names shares its linked folders" {
    put a/.claude/.gitignore '*' '!CLAUDE.md'
    two_homes
    remember a shop .gitignore salary.md
    sync_homes a b
    remember b work/shop salary.md 'ignored text'
    remember b work/shop new.md new
    sync_homes b a
    [ -e "$A/new.md" ]
    is_not_on_hub 'ignored text'
}

@test "Git in the shared folder neither commits nor loses linked files" {
    put a/.claude/CLAUDE.md one
    remember a shop staged.md 'from a plain share'
    git init -q a/.claude
    at a person 0 -C a/.claude share "$HUB" --yes --name a
    git init -q b/.claude
    two_homes
    put b/.claude/linked/memory/blog/MEMORY.md 'not cloned'
    sync_homes b a
    git -C a/.claude add -A
    git -C a/.claude commit -qm all
    same "$(git -C a/.claude ls-files linked projects)" ""
    git -C a/.claude stash -qu
    git -C a/.claude clean -qfd
    git -C a/.claude push -q
    git -C b/.claude config strata.allowCommit settings.json
    backup b/.claude
    backup a/.claude
    [ -L a/.claude/linked/codex ]
    same "$(problems a)" ""

    git -C a/.claude clean -qfdx linked
    remember a shop ports.md later
    sync_homes a b
    diff -r "$A" "$B"
    [ -e b/.claude/linked/memory/blog/MEMORY.md ]
    answer a blog/
    [ -e a/.claude/linked/memory/blog/MEMORY.md ]
    same "$(problems a)$(git -C a/.claude status --short linked)" ""

    at a person 0 -C a/.claude uninit --yes
    has "$(git -C a/.claude status --short)" projects/
}

@test "an excepted note and its copy stay, and transcripts are not read" {
    put a/.claude/projects/-old/transcript.jsonl '{}'
    two_homes
    remember a shop salary.md 'Ann earns 90,000 a year, and is going to ask for more in the spring.'
    at a person 0 track --except "$A/salary.md"
    cp "$A/salary.md" "$A/plans.md"
    sync_homes a
    is_not_on_hub 'Ann earns'
    has "$(in_claude a pending)" "$A/plans.md: seems to be a private file"
    run ! grep -qa transcript a/.claude/.git/strata/views/private
}

@test "notes that were private under projects/ are no copies of themselves, and single exceptions last" {
    remember a shop deploy.md 'The shop is deployed on Fridays, after the backup of the database has ended.'
    remember a shop salary.md 'Ann earns 90,000.'
    put a/.claude/.gitignore /projects/
    at a person 0 -C a/.claude share "$HUB" --yes --name a --except "$(memory_of a shop)/salary.md"
    known_project a shop git@example.com:ann/shop.git
    share_clients a
    same "$(problems a)" ""
    has "$(in_claude a track)" "$(memory_of a shop)/deploy.md"
    is_not_on_hub 'Ann earns'
}

@test "commands take the paths that the user sees, from any directory" {
    two_homes
    before=$(date -u +%FT%T.%3NZ)
    put a/.codex/AGENTS.md 'Be terse.'
    put b/.codex/AGENTS.md 'Be thorough.'
    remember b work/shop tests.md 'A wrong lesson.'
    sync_homes a b a
    at a try 0 -C a/.codex/skills status
    has "$output" "$TOP/a/.codex/AGENTS.md"
    at a person 0 -C a/.codex resolve --file AGENTS.md --from b
    same "$(cat a/.codex/AGENTS.md)" 'Be thorough.'

    mkdir a/other
    at a try 0 -C a/other init
    at a try 0 -C a/other blame ../.codex/AGENTS.md
    has "$output" 'Be thorough.'
    at a try 0 -C "$A" log tests.md
    has "$output" 'A wrong lesson.'
    at a try 0 log a/.codex
    has "$output" 'Read PDFs.'
    hasnt "$output" 'A wrong lesson.'
    at a person 0 revert "$A/tests.md" --to "$before"
    same "$(cat "$A/tests.md")" 'Run the tests twice.'
    at a try 1 -C a status
    hasnt "$(in_claude a log "$A/tests.md" && in_claude a history "$A/tests.md" && in_claude a track)" linked/
    has "$(in_claude a revert "$A" --to 1h 2>&1)" '3 newer kept'

    put "$A/MEMORY.md" '# One' 'port: 1' '' '# Two' text '' '# Three' 'size: 1'
    sync_homes a b
    sed -i s/1/2/ "$A/MEMORY.md"
    sed -i s/1/3/ "$B/MEMORY.md"
    sync_homes a b a
    has "$(in_claude a pending)" "$A/MEMORY.md has 2 conflicts"
    answer a '--from b'
    same "$(grep : "$A/MEMORY.md" | xargs)" 'port: 3 size: 3'
}

@test "redaction and locks reach the files behind a link" {
    two_homes
    at a try 0 -C a/.claude lock notes --agent ann -- sh -c "echo 'the word is swordfish-1234' >>'$TOP/a/.codex/AGENTS.md'"
    at b try 0 -C b/.claude lock notes --agent bob -- grep -q swordfish "$TOP/b/.codex/AGENTS.md"
    at a person 0 redact --file "$A/ports.md" --yes
    sync_homes a b a
    at b try 0 -C b/.claude export
    hasnt "$output" 8443
    [ -e "$B/ports.md" ]
}

@test "a target on another file system loses no write to an open file" {
    [ "$(uname)" = Linux ] && ! strata --version --json | grep -q portable || skip "this build cannot see open files"
    for place in /dev/shm /var/tmp; do
        [ "$(stat -c %d "$place")" = "$(stat -c %d .)" ] || other=$place
    done
    [ -n "${other-}" ] || skip "needs a second file system"
    other=$(mktemp -d -p "$other")
    ln -s "$other" b/.codex
    two_homes
    exec 7>>b/.codex/AGENTS.md
    sed -i '1i First.' a/.codex/AGENTS.md
    sync_homes a 7>&-
    run sync_homes b 7>&-
    echo Last. >&7
    exec 7>&-
    sync_homes b a
    rm -r "$other"
    same "$(cat a/.codex/AGENTS.md)" $'First.\nBe brief.\nLast.'
}

@test "the service sees a link that the hook makes, and a target that comes back" {
    two_homes
    rm -r a/.agents
    HOME=$TOP/a timeout 60 "$STRATA" -C a/.claude sync --watch auto >/dev/null 2>&1 3>&- &
    service=$!
    eventually compgen -G 'a/.claude/.git/strata/watch-*.lock'
    clone_project a blog git@example.com:ann/blog.git
    start_session a blog
    for text in 'first note' 'second note'; do
        remember a blog MEMORY.md "$text"
        patiently grep -rqa "$text" a/.claude/.git/strata/log
    done
    put a/.agents/skills/new/SKILL.md 'new skill'
    patiently grep -rqa 'new skill' a/.claude/.git/strata/log
    kill "$service"
}

@test "the rules of a repository around all homes count for each" {
    git init -q a
    put a/.gitignore .claude/skills/work/ salary.md
    put a/.claude/skills/work/SKILL.md 'ignored text'
    put a/.claude/skills/open/SKILL.md open
    remember a shop salary.md 'ignored text'
    remember a shop ports.md 'port 8443'
    known_project a shop git@example.com:ann/shop.git
    git -C a add .claude/skills && git -C a commit -qm one
    share_clients a
    has "$output" "Git has committed files in $TOP/a/.claude."
    is_not_on_hub 'ignored text'
    has "$(in_claude a track)" open/SKILL.md
    has "$(in_claude a track)" ports.md
}

@test "status names cloned skills, and its commands work outside the workspace" {
    for home in .claude .codex; do
        put a/$home/skills/cloned/SKILL.md one
        git init -q a/$home/skills/cloned
    done
    share_clients a
    in_claude a status >said
    hasnt "$(cat said)" linked/
    sed -n 's/.*to share it, run: strata //p' said | at a xargs -L1 "$STRATA"
    same "$(at a "$STRATA" track | grep -c cloned/SKILL.md)" 2
    at a try 0 pending
    has "$stderr" "uses $TOP/a/.claude"
    at a person 0 status
    at a try 1 status
    at a try 1 pending --json
}

@test "projects/ and a project's folder stand for the memory in them" {
    two_homes
    put a/.claude/linked/memory/blog/MEMORY.md one
    sync_homes a
    before=$(date -u +%FT%T.%3NZ)
    put a/.claude/linked/memory/blog/MEMORY.md two
    for folder in "$TOP/a/.claude/projects/" "${A%memory}"; do
        remember a shop tests.md 'A wrong lesson.'
        has "$(in_claude a log "$folder")" 'A wrong lesson.'
        has "$(in_claude a history "$folder")" 'A wrong lesson.'
        at a person 0 revert "$folder" --to "$before"
        diff -r "$A" "$B"
    done
    same "$(cat a/.claude/linked/memory/blog/MEMORY.md)" two
}
