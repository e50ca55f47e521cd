#!/usr/bin/env bats
# kept_from_git.bats - the usual backup goes on without the files that stay local, in every kind of repository.
# shellcheck disable=SC2154

load ../../../support/helpers
load ../../../support/remote_ledger
load ../../../support/share_command

is_ignored() {
    git -C "$1" check-ignore -q --no-index "$2"
}

has_hooks() {
    ! git -C a config core.hooksPath >/dev/null ||
        git -C a -c hook.a.event=pre-push -c hook.a.command=: hook list pre-push >/dev/null 2>&1
}

# All tests of a file have the same global configuration, so this one gets a copy.
use_hooks_path() {
    cp "$GIT_CONFIG_GLOBAL" "$TOP/gitconfig"
    export GIT_CONFIG_GLOBAL=$TOP/gitconfig
    git config --global core.hooksPath "$TOP/hooks"
}

use_new_git() {
    [ -n "${STRATA_NEW_GIT:-}" ] || skip "set STRATA_NEW_GIT to a directory with a current Git"
    export PATH=$STRATA_NEW_GIT:$PATH
}

usual_backup() { # it goes on after a failure, as such scripts do
    git -C a add -A
    git -C a commit -qm Backup || true
    git -C a push -q origin HEAD || true
}

# Each kind of local file, in the repository that `a` has or lacks.
publishes_nothing_local() {
    put a/MEMORY.md '- A note.'
    put a/private/diary.md 'The stays-here diary says that the biopsy is on Monday,' 'and a second line has more.'
    put a/health.md stays-here
    local file
    for file in .env sub/.env.local token_gmail.json secrets/list.md .aws/credentials health.md.bak \
        node_modules/a/keyUtils.js.map sub/vendor/a.js .venv/lib/a.py .claude/settings.local.json mcp.json \
        .openclaw/openclaw.json .ssh/config .config/gh/hosts.yml .codex/sessions/one.jsonl; do
        put a/$file "stays-here in $file"
    done
    put a/.github/ci.yml 'on: push'
    [ ! -d a/.git ] || git -C a add sub
    create --except private --except health.md --except later.md
    has "$output" "backups with Git will lack them"
    has "$output" "commits can still publish other files"
    has_hooks || has "$output" "A pull overwrites an ignored file"
    if has_hooks; then hasnt "$output" "cannot run Strata's hooks"; else has "$output" "cannot run Strata's hooks"; fi

    for file in later.md other/.env other/node_modules/b.js other/mcp.json other/.venv/b.py other/__pycache__/b.pyc; do
        put a/$file "stays-here in $file"
    done
    if ! has_hooks; then
        for file in token.json credentials/mail.json other/secrets/bank.md other/token_drive.json other/cookies.txt \
            other/api_key.yaml; do
            put a/$file "stays-here in $file"
        done
        for file in design-tokens.json tokenizer.json token_count.py; do run ! is_ignored a $file; done
    fi
    usual_backup
    git -C hub grep -q 'A note' "$(git -C a branch --show-current)" --
    git -C hub cat-file -e "$(git -C a branch --show-current):.github/ci.yml"

    if has_hooks; then
        put a/notes.md "The stays-here token is $TOKEN"
        cp a/private/diary.md a/journal.md
        usual_backup
        try 0 -C a pending
        has "$output" "notes.md has what looks like"
        has "$output" "journal.md is on hold"
    fi
    is_not_on_hub stays-here
}

each_repository() {
    local kind
    for kind in created empty with-commits cloned hooks-path; do
        echo "the repository is $kind"
        rm -rf a hub
        git init -q --bare --template= hub
        mkdir a
        case $kind in
        empty) git init -q a ;;
        with-commits) git init -q a && git -C a commit -q --allow-empty -m Begin ;;
        cloned)
            git init -q first && git -C first commit -q --allow-empty -m Begin && git -C first push -q "$HUB" HEAD
            git clone -q "$HUB" a
            ;;
        hooks-path) use_hooks_path ;;
        esac
        publishes_nothing_local
    done
}

@test "no kind of local file reaches the remote from any kind of repository" {
    each_repository
}

@test "the same with a current Git" {
    use_new_git
    each_repository
}

