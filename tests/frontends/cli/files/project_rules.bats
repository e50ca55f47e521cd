#!/usr/bin/env bats
# project_rules.bats - which projects and skills stay local with `share --clients`, and what the preview says of them.
# shellcheck disable=SC2154,SC2088

load ../../../support/helpers
load ../../../support/remote_ledger
load ../../../support/share_command
load ../../../support/client_homes

CORP=git@git.corp.invalid:corp
OWN=https://example.invalid/ann

present() { # present MACHINE PROJECT URL NOTE
    known_project "$1" "$2" "$3"
    remember "$1" "$2" MEMORY.md "$4"
}

later() { # later MACHINE PROJECT URL NOTE
    clone_project "$1" "$2" "$3"
    start_session "$1" "$2"
    remember "$1" "$2" MEMORY.md "$4"
}

is_quiet() { # is_quiet MACHINE
    has "$(in_claude "$1" pending)" 'nothing is pending'
    hasnt "$(in_claude "$1" doctor 2>&1)" 'not shared yet'
    at "$1" is_complete "$1/.claude"
}

@test "a folder covers present and later projects, their local clones, and one that moves away" {
    present a work/pay "$CORP/pay" okapi
    present a workshop "$OWN/shop" zebra
    present a diary "$OWN/diary" okapi
    present a draft ../diary okapi
    jq --arg path "$TOP/a/work" '.projects[$path] = {}' a/.claude.json >list && mv list a/.claude.json
    share_clients a --except '~/work' --except a/future/ --except a/diary
    has "$output" '~/work/pay: stays'
    has "$output" '~/draft: stays'
    hasnt "$output" '--except +'
    has "$output" 'rules are per machine, so add them there too: --except ~/work'
    later a work/deep/hr "$CORP/hr" okapi
    later a future "$CORP/future" okapi
    later a copy "$TOP/a/work/pay/.git" okapi
    later a copy2 "file://$TOP/a/copy" okapi
    mv a/work/pay a/pay
    git -C a/pay config strata.project renamed
    remember a pay MEMORY.md okapi
    start_session a pay
    sync_homes a
    hub_has zebra
    run ! hub_has okapi
    run ! hub_has corp.invalid
    run ! hub_has future
    is_quiet a
}

@test "a host may be spelled as in any URL, and the preview offers it" {
    present a pay "$CORP/pay" okapi
    present a shop "$OWN/shop" zebra
    git -C a/pay config strata.project pay
    at a try 0 share --clients hub --dry-run
    has "$output" $'add --except git.corp.invalid/corp):\n    ~/pay'
    for word in Git.Corp.Invalid git.corp.invalid:2222/corp/ https://ann:pw@git.corp.invalid/ "$CORP/pay.git" git.corp.invalid+corp; do
        at a try 0 share --clients hub --dry-run --json --except "$word" --except example.invalid/an
        same "$(files_of leaves)" linked/memory/example.invalid+ann+shop/MEMORY.md
        has "$stderr" 'example.invalid/an matches no project'
        hasnt "$stderr" 'carry exceptions'
    done
}

@test "with --only, no other memory leaves or arrives, until a later run adds its place" {
    present a shop "$OWN/shop" '- of a'
    present a pay "$CORP/pay" '- pay'
    present b blog "$OWN/blog" okapi
    present b notes '' okapi
    git -C b/notes config strata.project notes
    share_clients a
    share_clients b --only git.corp.invalid
    hasnt "$output" ann+shop
    same "$(ls b/.claude/linked/memory)" git.corp.invalid+corp+pay
    is_quiet b

    at b try 0 share --clients --dry-run --only git.corp.invalid/corp
    has "$stderr" 'narrows nothing'
    share_clients b --only '~/code'
    remember b code/shop MEMORY.md '- of b'
    later b code/shop "$OWN/shop" '- later'
    later b copy ../code/shop zebra
    later b code/copy ../../blog okapi
    is_quiet b
    rm -rf b/blog
    later b blog "$CORP/blog" okapi
    sync_homes b a
    same "$(paste -sd'|' "$(memory_of a shop)/MEMORY.md")" '- of a|- of b|- later'
    hub_has zebra
    run ! hub_has okapi
}

