#!/usr/bin/env bats
# reused_runner.bats - a job's clone is only a cache: the next job in its folder, Git's cleaning, and hooks.
# shellcheck disable=SC2016,SC2030,SC2031,SC2154

load ../../../../support/helpers
load ../../../../support/remote_ledger

setup_file() {
    make_hub
}

teardown() {
    end_clones
}

# The replica `a` shares notes/, of which only old.md is committed. Job 1 has joined, on a detached HEAD.
setup() {
    begin_clones
    move_ledger 0
    mkdir notes
    echo committed >notes/old.md
    git add notes
    git commit -qm Notes
    git push -q origin HEAD
    echo "call Ida" >notes/monday.md
    echo "buy tea" >notes/tuesday.md
    strata track notes/ --all
    strata add -q one
    strata add -q two
    strata sync

    export CI_JOB_ID=1
    job runner --ephemeral
    git checkout -q --detach
}

notes_of_a() {
    strata -C "$TOP/a" sync >/dev/null
    cat "$TOP"/a/notes/* | paste -sd,
}

next_job() {
    CI_JOB_ID=$((CI_JOB_ID + 1))
    try "${1:-0}" init --ephemeral --json
}

hook() { # hook NAME [MORE JSON]
    try 0 hook "$1" <<<"{\"session_id\":\"s\",\"cwd\":\"$PWD\"${2:-}}"
}

@test "a new job inherits neither files nor a claim, and gets the newest texts" {
    strata track notes/ --all
    echo "job 1" >>notes/old.md
    strata next
    git checkout -qf HEAD
    git clean -qffdx

    next_job
    strata sync
    [ ! -e notes/monday.md ]
    same "$(strata next -q)" 2
    strata track notes/ --all
    same "$(cat notes/* | paste -sd,)" "call Ida,committed,job 1,buy tea"
    same "$(notes_of_a)" "call Ida,committed,job 1,buy tea"
}

@test "each of the four variables makes a job new, and a call without any resumes" {
    for variable in GITHUB_RUN_ID GITHUB_RUN_ATTEMPT GITHUB_JOB CI_JOB_ID; do
        export "$variable=7"
        try 0 init --ephemeral --json
        json .data.created
    done
    GITHUB_RUN_ID='' GITHUB_RUN_ATTEMPT='' GITHUB_JOB='' CI_JOB_ID='' try 0 init --ephemeral --json
    json '.data.created | not'
    CI_JOB_ID=8 try 0 init --ephemeral --dry-run
    try 0 init --ephemeral --json
    json '.data.created | not'

    on a
    try 3 init --ephemeral
    try 0 show 1
}

@test "a new job removes all of the replica, and nothing else" {
    strata track notes/ --all
    hook session-start
    strata next
    strata once --key deploy -- true
    strata sync
    touch .git/strata/mine
    git update-ref refs/strata/e9e3e7a100000001 HEAD

    mv "$TOP/hub" "$TOP/away"
    next_job 6
    same "$(find .git/strata -mindepth 1 ! -name '*.lock' -printf '%P\n' | sort | xargs)" "job mine"
    same "$(git for-each-ref refs/strata/)" ""
}

@test "a new job completes an interrupted removal" {
    rm -r .git/strata/log .git/strata/strong
    next_job
    try 0 show 1
}

@test "a new job sends the result that the earlier one could not, also after a job in the outage" {
    try 0 op begin --key deploy -q
    strata op start deploy --token "$output"
    mv "$TOP/hub" "$TOP/away"
    try 7 op report deploy --token "$output" --result live --wait 1s
    CI_JOB_ID=outage try 6 init --ephemeral --wait 1s
    mv "$TOP/away" "$TOP/hub"
    next_job

    on a
    strata sync
    try 0 op show deploy --json
    json '.data.state == "committed"'
}

@test "a new job does not run a key again that the earlier one has, and a restored remote lacks" {
    mirror backup
    effect 0 deploy
    rm -rf "$TOP/hub"
    mv "$TOP/backup" "$TOP/hub"
    next_job
    effect 116 deploy
}

@test "a new job frees the lock of the earlier job's dead command" {
    try 137 lock deploy -- sh -c 'kill -9 $PPID'
    next_job
    try 0 lock deploy --wait 0s -- true
}

@test "Git's cleaning in a job deletes nothing elsewhere, but rm does" {
    strata track notes/ --all
    echo found >notes/wednesday.md
    strata sync
    git clean -qffdx
    ls notes/monday.md notes/wednesday.md

    for cleaning in "git reset --hard" "git checkout -f HEAD" "git reset; touch new.c; git add new.c; git clean -fdx" \
        "git stash; git commit --allow-empty -m Fix" "git reset" "git checkout -f -B next"; do
        sh -c "$cleaning"
        try 0 sync
        same "$(git diff --cached --name-only notes | wc -l)" 3
    done
    same "$(notes_of_a)" "call Ida,committed,buy tea,found"

    git rm -qf notes/wednesday.md
    try 3 sync
    has "$(notes_of_a)" found
    strata track --take notes/wednesday.md
    rm notes/monday.md notes/tuesday.md
    strata sync
    git commit -qam Tidy --allow-empty
    strata sync
    same "$(notes_of_a)" committed
    git rm -q notes/old.md
    strata sync
    same "$(notes_of_a)" ""
}

@test "git restore in a job undoes nothing elsewhere, and staged files block no rebase" {
    strata track notes/ --all
    echo "by job" >>notes/monday.md
    echo "by a" >>"$TOP/a/notes/tuesday.md"
    strata -C "$TOP/a" sync
    strata sync
    git restore .
    git rebase -q HEAD
    strata sync

    git restore --staged --worktree .
    try 0 sync
    has "$stderr" "Strata writes them again"
    same "$(notes_of_a)" "call Ida,by job,committed,buy tea,by a"
    diff -r notes "$TOP/a/notes"
}

@test "an edit after a reset keeps the lines that the reset has removed" {
    echo "by a" >>"$TOP/a/notes/old.md"
    strata -C "$TOP/a" sync
    strata sync
    strata track notes/ --all
    git reset -q --hard
    echo "by job" | tee -a notes/old.md >>notes/monday.md
    strata sync
    same "$(notes_of_a)" "call Ida,by job,committed,by a,by job,buy tea"

    git checkout -q -b next
    sed -i '/by a/d' notes/old.md
    echo "buy milk" >notes/tuesday.md
    strata sync
    same "$(notes_of_a)" "call Ida,by job,committed,by job,buy milk"
}

@test "hooks send an edit of a shared file that the job does not track" {
    echo edited >>notes/old.md
    hook post-tool ",\"tool_name\":\"Edit\",\"tool_input\":{\"file_path\":\"$PWD/notes/old.md\"}"
    has "$(notes_of_a)" edited

    for name in stop session-end; do
        git checkout -qf HEAD
        next_job
        echo "before $name" >>notes/old.md
        hook "$name"
        same "$output" ""
        has "$(notes_of_a)" "before $name"
    done
}

@test "if an edit cannot be sent, the stop hook asks once for a sync" {
    strata track notes/ --all
    echo edited >>notes/old.md
    mv "$TOP/hub" "$TOP/away"
    hook stop
    json '.decision == "block" and (.reason | contains("strata sync"))'
    hook stop ',"stop_hook_active":true'
    same "$output" ""
}

@test "a job that tracks files has the merge driver until the next job, and keeps the user's settings" {
    git config rebase.autoStash false
    strata track notes/ --all
    strata init --ephemeral
    has "$(git check-attr merge notes/old.md)" ": strata"
    same "$(git config merge.strata.recursive)" binary
    same "$(git config --bool merge.autoStash) $(git config rebase.autoStash)" "true false"

    next_job
    has "$(git check-attr merge notes/old.md)" ": unspecified"
    strata track notes/
    has "$(git check-attr merge notes/old.md)" ": strata"
    has "$(git config merge.strata.driver)" merge-driver
}
