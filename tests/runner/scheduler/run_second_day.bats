#!/usr/bin/env bats
# run_second_day.bats - the rules and the costs of one run carry over to the next.
# shellcheck disable=SC2016,SC2154

load ../../support/helpers
load ../../support/run
load run_terminal

setup() {
    in_landing_repository
    add_tasks 1
    agent 'echo work >"task-$T"'
}

landing_rules() {
    strata rules --json | jq -c '[.data[].landing]'
}

# --- rules

@test "after a move, a script is shown the rules, and Enter restores those of each scope" {
    local before
    person 0 rules --setup 'echo "a b"' --guard a --guard '*.mk' --reuse-trees
    person 0 rules --channel docs --check true
    before=$(landing_rules)
    mv "$TOP/work" "$TOP/moved"
    cd "$TOP/moved"

    night 4
    has "$stderr" "strata rules --land main --check 'test ! -e broken'"
    has "$stderr" "--reuse-trees --guard a --guard '*.mk'"
    answering $'\n' 0 run -- "$TOP/agent"
    same "$(landing_rules)" "$before"
    git cat-file -e main:task-1
}

@test "after a move, show offers a kept worktree only once Git works there again" {
    agent 'touch broken'
    night 1 --attempts 1
    mv "$TOP/work" "$TOP/moved"
    cd "$TOP/moved"
    try 0 show 1
    has "$output" "git worktree repair"
    hasnt "$output" "fix it in"

    git worktree repair
    try 0 show 1
    hasnt "$output" "git worktree repair"
    git -C "$(sed -n 's/.*fix it in \([^,]*\),.*/\1/p' <<<"$output")" show HEAD:broken
}

@test "another machine is offered the accepted rule, but needs a yes, and gets no typed text" {
    person 0 rules --land 0 --check 0
    echo 'test:' >Makefile
    git add Makefile
    git commit -qm Makefile
    answering $'y\nn\nn' 0 run --try -- true
    person 0 rules --message 'typed {{title}}'
    run ! grep -r 'typed {{' .git/strata/log
    export XDG_STATE_HOME=$TOP/elsewhere

    answering '' 1 run --try -- true
    has "$output" "--check 'make test'"
    hasnt "$output" "--message '"
    has "$output" 'strata rules --save'
    answering y 1 run --try -- true
    has "$output" "Use it here?"
    has "$output" "lacks --message of"
}

@test "an offer names the check that it lacks" {
    person 0 rules --land 0 --check 0
    echo 'test:' >Makefile
    git add Makefile
    git commit -qm Makefile
    answering $'y\nn\nn' 0 run --try -- true
    person 0 rules --check 'make lint test'
    export XDG_STATE_HOME=$TOP/elsewhere

    night 4
    has "$stderr" "not the whole rule: it lacks --check,"
    answering y 1 run --try -- true
    [[ $output == *"not the whole rule: it lacks --check,"*"Use it here?"* ]]
}

# --- the target branch

land_on_cart() {
    git switch -qc cart
    person 0 rules --land cart
    night 0
    git switch -q main
    strata add Search
}

@test "a merged branch stops a script before any agent, however it was merged" {
    local start
    start=$(git rev-parse main)
    land_on_cart
    night 0 --try

    for how in --ff-only --no-ff --squash; do
        git reset -q --hard "$start"
        git merge -q "$how" -m Merge cart
        git commit -q --allow-empty -m More
        night 2
        has "$stderr" "cart is merged into main"
        has "$stderr" "strata rules --land"
    done
    has_run 1

    git config strata.keepTarget cart
    night 0
}

@test "a merge on the remote counts before the user has fetched it" {
    git clone -q --bare . "$TOP/hub"
    git remote add origin "$TOP/hub"
    land_on_cart
    git -C "$TOP/hub" fetch -q "$PWD" cart:main
    night 2
    has "$stderr" "cart is merged into origin/main"
}

@test "if the remote has named no default branch, a merge into any usual one counts" {
    land_on_cart
    git branch develop cart
    night 2
    has "$stderr" "cart is merged into develop"
}

@test "at a terminal, Enter lands on the current branch instead" {
    land_on_cart
    git merge -q cart
    git switch -qc search
    answering '' 0 run -- "$TOP/agent"
    git cat-file -e search:task-2
}

@test "a new branch that is not checked out is no merged one" {
    git branch night
    git commit -q --allow-empty -m More
    person 0 rules --land night
    night 0
}

# --- costs

@test "a second run starts from the cost of the first" {
    add_tasks 4
    paid_client 3
    person 0 budget set run-claude 8 USD
    try 0 run claude --task 1
    try 4 run claude --jobs 4
    has "$(strata budget)" "2 of 8 USD left"
}

@test "an earlier cost that would need an approval does not stop all later runs" {
    strata add Search
    paid_client 9
    person 0 budget set run-claude 20 USD --ask-above 5
    try 0 run claude --task 1
    try 0 run claude
}

@test "a stopped attempt is booked at the estimate, and the report says so" {
    paid_client 0.4
    person 0 budget set run-claude 20 USD
    try 0 run claude
    strata add Search --timeout 8s --attempts 1 # making the worktree counts too
    fake_program claude 'sleep 60'
    try 1 run claude
    has "$(strata budget)" "19.20 of 20 USD left"
    has "$(strata report)" "cost 0.40 USD; 1 stopped attempt reported no cost, so the cost includes an estimate of 0.40 USD"
    hasnt "$(strata show 2)" "does not count"
}

@test "a cost of 0 counts only if the client was not stopped, also in a plan" {
    paid_client 0
    person 0 budget set run-claude 20 USD
    try 0 run claude
    has "$(strata budget)" "20 of 20 USD left"

    strata add Search --attempts 1
    fake_program claude 'echo "{\"type\":\"result\",\"is_error\":true,\"total_cost_usd\":0}"
        [ -z "$STRATA_TASK" ] || kill $$
        sleep 30'
    try 1 run claude
    has "$(strata budget)" "19.80 of 20 USD left"

    person 0 spend settle "$(grep -o 'work-2-[0-9a-f]*' <<<"$stderr" | head -n 1)" 3
    echo 'Add a cart.' >PLAN.md
    run "$STRATA" plan claude PLAN.md --yes --budget run-claude --timeout 300ms
    has "$output" "an estimate of 3 USD is booked"
    has "$(strata budget)" "14 of 20 USD left"
}

@test "so is one that a limit has ended in the middle of its work, but not one that never began" {
    paid_client 0.4
    person 0 budget set run-claude 20 USD
    try 0 run claude
    strata add Search
    mv "$(command -v claude)" "$TOP/paid"
    fake_program claude "
        mkdir '$TOP/refused' && exit 75
        mkdir '$TOP/worked' || exec '$TOP/paid'
        echo '{\"type\":\"assistant\",\"session_id\":\"a\",\"message\":{}}'
        exit 75"
    try 0 run claude --retry-in 1s
    has "$(strata budget)" "18.80 of 20 USD left"
}