@test "the lines change no verdict, hide no rule of the user, and go with their cause" {
    git config --global core.excludesFile "$TOP/ignore"
    put ignore '*.draft.md'
    put a/private/.gitignore inner.md
    for file in private/open.md private/inner.md private/a.draft.md token-usage.json .env; do put a/$file "In $file"; done
    create --except private
    echo /own.md >>a/.git/info/exclude
    try 0 -C a track
    has "$stderr" "(excluded by you): private/"
    try 0 -C a status
    has "$output$stderr" "token-usage.json stays on this machine"

    try 0 -C a track private/ token-usage.json
    run ! is_ignored a private/open.md
    run ! is_ignored a token-usage.json
    syncs a
    join
    same "$(cd b && echo private/*)" private/open.md

    person 0 -C a uninit
    run ! is_ignored a .env
    is_ignored a own.md
}

pull_spares_exception() { # pull_spares_exception PULL-OPTION...
    put a/USER.md '- Ann.'
    put b/USER.md '- Only on b.'
    create
    git -C a push -q
    join --except USER.md
    git -C a commit -qm One
    git -C a push -q
    run ! git -C b pull -q "$@"
    same "$(cat b/USER.md)" '- Only on b.'
}

@test "a merging pull replaces no excepted file" {
    pull_spares_exception --no-rebase
}

@test "nor does a rebasing one, with a current Git" {
    use_new_git
    pull_spares_exception --rebase
}

@test "nor does one without hooks" {
    use_hooks_path
    pull_spares_exception --no-rebase
}

@test "a folder in which Git tracks a file is not ignored" {
    git init -q a
    put a/tool/node_modules/old.js old
    put a/.aws/config old
    git -C a add -A
    git -C a commit -qm Begin
    put a/.aws/credentials stays-here
    create
    is_ignored a .aws/credentials
    run ! is_ignored a .aws/config
    put a/tool/node_modules/new.js new
    put a/node_modules/other.js other
    syncs a
    run ! is_ignored a tool/node_modules/new.js
    is_ignored a node_modules/other.js
}

@test "credentials that a backup has staged first stop only that backup" {
    create
    put a/.config/tool/keep ''
    syncs a
    put a/.config/tool/credentials.json stays-here
    put a/cookies.txt stays-here
    put a/MEMORY.md '- A note.'
    usual_backup
    syncs a
    backup a
    git -C a cat-file -e '@{upstream}:MEMORY.md'
    is_not_on_hub stays-here
}

@test "the preview names the lines that a .gitignore with negations needs" {
    put a/.gitignore '*' '!*/' '!*.md' '!.gitignore'
    put a/MEMORY.md '- A note.'
    for file in diary.md private/a.md .env; do put a/$file "stays-here in $file"; done
    create --except diary.md --except private
    output=${output//$'\r'/}
    same "$(grep -A1 'Git will ignore' <<<"$output" | tail -n 1 | xargs)" .env
    grep -A2 'append these lines' <<<"$output" | tail -n 2 | xargs -n 1 >>a/.gitignore
    usual_backup
    git -C a cat-file -e '@{upstream}:MEMORY.md'
    is_not_on_hub stays-here
}

@test "all that stays in a client's home is left out, and a folder that the user has pushed goes on" {
    export CLAUDE_CONFIG_DIR=$TOP/a
    git init -q a
    put a/hooks/old.sh old
    git -C a remote add origin "$HUB"
    usual_backup
    git -C a push -qu origin HEAD
    for file in .claude.json shell-snapshots/one.sh tasks/1.json stats-cache.json; do put a/$file "stays-here in $file"; done
    put a/CLAUDE.md '- A note.'
    create

    put a/hooks/new.sh new
    put a/settings.json.example '{}'
    usual_backup
    git -C a cat-file -e '@{upstream}:settings.json.example'
    git -C hub cat-file -e "$(git -C a rev-parse HEAD):hooks/new.sh"

    put a/backups/.config.1 'stays-here in a new folder'
    git -C a add -A
    run ! git -C a commit -m Backup
    has "$output" "backups/.config.1 is in a part of a client's home"
    syncs a
    backup a
    is_not_on_hub stays-here
}

@test "a backup goes on without an archive or a copy that is on hold, until it is allowed" {
    put a/MEMORY.md '- A note.'
    put a/diary.md 'The stays-here diary says that the biopsy is on Monday,' 'and a second line has more.'
    tar -C a -czf a/early.tgz MEMORY.md
    create --except diary.md
    has "$(grep -A1 'Git will ignore' <<<"$output")" early.tgz
    cp a/diary.md a/journal.md
    tar -C a -cf a/skill.tar MEMORY.md
    syncs a
    usual_backup
    same "$(git -C a ls-tree --name-only HEAD | xargs)" ".strata-ledger MEMORY.md"

    person 0 -C a track --allow-secret skill.tar
    run ! is_ignored a skill.tar
}
