#!/usr/bin/env bats
# outdated_saves.bats - saves without hooks that lack a change, and their pending items.
# shellcheck disable=SC2154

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

tasks() { # tasks REPLICA ID...
    jq -n '$ARGS.positional | map({id: ., text: "task \(.)", done: false})' --args "${@:2}" >"$1/tasks.json"
}

ids() {
    jq -r 'map(.id) | sort | join(" ")' "$1/tasks.json"
}

guesses() {
    on "$1" pending --json | jq -r '[.data.cases[].evidence.guess] | sort | join(" ")'
}

# As the tools of agents do, it reads the file before it overwrites it.
write_tool() { # write_tool FILE LINE...
    cat "$1" >/dev/null
    put "$@"
}

@test "an outdated write keeps a tick, and the item and the status say so" {
    put a/TODO.md '- [ ] pay' '- [ ] book'
    syncs a b
    hasnt "$(on a status)" 'init --agents'
    put b/TODO.md '- [x] pay' '- [ ] book'
    syncs b a
    write_tool a/TODO.md '- [ ] pay' '- [ ] book' '- [ ] feed the cat'
    syncs a b
    text_is b/TODO.md '- [x] pay|- [ ] book|- [ ] feed the cat'
    has "$(on a pending)" 'TODO.md: a save lacked changes of another writer, so Strata merged it'
    has "$(on a status)" 'strata init --agents'
    answer a keep
    same "$(problems a)" ""
}

@test "the item of a clear merge closes after three days, and an offer stays" {
    export STRATA=${STRATA_MORTAL:?} STRATA_PASSED=$PWD/passed
    put a/list.md '- milk'
    put a/other.md '- bread'
    syncs a b
    echo '- call Bob on Monday' >>b/list.md
    echo '- write to Ida on Friday' >>b/other.md
    syncs b a
    write_tool a/list.md '- milk' '- tea'
    write_tool a/other.md '- bread' '- write to Max on Friday'
    same "$(guesses a)" "merged offer"

    echo $((71 * 3600)) >passed
    same "$(guesses a)" "merged offer"
    echo $((73 * 3600)) >passed
    same "$(guesses a)" offer
    has "$(on a log list.md)" "saved by strata-merge"

    # A later merge is news again. Once an offer has joined it, the item needs an answer.
    syncs a b
    echo '- pay the rent' >>b/list.md
    syncs b a
    grep -v rent a/list.md | cat - <(echo '- honey') >draft
    cp draft a/list.md
    same "$(guesses a)" "merged offer"

    syncs a b
    echo '- visit Eva on Sunday' >>b/list.md
    syncs b a
    sed -i s/Eva/Tom/ a/list.md
    same "$(guesses a)" "offer offer"
    echo $((200 * 3600)) >passed
    same "$(guesses a)" "offer offer"
}

@test "an outdated write that only removes a line keeps a new one" {
    echo 'call Ida' >>b/status.md
    syncs b a
    write_tool a/status.md '# Status'
    syncs a b
    text_is b/status.md '# Status|call Ida'
}

@test "an equal heading in another file does not make the missing lines count as moved" {
    put a/log.md '# Log'
    syncs a b
    printf '%s\n' '## Monday' '- passport expires' '- disk replaced' >>b/status.md
    syncs b a
    printf '%s\n' '## Monday' unrelated >>a/log.md
    write_tool a/status.md '# Status' busy idle
    syncs a b
    text_is b/status.md '# Status|busy|idle|## Monday|- passport expires|- disk replaced'
    same "$(guesses a)" merged
}

@test "two machines begin one daily note" {
    put b/2027-01-05.md '# Tuesday' '' '- The backup failed.'
    put b/2027-01-06.md '# Wednesday' '' '- one' '- two' '- three'
    syncs b a
    echo '- four' >>b/2027-01-06.md
    syncs b a
    write_tool a/2027-01-05.md '# Tuesday' '' '- Remind Ann.'
    write_tool a/2027-01-06.md '# Wednesday' '' '- Remind Bob.'
    syncs a b
    text_is b/2027-01-05.md '# Tuesday||- The backup failed.||- Remind Ann.'
    text_is b/2027-01-06.md '# Wednesday||- one|- two|- three|- four||- Remind Bob.'
}

@test "entries of a log that differ only in their time both stay" {
    entry() { printf '%s\n' '## Check' "Time: $1" 'The ovens are warm.' 'Nothing needs a repair.'; }
    event() { echo "{\"at\":\"2027-01-05T$1:00Z\",\"result\":\"all is well\"}"; }
    event 06:00 >a/events.jsonl
    syncs a b
    entry 07:15 >>b/status.md
    event 07:15 >>b/events.jsonl
    syncs b a
    write_tool a/status.md '# Status' idle "$(entry 07:45)"
    write_tool a/events.jsonl "$(event 06:00)" "$(event 07:45)"
    syncs a b
    same "$(cat b/status.md)" "$(printf '# Status\nidle\n' && entry 07:15 && entry 07:45)"
    same "$(cat b/events.jsonl)" "$(event 06:00 && event 07:15 && event 07:45)"
}

@test "a writer that goes on from its own text keeps all entries of JSON that it never read" {
    tasks b 1 b7
    syncs b a
    tasks b 1 b7 b8
    syncs b a
    tasks a 1 a9
    syncs a b
    same "$(ids b)" "1 a9 b7 b8"
    has "$(listed a)" a9

    tasks a 1 a9 a10
    syncs a
    tasks a 1 a10 a11
    syncs a b
    same "$(ids b)" "1 a10 a11 b7 b8"
    same "$(guesses a)" merged
}

@test "an outdated save undoes no value, and no appended line" {
    put b/state.json '{"port": 2, "run": 1}'
    put b/status.md '# Status' idle 'call Ida'
    syncs b a
    on a append status.md 'buy tea'
    put a/state.json '{"port": 1, "run": 2}'
    put a/status.md '# Status'
    syncs a b
    text_is b/state.json '{"port": 2, "run": 2}'
    text_is b/status.md '# Status|call Ida|buy tea'
}

@test "a job that generates a file, or sets it back, is taken as written" {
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

@test "a dropped key of JSON is offered back, also after later saves" {
    put b/state.json '{"port": 1, "run": 2, "mail": 7}'
    syncs b a
    put a/state.json '{"port": 1, "run": 3}'
    run -0 --separate-stderr on a sync
    has "$stderr" 'was removed: ""mail": 7"'
    put a/state.json '{"port": 5, "run": 3}'
    same "$(guesses a)" offer
    has "$(on a pending)" '"mail": 7'
    answer a merge
    syncs a b
    jq -e '. == {port: 5, run: 3, mail: 7}' b/state.json
    same "$(problems a)" ""
}

@test "an entry of JSON that comes back stays, and its removal is offered" {
    tasks a 1 2
    syncs a b
    tasks b 2
    syncs b a
    tasks a 1 2 a9
    syncs a
    same "$(ids a)" "1 2 a9"
    answer a merge
    same "$(ids a)" "2 a9"
    run -1 on a track --merge tasks.json
    has "$output" 'no pending item offers changes for tasks.json'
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

@test "a save that was merged is taken as written if it comes again, with an offer" {
    put b/state.json '{"port": 2, "run": 1}'
    syncs b a
    put a/state.json '{"port": 1, "run": 2}'
    syncs a
    put a/state.json '{"port": 1, "run": 2}'
    syncs a
    text_is a/state.json '{"port": 1, "run": 2}'
    answer a merge
    text_is a/state.json '{"port": 2, "run": 2}'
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
