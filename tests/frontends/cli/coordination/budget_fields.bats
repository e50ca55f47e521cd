#!/usr/bin/env bats
# budget_fields.bats - the fields and stored forms of budgets and spends.

load ../../../support/budgets

call() {
    printf '{"jsonrpc":"2.0","id":%d,"method":"tools/call","params":{"name":"%s","arguments":%s}}\n' "$@"
}

@test "the fields of budgets and spends, and their stored commands" {
    try 0 budget set ads 20 --agent 'a*' --each --per total --json
    json '.data.budgets[1] | . == . + {name: "ads", unit: "EUR", agents: "a*", tasks: "", each: true, per: "total",
        limit: "20", spent: "0", set_aside: "0", left: "20", ask_above: null, since: null, renewed_at: null,
        low: false, frozen: false}'
    strata spend ads 12.5 --up-to -k k -- true
    try 0 spend settle k --cost 2 --json
    json '.data | . == . + {budget: "ads", number: 1, key: "k", agent: "ann", task: "", state: "spent",
        asked: "12.50", spent: "2", set_aside: "0", unit: "EUR"}'
    try 0 budget show ads --all --json
    json '.data | .spent == "2" and .set_aside == "0" and .spends[0].time > "2"'
    has "$(strata budget show ads --csv)" number,date,time_utc,budget,agent,task,key,state,spent,set_aside,unit
    grep -rqE '"op":"budget-set",[^}]*"am":"20","un":"EUR","pe":"total","ag":"a\*","ea":true' .strata/strong/log
    grep -rqE '"op":"set-aside",[^}]*"bu":"ads","am":"12.50","up":true' .strata/strong/log
}

@test "once_begin takes a budget and an amount, and once_report a cost" {
    output=$({
        echo '{"jsonrpc":"2.0","id":1,"method":"initialize","params":{"protocolVersion":"2025-06-18","capabilities":{},"clientInfo":{"name":"t","version":"1"}}}'
        call 2 once_begin '{"key":"a","what":"pay","budget":"ads","amount":"60"}'
        call 3 once_begin '{"key":"b","what":"pay","budget":"ads","amount":"60"}'
        call 4 once_begin '{"key":"b","what":"pay","amount":"1"}'
        call 5 once_report '{"key":"a","outcome":"done","cost":"12.50"}'
    } | strata mcp | jq -s 'map(.result)')
    json '.[1].structuredContent.go and .[2].isError and .[3].isError and (.[2].content[0].text | test("40 of 100 EUR"))'
    stands 12.50 0
}