@test "a later rule stops shared memory in both directions, deletes nothing, and can be removed" {
    two_shops
    remember a code/shop db.md 'port 1'
    share_clients a
    share_clients b
    sync_homes a
    run ! in_claude b track --except example.invalid
    has "$output" 'strata share --clients --except example.invalid'
    run ! in_claude b untrack "$TOP/b/work"
    has "$output" 'strata share --clients --except'

    remember b work/shop MEMORY.md okapi
    share_clients b --except example.invalid
    has "$output" '~/work/shop: stays'
    remember a code/shop new.md new
    rm "$(memory_of b work/shop)/db.md"
    run ! in_claude b track "$(memory_of b work/shop)/MEMORY.md"
    has "$output" strata-project-rules
    sync_homes a b a
    same "$(ls "$(memory_of b work/shop)")" MEMORY.md
    [ -e "$(memory_of a code/shop)/db.md" ]
    is_quiet b

    echo 'excpet example.invalid' >b/.claude/.git/info/strata-project-rules
    run ! share_clients b
    has "$output" 'cannot read the rules'
    sync_homes b
    run ! hub_has okapi
    rm b/.claude/.git/info/strata-project-rules
    share_clients b
    [ -e "$(memory_of b work/shop)/new.md" ]
}

@test "an ignore line keeps a project by its name or its slug, as the preview says" {
    present a pay "$CORP/pay" okapi
    present a work/shop "$OWN/shop" okapi
    present a shop "$OWN/shop" zebra
    put a/.claude/.gitignore 'git.corp.invalid*' 'projects/*-a-work-*'
    share_clients a
    has "$output" '~/pay: stays'
    has "$output" '~/work/shop: stays'
    later a hr "$CORP/hr" okapi
    start_session a work/shop
    sync_homes a
    is_quiet a
    present b pay "$CORP/pay" okapi
    share_clients b
    has "$output" '~/pay: stays'
    hub_has zebra
    run ! hub_has okapi
}

@test "a note that an adopted ignore line keeps does not leave by being combined" {
    two_shops
    remember a code/shop own.md zebra
    remember b work/shop own.md okapi
    share_clients a
    put a/.claude/.gitignore own.md
    sync_homes a
    share_clients b
    has "$(grep 'ignored on another replica' <<<"$output")" memory/own.md
    run ! hub_has okapi
    grep -rq okapi "$(memory_of b work/shop)"
}

@test "words that would not keep a project local are refused" {
    present a pay "$CORP/pay" okapi
    mkdir a/pay/src
    for word in '~/work/*' 'git.corp*' 'one.invalid,two.invalid' '' $'/a\nonly b'; do
        at a try 2 share --clients hub --except "$word"
        at a try 2 share --clients hub --only "$word"
    done
    at a try 2 share --clients hub --except '~/pay/src'
    has "$stderr" "use: --except $TOP/a/pay"
    at a try 2 share --clients hub --only '~/.claude/skills'
    at b try 2 -C b share "$HUB" --only example.invalid
    has "$stderr" 'needs --clients'
    for word in git.corp.invalid "$TOP/a/pay"; do
        at a try 2 -C a/.claude share "$HUB" --except "$word"
        has "$stderr" 'add --clients'
    done
    at a try 0 -C a/.claude share "$HUB" --dry-run --except later.invalid --except skills/later
    has "$stderr" 'later.invalid counts only as a path'
}

@test "track shares no memory under its slug, and the commands that it names work" {
    present a pay "$CORP/pay" okapi
    present a shop "$OWN/shop" zebra
    present a blog "$OWN/blog" giraffe
    share_clients a --except '~/.claude/projects' --except a/blog
    run ! in_claude a track "$(memory_of a shop)/" --all
    has "$output" 'share --clients --only PROJECT'
    share_clients a --only a/shop --only a/blog
    in_claude a track projects/
    share_clients a
    hub_has zebra
    run ! hub_has giraffe
    in_claude a track "$(memory_of a blog)/"
    start_session a blog
    sync_homes a
    hub_has giraffe

    in_claude a untrack projects/
    remember a shop MEMORY.md okapi
    sync_homes a
    run ! hub_has okapi
    run ! hub_has projects/-
}

@test "the preview names each skill, and the account's skills stay" {
    for skill in {1..9}; do
        put "a/.claude/skills/own$skill/SKILL.md" zebra
    done
    put a/.agents/skills/synced/account/one/SKILL.md okapi
    put a/.claude/skills/group/inner/SKILL.md zebra
    share_clients a
    has "$output" 'skills/group/inner/ (1 file)'
    in_claude a track skills/ linked/agents/skills/
    same "$(grep -c '~/.claude/skills/own[1-9]/ (1 file)' <<<"$output")" 9
    has "$output" 'downloads of this machine: ~/.agents/skills/synced/'
    put a/.claude/skills/synced/account/two/SKILL.md okapi
    sync_homes a
    hub_has zebra
    run ! hub_has okapi
    hasnt "$(in_claude a status 2>&1)" skills/synced
}

