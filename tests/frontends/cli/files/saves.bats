#!/usr/bin/env bats
# saves.bats - what hooks and read marks make of a save. api/files/test_lib_saves.c has the guesses.

load ../../../support/helpers
load ../../../support/shared_directory

setup_file() {
    make_hub
}

setup() {
    two_clones
    put a/M.md idle 8080
    share ./
}

# hook NAME TOOL [TEXT]: of one session on b, about $FILE or M.md
hook() {
    jq -n --arg cwd "$PWD/b" --arg path "${FILE:-M.md}" --arg tool "$2" --arg text "${3:-}" \
        '{session_id: "s1", cwd: $cwd, tool_name: $tool, tool_input: {path: $path, content: $text}}' |
        on b hook "$1" --client openclaw
}

# saves TOOL LINE...: a sync records it before the tool's second hook comes
saves() {
    local text
    printf -v text '%s\n' "${@:2}"
    hook pre-tool "$1" "$text"
    put "b/${FILE:-M.md}" "${@:2}"
    syncs b
    hook post-tool "$1" "$text"
}

arrives() {
    put a/M.md "$@"
    syncs a b
}

@test "with hooks, lines that the agent never read outlast its writes" {
    hook post-tool read
    arrives idle 8080 paid
    saves write idle 9090
    text_is b/M.md 'idle|9090|paid'
    saves edit 9090 paid
    saves write idle 8080
    text_is b/M.md 'idle|8080|paid'
    same "$(listed b)" ""
    same "$(on b pending)" "nothing is pending"
    has "$(on b blame M.md)" openclaw-1
}

@test "after a merge, the hook tells the agent what was kept" {
    hook post-tool read
    same "$(saves write idle 9090)" ""
    syncs a
    arrives idle 9090 paid
    has "$(saves write busy 9090)" '> paid'
}

@test "a patch that adds a file is a write of the whole text" {
    patch() {
        jq -n --arg cwd "$PWD/b" '{session_id: "s1", cwd: $cwd, tool_name: "apply_patch",
            tool_input: {command: "*** Begin Patch\n*** Add File: M.md\n+idle\n+8080\n+tea\n*** End Patch\n"}}' |
            on b hook "$1" --client codex
    }
    arrives idle 8080 paid
    patch pre-tool
    put b/M.md idle 8080 tea
    has "$(patch post-tool)" '> paid'
    text_is b/M.md 'idle|8080|paid|tea'
}

@test "with hooks, an agent's saves of JSON follow each other, beside a key that it never read" {
    put a/state.json '{"busy": 0}'
    syncs a b
    FILE=state.json
    hook post-tool read
    put a/state.json '{"busy": 0, "mail": 7}'
    syncs a b
    for value in 1 2 0; do
        saves write "{\"busy\": $value}"
        text_is b/state.json "{\"busy\": $value, \"mail\": 7}"
    done
    same "$(on b pending)" "nothing is pending"
}

@test "with hooks, a removal is taken as written" {
    arrives idle 8080 paid
    hook post-tool read
    saves write idle 8080 tea
    text_is b/M.md 'idle|8080|tea'
    same "$(listed b)" ""
}

@test "an old read does not undo a later patch, or a save without hooks" {
    hook post-tool read
    arrives running 9090
    saves edit idle 9090
    text_is b/M.md 'idle|9090'
    same "$(listed b)" ""
    put b/M.md idle 8080 tea
    syncs b
    text_is b/M.md 'idle|8080|tea'
}

@test "a saved line that another writer had changed is listed with the whole save" {
    hook post-tool read
    arrives running 8080
    saves write idle 8080 tea
    syncs b a
    text_is a/M.md 'running|8080|tea'
    same "$(listed a)" 'idle|8080|tea'
    has "$(on a status)" "unseen     1"
    on a resolve --all --seen
    syncs a b
    same "$(listed b)" ""
}

@test "a save without hooks that sets back an agent's line is listed, although that agent's hook finds it" {
    saves edit 'the box runs the nightly job' 8080
    saves edit 'the box ends the nightly job' 8080
    hook post-tool read
    put b/M.md 'the box runs the nightly job' 8080
    hook pre-tool read
    syncs b
    same "$(listed b)" 'the box ends the nightly job'
}

@test "a line that arrives between a read and its hook does not count as read" {
    hook pre-tool read
    arrives idle 8080 paid
    hook post-tool read
    saves write idle 9090
    text_is b/M.md 'idle|9090|paid'
}

