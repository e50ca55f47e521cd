#!/usr/bin/env bats
# plan_clones.bats - two clones share one plan, with the ledger on their remote.
# shellcheck disable=SC2016,SC2154

load ../../support/helpers
load ../../support/remote_ledger

setup_file() {
    make_hub
}

setup() {
    two_clones
    publish "$SHOP"
}

teardown() {
    end_clones
}

SHOP=$'# Shop\n## Cart\nKeep a cart.'
CART='{"id":"a","title":"Cart","lines":"2-3"}'
OTHER_WORDS='{"id":"x","title":"Keep a shopping cart","lines":"2-3"}'
SEARCH='{"id":"b","title":"Search","lines":"4-5"}'

publish() { # publish PLAN
    echo "$1" >PLAN.md
    git add PLAN.md
    git commit -qm Plan
    git push -q
}

# Plans $FILE. The model first runs $MEANWHILE.
plan() { # plan STATUS TASKS [OPTION...]
    try "$1" plan "${FILE:-PLAN.md}" --yes "${@:3}" -- sh -c 'cat >/dev/null; eval "$2" >&2; echo "$1"' sh \
        "{\"common\":\"1\",\"tasks\":[$2]}" "${MEANWHILE:-}"
}

tasks_are() {
    same "$(strata list --all --json | jq -r '[.data[] | "\(.title) \(.state)"] | sort | join(", ")')" "$1"
}

pull_on() { # pull_on CLONE
    on "$1"
    git pull -q
}

offline() { # offline COMMAND...
    mv "$TOP/hub" "$TOP/away"
    "$@"
    mv "$TOP/away" "$TOP/hub"
}

@test "a plan reaches the other clone without a sync, and is not made twice" {
    plan 0 "$CART"
    pull_on b
    plan 0 "$OTHER_WORDS"
    has "$stderr" "has not changed since it was split"
    tasks_are "Cart ready"
}

@test "a clone whose model is slower adds nothing" {
    pull_on b
    echo "{\"common\":\"1\",\"tasks\":[$CART]}" >"$TOP/answer"
    MEANWHILE='cd "$TOP/a" && "$STRATA" plan PLAN.md --yes -- sh -c "cat >/dev/null; cat $TOP/answer"' \
        plan 0 '{"id":"x","title":"One","lines":"2"},{"id":"y","title":"Two","lines":"3"}'
    has "$stderr" "was planned on a meanwhile"
    tasks_are "Cart ready"
}

@test "a clone that plans while the other one pushes waits for it" {
    pull_on b
    on a
    echo "{\"common\":\"1\",\"tasks\":[$OTHER_WORDS]}" >"$TOP/answer"
    on_next_pushes 'cd "$TOP/b" && "$STRATA" plan PLAN.md --yes -- sh -c "cat >/dev/null; cat $TOP/answer" >&2
        cd "$TOP/a" && push'
    plan 0 "$CART"
    tasks_are "Keep a shopping cart ready"
}

@test "an old or diverged file is refused, and the advice is to pull" {
    plan 0 "$CART"
    pull_on b
    on a
    publish "$SHOP"$'\n## Search\nSearch the products.'
    plan 0 "$CART,$SEARCH"

    on b
    try 0 run --try -- true
    has "$stderr" 'run `git pull`'
    hasnt "$stderr" "strata plan"
    plan 3 "$CART"
    has "$stderr" "is older than the version that was split on a"
    echo "Keep it for a week." >>PLAN.md
    plan 3 '{"id":"a","title":"Cart","lines":"2-4"}'
    tasks_are "Cart ready, Search ready"

    git checkout -q PLAN.md
    git pull -q
    git revert --no-edit HEAD
    plan 0 "$CART"
    tasks_are "Cart ready, Search cancelled"
}

@test "a version that was never committed is not undone, unless the user says so" {
    pull_on b
    on a
    printf '## Search\nSearch the products.\n' >>PLAN.md
    plan 0 "$CART,$SEARCH"
    on b
    plan 3 "$CART"
    plan 0 "$CART" --same-plan
    tasks_are "Cart ready, Search cancelled"
}

