#!/usr/bin/env bats
# redact.bats - `strata redact` on one copy.
load ../../../support/helpers
load secrets

@test "facts, tasks, messages and their history lose the value, and keep the rest" {
    strata fact set db url "postgres://ann:$SECRET@db"
    strata fact set db old "$SECRET"
    strata fact set db old new
    strata fact add db keys "a $SECRET"
    strata fact add db keys "b $SECRET"
    strata fact remove db keys "a $SECRET"
    strata fact set "user-$SECRET" role admin
    strata beat "using $SECRET"
    strata add "rotate $SECRET" --data "{\"password\":\"$SECRET\"}"
    strata next
    strata comment 1 "it is $SECRET"
    strata "done" 1 --result "was $SECRET"
    strata send ann "take $SECRET"
    strata search "$SECRET"
    run ! clean .
    has "$output" .strata/index-
    has "$output" strong/index-

    redact --json
    marker="[redacted-$(jq -r .data.order <<<"$output").]"
    clean .
    same "$(strata fact get db url)" "postgres://ann:$marker@db"
    same "$(strata fact get db keys)" "b $marker"
    same "$(strata fact get "user-$marker" role)" admin
    has "$(strata history db old)" "$marker"
    has "$(strata show 1)" "was $marker"
    has "$(strata inbox)" "take $marker"
    has "$(strata search postgres)" "$marker"
    healthy
}

@test "an operation loses it in result, command and output; its key and the head stay" {
    leak
    before=$(ledger_head)
    redact
    clean .
    same "$(ledger_head)" "$before"
    has "$(strata op show login)" "token [redacted-"
    has "$(strata op output login)" "token [redacted-"
    has "$(effect login "token $SECRET")" "token [redacted-"
    ran 1
    effect next
    ran 2
    clean .
}

@test "a value with quotes is found as a shell, JSON and Markdown spell it" {
    value="it's\"a\\*_$SECRET"
    strata view add facts
    strata fact set db password "$value"
    strata fact set db json "$(jq -n --arg v "$value" '{$v}')"
    effect login "$value"
    try 0 redact --fact db password --yes
    clean .
    strata fact get db json | jq -e .v
    healthy
}

@test "a view that was put aside is named if it has an escaped value" {
    strata view add facts
    strata fact set db password "it's\"a\\*_$SECRET"
    mkdir -p .strata/views/aside
    cp FACTS.md .strata/views/aside/old-view
    run strata redact --fact db password --yes
    [[ $output == *views/aside/old-view* ]]
}

@test "each line of a file is a secret, also with CRLF" {
    printf 'first-%s\r\nsecond-%s\r\n==\r\n' "$SECRET" "$SECRET" >../key
    strata fact set ssh key "$(tr -d '\r' <../key)"
    try 0 redact @../key --yes
    has "$stderr" "less than 6 bytes"
    clean .
    same "$(strata fact get ssh key | wc -l)" 3
}

@test "after a part of a secret, the whole can be redacted" {
    strata fact set db password "hunter2-$SECRET"
    strata redact hunter2 --yes
    has "$(strata fact get db password)" "]-$SECRET"
    strata redact "hunter2-$SECRET" --yes
    clean .
    try 0 redact hunter2
    has "$output" "nothing to redact"
}

@test "views and tracked files change in all work trees, and keep their edits" {
    clones
    git commit -q --allow-empty -m first
    git worktree add -q ../linked
    printf 'one\npassword %s\nthree\n' "$SECRET" >NOTES.md
    strata fact set db password "$SECRET"
    for tree in . ../linked; do
        (cd "$tree" && strata track NOTES.md && strata view add facts)
    done
    echo "not recorded yet: $SECRET" >>../linked/NOTES.md
    redact
    clean . ../linked
    cmp NOTES.md ../linked/NOTES.md
    same "$(sed 's/\[redacted.*]/X/' NOTES.md)" $'one\npassword X\nthree\nnot recorded yet: X'
    grep -q redacted- ../linked/FACTS.md
    healthy
}

