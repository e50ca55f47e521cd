#!/usr/bin/env bats
# history.bats - who changed a shared file, and how: authors, the timeline, and the habits of a Git user.

load ../../../support/helpers
load ../../../support/shared_directory

setup_file() {
    make_hub
}

# Both clones are called `notes`, so both record saves under that name.
setup() {
    program_alone
    git_alone "$BATS_TEST_TMPDIR"
    cp -r "$BATS_FILE_TMPDIR/hub" hub
    A=laptop/notes B=pi/notes
    join_hub $A
    join_hub $B
    git -C $A config user.name 'Ann Lée'
    git -C $B config user.name Bob
    put $A/plan.md '# Plan' '- launch on Monday'
    put $A/old/1.md one
    put $A/old/2.md two
    on $A track .
    syncs $A $B
}

# "AUTHOR: TEXT" for each line
blamed() {
    on "$1" blame plan.md | sed -E 's/ +[0-9T:.-]+Z +[0-9]+  /: /' | paste -sd'|'
}

last_entry() { # last_entry REPLICA ARGUMENT...
    on "$1" log "${@:2}" | tail -1 | cut -c22-
}

# The time of the latest change of any file
latest() {
    on "$1" log -p --limit 1 --json | jq -r '.data.changes[0].time'
}

# Goes back to the first edit that this replica made of the file.
revert_to_save() { # revert_to_save FILE REPLICA
    on $A revert "$1" --to "$(on $A log -p "$1" --json | jq -r --arg of "$2" \
        '[.data.changes[] | select(.change == "edited" and .authors[0].replica == $of)][-1].time')"
}

@test "blame lines up authors by their width" {
    git -C $B config user.name 山田
    echo '- by hand' >>$B/plan.md
    on $B track .
    syncs $B $A
    has "$(on $A blame plan.md)" $'\n山田 on pi         2'
}

@test "blame and the timeline name the agent, else the Git user, and the machine" {
    on $B track .
    echo '- by hand' >>$B/plan.md
    on $B append plan.md '- by an agent' --agent coz
    on $B add 'a task'
    syncs $B $A
    same "$(blamed $A)" 'Ann Lée on laptop: # Plan|Ann Lée on laptop: - launch on Monday|Bob on pi: - by hand|coz on pi: - by an agent'
    same "$(last_entry $A --by Bob --kind file)" 'file plan.md edited by Bob on pi: added "- by hand"'
    has "$(last_entry $A --kind task)" 'added by Bob on pi: a task'
    same "$(on $A blame plan.md --json | jq -c '.data.lines[2] | [.agent, .author, .replica]')" '["notes","Bob","pi"]'
    has "$(on $B whoami)" notes
}

@test "a replica that has only received files names its Git user too" {
    on $B track .
    on $B add 'a task'
    syncs $B $A
    has "$(last_entry $A --kind task)" 'added by Bob on pi'
}

@test "a change keeps the Git user of its time, and a linked worktree its own name" {
    for user in Eve 'Ann Lée' ''; do
        git -C $A config user.name "$user"
        put "$A/by $user.md" line
        on $A status
    done
    git -C $A worktree add -q ../coz
    git -C $A config user.name Eve
    put laptop/coz/side.md line
    on laptop/coz track side.md
    same "$(on $A log --kind file --json | jq -r '[.data.entries[2:][] | .author // .agent] | join(",")')" 'Ann Lée,Eve,Ann Lée,notes,coz'
}

@test "a conflict and a large removal name the Git users" {
    on $B track .
    sed -i s/Monday/Friday/ $A/plan.md
    sed -i s/Monday/Sunday/ $B/plan.md
    rm -r $B/old
    syncs $A $B $A
    try 0 -C $A pending
    has "$output" ') Ann Lée on laptop'
    has "$output" ') Bob on pi'
    has "$output" 'changed concurrently, and has 2 versions'
    has "$output" 'old/: Bob on pi deleted 2 files'
    has "$(on $A track --shared)" 'plan.md (has a conflict)'
}

