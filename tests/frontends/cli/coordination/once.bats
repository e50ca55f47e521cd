#!/usr/bin/env bats
# once.bats - once-only operations and locks as their users see them.
#
#   STRATA=build/strata bats tests/frontends/cli/coordination/once.bats
#
# Every test has a directory and a workspace of its own. `ran` counts effects in a file that Strata
# never reads.

load ../../../support/helpers
load ../../../support/clock

setup() {
    program_alone
    export STRATA EFFECTS=$BATS_TEST_TMPDIR/effects
    in_workspace
    : >"$EFFECTS"
}

# what a case that failed left at work
teardown() {
    [ -z "${wrapper:-}" ] || kill -9 "$wrapper" 2>/dev/null || true
    [ ! -s pid ] || kill -9 "$(cat pid)" 2>/dev/null || true
}

effect='echo x >>"$EFFECTS"'

state_is() {
    try 0 op show "$1" --json
    json --arg s "$2" '.data.state == $s'
}

# eventually_ends STATUS ARGUMENT...: until it does not end with that status any more
eventually_ends() {
    local not=$1
    shift
    eventually differs "$not" "$@"
}
differs() {
    local not=$1 now=0
    shift
    "$STRATA" "$@" >/dev/null 2>&1 || now=$?
    [ "$now" -ne "$not" ]
}

# an operation in doubt: its wrapper was killed when the effect had happened
make_doubt() {
    local before
    before=$(wc -l <"$EFFECTS")
    "$STRATA" once --key "$1" -- sh -c "$effect; exec sleep 60" 3>&- &
    local wrapper=$!
    eventually ran $((before + 1)) >/dev/null
    local child
    child=$(pgrep -oP $wrapper)
    kill -9 $wrapper
    kill -9 "$child"
    wait $wrapper || true
}

# --- answers --------------------------------------------------------------------------------------

@test "a command runs once; later callers get its output, errors and status, byte for byte" {
    cat >noisy <<'EOF'
#!/bin/sh
echo x >>"$EFFECTS"
printf 'a\000b\377\n\nlast'
printf 'e\001\376' >&2
exit 42
EOF
    chmod +x noisy
    for n in 1 2 3; do
        status=0
        STRATA_AGENT=agent$n "$STRATA" --quiet once --key noise -- ./noisy >out$n 2>err$n || status=$?
        [ "$status" -eq 42 ]
    done
    ran 1
    printf 'a\000b\377\n\nlast' | cmp - out1
    cmp out1 out2
    cmp out1 out3
    printf 'e\001\376' | cmp - err1
    grep -v '^strata: note: not run again: noise ran .* (agent1, exit 42); this is its output$' \
        err2 -a | head -c 3 | cmp - err1
}

@test "the child finds key and token; names for scripts" {
    try 0 once --key env-1 -- sh -c 'echo "$STRATA_OP_KEY $STRATA_FENCE"'
    read -r key fence <<<"$output"
    same "$key" env-1
    try 0 op show env-1 --json
    json --argjson f "$fence" '.data.state == "committed" and .data.token == $f'
    json '.data.attempts == 1 and (.data.result | type) != "null" and .data.holder == "ann"'
    try 0 once --key env-2 -- sh -c 'echo "$STRATA_FENCE"'
    [ "$output" -gt "$fence" ]
    try 0 op list
    has "$output" "env-1: committed (ann,"
    try 0 op list --state committed --json
    json '.data | map(.key) == ["env-1", "env-2"]'
    try 0 op list --state in_doubt --json
    json '.data == []'
    try 2 op list --state nonsense
    try 1 op show nobody
}

@test "the environment is the caller's except for key and token; a script without an interpreter's name runs" {
    # shellcheck disable=SC2016
    printf 'echo "$KEPT $STRATA_OP_KEY"\ntr "\\0" "\\n" </proc/$$/environ | grep -c ^STRATA_OP_KEY=\n' >script
    chmod +x script
    KEPT=yes STRATA_OP_KEY=outer try 0 once --key env-3 -- ./script
    same "$output" $'yes env-3\n1'
    KEPT=yes STRATA_OP_KEY=outer try 0 once --key env-4 -- sh ./script
    same "$output" $'yes env-4\n1'
}

@test "other arguments under the same key: 113, nothing runs" {
    try 0 once --key k -- sh -c "$effect"
    try 113 once --key k -- sh -c "$effect" other
    has "$stderr" "not run: the key k belongs to an operation with different arguments, which is committed"
    has "$stderr" "if you mean the same action, do not run it yourself"
    ran 1
    mkdir elsewhere && cd elsewhere # the key is bound to the arguments, not to the directory
    try 0 once --key k -- sh -c "$effect"
    ran 1
}

@test "paths in the shared folder or the home count from there" {
    local top=$PWD homes=$BATS_TEST_TMPDIR/homes
    mkdir -p "$homes/ann" "$homes/bob b"
    ln -s "$top" "$homes/ann/link"
    brief() { # brief STATUS HOME TOP [OPTION...]
        HOME=$homes/$2 try "$1" once --key k "${@:4}" -- sh -c "$effect # $homes/$2/mail; cd $3" - "--to=$3/out"
    }
    brief 0 "bob b" "$top"
    brief 0 ann "$homes/ann/link"
    brief 113 ann "$top/sub"
    HOME=/nowhere try 113 once --key k -- sh -c "$effect # $homes/ann/mail; cd $top" - "--to=$top/out"

    person 0 op prune --older-than 1ms
    brief 0 ann "$top" --pruned-ok
    ran 1
}

@test "another home may retry what the first one began" {
    local homes=$BATS_TEST_TMPDIR/homes retry=(once --key k --nothing-happened-on 75 --retry 0 -- sh -c 'exit $CODE')
    mkdir -p "$homes/ann" "$homes/bob"
    CODE=75 HOME=$homes/ann try 75 "${retry[@]}" "$homes/ann/x"
    CODE=0 HOME=$homes/bob try 0 "${retry[@]}" "$homes/bob/x"
    CODE=1 HOME=$homes/ann try 0 "${retry[@]}" "$homes/ann/x"
}

