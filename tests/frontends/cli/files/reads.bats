#!/usr/bin/env bats
# reads.bats - evidence of reads comes before the guess, and a guess about an entry is pending.

load ../../../support/helpers
load ../../../support/shared_directory

setup_file() {
    make_hub
}

setup() {
    two_clones
    tasks a 1
    put a/jobs.csv job,what
    put a/state.json '{"port": 1, "run": 1}'
    put a/status.md '# Status' idle
    share ./
}

teardown() {
    [ -z "${service:-}" ] || kill "$service"
}

tasks() { # tasks REPLICA ID...
    jq -n '$ARGS.positional | map({id: ., text: "task \(.)", done: false})' --args "${@:2}" >"$1/tasks.json"
}

ids() {
    jq -r 'map(.id) | sort | join(" ")' "$1/tasks.json"
}

# Skips unless the disk records reads, and this build can read without a trace.
needs_evidence() {
    [[ $(stat -fc%T a) =~ ^(ext|tmpfs) ]] || skip "a copy may leave no trace on this disk"
    put a/probe.md new
    touch -a -t 200001010000 a/probe.md
    on a status >/dev/null
    [ -n "$(find a/probe.md -atime +1)" ] || skip "this build's own reads are recorded"
    grep -q new a/probe.md
    [ -z "$(find a/probe.md -atime +1)" ] || skip "this disk records no reads"
}

@test "a stale save of JSON keeps all entries that nobody has read" {
    needs_evidence
    tasks b 1 b7
    syncs b a
    tasks b 1 b7 b8
    syncs b a a
    on a doctor
    on a prime
    on a blame tasks.json
    tasks a 1 a9
    syncs a b
    same "$(ids b)" "1 a9 b7 b8"
    same "$(on a pending --json | jq .data.cases)" "[]"
    has "$(listed a)" a9

    # Its writer still has its own text, and goes on from that.
    tasks a 1 a9 a10
    syncs a
    tasks a 1 a10 a11
    syncs a b
    same "$(ids b)" "1 a10 a11 b7 b8"
    same "$(on a pending --json | jq .data.cases)" "[]"
}

@test "a stale save undoes no unread value or line" {
    needs_evidence
    put b/state.json '{"port": 2, "run": 1}'
    put b/status.md '# Status' idle 'call Ida'
    syncs b a
    on a append status.md 'buy tea'
    put a/state.json '{"port": 1, "run": 2}'
    put a/status.md '# Status'
    syncs a b
    text_is b/state.json '{"port": 2, "run": 2}'
    text_is b/status.md '# Status|call Ida|buy tea'
    same "$(problems a)" ""
}

@test "a job that generates a file, or sets it back, needs no read" {
    put b/state.json '{"port": 2, "run": 2}'
    put b/status.md '# Status' 'deploy is running'
    syncs b a
    put a/state.json '{"port": 1, "run": 3}'
    put a/status.md '# Status' idle
    syncs a b
    text_is b/state.json '{"port": 1, "run": 3}'
    text_is b/status.md '# Status|idle'
    same "$(on a pending --json | jq .data.cases)" "[]"
}

@test "a consumed row that comes back is pending once, until it is answered" {
    for job in j1,resize j2,print; do
        echo "$job" >>a/jobs.csv
        syncs a b
        put b/jobs.csv "$(grep -v "$job" b/jobs.csv)" "k${#job},mail Ida"
        syncs b a
        same "$(problems b)" "guessed jobs.csv"
    done
    same "$(problems a)" ""
    answer b keep
    same "$(problems b)" ""
    has "$(listed b)" Ida
}

@test "after a read, an entry of JSON that is dropped or comes back is pending" {
    tasks b 1 b7
    syncs b a
    ids a
    tasks a 1 a9
    same "$(problems a)" "guessed tasks.json"
    has "$(listed a)" b7
    answer a keep

    syncs a b
    ids b
    tasks b a9
    syncs b a
    ids a
    tasks a 1 a9 a10
    same "$(problems a)" "guessed tasks.json"
}

@test "to change or remove an entry that has just arrived opens no item" {
    tasks b 1 b7
    put b/jobs.csv job,what j1,resize
    syncs b a
    put a/tasks.json "$(jq '.[1].done = true' a/tasks.json)"
    put a/jobs.csv "$(grep -v j1 a/jobs.csv)"
    same "$(problems a)" ""
    text_is a/jobs.csv job,what
}

service_has_open() {
    [ -n "$(find "/proc/$service/fd" -lname "*/$1")" ]
}