@test "a home's skills that are shared alone keep the downloads local" {
    put a/.claude/skills/own/SKILL.md zebra
    put a/.claude/skills/synced/one/SKILL.md okapi
    at a try 0 -C a/.claude/skills share "$HUB" --dry-run --json
    same "$(files_of leaves)" own/SKILL.md
}

@test "a second clone has its released name in JSON" {
    for project in one two; do
        present a $project "$OWN/shop" zebra
    done
    at a try 0 share --clients hub --dry-run --json
    same "$(files_of leaves)" "$(echo linked/memory/example.invalid+ann+shop{+clone-1,}/MEMORY.md)"
}

@test "a later rule warns of recorded memory, and its command erases that before it is sent" {
    known_project a work/pay "$CORP/pay"
    share_clients a

    # A background process would send the record as soon as the remote is back.
    local lock=a/.claude/.git/strata/strong/git/background.lock
    rm -f $lock
    mkdir -p $lock
    mv "$HUB" offline
    later a work/hr "$CORP/hr" okapi
    run ! sync_homes a
    at a try 0 -C a/.claude status
    mv offline "$HUB"
    at a try 0 share --clients --dry-run --except '~/work'
    has "$stderr" 'redact --file linked/memory/git.corp.invalid+corp+hr/'
    at a person 0 -C a/.claude redact --file linked/memory/git.corp.invalid+corp+hr/ --yes
    share_clients a --except '~/work'
    hasnt "$output" 'recorded already'
    run ! hub_has okapi
}

@test "status tells if a clone in an excepted folder stops a project, and the remedy works" {
    present a shop "$OWN/shop" first
    share_clients a --except '~/work'
    later a work/shop "$OWN/shop" okapi
    rm -rf a/work/shop
    remember a shop MEMORY.md zebra
    has "$(in_claude a status)" 'a/shop has stopped syncing'
    at a try 0 share --clients --dry-run
    has "$output" 'remove the lines with example.invalid+ann+shop'
    sed -i.old /ann+shop/d a/.claude/.git/info/strata-project-rules
    share_clients a
    hub_has zebra
    run ! hub_has okapi
}