@test "a command that asks for its ancestor's lock or key fails at once" {
    try 115 lock db -- "$STRATA" lock other -- "$STRATA" lock db --wait 1h -- true
    has "$stderr" "db is held by an ancestor of this command"
    try 115 lock n -- "$STRATA" lock ./n --wait 1h -- true
    has "$stderr" "n is held by an ancestor"
    try 5 lock db -- "$STRATA" lock acquire db --wait 1h
    has "$stderr" "ancestor"
    try 115 once --key k -- sh -c '"$STRATA" once --key k -- sh -c "$0" "$0"' '"$STRATA" once --key k -- sh -c "$0" "$0"'
    has "$stderr" "runs under the key k itself"

    # What the command leaves behind may have the lock later.
    try 0 lock db -- sh -c 'env | grep ^STRATA_HELD_'
    export "${output?}"
    try 0 lock acquire db
    try 115 lock db -- true
    hasnt "$stderr" ancestor
}

@test "a caller waits for the executor; --wait bounds that: 115" {
    local slow="$effect; until [ -e seen ]; do sleep 0.05; done; sleep 1; echo done"
    "$STRATA" once --key slow -- sh -c "$slow" >first 3>&- &
    wrapper=$!
    eventually test -s "$EFFECTS"
    try 115 once --key slow --wait 100ms -- sh -c "$slow"
    has "$stderr" "slow is being run by ann"
    touch seen
    try 0 once --key slow -- sh -c "$slow"
    same "$output" "done"
    wait
    wrapper=
    ran 1
}

@test "approval: 115 until a person approves; then once" {
    try 115 once --key pay --needs-approval -- sh -c "$effect"
    has "$stderr" "pay waits for an operator's approval"
    state_is pay proposed
    try 4 op approve pay
    ran 0
    person 0 op approve pay --by eve
    try 0 once --key pay --needs-approval -- sh -c "$effect"
    try 0 once --key pay --needs-approval -- sh -c "$effect"
    ran 1
}

@test "a repeated request writes nothing, and only the copy that decides answers it" {
    try 0 once --key pay -- sh -c "$effect"
    try 115 once --key ask --needs-approval -- true
    before=$(strata log --ops)
    try 0 once --key pay -- sh -c "$effect"
    try 115 once --key ask --needs-approval -- true
    same "$(strata log --ops)" "$before"
    cp -a . ../other
    cd ../other
    try 116 once --key pay -- sh -c "$effect"
    ran 1
}

@test "an approval does not hold for another command" {
    try 115 once --key pay --needs-approval -- true
    person 0 op approve pay --by eve
    run ! strata once --key pay --needs-approval -- sh -c "$effect"
    ran 0
    try 0 once --key pay --needs-approval -- true
}

@test "rejected: it never runs" {
    try 115 once --key pay --needs-approval -- sh -c "$effect"
    try 4 op reject pay --reason "wrong account"
    person 0 op reject pay --reason "wrong account" --by eve
    try 113 once --key pay --needs-approval -- sh -c "$effect"
    has "$stderr" "wrong account"
    has "$stderr" "nothing happened"
    state_is pay failed
    ran 0
}

@test "a status that means that nothing happened: failed, and again only by a person" {
    try 75 once --key mail --nothing-happened-on 75,76 -- sh -c 'exit 75'
    state_is mail failed
    try 113 once --key mail --nothing-happened-on 75,76 -- sh -c 'exit 75'
    has "$stderr" "not run: mail has failed: exit status 75; nothing happened"
    try 4 op again mail --reason "the server is back"
    person 0 op again mail --reason "the server is back"
    try 75 once --key mail --nothing-happened-on 75,76 -- sh -c 'exit 75'
    try 0 op show mail --json
    json '.data.runs == 2 and .data.attempts == 1'
    try 112 once --key mail2 --nothing-happened-on 0 -- true
    try 112 once --key mail2 --nothing-happened-on 256 -- true
}

@test "a command that cannot be executed leaves nothing behind" {
    try 112 once --key none -- ./missing
    has "$stderr" "nothing was recorded"
    echo data >plain
    try 112 once --key none -- ./plain
    try 1 op show none
    printf '#!/missing/interpreter\n' >broken && chmod +x broken
    try 112 once --key broken -- ./broken
    has "$stderr" "nothing happened"
    state_is broken failed
}

@test "bad keys and options" {
    # A wrapper's own word is never taken for its command's.
    try 112 once --key k
    try 112 once --key k --
    try 112 once --key k --no-such-option -- true
    try 112 once --key k --class naked --valid-for 0 -- true
    try 2 op begin --key k --class naked --valid-for 1h
    try 112 once -- true
    try 112 once --key '' -- true
    try 112 once --key "$(printf 'k%.0s' {1..256})" -- true
    try 0 once --key "$(printf 'k%.0s' {1..255})" -- true
    try 112 once --key $'a\nb' -- true
    try 112 once --key k --class holy -- true
    try 1 op show k
}

@test "a long output is replayed byte for byte, and no list shows its parts" {
    { seq 300000 && head -c 4194304 /dev/urandom; } | head -c 4194304 >whole
    for size in 64512 64513 4194304; do
        for _ in first later; do
            "$STRATA" once --key "k$size" -- sh -c "$effect; head -c $size whole" >out
            head -c $size whole | cmp - out
        done
    done
    ran 3
    same "$(strata op list | wc -l)" 3
    hasnt "$(strata log --ops)" strata:text
    strata log verify
}

@test "of an output over 4 MB, a later caller gets nothing" {
    local big="$effect; head -c 4194305 /dev/zero"
    "$STRATA" once --key big -- sh -c "$big" >one
    [ "$(stat -c %s one)" -eq 4194305 ]
    try 113 once --key big --quiet -- sh -c "$big"
    same "$output" ""
    has "$stderr" "had succeeded"
    for option in --pruned-ok --private-output; do
        "$STRATA" once --key big $option -- sh -c "$big" >two
        [ ! -s two ]
    done

    run ! sh -c '"$STRATA" once --key bad -- sh -c "$0; exit 3" >/dev/null' "$big"
    try 113 once --key bad --pruned-ok -- sh -c "$big; exit 3"
    has "$stderr" "had failed"
    try 3 once --key bad --private-output -- sh -c "$big; exit 3"
    ran 2
}

@test "a long standard error is cut, and does not stop the replay" {
    strata once --key loud -- sh -c 'seq 99999 >&2; echo result' >/dev/null 2>&1
    try 0 once --key loud -- sh -c 'seq 99999 >&2; echo result'
    same "$output" result
    has "$stderr" "standard error was longer"
}

