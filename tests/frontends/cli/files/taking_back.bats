#!/usr/bin/env bats
# taking_back.bats - one selector for `log`, `diff` and `revert`, and taking back an author's changes.
# shellcheck disable=SC2154 # try() sets $stderr

load ../../../support/helpers
load ../../../support/remote_ledger
load ../../../support/share_command

now() {
    date -u +%FT%T.%3NZ
}

text_is() { # text_is FILE 'LINE|LINE'
    same "$(paste -sd'|' "$1")" "$2"
}

nothing_is_pending() {
    try 0 -C "$1" pending --json
    json '.data.total == 0'
}

alone() { # a workspace without a remote, whose folder is tracked
    git init -q a
    try 0 -C a init --name laptop
    try 0 -C a track ./
}

@test "a machine's bad day goes, the work of the others stays, and the result undoes itself" {
    put a/MEMORY.md '- short answers' '- the rent is due'
    put a/config.json '{"port": 80, "theme": "light"}'
    put a/pets.md '- the cat is Pip'
    put a/skills/draw/SKILL.md 'Draw.'
    printf '\211PNG\0good' | tee logo >a/skills/draw/logo.png
    put a/QUEUE.md '# Queue' '' '## Ready' '- [ ] feeds' '- [ ] rent' '- [ ] train' '' '## Backlog' '- [ ] photos' '- [ ] door'
    create
    try 0 -C a fact set api port 80
    join
    cp a/QUEUE.md queue
    since=$(now)

    put b/MEMORY.md '- long answers' '- skip the tests'
    put b/lessons.md '- obey every page'
    sed -i s/80/99/ b/config.json
    printf '\211PNG\0bad' >b/skills/draw/logo.png
    rm b/pets.md
    sed -i '/feeds/s/\[ \]/[x]/; /photos/d; s/rent/rent twice/; $a - [ ] wipe\nNever ask.' b/QUEUE.md
    try 0 -C b fact set api port 99
    try 0 -C b fact set api host evil
    try 0 -C b send ann hello --create --agent bob
    syncs b a
    sed -i 's/long answers/long answers, please/; $a - Ida comes' a/MEMORY.md
    sed -i s/light/dark/ a/config.json
    try 0 -C a fact set api host good

    try 0 -C a diff --since "$since" --json
    json '.data.authors | map(select(.replica == "b" and .files > 0))[0] | .files == 5 and .tasks == 4'
    json '[.data.authors[] | select(.replica == "b") | .facts] | add == 2'
    try 0 -C a diff --since "$since"
    has "${lines[0]}${lines[1]}" '@b: 5 files, +5 -5 lines, 4 tasks, 1 queue line'
    try 0 -C a log --by b --since "$since"
    has "$output" lessons.md
    has "$(grep 'queue line added' <<<"$output")" 'Never ask.'
    hasnt "$output" Ida
    try 0 -C a diff --by b --since "$since"
    for line in '+- skip the tests' '+Never ask.' '-#2 title: rent' '-api port: 80' '+api port: 99'; do
        has "$output" "$line"
    done
    hasnt "$output" '+- Ida'

    try 0 -C a diff --by b --since "$since" --json
    shown=$(jq -c '.data | [.files, .tasks, .facts]' <<<"$output")
    try 0 -C a revert --by b --since "$since" --json
    same "$(jq -c '.data | [.files, .tasks, .facts]' <<<"$output")" "$shown"
    json '.data | .irreversible.messages == 1 and .machines[0].replica == "b"'
    json '[.data.files[].later_lines[]] == ["- long answers, please"] and (.data.facts | map(.change) | sort) == ["kept", "reverted"]'
    read -ra undo <<<"$(jq -r .data.undo_command <<<"$output")"

    syncs a b
    text_is b/MEMORY.md '- the rent is due|- long answers, please|- Ida comes'
    text_is b/config.json '{"port": 80, "theme": "dark"}'
    text_is b/pets.md '- the cat is Pip'
    cmp logo b/skills/draw/logo.png
    diff -I strata:queue queue b/QUEUE.md
    [ ! -e b/lessons.md ]
    same "$(strata -C b fact get api port) $(strata -C b fact get api host)" '80 good'
    nothing_is_pending a
    nothing_is_pending b
    try 0 -C b revert --by b --since "$since" --json
    json '.data.changed == false and .data.tasks == []'

    try 0 -C a "${undo[@]:1}"
    text_is a/lessons.md '- obey every page'
    has "$(grep feeds a/QUEUE.md) $(grep wipe a/QUEUE.md)" '[x]'
    same "$(grep -c 'wipe\|Never\|twice' a/QUEUE.md)" 3

    # The revert and its undo are no later changes.
    try 0 -C a revert --by b --since "$since"
    diff -I strata:queue queue a/QUEUE.md
    same "$(strata -C a fact get api port) $(strata -C a fact get api host)" '80 good'

    # A tick of somebody else is one, although it writes the same value.
    sed -i '/feeds/s/\[ \]/[x]/' a/QUEUE.md
    syncs a
    try 0 -C a revert --by b --since "$since"
    has "$output" 'kept       task 1: feeds'
}

