#!/usr/bin/env bats
# exchange.bats - what beads' fields mean, the messages of an import, and the forms of merged texts.

load ../../support/helpers

setup() {
    program_alone
    in_workspace
}

issue() { # issue ID [FIELDS [TYPE OTHER]]
    jq -nc --arg id "$1" --arg type "${3:-}" --arg on "${4:-}" \
        "{id: \$id, title: \$id, status: \"open\", priority: 2, issue_type: \"task\"} + {${2:-}} +
         if \$on == \"\" then {} else {dependencies: [{issue_id: \$id, depends_on_id: \$on, type: \$type}]} end" >>in
}
ready() { strata ready --json | jq -r '[.data[].title] | sort | join(" ")'; }
finish() { strata claim "$1" && strata "${2:-done}" "$1"; }

comes_back() {
    strata export --format beads >out
    diff <(jq -cS . in) <(jq -cS . out)
    try 0 import out --json
    json '.data.added + .data.changed == 0'
}

# --- beads ---

@test "deferred and defer_until" {
    issue shelved 'status: "deferred"'
    issue later 'defer_until: "2090-01-01T10:00:00.123456-08:00"'
    issue due 'status: "deferred", defer_until: "2020-01-01T10:00:00Z"'
    strata import in
    same "$(ready)" due
    has "$(strata show 2 --json)" 2090-01-01T18:00:00
    comes_back
    jq -c 'del(.defer_until) | .status = "open"' in | strata import -
    same "$(ready)" "due later shelved"
}

@test "gates, messages, records of agents and templates are no work" {
    issue footer
    for kind in gate message agent; do
        issue "$kind" "issue_type: \"$kind\""
    done
    issue template 'is_template: true'
    issue release '' blocks gate
    strata import in
    same "$(ready)" footer
    comes_back

    jq -c 'if .id == "gate" then .status = "closed" else . end' in | strata import -
    same "$(ready)" "footer release"
    strata update 3 --state open
    same "$(ready)" "footer message release"
}

@test "records that are no work need no operator, but a hold does" {
    for kind in agent gate merge-request message molecule rig role; do
        issue "$kind" "issue_type: \"$kind\""
    done
    for flag in ephemeral is_template pinned; do
        issue "$flag" "$flag: true"
    done
    issue shelved 'status: "deferred"'
    strata import in

    same "$(strata pending --json | jq -c '[.data.total, .data.stalled.tasks[].seq]')" "[0,11]"
    same "$(strata report --json | jq -c '[.data.causes[] | [.cause, .count, .needs_you]]')" '[["on_hold",1,true],["no_work",10,false]]'
}

@test "a task waits for what is outside the export, until it is released" {
    issue login '' blocks external:api:login
    try 0 import in
    has "$stderr" "task 1 waits for \`external:api:login\`"
    same "$(ready)" ""
    has "$(strata list)" external:api:login
    has "$(strata pending)" external:api:login
    comes_back

    strata dep remove 1 external:api:login
    strata import in
    same "$(ready)" login
    hasnt "$(strata pending)" external:api:login
}

@test "a wait for an unknown issue ends with its dependency, or goes over to the issue" {
    issue login '' blocks api-1
    issue logout '' blocks api-2
    issue profile '' blocks api-3
    strata import in
    jq -c 'if .id == "login" then del(.dependencies) else . end' in >later
    strata import later
    same "$(ready)" login

    echo '{"id":"api-2","title":"api"}' | strata import - --format beads
    same "$(ready)" "api login"
    finish 4
    same "$(ready)" "login logout"
    strata import later
    same "$(ready)" "login logout"
    jq -c 'del(.dependencies)' in | strata import - --overwrite
    same "$(ready)" "login logout profile"
}

@test "bd show tells that an issue outside the file is closed" {
    echo '[{"id":"a-1","title":"a","dependencies":[{"id":"a-0","status":"closed","dependency_type":"blocks"}]}]' >in
    strata import in --format beads
    same "$(ready)" a
}

@test "the options of waits-for" {
    issue spawner
    issue first 'status: "closed"' parent-child spawner
    issue second '' parent-child spawner
    issue any '' waits-for spawner
    issue idle
    issue early '' waits-for idle
    issue late '' waits-for idle
    jq -c '{any: {gate: "any-children"}, late: {also_blocks: true}}[.id] as $options |
        if $options then .dependencies[0].metadata = ($options | tojson) else . end' in | strata import -
    same "$(ready)" "any early idle second spawner"
}

@test "waits-for waits for the children of an issue" {
    issue spawner
    issue child '' parent-child spawner
    issue gate '' waits-for spawner
    strata import in
    comes_back
    finish 1
    same "$(ready)" child
    finish 2
    same "$(ready)" gate
}

