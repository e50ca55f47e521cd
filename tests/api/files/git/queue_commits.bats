#!/usr/bin/env bats
# queue_commits.bats - a shared queue beside unmerged branches, reverts and stashes.

load ../../../support/beside_git

UNMERGED="call ready,rent ready"
MERGED="call cancelled,rent done,shop ready"

share_queue() {
    put a/QUEUE.md '- [ ] call' '- [ ] rent'
    share_notes
}

propose() { # the branch `pr` deletes, ticks and adds a task
    git -C web checkout -qb pr
    sed -i '/call/d; /rent/s/\[ \]/[x]/; /rent/a - [ ] shop' web/QUEUE.md
    GIT_COMMITTER_EMAIL=web@example.org publish web origin pr
    git -C web checkout -q main
}

share_in_job() { # share_in_job FOLDER
    strata -C "$1" init --ephemeral
    try 0 -C "$1" share --yes
}

tasks_are() { # tasks_are LIST
    local folder
    exchange
    for folder in a b; do
        same "$(strata -C $folder list --all | awk '{print $4, $3}' | sort | paste -sd,)" "$1"
    done
}

@test "a job leaves out the edits of its branch until that is merged" {
    share_queue
    propose
    git clone -q -b pr "$HUB" job
    share_in_job job
    has "$stderr" "take effect when it is merged"
    try 0 -C job sync
    tasks_are "$UNMERGED"

    git -C web merge -q pr
    git -C web push -q
    pull a
    tasks_are "$MERGED"
    nobody_asks
}

@test "so does a job with only that branch or only one commit, whose own edits count" {
    share_queue
    propose
    git clone -q -b pr --single-branch "$HUB" single
    git clone -q -b pr --depth 1 "file://$HUB" shallow
    for job in shallow single; do
        sed -i "/rent/i - [ ] $job" $job/QUEUE.md
        share_in_job $job
    done
    tasks_are "$UNMERGED,shallow ready,single ready"
}

@test "so does a job that has merged or rebased the branch for a test" {
    share_queue
    propose
    web_appends '- milk'
    for command in merge rebase; do
        git clone -q -b pr "$HUB" $command
        git -C $command $command -q origin/main
        share_in_job $command
        tasks_are "$UNMERGED"
    done
}

@test "a job on the default branch applies its commits" {
    share_queue
    propose
    git -C web push -q origin pr:main
    git clone -q "$HUB" job
    share_in_job job
    tasks_are "$MERGED"
}

@test "a machine that has looked at a branch applies its edits at the merge" {
    share_queue
    propose
    git -C a fetch -q
    git -C a checkout -qf pr
    tasks_are "$UNMERGED"
    hasnt "$(strata -C a status)" QUEUE.md

    git -C a -c core.hooksPath=/dev/null checkout -qf main
    git -C a -c core.hooksPath=/dev/null merge -q pr
    tasks_are "$MERGED"
    nobody_asks
}

@test "a branch that becomes the usual one brings its edits" {
    share_queue
    propose
    git -C a fetch -q
    git -C a checkout -qf pr
    tasks_are "$UNMERGED"
    strata -C a track --take ./
    tasks_are "$MERGED"
}

@test "leaving a branch is no edit, also if Strata has not seen the branch" {
    share_queue
    propose
    sed -i '/rent/s/\[ \]/[x]/; /call/d' b/QUEUE.md
    exchange
    git -C a fetch -q
    git -C a -c core.hooksPath=/dev/null commit -q --allow-empty -m later
    git -C a -c core.hooksPath=/dev/null checkout -qf pr
    git -C a -c core.hooksPath=/dev/null checkout -q main
    tasks_are "call cancelled,rent done"
    nobody_asks
}

web_git() {
    GIT_COMMITTER_EMAIL=web@example.org git -C web "$@"
}

squash() { # squash BRANCH
    pull web
    web_git merge -q --squash "origin/$1"
    web_git commit -qm squash
    web_git push -q
}