@test "of a result that 0.11.0 has cut, only a whole standard output is replayed" {
    saved() { # saved KEY SIZE_OF_OUTPUT SIZE_OF_ERROR
        try 117 once --key "$1" -- sh -c 'kill -9 $$'
        { echo "strata-result 1 exit=0 out=$2 err=$3 cut=1" && seq 99999 | head -c $(($2 + $3 - 1)) && printf x; } |
            strata op report "$1" --token "$(strata op show "$1" --json | jq .data.token)" --result -
    }
    saved out 64512 0
    try 113 once --key out -- sh -c 'kill -9 $$'
    saved err 2 64512
    try 0 once --key err -- sh -c 'kill -9 $$'
    same "$output" 1
}

@test "a descendant that goes on printing is not waited for" {
    status=0
    timeout 5 "$STRATA" once --key yes -- sh -c 'yes & echo $! >pid; exit 3' >/dev/null 3>&- || status=$?
    kill "$(cat pid)"
    [ "$status" -eq 3 ]
}

@test "a server in the background goes on writing, also if nobody reads" {
    echo '(until [ -e go ]; do sleep 0.1; done; echo out; echo err >&2; sleep 0.3; echo more; touch "$1") & echo deployed' >deploy
    "$STRATA" once --key logged -- sh deploy logged >out 2>err 3>&-
    { "$STRATA" once --key unread -- sh deploy unread 2>&1 && touch ended; } 3>&- | head -n 1
    [ -e ended ]
    touch go
    eventually test -e logged -a -e unread
    eventually grep -q more out
    same "$(xargs <out) $(cat err)" "deployed out more err"
    try 0 once --key logged -- sh deploy logged
    same "$output" deployed
}

@test "what a filter prints just after the command's end is saved too" {
    for _ in first later; do
        try 0 once --key filtered -- bash -c 'exec > >(sleep 0.05; cat); echo last'
        same "$output" last
    done
}

@test "a slow filter's output is saved whole, and endless output is not replayed in part" {
    for _ in first later; do
        try 0 once --key slow -- bash -c 'exec > >(while read -r line; do echo "$line"; sleep 0.1; done); seq 5'
        same "$output" "$(seq 5)"
    done

    "$STRATA" once --key endless -- sh -c 'until [ -e stop ]; do echo line; sleep 0.1; done &' >out 3>&-
    touch stop
    try 113 once --key endless -- sh -c 'until [ -e stop ]; do echo line; sleep 0.1; done &'
    same "$output" ""
}

@test "closed standard descriptors do not let answers into the state" {
    "$STRATA" fact set a b c
    for n in 1 2 3; do
        "$STRATA" fact get a b >&-
        "$STRATA" once --key closed-$n -- sh -c "$effect; echo hello; echo hi >&2" <&- >&- 2>&- || true
    done
    ran 3
    try 0 doctor
    try 0 op list
}

# --- step by step ---------------------------------------------------------------------------------

@test "begin, start, report in processes of their own; every answer has a status of its own" {
    echo "to: ann" >mail
    try 0 op begin --key m --params @mail
    token=$output
    try 5 op begin --key m --params @mail
    has "$stderr" "m is being run by ann"
    try 3 op begin --key m --params other
    try 3 op report m --token "$token" --result early # not started
    has "$stderr" "strata op start comes first"
    try 0 op start m --token "$token"
    try 3 op start m --token "$token" # accepted once
    has "$stderr" "do not make the call a second time"
    try 0 op renew m --token "$token" --term 10m
    try 0 op report m --token "$token" --result "250 ok"
    try 0 op report m --token "$token" --result "250 ok"
    try 3 op report m --token "$token" --result "251 ok"
    try 8 op begin --key m --params @mail
    same "$output" "250 ok"
    try 8 op begin --key m --params @mail --json
    json '.data.answer == "replay" and .data.operation.result == "250 ok"'
    try 3 op start m --token 1
    try 2 op start m
    try 2 op begin
    try 0 op begin --key n --json
    json '.data.answer == "run" and .data.token > 0'
    try 0 op start n --token "$(jq .data.token <<<"$output")"
    try 0 op refuse n --token "$(("$token" + 1))" --evidence "550 no such user"
    try 9 op begin --key n
    try 4 op begin --key a --needs-approval
    person 0 op approve a
    try 0 op begin --key a --needs-approval
    person 3 op again a --reason "once more"
    has "$output" "only an operation that has ended can run again"
}

@test "a term that ends: started is in doubt, not started is free" {
    use_fake_clock
    try 0 op begin --key s --term 1h
    try 0 op start s --token "$output"
    try 5 op begin --key s
    try 0 op begin --key f --term 1h
    first=$output
    pass_time 3601
    try 7 op begin --key s
    has "$stderr" "do not retry and do not use another key"
    try 0 op begin --key f
    [ "$output" -gt "$first" ]
    try 3 op start f --token "$first"
    has "$stderr" "the fencing token is stale"
    has "$stderr" "do not make the call"
    state_is s in_doubt
    # A person is asked; a late executor with the current token may still report what happened.
    try 0 pending
    has "$output" "s is in doubt"
    try 0 op report s --token "$((first - 1))" --result done
    state_is s committed
}

@test "pending lists what waits for a person" {
    make_doubt d
    try 115 once --key p --needs-approval -- true
    try 0 pending
    has "$output" "operation d is in doubt"
    has "$output" "operation p waits for approval"
    has "$output" "strata op settle d"
    try 0 pending --json
    json '.data.operations | map(.key) == ["d", "p"]'
    try 4 op approve p
    has "$stderr" "strata pending"
    person 0 op settle d --outcome failed --evidence "nothing there"
    person 0 op reject p --reason no
    try 0 pending
    same "$output" "nothing is pending"
}

@test "prune: results go, keys stay known, doubts stay" {
    use_fake_clock
    for n in 1 2 3; do try 0 once --key k$n -- sh -c "$effect"; done
    make_doubt d
    pass_time 61
    try 0 op prune --older-than 1h --json
    json '.data.pruned == 0'
    try 0 op prune --older-than 1m --json
    json '.data.pruned == 3'
    try 113 once --key k1 -- sh -c "$effect"
    has "$stderr" "not run: k1 was used before, and its result has been pruned"
    has "$stderr" "do not use another key for the same"
    try 9 op begin --key k2
    try 1 op show k2
    has "$stderr" "k2 was known before (committed); its result was pruned"
    try 117 once --key d -- sh -c "$effect; exec sleep 60"
    ran 4
    try 2 op prune
}

