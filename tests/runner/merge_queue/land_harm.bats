#!/usr/bin/env bats
# Credentials, secrets and links out of the repository wait for an operator, and reach no remote before.
# shellcheck disable=SC2016,SC2154,SC2030,SC2031

load ../../support/helpers
load ../../support/run
load ../../support/confined

setup() {
    in_landing_repository
    export KEY=ghp_"x7Kq2mZ9vB4nR8tY1cW5eJ3hL6pD0sFgA2uX" OLD=ghp_"Zr5Tn8Vb1Qm4Xc7Lk0Jh3Gd6Sa9Pw2Ey5Ui8"
    echo "$OLD" >fixture
    echo PORT=1 >.env.test
    echo node_modules/ >.gitignore
    git add -A && git commit -qm more
    git init -q --bare ../hub.git
    git remote add origin ../hub.git
    git push -q origin main
    person 0 rules --land origin/main
}

# Also in objects that no ref reaches any more.
remote_has_key() {
    git -C ../hub.git cat-file --batch-all-objects --batch | grep -aqF "$KEY"
}

remote_lacks_key() {
    ! remote_has_key
}

held() {
    strata pending --json | jq -r '[.data.cases[] | select(.kind == "guarded") | "\(.subject) \(.evidence.files)"] | sort[]'
}

@test "each kind waits, and lands after approval" {
    person 0 rules --guard cart.js
    add_tasks 4
    agent 'case $T in
        1) echo "token = \"$KEY\"" >cart.js ;;
        2) echo PASSWORD=cat >.env ;;
        3) touch work; git add work; git commit -qm "Use $KEY" ;;
        4) ln -s ../data data ;;
        esac'
    night 1
    same "$(held)" "1 cart.js (a GitHub token), cart.js
2 .env (named like credentials)
3 a commit message (a GitHub token)
4 data (a link out of the repository)"
    remote_lacks_key
    hasnt "$(strata pending --json)" "$KEY"

    person 0 accept 1 --guarded
    person 0 reject 2 --guarded "Use the environment."
    strata land || true
    remote_has_key
    agent 'rm .env; touch other'
    night 1
    states_are done,done,landing,landing
    same "$(git log --format=%h origin/main -- .env)" ""
}

@test "a secret that a later commit removes does not land or leave, with each method" {
    agent 'echo "$KEY" >work$T; git add .; git commit -qm first; echo clean >work$T; git commit -qam second; $S done $T'
    for method in rebase merge squash; do
        person 0 rules --method "$method"
        add_tasks 1
        night 0 --attempts 1
    done
    remote_lacks_key
}

@test "a sandboxed agent's secret is not pushed either" {
    needs_bubblewrap
    mkdir "$TOP/home"
    HOME=$TOP/home
    person 0 rules --land origin/main --check true --confine --confine-write "$EFFECTS"
    add_tasks 1
    agent "echo $KEY >cart.js; git add .; git commit -qm cart; \$S done \$T"
    night 1
    has "$(held)" "cart.js (a GitHub token)"
    remote_lacks_key
}

@test "a copy of an included password goes back to the agent, and a template lands" {
    printf '%s\n' .env database.yml | tee -a .gitignore >.worktreeinclude
    echo TEST_KEY=well-known >defaults
    git add -A && git commit -qm include && git push -q origin main
    KEY=correcthorse9
    printf '%s\n' "DB_PASSWORD=$KEY" TEST_KEY=well-known HOST=localhost >.env
    echo "  password: $KEY" >database.yml
    add_tasks 3
    agent 'case $T in
        1) cp .env .env.example; git add .; git commit -qm example; $S done $T ;;
        2) cp database.yml database.yml.bak; echo >database.yml ;;
        3) sed "/PASSWORD/s/=.*/=/" .env >.env.example ;;
        esac; true'
    night 1 --attempts 1
    states_are failed,failed,done
    has "$(fields reason)" "database.yml.bak has a password or key from a private file"
    remote_lacks_key
}

@test "a secret under Git LFS waits too" {
    git lfs install --local >/dev/null || skip "needs git-lfs"
    git lfs track '*.csv' && git add -A && git commit -qm lfs && git push -q origin main
    add_tasks 1
    agent 'echo "ann,$KEY" >users.csv'
    night 1
    same "$(held)" "1 users.csv (a GitHub token)"
    same "$(grep -rlF "$KEY" ../hub.git)" ""
}

@test "harmless work lands at once, without a link to the user's packages" {
    add_tasks 1
    agent 'ln -s "$TOP/work/node_modules" node_modules; mkdir sub; ln -s ../file sub/link; cp fixture sub/copy
        echo TOKEN= >.env.example; echo PORT=2 >.env.test; echo code >secrets.py; echo "password: \"Str0ng""P@ss!\"" >a.test.js'
    night 0 --attempts 1
    same "$(git diff --name-only main origin/main | xargs)" ".env.example .env.test a.test.js secrets.py sub/copy sub/link"
}