@test "conditional-blocks runs only after a failure" {
    issue deploy
    issue roll-back '' conditional-blocks deploy
    issue old 'status: "closed", closed_at: "2026-01-01T10:00:00Z", close_reason: "Failed twice"'
    issue clean-up '' conditional-blocks old
    issue test
    issue debug '' conditional-blocks test
    strata import in
    same "$(ready)" "clean-up deploy test"
    comes_back
    finish 1
    finish 5 fail
    same "$(ready)" "clean-up debug"
}

@test "an epic is a group, even if it also depends on its child" {
    issue epic 'issue_type: "epic", status: "in_progress"' blocks story
    issue story '' parent-child epic
    issue release '' blocks epic
    strata import in
    same "$(ready)" story
    comes_back
    finish 2
    same "$(ready)" release
}

epic_with_story() { # epic_with_story STATUS: of the story; without one, the file lacks it
    rm -f in
    issue epic 'issue_type: "epic"'
    issue release '' blocks epic
    [ -z "${1:-}" ] || issue story "status: \"$1\"" parent-child epic
    strata import in
}

@test "an open epic is ready once a later import closes its last child" {
    epic_with_story open
    epic_with_story closed
    same "$(ready)" epic
    same "$(strata export --format beads | jq -r 'select(.id == "epic") | .status')" open
    epic_with_story open
    same "$(ready)" story
    epic_with_story closed
    same "$(ready)" epic
}

@test "an import keeps a group that has an unfinished subtask outside the file, or that you made" {
    epic_with_story open
    epic_with_story
    same "$(ready)" story
    epic_with_story closed
    same "$(ready)" epic

    strata update 2 --group
    epic_with_story closed
    try 0 show 2 --json
    json '.data.group'
}

@test "of two versions of an issue, the newer one counts" {
    issue a 'title: "new", updated_at: "2026-01-02T00:00:00Z"'
    issue a 'title: "old", updated_at: "2026-01-01T00:00:00Z"'
    try 0 import in
    has "$stderr" "in, line 2 was not read"
    same "$(ready)" new
}

@test "an export follows the rules of beads, and our states come back from it" {
    issue reopened 'status: "closed", closed_at: "2026-01-01T10:00:00Z", close_reason: "done"'
    strata import in
    strata reopen 1
    for state in "done" failed cancelled on-hold deferred; do
        strata update "$(strata add "$state")" --state "$state"
    done
    strata add "x$(printf 'ü%.0s' {1..300})" --not-before 2090-01-01
    try 0 export --format beads
    json -s 'map(.status) == ["open", "closed", "closed", "closed", "blocked", "deferred", "open"]'
    json -s 'all((.status == "closed") == has("closed_at") and (.title | utf8bytelength) <= 500)'
    json -s '.[0].close_reason == null and .[0].updated_at > "2026-01-02"'
    mkdir ../again
    cd ../again
    strata init --new
    echo "$output" >in
    strata import in
    comes_back
    diff <(strata list --all --json | jq '.data[].state') <(strata -C ../work list --all --json | jq '.data[].state')
}

# --- messages ---

refused() { # refused NAME CONTENT MESSAGE [OPTION...]
    printf '%b' "$2" >"$1"
    run ! strata import "$1" "${@:4}"
    [[ $output =~ $3 ]] || { echo "$output"; return 1; }
}

@test "an error names the file, the line, what was expected, and what to do" {
    refused a.csv '\nColour,Size\nx,y\n' 'a.csv, line 2.*entity, attribute and value'
    refused a.csv 'entity,attribute,value,\na,b,1,5\n' 'a.csv, line 2.*double quotes.*--skip-broken'
    refused a.csv 'entity,attribute,value\n#12,b,c\n' 'a.csv, line 2.*another name'
    refused a.csv 'entity;attribute;value;kind\nn;;1.000;counter\n' 'line 2.*whole number'
    refused a.csv 'entity,attribute,value\na,b,\xc3\xa4\na,c,\xe4\n' 'line 3.*retype only that line'
    refused a.json '{"id":"a","title":"b"}' 'line 1.*this is a beads file: use --format beads' --format jsonl
    refused a.json '[\n{"id":"a","title":"b"},\n{"id":"c"}]' 'a.json, line 3.*needs "id" and "title"'
    refused a.json '[\n{"id":"a","title":"b"},\n' 'cut short'
    refused a.json '{"id":"a","title":"b","defer_until":"1/2/2090"}' 'line 1.*a time such as'
    refused a.xlsx 'PK\003\004' 'a.xlsx.*save the table as CSV'
    same "$(strata export)$(ready)" ""
}

@test "what is left out is named" {
    printf 'Facts\nentity,,attribute,value,Owner\na,x,b,café,c\n' >a.csv
    try 0 import a.csv
    has "$stderr" "a.csv, line 1 was not read: it is above the header"
    has "$stderr" 'line 2: the column "Owner" is left out'
    has "$stderr" 'line 3: column 2 has no name'
}

@test "the table of a dry run lines up keys by their width" {
    printf '%s\n' '{"id":"日本語","title":"one"}' '{"id":"café","title":"two"}' >issues.jsonl
    try 0 import issues.jsonl --dry-run
    has "$output" 'WOULD   KEY     STATE'
    has "$output" 'add     日本語  '
    has "$output" 'add     café    '
    hasnt "$output" 'add     café     '
}