@test "a later commit of the planner's author may drop a task, but not one's own" {
    pull_on b
    on a
    printf '## Search\nSearch the products.\n' >>PLAN.md
    plan 0 "$CART,$SEARCH"
    GIT_COMMITTER_DATE="$(($(date +%s) + 60)) +0000"
    export GIT_COMMITTER_DATE
    GIT_AUTHOR_EMAIL=ann@example.org publish "$SHOP Soon."

    on b
    echo "$SHOP Later." >PLAN.md
    git commit -qam Mine
    plan 3 "$CART"

    git reset -q --hard HEAD~
    git pull -q
    plan 0 "$CART"
    has "$(strata list --all)" "cancelled"
}

@test "offline, both plan and say so; a run then holds the second task, once" {
    pull_on b
    mv "$TOP/hub" "$TOP/away"
    plan 0 "$OTHER_WORDS" --wait 1s
    has "$stderr" "may be out of date"
    has "$stderr" "other clones do not have this yet"
    try 0 report --wait 100ms
    has "$stderr" "the last fetch was"
    mv "$TOP/away" "$TOP/hub"
    on a
    plan 0 "$CART"
    on b
    try 0 sync

    try 1 run -- true
    has "$output$stderr" "it was planned twice"
    tasks_are "Cart done, Keep a shopping cart held"
    strata update "$(strata list --json | jq -r '.data[0].seq')" --state open
    try 0 run -- true
}

@test "tasks that arrive during a run are held before they begin" {
    pull_on b
    offline plan 0 "$OTHER_WORDS" --wait 1s
    on a
    plan 0 "$CART"
    try 1 run -- sh -c 'echo built >>"$EFFECTS"; env -i PATH="$PATH" "$STRATA" -C "$TOP/b" sync'
    same "$(cat "$EFFECTS")" built
    tasks_are "Cart done, Keep a shopping cart held"
}

takes_no_double() { # takes_no_double COMMAND...
    pull_on b
    offline plan 0 "$OTHER_WORDS" --wait 1s
    on a
    plan 0 "$CART"
    try 0 claim 1
    on b
    strata add Other --priority 4
    try 0 sync
    STRATA_AGENT=bob try 0 "$@"
    has "$stderr" "it was planned twice"
    tasks_are "Cart claimed, Keep a shopping cart held, Other claimed"
}

@test "next passes over a task whose lines another agent has taken" {
    takes_no_double next
}

@test "wait passes over a task whose lines another agent has taken" {
    takes_no_double wait --wait 10s
}

@test "two offline tasks with the same title count as one, which is built" {
    pull_on b
    offline plan 0 "$CART" --wait 1s
    on a
    plan 0 "$CART"
    on b
    try 0 sync
    try 0 run -- true
    tasks_are "Cart done"
}

@test "a task that was planned twice is built once after a further split too" {
    pull_on b
    offline plan 0 "$OTHER_WORDS" --wait 1s
    on a
    plan 0 "$CART"
    try 0 claim 1
    on b
    try 0 sync
    publish "$SHOP"$'\n## Search\nSearch the products.'
    plan 0 "$CART,$SEARCH"
    same "$(strata list --json | jq -r '.data[] | select(.state == "ready") | .title')" Search
}

@test "a slower clone adds nothing for the same text under another name" {
    pull_on b
    git mv PLAN.md SHOP.md
    echo "{\"common\":\"1\",\"tasks\":[$CART]}" >"$TOP/answer"
    FILE=SHOP.md MEANWHILE='cd "$TOP/a" && "$STRATA" plan PLAN.md --yes -- sh -c "cat >/dev/null; cat $TOP/answer"' \
        plan 0 "$OTHER_WORDS"
    has "$stderr" "the same PLAN.md was planned on a meanwhile"
    tasks_are "Cart ready"
}

@test "the same text under another name is held if it was planned offline, but not with --new-plan" {
    pull_on b
    git mv PLAN.md SHOP.md
    FILE=SHOP.md offline plan 0 "$OTHER_WORDS" --wait 1s
    on a
    plan 0 "$CART"
    on b
    try 0 sync
    cp SHOP.md AGAIN.md
    FILE=AGAIN.md plan 0 '{"id":"z","title":"Once more","lines":"2-3"}' --new-plan
    try 1 run -- true
    tasks_are "Cart done, Keep a shopping cart held, Once more done"
}

