#!/usr/bin/env bats
# landing.bats - `audit --landing` finds each forged fault, and none in honest work.
# shellcheck disable=SC2016

load ../../support/helpers
load ../../support/run

setup() {
    in_landing_repository
    export STRATA_AGENT=ann
}

commit() { # commit FILE
    echo "$1" >"$1"
    git add "$1"
    git commit -qm "add $1"
}

# A new task lands, with one commit for each file.
land() { # land FILE...
    local task file
    task=$(strata add "write $1")
    git worktree add -q --detach "../tree-$task" main
    (
        cd "../tree-$task" || exit
        strata claim "$task"
        for file in "$@"; do commit "$file"; done
        strata 'done' "$task"
    )
    strata land
}

forge() { # forge TASK [,"ATTRIBUTE":"VALUE"]...
    echo "{\"task\":$1,\"title\":\"forged\",\"state\":\"done\"${2:-}}" | python3 -B "$BATS_TEST_DIRNAME/forge.py"
}

claim() { # claim TASK COMMIT [CHECKED]
    forge "$1" ",\"landed\":\"on main\",\"commit\":\"$(git rev-parse "$2")\"${3:+,\"checked\":\"$(git rev-parse "$3")\"}"
}

findings_are() { # findings_are "TASK KIND, ..."
    try "$([ -z "$1" ] && echo 0 || echo 3)" audit --landing --json
    same "$(jq -r '.data.findings | map("\(.seq) \(.kind)") | join(", ")' <<<"$output")" "$1"
}

@test "honest work has no finding, and only the commits of a person came by another way" {
    commit earlier
    for method in rebase merge squash; do
        person 0 rules --method $method
        land $method-1 $method-2
        commit after-$method
    done
    strata add research
    strata claim 4
    strata 'done' 4 --no-code

    findings_are ''
    json '.data | .tasks == 4 and .counts.verified == 3 and [.listed[] | .seq, .kind] == [4, "no_code"]'
    json '[.data.other_commits[].subject] == ["add after-rebase", "add after-merge", "add after-squash"]'

    try 0 audit --landing --limit 1
    has "$output" 'No code, task 4: research'
    has "$output" 'add after-squash'
    hasnt "$output" 'add after-merge'
    has "$output" '--limit 0 shows all'
}

@test "a reset or an amend takes work off, and a rebase with the same changes does not" {
    commit key
    land a b
    git rebase -q --onto main~3 main~2
    findings_are ''

    land c
    git reset -q --hard main~
    land d
    echo other >d
    git commit -qa --amend --no-edit
    findings_are '2 taken_off, 3 taken_off'
}

squash_onto() {
    git reset -q --soft "$1"
    git commit -qm squashed
}

@test "a rebase onto a renamed file or folder takes nothing off" {
    mkdir old && seq 20 >old/list && git add old && git commit -qm list
    git switch -qc theirs
    git mv old new && git mv new/list new/numbers && git commit -qm rename
    git switch -q main
    commit() { echo more >>"$1" && git add "$1" && git commit -qm more; }
    land old/list old/added
    land lost
    git -c merge.directoryRenames=true pull -q --rebase . theirs
    findings_are ''
    json '.data.counts.verified == 2 and [.data.other_commits[].subject] == ["rename"]'

    git reset -q --hard main~
    commit unrelated
    git revert --no-edit main~2
    findings_are '1 reverted, 2 taken_off'
}

@test "a squash takes nothing off, even if one commit rewrites another" {
    git tag start
    land a b
    person 0 rules --method merge
    land c
    echo other >a && printf '1\0' >binary && git add . && git commit -qm rewrite
    printf '2\0' >binary && git commit -qam again
    squash_onto start
    findings_are ''
    json '.data.counts.verified == 2'

    git reset -q "$(git commit-tree -m root 'main^{tree}')"
    findings_are ''
    git rm -q c && git commit -qm 'not needed'
    findings_are '2 reverted'
    git reset -q --hard start
    findings_are '1 taken_off, 2 taken_off'
}

@test "a squash hides neither a revert nor a dropped commit" {
    git tag start
    land a
    land b c
    land d e
    git rm -q b c && git commit -qm 'not needed'
    squash_onto start
    findings_are '2 reverted'

    git rm -q d && git commit -q --amend --no-edit
    git reflog expire --expire=now --all && git gc -q --prune=now
    findings_are '2 taken_off, 3 taken_off'
}

@test "a revert of any commit of a task is a finding, until the change comes back" {
    land a b
    git revert --no-edit main~
    findings_are '1 reverted'
    json ".data.findings[0].reverted_by == \"$(git rev-parse main)\""
    try 3 audit --landing
    has "$output" 'Reverted, task 1: write a'

    git revert --no-edit main
    findings_are ''

    git rm -q b
    git commit -qm 'without the usual words'
    findings_are '1 reverted'
}

