#!/usr/bin/env bats
# failed_steps.bats - if a step of a command fails, the command does not report success.
# shellcheck disable=SC2154

load ../support/helpers
load ../support/remote_ledger
load ../support/share_command
load ../support/client_homes

# failing CALL PATH ARGUMENT...: runs Strata, and lets each CALL on PATH fail. An empty PATH means any.
# With WHEN, only the call with that number fails.
failing() {
    strace -o /dev/null true || skip "this machine cannot trace"
    ASAN_OPTIONS=detect_leaks=0 run strace -yo "$TOP/trace" ${2:+-P "$2"} \
        -e "trace=$1" -e "inject=$1:error=EIO:when=${WHEN:-1+}" "$STRATA" "${@:3}"
    grep INJECTED "$TOP/trace"
}

# A `git` that cannot change the setting that has this word in its name, until the file `refused` is removed.
git_refuses() {
    echo "$1" >refused
    cat >fakes/git <<END
#!/bin/sh
case "\$*" in
*--get*) ;;
*config*"\$(cat "$TOP/refused" 2>/dev/null || echo nothing)"*) exit 255 ;;
esac
exec $(command -v git) "\$@"
END
    chmod +x fakes/git
}

begin() {
    strata init --new --name a a >/dev/null
}

begin_in_clone() {
    git clone -q "$HUB" a
    begin
    strata -C a sync origin --yes
}

begin_with_notes() {
    begin
    put a/notes/plan.md '- one'
    strata -C a track notes
}

segment() {
    echo "$TOP"/a/.strata/log/*/*.jsonl
}

@test "init makes no workspace that Git would commit" {
    failing write "$TOP/a/.strata/.gitignore" init --new --name a a
    same "$status" 1

    begin
    git init -q a
    same "$(git -C a status --porcelain)" ""
}

@test "no backup is written that still has a login" {
    begin
    put a/.strata/sync/remotes "https://ann:$TOKEN@example.invalid/hub"
    WHEN=1 failing /^rename "" -C a backup "$TOP/backup"
    has "$(grep INJECTED trace)" sync/remotes
    same "$status" 1
    [ ! -e backup ]
}

@test "no backup is written that others can read" {
    begin
    WHEN=1 failing chmod,?fchmodat "" -C a backup "$TOP/backup"
    same "$status" 1
    [ ! -e backup ]
}

@test "a restore fails if it cannot prepare the state" {
    begin_with_notes
    rm a/.strata/.gitignore # as in a repository
    strata -C a backup "$TOP/backup"
    for step in write:.gitignore write:backups read:views/tracked read:views/files; do
        failing "${step%:*}" "$TOP/b/.strata-restoring/strata/${step#*:}" -C b restore "$TOP/backup"
        same "$status" 1
        [ ! -e b/.strata ]
    done
}

@test "view add tells if the other replicas do not learn of the view" {
    begin_with_notes
    WHEN=1 failing pwrite64 "$(segment)" -C a view add facts --file notes/plan.md
    same "$status" 7
    has "$output" "the view is added, but"
}

@test "view remove tells if the file is not shared again" {
    begin_with_notes
    strata -C a view add facts --file notes/plan.md
    WHEN=1 failing pwrite64 "$(segment)" -C a view remove facts
    same "$status" 7
    has "$output" "strata track FILE"

    strata -C a track notes/plan.md
    has "$(strata -C a pending)" "nothing is pending"
}

@test "redact names the earlier text of a file, if that stays" {
    begin
    strata -C a fact set db password hunter2-hunter2
    strata -C a view add facts --file facts.md
    strace -o /dev/null true || skip "this machine cannot trace"
    ASAN_OPTIONS=detect_leaks=0 run env -u STRATA_AGENT script -qec "strace -o trace -P '$TOP/a/.facts.md.strata-new' \
        -e inject=/^unlink:error=EIO '$STRATA' -C a redact --fact db password --yes" /dev/null </dev/null
    grep hunter2 a/.facts.md.strata-new
    has "$output" .facts.md.strata-new
}

@test "hooks obey a received rule for a tool, although its list could not be written" {
    begin
    strata init --new --name b b
    person 0 -C a rules --once-tool mcp__mail__send --key-from to
    strata -C b merge-state a
    person 0 -C a rules --once-tool mcp__bank__pay --key-from to
    failing /^rename "" -C b merge-state a
    same "$status" 0
    hasnt "$(cat b/.strata/once-tools)" bank_pay

    cd b
    STRATA_AGENT=ann try 2 hook pre-tool <<<'{"tool_name": "mcp__bank__pay", "tool_input": {"to": "bob"}}'
    has "$stderr" "must not run twice"
}

@test "--git-records and uninit fail if Git's autostash stays as it was" {
    begin_in_clone
    git_refuses autoStash
    try 1 -C a sync origin --git-records

    rm refused
    strata -C a sync origin --git-records
    echo autoStash >refused
    try 1 -C a uninit

    rm refused
    strata -C a uninit
    hasnt "$(cat a/.git/config)" autoStash
}

@test "--no-unit fails if git fetch still leaves the records to the service" {
    begin_in_clone
    strata -C a sync origin --git-records
    git -C a config --replace-all remote.origin.fetch ^refs/strata/left-to-the-service strata-remote
    touch a/.git/config.lock
    try 1 -C a sync --no-unit

    rm a/.git/config.lock
    strata -C a sync --no-unit
    has "$(git -C a config --get-all remote.origin.fetch)" strata-remote
}

@test "--no-unit fails if the unit of a moved folder stays" {
    create
    mv a moved
    failing /^unlink "$(echo "$HOME"/.config/systemd/user/*.service)" -C moved sync --no-unit
    same "$status" 1
    has "$output" "cannot remove"
}

@test "uninit fails if a link to a client's folder stays" {
    put a/.codex/AGENTS.md 'Be brief.'
    share_clients a
    HOME=$TOP/a failing /^unlink "$TOP/a/.claude/linked/codex" -C a/.claude uninit
    same "$status" 1

    in_claude a uninit
    [ ! -e a/.claude/linked ]
}