@test "the timeline calls a deletion a deletion, and shows an edit as text" {
    sed -i s/Monday/Friday/ $A/plan.md
    rm $A/old/1.md
    same "$(last_entry $A plan.md)" 'file plan.md edited by Ann Lée on laptop: replaced "- launch on Monday" with "- launch on Friday"'
    same "$(last_entry $A old/1.md)" 'file old/1.md deleted by Ann Lée on laptop'
    has "$(on $A log)" 'old/1.md: deleted'

    on $A track old/1.md
    same "$(on $A log old/1.md --json | jq -r '[.data.entries[].change] | join(" ")')" 'added deleted restored'
}

@test "a directory needs no slash" {
    put $B/docs/a.md a
    put $B/docs/private/b.md b
    on $B track docs --except docs/private --all
    same "$(on $B track 2>/dev/null | paste -sd'|')" 'docs/ (with --all)|docs/a.md'
    on $B untrack docs
    on $B track .
    text_is $B/old/1.md one
}

@test "history FILE and log -p have each version as a diff, also from a subdirectory" {
    seq 20 >>$A/plan.md
    on $A status
    sed -i -e s/Monday/Friday/ -e 's/^20$/end\there/' $A/plan.md
    try 0 -C $A/old history ../plan.md --limit 1
    same "$(cut -c22- <<<"${lines[0]}")" 'plan.md edited by Ann Lée on laptop'
    same "$(tail -n +2 <<<"$output" | paste -sd'|')" \
        "$(printf '@@ -1,5 +1,5 @@| # Plan|-- launch on Monday|+- launch on Friday| 1| 2| 3|@@ -19,4 +19,4 @@| 17| 18| 19|-20|+end\there')"
    has "$stderr" 'there is more'
    same "$(on $A log -p plan.md)" "$(on $A history plan.md)"
    same "$(on $A history plan.md --json)" "$(on $A history file:plan.md --json)"

    on $A fact set plan.md is 'an entity'
    has "$(on $A history plan.md)" 'an entity'
    try 2 -C $A log plna.md
    try 2 -C $A log 1
    has "$stderr" 'log --task'
}

@test "diff --since has what changed, also if an older edit arrives afterwards" {
    on $B track .
    echo '- old news' >>$B/plan.md
    on $B status
    since=$(latest $B)
    sed -i s/Monday/Friday/ $A/plan.md
    put $A/new.md new
    rm $A/old/1.md
    syncs $A $B $A

    try 0 -C $A diff --since "$since" --stat
    same "${lines[0]}|${lines[1]}" 'Ann Lée@laptop: 3 files, +2 -2 lines, 0 tasks, 0 queue lines, 0 facts|Bob@pi: 1 file, +1 -0 lines, 0 tasks, 0 queue lines, 0 facts'
    same "$(tail -3 <<<"$output" | tr -s ' ' | paste -sd'|')" 'added new.md +1 -0|deleted old/1.md +0 -1|edited plan.md +2 -1'
    try 0 -C $A diff plan.md --since "$since"
    has "$output" 'plan.md edited by Ann Lée on laptop, Bob on pi'
    has "$output" '+- launch on Friday'
    hasnt "$output" new.md

    try 0 -C $A diff . --since "$(latest $A)"
    same "$output" ''
    try 1 -C $A diff missing.md --since 1d
    run -2 on $A diff plan.md
    has "$output" 'strata diff plan.md --since 1d'
}

