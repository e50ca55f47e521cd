#!/usr/bin/env bats
# commit_guard.bats - Git publishes nothing that `share` keeps local.
# shellcheck disable=SC2154

load ../../../support/helpers
load ../../../support/remote_ledger
load ../../../support/share_command

is_refused() { # is_refused WORDS GIT-ARGUMENT...
    run ! git "${@:2}"
    has "$output" "$1"
    has "$output" "strata.allowCommit FILE"
}

refuses_env() { # refuses_env FOLDER
    put "$1/.env" LOGIN=plain-login
    git -C "$1" add -A --force
    is_refused ".env is named like credentials" -C "$1" commit -m Backup
}

refusals() { # refusals FOLDER: what its pending items say was refused
    strata -C "$1" pending --json | jq -r '.data.cases[] | select(.subject == "git-refused").evidence.refused'
}

staged() {
    git -C "$1" diff --cached --name-only -- . ':!.strata-ledger' | xargs
}

@test "a forced backup is refused with each file's name, and one pending item lasts until a commit passes" {
    put a/MEMORY.md '- A note.'
    put a/.env LOGIN=plain-login
    put a/credentials.json '{"login": "plain-login"}'
    put a/.aws/credentials plain-login
    put a/private/diary.md plain-diary
    put a/.mcp.json "{\"token\": \"$TOKEN\"}"
    put a/.editorconfig 'root = true'
    put a/.env.example LOGIN=
    create --except private
    echo "- The token is $TOKEN" >>a/MEMORY.md

    git -C a add -A --force
    is_refused "private/diary.md is excepted" -C a commit --no-verify -m Backup
    for file in .env credentials.json .aws/credentials; do has "$output" " $file is named like credentials"; done
    for file in MEMORY.md .mcp.json; do has "$output" " $file has what looks like"; done
    hasnt "$output" "$TOKEN"
    git -C a push -q
    same "$(refusals a)" commit
    try 0 -C a pending
    has "$output" "private/diary.md is excepted"
    has "$output" "git rm --cached"

    put a/MEMORY.md '- A note.'
    put a/.gitignore .mcp.json
    git -C a reset -q
    backup a
    same "$(refusals a)" ""
    same "$(git -C a ls-tree -r --name-only '@{upstream}' | xargs)" ".editorconfig .env.example .gitignore .strata-ledger MEMORY.md"
    for text in plain-login plain-diary "$TOKEN"; do is_not_on_hub "$text"; done
}

@test "a copy of a private file is refused, also before any update has seen it" {
    put a/private/diary.md 'The diary says that the biopsy is on Monday,' 'and a second line has more about it.'
    put a/health.md 'The scan was bad.'
    put a/.env DB_PASSWORD=sunshine42 SMTP_USER=ann@example.org
    put a/.gitignore .env private/ health.md
    create --except private --except health.md

    cp a/health.md a/health.md.bak
    cp a/.env a/saved.txt
    cp a/.env a/.env-prod
    tar -C a -czf a/monday.tgz .env private
    mv a/private a/journal
    git -C a add -A
    is_refused "health.md.bak is named like a copy" -C a commit -m Backup
    for file in saved.txt monday.tgz journal/diary.md; do has "$output" " $file is on hold"; done
    has "$output" " .env-prod is named like credentials"
}

@test "the sessions and settings in a client's home are refused" {
    put a/.openclaw/openclaw.json '{}'
    put a/.openclaw/workspace/SOUL.md 'Be kind.'
    put a/.openclaw/workspace/DREAMS.md 'A dream.'
    put a/.openclaw/agents/main/sessions/one.jsonl '{"text": "a private chat"}'
    person 0 -C a/.openclaw share "$HUB" --yes

    git -C a/.openclaw add -A --force
    is_refused "agents/main/sessions/one.jsonl is among a client's sessions" -C a/.openclaw commit -m Backup
    has "$output" "openclaw.json is a client's configuration"
    git -C a/.openclaw rm -rq --cached agents openclaw.json
    git -C a/.openclaw commit -qm Backup
}

@test "what another machine ignores is refused too" {
    put a/.gitignore diary/
    create
    join
    put b/diary/monday.md plain-diary
    git -C b add -A
    is_refused "diary/monday.md is ignored on another replica" -C b commit -m Backup
}

@test "a manifest, and a README that quotes a template, commit as usual" {
    put a/.env.example API_URL=https://api.example.com POLL_SECONDS=30 LOG_LEVEL=info MAX_POSITION_SIZE=100
    create
    { echo '# Setup' && cat a/.env.example; } >a/README.md
    put a/src/auth/package.json '{"name": "auth"}'
    syncs a
    git -C a add -A
    git -C a commit -qm Backup
}

@test "an operator can allow a file or a secret, and a message is screened too" {
    put a/MEMORY.md '- A note.'
    create
    refuses_env a
    git -C a config --add strata.allowCommit .env
    is_refused "the commit message has what looks like" -C a commit -m "Use $TOKEN"
    git -C a commit -qm Backup

    echo "- The token is $TOKEN" >>a/MEMORY.md
    is_refused "MEMORY.md has what looks like" -C a commit -am Token
    person 0 -C a track --allow-secret MEMORY.md
    git -C a commit -qam Token
    git -C a push -q
}