web_edits() { # web_edits SED
    sed -i "$1" web/QUEUE.md
    web_git commit -qam web
    web_git push -q
}

@test "a job that commits all files leaves the queue's edits in its branch" {
    share_queue
    propose
    for depth in 1 100; do
        git clone -q -b pr --depth $depth "file://$HUB" job$depth
        share_in_job job$depth
        strata -C job$depth add "task$depth"
        put job$depth/.built $depth
        publish job$depth
        strata -C job$depth sync
    done
    tasks_are "$UNMERGED,task1 ready,task100 ready"

    squash pr
    pull a
    tasks_are "$MERGED,task1 ready,task100 ready"
    nobody_asks
}

@test "a shallow job shows the current tasks if its branch has not changed the queue" {
    share_queue
    put web/.code 1
    publish web origin HEAD:pr
    strata -C a add cook
    exchange
    git clone -q -b pr --depth 1 "file://$HUB" job
    share_in_job job
    [[ $stderr != *unrelated* ]]
    has "$(cat job/QUEUE.md)" cook
}

@test "of a branch's text, only a later edit counts, and that is reported" {
    share_queue
    propose
    web_appends '- milk'
    pull a
    git -C a checkout -qf pr
    git -C a merge -q --no-edit main
    tasks_are "$UNMERGED"

    sed -i '/rent/i - [ ] cook' a/QUEUE.md
    tasks_are "call ready,cook ready,rent ready"
    asks_about a QUEUE.md
}

@test "a change counts once if it is picked and then merged" {
    share_queue
    propose
    web_edits '1i # Chores'
    web_git cherry-pick pr
    web_git push -q
    pull a
    tasks_are "$MERGED"

    sed -i 's/\[x\]/[ ]/' a/QUEUE.md
    exchange
    web_git merge -q --no-edit pr
    web_git push -q
    pull a
    tasks_are "call cancelled,rent ready,shop ready"
}

@test "a change that is undone and made again counts each time" {
    share_queue
    export GIT_AUTHOR_DATE='2030-01-01 12:00:00 +0000'
    for step in x:done ' :ready' x:done; do
        web_edits "/rent/s/\[.\]/[${step%:*}]/"
        pull a
        tasks_are "call ready,rent ${step#*:}"
    done
}

@test "a tick that a later commit of the same pull undoes leaves the task open" {
    share_queue
    web_edits '/rent/s/\[ \]/[x]/'
    web_edits '/rent/s/\[x\]/[ ]/; /call/d'
    pull a
    mv hub away
    strata -C a list
    mv away hub
    exchange
    tasks_are "call cancelled,rent ready"
    nobody_asks
}

@test "a tick that two processes send does not finish the reopened task again" {
    share_queue
    exchange
    sed -i '/rent/s/\[ \]/[x]/' a/QUEUE.md
    meanwhile="'$STRATA' -C '$PWD/a' claim 1 --agent bob && '$STRATA' -C '$PWD/a' reopen 2"

    # The lock keeps the background process from sending the tick first.
    STRATA_DIE_AT=report.read STRATA_THERE=$meanwhile \
        flock -o a/.git/strata/strong/git/background.lock "$STRATA_MORTAL" -C a sync
    exchange
    same "$(strata -C b show 2 --json | jq -r .data.state)" ready
}

@test "the squash of a machine's branch changes nothing, and asks nothing" {
    share_queue
    for before_commit in true exchange; do
        git -C a checkout -qb $before_commit
        sed -i '/rent/s/\[ \]/[x]/' a/QUEUE.md
        $before_commit
        GIT_AUTHOR_DATE='2030-01-01 12:00:00 +0000' publish a origin HEAD
        exchange
        git -C a checkout -qf main
        sed -i 's/\[x\]/[ ]/' b/QUEUE.md
        exchange

        squash $before_commit
        pull a
        tasks_are "$UNMERGED"
        nobody_asks
    done
}