@test "quarantine, texts that were put aside, and the seam of kept output lose it" {
    leak
    for log in .strata/log/*/*.jsonl .strata/strong/log/*/*.jsonl; do
        torn=$(tail -n 1 "$log")
        printf %s "${torn%??????????}" >>"$log"
    done
    strata fact set db port 1
    # shellcheck disable=SC2016
    strata once --key long -- sh -c 'head -c 98294 /dev/zero | tr "\0" x; echo "$0"' "$SECRET" >/dev/null
    mkdir -p .strata/views/aside
    echo "text $SECRET" >.strata/views/aside/NOTES.md
    cp -r .strata/strong .strata/quarantine/strong-0
    run ! clean .strata/strong/quarantine
    redact
    clean .
    has "$(strata op output long | tail -c 30)" "x[redacted-"
}

@test "snapshots, archives and the base of the ledger lose it" {
    leak
    strata fact set db url other
    strata fact set db password "$SECRET"
    strata archive --older-than 0s
    run ! clean .strata/archive
    run ! clean .strata/snapshot
    redact
    clean .
    has "$(strata history db url)" "ann:[redacted-"
    healthy

    SECRET=Another0Secret1Here2
    strata add task
    strata next
    strata "done" 1 --result "$SECRET"
    strata archive --older-than 0s --drop --yes
    run ! clean .strata/strong/log
    before=$(ledger_head)
    redact
    clean .
    same "$(ledger_head)" "$before"
}

@test "without consent, in a dry run, and for a wrong value, nothing changes" {
    leak
    strata add task
    strata cancel 1
    before=$(cat .strata/identity .strata/log/*/* .strata/strong/log/*/*)
    try 4 redact "$SECRET"
    hasnt "$stderr" "$SECRET"
    try 0 redact "$SECRET" --dry-run
    has "$output" "would redact 4 places"
    try 1 redact "never written" --yes
    try 1 redact --fact db missing --yes
    try 2 redact 1234 --yes
    try 2 redact "" --yes
    try 2 redact redacted --yes
    try 2 redact two words --yes
    try 2 redact "$(seq 100000 100300)" --yes
    try 3 redact cancelled --yes
    try 0 redact
    same "$(cat .strata/identity .strata/log/*/* .strata/strong/log/*/*)" "$before"
}

@test "a name that Strata needs is refused, and a key is named" {
    strata add one
    strata add two --after 1
    try 3 redact depends --yes
    effect "login-$SECRET" "$SECRET"
    try 3 redact - --yes <<<"$SECRET"
    has "$output" "an idempotency key"
    effect "login-$SECRET" "$SECRET"
    ran 1
}

@test "a person types the value unseen, and confirms" {
    leak
    : >../screen
    {
        if eventually grep -q "not shown" ../screen; then echo "$SECRET"; fi
        if eventually grep -q "for good" ../screen; then echo y; fi
        eventually grep -q "redacted 4" ../screen
    } | script -qefc "$STRATA redact -" ../screen
    clean . ../screen
}

@test "a value that is written again goes too, until the order is withdrawn" {
    leak
    redact --json
    order=$(jq -r .data.order <<<"$output")
    strata fact set db again "$SECRET"
    strata redact
    clean .
    strata fact unset strata:redactions "$order"
    strata fact set db again "$SECRET"
    strata redact
    same "$(strata fact get db again)" "$SECRET"
}

@test "doctor finds a change of a redacted line, and no repair brings the value back" {
    leak
    cp -r . ../saved
    redact
    strata doctor --fix --from ../saved
    clean .
    sed -i s/postgres/mysql/ "$(grep -l postgres .strata/log/*/*)"
    try 1 doctor
    strata doctor --fix --from ../saved
    clean .
    has "$(strata fact get db url)" "postgres://ann:[redacted-"
}

@test "a running server goes on, and shows the marker" {
    leak
    coproc SERVER { exec "$STRATA" mcp 3>&-; }
    ask() {
        echo "{\"jsonrpc\":\"2.0\",\"id\":1,\"method\":\"$1\",\"params\":$2}" >&"${SERVER[1]}"
        read -r -t 60 answer <&"${SERVER[0]}"
    }
    ask initialize '{"protocolVersion":"2025-06-18","capabilities":{},"clientInfo":{"name":"t","version":"1"}}'
    for SECRET in "$SECRET" Another0Secret1Here2 Third0Secret1Here234; do
        ask tools/call '{"name":"fact_set","arguments":{"entity":"db","attribute":"key","value":"'"$SECRET"'"}}'
        hasnt "$answer" '"isError":true'
        redact
        ask tools/call '{"name":"fact_search","arguments":{"entity":"db","attribute":"key"}}'
        has "$answer" "[redacted-"
        clean .
    done
    kill "$SERVER_PID"
}

