#!/usr/bin/env bats
# new_folders.bats - while a service runs, a new folder is recorded only when it is quiet.
load ../../../support/helpers
load ../../../support/clock
load ../../../support/remote_ledger
load ../../../support/shared_folders

setup_file() {
    make_hub
}

setup() {
    begin_folders
    mkdir a/notes
    for n in {1..12}; do echo "note number $n" >"a/notes/$n.md"; done
    share_folders a
}

teardown() {
    end_folders
}

is_on_hub() {
    git -C hub cat-file --batch-all-objects --batch | grep -qa "$1"
}

is_tracked() {
    strata -C a track --json | jq -e --arg file "$1" 'any(.data.files[]; .file == $file)' >/dev/null
}

serve() { # serve COMMAND...
    start "$STRATA" -C a "$@"
    eventually compgen -G 'a/.git/strata/watch-*.lock'
}

touch_often() {
    while touch "$1"; do sleep 0.2; done
}

# Makes a folder that stays busy until the process $writer ends.
keep_busy() { # keep_busy FOLDER
    mkdir -p "$1/node_modules"
    start touch_often "$1/node_modules/big.js"
    writer=$!
}

@test "a late .gitignore or .git counts, although commands and hooks run meanwhile" {
    serve sync --watch auto
    keep_busy a/skills
    mkdir -p a/skills/{crm/data,clone}
    echo customer | tee a/skills/crm/data/all.csv a/skills/clone/list.md
    echo instructions >a/skills/crm/SKILL.md
    strata -C a status
    jq -n --arg a "$PWD/a" '{session_id: "s", cwd: $a, hook_event_name: "PostToolUse", tool_name: "Read",
        tool_input: {file_path: ($a + "/skills/crm/data/all.csv")}}' | strata -C a hook post-tool
    echo meanwhile >>a/notes/1.md
    patiently is_on_hub meanwhile

    echo data/ >a/skills/crm/.gitignore
    git init -q a/skills/clone
    kill "$writer"
    patiently is_on_hub instructions
    run ! is_on_hub customer
}

@test "sync and a release do not wait, and nothing waits without a service" {
    serve watch
    keep_busy a/one
    echo synced >a/one/a.md
    run ! is_tracked one/a.md
    syncs a
    is_on_hub synced

    keep_busy a/two
    strata -C a lock notes -- sh -c "echo released >'$PWD/a/two/a.md'"
    is_tracked two/a.md

    stop_all
    keep_busy a/three
    echo alone >a/three/a.md
    is_tracked three/a.md
}

@test "a busy folder waits a minute at most, and a move into it deletes nothing meanwhile" {
    use_fake_clock
    serve watch
    keep_busy a/archive
    mv a/notes a/archive/
    run ! is_tracked archive/notes/1.md
    is_tracked notes/1.md
    hasnt "$(strata -C a pending)" notes/

    pass_time 60 "$STRATA_CLOCK_AHEAD"
    eventually is_tracked archive/notes/1.md
    run ! is_tracked notes/1.md
    hasnt "$(strata -C a pending)" notes/
}

@test "a folder of another branch is still known as Git's after its wait" {
    git -C a commit -qm notes
    git clone -q a other
    mkdir other/drafts
    echo experiment >other/drafts/idea.md
    git -C other add drafts
    git -C other commit -qm idea
    git -C a fetch -q ../other HEAD:idea
    serve watch
    git -C a checkout -q idea
    eventually is_tracked drafts/idea.md
    syncs a
    run ! is_on_hub experiment
}