@test "queryable: the check command says that it happened; else a person" {
    for k in yes no; do
        "$STRATA" once --key $k --class queryable --check 'test -e $STRATA_OP_KEY && echo found' \
            -- sh -c "$effect; exec sleep 60" 3>&- &
        wrapper=$!
        eventually test -s "$EFFECTS"
        child=$(pgrep -oP $wrapper)
        kill -9 $wrapper "$child"
        : >"$EFFECTS"
    done
    touch yes
    try 0 once --key yes --class queryable --check 'test -e $STRATA_OP_KEY && echo found' \
        -- sh -c "$effect; exec sleep 60"
    same "$output" found
    try 117 once --key no --class queryable --check 'test -e $STRATA_OP_KEY && echo found' \
        -- sh -c "$effect; exec sleep 60"
    state_is yes committed
    json '.data.evidence | startswith("the check command ended with 0")'
    state_is no in_doubt
    try 112 once --key x --check true -- true
    try 112 once --key x --valid-for 1h -- true
    ran 0
}

# --- in doubt -------------------------------------------------------------------------------------

@test "the executor died: 117, and not run again, however often it is asked" {
    make_doubt deploy
    for n in 1 2 3; do
        try 117 once --key deploy -- sh -c "$effect; exec sleep 60"
        has "$stderr" "deploy: outcome unknown since 20"
        has "$stderr" "do not retry and do not use another key"
        has "$stderr" "An operator has been asked"
        has "$stderr" "go on with other work"
    done
    ran 1
    state_is deploy in_doubt
    json '.data.result == null'
    try 0 op list --state in_doubt
    has "$output" "deploy: in doubt"
}

@test "killed by a signal: in doubt, whatever it had printed" {
    try 117 once --key k -- sh -c "$effect; kill -9 \$\$"
    try 117 once --key k -- sh -c "$effect; kill -9 \$\$"
    state_is k in_doubt
    ran 1
}

@test "a time-out ends the command and leaves it in doubt" {
    use_fake_clock
    try 117 once --key k --timeout 1m -- sh -c "$effect; $outlast_timeout"
    has "$stderr" "time-out"
    has "$stderr" "do not retry"
    try 117 once --key k --timeout 1m -- sh -c "$effect; $outlast_timeout"
    state_is k in_doubt
    ran 1
    # What may be run again without a decision is not called a matter for a person.
    try 117 once --key i --class idempotent --timeout 200ms -- sleep 20
    has "$stderr" "the next call with this one runs it again"
    hasnt "$stderr" "do not retry"
    try 2 op list --state doubtful
    has "$stderr" "in_doubt"
}

@test "idempotent: run again after a crash, without asking" {
    "$STRATA" once --key k --class idempotent -- sh -c "$effect; [ -e second ] || exec sleep 60" 3>&- &
    wrapper=$!
    eventually test -s "$EFFECTS"
    child=$(pgrep -oP $wrapper)
    kill -9 $wrapper "$child"
    touch second
    try 0 once --key k --class idempotent -- sh -c "$effect; [ -e second ] || exec sleep 60"
    ran 2
    try 0 op show k --json
    json '.data.state == "committed" and .data.attempts == 2'
}

@test "idempotent: not beside what is left of the last attempt" {
    use_fake_clock
    cat >leaves.sh <<'END'
[ -e pid ] && exit 0
setsid sleep 60 >/dev/null 2>&1 &
echo $! >pid
eval "$1"
END
    again=(once --key k --class idempotent --timeout 1m -- sh leaves.sh "$outlast_timeout")
    try 117 "${again[@]}"
    try 117 "${again[@]}"
    try 117 "${again[@]}"
    state_is k in_doubt
    kill "$(cat pid)"
    eventually_ends 117 "${again[@]}"
    state_is k committed
}

@test "keyed: run again only while the service knows the key" {
    use_fake_clock
    "$STRATA" once --key k --class keyed --valid-for 1h -- sh -c "$effect; exec sleep 60" 3>&- &
    wrapper=$!
    eventually test -s "$EFFECTS"
    child=$(pgrep -oP $wrapper)
    kill -9 $wrapper "$child"
    pass_time 3601
    try 117 once --key k --class keyed --valid-for 1h -- sh -c "$effect; exec sleep 60"
    ran 1
}

@test "settling: not for agents, not without a terminal, with evidence" {
    make_doubt k
    try 4 op settle k --outcome failed --evidence "I think so"
    has "$stderr" "STRATA_AGENT indicates that an agent is calling"
    has "$stderr" "strata pending"
    for mark in CLAUDECODE CLAUDE_CODE_ENTRYPOINT CODEX_SANDBOX OPENCLAW_AGENT OPENCLAW_SESSION \
        STRATA_OPENCLAW_SESSION; do
        run env -u STRATA_AGENT "$mark=1" script -qec \
            "'$STRATA' op settle k --outcome failed --evidence 'I think so'" /dev/null </dev/null
        [ "$status" -eq 4 ]
    done
    run env -u STRATA_AGENT "$STRATA" op settle k --outcome failed --evidence "so" </dev/null 2>&1
    [ "$status" -eq 4 ]
    person 2 op settle k --outcome failed
    person 2 op settle k --outcome maybe --evidence "so"
    person 1 op settle nobody --outcome failed --evidence "so"
    state_is k in_doubt
    person 0 op settle k --outcome committed --evidence "it is in the outbox" --by eve --result "sent"
    try 0 op show k --json
    json '.data.state == "committed" and .data.person == "eve" and .data.result == "sent"'
    json '.data.evidence == "it is in the outbox"'
    try 0 once --key k -- sh -c "$effect; exec sleep 60"
    same "$output" "sent"
    person 3 op settle k --outcome failed --evidence "changed my mind"
    has "$output" "only an operation in doubt can be settled"
    person 1 op approve nobody
    try 0 op begin --key s --term 1h
    person 3 op settle s --outcome failed --evidence "it was never started"
    try 0 op start s --token "$(strata op show s --json | jq .data.token)"
    person 6 op settle s --outcome failed --evidence "too early"
    has "$output" "its lease has not expired"
    ran 1
}

