#!/usr/bin/env bats
# local_state.bats - the table of local state has a row for each file that the main stories leave, and its rows are true.
# shellcheck disable=SC2088

load ../../support/real_service
load ../../support/client_homes
load ../../support/run

SECRET=leaked-0123456789

teardown() {
    [ -z "${server:-}" ] || stop_server
    systemctl --user stop
    end_clones
}

stop_server() {
    kill "$server"
    wait "$server" || true
    server=
    local lock
    for lock in "$HOME"/.local/state/strata/serve/*/notify/sender; do
        [ ! -e "$lock" ] || flock -w 60 "$lock" true # the sender ends with its server
    done
}

lacks_secret() { # lacks_secret PATH...
    "$BATS_TEST_DIRNAME/../../support/find_secret.py" "$SECRET" "$@"
}

# The options of `find` may leave files out.
unlisted_in() { # unlisted_in PLACE DIRECTORY [OPTION...]
    local program=${UNLISTED_FILES:-$(dirname "${built:-$STRATA}")/tests/api/storage/unlisted_files}
    [ -d "$2" ] || return 0
    (cd "$2" && find . "${@:3}" ! -type d -print) | cut -c3- | "$program" "$1"
}

unlisted() { # unlisted HOME GIT_DIRECTORY
    local dir
    [ -e "$2/strata/identity" ] || echo "$2 has no state"
    unlisted_in user "$1/.local/state/strata"
    unlisted_in state "$2/strata"
    for dir in "$2" "$2"/worktrees/*; do
        unlisted_in views "$dir/strata-views"
        unlisted_in git "$dir" -regex '\./\(strata\|strata-views\|worktrees\|refs\|logs\)' -prune -o -ipath '*strata*'
    done
}

all_is_listed() { # all_is_listed HOME GIT_DIRECTORY
    unlisted "$@" >"$TOP/unlisted" 2>&1
    [ ! -s "$TOP/unlisted" ] || { echo "add these to src/api/storage/local_state.c:"; cat "$TOP/unlisted"; return 1; }
}

backed_up() { # backed_up FOLDER: prints the paths below the state
    strata -C "$1" backup "$TOP/backup.tar.gz" --overwrite >/dev/null
    tar -tzf "$TOP/backup.tar.gz" | sed 's,^strata/,,'
}

hook() { # hook NAME
    strata hook "$1" <<<'{"session_id": "s", "tool_name": "mail", "tool_use_id": "1", "tool_input": {"to": "'$SECRET'"}}'
}

# Each text that a user can give has the secret.
work_alone() {
    in_landing_repository
    strata init --agents
    echo "- $SECRET" >NOTES.md
    strata track NOTES.md
    strata view add queue
    git add -A && git commit -qm notes

    strata fact set api password "$SECRET"
    strata fact get api password
    strata send bob "$SECRET" --create
    strata add "weekly $SECRET" --every '0 7 1 1 *'
    strata once --key first -- echo "$SECRET"
    try 1 once --key second -- sh -c "echo $SECRET; exit 1"
    person 0 rules --once-tool mail
    hook session-start
    hook pre-tool

    strata add "remove $SECRET"
    agent "echo work >task; echo $SECRET"
    night 0
    git worktree add -q ../tree
    strata -C ../tree append NOTES.md "- again $SECRET"
    strata pending || true
}

@test "one machine: tasks, facts, hooks, run, notify, serve, archive, redact, backup and restore" {
    work_alone
    person 0 notify add -- true
    if [ -x "$STRATA-serve" ]; then
        "$STRATA" serve --port 0 >/dev/null 3>&- &
        server=$!
        patiently compgen -G "$HOME/.local/state/strata/serve/*/link"
        stop_server
    fi
    person 0 archive --older-than 0s --yes
    all_is_listed "$HOME" .git

    # Only commits and their checkouts keep the value.
    person 0 redact "$SECRET" --yes
    rm -r "$HOME"/.local/state/strata/trees/*/strata-landing
    lacks_secret .git/strata* .git/worktrees "$HOME/.local/state"

    backed_up . >../names
    grep -q '^output/.' ../names
    compgen -G '.git/strata/attempts/*'
    compgen -G '.git/strata/tool-calls/*'
    run ! grep -E '^(attempts|tool-calls|landers)/' ../names
    all_is_listed "$HOME" .git

    strata restore ../backup.tar.gz --replace
    strata status
    all_is_listed "$HOME" .git
}

@test "a shared folder: the service, a lock, once, a commit, a pull and a redaction" {
    manage_services "$STRATA"
    put a/QUEUE.md '# Queue' '' '## Ready' "- [ ] remove $SECRET" '' '## Done'
    create
    patiently test -s a/.git/strata/sync-watch
    strata -C a lock acquire deploy
    strata -C a once --key key -- echo "$SECRET"
    backed_up a >names
    grep -qx sync/remotes names
    compgen -G 'a/.git/strata/views/grants/*'
    run ! grep -E '^(sync-watch|views/grants/)|\.lock$' names
    systemctl --user stop

    git -C a commit -qm one && git -C a push -q
    join
    put b/notes.md "- $SECRET"
    backup b
    backup a
    syncs b a
    person 0 -C a redact "$SECRET" --yes
    lacks_secret a/.git/strata*
    all_is_listed "$HOME" a/.git
    all_is_listed "$HOME" b/.git
}

@test "share --clients: a project's memory in two clones" {
    known_project a code/shop git@example.invalid:ann/shop.git
    remember a code/shop MEMORY.md '- from a'
    put a/.codex/AGENTS.md '- be brief'
    share_clients a --except '~/work'
    clone_project a code/second git@example.invalid:ann/shop.git
    start_session a code/second
    sync_homes a
    all_is_listed a a/.claude/.git

    at a backed_up a/.claude >names
    grep -qx project-rules names
    grep -q '^memory-mirrors/.' names # otherwise the first clone would no longer follow after `restore --replace`
    run ! grep strata-links names
}

@test "a file without a row is reported, and a backup takes it" {
    in_landing_repository
    mkdir -p .git/strata/views/tree-0/marks "$HOME/.local/state/strata"
    touch .git/strata/{later,views/later,views/tree-0/{tracked,marks/0}} .git/strata-later "$HOME/.local/state/strata/later"
    same "$(unlisted "$HOME" .git | sort | paste -sd,)" 'git: strata-later,state: later,state: views/later,user: later'
    same "$(backed_up . | grep 'later$\|tree-0/.' | sort | paste -sd,)" 'later,views/later,views/tree-0/tracked'
}

# All of Git's directory that concerns Strata is lost, and the private files appear again.
private_files_stay_after_restore() {
    rm -r a/.git/strata a/.git/info/strata-*
    strata -C a restore "$TOP/backup.tar.gz"
    echo salary | tee a/diary.md a/draft.md
    echo weather >a/public.md
    strata -C a sync
    hub_has weather
    run ! hub_has salary
}

@test "a restore brings back an exception, and an ignore rule that has left its file" {
    put a/.gitignore 'draft*'
    create --except diary.md
    put a/.gitignore 'other*'
    backed_up a >names
    private_files_stay_after_restore
}

@test "a restore brings back the rules that only a linked worktree has seen" {
    put a/notes.md '- first'
    create
    git -C a commit -qm one
    git -C a worktree add -q "$TOP/tree"
    strata -C tree track --except diary.md
    put tree/.gitignore 'draft*'
    syncs tree
    grep -q draft a/.git/info/strata-ignore-rules
    backed_up tree >names
    private_files_stay_after_restore
}