@test "after a kill, doctor says so, and edits made meanwhile are kept" {
    printf 'one\npassword %s\nthree\n' "$SECRET" >NOTES.md
    strata track NOTES.md
    STRATA_DIE_AT=purge.begin run -137 "$STRATA_MORTAL" redact "$SECRET" --yes
    echo four >>NOTES.md
    try 1 doctor
    has "$output" "is unfinished"
    strata redact
    clean .
    same "$(sed 's/\[redacted.*]/X/' NOTES.md)" $'one\npassword X\nthree\nfour'
    healthy
}

@test "names that differ only in their secrets stay apart, at each size" {
    for size in 6 8 10 11 15; do
        for letter in G H; do
            printf "%${size}s\n" "$size" | tr ' ' "$letter"
        done
    done >../secrets
    while read -r secret; do strata fact add db keys "$secret"; done <../secrets
    strata redact @../secrets --yes
    same "$(strata fact get db keys | grep -cE '^\[(x-|redacted-)?[0-9a-f]{4,}]$')" 10
}

@test "a task's key loses the value, and still prevents a second task" {
    strata add mail --key "mail-$SECRET"
    redact
    same "$(strata add mail --key "mail-$SECRET")" 1
    clean .
}

@test "a command that failed still replays its status, whatever the secret is" {
    try 3 once -k k -- sh -c 'echo strata; exit 3'
    strata redact strata --yes
    try 3 once -k k -- sh -c 'echo strata; exit 3'
    hasnt "$output" strata
}

@test "a channel, a time limit, and an agent that only the ledger knows are refused" {
    strata add task --channel postgres --timeout 10m
    strata rules --channel other --term 15m
    strata lock acquire deploy --ttl 1h --agent hunter2
    for value in postgres 600000 900000 hunter2; do
        try 3 redact "$value" --yes
    done
}

@test "a view does not publish the hash of the secret" {
    strata view add facts
    leak
    redact
    has "$(cat FACTS.md)" "[redacted-"
    hasnt "$(cat FACTS.md)" strata:redactions
}

@test "replaced files that a program keeps open lose the value" {
    strata fact set db key "$SECRET"
    strata view add facts --file F.md
    exec 7>>F.md
    strata fact set db port 1
    exec 8>>F.md
    strata fact set db port 2
    run ! clean .strata
    has "$output" displaced/
    redact
    clean .
    healthy
}

@test "the commits whose messages got the value from a title or a template are named" {
    load ../../../support/run
    cd ..
    in_landing_repository
    for method in rebase merge squash; do
        person 0 rules --land main --check true --method $method
        strata add "rotate $SECRET"
        try 0 run -- sh -c "cat >/dev/null; echo $method >code"
    done
    person 0 rules --land main --check true --method squash --message "deploy with $SECRET"
    strata add harmless
    try 0 run -- sh -c "cat >/dev/null; echo template >code"

    redact --json
    named=$(jq -r '.data.leftovers[] | select(.kind == "commit").name' <<<"$output" | sort)
    same "$named" "$(git log --all --format=%H --grep "$SECRET" | sort)"
    same "$(git rev-list --count main --grep "$SECRET")" 5
    try 0 redact
    has "$output" "$(git rev-parse main)"
    has "$output" repository
    hasnt "$output" "$SECRET"
}

@test "a value that only a commit's message has can be redacted, and many commits are not all named" {
    git init -q ../repository
    cd ../repository
    strata init --new
    for _ in {1..25}; do git commit -q --allow-empty -m harmless -m "with $SECRET"; done
    redact --json
    json '[.data.leftovers[] | select(.kind == "commit")] | length == 21 and (last.advice | contains("older commits"))'
}