@test "settled as retry: the next caller runs it; as failed: no caller does" {
    try 117 once --key a -- sh -c "[ -e fixed ] || kill -9 \$\$; $effect"
    try 117 once --key b -- sh -c "kill -9 \$\$; $effect"
    person 0 op settle a --outcome retry --evidence "the outbox is empty"
    person 0 op settle b --outcome failed --evidence "the outbox is empty"
    touch fixed
    try 0 once --key a -- sh -c "[ -e fixed ] || kill -9 \$\$; $effect"
    try 113 once --key b -- sh -c "kill -9 \$\$; $effect"
    ran 1
}

@test "the answer of a settlement says how the operation runs again" {
    for key in a 'b c' d; do try 117 once --key "$key" -- sh -c 'kill -9 $$'; done
    person 0 op settle a --outcome retry --evidence "the outbox is empty" --json
    json '.data.next | contains("the next caller of the key runs it") and contains("sh -c")'
    person 0 op settle 'b c' --outcome failed --evidence "the outbox is empty"
    has "$output" "strata op again 'b c' --reason TEXT"
    person 0 op settle d --outcome committed --evidence "it is in the outbox" --json
    json '.data | has("next") | not'
}

@test "a result that only looks like a kept one is given back as it is" {
    make_doubt k
    person 0 op settle k --outcome committed --evidence "seen" --result \
        "$(printf 'strata-result 1 exit=7 out=18446744073709551615 err=1 cut=0\n.')"
    try 0 once --key k -- sh -c "$effect; exec sleep 60"
    has "$output" "strata-result 1 exit=7"
}

@test "killed at every point of its way: one effect at most, and none before the start is on disk" {
    "$STRATA_MORTAL" once --key first -- true # what only the first one passes
    export STRATA_POINTS=$BATS_TEST_TMPDIR/points
    "$STRATA_MORTAL" once --key all -- sh -c "echo command >>$STRATA_POINTS; $effect"
    unset STRATA_POINTS
    points=$(awk '{print $0 ":" ++n[$0]}' "$BATS_TEST_TMPDIR/points")
    same "$(grep -c '^flush.published:' <<<"$points")" 2 # the start, and the report
    local begun=
    for point in $points; do
        if [ "$point" = command:1 ]; then
            begun=yes # what comes before is before the first instruction of the command
            continue
        fi
        before=$(wc -l <"$EFFECTS")
        run env STRATA_DIE_AT="$point" "$STRATA_MORTAL" once --key "k-$point" -- sh -c "$effect"
        same "$status" 137
        [ -n "$begun" ] || ran "$before"
        status=0
        "$STRATA" once --key "k-$point" -- sh -c "$effect" >/dev/null 2>&1 || status=$?
        [ "$status" -eq 0 ] || [ "$status" -eq 117 ] || { echo "$point: exit $status"; return 1; }
        now=$(wc -l <"$EFFECTS")
        [ "$now" -le $((before + 1)) ] || { echo "$point: a second effect"; return 1; }
        [ "$status" -eq 117 ] || [ "$now" -eq $((before + 1)) ] || { echo "$point: none"; return 1; }
    done
}

@test "no settling while a descendant lives, also one in a session of its own" {
    for how in "" setsid; do
        "$STRATA" once --key "k$how" -- sh -c "$how sh -c 'echo \$\$ >pid; exec sleep 60' & wait" 3>&- &
        wrapper=$!
        eventually test -s pid
        child=$(pgrep -oP $wrapper)
        kill -9 $wrapper "$child"
        person 6 op settle "k$how" --outcome failed --evidence "the wrapper is dead"
        has "$output" "one of its processes still runs"
        try 115 once --key "k$how" --wait 100ms -- \
            sh -c "$how sh -c 'echo \$\$ >pid; exec sleep 60' & wait"
        kill -9 "$(cat pid)"
        eventually test ! -e "/proc/$(cat pid)"
        person 0 op settle "k$how" --outcome failed --evidence "all dead"
        rm pid
    done
}

# --- what is kept ---------------------------------------------------------------------------------

@test "the first 32 callers of a new workspace: one runs" {
    for n in {1..32}; do
        "$STRATA" once --key k -- sh -c "$effect; echo \$\$" >out$n 2>/dev/null 3>&- &
    done
    wait
    ran 1
    same "$(cat out* | sort -u | wc -l)" 1
    same "$(cat out* | wc -l)" 32
}

@test "without its index, or with garbage for one, no key is forgotten" {
    try 0 once --key k -- sh -c "$effect; echo hello"
    rm .strata/strong/index-12.db*
    try 0 once --key k -- sh -c "$effect; echo hello"
    same "$output" hello
    rm .strata/strong/index-12.db*
    head -c 20000 /dev/urandom >.strata/strong/index-12.db
    try 0 once --key k -- sh -c "$effect; echo hello"
    same "$output" hello
    ran 1
}

# records in the strong log here that are about anything
commands() {
    find .strata/strong/log -name '*.jsonl' -exec cat {} + | grep -c '"\(k\|new\|l\)"' || true
}

@test "a copy does not decide, whenever it was made; facts work there" {
    cp -r . ../early # before the first strong command
    try 0 once --key k -- sh -c "$effect"
    cp -r . ../late
    for copy in early late; do
        cd "../$copy"
        before=$(commands)
        for key in k new; do
            try 116 once --key $key -- sh -c "$effect"
            has "$stderr" "this replica is not the coordinator"
            has "$stderr" "nothing was recorded"
        done
        try 6 lock acquire l
        try 116 lock l -- true
        try 6 lock release l --token 1
        person 6 op again k --reason "I want it"
        try 0 fact set api port 1
        try 0 fact get api port
        same "$(commands)" "$before"
    done
    # What it can read, and says of itself.
    cd ../late
    for read in 'op list' 'op show k' 'lock list' 'reserve list'; do
        try 0 $read
        has "$stderr" "this is what is known here, up to entry"
        has "$stderr" "this replica is not the coordinator"
    done
    try 0 op show k --json
    json '.data.state == "committed"'
    for read in 'op show nobody' 'fence l 1' 'reserve check a.c'; do
        try 6 $read
        has "$stderr" "this replica is not the coordinator"
    done
    person 6 op settle nobody --outcome failed --evidence "I looked"
    cd ../early # nothing of the ledger came here
    for read in 'op list' 'op show k' 'lock list' 'fence l 1' 'reserve list' 'reserve check a.c'; do
        try 6 $read
        has "$stderr" "this replica is not the coordinator"
        has "$stderr" "strata coordinator move --force"
    done
    cd ../work
    try 0 once --key k -- sh -c "$effect"
    ran 1
}

