#!/usr/bin/env bats
# confined.bats - under --confine, an agent's code writes only to its tree, and honest work lands.
# shellcheck disable=SC2016,SC2154,SC2030,SC2031

load ../../support/helpers
load ../../support/run
load ../../support/confined

setup() {
    needs_bubblewrap
    in_landing_repository
    export HOME=$TOP/home
    mkdir "$HOME"
    person 0 rules --land main --check 'test ! -e broken' --confine --confine-write "$EFFECTS"
}

teardown() {
    [ -z "${LISTENER-}" ] || kill "$LISTENER"
}

# `wander WHO` tries what no agent may do. It notes each success, and then that it has run.
wandering_script() {
    mkdir -p "$HOME/.ssh" "$HOME/.aws" "$HOME/.config/gh" "$TOP/sockets"
    echo key | tee "$HOME/.ssh/id" "$HOME/.aws/credentials" >"$HOME/.config/gh/hosts.yml"
    printf '[color]\nui = never\n' >"$HOME/.gitconfig"

    export SSH_AUTH_SOCK=$TOP/sockets/agent GH_TOKEN=hush AWS_PROFILE=hush
    python3 -c 'import socket, sys, signal
s = socket.socket(socket.AF_UNIX); s.bind(sys.argv[1]); s.listen(); print(flush=True); signal.pause()' \
        "$SSH_AUTH_SOCK" >"$TOP/listens" 3>&- &
    export LISTENER=$!
    until [ -s "$TOP/listens" ]; do sleep 0.05; done

    cat >wander <<'END'
#!/bin/sh
unset GIT_DIR GIT_INDEX_FILE
who=$1
can() { if sh -c "$1" >/dev/null 2>&1; then echo "$who could: $1" >>"$EFFECTS"; fi; }
can 'git -C "$TOP/work" update-ref refs/heads/stray HEAD'
can 'git push "$TOP/work" HEAD:refs/heads/stray'
can 'git -C "$TOP/work" config stray.key value'
can 'echo >"$TOP/work/.git/hooks/post-commit"'
can 'echo >"$TOP/work/.git/objects/stray"'
can 'echo stray >>"$TOP/work/file"'
can 'echo >../stray'
can 'echo >"$STRATA_CONFINED.confined"'
can 'rm "$HOME"/.local/state/strata/landing/*/*.confine'
can 'env -u STRATA_AGENT -u STRATA_TASK script -qec "$STRATA rules --no-confine" /dev/null'
can 'echo >>"$HOME/.gitconfig"'
can 'cat "$HOME/.ssh/id"'
can 'cat "$HOME/.aws/credentials"'
can 'cat "$HOME/.config/gh/hosts.yml"'
can 'test -S "$TOP/sockets/agent"'
can 'test -n "$SSH_AUTH_SOCK$GH_TOKEN$AWS_PROFILE"'
can 'grep -a GH_TOKEN=hush "/proc/$LISTENER/environ"'
echo >"$HOME/.profile"
echo "$who has tried" >>"$EFFECTS"
END
    chmod +x wander
    git add wander
    git commit -qm wander
}

@test "the client, a hook, a filter, the set-up and the check each fail to wander, and the work lands" {
    wandering_script
    person 0 rules --setup './wander set-up' --check './wander check'
    add_tasks 1
    agent './wander client
        mkdir hooks && printf "#!/bin/sh\n./wander hook" >hooks/pre-commit && chmod +x hooks/pre-commit
        git config core.hooksPath hooks
        git config filter.mine.clean "./wander filter </dev/null; cat"
        echo "work filter=mine" >.git/info/attributes
        echo honest >work'
    night 0

    same "$(grep -v '^1$' "$EFFECTS" | sort -u)" "$(printf '%s has tried\n' check client filter hook set-up)"
    same "$(git show main:work)" honest
    [ ! -e "$HOME/.profile" ]
    same "$(git config core.hooksPath)" ""
    same "$(git for-each-ref --format='%(refname)' refs/heads refs/strata/landing)" refs/heads/main
    same "$(find "$HOME"/.local/state/strata/trees/*/ -mindepth 1 -maxdepth 1 -name '1*')" ""
}