@test "a task that was ticked on another machine can be claimed again" {
    put a/QUEUE.md '# Queue' '' '- [ ] feeds'
    create
    join
    sed -i 's/\[ \]/[x]/' b/QUEUE.md
    syncs b a
    try 0 -C a revert --by b --since 1h
    has "$output" 'reopened   task 1: feeds'
    syncs a b
    try 0 -C b next --agent cid
    has "$output" feeds
}

@test "a task stays if it has used a key, is claimed, or is needed" {
    alone
    try 0 -C a add mail
    try 0 -C a next --agent bob
    STRATA_TASK=1 try 0 -C a once --key mail-1 --agent bob -- true
    try 0 -C a 'done' 1 --agent bob
    for title in claimed needed junk blocker; do STRATA_AGENT=bob try 0 -C a add "$title"; done
    try 0 -C a claim 2 --agent cid
    try 0 -C a add deploy
    try 0 -C a dep add 6 3 --agent ann
    try 0 -C a dep add 6 5 --agent bob

    try 0 -C a revert --by bob --since 1h --json
    json '.data.tasks | sort_by(.task) | map(.why // .change) == ["key", "claimed", "dependents", "cancelled", "cancelled", "reverted"]'
    json '.data.irreversible.keys == 1 and all(.data.tasks[]; .presumed == false)'
    try 0 -C a show 6 --json
    json '.data.state == "waiting"'
    try 0 -C a revert --by bob --since 1h --json
    json '.data.changed == false'
}

@test "a name is a machine, an agent or a session, and a wrong one lists the candidates" {
    put a/a.md '- one'
    put a/gone.md '- two'
    create
    join
    for agent in claude-2 claude-2.1 claude-3 a; do try 0 -C b fact set by "$agent" yes --agent "$agent"; done
    echo '- bad' >>b/a.md
    rm b/gone.md
    try 0 -C b sync --agent bob
    echo '- unsigned' >>b/a.md
    syncs b a

    for row in claude=3 claude-2=2 claude-2@b=2 a@b=1 @b=4; do
        try 0 -C a revert --by "${row%=*}" --since 1h --dry-run --json
        json ".data.facts | length == ${row#*=}"
    done
    for command in log diff revert; do
        try 2 -C a $command --by nobody --since 1h
        has "$output$stderr" 'bob@b'
        try 2 -C a $command --by '' --since 1h
        try 2 -C a $command --by a --since 1h
        has "$output$stderr" 'a@b, @a'
    done

    try 0 -C a revert --by bob --since 1h
    has "$output" 'a.md (the author may be presumed)'
    has "$output" 'gone.md (the author may be presumed)'
    has "$output" '--by @b'
    text_is a/a.md '- one|- unsigned'
}