@test "a pull without records does not import again what a job has imported" {
    share_queue
    web_edits '/rent/a - [ ] shop'
    git clone -q "$HUB" job
    share_in_job job
    web_edits /shop/d
    pull a origin main
    pull b origin main
    tasks_are "$UNMERGED,shop cancelled"
    nobody_asks
}

@test "a pulled edit that the hook of a fetch has met is applied by the next command" {
    share_queue
    web_edits /call/d
    git -C a -c core.hooksPath=/dev/null pull -q
    web_appends '- milk'
    git -C a fetch -q
    hasnt "$(strata -C a list)" call
}

propose_beside_commit() {
    share_queue
    propose
    strata -C a add cook
    publish a
    git -C a fetch -q
}

@test "a local merge brings the edits of a branch only when it is committed" {
    propose_beside_commit
    git -C a merge -q --no-commit origin/pr
    tasks_are "call ready,cook ready,rent ready"
    git -C a merge --abort

    git -C a merge -q --no-edit origin/pr
    tasks_are "call cancelled,cook ready,rent done,shop ready"
    nobody_asks
}

@test "a branch keeps its edits if a job updates it before its squash" {
    propose_beside_commit
    git clone -q -b pr "$HUB" job
    share_in_job job
    git -C job rebase -q origin/main
    git -C job push -qf
    strata -C job sync
    tasks_are "call ready,cook ready,rent ready"

    squash pr
    pull a
    tasks_are "call cancelled,cook ready,rent done,shop ready"
    nobody_asks
}

@test "a local squash warns that it leaves out the edits, and a pull does not" {
    propose_beside_commit
    has "$(git -C a merge -q --squash origin/pr 2>&1)" "leaves them out"
    git -C a reset -q --hard

    pull web
    web_edits /call/d
    strata -C a add wash
    hasnt "$(pull a 2>&1)" "leaves them out"
    tasks_are "call cancelled,cook ready,rent ready,wash ready"
}

@test "a machine that updates a branch does not apply its edits" {
    propose_beside_commit
    for command in merge rebase; do
        git -C a checkout -qfB pr origin/pr
        git -C a $command -q main
        tasks_are "call ready,cook ready,rent ready"
    done

    git -C a push -qf origin pr
    git -C a checkout -q main
    squash pr
    pull a
    tasks_are "call cancelled,cook ready,rent done,shop ready"

    web_edits /shop/d
    pull a
    tasks_are "call cancelled,cook ready,rent done,shop cancelled"
    nobody_asks
}

@test "the web can delete a line that Strata has moved or rewritten" {
    put a/QUEUE.md '## Ready' '- [ ] call' '- [ ] rent' '' '## In Progress' '' '## Done' '- [x] wash'
    share_notes
    web_edits '/call/s/\[ /[~/; /wash/s/\[x/[ /; /rent/a - [ ] shop [P1]'
    pull a
    exchange
    web_edits '/call\|wash\|shop/d'
    pull a
    tasks_are "call cancelled,rent ready,shop cancelled,wash cancelled"
    nobody_asks
}

@test "the deletion of a task that a machine has begun is reported" {
    put a/QUEUE.md '## Ready' '- [ ] call' '- [ ] rent' '' '## In Progress'
    share_notes
    strata -C a claim 1 --agent bob
    web_edits /call/d
    pull a
    asks_about a QUEUE.md
    has "$(strata -C a list)" call
}

@test "the web can add a task to a section that the machines have emptied" {
    put a/QUEUE.md '## Todo' '' '- [ ] call' '- [ ] rent' '' '## Done' '' '- [x] milk'
    share_notes
    for task in 1 2; do strata -C a "done" $task; done
    exchange
    web_edits '/rent/a - [ ] shop'
    pull a
    tasks_are "call done,milk done,rent done,shop ready"
    nobody_asks
}