@test "the message of a revert counts, also if it has changed more" {
    person 0 rules --method merge
    land a
    git revert --no-edit -m 1 main
    echo more >>file
    git commit -qa --amend --no-edit
    findings_are '1 reverted'
}

@test "the commits below an amended merge have not come by another way" {
    person 0 rules --method merge
    land a b
    git commit -q --amend -m reworded
    findings_are ''
    json '[.data.other_commits[].subject] == ["reworded"]'
}

@test "a task may take back a commit of its own" {
    strata add one
    git worktree add -q --detach ../tree main
    cd ../tree
    strata claim 1
    commit a
    git revert --no-edit HEAD
    commit b
    strata 'done' 1
    strata land
    findings_are ''
}

@test "a commit that the target never had, that does not exist, or that is not named" {
    git switch -qc aside
    commit a
    claim 1 aside aside
    forge 2 ',"landed":"on main","commit":"1234567890123456789012345678901234567890"'
    forge 3 ',"landed":"on main","commit":"--all"'
    findings_are '1 never_there, 2 never_there, 3 never_there'
}

@test "a check counts only if it is recorded with this landing, on a commit that has the work" {
    commit a
    commit b
    claim 1 main~ main
    claim 2 main~
    claim 3 main main~
    claim 4 main main
    claim 4 main
    forge 5 ",\"landed\":\"on main\",\"commit\":\"$(git rev-parse main)\",\"land_step\":\"$(git rev-parse main~ main main | xargs)\""
    findings_are '2 unchecked, 3 unchecked, 4 unchecked'

    person 0 rules --check 0
    findings_are ''
    person 0 rules --check true
    findings_are '3 unchecked'
    json '[.data.listed[] | .seq, .kind] == [2, "unverified", 4, "unverified"]'
}

@test "a task that is done without landing is a finding, until a person waives it" {
    strata add one
    echo '{"task":1,"state":"done"}' | python3 -B "$BATS_TEST_DIRNAME/forge.py"
    findings_are '1 not_landed'

    person 0 landing waive 1
    findings_are ''
    json '[.data.listed[] | .seq, .kind] == [1, "waived"]'
}

@test "what this clone lacks is not verified, and is no finding" {
    git update-ref refs/remotes/origin/main main
    forge 1 ',"landed":"on origin/main","commit":"1234567890123456789012345678901234567890"'
    forge 2 ",\"landed\":\"on main~0\",\"commit\":\"$(git rev-parse main)\""
    findings_are ''
    json '[.data.listed[].why] == ["this clone lacks its commit; run `git fetch`", "this repository lacks its target branch"]'
    json '.data.limits[0] | contains("origin/main")'
}

@test "tasks whose records are archived and dropped are judged too" {
    land a
    land b
    person 0 archive --older-than 0s --drop --yes
    person 0 archive --older-than 0s --drop --yes
    run ! grep -r land_step .git/strata/log --include='0*.jsonl'

    git revert --no-edit main
    findings_are '2 reverted'
    json '.data.counts.verified == 1'
}

@test "the number of Git processes does not grow with the tasks" {
    count=${AUDIT_TASKS:-500}
    for ((i = 1; i <= count; i++)); do
        printf 'commit refs/heads/main\ncommitter a <a@example.invalid> 1 +0000\ndata 0\n'
        [ "$i" -gt 1 ] || echo 'from main^0'
        printf 'M 644 inline %d/%d\ndata <<END\n%d\nEND\n' $((i / 100)) "$i" "$i"
    done | git fast-import --quiet
    git log --reverse --format='%P %H' -n "$count" main | awk '{
        printf "{\"task\":%d,\"title\":\"t\",\"state\":\"done\",\"landed\":\"on main\",", NR
        printf "\"commit\":\"%s\",\"checked\":\"%s\",\"land_step\":\"%s %s %s\"}\n", $2, $2, $1, $2, $2
    }' | python3 -B "$BATS_TEST_DIRNAME/forge.py"

    GIT_TRACE=$TOP/trace findings_are ''
    json ".data.counts.verified == $count and .data.other_commits == []"
    processes=$(grep -c 'built-in: git' "$TOP/trace")
    [ "$processes" -le 12 ]
}

@test "a task whose change an amended merge has dropped is not verified" {
    git branch side
    land one
    land two three
    git switch -q side && commit side && git merge -q --no-edit main
    git rm -q one two && git commit -q --amend --no-edit
    git switch -q main && git merge -q --ff-only side

    findings_are ""
    json '[.data.listed[] | [.seq, .kind]] == [[1, "unverified"]] and .data.counts.verified == 1'
}