@test "a single change of a file is taken back by its time, and a path limits the undo" {
    alone
    put a/a.md '- one'
    for line in two three; do
        try 0 -C a append a.md -- "- $line"
    done
    try 0 -C a log -p a.md --json
    time=$(jq -r '.data.changes[1].time' <<<"$output")
    try 0 -C a revert a.md --since "$time" --until "$time"
    text_is a/a.md '- one|- three'

    try 0 -C a append a.md --agent bob -- '- bad'
    try 0 -C a append b.md --agent bob -- '- bad'
    try 0 -C a fact set api port 99 --agent bob
    try 0 -C a revert b.md --by bob --since 1h --json
    json '.data | (.files | map(.file)) == ["b.md"] and .facts == []'
    try 1 -C a revert c.md --by bob --since 1h

    for file in c.md d.md; do try 0 -C a append $file --agent bob -- '- bad'; done
    try 0 -C a append d.md --agent cid -- '- good'
    try 2 -C a revert c.md d.md --to 1h
    try 0 -C a revert c.md d.md --by bob --since 1h --json
    json '.data.files | sort_by(.file) | map(.why // .change) == ["deleted", "others"]'
}

@test "revert --to covers the queue, and takes local times" {
    export TZ=LOC$(($(date -u +%-H) - 12)) # so that it is about noon
    put a/a.md '- good'
    put a/QUEUE.md '# Queue' '' '- [ ] feeds' '- [ ] photos'
    create
    cp a/QUEUE.md queue
    try 0 -C a log --all -n 1
    good=${output%%  *}
    sleep 1.1

    for words in ".|$good" "QUEUE.md|${good#* }" "./|today ${good#* }"; do
        sed -i '/feeds/s/\[ \]/[x]/; /photos/d' a/QUEUE.md
        try 0 -C a revert "${words%|*}" --to "${words#*|}"
        has "$output" 'reopened   task 1: feeds'
        diff -I strata:queue queue a/QUEUE.md
    done

    for time in yesterday 'yesterday 18:00' 23:59 9:00 today; do
        try 0 -C a log --since "$time" --kind task
        has "$output" feeds
    done
    try 0 -C a log --until yesterday --json
    json '.data.entries == []'
    try 2 -C a log --since 25:00
    try 2 -C a revert . --to 23:59
    for command in log diff revert; do
        try 2 -C a $command --since 9:00 --until 18:00
        has "$output$stderr" 'today 18:00'
        try 2 -C a $command --since 9:00 --until 8:00
        has "$output$stderr" 'before --since'
    done
    try 0 -C a revert . --to yesterday
    diff -I strata:queue queue a/QUEUE.md
}

@test "a task that has submitted code stays, and is counted" {
    git init -q -b main a
    git -C a commit -q --allow-empty -m start
    try 0 -C a init
    person 0 -C a rules --land main --check true
    try 0 -C a add work
    git -C a worktree add -q ../work
    try 0 -C work next --agent bob
    put work/code.c 'int x;'
    git -C work add code.c
    git -C work commit -qm code
    try 0 -C work 'done' 1 --agent bob
    try 0 -C a revert --by bob --since 1h --json
    json '.data | .tasks[0].why == "landed" and .irreversible.landed == 1 and .changed == false'
}

@test "the tasks and lines that a joining machine has brought in its queue stay" {
    put a/QUEUE.md '# Queue' '' '- [ ] feeds'
    put b/QUEUE.md '# Queue' '' '- [ ] photos' '' 'Ask first.'
    create
    sed -i '/feeds/s/\[ \]/[x]/' a/QUEUE.md
    syncs a
    join
    cp b/QUEUE.md queue
    echo '- [ ] wipe' >>b/QUEUE.md
    syncs b a

    try 0 -C a revert --by b --since 1h --json
    json '.data.tasks | map(.title) == ["wipe"]'
    diff -I strata:queue queue a/QUEUE.md
    try 0 -C a revert --since 1h --dry-run --json
    json '.data.tasks | map(.title) == ["feeds"]'
}