@test "an old file is refused after its plan has moved, however much has changed" {
    plan 0 "$CART"
    pull_on b
    on a
    git mv PLAN.md SHOP.md
    printf '## Search\nSearch the products.\n' >>SHOP.md
    FILE=SHOP.md plan 0 "$CART,$SEARCH"
    on b
    plan 3 "$CART"
    has "$stderr" "PLAN.md here is older than the version that was split as SHOP.md on a"

    on a
    sed -i 's/Keep a cart/Let each customer fill a basket/' SHOP.md
    FILE=SHOP.md plan 0 "$CART,$SEARCH"
    git commit -qam Move
    git push -q
    on b
    plan 3 "$CART"
    git pull -q
    git mv SHOP.md PLAN.md
    echo "Sort them." >>PLAN.md
    plan 0 "$CART"',{"id":"b","title":"Search","lines":"4-6"}'
    tasks_are "Cart ready, Search ready"
}

@test "an old plan on standard input is refused, unless this clone has split the newer one" {
    local newer=$SHOP$'\n## Search\nSearch the products.'
    FILE=- plan 0 "$CART" <<<"$SHOP"
    FILE=- plan 0 "$CART,$SEARCH" <<<"$newer"
    on b
    FILE=- plan 3 "$CART" <<<"$SHOP"
    has "$stderr" 'run `git pull`'
    on a
    FILE=- plan 0 "$CART" <<<"$SHOP"
    tasks_are "Cart ready, Search cancelled"
}

@test "an old export is refused only if it is in Git, and another clone has imported the newer one" {
    echo '[{"id":"j1","title":"Red"}]' >tasks.json
    git add tasks.json
    git commit -qm Red
    git push -q
    try 0 import tasks.json
    pull_on b
    on a
    sed -i s/Red/Blue/ tasks.json
    git commit -qam Blue
    git push -q
    try 0 import tasks.json

    on b
    try 3 import tasks.json
    has "$stderr" 'run `git pull`'
    tasks_are "Blue ready"

    on a
    git reset -q --hard HEAD~
    try 0 import tasks.json
    has "$stderr" "is older than"
    tasks_are "Red ready"

    try 0 import - <<<'[{"id":"k1","title":"Oak"}]'
    try 0 import - <<<'[{"id":"k1","title":"Oak","priority":1}]'
    on b
    try 0 import - <<<'[{"id":"k1","title":"Oak"}]'
    has "$stderr" "this text is older than the version that was imported on a"
}

@test "import, report and pending see the other clone, also after a run of their own" {
    strata add First
    try 0 run -- true
    on b
    printf -- '- [ ] Second\n- [ ] Third\n' >list.md
    try 0 import list.md
    on a
    try 0 pending
    tasks_are "First done, Second ready, Third ready"

    on b
    try 1 run --attempts 1 -- sh -c '[ "$STRATA_TASK_TITLE" = Second ]'
    on a
    try 0 report
    has "$output" "other replicas have ended 2 newer tasks: strata report --since"
    try 0 report --since 1h
    has "$output" "2 tasks done, 1 failed"
}

@test "undo finds a task that the other clone has landed, and tells that clone" {
    local target
    target=$(git rev-parse --abbrev-ref '@{upstream}')
    person 0 rules --land "$target"
    strata add Cart
    try 0 run -- touch cart
    on b
    try 0 sync
    person 0 rules --land "$target"
    strata add Search
    try 0 run -- touch search

    local task
    task=$(strata list --all --json | jq -r '.data[] | select(.title == "Search") | .seq')
    on a
    person 0 undo "$task" --drop --no-land
    on b
    try 0 pending
    has "$(strata list)" "Undo task"
}

@test "two clones that undo a task at the same time add one revert" {
    local target
    target=$(git rev-parse --abbrev-ref '@{upstream}')
    person 0 rules --land "$target"
    strata add Cart
    try 0 run -- touch cart
    on b
    try 0 sync
    person 0 rules --land "$target"

    (on a && person 0 undo 1 --drop --no-land) 3>&- &
    local other=$!
    person 0 undo 1 --drop --no-land
    wait "$other"
    try 0 sync
    same "$(strata list --all | grep -c 'Undo task')" 1
}
