#!/usr/bin/env bats
# search.bats - questions, Chinese and Japanese, and the lines of tracked files.
# shellcheck disable=SC2154 # try() sets $stderr
load ../../../support/helpers
load ../../../support/mcp

setup() {
    program_alone
    in_workspace
}

fact() {
    strata fact set "$@" >/dev/null
}

# found ARGUMENT...: the entities of the matches, in their order
found() {
    strata search --json "$@" | jq -r '[.data.matches[].entity] | join(" ")'
}

@test "a question gets the partial matches, marked" {
    fact db engine "we chose postgres for billing"
    fact lunch place "which is for all of us to say"
    try 0 search "which database for billing?"
    same "${#lines[@]}" 1
    has "$output" "[partial] db engine = we chose postgres for billing"
    has "$stderr" "nothing has all the words"

    try 0 search "zebra crossing"
    same "$output" ""
    has "$stderr" "nothing found"
}

@test "no partial match follows a whole one" {
    fact a note "red door"
    fact b note "red roof"
    try 0 search red door
    same "${#lines[@]}" 1
    hasnt "$output$stderr" partial
}

@test "more words rank first, then rarer ones, then other forms of a word" {
    fact both note "deploys on friday"
    fact rare note "deploys by hand"
    fact form note "deployed once"
    fact gone note "deploys on friday"
    strata fact unset gone note
    same "$(found --partial deploys friday zebra)" "both rare form"

    for i in 1 2 3 4 5 6; do fact "day$i" note friday; done
    has "$(found --partial hand friday zebra)" "rare day6"
}

@test "a word that very many facts have counts for old facts too" {
    fact both note "invoice service"
    fact one note "invoice"
    { echo entity,attribute,value; seq -f 'e%g,note,service' 1100; } | strata import - >/dev/null
    same "$(found --partial -n 3 invoice service zebra)" "both one e1100"

    try 0 search invoice service zebra
    same "${#lines[@]}" 10
    has "$stderr" "there is more"
}

@test "partial matches leave out the messages of others, and mark each member" {
    strata send bob "the salad is ready" --create
    strata fact add menu dish salad
    strata fact add menu dish soup
    try 0 search salad zebra --agent cid
    same "$(cut -d' ' -f1-5 <<<"$output")" $'[partial] menu dish has salad\n[partial] menu dish has soup'
    has "$(strata search salad zebra --agent bob)" "is ready"
}

@test "words are found inside Chinese and Japanese text" {
    fact a note 明天去温室浇水
    fact b note 庭でトマトを育てる
    fact c note 我们用Docker运行服务
    fact 客户数据库 引擎 postgres
    fact d note ﾊﾞｯｸｱｯﾌﾟはＮＡＳに保存
    for limit in 5 0; do
        for pair in 温室:a 水:a 明天　浇水:a トマト:b docker:c dock:c 用Dock:c 数据:客户数据库 バックアップ:d nas:d 室温:; do
            same "$(found -n "$limit" "${pair%:*}")" "${pair#*:}"
        done
    done
    same "$(found --partial 什么时候给温室浇水？)" a
    same "$(found --partial トマトはどこですか)" b

    strata fact unset 客户数据库 引擎
    same "$(found 数据)" ""
}

@test "a tracked file shows its matching lines, with their numbers" {
    { echo '- the ladder is in the barn'; seq -f '- day %g: nothing new' 60; echo '- 铲子 and spade are in the shed'; } |
        sed 's/$/\r/' >MEMORY.md
    strata track MEMORY.md
    same "$(strata search LADDER)" "file:MEMORY.md:1: - the ladder is in the barn"
    same "$(strata search 铲子)" "file:MEMORY.md:62: - 铲子 and spade are in the shed"
    same "$(strata search the spa | cut -d: -f3)" 62
    same "$(strata search where is my spade | cut -d: -f1-3)" "[partial] file:MEMORY.md:62"

    try 0 search day 47
    has "$output" "file:MEMORY.md:48: - day 47"
    same "${lines[10]}" "file:MEMORY.md: and 50 more matching lines"
}

@test "a long line or value is shown around the word" {
    text="$(printf 'größe %.0s' {1..300})needle $(printf 'x %.0s' {1..300})"
    fact long note "$text"
    echo "$text" >notes.md
    strata track notes.md
    try 0 search needle
    same "$(grep -c 'größe needle x' <<<"$output")" 2
    hasnt "$output" '\x'
    ((${#output} < 1100))
}

@test "the tool fact_search answers a question, and counts only whole matches" {
    fact db engine "we chose postgres for billing"
    printf 'one\nspade\n' >notes.md
    strata track notes.md
    tool fact_search '{"words":"which database for billing"}'
    json '.structuredContent | .count == 0 and (.answer | contains("[partial] db engine = we chose"))'
    tool fact_search '{"words":"spade"}'
    json '.structuredContent | .count == 1 and (.answer | contains("file:notes.md:2: spade"))'
}
