#!/usr/bin/env bats
# confined_home.bats - a confined tree hides the home and has its own Git, but work there goes as it does elsewhere.
# shellcheck disable=SC2016,SC2154,SC2030,SC2031,SC2088

load ../../support/helpers
load ../../support/run
load ../../support/confined

setup() {
    needs_bubblewrap
    in_landing_repository
    export HOME=$TOP/home GIT_CONFIG_GLOBAL=$TOP/home/.gitconfig
    mkdir "$HOME"
    person 0 rules --land main --check true --confine --confine-write "$EFFECTS"
    add_tasks 1
}

noting_hook() { # noting_hook PATH
    mkdir -p "$(dirname "$1")"
    printf '#!/bin/sh\necho "%s has run" >>"$EFFECTS"\n' "$(basename "$1")" >"$1"
    chmod +x "$1"
}

@test "hooks run from a folder in the home, which an included file names" {
    noting_hook "$HOME/hooks/pre-commit"
    noting_hook "$HOME/dotfiles/linked"
    ln -s ../dotfiles/linked "$HOME/hooks/commit-msg"
    git config --file "$HOME/more" core.hooksPath '~/hooks'
    git config --global include.path '~/more'
    try 0 run --try -- true
    : >"$EFFECTS"

    agent 'touch work'
    night 0
    same "$(grep 'has run' "$EFFECTS" | sort -u)" $'linked has run\npre-commit has run'
}

@test "a hook runs through links into the home, and shows nothing else there" {
    noting_hook "$HOME/dotfiles/scan"
    touch "$HOME/dotfiles/private"
    ln -s dotfiles/scan "$HOME/scan"
    ln -s "$HOME/scan" .git/hooks/pre-commit
    try 0 run --try -- true
    : >"$EFFECTS"

    agent 'test ! -e "$HOME/dotfiles/private" && touch work'
    night 0
    grep -x 'scan has run' "$EFFECTS"
}

@test "a program on the PATH runs through a link into the home, with its virtual environment" {
    noting_hook "$HOME/tools/scanner/bin/scanner"
    mkdir "$HOME/bin"
    touch "$HOME/tools/scanner/pyvenv.cfg" "$HOME/tools/private"
    ln -s ../tools/scanner/bin/scanner "$HOME/bin"
    PATH=$HOME/bin:$PATH
    agent 'cd ~/tools && scanner && test -e scanner/pyvenv.cfg && test ! -e private && cd - && touch work'
    night 0 --attempts 1
    grep -x 'scanner has run' "$EFFECTS"
}

@test "Strata's notes in a worktree follow no link into the home" {
    echo mine >"$HOME/private"
    person 0 rules --setup 'for note in setup checked included; do ln -sf ~/private .git/strata-$note; done'
    agent 'touch work'
    night 0 --attempts 1
    same "$(cat "$HOME/private")" mine
}

@test "a branch of the agent's further worktree outlives the sandbox" {
    agent 'touch work; git worktree add -qb side /tmp/side; cd /tmp/side; echo aside >aside; git add aside; git commit -qm aside'
    night 0 --attempts 1
    same "$(git show "$(strata show 1 | grep -om1 'strata/left-1-[0-9a-f]*'):aside")" aside
}

@test "settings that depend on the project's place hold" {
    unset GIT_AUTHOR_NAME GIT_AUTHOR_EMAIL
    echo scratch >"$HOME/ignored"
    git config --file "$HOME/of-work" user.name 'Ann \ "at; work" B'
    git config --file "$HOME/of-work" user.email work@example.invalid
    git config --file "$HOME/of-work" core.excludesFile '~/ignored'
    git config --file "$HOME/of-work" filter.a.b.clean 'tr a-z A-Z'
    git config --global "includeIf.gitdir:$(pwd -P)/.path" '~/of-work'
    echo 'work filter=a.b' >.git/info/attributes

    agent 'echo loud >work; touch scratch'
    night 0
    same "$(git log -1 --format='%an %ae' main)" 'Ann \ "at; work" B work@example.invalid'
    same "$(git show --format= --name-only main)" work
    same "$(git show main:work)" LOUD
}

@test "a trial that lacks a hidden file names the option that shows it" {
    echo .env | tee .worktreeinclude >>.git/info/exclude
    touch "$HOME/real.env"
    ln -s "$HOME/real.env" .env
    person 0 rules --check 'cat .env'
    try 1 run --try -- true
    has "$output" --confine-read

    person 0 rules --confine-read "$HOME/real.env"
    try 0 run --try -- true
}

@test "variables with a password are removed" {
    export MYSQL_PWD=hush SSHPASS=hush DATABASE_URL=postgres://ann:hush@db.invalid/shop
    export PLAIN_URL=http://ann@db.invalid:80/a:b@c
    agent 'env | grep -e =hush -e :hush@ -e ^PLAIN_URL= >work'
    night 0
    same "$(git show main:work)" "PLAIN_URL=$PLAIN_URL"
}

@test "work lands that an agent has committed on its copy of the target" {
    add_tasks 2
    agent 'set -e
        git checkout -q main; touch "work$T"; git add .; git commit -qm "work $T"
        [ "$T" != 2 ] || { git branch side; git reset -q --hard HEAD~; git checkout -q side; }
        [ "$T" != 3 ] || $S done $T 2>&1 | grep "just end"'
    night 0 --attempts 1
    same "$(git ls-tree --name-only main | grep work | xargs)" "work1 work2 work3"
}

@test "diff shows the work of a failed task, whose tree can then be removed" {
    agent 'git checkout -q main; echo one >first; git add first; git commit -qm first; echo two >second; exit 1'
    night 1 --attempts 1
    same "$(strata diff 1 | grep '^+[a-z]' | xargs)" "+one +two"

    rm -rf "$HOME"/.local/state/strata/trees/*/1
    git branch -D strata/task-1
    person 0 reopen 1
    agent 'touch work'
    night 0
    same "$(git ls-tree --name-only main first work)" work
}