@test "a workspace whose ledger was removed does not found another" {
    try 0 once --key k -- sh -c "$effect"
    rm -r .strata/strong
    try 116 once --key k -- sh -c "$effect"
    try 6 lock acquire l
    person 0 coordinator move --force --reason "the ledger is gone"
    try 117 once --key k -- sh -c "$effect"
    ran 1
}

# --- locks ----------------------------------------------------------------------------------------

@test "lock NAME -- COMMAND: one at a time, status of the command, token in its environment" {
    try 7 lock db -- sh -c 'echo $STRATA_FENCE; exit 7'
    first=$output
    try 0 lock db -- sh -c 'echo $STRATA_FENCE'
    [ "$output" -gt "$first" ]
    echo 0 >n
    for i in {1..8}; do
        "$STRATA" lock n --wait 20s -- sh -c 'v=$(cat n); sleep 0.02; echo $((v + 1)) >n' 3>&- &
    done
    wait
    same "$(cat n)" 8
    try 0 lock list
    same "$output" ""
    try 112 lock db -- ./missing
    try 112 lock db
}

@test "the spellings of a file's path exclude each other as locks" {
    local names=(n ./n "$(pwd -P)/n") held wanted
    for held in "${names[@]}"; do
        try 0 lock acquire "$held"
        for wanted in "${names[@]}"; do
            STRATA_AGENT=bob try 115 lock "$wanted" -- true
            has "$stderr" "$held is held by ann"
        done
        try 0 lock sub/n -- true
        try 0 unlock "$held"
    done

    echo 0 >n
    for i in {1..9}; do
        "$STRATA" lock "${names[i % 3]}" --wait 60s -- sh -c 'v=$(cat n); sleep 0.02; echo $((v + 1)) >n' 3>&- &
    done
    wait
    same "$(cat n)" 9
    try 0 lock list
    same "$output" ""
}

@test "acquire, renew, release: tokens only grow, a stale one does nothing" {
    use_fake_clock
    try 0 lock acquire db --ttl 1h --json
    json '(.data.token | type) == "number" and .data.until > "2020"'
    one=$(jq .data.token <<<"$output")
    STRATA_AGENT=bob try 5 lock acquire db
    has "$stderr" "held by ann"
    STRATA_AGENT=bob try 115 lock db --wait 100ms -- true
    try 0 lock list
    has "$output" "db: held by ann, token $one"
    try 2 lock release db
    has "$stderr" "lock list"
    try 0 lock renew db --token "$one" --ttl 1h
    try 0 lock release db --token "$one"
    try 0 lock acquire db --ttl 1h
    two=$output
    [ "$two" -gt "$one" ]
    try 3 lock renew db --token "$one"
    try 3 lock release db --token "$one"
    pass_time 3601
    try 3 lock renew db --token "$two"
    STRATA_AGENT=bob try 0 lock acquire db
    [ "$output" -gt "$two" ]
    try 3 lock release db --token "$two"
    try 0 lock list
    has "$output" "held by bob"
    try 2 lock renew db
    try 2 lock acquire db --ttl 1ms
}

@test "a lock is renewed while its command lives" {
    use_fake_clock
    "$STRATA" lock db --ttl 1h -- sh -c 'echo $$ >pid; until [ -e end ]; do sleep 0.05; done' 3>&- &
    eventually test -s pid
    eventually grep -q 'State:.S' /proc/$!/status # once it sleeps, it has scheduled the first renewal
    for renewals in 1 2 3 4; do
        pass_time 1200
        eventually was_renewed $renewals
    done
    try 5 lock acquire db
    touch end
    wait $!
    try 0 lock acquire db
}

# a command under a lock, in the background: wrapper, and its command in `pid`
locked() {
    local ttl=$1
    shift
    rm -f pid
    "$STRATA" lock db --ttl "$ttl" -- "$@" 2>err 3>&- &
    wrapper=$!
    eventually test -s pid
}
gone() { [ ! -e "/proc/$1" ] || grep -q 'State:.*Z' "/proc/$1/status"; }

has_started_or_ended() { [ -s pid ] || gone "$wrapper"; }

# Starts SCRIPT under a lock and stops its wrapper; with `all`, also its guardian and the script.
# The guardian waits on a kernel timer, so the TTL is real. On a slow machine it may be over before the stop,
# or the wrapper may be stopped amid a renewal, and block the ledger. Then this fails, and can be retried.
stop_a_holder() { # stop_a_holder TTL SCRIPT [all]
    rm -f pid
    "$STRATA" lock db --ttl "$1" --wait 10s -- sh -c "$2" 2>err 3>&- &
    wrapper=$!
    eventually has_started_or_ended
    guardian=$(pgrep -P $wrapper strata-guardian)

    local stopped=("$wrapper")
    [ "${3:-}" != all ] || stopped+=("$guardian" "$(cat pid)")
    if kill -STOP "${stopped[@]}" && [ -s pid ] && ! gone "$(cat pid)"; then
        strata lock probe --wait 1s -- true && return 0
    fi
    kill -CONT "${stopped[@]}"
    [ ! -s pid ] || kill -9 "$(cat pid)"
    wait $wrapper
    return 1
}

@test "a holder that was stopped: its command is ended before the term, then others have the lock" {
    eventually stop_a_holder 1s 'echo $$ >pid; exec sleep 300'
    eventually gone "$(cat pid)" # only its guardian can do that
    try 0 lock acquire db --wait 5s
    kill -CONT $wrapper
    status=0
    wait $wrapper || status=$?
    [ "$status" -eq 113 ]
    grep -q "the lock db was lost, so the command was stopped" err
}

@test "all of it stopped beyond the term, as a paused machine is: ended as soon as it goes on" {
    eventually stop_a_holder 1s 'echo $$ >pid; trap "" TERM; while :; do sleep 0.05; done' all
    try 0 lock acquire db --wait 8s
    kill -CONT "$guardian" "$(cat pid)" # the wrapper sleeps on
    eventually gone "$(cat pid)"
    kill -CONT $wrapper
    status=0
    wait $wrapper || status=$?
    [ "$status" -eq 113 ]
}

