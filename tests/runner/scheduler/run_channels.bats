#!/usr/bin/env bats
# run_channels.bats - each project has its landing rules in a channel, and each task gets those of its project.
# shellcheck disable=SC2016,SC2154

load ../../support/helpers
load ../../support/run

setup() {
    in_landing_repository
    mkdir api web
    echo fine | tee api/code >web/code
    git add api web
    git commit -q -m Projects
    person 0 rules --land 0 --check 0
    for project in api web; do
        person 0 rules --channel $project --land main --folder $project --check '! grep BROKEN code'
    done
}

channels_are() {
    same "$(strata list --all --json | jq -r '.data | sort_by(.seq) | map(.channel) | join(",")')" "$1"
}

plans() { # plans STATUS TASKS
    echo "{\"tasks\": [$2]}" >"$TOP/answer"
    try "$1" plan PLAN.md --yes -- sh -c "cat >'$TOP/prompt'; cat '$TOP/answer'"
}

@test "an added task inherits the channel, unless its agent names one" {
    strata add orders --channel api
    agent 'echo work >"task-$T"
        [ "$T" != 1 ] || { "$S" add paging; "$S" add form --channel web; }
        [ "$T" != 2 ] || echo BROKEN >>code'
    night 1 --attempts 1
    channels_are api,api,web
    states_are done,failed,done
}

@test "a task without a channel waits, and the others go on" {
    strata add lost
    strata add orders --channel api
    strata add notes
    person 0 rules --task 3 --land none
    agent 'echo work >"task-$T"'
    night 1
    same "$(xargs <"$EFFECTS")" "2 3"
    has "$(strata pending)" "Which project"

    strata update 1 --channel web
    person 0 reply 1 --text web
    night 0
    git cat-file -e main:web/task-1
}

@test "a task that an agent adds from a worktree does not edit the checkout" {
    strata add orders
    strata add notes --channel docs
    person 0 rules --task 1 --land main --check true
    agent 'echo work >"task-$T"
        [ "$T" != 1 ] || "$S" add paging --channel docs
        [ "$T" != 2 ] || "$S" add index'
    night 1 --jobs 1
    same "$(sort "$EFFECTS" | xargs)" "1 2 4"
    has "$(strata pending)" "An agent in a worktree added it"
}

@test "an added task waits if it lacks the guards of its author's task" {
    strata add orders --channel api
    person 0 rules --channel api --guard Makefile
    person 0 rules --task 1 --guard code
    agent 'echo work >"task-$T"
        [ "$T" != 1 ] || { "$S" add paging; echo "- [ ] sorting" | "$S" import -; }
        [ "$T" != 3 ] || "$S" add index'
    night 1
    same "$(xargs <"$EFFECTS")" 1
    has "$(strata pending)" "The agent of task 1 added it"

    person 0 rules --task 2 --guard code
    person 0 rules --task 3 --guard none
    person 0 reply 2 --text yes
    person 0 reply 3 --text yes
    night 0
    states_are done,done,done,done
}

@test "an added task needs no answer if it has the same guards, or those of its own project" {
    strata add orders --channel api
    person 0 rules --channel api --guard code
    person 0 rules --channel web --guard Makefile
    agent 'echo work >"task-$T"
        [ "$T" != 1 ] || { "$S" add paging; "$S" add form --channel web; }'
    night 0
    states_are done,done,done
}

@test "a task that an agent imports inherits the channel" {
    strata add orders --channel api
    agent 'echo work >"task-$T"
        [ "$T" != 1 ] || echo "- [ ] paging" | "$S" import -'
    night 0
    channels_are api,api
}

@test "a subtask without a channel has the rules of its group's channel" {
    strata add shop --group --channel web
    strata add form --parent 1 --channel default
    agent 'echo work >"task-$T"'
    night 0
    git cat-file -e main:web/task-2
}

@test "a subtask gets its group's channel, and moves with the group" {
    strata add shop --group --channel web
    strata add forms --group --parent 1
    strata add login --parent 2
    strata add orders --parent 1 --channel docs
    strata add finding --parent 3
    channels_are web,web,web,docs,default
    try 0 next -c web --json
    json '.data.seq == 3'

    try 4 update 1 --channel api
    channels_are web,web,web,docs,default
    person 0 update 1 --channel api
    channels_are api,api,api,docs,default
    person 0 update 1 --channel ""
    channels_are default,default,default,docs,default
}

@test "an imported subtask gets its group's channel, and moves with the group" {
    printf '%s\n' '- [ ] [channel:one] shop' '  - [ ] login' '  - [ ] [channel:docs] notes' >"$TOP/plan.md"
    strata import "$TOP/plan.md"
    channels_are one,one,docs

    sed -i 's/:one/:two/' "$TOP/plan.md"
    echo '  - [ ] logout' >>"$TOP/plan.md"
    strata import "$TOP/plan.md"
    channels_are two,two,docs,two
    try 0 import "$TOP/plan.md" --json
    json '.data.records == 0'
}

@test "plan takes a task's channel from the model, or else from its files" {
    printf 'Add orders.\nAdd a form.\nWrite notes.\n' >PLAN.md
    person 0 rules --channel free --land none
    first='{"id": "a", "title": "Orders", "lines": "1"'
    rest='{"id": "b", "title": "Form", "lines": "2", "files": ["web/form"]},
        {"id": "c", "title": "Notes", "lines": "3", "files": ["web/x", "webs/y"]}'
    plans 2 "$first, \"channel\": \"free\"}, $rest"
    has "$stderr" "not in the list of channels"

    plans 0 "$first, \"channel\": \"api\"}, $rest"
    has "$output" "channel api"
    has "$(cat "$TOP/prompt")" '- `api`; folder: api'
    channels_are api,web,default

    sed -i.old 's/orders/paged orders/' PLAN.md
    plans 0 "$first}, $rest"
    channels_are api,web,default
}

@test "a dependency that lands in another repository is not called missing" {
    git init -q --bare "$TOP/lib.git"
    git push -q "$TOP/lib.git" "$(git commit-tree -m Library "$(git mktree </dev/null)"):refs/heads/main"
    git remote add -f lib "$TOP/lib.git"
    person 0 rules --channel lib --land lib/main --check true
    strata add option --channel lib
    strata add use --channel api --after 1
    agent "cat >'$TOP/prompt'; echo work >task-\$T"
    night 0 --task 1
    try 0 show 2 --json
    json '.data.missing_commits // [] | length == 0'
    hasnt "$(strata show 2 2>&1)" "git merge"

    night 0
    hasnt "$output $stderr $(cat "$TOP/prompt")" "missing from"
}

@test "nor is one on the main branch of another repository with the same ledger" {
    git init -q --bare "$TOP/ledger.git"
    git remote add ledger "$TOP/ledger.git"
    strata add option --channel api
    strata add use --channel app --after 1
    person 0 coordinator move --to-remote ledger --yes
    agent 'echo work >"task-$T"'
    night 0 --task 1
    strata sync

    git init -q -b main "$TOP/app"
    cd "$TOP/app"
    git commit -q --allow-empty -m App
    git remote add ledger "$TOP/ledger.git"
    strata init
    person 0 rules --channel app --land main --check true
    night 0 --channel app
    hasnt "$output $stderr" "missing from"
}