@test "a concurrent version is what its author saved, in the history and after a revert" {
    on $A track ./ --all
    on $B track ./ --all
    put $A/run.sh '#!/bin/sh' 'echo noon'
    printf 'a\0' >$A/map.png
    syncs $A $B
    put $B/run.sh '#!/bin/sh' 'echo dusk'
    printf 'b\0' >$B/map.png
    on $B status
    put $A/run.sh '#!/bin/sh' 'echo dawn'
    printf 'c\0' >$A/map.png
    syncs $A $B $A

    try 0 -C $A history run.sh
    has "$output" $'by Bob on pi (concurrent)\n@@ -1,2 +1,2 @@\n #!/bin/sh\n-echo noon\n+echo dusk\n'
    has "$(on $A diff run.sh --since 1d)" 'run.sh added by Ann Lée on laptop, Bob on pi'$'\n'
    hasnt "$(on $A log --all)" strata-merge

    try 0 -C $A pending --json
    json '.data.cases[] | select(.subject == "run.sh") | .evidence.original == "#!/bin/sh\necho noon"'
    json '.data.cases[] | select(.subject == "map.png") | [.answers[].name] == ["take-1", "take-2"]'

    revert_to_save run.sh pi
    text_is $A/run.sh '#!/bin/sh|echo dusk'
    revert_to_save run.sh laptop
    text_is $A/run.sh '#!/bin/sh|echo dawn'
    revert_to_save map.png pi
    printf 'b\0' | cmp - $A/map.png
}

@test "bytes that are no text are spelled out, and a file that is ignored later is still listed as shared" {
    printf 'caf\xe9\n' >$A/menu.txt
    on $A track ./ --all
    has "$(on $A blame menu.txt)" 'caf\xe9'
    has "$(on $A log menu.txt)" 'caf\xe9'

    echo menu.txt >$A/.gitignore
    has "$(on $A pending 2>&1)" 'menu.txt'
    try 0 -C $A track --shared --json
    json '.data.files[] | select(.file == "menu.txt") | has("left_out") | not'
}

@test "revert --deleted brings back the last text of later deletions, and nothing else" {
    rm $A/old/1.md
    since=$(latest $A)
    put $A/old/3.md three
    echo edited >>$A/old/2.md
    on $A status
    rm $A/old/3.md
    on $A revert old/ --deleted --to "$since"
    same "$(cat $A/old/* | paste -sd'|')" 'two|edited|three'
}

@test "for a view, each habit names the log of its tasks" {
    on $A view add queue --file QUEUE.md
    try 0 -C $A history QUEUE.md
    has "$stderr" 'log --kind task'
    for habit in blame log 'log -p' 'diff --since 1d'; do
        # shellcheck disable=SC2086
        try 1 -C $A $habit QUEUE.md
        has "$stderr" 'log --kind task'
    done
}

@test "a title that names a file gets a hint" {
    try 0 -C $A add .
    same "$output" 1
    has "$stderr" '`strata track .` and `strata cancel 1`'
    try 0 -C $A add 'plan the launch'
    same "$stderr" ''
}

@test "after joining, the shared files that are not tracked here are named" {
    rm $A/plan.md
    syncs $A
    git clone -q hub desk
    try 0 -C desk init
    has "$stderr" '2 shared files are not tracked here: old/1.md, old/2.md'
    has "$stderr" '`strata track old/`'
    try 0 -C desk track
    has "$stderr" 'not tracked here: old/1.md'

    on desk track old/1.md
    same "$(on desk track --shared | cut -c22- | paste -sd'|')" \
        'old/1.md|old/2.md (not tracked here)|plan.md (deleted)|file (left out on laptop: other file type)'
}

@test "tracking an empty folder records no Git user, so that the replica can still join" {
    git init -q late
    git -C late config user.name Late
    on late init --name late
    on late track ./
    try 0 -C late merge-state $A
}

@test "revert warns of a time in the future, and takes a local time with its offset" {
    mkdir alone && cd alone
    git init -q
    strata init
    echo good >note.md
    strata track note.md
    local_time=$(TZ=JST-9 date +%FT%T.%3N)
    echo bad >note.md

    run -0 strata revert note.md --to "${local_time}Z"
    has "$output" "is in the future"
    run -0 strata revert note.md --to "$local_time+09:00"
    hasnt "$output" future
    same "$(cat note.md)" good
}