@test "a suspended machine: terms go on, on the clock that counts it" {
    use_fake_clock
    try 0 lock acquire token --ttl 1h
    token=$output
    try 0 op begin --key k --term 1h
    try 0 op start k --token "$output"
    locked 1h sh -c 'echo $$ >pid; exec sleep 15'
    # The guardian's timer is on CLOCK_BOOTTIME: nothing else wakes up in time.
    guardian=$(pgrep -P $wrapper strata-guardian)
    [[ $(strata --version --json) == *'"portable"'* ]] || has "$(cat /proc/"$guardian"/fdinfo/*)" "clockid: 7"
    pass_time 3000 "$STRATA_SUSPENDED"
    sleep 0.1
    STRATA_AGENT=bob try 5 lock acquire token
    try 5 op begin --key k
    pass_time 4300 "$STRATA_SUSPENDED" # the command under the lock was renewed in between
    status=0
    wait $wrapper || status=$?
    [ "$status" -eq 113 ]
    gone "$(cat pid)"
    STRATA_AGENT=bob try 0 lock acquire token
    try 3 lock release token --token "$token"
    try 7 op begin --key k
}

@test "a command that does not listen is ended before the term, too" {
    eventually stop_a_holder 2s 'trap "" TERM; echo $$ >pid; while :; do sleep 0.05; done'
    SECONDS=0
    until gone "$(cat pid)" || [ "$SECONDS" -ge 4 ]; do sleep 0.05; done
    gone "$(cat pid)"
    try 0 lock acquire db --wait 5s
    kill -CONT $wrapper
    wait $wrapper || true
}

@test "a wrapper that was killed: its command is ended, with grace, and then the lock is free" {
    locked 60s sh -c 'trap "until [ -e go ]; do sleep 0.05; done; echo tidy >end; exit" TERM
        echo $$ >pid; while :; do sleep 0.05; done'
    kill -9 $wrapper
    wait $wrapper || true
    STRATA_AGENT=bob try 5 lock acquire db # it is still tidying up
    touch go
    STRATA_AGENT=bob try 0 lock db --wait 10s -- cat end
    same "$output" tidy
    gone "$(cat pid)"
    same "$(ls .strata/strong/run)" "" # nothing is left of either
}

@test "a command whose wrapper and whole group are killed at once leaves the lock free at once" {
    locked 60s sh -c 'echo $$ >pid; exec sleep 30'
    kill -9 $wrapper "$(cat pid)"
    STRATA_AGENT=bob try 0 lock acquire db --wait 5s
}

@test "a descendant that left the group keeps the lock, but not beyond the term" {
    use_fake_clock
    locked 1h setsid --fork --wait sh -c 'echo $$ >pid; exec sleep 30'
    kill -9 $wrapper
    STRATA_AGENT=bob try 5 lock acquire db
    pass_time 3601
    STRATA_AGENT=bob try 0 lock acquire db --wait 8s
    kill -9 "$(cat pid)"
}

@test "a guardian does not outlive its command, and holds nothing open" {
    # The pipe ends as soon as the wrapper does, although it is killed.
    ("$STRATA" lock db -- sh -c 'echo $$ >pid; exec sleep 30' 2>&1 3>&- & echo $! >wrapper; wait) | cat >out &
    eventually test -s pid
    guardian=$(pgrep -P "$(cat wrapper)" -f strata-guardian || pgrep -P "$(cat wrapper)" strata-guardian)
    kill -9 "$(cat pid)"
    wait $!
    eventually gone "$guardian"
}

# Passes 55 minutes, with a pause in which a renewal is due. A holder that could renew then would go on.
pass_most_of_an_hour() {
    pass_time 1800
    sleep 0.3
    pass_time 1500
}

@test "a holder that cannot renew ends its command before the term ends" {
    use_fake_clock
    locked 1h sh -c 'echo $$ >pid; exec sleep 30'
    rm .strata/strong/coordinator # it does not decide any more: every renewal is refused
    pass_most_of_an_hour
    eventually gone $wrapper
    status=0
    wait $wrapper || status=$?
    [ "$status" -eq 113 ]
    gone "$(cat pid)"
}

# --- workers ------------------------------------------------------------------------------------------

# a worker in the background; its command is `pid`
worker() {
    "$STRATA" add "the task" >/dev/null
    "$STRATA" work --term 1h --wait 0s -- sh -c 'echo $$ >pid; exec sleep 30' 2>err 3>&- &
    wrapper=$!
    eventually test -s pid
}

@test "a worker that was stopped beyond its term has lost its task; its command is ended" {
    use_fake_clock
    worker
    kill -STOP $wrapper
    pass_time 3601
    STRATA_AGENT=bob try 0 next --wait 5s --json
    token=$(jq -r .data.token <<<"$output")
    [ -e "/proc/$(cat pid)" ]
    kill -CONT $wrapper
    wait $wrapper || true
    grep -q "1 was lost" err
    [ ! -e "/proc/$(cat pid)" ]
    try 0 show 1 --json
    json '.data.state == "claimed" and .data.holder == "bob"'
    STRATA_AGENT=bob try 0 done 1 --token "$token"
}

@test "the late end of a worker that was stopped beyond its term is refused" {
    use_fake_clock
    "$STRATA" add "the task" >/dev/null
    "$STRATA" work --term 1h --wait 0s -- sh -c 'echo $$ >pid; until [ -e end ]; do sleep 0.02; done; echo late' \
        2>err 3>&- &
    wrapper=$!
    eventually test -s pid
    kill -STOP $wrapper
    pass_time 3601
    STRATA_AGENT=bob try 0 next --wait 5s --json
    token=$(jq -r .data.token <<<"$output")
    touch end # the command has done its work; only then its wrapper goes on
    eventually grep -q 'State:.*Z' "/proc/$(cat pid)/status"
    kill -CONT $wrapper
    wait $wrapper || true
    grep -q "1 was lost" err
    STRATA_AGENT=bob try 0 done 1 --result "by bob" --token "$token"
    try 0 show 1 --json
    json '.data.state == "done" and .data.result == "by bob"'
}