@test "after a failed edit, the next save is not taken for that agent's" {
    arrives idle 8080 paid
    hook pre-tool edit
    echo '{"session_id": "s1", "tool_name": "edit", "tool_input": {"path": "M.md"}, "error": "no match"}' |
        on b hook post-tool --client openclaw
    put b/M.md idle 8080 tea
    syncs b
    text_is b/M.md 'idle|8080|paid|tea'
}

@test "a write without a read lists what it removes" {
    saves write idle quiet
    text_is b/M.md 'idle|quiet'
    same "$(listed b)" 8080
    has "$(on b pending --unseen)" "M.md: openclaw-1"
}

@test "a read mark counts whichever process records the save, and only once" {
    on b track --seen M.md --agent bob
    arrives running 8080 paid
    put b/M.md idle 8080 tea
    syncs b
    text_is b/M.md 'running|8080|paid|tea'
    has "$(on b blame M.md | grep tea)" bob

    put b/M.md idle 8080 tea
    syncs b
    text_is b/M.md 'idle|8080|tea'
}

@test "a status that is set back and committed at once is an edit" {
    put b/M.md new
    commit_all b
    syncs b a
    arrives running 8080
    put b/M.md idle 8080
    commit_all b
    syncs b a
    text_is a/M.md 'idle|8080'
}

# --- with commits -----------------------------------------------------------------------------------

with_records() {
    on a sync origin --git-records --yes
    on b sync origin --git-records --yes
}

publish() {
    on a status
    commit_all a
    git -C a push -q
}

@test "a pulled text whose records came along is no edit, also if it moves lines" {
    with_records
    arrives '## 1' one paid '## 2' two paid '## 3' three paid
    publish
    git -C b pull -q
    syncs b
    put a/M.md '## 3' three paid '## 2' two paid '## 1' one paid
    publish
    git -C b pull -q
    syncs b a
    cmp a/M.md b/M.md
    hasnt "$(on b history file:M.md)" "on b"
}

@test "Git merges JSON Lines of a tracked directory by their records" {
    with_records
    put a/log.jsonl '{"e": "one"}' '{"e": "two"}'
    syncs a b
    publish
    sed -i s/one/uno/ b/log.jsonl
    syncs b
    commit_all b
    git -C b pull -q --no-rebase --no-edit
    syncs b
    same "$(jq -r .e b/log.jsonl | xargs)" "uno two"
}

@test "commits that lag behind a deletion neither undo it nor block the next pull" {
    with_records
    put a/other.md one
    publish
    git -C b pull -q
    echo paid >>a/M.md
    put a/new.md one
    publish
    rm a/M.md a/new.md
    echo two >>a/other.md
    syncs a b
    git -C b pull -q
    syncs b a
    same "$(echo ?/*.md)" "a/other.md b/other.md"

    rm a/other.md
    publish
    git -C b pull -q
    syncs b a
    git -C b pull -q
    same "$(echo ?/*.md)$(problems b)" "?/*.md"
}

@test "an autostash does not bring back a file that was staged and then deleted" {
    with_records
    put b/brief.md one
    on b status
    rm b/brief.md
    on b status
    publish
    git -C b pull -q
    [ ! -e b/brief.md ]
}

@test "a read mark covers the lines that its own command writes into the file" {
    git -C b worktree add -q ../second
    on second append M.md paid
    on b track --seen M.md --agent bob
    text_is b/M.md 'idle|8080|paid'
    put b/M.md idle 8080 tea
    on b status --agent bob
    text_is b/M.md 'idle|8080|tea'
}

@test "all removed lines of a namesake on another replica are listed" {
    join_hub pi/a
    put a/N.md start
    on a track ./
    syncs a pi/a
    on pi/a track ./
    for line in first second; do
        echo $line >>pi/a/N.md
        syncs pi/a a
    done

    put a/N.md start
    same "$(listed a)" "first|second"
}

@test "only a lost entry gets a note, and an edit is still listed" {
    put a/s.json '{' '"last_run": "never",' '"jobs": []' '}'
    put a/p.csv name,price
    syncs a b
    put a/s.json '{' '"last_run": "Monday",' '"jobs": []' '}'
    put a/p.csv name,price fig,3
    on a status --agent ann
    syncs a b

    put b/s.json '{' '"last_run": "Friday",' '"jobs": []' '}'
    put b/p.csv name,price fig,3,ripe-and-sweet
    hasnt "$(on b pending 2>&1)" unseen
    text_is b/p.csv 'name,price|fig,3,ripe-and-sweet'
    has "$(listed b)" Monday

    put a/M.md idle 8080 paid
    on a status --agent ann
    syncs a b
    put b/M.md idle 8080
    has "$(on b status --agent bob 2>&1)" '1 line that ann added was removed'
    has "$(on b pending --unseen)" 'bob on b removed lines of ann'
}