has_grown() { # has_grown FILE SIZE
    [ "$(stat -c%s "$1")" -gt "$2" ]
}

@test "the service keeps the evidence across a save by rename" {
    needs_evidence
    tasks b 1 b7
    syncs b a
    "$STRATA" sync --watch auto --dir a >/dev/null 2>&1 3>&- &
    service=$!
    eventually service_has_open tasks.json
    tasks . 1 a9
    size=$(stat -c%s tasks.json)
    mv tasks.json a/
    eventually has_grown a/tasks.json "$size"
    same "$(ids a)" "1 a9 b7"
}

@test "a program that saves the same state again undoes no unread value" {
    needs_evidence
    put b/state.json '{"port": 2, "run": 1}'
    syncs b a
    for run in 2 2 2 3; do
        put a/state.json "{\"port\": 1, \"run\": $run}"
        syncs a
    done
    text_is a/state.json '{"port": 2, "run": 3}'
}

@test "guess: an unread arrival is no evidence about the one before it" {
    echo 'call Ida' >>b/status.md
    syncs b a
    grep Ida a/status.md
    echo 'buy tea' >>b/status.md
    syncs b a
    put a/status.md '# Status' idle 'water the roses'
    same "$(problems a)" "guessed status.md"
    grep Ida a/status.md
}

@test "guess: access times do not count where a copy leaves no trace" {
    mkdir lower work over
    local mount='mount -t overlay overlay -o lowerdir=lower,upperdir=a,workdir=work over'
    unshare -rm sh -c "$mount" || skip "cannot mount an overlay"
    tasks b 1 b7
    syncs b
    tasks . 1 a9
    unshare -rm sh -ec "$mount; cd over; \"\$0\" sync; cp tasks.json .copy; cat ../tasks.json >tasks.json; \"\$0\" sync" "$STRATA"
    grep b7 a/.copy
    same "$(ids a)" "1 a9"
}

# killed_after WORD FILE COMMAND...: runs it on `a`, and kills it when it stages a new file, once FILE has the word
killed_after() {
    mkdir -p killer
    cat >killer/git <<END
#!/bin/sh
grep -q $1 "$PWD/$2" && kill -9 "\$(cat "$PWD/pid")" && exit 1
exec $(command -v git) "\$@"
END
    chmod +x killer/git
    PATH=$PWD/killer:$PATH run -137 sh -c 'echo $$ >pid; exec "$@"' sh "$STRATA" -C a "${@:3}"
    [ -n "$(find a/.git/strata -name busy)" ]
}

@test "guess: after a killed sync, each file is pending that does not stay as it was saved" {
    on a sync --git-records
    for name in corrected cut extended untouched; do put "b/$name.md" '# Notes'; done
    syncs b a
    echo '- the dentist is on Monday' | tee -a b/{corrected,cut,extended,untouched,new}.md
    syncs b
    killed_after Monday a/new.md sync
    sed -i s/Monday/Friday/ a/corrected.md a/new.md
    sed -i /Monday/d a/cut.md
    echo '- buy tea' >>a/extended.md
    syncs a
    same "$(problems a | sort | paste -sd'|')" "guessed corrected.md|guessed cut.md|guessed new.md"
}

@test "guess: its item outlasts a kill of the sync that made it, and a rename" {
    on a sync --git-records
    echo j1,resize >>b/jobs.csv
    syncs b a
    put a/jobs.csv "$(grep -v j1 a/jobs.csv)" 'k2,mail Ida'
    put a/new.md new
    killed_after j1 a/jobs.csv sync
    same "$(problems a)" "guessed jobs.csv"
    syncs a b
    mv b/jobs.csv b/work.csv
    syncs b a
    same "$(problems a)" "guessed work.csv"
    answer a keep
    same "$(problems a)" ""
}

@test "guess: a corrected line that returns after a restore of the state is pending" {
    cp -a a/.git/strata backup
    echo 'the dentist is on Monday' >>b/status.md
    syncs b a
    mv a/.git/strata lost
    mv backup a/.git/strata
    sed -i s/Monday/Friday/ a/status.md
    syncs a
    grep Monday a/status.md
    same "$(problems a)" "guessed status.md"
    has "$(listed a)" "idle|the dentist is on Friday"
}

@test "guess: old lines that return to a file that was written anew are pending" {
    put a/plan.md 'sail' 'row'
    on a untrack ./
    on a track plan.md
    rm a/plan.md
    on a status
    put a/plan.md 'walk'
    same "$(problems a)" "guessed plan.md"
    grep sail a/plan.md
}