@test "rewording an untagged line is reported only if its task is finished" {
    put a/QUEUE.md '## Todo' '' '- [ ] call' '- [ ] rent' '' '## Done'
    share_notes
    for edit in '/rent/a - [ ] sop' s/sop/shop/; do
        web_edits "$edit"
        pull a
    done
    tasks_are "call ready,rent ready,shop ready,sop cancelled"
    nobody_asks

    strata -C a "done" 4
    web_edits s/shop/shopping/
    pull a
    asks_about a QUEUE.md
    has "$(strata -C a pending --unseen)" "reworded a finished task"
}

@test "the tick of a claimed task is reported" {
    share_queue
    strata -C a claim 1 --agent bob
    web_edits '/call/s/\[ \]/[x]/'
    pull a
    asks_about a QUEUE.md
}

@test "one machine reports a commit that a job could not apply" {
    share_queue
    strata -C a claim 1 --agent bob
    exchange
    web_edits '/call/s/\[ \]/[x]/'
    for job in first second; do
        git clone -q "$HUB" $job
        share_in_job $job
        try 0 -C $job sync
    done

    pull a
    exchange
    pull b
    asks_about a QUEUE.md
    has "$(strata -C a pending --unseen)" "a job could not apply"
    strata -C a track QUEUE.md
    nobody_asks
}

@test "a number that the web has chosen goes on meaning the web's task" {
    share_queue
    strata -C a add cook
    for edit in '/rent/a - [ ] [seq:3] shop' '/shop/a - [ ] [seq:4] wash' '/shop/s/\[ /[x/' /wash/d; do
        web_edits "$edit"
        pull a
        exchange
    done
    tasks_are "call ready,cook ready,rent ready,shop done,wash cancelled"
    nobody_asks
}

@test "an edit of a table that has become a list is reported" {
    git clone -q "$HUB" a
    put a/QUEUE.md '| Task | Status |' '|---|---|' '| call | todo |' '| rent | todo |'
    GIT_COMMITTER_DATE='2020-01-01 12:00:00 +0000' publish a
    git clone -q "$HUB" web
    create
    web_edits '$a | shop | todo |'
    pull a
    asks_about a QUEUE.md
    hasnt "$(cat a/QUEUE.md)" '|'
}

@test "a title that the web adds again is a new task" {
    share_queue
    for edit in '/rent/a - [ ] shop' '/shop/s/\[ \]/[x]/' '/call/i - [ ] shop'; do
        web_edits "$edit"
        pull a
    done
    tasks_are "$UNMERGED,shop done,shop ready"

    web_edits /shop/d
    web_edits '/rent/a - [ ] shop'
    pull b
    tasks_are "$UNMERGED,shop cancelled,shop done,shop ready"
    nobody_asks
}

commit_queue_then_share() { # commit_queue_then_share LINE...
    git clone -q "$HUB" a
    put a/QUEUE.md "$@"
    GIT_COMMITTER_DATE='2020-01-01 12:00:00 +0000' publish a
    git clone -q "$HUB" web
    git clone -q "$HUB" b
    create
    join
}

@test "each web edit counts once if the queue was committed only before it was shared" {
    commit_queue_then_share '- [ ] call' '- [ ] rent'

    web_edits '/rent/a - [ ] shop'
    git clone -q "$HUB" job
    share_in_job job
    pull a
    pull b
    tasks_are "$UNMERGED,shop ready"

    web_edits '/call/d; /rent\|shop/s/\[ \]/[x]/'
    pull a
    tasks_are "call cancelled,rent done,shop done"
    sed -i '/shop/s/\[x\]/[ ]/' a/QUEUE.md
    exchange
    pull b
    tasks_are "$MERGED"
    nobody_asks
}

@test "a job adds a title again that is done, if the queue was committed only before it was shared" {
    commit_queue_then_share '- [ ] call' '- [x] rent'

    web_edits '/call/i - [ ] rent'
    git clone -q "$HUB" job
    share_in_job job
    try 0 -C job sync
    pull a
    tasks_are "call ready,rent done,rent ready"
    nobody_asks
}