@test "a save has the name of the one agent that a command or a claim shows" {
    last_author() { on a blame M.md | tail -1 | sed 's/  .*//'; }
    echo one >>a/M.md
    on a status --agent ann
    same "$(last_author)" "ann on a"

    on a add first
    on a add second
    on a claim 1 --agent bob
    echo two >>a/M.md
    same "$(last_author)" "bob on a"

    on a claim 2 --agent cy
    echo three >>a/M.md
    same "$(last_author)" a

    # The names prove nothing, so these writers still count as one.
    put a/M.md idle 8080 four
    syncs a
    text_is a/M.md 'idle|8080|four'
}

@test "a conflict names the agents, and a hook that only finds a save is not its writer" {
    echo mine >>b/M.md
    hook post-tool read
    same "$(on b blame M.md --json | jq -r '.data.lines[-1].agent')" b

    sed -i s/idle/busy/ a/M.md
    sed -i s/idle/away/ b/M.md
    on a status --agent ann
    syncs a b
    has "$(on b pending)" "ann on a"
}

# deleters MACHINE: of the deleted files, as the timeline names them
deleters() { on "$1" log --kind file --json | jq -r '[.data.entries[] | select(.change == "deleted") | .author // .agent] | unique | join(" ")'; }

@test "a deletion has the name of the agent whose command finds it" {
    git -C a config user.name Owner
    mkdir a/old
    for day in 1 2 3 4 5 6; do seq -f "- day $day, note %g" 10 >"a/old/$day.md"; done
    syncs a b

    rm -r a/old
    on a status --agent ann
    syncs a b
    same "$(deleters b)" ann
    has "$(on b pending)" "old/: ann on a deleted 6 files"
    has "$(on b log --by ann)" "old/6.md deleted by ann"
    has "$(on b log --patch --file old/6.md -n 1)" "ann on a"
    hasnt "$(on b log --by Owner)" deleted
}

@test "a deletion or an edit by a shell tool is the agent's, and an earlier one is not" {
    put b/own.md mine
    put b/plan.md Monday
    git -C b add plan.md
    git -C b commit -qm Plan
    on b status

    rm b/own.md
    hook pre-tool exec
    same "$(deleters b)" b

    git -C b rm -q plan.md
    git -C b commit -qm 'Drop the plan'
    echo busy >>b/M.md
    hook post-tool exec
    agent=$(on b agent list --json | jq -r '.data.agents[].agent | select(. != "b")')
    has "$(on b log --by "$agent")" "plan.md deleted"
    has "$(on b blame M.md | tail -1)" "$agent"
}

@test "short files that a crash has filled with zeros can be restored" {
    share ./ --all
    seq -f '- sail %g' 10 >a/boat.md
    seq 10 | jq -s . >a/hives.json
    syncs a b
    head -c 90 /dev/zero | tee a/boat.md >a/hives.json
    syncs a b
    answer b restore
    same "$(jq length b/hives.json) $(wc -l <b/boat.md)" "10 10"
}

@test "zeros at the end of a note are pending, and can be taken off" {
    share ./ --all
    put a/day.md one two
    syncs a
    head -c 20 /dev/zero | tee -a a/day.md >a/new.bin
    syncs a b
    hasnt "$(on b pending)" new.bin
    answer b restore
    printf '%s\n' one two | cmp - b/day.md
}

@test "zeros in place of text can be restored, however little they replace" {
    share ./ --all
    printf x >a/byte.md
    put a/empty.json '[]'
    put a/run.sh 'echo hello'
    echo '- Ida likes tea' | tee a/twin.md >a/other-twin.md
    seq -f '- fact %g' 100 >a/long.md
    syncs a b
    for damage in byte.md:1 empty.json:3 run.sh:11 twin.md:16 long.md:16; do
        file=${damage%:*}
        cp "a/$file" good
        head -c "${damage#*:}" /dev/zero 1<>"a/$file"
        syncs a
        echo "$file" >>a/M.md # a later update must not take the loss for a move
        syncs a b
        answer b restore
        cmp good "b/$file"
        syncs b a
    done

    iconv -t UTF-16 a/twin.md >a/other-twin.md
    same "$(on a pending --json | jq .data.cases)" "[]"
}
