#!/usr/bin/env bats
# project_memory.bats - how the memory of Claude Code's projects is found, linked and combined.
# The hook is killed at a few points, or at two random ones if KILL_SEED is set.
# shellcheck disable=SC2030,SC2031,SC2154

load ../../../support/helpers
load ../../../support/remote_ledger
load ../../../support/share_command
load ../../../support/client_homes
load ../../../support/kill_points

URL=git@example.invalid:ann
SHOP='MEMORY.md:- [A](db.md)|db.md:port 1'

session() { # session MACHINE PROJECT
    run -0 start_session "$@"
    same "$output" ''
}

open_clone() { # open_clone MACHINE PROJECT [REPOSITORY]
    clone_project "$1" "$2" "$URL/${3:-$2}.git"
    session "$1" "$2"
}

knows() { # knows MACHINE PROJECT 'FILE:LINE|...': all of that memory
    same "$(cd "$(memory_of "$1" "$2")" && grep -r --exclude=.gitignore '' | LC_ALL=C sort -st: -k1,1 | paste -sd'|')" "$3"
}

# The machine a has shared the memory of `shop`, and b has no project.
share_shop() {
    known_project a shop "$URL/shop.git"
    remember a shop MEMORY.md '- [A](db.md)'
    remember a shop db.md 'port 1'
    share_clients a
    share_clients b
}

answer_item() { # answer_item MACHINE ANSWER: runs the command of the only pending item
    local words
    words=$(in_claude "$1" pending --json | jq -r --arg name "$2" '.data.cases[0].answers[] | select(.name == $name).command')
    eval "at $1 person 0 -C $1/.claude ${words#strata }"
}

nothing_is_pending() {
    same "$(for machine in a b; do in_claude "$machine" pending --json; done | jq -c .data.cases | paste -s -d' ')" '[] []'
}

@test "a later clone has its memory at once, offline, from a subfolder of a linked worktree" {
    share_shop
    clone_project b work/shop
    git -C b/work/shop remote add only https://Example.invalid/Ann/Shop/
    git -C b/work/shop commit -qm begin --allow-empty
    git -C b/work/shop worktree add -q ../fix
    mkdir b/work/fix/src
    mv hub away
    session b work/fix/src
    knows b work/shop "$SHOP"

    # A known project needs no Git.
    GIT_TRACE=$TOP/trace session b work/shop
    [ ! -e trace ]

    mv away hub
    remember b work/shop db.md 'port 2'
    sync_homes b a
    knows a shop "$SHOP|db.md:port 2"
    nothing_is_pending
}

@test "two memories are combined, and an old text or a private note adds nothing" {
    share_shop
    remember a shop old.md 'first'
    remember a shop gone.md 'gone'
    remember a shop db-b.md 'taken'
    remember a shop own.md 'public'
    remember a shop MEMORY.md '- wrong'
    sync_homes a
    sed -i /wrong/d "$(memory_of a shop)/MEMORY.md"
    remember a shop old.md 'second'
    remember a shop MEMORY.md '- both'
    rm "$(memory_of a shop)/gone.md"
    sync_homes a b

    remember b shop db.md 'port 2'
    remember b shop old.md 'first'
    remember b shop gone.md 'gone'
    remember b shop own.md 'okapi'
    remember b shop .gitignore own.md
    printf '\xef\xbb\xbf- both\r\n- wrong\r\n- [B](./db.md) mydb.md' >"$(memory_of b shop)/MEMORY.md"
    open_clone b shop
    sync_homes b a
    same "$(cat "$(memory_of b shop)/own.md")" okapi
    local index='MEMORY.md:- [A](db.md)|MEMORY.md:- both|MEMORY.md:- [B](./db-b-2.md) mydb.md'
    knows a shop "$index|db-b-2.md:port 2|db-b.md:taken|db.md:port 1|old.md:first|old.md:second|own.md:public"
    run ! hub_has okapi
}

@test "both machines link a project before either has synced" {
    share_shop
    for machine in a b; do
        remember "$machine" blog MEMORY.md '- both' "- from $machine"
        remember "$machine" blog db.md "It runs on $machine."
        open_clone "$machine" blog
        in_claude "$machine" status >/dev/null
    done
    sync_homes a b a
    diff -r "$(memory_of a blog)" "$(memory_of b blog)"
    same "$(cat "$(memory_of a blog)"/* | LC_ALL=C sort | paste -sd'|')" '- both|- from a|- from b|It runs on a.|It runs on b.'
}

