#!/usr/bin/env bats
# commands.bats - what holds for every command of the table. STRATA: the program.

load ../../support/helpers
load ../../support/clock

setup() {
    program_alone
    in_workspace
}

# answers WHAT ARGUMENT...: with --json it prints one line, which is JSON with data
answers() {
    local what=$1
    shift
    echo "$what" >>answered
    try 0 "$@" --json
    jq -es 'length == 1 and .[0].schema_version == 1 and (.[0] | has("data"))' <<<"$output" >/dev/null ||
        { echo "strata $* --json printed: $output"; return 1; }
}

@test "every command answers in JSON when it is asked to" {
    answers init init
    answers status status
    answers health health
    answers doctor doctor
    answers audit audit
    answers land land
    answers "landing list" landing list
    answers archive archive
    answers "archive auto" archive auto --off
    answers "archive list" archive list
    answers redact redact
    echo torn >.strata/quarantine/1.tail
    answers "quarantine list" quarantine list
    for verb in show restore dismiss; do
        answers "quarantine $verb" quarantine $verb 1.tail
    done
    answers beat beat busy
    answers "agent list" agent list
    answers "agent register" agent register
    answers "agent retire" agent retire
    answers "fact set" fact set api port 1
    answers "fact add" fact add api tag x
    answers "fact get" fact get api port
    answers "fact list" fact list
    answers history history api
    answers search search api
    answers "fact remove" fact remove api tag x
    answers "fact unset" fact unset api port
    answers count count builds +1
    answers pending pending
    answers resolve resolve --all --take latest
    answers add add one
    strata add two >/dev/null
    answers ready ready
    answers list list
    answers show show 1
    answers update update 1 --priority 1
    answers "dep add" dep add 2 1
    answers "dep remove" dep remove 2 1
    answers next next
    answers release release 1
    answers claim claim 1
    answers "agent await" agent await ann
    answers renew renew 1
    answers checkpoint checkpoint 1 --data half
    answers "done" "done" 1
    answers fail fail 2
    answers cancel cancel 2
    answers send send ann hello
    answers reply reply "$(jq .data.seq <<<"$output")" hello
    answers wait wait
    answers inbox inbox --ack
    answers rules rules --review
    answers reopen reopen 2
    answers assign assign 2 ann
    answers comment comment 2 text
    answers move move 2 --behind "$(strata add three)"
    answers blocked blocked
    answers handoff handoff 2 bob
    strata done 2 --agent bob
    answers reject reject 2 again
    strata done 2 --agent bob
    answers accept accept 2
    answers free free bob
    answers "op begin" op begin --key k
    token=$(jq .data.token <<<"$output")
    answers "op start" op start k --token "$token"
    answers "op renew" op renew k --token "$token"
    answers "op report" op report k --token "$token" --result sent
    token=$(strata op begin --key refused)
    strata op start refused --token "$token"
    answers "op refuse" op refuse refused --token "$token" --evidence "the service said no"
    answers "op abandon" op abandon unstarted --token "$(strata op begin --key unstarted)"
    answers "op list" op list
    answers "op show" op show k
    answers "op output" op output k
    answers output output 1
    answers unlock unlock unused
    answers "notify list" notify list
    answers "budget set" budget set ads 500 EUR
    strata spend ads 5 --up-to --key paid -- true
    answers "spend settle" spend settle paid 2
    answers budget budget
    answers "budget show" budget show ads
    answers "op prune" op prune --older-than 1h
    token=$(strata lock acquire other)
    answers "lock acquire" lock acquire deploy
    token=$(jq .data.token <<<"$output")
    answers "lock renew" lock renew deploy --token "$token" --ttl 10m
    json --argjson t "$token" '.data.name == "deploy" and .data.token == $t and .data.held and .data.holder == "ann"'
    answers fence fence deploy "$token"
    answers "lock list" lock list
    answers "lock release" lock release deploy --token "$token"
    json --argjson t "$token" '.data == {name: "deploy", token: $t, held: false}'
    answers reserve reserve 'src/**'
    token=$(jq .data.token <<<"$output")
    answers "reserve check" reserve check src/a.c
    answers "reserve list" reserve list
    answers "reserve release" reserve release 'src/**' --token "$token"
    json --argjson t "$token" '.data == {pattern: "src/**", token: $t, held: false}'
    answers "coordinator show" coordinator show
    answers log log
    answers "log verify" log verify
    echo '{"entity":"a","attribute":"b","value":"c"}' >facts.jsonl
    answers import import facts.jsonl
    answers export export --output out.jsonl
    mkdir ../other && strata init ../other --new --name other >/dev/null
    strata -C ../other merge-state . >/dev/null
    answers merge-state merge-state ../other
    answers prime prime
    answers run run claude --dry-run
    answers whoami whoami
    answers "view add" view add facts
    answers "view list" view list
    answers "view render" view render
    answers "view remove" view remove facts
    echo text >notes.md
    answers track track notes.md
    answers append append notes.md more
    answers blame blame notes.md
    answers revert revert notes.md --to 2100-01-01
    answers board board
    answers report report
    answers pause pause
    answers resume resume
    answers chain chain 1
    answers untrack untrack notes.md
    git init -q --bare ../hub && git init -q ../clone && strata init ../clone --new --name clone >/dev/null
    answers sync -C ../clone sync ../hub --yes
    git init -q --bare ../empty-hub && git init -q ../folder
    answers share -C ../folder share "$(realpath ../empty-hub)" --dry-run
    answers restored restored
    answers backup backup ../backup --overwrite
    answers restore restore ../backup --dry-run
    answers uninit uninit
    printf 'cluster %s\n' start join invite prefer status leave recover end >>answered # cluster/cluster_fields.bats
    echo 'cluster pin-keys' >>answered # cluster/key_fields.bats
    printf 'access %s\n' grant list revoke >>answered # frontends/serve/agents/access_fields.bats
    echo keep >>answered # compat/v5-keys.bats
    printf '%s\n' diff undo >>answered # runner/merge_queue/undo_fields.bats
    echo clean >>answered # runner/scheduler/leftover_fields.bats
    echo plan >>answered # runner/planner/plan_fields.bats
    # These run a command, speak another protocol or go on, or are for a person at a terminal.
    printf '%s\n' once work lock mcp hook merge-driver serve watch completion help "op settle" "op approve" \
        top "notify add" "notify remove" "notify test" "landing add" "landing retry" "landing waive" \
        spend "budget remove" "budget confirm" "budget ack" "op machine-off" \
        "op reject" "op again" "op accept" "coordinator move" "coordinator clear" "coordinator ack" \
        "format raise" >>answered
    strata help --man strata | sed -n '/^\.Ss Commands/,/^\.El/s/^\.It Cm \([a-z -]*\).*/\1/p' | sed 's/ *$//' |
        sort >commands
    same "$(sort -u answered | comm -3 commands -)" ""
}

@test "commands for persons answer in JSON, too" {
    use_fake_clock
    for key in doubt again; do
        token=$(strata op begin --key $key)
        strata op start $key --token "$token"
        strata op renew $key --token "$token" --term 1h
    done
    pass_time 3601
    for key in doubt again; do
        person 0 op settle $key --outcome committed --evidence seen --json
        has "$output" '"data":{"key"'
    done
    person 0 op again again --reason "rolled back" --json
    has "$output" '"data":{"key"'
}