@test "one pull can bring commits from before and after the sharing" {
    git clone -q "$HUB" a
    put a/QUEUE.md '- [ ] call' '- [ ] rent'
    GIT_COMMITTER_DATE='2020-01-01 12:00:00 +0000' publish a
    git clone -q "$HUB" web
    git clone -q "$HUB" b
    GIT_COMMITTER_DATE='2020-01-02 12:00:00 +0000' web_edits '/rent/a - [ ] wash'
    create
    join

    web_edits '/rent/a - [ ] shop'
    pull a
    pull b
    tasks_are "$UNMERGED,shop ready,wash ready"
}

@test "no checkout takes prose or tasks from the other machines" {
    git clone -q "$HUB" a
    put a/QUEUE.md '- [ ] call' '- [ ] rent'
    publish a
    git -C a branch before-sharing
    share_notes
    git -C a branch sibling "$(git -C a commit-tree -p HEAD -m sibling 'HEAD^{tree}')"
    printf '%s\n' '- [ ] shop' '' 'Never on Friday.' >>a/QUEUE.md
    exchange

    for command in 'restore QUEUE.md' 'checkout -qf sibling' 'checkout -qf before-sharing'; do
        # shellcheck disable=SC2086
        git -C a $command
        tasks_are "$UNMERGED,shop ready"
        has "$(cat b/QUEUE.md)" Friday
    done
}

commit_tick() {
    sed -i '/rent/s/\[ \]/[x]/' a/QUEUE.md
    echo '- paid' >>a/notes.md
    exchange
    publish a
}

is_reported_once() {
    tasks_are "call ready,rent done"
    asks_about a QUEUE.md
    same "$(strata -C b pending --unseen | grep -c 'git revert')" 1
}

@test "a revert is reported once, also after a rebase and in other clones" {
    share_queue
    commit_tick
    pull web
    put web/other.md '- milk'
    publish web
    git -C a revert --no-edit HEAD
    is_reported_once

    git -C a pull -q --rebase
    git -C a push -q
    pull b
    git clone -q "$HUB" c
    try 0 -C c share "$HUB" --yes --name c
    is_reported_once
}

@test "a revert is reported if its merge has kept the queue as it was" {
    share_queue
    commit_tick
    echo 'Ask Ann.' >>a/QUEUE.md
    exchange
    commit a
    git -C a reset -q --hard
    git -C a revert --no-edit HEAD~
    git -C a diff --quiet HEAD~ HEAD -- QUEUE.md
    is_reported_once
}

@test "a revert in the user's own plain clone is reported" {
    share_queue
    commit_tick
    pull web
    git -C web revert --no-edit HEAD
    git -C web push -q
    pull a
    is_reported_once

    strata -C a track QUEUE.md
    nobody_asks
}

@test "a revert of other files is not reported" {
    share_queue
    echo '- milk' >>a/notes.md
    exchange
    commit a
    git -C a revert --no-edit HEAD
    exchange
    notes_have_gained
    nobody_asks
}

@test "an update of the queue leaves Git's index alone while there is a stash" {
    share_queue
    put a/.scratch draft
    git -C a stash -qu
    touch -d yesterday a/notes.md
    cp a/.git/index index
    strata -C a add cook
    has "$(cat a/QUEUE.md)" cook
    cmp a/.git/index index
}

@test "if only a service sees that a line cannot reopen its task, a pending item says so" {
    share_queue
    strata -C a done 1 --agent ann
    exchange
    timeout 60 "$STRATA" -C a sync --watch auto >/dev/null 2>&1 3>&- &
    service=$!
    eventually compgen -G 'a/.git/strata/watch-*.lock'
    put a/QUEUE.md '- [ ] call' '- [ ] rent'
    eventually grep -q 'x.*call' a/QUEUE.md
    kill $service
    wait $service || true

    asks_about a QUEUE.md
    has "$(strata -C a pending --unseen)" 'could not be applied'
}