@test "a clone takes its memory to a new name, but another project at its path does not" {
    share_shop
    clone_project b shop
    remember b shop new.md 'early'
    session b shop
    knows b shop 'new.md:early'
    git -C b/shop config "url.$URL/.insteadOf" ann:
    git -C b/shop remote add upstream "$URL/other"
    git -C b/shop remote add origin ann:shop
    session b shop
    sync_homes b a
    knows a shop "$SHOP|new.md:early"

    rm -rf b/shop
    open_clone b shop blog
    knows b shop ''
    remember b shop MEMORY.md '- blog'
    git -C b/shop config strata.project Diary
    session b shop
    remember b shop MEMORY.md '- diary'
    sync_homes b a
    knows a shop "$SHOP|new.md:early"
    same "$(paste -s a/.claude/linked/memory/diary/MEMORY.md)" $'- blog\t- diary'

    open_clone b again shop
    knows b again "$SHOP|new.md:early"
    nothing_is_pending
}

@test "the name follows the configuration, and edits count after a return to it" {
    share_shop
    open_clone b shop
    git -C a/shop remote set-url origin "$URL/store"
    session a shop
    sync_homes a b
    open_clone b store
    knows b store "$SHOP"
    hasnt "$(in_claude a doctor 2>&1)" 'still writes'
    remember b shop new.md 'of b'
    sync_homes b a
    has "$(in_claude a doctor 2>&1)" 'still writes to linked/memory/example.invalid+ann+shop'

    git -C a/shop config strata.project secrets
    session a shop
    remember a shop db.md 'port 2'
    sync_homes a b
    [ -e b/.claude/linked/memory/secrets/db.md ]
    git -C a/shop config --unset strata.project
    session a shop
    sync_homes a b
    knows b store "$SHOP|db.md:port 2"
}

rename_shop() { # rename_shop MACHINE
    git -C "$1/shop" remote set-url origin "$URL/store"
    session "$1" shop
    sync_homes a b a
}

@test "what a machine changes before it follows a rename counts under the new name" {
    share_shop
    remember a shop gone.md 'gone'
    remember a shop MEMORY.md '- The tests take 5 minutes'
    sync_homes a b
    open_clone b shop
    rename_shop a
    remember a shop MEMORY.md '- of a'

    remember b shop db.md 'port 2'
    rm "$(memory_of b shop)/gone.md"
    sed -i s/5/7/ "$(memory_of b shop)/MEMORY.md"
    sync_homes a b
    rename_shop b
    knows a shop 'MEMORY.md:- [A](db.md)|MEMORY.md:- of a|MEMORY.md:- The tests take 7 minutes|db.md:port 1|db.md:port 2'
}

@test "a note that has changed under both names is kept twice" {
    share_shop
    open_clone b shop
    rename_shop a
    remember a shop db.md 'of a'
    remember b shop db.md 'of b'
    sync_homes a b
    rename_shop b
    knows a shop 'MEMORY.md:- [A](db.md)|MEMORY.md:- [A](db-b.md)|db-b.md:port 1|db-b.md:of b|db.md:port 1|db.md:of a'
}

@test "combined lines stay under their own headings" {
    share_shop
    remember a shop MEMORY.md '## Keep' '- uploads' '## Delete' '- tmp'
    sync_homes a b
    remember b shop MEMORY.md '## Keep' '- backups' '## Delete' '- cache'
    open_clone b shop
    same "$(paste -sd'|' "$(memory_of b shop)/MEMORY.md")" '- [A](db.md)|## Keep|- uploads|- backups|## Delete|- tmp|- cache'
}

@test "edits and deletions after uninit count when the machine shares again" {
    remember a shop gone.md gone
    share_shop
    open_clone b shop
    in_claude a uninit
    rm "$(memory_of a shop)/gone.md"
    remember a shop db.md 'port 2'
    share_clients a
    sync_homes b
    knows b shop "$SHOP|db.md:port 2"
}

@test "exceptions follow a project that is renamed, moved or cloned again" {
    local project
    for project in named moved cloned paused; do
        known_project a "$project" "$URL/$project"
        remember a "$project" MEMORY.md okapi
    done
    known_project a nameless
    share_clients a --except a/named --except a/moved --except a/cloned --except a/paused --except a/nameless
    open_clone a partly
    remember a partly MEMORY.md zebra
    in_claude a track ./ --all --except "$(memory_of a partly)/own.md"

    mv a/moved a/moved2
    mv a/nameless a/nameless2
    rm -rf a/cloned
    clone_project a cloned
    git -C a/paused remote remove origin
    session a paused
    for project in named moved2 cloned paused nameless2 partly; do
        remember a "$project" own.md okapi
        git -C "a/$project" config strata.project "new-$project"
        session a "$project"
        session a "$project"
    done
    share_clients a
    sync_homes a
    hub_has zebra
    run ! hub_has okapi
}