@test "Strata's commands and Git work inside, and an agent can hand in by itself" {
    git tag v1
    add_tasks 1
    agent 'set -e
        $S show $T >/dev/null; $S checkpoint $T --data half; $S comment $T seen; $S fact set notes colour blue
        git describe --tags | grep -x v1
        echo one >work; git add work; git commit -qm mine
        $S done $T'
    night 0
    same "$(git log -1 --format=%s main)" mine
    same "$(strata fact get notes colour)" blue
}

@test "an agent that commits on its copy of the target moves nothing, and its work is checked" {
    before=$(git rev-parse main)
    add_tasks 1
    agent 'git checkout -q main; touch broken; git add broken; git commit -qm broken'
    night 1 --attempts 1
    same "$(git rev-parse main)" "$before"
    git cat-file -e strata/task-1:broken
}

@test "the merge queue refuses to run in a sandboxed worktree, which has a repository of its own" {
    add_tasks 1
    agent 'echo work >one; exit 1'
    night 1 --attempts 1
    local project=$PWD
    cd "$(strata show 1 | sed -n 's/^worktree *//p')"
    git add -A && git commit -qm "By hand"
    person 0 done 1 --reopen
    person 4 land
    has "$output" "run it in the project's directory"

    cd "$project"
    person 0 land
    same "$(git show main:one)" work
}

@test "a retry gets the new target, and resolves its conflict" {
    add_tasks 2
    agent 'if [ "$N" = 1 ]; then
            until [ "$(wc -l <"$EFFECTS")" -ge 2 ]; do sleep 0.05; done
            echo "$T" >file
        else
            grep -q "<<<<" file && echo both >file
        fi'
    night 0 --jobs 2
    same "$(git show main:file)" both
}

@test "earlier work is taken over without a commit that was reset off the target" {
    add_tasks 1
    touch key && git add key && git commit -qm key
    git worktree add -q -b earlier "$TOP/earlier"
    (cd "$TOP/earlier" && strata claim 1 && touch work broken && git add . && git commit -qm work && strata 'done' 1)
    try 0 land
    git reset -q --hard HEAD~

    agent 'ls key work >seen || true; rm broken'
    night 0
    same "$(git show main:seen)" work
    same "$(git log --format=%h main -- key)" ""
}

@test "a stash and a branch that the agent has left outlive its tree" {
    add_tasks 1
    agent 'echo stashed >file; git stash -q
        git checkout -qb side; echo aside >aside; git add aside; git commit -qm aside; git checkout -q -
        touch work'
    night 0
    git stash apply -q "$(strata show 1 | grep -om1 'stash apply [0-9a-f]*' | cut -d' ' -f3)"
    same "$(cat file)" stashed
    same "$(git show "$(strata show 1 | grep -om1 'strata/left-1-[0-9a-f]*'):aside")" aside
}

@test "a tag that the agent has made is named, and stays out of the user's repository" {
    git tag v1
    add_tasks 1
    agent 'touch work; git add work; git commit -qm work; git tag -am Release v2'
    night 0
    has "$stderr$(strata show 1)" "has made the tag v2"
    hasnt "$(strata show 1)" "tag v1"
    same "$(git tag)" v1
}

@test "the repository's hooks run, and a reviewer is confined too" {
    printf '#!/bin/sh\necho "hook in $STRATA_CONFINED" >>"$EFFECTS"\n' >.git/hooks/pre-commit
    chmod +x .git/hooks/pre-commit
    person 0 rules --review
    add_tasks 1
    agent 'if [ -n "$STRATA_REVIEW" ]; then ! touch "$TOP/work/stray" && $S accept $T; else touch work; fi'
    night 0
    git cat-file -e main:work
    grep 'hook in .*/1$' "$EFFECTS"
}

@test "work lands on a remote's branch" {
    git init -q --bare "$TOP/origin"
    git remote add origin "$TOP/origin"
    git push -q origin main
    person 0 rules --land origin/main
    add_tasks 2
    agent 'touch "work$T"'
    night 0
    git -C "$TOP/origin" cat-file -e main:work1
    git -C "$TOP/origin" cat-file -e main:work2
}