@test "status tells if a clone at the path of an excluded project stops a project" {
    present a shop "$OWN/shop" first
    for rule in '--except git.corp.invalid' '--only example.invalid/ann'; do
        # shellcheck disable=SC2086 # an option and its value
        share_clients a $rule
        hasnt "$(in_claude a status)" 'stopped syncing'
        folder=review-${rule##*[ ./]}
        later a "$folder" "$CORP/hr" okapi
        rm -rf "a/$folder"
        later a "$folder" "$OWN/shop" zebra
        rm -rf "a/$folder"
        has "$(in_claude a status)" 'a/shop has stopped syncing'
        rm a/.claude/.git/info/strata-project-rules
    done
    run ! hub_has okapi
}

@test "a backup brings the rules to a new machine, with or without a repository" {
    share_clients a --except git.corp.invalid
    in_claude a backup "$TOP/saved"
    git init -q b/.claude
    for machine in b c; do
        present $machine pay "$CORP/pay" okapi
        at $machine person 0 -C $machine/.claude restore "$TOP/saved"
        share_clients $machine
        has "$output" '~/pay: stays'
        grep -q git.corp.invalid $machine/.claude/.git/info/strata-project-rules
    done
    run ! hub_has okapi
}

@test "an ignored note keeps its name and its later edits, although another machine shares that name" {
    two_shops
    remember a code/shop own.md 'of a'
    remember a code/shop same.md same
    remember b work/shop own.md okapi
    remember b work/shop same.md same
    remember b work/shop .gitignore own.md same.md
    share_clients a
    share_clients b
    has "$(grep 'ignored by Git' <<<"$output")" memory/same.md

    later b second https://example.invalid/ann/shop zebra
    for project in second work/shop; do
        remember b $project own.md okapi
        remember b $project same.md okapi
    done
    sync_homes b a
    hub_has zebra
    run ! hub_has okapi
    same "$(cat "$(memory_of b work/shop)"/own*)" $'okapi\nokapi'
    same "$(cat "$(memory_of a code/shop)"/{own,same}.md)" $'of a\nsame'
    is_quiet b
}

@test "an excepted host counts in each URL of a clone, but a chosen one only in that of its name" {
    at a git config --global url.git@work:corp/.insteadOf "$CORP/"
    at a git config --global url."$CORP/".insteadOf corp:
    present a alias "$CORP/alias" okapi
    share_clients a --except git.corp.invalid/corp --only work --only example.invalid/ann
    hasnt "$output" 'git.corp.invalid/corp matches no project'

    later a shop "$OWN/shop" zebra
    clone_project a fork "$OWN/fork"
    git -C a/fork remote add upstream corp:fork
    clone_project a other https://example.invalid/bob/other
    git -C a/other remote add mine "$OWN/other"
    for project in fork other; do
        start_session a $project
        remember a $project MEMORY.md okapi
    done
    sync_homes a
    hub_has zebra
    run ! hub_has okapi
}

@test "a switch to --clients warns of excepted memory that has left under its slug" {
    present a work/pay "$CORP/pay" okapi
    present a shop "$OWN/shop" zebra
    at a person 0 -C a/.claude share "$HUB" --yes --name a
    memory=$(memory_of a work/pay)
    folder=${memory#"$TOP/a/.claude/"}/
    share_clients a --except '~/work'
    has "$(grep 'only new memory of ~/work/pay' <<<"$output")" "redact --file $folder"
    hasnt "$output" 'only new memory of ~/shop'

    at a person 0 -C a/.claude redact --file "$folder" --yes
    same "$(cat "$memory/MEMORY.md")" okapi
}

@test "a relative exception that fits only another client's home gets a warning" {
    put a/.codex/skills/five/SKILL.md okapi
    at a try 0 share --clients hub --dry-run --except skills/five
    has "$stderr" 'you may mean: --except ~/.codex/skills/five'
    at a try 0 share --clients hub --dry-run --except skills/five --except '~/.codex/skills/five'
    hasnt "$stderr" 'you may mean'
}

@test "a local clone of a project without a remote stays local too" {
    present a diary '' okapi
    share_clients a
    later a copy ../diary okapi
    sync_homes a
    run ! hub_has okapi
    run ! hub_has diary
}

@test "the memory of a clone that was deleted before the setup stays from the next project at its path" {
    present a api "$CORP/api" okapi
    present a web "$CORP/web" okapi
    rm -rf a/api a/web
    at a try 0 share --clients hub --dry-run
    has "$output" 'except this folder'
    share_clients a --except "$(memory_of a api)"
    later a api "$OWN/api" okapi
    later a web "$OWN/web" okapi
    sync_homes a
    run ! hub_has okapi
    has "$(items_of a)" 'a-web/memory/: may have the memory of another project'
}

answer_owner() { # answer_owner MACHINE OWNER ANSWER
    local words
    mapfile -t words < <(in_claude "$1" pending --json |
        jq -r --arg owner "$2" --arg name "$3" '.data.cases[] | select(.subject == $owner).answers[] | select(.name == $name).argv[]')
    at "$1" try 0 "${words[@]}"
}

owners_asked() { # owners_asked MACHINE
    in_claude "$1" pending --json | jq -r '[.data.cases[].subject] | sort | join(" ")'
}

@test "each new owner is one question, and its memory stays until the answer" {
    present a shop "$OWN/shop" note
    share_clients a
    rm a/.claude/.git/info/strata-project-owners # as in a setup of an earlier release
    later a blog "$OWN/blog" zebra
    later a pay git@firm.invalid:staff/pay okapi
    later a hr https://firm.invalid/staff/hr okapi
    later a club https://example.invalid/club/site lemur
    later a fork https://example.invalid/friend/tool tapir
    clone_project a unused https://example.invalid/other/unused
    start_session a unused
    sync_homes a
    hub_has zebra
    for word in okapi lemur tapir; do run ! hub_has $word; done
    same "$(owners_asked a)" "example.invalid/club example.invalid/friend firm.invalid/staff"

    answer_owner a firm.invalid/staff untrack
    answer_owner a example.invalid/club share
    sync_homes a
    hub_has lemur
    run ! hub_has tapir

    answer_owner a example.invalid/friend share-all
    later a third https://third.invalid/someone/tool bison
    start_session a pay
    sync_homes a
    hub_has tapir
    hub_has bison
    run ! hub_has okapi
    is_quiet a
}