@test "a worker that was killed: its command is ended, and only then another agent has the task" {
    "$STRATA" add "the task" >/dev/null
    "$STRATA" work --term 60s --wait 0s -- sh -c \
        'exec >out 2>&1; trap "until [ -e go ]; do sleep 0.05; done; echo tidy >end; exit" TERM
        echo $$ >pid; while :; do sleep 0.05; done' 3>&- &
    wrapper=$!
    eventually test -s pid
    kill -9 $wrapper
    wait $wrapper || true
    STRATA_AGENT=bob try 5 next # it is still tidying up
    touch go
    STRATA_AGENT=bob try 0 next --wait 10s
    gone "$(cat pid)"
    same "$(cat end)" tidy
}

@test "a worker that cannot renew ends its command before the term ends" {
    use_fake_clock
    worker
    rm .strata/strong/coordinator # it does not decide any more: every renewal is refused
    pass_most_of_an_hour
    eventually gone $wrapper
    wait $wrapper || true
    [ ! -e "/proc/$(cat pid)" ]
}

@test "fence: is this the current token" {
    try 0 lock acquire db --ttl 20s
    token=$output
    try 0 fence db "$token"
    try 3 fence db 1000000
    has "$stderr" "the current fencing token of db is $token (ann)"
    try 0 lock release db --token "$token"
    try 3 fence db "$token"
    has "$stderr" "is not held"
    try 2 fence db x
}

# --- reservations ---------------------------------------------------------------------------------

@test "reserve: overlapping patterns of two agents block, shared ones do not" {
    try 0 reserve 'src/**' --reason renaming
    token=$output
    STRATA_AGENT=bob try 5 reserve 'src/a/*.c'
    has "$stderr" 'src/** is reserved by ann: renaming'
    STRATA_AGENT=bob try 5 reserve '*/x.c' --shared
    STRATA_AGENT=bob try 0 reserve 'docs/*' --shared
    try 0 reserve 'docs/a*' --shared
    STRATA_AGENT=cem try 5 reserve 'docs/a.md'
    try 0 reserve 'src/**' --ttl 2h # the same again: its term begins anew
    same "$output" "$token"
    try 0 reserve list --json
    json 'length > 0 and (.data | length == 3) and (.data | all(.here))'
    json '[.data[] | select(.pattern == "src/**") | .reason] == ["renaming"]'
    try 0 reserve check src/deep/down.c
    has "$output" 'src/**: ann'
    STRATA_AGENT=bob try 3 reserve check src/deep/down.c
    STRATA_AGENT=bob try 0 reserve check docs/b.md
    STRATA_AGENT=bob try 0 reserve check elsewhere.c
    same "$output" ""
    try 3 reserve release 'src/**' --token 999
    try 0 reserve release 'src/**' --token "$token"
    STRATA_AGENT=bob try 0 reserve 'src/a/*.c'
    for bad in /etc ../x 'a//b' 'src/**x' ''; do try 2 reserve "$bad"; done
    try 2 reserve "$(printf 'k%.0s' {1..238})"
    try 0 reserve "$(printf 'k%.0s' {1..237})"
    try 3 reserve release 'src/**'
}

@test "a reservation ends with its term" {
    use_fake_clock
    try 0 reserve 'src/**' --ttl 1h
    STRATA_AGENT=bob try 5 reserve src/main.c
    pass_time 3601
    try 0 reserve check src/main.c --agent bob
    try 0 reserve list
    same "$output" ""
    STRATA_AGENT=bob try 0 reserve src/main.c
}

@test "another work tree has other files: only a warning" {
    cd "$BATS_TEST_TMPDIR"
    git init -q repo && cd repo
    git -c user.name=t -c user.email=t@t commit -q --allow-empty -m first
    git worktree add -q ../second
    "$STRATA" init >/dev/null
    try 0 reserve 'src/**'
    cd ../second
    STRATA_AGENT=bob try 0 reserve 'src/*.c'
    has "$stderr" 'ann has reserved src/** in another worktree'
    STRATA_AGENT=bob try 0 reserve check src/main.c
    has "$output" "in another worktree"
    STRATA_AGENT=cem try 5 reserve src/x.c
    cd ../repo/ && mkdir deep src && cd deep
    STRATA_AGENT=cem try 5 reserve src/x.c # the same work tree from below its root
}

# --- agents ---------------------------------------------------------------------------------------

@test "register: a name once; a taken-over namesake is refused what it asks for" {
    try 0 agent register
    one=$output
    try 3 agent register
    has "$stderr" "ann is registered already"
    STRATA_INCARNATION=$one try 0 agent register # its own: begins the term anew
    same "$output" "$one"
    try 0 agent list --json
    json --argjson n "$one" '[.data.agents[] | select(.agent == "ann") | .incarnation] == [$n]'
    STRATA_INCARNATION=$one try 0 lock acquire db
    lock=$output
    try 0 agent register --force --json
    two=$(jq .data.incarnation <<<"$output")
    [ "$two" -gt "$one" ]
    STRATA_INCARNATION=$one try 3 agent retire
    STRATA_INCARNATION=$one try 3 lock renew db --token "$lock"
    STRATA_INCARNATION=$one try 0 lock release db --token "$lock" # what it gives back is taken
    STRATA_INCARNATION=$one try 113 once --key k -- sh -c "$effect"
    has "$stderr" "another process has registered as ann since"
    STRATA_INCARNATION=$one try 3 lock acquire other
    STRATA_INCARNATION=$one try 3 reserve 'src/**'
    ran 0
    STRATA_INCARNATION=$two try 0 once --key k -- sh -c "$effect"
    STRATA_INCARNATION=$two try 0 agent retire
    try 1 agent retire
    try 0 agent list --json
    json '.data.agents | all(.incarnation == 0)'
    try 0 agent register --agent zoe
    try 3 agent register --agent zoe
    has "$stderr" "--force"
    try 0 agent list
    has "$output" "zoe: alive"
}

@test "status counts what waits for a person" {
    make_doubt d
    try 115 once --key p --needs-approval -- true
    try 0 status
    has "$output" "1 in doubt"
    has "$output" "1 to approve"
    try 0 status --json
    json '.data.operations_in_doubt == 1 and .data.operations_to_approve == 1'
}

@test "once: a caller that ignores SIGCHLD still gets the status" {
    run timeout -s KILL 20 env --ignore-signal=CHLD "$STRATA" once --key child -- sh -c 'exit 7'
    [ "$status" -eq 7 ]
}