@test "a whole rewrite that gives finished tasks by a field is applied without a complaint" {
    put a/QUEUE.md '## PR-1: call' '- Status: DONE' '## PR-2: rent' '- Status: TODO'
    share_notes
    put a/QUEUE.md '## PR-1: call' '- Status: DONE' '## PR-2: rent' '- Status: DONE'
    try 0 -C a sync
    hasnt "$stderr" 'could not be applied'
    same "$(strata -C a list --all | grep -c done)" 2
}

@test "a deletion that hides a concurrent edit of its task lists the file where the edit was made" {
    put a/QUEUE.md '- [ ] call' '- [ ] rent' '- [x] shop' '- [ ] walk' '- [ ] stay'
    share_notes
    sed -i 's/call/call Ida/; /rent\|shop/a\  - before Friday' b/QUEUE.md
    sed -i '/call\|rent\|shop\|walk/d' a/QUEUE.md
    exchange

    same "$(strata -C a pending)" "nothing is pending"
    asks_about b QUEUE.md
    has "$(strata -C b pending --unseen)" 'tasks (1, 2, 3) were deleted'
    grep -h -A1 rent b/.git/strata/views/aside/*-QUEUE.md >>b/QUEUE.md
    strata -C b track QUEUE.md
    exchange
    has "$(cat a/QUEUE.md)" $'[ ] [seq:2] rent\n  - before Friday'
    nobody_asks
}

@test "so it does if the deleting machine was offline, and an edit from a stale text stays visible" {
    put a/QUEUE.md '- [ ] call' '- [ ] rent' '- [ ] stay'
    share_notes
    sed -i /call/d a/QUEUE.md
    strata -C a list
    sed -i 's/call/call Ida/' b/QUEUE.md
    strata -C b sync
    exchange
    has "$(strata -C b pending --unseen)" 'tasks (1) were deleted'

    cp b/QUEUE.md draft
    sed -i /rent/d a/QUEUE.md
    exchange
    sed 's/rent/rent a van/' draft >b/QUEUE.md
    strata -C b sync
    exchange
    has "$(cat a/QUEUE.md)" '[-] [seq:2] rent a van'
}

@test "a deletion from an older version asks too, if the task was edited since" {
    put a/QUEUE.md '- [ ] call' '- [ ] rent' '- [ ] shop' '- [ ] stay'
    share_notes
    cp a/QUEUE.md draft
    sed -i 's/call/call Ida/; /rent/a\  - before Friday' b/QUEUE.md
    exchange
    sed '/call\|rent\|shop/d' draft >a/QUEUE.md
    asks_about a QUEUE.md
    has "$(strata -C a pending --unseen)" 'tasks (1, 2) were deleted'
}

@test "the deletion of a task whose edit has arrived needs no answer" {
    put a/QUEUE.md '- [ ] call' '- [ ] rent' '- [ ] stay'
    share_notes
    sed -i 's/call/call Ida/; /rent/a\  - before Friday' b/QUEUE.md
    echo '- [ ] shop' >>b/QUEUE.md
    exchange
    sed -i '/call\|rent\|Friday\|shop/d' a/QUEUE.md
    exchange
    tasks_are "call cancelled,rent cancelled,shop cancelled,stay ready"
    nobody_asks
}

@test "beside a service, a pending item says that an appended box has joined the last task" {
    put a/QUEUE.md '## PR-1: call' '- Status: TODO' '## PR-2: rent' '- Status: DONE'
    share_notes
    timeout 60 "$STRATA" -C a sync --watch auto >service.log 2>&1 3>&- &
    service=$!
    eventually compgen -G 'a/.git/strata/watch-*.lock'
    echo '- [ ] shop' >>a/QUEUE.md
    eventually grep -q checklist service.log
    kill $service
    wait $service || true

    asks_about a QUEUE.md
    has "$(strata -C a pending --unseen)" 'is in the checklist of task 2'
}