@test "a session of another project with the same folder stops its sharing, until the operator decides" {
    known_project a my-app "$URL/app.git"
    remember a my-app MEMORY.md '- zebra'
    share_clients a
    open_clone a my_app pay
    remember a my_app pay.md okapi
    session a my-app
    sync_homes a
    hub_has zebra
    run ! hub_has okapi
    knows a my-app 'MEMORY.md:- zebra|pay.md:okapi'
    has "$(items_of a)" 'may have the memory of another project'

    rm -rf a/my_app "$(memory_of a my-app)/pay.md"
    remember a my-app MEMORY.md '- tapir'
    answer_item a share
    session a my-app
    sync_homes a
    hub_has tapir
    same "$(items_of a)" ''
}

@test "the memory of a project without a name stays when another project takes its path" {
    share_shop
    clone_project a scratch
    session a scratch
    remember a scratch MEMORY.md '- okapi'
    rm -rf a/scratch
    open_clone a scratch tool
    sync_homes a
    run ! hub_has okapi
    has "$(items_of a)" 'may have the memory of another project'

    answer_item a untrack
    session a scratch
    sync_homes a
    run ! hub_has okapi
    same "$(items_of a)" ''
}

@test "memory from before the setup stays if another project may have written it" {
    local project
    for project in my-app my_app gone-too reused; do
        known_project a "$project" "$URL/$project"
        remember a "$project" MEMORY.md '- okapi'
    done
    put "$(memory_of a gone-too)/../1.jsonl" "{\"cwd\": \"$TOP/a/gone_too\"}"
    put "$(memory_of a reused)/../1.jsonl" "{\"cwd\": \"$TOP/a/reused\"}"
    touch -d yesterday "$(memory_of a reused)/../1.jsonl"
    share_clients a
    run ! hub_has okapi
    same "$(items_of a | grep -c 'memory of another project')" 3
}

@test "team memory stays local, also in a second clone" {
    share_shop
    open_clone b shop
    open_clone a second shop
    put "$(memory_of a shop)/team/customers.md" okapi
    put "$(memory_of a second)/team/more.md" okapi
    remember a shop team.md zebra
    sync_homes a a b
    hub_has zebra
    run ! hub_has okapi
    nothing_is_pending
}

@test "two clones on one machine have the same memory, and keep it after a purge of one" {
    share_shop
    open_clone b shop
    open_clone a second shop
    knows a second "$SHOP"
    same "$(ls -A a/second)" .git

    # Both sessions go on.
    put "$(memory_of a shop)/db.md" 'port 2'
    remember a shop MEMORY.md '- one'
    remember a second MEMORY.md '- two'
    remember b shop new.md 'of b'
    sync_homes b a b
    local index='MEMORY.md:- [A](db.md)|MEMORY.md:- two|MEMORY.md:- one'
    knows a shop "$index|db.md:port 2|new.md:of b"
    knows b shop "$index|db.md:port 2|new.md:of b"

    has "$(at a "$STRATA" blame "$(memory_of a shop)/db.md")" 'port 2'

    # Each clone removes a line that the other still has.
    remember a shop MEMORY.md '- three' '- four'
    sync_homes a
    sed -i /four/d "$(memory_of a shop)/MEMORY.md"
    sed -i /three/d "$(memory_of a second)/MEMORY.md"
    rm "$(memory_of a shop)/new.md"
    session a shop
    sync_homes a
    rm -r "$(memory_of a shop)"
    sync_homes a b
    knows a second "$index|db.md:port 2"
    knows b shop "$index|db.md:port 2"
    nothing_is_pending
}

@test "a lock covers the memory of a clone that does not have the link" {
    remember a shop count.md 0
    share_shop
    open_clone b shop
    open_clone a second shop
    for machine in a b a b; do
        # shellcheck disable=SC2016
        in_claude "$machine" lock count -- sh -c 'n=$(cat "$1"); echo $((n + 1)) >"$1"' sh "$(memory_of "$machine" shop)/count.md"
    done
    same "$(cat "$(memory_of b shop)"/count*)" 4
}

@test "after a rename, blame, log and revert give the command for the earlier history" {
    local before command
    share_shop
    open_clone b shop
    before=$(date -u +%FT%T.%3NZ)
    remember b shop MEMORY.md '- of b'
    rm "$(memory_of b shop)/db.md"
    sync_homes b a
    git -C a/shop remote set-url origin "$URL/store"
    session a shop
    for command in blame log; do
        at a try 0 "$command" "$(memory_of a shop)/MEMORY.md"
        has "$(at a sh -c "$(cut -sd'`' -f2 <<<"$stderr" | head -1)")" 'on b'
    done
    at a try 0 revert "$(memory_of a shop)/" --to "$before" --deleted
    at a sh -c "$(cut -sd'`' -f2 <<<"$stderr" | head -1)"
    same "$(cat a/.claude/projects/strata-*/memory/db.md)" 'port 1'
}