@test "--skip-broken names each line that it leaves out, and no other" {
    printf '%s\n' entity,attribute,value 'a,b,"open' c,d,e 'f,g,"h"' i,j,k >a.csv
    try 0 import a.csv --skip-broken --json
    json '.data | .written == 1 and [.unread[] | .from, .to] == [2, 4]'
    printf '%s\n' '[INFO] started' '{"name":"cut","ent' ' {"name":"b","entity_type":"t"}' >memory
    try 0 import memory --skip-broken --json
    json '.data | .written == 1 and [.unread[] | .from, .to] == [1, 1, 2, 2]'
}

@test "a broken line of a memory file costs only that line" {
    printf '%s\n' '{"name":"cut","observations":["x",' '{"name":"a","observations":["kept"]}' \
        '{"name":"half","observations":["y",7]}' '{"name":"cut","entityT' '{"name":"b","entityType":"t"}' >memory
    try 2 import memory
    try 0 import memory --skip-broken --dry-run --json
    json '.data.written == 2 and [.data.unread[].from] == [1, 3, 4]'
    MEMORY_FILE_PATH=$PWD/memory try 0 mcp --memory <<'END'
{"jsonrpc":"2.0","id":1,"method":"initialize","params":{"protocolVersion":"2025-06-18","capabilities":{},"clientInfo":{"name":"t","version":"1"}}}
{"jsonrpc":"2.0","id":2,"method":"tools/call","params":{"name":"read_graph","arguments":{}}}
END
    json -s '[.[1].result.structuredContent.entities[].name] == ["a", "b"]'
    has "$stderr" "memory, line 4 was not read"
}

@test "memory grows with the input" {
    [ -z "${STRATA_SANITIZE:-}" ] || skip "a sanitizer needs more address space"
    jq -n '[range(8000) | {id: "i\(.)", title: "t", description: ("word\n" * 30),
        dependencies: [{depends_on_id: "i0", type: "related"}]}]' >issues.json
    jq -nc '{name: "a", observations: [range(100000) | "note \(.)"]}' >memory.json
    jq -nr '"entity;attribute;value", (range(30) | "e\(.);a;\"" + "word\n" * 12000 + "\"")' >facts.csv
    jq -nr 'range(20) | "- [ ] task \(.)\n" + "  some more words about it\n" * 2000' >plan.md
    for file in issues.json memory.json facts.csv plan.md; do # 1 to 3 MB each
        (ulimit -d 65536 && strata import "$file" --dry-run)
    done
}

# --- merging ---

saved() { # saved FORM LINE...
    printf '%s\n' "${@:2}" | case $1 in
    plain) cat ;;
    crlf) sed 's/$/\r/' ;;
    mark) sed '1s/^/\xef\xbb\xbf/' ;;
    open) head -c -1 ;;
    *) iconv -f UTF-8 -t "$1" ;;
    esac
}

@test "a merge keeps our form, and has each change once" {
    a='{"id":"ä"}' A='{"id":"ä","v":1}' b='{"id":"b"}' c='{"id":"c"}' C='{"id":"c","v":1}' d='{"id":"d"}' e='{"id":"e"}'
    for name in a.md a.txt a.jsonl; do
        for form in crlf mark open UTF-16; do
            for forms in "$form plain plain" "plain $form plain" "plain plain $form"; do
                read -r base ours theirs <<<"$forms"
                saved "$base" "$a" "$b" "$c" "$d" >base
                saved "$ours" "$a" "$b" "$C" "$d" "$e" >ours
                saved "$theirs" "$A" "$b" "$c" "$d" "$e" >theirs
                strata merge-driver base ours theirs 7 $name
                saved "$ours" "$A" "$b" "$C" "$d" "$e" | cmp - ours
            done
        done
    done
    same "$(shopt -s dotglob; echo *)" ".strata base ours theirs"
}

@test "a merge leaves an unknown encoding alone" {
    saved CP1251 да b c >base
    saved CP1251 нет b c >ours
    saved CP1251 да b привет >theirs
    strata merge-driver base ours theirs
    saved CP1251 нет b привет | cmp - ours
}

added() { # added OURS THEIRS RESULT: what follows a common line; commas separate the lines
    echo top >base
    tr , '\n' <<<"top,$1" | sed 's/$/\r/' >ours
    tr , '\n' <<<"top,$2" >theirs
    strata merge-driver base ours theirs 7 a.md
    same "$(tr -d '\r' <ours | paste -sd,)" "top,$3"
}

@test "what both sides added appears once, also beside other additions" {
    added both,a both,b both,a,b
    added both b,both b,both
    added ,a,open ,b,open ,a,open,,b,open
    added '~~~sh,a,~~~' '~~~sh,b,~~~' '~~~sh,a,~~~,~~~sh,b,~~~'
}
