#!/usr/bin/env bats
# answers.bats - provokes each kind of case, and gives each of its answers as `pending` prints it.
#
# A *recipe* is a function provoke_KIND, or provoke_KIND_VARIANT. It begins in an empty directory, and
# ends where the case is open. Each answer gets a new run of the recipe.
# shellcheck disable=SC2016,SC2030,SC2031 # inner shells expand; each run has a subshell on purpose

load ../../support/pending
load ../../support/run
load ../../support/recurring

setup() {
    program_alone
    SOURCE=$BATS_TEST_DIRNAME/../../..
}

open_case() { # KIND FILTER
    strata pending --limit 0 --json | jq -r --arg kind "$1" "first(.data.cases[] | select(.kind == \$kind)) | $2"
}

# give KIND INDEX: a person pastes the answer into a shell, and types $TYPED where it asks for a text
give() {
    local id name command placeholder
    id=$(open_case "$1" .id)
    name=$(open_case "$1" ".answers[$2].name")
    command=$(open_case "$1" ".answers[$2].command")
    placeholder=$(open_case "$1" ".answers[$2].input.placeholder // empty")
    echo "$id: $command"
    has "$(strata pending "$id")" "$command"

    [ -z "$placeholder" ] || command=${command/ $placeholder/ ${TYPED:-because}}
    if [[ " ${FINDS_FAULTS:-} " == *" $name "* ]]; then
        eval "person 1 ${command#strata}"
    else
        eval "person 0 ${command#strata}"
    fi
    [[ " ${STAYS_AFTER:-} " == *" $name "* ]] || hasnt "$(strata pending --limit 0 --json | jq -r '.data.cases[].id')" "$id"
}

