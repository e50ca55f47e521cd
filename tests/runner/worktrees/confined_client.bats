#!/usr/bin/env bats
# confined_client.bats - the sandbox neither weakens nor breaks the user's client and tools.
# shellcheck disable=SC2016,SC2154,SC2030,SC2031,SC2088

load ../../support/helpers
load ../../support/run
load ../../support/confined

setup() {
    needs_bubblewrap
    in_landing_repository
    export HOME=$TOP/home
    unset "${!AWS_@}" "${!GOOGLE_@}"
    mkdir -p "$HOME/.claude"
    person 0 rules --land main --check true --confine --confine-write "$EFFECTS"
    add_tasks 1
}

teardown() {
    end_night
}

in_home() { # in_home FILE...: each gets its name as its text
    local file
    for file; do
        mkdir -p "$(dirname "$HOME/$file")"
        basename "$file" >"$HOME/$file"
    done
}

@test "a client reads its folder and its hooks, but changes none, and sees no file that a rule denies" {
    in_home .claude/scripts/a dotfiles/b tools/c.py 'my tools/d.sh' e.json .ssh/key .claude/shell-snapshots/old
    ln -s ../../dotfiles/b ~/.claude/scripts/b
    jq -n --arg d "sh '$HOME/my tools/d.sh'" '{hooks: ["python3 \"${HOME}\"/tools/c.py --protect ~/.ssh/key", $d]}' \
        >~/.claude/settings.json
    fake_program claude 'cat ~/.claude/scripts/* ~/tools/* ~/my*/* ~/e.json ~/.ssh/key >work
        cd ~/.claude; echo new | tee scripts/a scripts/b scripts/new new; mkdir shell-snapshots'
    try 0 run claude -- --settings ~/e.json
    same "$(git show main:work | xargs)" "a b c.py d.sh e.json"
    same "$(cat ~/.claude/scripts/* | xargs)" "a b"
    [ ! -e ~/.claude/new ]
}

@test "Codex gets its profile and its provider's key, and Gemini its policies and Vertex credentials" {
    in_home .codex/cheap.config.toml .gemini/policies/mine.toml vertex.json
    echo 'env_key = "MY_KEY"' >~/.codex/config.toml
    export MY_KEY=key GOOGLE_GENAI_USE_VERTEXAI=true GOOGLE_APPLICATION_CREDENTIALS=~/vertex.json
    local looks='echo $MY_KEY $(cat ~/.codex/cheap* ~/.gemini/policies/* "$GOOGLE_APPLICATION_CREDENTIALS") >work'
    fake_program codex "$looks"
    fake_program gemini "$looks"
    try 0 run codex
    same "$(git show main:work)" "key cheap.config.toml"
    add_tasks 1
    try 0 run gemini
    same "$(git show main:work)" "mine.toml vertex.json"
}

@test "--try starts the client and names what is hidden; AWS is hidden unless the model is there" {
    in_home .aws/credentials list.txt
    export AWS_REGION=north
    fake_program claude '[ "$* $AWS_REGION" = "--version north" ] && cat ~/.aws/credentials'
    echo '{"env": {"CLAUDE_CODE_USE_BEDROCK": "0", "LIST": "~/list.txt"}}' >~/.claude/settings.json
    try 1 run claude --try
    has "$output" "claude cannot start in the sandbox"
    has "$output" '$AWS_REGION'
    has "$output" "list.txt, which the sandbox hides"

    echo '{"env": {"CLAUDE_CODE_USE_BEDROCK": "1"}}' >~/.claude/settings.json
    person 0 rules --check 'test ! -e ~/.aws'
    try 0 run claude --try
}

@test "a replaced login file restarts the attempt, and uses none" {
    echo old >~/.claude/.credentials.json
    fake_program claude 'grep new ~/.claude/.credentials.json >work && exit
        echo begun >>"$EFFECTS"; until grep -q renewed "$EFFECTS"; do sleep 0.1; done
        echo "{\"type\":\"result\",\"is_error\":true,\"api_error_status\":401}"; exit 1'
    "$STRATA" run claude --attempts 1 >"$TOP/log" 2>&1 3>&- &
    export NIGHT=$!
    eventually has_run 1
    echo new >~/next
    mv ~/next ~/.claude/.credentials.json
    echo renewed >>"$EFFECTS"
    night_ends_with 0
}

@test "a toolchain behind a version manager's link works, and mise trusts the worktree" {
    mkdir -p ~/versions/24/{bin,lib}
    cp /bin/sh ~/versions/24/lib/tool
    ln -s ../lib/tool ~/versions/24/bin/tool
    ln -s ~/versions/24 "$TOP/current"
    person 0 rules --check 'tool -c pwd | grep -F "${MISE_TRUSTED_CONFIG_PATHS:?}/"'
    PATH=$TOP/current/bin:$PATH try 0 run --try -- true
}

@test "a conda environment is visible as a whole" {
    mkdir -p ~/env/{bin,conda-meta,go}
    person 0 rules --check 'test -d ~/env/go'
    PATH=$HOME/env/bin:$PATH try 0 run --try -- true
}

@test "a partial clone gets its files from a remote that the sandbox hides" {
    git clone -q --bare . ~/shop.git
    git -C ~/shop.git config uploadpack.allowFilter true
    git clone -q --filter=tree:0 "file://$HOME/shop.git" "$TOP/clone"
    echo later >file
    git commit -qam later
    git push -q ~/shop.git main

    cd "$TOP/clone"
    strata init --new --name clone
    person 0 rules --land origin/main --check true --confine
    add_tasks 1
    try 0 run --attempts 1 -- cp file copy
    same "$(git -C ~/shop.git show main:copy)" later
}

@test "an attempt's calls of Git share one sandbox, and a hook's daemon ends with its call" {
    printf '#!/bin/sh\nexec 9>/tmp/shared; flock 9; setsid sleep 100 >/dev/null 2>&1 &\n' >.git/hooks/post-checkout
    printf '#!/bin/sh\ntest -e /tmp/shared && flock -n /tmp/shared true\n' >.git/hooks/pre-commit
    chmod +x .git/hooks/{post-checkout,pre-commit}
    try 0 run --attempts 1 -- touch work
}

@test "a hook gets the scripts that it loads, and the client its notes and ignored local settings" {
    in_home tools/lib/rules.py tools/private.sh common.sh style.md
    printf '%s\n' '. ~/common.sh' 'from lib.rules import hook' 'deny ~/tools/private.sh' >~/tools/hook.sh
    echo 'See @~/style.md' >~/.claude/CLAUDE.md
    mkdir -p .claude .git/info
    echo '{"hooks": "~/tools/hook.sh"}' >.claude/settings.local.json
    mkdir .claude/hooks && touch .claude/{settings.json,hooks/block.sh,private}
    echo .claude >>.git/info/exclude
    fake_program claude 'cat ~/tools/lib/* ~/tools/private.sh ~/*.sh ~/*.md >work; find .claude -type f | sort >>work; git add -A'
    try 0 run claude
    same "$(git show main:work | xargs)" "rules.py common.sh style.md $(echo .claude/{hooks/block.sh,settings.json,settings.local.json})"
    same "$(git ls-files .claude)" ""
}