@test "a rule for the path of one clone keeps a note out of the other" {
    share_shop
    local folder
    folder=$(memory_of a shop)
    put a/.claude/.gitignore "${folder#*/.claude}/own.md"
    remember a shop own.md okapi
    open_clone a second shop
    sync_homes a a
    knows a second "$SHOP"
    run ! hub_has okapi
}

@test "the preview gives the reason for each memory that stays" {
    local long project
    long=$(printf "%0$((200 - ${#TOP}))d" 0)
    for project in my-app my_app "$long" moved nested; do
        known_project a "$project" "$URL/$project"
    done
    known_project a scratch
    clone_project a headless "$URL/headless"
    for project in scratch lost moved nested; do
        remember a "$project" MEMORY.md '- okapi'
    done
    remember a my-app MEMORY.md '- app'
    remember a headless MEMORY.md '- zebra'
    put "$(memory_of a headless)/../1.jsonl" '{}' "{\"cwd\": \"$TOP/a/headless\"}"
    put a/moved/.claude/settings.local.json '{"autoMemoryDirectory": "~/notes"}'
    git init -q --template= "$(memory_of a nested)"
    sed -i '1s/^/\xef\xbb\xbf/; s/$/\r/' a/.claude.json

    share_clients a
    for reason in 'mixes its memory' 'more than 200' autoMemoryDirectory 'of its own' 'strata.project NAME' 'not found'; do
        has "$output" "$reason"
    done
    hub_has zebra
    run ! hub_has okapi
}

@test "the hook is silent about any input, and leaves its work to the holder of the lock" {
    share_shop
    for input in '' '{' '[]' '{"cwd": 1}' '{"cwd": "/"}' '{"cwd": "missing"}'; do
        for machine in b unshared; do
            run -0 at "$machine" "$STRATA" hook link-memory <<<"$input"
            same "$output" ''
        done
    done

    clone_project b shop "$URL/shop"
    run -0 at b flock b/.claude/.git/strata/views/lock timeout 8 "$STRATA" hook link-memory <<<'{"cwd": "b/shop"}'
    same "$output" ''
    sync_homes b
    knows b shop "$SHOP"
}

# Each of these prepares the clone $1 on b, which gets the memory that a has for it.
first_clone() {
    clone_project b "$1" "$URL/$1"
    remember b "$1" MEMORY.md '- [B](db.md)'
    remember b "$1" db.md 'port 2'
    expected='MEMORY.md:- [A](db.md)|MEMORY.md:- [B](db-b.md)|db-b.md:port 2|db.md:port 1|db.md:later'
}

second_clone() {
    open_clone b "$1-first" "$1"
    first_clone "$1"
}

reused_path() {
    open_clone b "$1" shop
    rm -rf "b/$1"
    clone_project b "$1" "$URL/$1"
    expected="$SHOP|db.md:later"
}

hook_round() { # hook_round PREPARATION POINT
    local project=p$((++round)) expected
    echo "$1: killed at $2"
    remember a "$project" MEMORY.md '- [A](db.md)'
    remember a "$project" db.md 'port 1'
    open_clone a "$project"
    sync_homes a b
    "$1" "$project"
    rm -f labels
    STRATA_POINTS=$TOP/labels STRATA_DIE_AT=$2 run at b "${STRATA_MORTAL:?}" hook link-memory <<<"{\"cwd\": \"b/$project\"}"
    kills=$((kills + (status == 137)))

    # The service runs before the next session.
    remember a "$project" db.md later
    sync_homes a b
    session b "$project"
    sync_homes b a
    knows a "$project" "$expected"
    knows b "$project" "$expected"
    knows a shop "$SHOP"
}

# The first round may pass a few points more than the others.
survives() { # survives PREPARATION POINT...
    local point points=("${@:2}") kills=0
    if [ -n "${KILL_SEED-}" ]; then
        hook_round "$1" nowhere
        choose_points labels
    fi
    for point in "${points[@]}"; do
        hook_round "$1" "$point"
    done
    echo "# $1: killed at $kills of ${#points[@]} points" >&3
    [ -n "${KILL_SEED-}" ] || ((4 * kills > 3 * ${#points[@]}))
}

@test "the hook is killed, and nothing is lost" {
    share_shop
    survives first_clone memory.rename memory.link
    survives second_clone memory.linked
    survives reused_path memory.aside
    nothing_is_pending
}