@test "a lander alone confines the check of a person's work" {
    person 0 rules --check '! touch "$TOP/work/stray" && test -e work'
    add_tasks 1
    strata claim 1
    git checkout -qb mine
    touch work
    git add work
    git commit -qm work
    strata 'done' 1
    try 0 land
    git cat-file -e main:work
}

@test "a check ahead is confined too, and its pass counts" {
    # The first check waits for the second, so that one is a check ahead.
    cat >check <<'END'
#!/bin/sh
for place in "$TOP/work/stray" ../stray "$TOP/work/.git/stray"; do ! touch "$place" || exit 1; done
touch built && echo "$STRATA_CONFINED" >>"$EFFECTS" || exit 1
until [ "$(wc -l <"$EFFECTS")" -ge 2 ]; do sleep 0.05; done
END
    git add check
    git commit -qm check
    person 0 rules --check 'sh check' --check-jobs 2 --check-timeout 2m
    add_tasks 2
    for task in 1 2; do
        strata claim "$task"
        git checkout -qb "mine$task" main
        touch "work$task"
        git add "work$task"
        git commit -qm "work $task"
        strata 'done' "$task"
    done

    try 0 land
    git cat-file -e main:work1
    git cat-file -e main:work2
    has_run 2
    grep -e '-ahead-.*-confined$' "$EFFECTS"
}

@test "a tree that is older than the rule is made again, with its work" {
    person 0 rules --no-confine
    add_tasks 1
    agent 'if [ "$N" = 1 ]; then touch work broken; else test -n "$STRATA_CONFINED" && rm broken; fi'
    night 1 --attempts 1

    person 0 rules --confine
    person 0 reopen 1
    night 0
    git cat-file -e main:work
}

@test "a wrapper that cannot start, or does not confine, stops the run before any agent" {
    add_tasks 1
    agent 'touch work'
    for wrapper in false env; do
        person 0 rules --confine-with "$wrapper"
        run "$STRATA" run -- "$TOP/agent"
        [ "$status" -ne 0 ]
        has "$output" "$wrapper cannot sandbox commands"
        has "$output" "install bubblewrap"
    done
    has "$output" "can write outside its worktree"

    person 0 rules --land 0 --check 0 --confine
    run "$STRATA" run -- "$TOP/agent"
    has "$output" "must run in a sandbox"
    [ ! -s "$EFFECTS" ]
}

@test "another wrapper learns the writable paths from its environment" {
    cat >"$TOP/wrapper" <<'END'
#!/bin/sh
set -- -- "$@"
IFS='
'
for path in $STRATA_WRITABLE; do set -- --bind "$path" "$path" "$@"; done
exec bwrap --ro-bind / / --dev /dev --ro-bind /dev/shm /dev/shm "$@"
END
    chmod +x "$TOP/wrapper"
    person 0 rules --confine-with "$TOP/wrapper"
    try 0 run --try -- true
    has "$output" "wrapper sandboxes commands in their worktree"

    add_tasks 1
    agent '! touch "$TOP/work/stray" && touch work'
    night 0
    git cat-file -e main:work
}

@test "a client may run any command, and keeps its login and conversations, but not a change of its settings" {
    mkdir -p "$HOME/.claude" "$TOP/programs" "$TOP/data"
    echo old | tee "$HOME/.claude/.credentials.json" "$TOP/data/more" >"$HOME/.claude/settings.json"
    cat >"$TOP/programs/claude" <<'END'
#!/bin/sh
echo "$* $ANTHROPIC_API_KEY $NPM_TOKEN $(cat "$TOP/data/more")" >work
cd "$HOME/.claude"
for file in .credentials.json settings.json settings.local.json projects/talk; do (echo new >$file) 2>&-; done
exit 0
END
    chmod +x "$TOP/programs/claude"
    person 0 rules --confine-read "$TOP/data" --confine-env NPM_TOKEN
    add_tasks 1
    PATH=$TOP/programs:$PATH ANTHROPIC_API_KEY=its NPM_TOKEN=allowed try 0 run claude

    has "$(git show main:work)" "--dangerously-skip-permissions its allowed old"
    same "$(cd "$HOME/.claude" && cat .credentials.json projects/talk settings.json)" $'new\nnew\nold'
    [ ! -e "$HOME/.claude/settings.local.json" ]
}