# each_answer KIND[_VARIANT] NAME...: the case offers exactly these answers, and each one ends it
each_answer() {
    local recipe=$1 kind=${1%%_*} top=$BATS_TEST_TMPDIR index
    shift
    for ((index = 0; index < $#; index++)); do
        (
            BATS_TEST_TMPDIR=$top/$recipe-$index
            mkdir "$BATS_TEST_TMPDIR"
            cd "$BATS_TEST_TMPDIR" || exit
            "provoke_$recipe" >/dev/null
            same "$(open_case "$kind" '[.answers[].name] | join(" ")')" "$*"
            give "$kind" $index
        ) 3>&- # a service must not inherit the descriptor on which bats reports
    done
}

@test "each kind in the table has a recipe that a test runs" {
    kinds=$(sed -n '/case_family families/,/^};/p' "$SOURCE/src/actions/pending/case_kinds.c" | grep -o 'KIND(CASE_[A-Z_]*' |
        cut -d_ -f2- | tr '[:upper:]' '[:lower:]')
    in_workspace
    kinds+=" $(strata pending --json | jq -r '.data.counts | keys[]')"
    has "$kinds" conflict

    for kind in $kinds; do
        if [ "$kind" = quarantine ]; then # it needs a cluster of two machines
            for name in restore dismiss; do grep -q "answer_of(case, \"$name\")" "$SOURCE/tests/outages/recoveries.py"; done
        elif ! grep -Eq "^    each_answer ${kind}[ _]" "$BATS_TEST_FILENAME"; then
            echo "no recipe for the kind $kind"
            return 1
        fi
    done
}

# --- two copies -------------------------------------------------------------------------------------

second_copy() {
    mkdir ../pi
    strata fact set a b c
    strata -C ../pi init --new --name pi
    strata -C ../pi merge-state .
}

provoke_conflict() {
    in_workspace
    second_copy
    strata fact set api port 1
    strata -C ../pi fact set api port 2
    strata merge-state ../pi
}

provoke_overlap() {
    in_workspace
    printf 'one\ntwo\n' >NOTES.md
    strata track NOTES.md
    cp -r . ../other
    printf 'here\ntwo\n' >NOTES.md
    printf 'there\ntwo\n' >../other/NOTES.md
    strata -C ../other status
    strata merge-state ../other
}

provoke_removal() {
    in_workspace
    for n in {1..30}; do strata fact set api "key$n" value --no-flush; done
    strata view add facts
    grep -v key FACTS.md >../cut
    cp ../cut FACTS.md
}

provoke_deletion() {
    in_workspace
    seq -f '- fact %g' 40 >NOTES.md
    strata track NOTES.md
    : >NOTES.md
    strata status
}

provoke_late() {
    in_workspace
    add_tasks 1
    strata fact set strata:late-results 1/7 $'ann\nthree hours of work' # as in the ledger's identity.bats
}

provoke_replica() {
    in_workspace
    second_copy
    local pi oldest_at
    pi=$(strata -C ../pi status --json | jq -r .data.replica)
    strata -C ../pi fact set strata:replicas "$pi.service" yes
    strata merge-state ../pi
    strata add unconfirmed

    # As two syncs leave it, a day apart: see api/replicas/states.bats.
    oldest_at=$(strata status --json | jq -r '.data.replica_states[1].lacks.oldest_at')
    mkdir -p .strata/sync
    echo "$pi $(date -d "$oldest_at" +%s%3N) 1 90000000" >.strata/sync/lagging
}

provoke_cycle() {
    in_workspace
    add_tasks 2
    second_copy
    strata dep add 1 2
    strata -C ../pi dep add 2 1
    strata merge-state ../pi
}

provoke_dependency() {
    in_workspace
    echo '[seq:1] [depends:2] deploy' >QUEUE.md
    strata view add queue --adopt
    strata add build
}

provoke_dependency_ambiguous() {
    in_workspace
    printf '%s\n' '[seq:1] api' '[seq:1] ui' '[seq:2] [depends:1] deploy' >QUEUE.md
    strata view add queue --adopt
}

provoke_stranded() {
    in_workspace
    second_copy
    strata add report
    strata handoff 1 scout
    strata -C ../pi beat idle --agent scout
    strata merge-state ../pi
    has "$(strata pending)" "task 1 is for scout, who cannot claim it on pi"
}

provoke_key() {
    in_workspace
    second_copy
    strata add ticket --key t1
    strata -C ../pi add other --key t1
    strata merge-state ../pi
    has "$(strata pending)" "the tasks 1 and 1@pi"
}

provoke_key_twice() {
    in_workspace
    second_copy
    strata add water --key w
    strata claim 1
    strata -C ../pi "done" "$(strata -C ../pi add water --key w)" --result there
    strata merge-state ../pi
    has "$(strata pending)" "began twice, as 1 and 1@pi"
}

@test "conflicts" {
    each_answer conflict take-1 take-2 value
    each_answer overlap take-1 take-2 value
    each_answer removal take-1 take-2
    each_answer deletion restore accept
}

@test "an unknown or ambiguous dependency" {
    each_answer dependency remove-1 link cancel
    each_answer dependency_ambiguous remove-1 remove-2 cancel
}

@test "a result that was saved offline, and refused" {
    each_answer late dismiss
}

@test "a replica whose sync service has stopped" {
    each_answer replica dismiss
}

@test "a task for an agent that cannot claim it" {
    each_answer stranded assign-1 unassign
}

@test "a cycle, and two tasks with one key" {
    each_answer cycle remove-1 remove-2 cancel
    each_answer key keep-1 cancel-1 keep-2 cancel-2
    each_answer key_twice keep-1 cancel-1 keep-2
}

# --- tasks and agents -------------------------------------------------------------------------------

provoke_failed() {
    in_workspace
    strata add build
    strata fail 1 --reason "no network"
}

provoke_review() {
    in_workspace
    strata add build --review
    strata "done" 1
}

provoke_question() {
    in_workspace
    strata add build
    strata next
    strata release 1 --ask "Which tax?"
}

provoke_silent() {
    in_workspace
    strata add build
    strata claim 1 --agent bob
    python3 -c 'import struct, time
open(".strata/agents/bob", "r+b").write(struct.pack("Q", int(time.time() - 300) * 1000))'
}

provoke_stopped() {
    in_directory
    add_tasks 20
    agent false
    night 1
}

provoke_recurring() {
    with_mishaps
    at 06 06:30
    in_workspace
    strata add brief --every '0 7 * * *' --tz UTC
    at 13 09:00
    STAYS_AFTER=start # until that occurrence has run
}

@test "tasks" {
    each_answer failed retry give cancel
    each_answer review accept reject
    each_answer question answer cancel
}

@test "agents" {
    each_answer silent release wait
    each_answer stopped resume
}

@test "a recurring task" {
    with_mishaps
    each_answer recurring go-on start pause cancel
}

# --- operations and budgets -------------------------------------------------------------------------

provoke_doubt() {
    in_workspace
    try 117 once --key "-it's a key" -- sh -c 'kill -9 $$'
}

provoke_approval() {
    in_workspace
    run ! strata once --key pay --needs-approval -- echo 100 EUR
}

provoke_command() {
    in_workspace
    try 1 once --key mail -- false
}

provoke_budget() {
    in_workspace
    strata budget set ads 10 EUR
    strata spend ads 10 --key a -- true
    TYPED=100
}

provoke_budget_frozen() {
    in_workspace
    strata budget set ads 10 EUR
    cp -a . ../restored
    cd ../restored || exit
    answer force
    TYPED=0
}

provoke_budget_clock() {
    in_workspace
    strata budget set ads 10 EUR --per day
    export SOAK_CLOCK_S=$((40 * 86400))
    try 114 spend ads 1 --key a -- true
}

provoke_cost() {
    in_workspace
    strata budget set ads 100 EUR
    strata spend ads 5 --up-to --key a -- true
    export SOAK_CLOCK_S=4000
    TYPED=2
}

@test "operations" {
    each_answer doubt committed failed retry
    each_answer approval approve reject
    each_answer command again accept
}

@test "budgets" {
    with_mishaps
    each_answer budget seen raise
    each_answer budget_frozen confirm
    each_answer budget_clock confirm
    each_answer cost cost
}

# --- landing ----------------------------------------------------------------------------------------

provoke_landing() {
    load ../../support/lander
    in_repository
    land_on main
    hand_in one 'touch one'
    echo 'no-such-tool; exit' >"$TOP/before"
    try 6 land
    rm "$TOP/before"
}

@test "a halted queue keeps its ID when the next try fails with other output" {
    provoke_landing
    id=$(strata pending --json | jq -er '.data.cases[0].id')
    echo 'another-missing-tool; exit' >"$TOP/before"
    try 6 land
    try 0 pending "$id" --json
    json ".data.case | .id == \"$id\" and (.evidence.text | contains(\"another-missing-tool\"))"
}

# The rule has not reached the other replica yet.
provoke_unlanded() {
    load ../../support/lander
    in_repository
    strata add build --for bob@pi
    second_copy
    person 0 rules --land main
    strata -C ../pi "done" 1 --agent bob
    strata merge-state ../pi
}

provoke_bypass() {
    in_landing_repository
    git switch -q --detach
    add_tasks 1
    agent 'touch broken; git add -A; git commit -qm work; git branch -f main'
    night 1
}

provoke_guarded() {
    in_landing_repository
    person 0 rules --guard Makefile
    add_tasks 1
    agent 'touch Makefile'
    night 1
}

@test "guarded files" {
    each_answer guarded accept reject
}

provoke_request() { # provoke_request [COMMAND]
    in_landing_repository
    git clone -q --bare . "$TOP/hub"
    git remote add origin "$TOP/hub"
    git fetch -q origin
    person 0 rules --land origin/main --via "${1:-echo closed https://forge.example/1}"
    add_tasks 1
    agent 'touch work'
    night 1
}

provoke_request_notice() {
    provoke_request 'echo reviewed >"$STRATA_NOTICE_FILE"; echo waiting https://forge.example/1'
}

@test "a pull request" {
    each_answer request_notice reopen dismiss
    each_answer request land cancel waive
}

@test "landing" {
    each_answer landing retry
    each_answer unlanded land waive
}

@test "a bypass" {
    each_answer bypass waive
}

# --- stops ------------------------------------------------------------------------------------------

provoke_coordinator() {
    in_workspace
    strata fact set a b c
    cp -a . ../restored
    cd ../restored || exit
}

provoke_coordinator_new_keys() {
    provoke_coordinator
    answer force
    run ! strata once --key unstarted -- true
}

provoke_coordinator_sealed() {
    in_workspace
    second_copy
    person 0 coordinator move --reason trip --to "$(strata -C ../pi coordinator show --json | jq -r .data.place)"
}

provoke_coordinator_to_accept() {
    provoke_coordinator_sealed
    cd ../pi || exit
    strata merge-state ../work
}

provoke_storage() {
    in_workspace
    strata fact set a b c
    strata fact set a b d
    change_last_checksum .strata/log/*/*.jsonl
    run ! strata fact set a b f
}

provoke_storage_refused() {
    in_workspace git
    git init -q --bare ../hub
    git remote add hub "$PWD/../hub"
    git config remote.hub.receivepack 'echo Permission denied >&2; false'
    try 6 sync hub --yes
    git config --unset remote.hub.receivepack
}

provoke_storage_ledger() {
    in_workspace
    strata once --key first -- true
    change_last_checksum .strata/strong/log/*/*.jsonl
    try 111 once --key second -- true
    FINDS_FAULTS="repair give-up" STAYS_AFTER=repair # no other copy has the entry
}

provoke_storage_ledger_gone() {
    provoke_storage_ledger
    person 1 doctor --fix --give-up-ledger
}

provoke_cluster() {
    in_workspace
    export HOME=$BATS_TEST_TMPDIR XDG_STATE_HOME=$BATS_TEST_TMPDIR/state
    unset STRATA_AGENT
    service() { strata cluster status --json | jq -r ".data.service.$1"; }
    is_down() { [ "$(service running)" = false ]; }
    trap 'is_down || kill "$(service pid)"' EXIT

    strata cluster start --address 127.0.0.1
    kill "$(service pid)"
    eventually is_down
}

@test "the role of a copy" {
    each_answer coordinator elsewhere force
    each_answer coordinator_new_keys clear retry
    each_answer coordinator_sealed elsewhere
    each_answer coordinator_to_accept accept
}

@test "storage" {
    each_answer storage repair
    each_answer storage_ledger repair give-up
    each_answer storage_refused retry
    each_answer storage_ledger_gone force
}

@test "a cluster" {
    [ -x "$(dirname "$STRATA")/strata-serve" ] || skip "needs strata-serve"
    STRATA_ETCD=${STRATA_ETCD:-$("$SOURCE/scripts/debian-tool.sh" etcd)} || skip "needs etcd"
    export STRATA_ETCD
    each_answer cluster start
    end_cluster_services
}

# --- tracked files ----------------------------------------------------------------------------------

provoke_file_unshared() {
    in_workspace
    printf '\0' >'my notes.md'
    strata track ./
}

provoke_file_secret() {
    in_workspace
    printf 'AKIA%016d\n' 7 >'my notes.md'
    strata track ./ --all
}

provoke_file_vanished() {
    in_workspace
    touch {1..10}.md
    strata track ./
    rm ./*.md
}

provoke_file_held() {
    in_workspace git
    echo one >NOTES.md
    git add NOTES.md
    git -c user.name=ann -c user.email=ann@example.org commit -qm one
    strata track ./
    strata append NOTES.md two
    git checkout -q NOTES.md
}

deleted_and_edited() { # deleted_and_edited TRACKED
    in_workspace
    echo one >NOTES.md
    strata track "$1"
    second_copy
    strata -C ../pi track NOTES.md
    strata -C ../pi append NOTES.md two
    rm NOTES.md
    strata merge-state ../pi
}

provoke_file_returned() {
    deleted_and_edited ./
}

provoke_file_missing() {
    deleted_and_edited NOTES.md
}

@test "the answers about tracked files" {
    each_answer file_unshared untrack
    each_answer file_secret untrack allow
    each_answer file_vanished restore delete
    each_answer file_held restore take
    each_answer file_returned keep delete
    each_answer file_missing restore untrack
}