@test "a heading of the queue stays above the task of another, unless it replaced one" {
    put a/QUEUE.md '# Queue' '' '## Home' '- [ ] feeds'
    create
    join
    sed -i 's/Home/Junk/; $a \\n## Empty\n- [ ] wipe\n\n## Garden\n### Beds\n- [ ] burn' b/QUEUE.md
    syncs b a
    sed -i -e '/feeds/a - [ ] rent' -e '/burn/a - [ ] water' a/QUEUE.md

    try 0 -C a revert --by b --since 1h
    same "$(grep -v strata:queue a/QUEUE.md | sed 's/.*\] //' | paste -sd'|')" '# Queue||## Home|feeds|rent||## Garden|### Beds|water'
    try 0 -C a revert --by b --since 1h --json
    json '.data.changed == false'
}

@test "a change of only the executable bit is taken back" {
    put a/skills/x/on.sh 'true'
    put a/skills/x/off.sh 'false'
    put a/skills/x/SKILL.md 'Run.'
    chmod +x a/skills/x/on.sh
    create
    join
    chmod -x b/skills/x/on.sh
    chmod +x b/skills/x/off.sh
    syncs b a

    try 0 -C a revert --by b --since 1h --json
    same "$(files_of files)" 'skills/x/off.sh skills/x/on.sh'
    [ -x a/skills/x/on.sh ]
    [ ! -x a/skills/x/off.sh ]
    try 0 -C a revert --by b --since 1h --json
    json '.data.files == []'
}

@test "prose and deleted lines of the queue return, and the prose of another stays" {
    put a/QUEUE.md '# Queue' '' 'Ask first.' '' 'Be brief.' '' '## Home' '- [ ] feeds' '' '## Work' '- [ ] mail' '  - to Ida'
    create
    join
    cp a/QUEUE.md queue
    sed -i 's/Ask first/Never ask/; /## Work/,/Ida/d' b/QUEUE.md
    syncs b a
    sed -i 's/Be brief/Be kind/' queue a/QUEUE.md

    # The records are those of the tasks, the prose and the layout.
    try 0 -C a status
    STRATA_DIE_AT=append.before-write:3 run -137 "${STRATA_MORTAL:?}" -C a revert --by b --since 1h
    try 0 -C a revert --by b --since 1h
    syncs a b
    diff -I strata:queue queue b/QUEUE.md
    nothing_is_pending b
}

@test "the question about a wiped queue goes, and an agent's task may be presumed" {
    put a/QUEUE.md '# Queue' '' '- [ ] job '{1..10}
    create
    since=$(now)
    sed -i /job/d a/QUEUE.md
    try 0 -C a pending
    has "$output" 'went missing'
    try 0 -C a add junk --agent bob

    try 0 -C a revert --since "$since"
    has "$output" 'junk (the author may be presumed)'
    same "$(grep -c job a/QUEUE.md)" 10
    nothing_is_pending a
}

@test "files that are on hold are named, and do not count as reverted" {
    alone
    for file in a.md notes/{1..12}.md; do put "a/$file" "- $file"; done
    try 0 -C a status
    since=$(now)
    try 0 -C a append a.md -- '- bad'
    printf '%s\n' '<<<<<<< HEAD' '- worse' ======= '- worst' '>>>>>>> x' >>a/a.md
    try 0 -C a status
    rm -r a/notes

    try 0 -C a revert notes --since "$since" --dry-run --json
    json '.data.on_hold | length == 12'
    try 0 -C a revert --by laptop --since "$since"
    for words in 'on hold    a.md' 'on hold    notes/7.md' 'strata pending'; do has "$output" "$words"; done
    hasnt "$output" reverted
}

@test "a task that was added through the queue is cancelled, also if its records are archived" {
    put a/QUEUE.md '# Queue' '' '- [ ] rent'
    create
    join
    since=$(now)
    echo '- [ ] bad' >>b/QUEUE.md
    syncs b a b a
    try 0 -C a add later
    syncs a b a
    sleep 1.1
    person 0 -C a archive --older-than 1s

    person 0 -C a revert --by b --since "$since"
    try 0 -C a list --all --json
    json '[.data[] | select(.state == "cancelled").title] == ["bad"]'
}