@test "a push is refused for an earlier commit or a stash, and the user's hook keeps its input" {
    put a/MEMORY.md '- A note.'
    create
    echo "cat >'$TOP/pushed'" >>a/.git/hooks/pre-push
    git -C a push -q
    has "$(cat pushed)" refs/heads/

    strata -C a track --except late.md
    put a/late.md plain-diary
    git -C a add --force late.md
    git -C a -c core.hooksPath=/dev/null commit -qm One
    git -C a rm -q late.md
    git -C a commit -qm Two
    is_refused "late.md is excepted" -C a push
    git -C a commit -q --allow-empty -m Three
    same "$(refusals a)" push
    git -C a reset -q '@{upstream}'
    git -C a push -q
    same "$(refusals a)" ""

    put a/.env LOGIN=plain-login
    git -C a stash -q --all
    is_refused ".env is named like credentials" -C a push origin stash:refs/heads/saved
    is_not_on_hub plain-login
}

@test "a machine that joins or clones has the guard too, and so has a linked worktree" {
    put a/MEMORY.md '- A note.'
    create --except private
    git clone -q "$HUB" early 2>/dev/null
    git -C a commit -qm One
    git -C a push -q origin HEAD:main
    git clone -q "$HUB" late
    for folder in b early late; do
        try 0 -C $folder share "$HUB" --yes --name $folder
        refuses_env $folder
    done

    git -C a worktree add -q ../linked
    put linked/private/diary.md plain-diary
    refuses_env linked
    has "$output" "private/diary.md is excepted"
}

@test "with core.hooksPath, a current Git runs the guard from its configuration" {
    [ -n "${STRATA_NEW_GIT:-}" ] || skip "set STRATA_NEW_GIT to a directory with a current Git"
    export PATH=$STRATA_NEW_GIT:$PATH
    put a/diary.md plain-diary
    create
    git -C a config core.hooksPath "$TOP/hooks"
    syncs a
    git -C a commit -qm One
    refuses_env a
    git -C a -c hook.reference-transaction.enabled=false commit -qm Two
    is_refused ".env is named like credentials" -C a push
}

@test "a repository of the user's that the last release has shared gets the guard with the first command" {
    find_old
    git init -q a
    put a/token.json '{}'
    STRATA=$old create
    strata -C a status >/dev/null
    git -C a check-ignore -q token.json
    refuses_env a
}

@test "a folder that is tracked with --all after its hooks gets the guard" {
    git init -q a
    git -C a remote add origin "$HUB"
    strata -C a init --name a >/dev/null
    try 0 -C a sync origin --yes --git-records
    try 0 -C a track ./ --all
    refuses_env a
}

@test "the user's own paths on a remote branch pass, but no new secret does" {
    git init -q a
    put a/src/old.sh old "TOKEN=$TOKEN"
    put a/config/secrets.yaml 'level: 1'
    put a/notes/plan.md '- A plan.'
    put a/.env.example LOGIN=
    git -C a add -A
    git -C a commit -qm Begin
    git -C a remote add origin "$HUB"
    git -C a push -qu origin HEAD
    put a/early.md plain-diary
    git -C a add -A
    git -C a commit -qm Early
    put a/lib/new.sh new
    create --except early.md --except src --except lib
    has "$output" "commits publish their changes"
    is_refused "early.md is excepted" -C a push

    git -C a reset -q '@{upstream}'
    git -C a config strata.allowCommit lib/
    strata -C a track --except notes/
    echo '- Another.' >>a/notes/plan.md
    put a/config/secrets.yaml 'level: 2'
    put a/src/new.sh "TOKEN=$TOKEN"
    backup a
    git -C a mv config settings
    backup a
    same "$(git -C a ls-tree -r --name-only '@{upstream}' lib settings src | xargs)" "lib/new.sh settings/secrets.yaml src/new.sh src/old.sh"
    is_not_on_hub plain-diary

    echo "OTHER=${TOKEN/A1/Z9}" >>a/src/old.sh
    is_refused "src/old.sh has what looks like" -C a commit -am Token
    git -C a checkout -q src
    cp a/.env.example a/.env
    git -C a add --force .env
    is_refused ".env is named like credentials" -C a commit -m Template
}

@test "an exception also stops the edits of a file that earlier backups have" {
    put a/diary/monday.md '- Fine.'
    create
    git -C a commit -qm One
    git -C a push -q
    try 0 -C a track --except diary
    has "$stderr" "git rm -r --cached diary"
    has "$stderr" "first copy it out of this folder"
    echo plain-diary >>a/diary/monday.md
    put a/diary/tuesday.md plain-diary
    git -C a add -A
    is_refused "diary/monday.md is excepted" -C a commit -m Backup
    has "$output" "diary/tuesday.md is excepted"
    has "$output" "first copy it out of this folder"
}

@test "Strata unstages its own files for an exception or a hold, and stages them again after the hold" {
    git init -q a
    put a/private/old.md committed
    git -C a add -A
    git -C a commit -qm Begin
    for name in MEMORY.md diary.md other.md private/new.md; do put a/$name "- In $name."; done
    create
    same "$(staged a)" "MEMORY.md diary.md other.md private/new.md"

    strata -C a track --except private/
    strata -C a untrack diary.md
    echo "- The token is $TOKEN" >>a/MEMORY.md
    syncs a a
    same "$(staged a)" other.md

    put a/MEMORY.md '- No token.'
    syncs a
    same "$(staged a)" "MEMORY.md other.md"
}

@test "the remedy for a refused first push is enough" {
    git init -q a
    put a/MEMORY.md '- A note.'
    put a/.env LOGIN=plain-login
    git -C a add -A
    git -C a commit -qm Begin
    create
    is_refused ".env is named like credentials" -C a push origin HEAD
    local remedy
    remedy=$(grep -o 'git branch before[^`]*' <<<"$output")
    (cd a && eval "$remedy")

    git -C a add -A
    git -C a commit -qm Backup
    git -C a push -q origin HEAD
    is_not_on_hub plain-login
}
