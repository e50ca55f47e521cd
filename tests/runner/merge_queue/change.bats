#!/usr/bin/env bats
# change.bats - one merge decides whether a commit has a task's change, and its record outlives ordinary Git use.
# shellcheck disable=SC2016,SC2154

load ../../support/helpers
load ../../support/lander
load undo

setup() {
    in_repository
    land_on main
}

commit() { # commit SCRIPT
    eval "$1" && git add -A && git commit -qm "$1"
}

# From now on, `git merge-tree` prints this and exits with that code.
merge_tree_fails() { # merge_tree_fails MESSAGE CODE
    mkdir "$TOP/bin"
    printf '#!/bin/sh\ncase "$*" in *merge-tree*) echo "%s" >&2; exit %d ;; esac\nexec %s "$@"\n' \
        "$1" "$2" "$(command -v git)" >"$TOP/bin/git"
    chmod +x "$TOP/bin/git"
    PATH=$TOP/bin:$PATH
}

forget_old_commits() {
    for name in "$@"; do git worktree remove "$TOP/$name" && git branch -qD "$name"; done
    git -C "$(git worktree list | awk '/strata-landing/ { print $1 }')" checkout -q --detach main
    git reflog expire --expire=now --all
    git gc -q --prune=now
}

@test "a reverted merge has not landed, whether the next line is edited after, before or with the revert" {
    hand_in after 'sed -i 2s/$/x/ file'
    hand_in before 'sed -i "7a new" file'
    hand_in with 'sed -i 12s/$/x/ file'
    hand_in kept 'sed -i 17s/$/x/ file'
    git merge -q --no-ff --no-edit after && git revert --no-edit -m 1 HEAD
    commit 'sed -i s/^3$/three/ file'
    git merge -q --no-edit before with kept
    commit 'sed -i s/^8$/eight/ file'
    commit 'sed -i /new/d file'
    commit 'sed -i -e s/12x/12/ -e s/^13$/thirteen/ file'
    commit 'sed -i s/17x/17xy/ file'
    try 0 land
    for task in 1 2 3; do state_is $task ready; done
    state_is 4 'done'
}

@test "half a task does not land, whatever the revert's message says" {
    hand_in merged 'commit "echo 1 >first" && touch second'
    hand_in plain 'commit "echo 3 >third" && touch fourth'
    git merge -q --no-ff --no-edit merged~ && git revert --no-edit -m 1 HEAD
    git merge -q --no-edit plain~ && commit 'rm third'
    try 0 land --json
    json '[.data.events[].reason] == ["removed", "removed"]'
    target_has file
}

@test "a merge by hand counts after a move, a resolved conflict or a false message, but not if it drops the work" {
    hand_in moved 'seq 30 60 >code'
    hand_in resolved 'sed -i 2s/$/x/ file'
    hand_in dropped 'sed -i 12s/$/x/ file'
    commit 'sed -i -e 2s/$/y/ -e 12s/$/y/ file'
    git merge -q --no-edit moved && commit 'mv code lib'
    git merge -q resolved || commit 'git checkout --ours file && sed -i 2s/y/xy/ file'
    git merge -q --no-edit -s ours dropped
    git commit -q --allow-empty -m "This reverts commit $(git rev-parse resolved)."
    try 0 land
    state_is 1 'done'
    state_is 2 'done'
    state_is 3 ready
}

@test "a picked commit is skipped by each method" {
    for method in squash merge; do
        land_on main --method $method
        hand_in $method 'commit "echo 1 >$name" && touch "$name-docs"'
        git cherry-pick -x $method~ && commit "echo 2 >$method"
        try 0 land
        same "$(cat $method $method-docs)" 2
    done
    target_has file merge merge-docs squash squash-docs
}

@test "an undo follows a moved file, and is not done while a moved or rewritten one stays" {
    git config diff.renames false
    landed edits 'sed -i 2s/$/x/ file'
    landed adds 'seq 30 60 >one'
    landed rewritten 'seq 70 90 >two && touch beside'
    commit 'mv file lib-4 && mv one lib-5 && mv two lib-6'
    commit 'echo other >lib-6'
    for task in 1 2 3; do person 0 undo $task --drop; done
    try 0 land
    same "$(cat lib-4)" "$(seq 20)"
    state_is 5 ready
    state_is 6 ready

    try 0 run -- sh -c 'git rm -qf "lib-$STRATA_TASK"'
    target_has beside lib-4
}

@test "a merge driver does not make an undo look needless" {
    commit 'echo "file merge=union" >.gitattributes'
    landed one 'echo one >>file'
    commit 'echo two >>file'
    person 0 undo 1 --drop
    try 0 land
    state_is 2 ready
}

@test "a trial merge adds no pending item" {
    git config merge.strata.driver "'$STRATA' merge-driver %O %A %B %L %P"
    echo '{"id":1,"n":1}' >data.jsonl
    commit 'echo "data.jsonl merge=strata" >.gitattributes'
    hand_in one 'sed -i s/1}/2}/ data.jsonl'
    git merge -q one && commit 'sed -i s/2}/3}/ data.jsonl'
    try 0 land
    cases_are 0
}

@test "a Git without merge-tree --write-tree gives the same answers" {
    merge_tree_fails usage 129
    hand_in one 'sed -i 2s/$/x/ file'
    hand_in two 'sed -i 2s/$/y/ file'
    commit 'mv file moved'
    try 0 land
    has "$output" "conflicts with main in moved"

    commit 'touch later'
    person 0 undo 1 --drop
    try 0 land
    same "$(cat moved)$(git status --porcelain)" "$(seq 20)"
}

@test "a failed merge is no answer" {
    landed one
    hand_in two 'touch two'
    git merge -q two && commit 'touch later'
    merge_tree_fails "out of order" 1
    run ! "$STRATA" land
    has "$output" "out of order"
    state_is 2 landing

    run answering '' undo 1 --drop
    has "$output" "out of order"
    state_is 1 'done'
}

@test "diff, audit and undo work after pull --rebase, a new message, gc, a rename and a move" {
    git branch upstream
    land_on main --method merge
    landed one 'commit "echo 1 >first" && echo 2 >second'
    land_on main --method rebase
    landed two 'echo 3 >third'
    same "$(git for-each-ref refs/strata-changes | wc -l)" 1

    git switch -q upstream && commit 'touch theirs' && git switch -q main
    git pull -q --rebase . upstream
    git commit -q --amend -m reworded
    forget_old_commits one two
    git branch -m trunk
    mv "$TOP/work" "$TOP/moved" && cd "$TOP/moved"
    run answering '' undo 1 --drop
    has "$output" "strata rules --land"
    land_on trunk

    same "$(strata diff 1 --name-only | grep -v ^Commits | xargs)" "first second"
    try 0 audit --landing --json
    json '.data | .counts.verified == 2 and [.other_commits[].subject] == ["touch theirs"]'
    person 0 undo 1 --drop
    try 0 land
    same "$(echo *)" "file theirs third"
}

@test "an undo reaches a new target that has the work, and no other" {
    git branch other
    landed one
    land_on other
    person 3 undo 1 --drop

    with_hub
    land_on origin/main
    person 0 undo 1 --drop
    try 0 land
    history_is "start,one,Undo task 1: one" origin/main
}

@test "a prerequisite that was reset off the target is pointed out, and a rewritten one is not" {
    landed one
    git commit -q --amend -m reworded
    landed two
    git reset -q --hard HEAD~
    strata add fine --after 1
    strata add lacking --after 2
    try 0 show 4
    has "$stderr" "task 2 was rewritten or taken off main"
    hasnt "$output" "git merge"

    forget_old_commits one two
    try 0 run -- sh -c 'cat >"prompt-$STRATA_TASK"'
    has "$stderr" "task 4 depends on task 2"
    hasnt "$stderr" "depends on task 1"
    has "$(cat prompt-4)" "task 2 is missing from main"
    try 0 report --json
    json '.data.remarks.tasks | map([.seq, .kind]) == [[4, "prerequisite"]]'
    try 3 audit --landing --json
    json '.data.findings | map([.seq, .kind]) == [[2, "taken_off"]]'
}

@test "the preflight finds a prerequisite that is indirect, reverted or altered" {
    landed one
    landed two 'touch two' --after 1
    git rebase -q --onto HEAD~2 HEAD~
    landed three 'echo 3 >three'
    git revert --no-edit HEAD
    landed four 'echo 4 >four'
    echo more >>four && git commit -qa --amend --no-edit
    for task in 2 3 4 4; do strata add next --after "$task"; done

    try 0 run --try --json -- true
    json '[.data.points[] | select(.point == "tasks")] | length == 3'
    has "$output" "task 5 depends on task 1, whose change is missing"
    has "$output" "task 6 depends on task 3, whose change is missing"
    has "$output" "task 7 depends on task 4, whose change may be missing"
}

@test "an undo reverts the newest task first, also after a squash" {
    commit 'touch a' && commit 'touch b'
    GIT_COMMITTER_DATE=2020-01-01T00:00:00Z landed one 'echo 1 >one && echo 2 >draft'
    git reset -q --soft HEAD~3 && git commit -qm squashed
    landed two 'rm draft' --after 1
    person 0 undo 1 --drop --with-dependents --land
    target_has a b file
}

@test "a repeated undo notices that its revert was taken off" {
    landed one
    person 0 undo 1 --drop --land
    git revert --no-edit HEAD
    person 3 undo 1 --drop --land
    git reset -q --hard HEAD~2
    person 3 undo 1 --drop --land

    commit 'strata diff 2 | git apply --3way'
    person 0 undo 1 --drop --land
    target_has file
}

@test "diff shows only a failed task's own work, and does not deny it after a rename" {
    commit 'touch secret'
    strata add one
    try 1 run --attempts 1 --setup 'mkdir -p out && touch out/built' -- sh -c 'touch kept; false'
    git reset -q --hard HEAD~ && git reflog expire --expire=now --all
    git branch -m trunk
    try 1 diff 1
    has "$stderr" "its files are in"
    land_on trunk
    same "$(strata diff 1 --name-only)" kept
}

@test "work with more parts than the record holds is refused" {
    strata add one
    cat >"$TOP/agent" <<'END'
for n in $(seq 17); do
    touch "part-$n" && git add . && git commit -qm "part $n"
    git merge -q "$(git commit-tree -m other -p HEAD 'HEAD^{tree}')"
done
git -C "$TOP/work" merge -q "$(git rev-parse HEAD)"
touch rest && git add . && git commit -qm rest
"$STRATA" done 1 2>"$TOP/refusal"
END
    run "$STRATA" run --attempts 1 -- sh "$TOP/agent"
    has "$(cat "$TOP/refusal")" "too many separate ranges"
}

@test "a piped diff applies under any configuration" {
    hand_in one 'sed -i 9s/$/x/ file && mkdir dir && printf "\0" >dir/binary'
    mkdir -p .git/info sub && echo 'file diff=upper' >.git/info/attributes
    for setting in diff.noprefix=true diff.external=false color.ui=always diff.context=0 diff.relative=true diff.orderFile=absent diff.upper.textconv=tac; do
        git config "${setting%=*}" "${setting#*=}"
    done
    GIT_DIFF_OPTS=-u0 strata -C sub diff 1 | git apply --index
    same "$(git write-tree)" "$(git rev-parse 'one^{tree}')"
    hasnt "$(strata diff 1 --stat)" @@
}

@test "a commit that the operator picked early is part of the task's diff and undo" {
    hand_in one 'echo a >first && git add -A && git commit -qm First && echo b >second'
    git cherry-pick -x one~
    try 0 land
    forget_old_commits one
    same "$(strata diff 1 --name-only | grep -v ^Commits | xargs)" "first second"
    person 0 undo 1 --drop --land
    target_has file
}

@test "another clone has the change of a task that was picked early, in part or as a whole" {
    hand_in one 'commit "echo a >first" && echo b >second'
    hand_in two 'commit "echo c >third" && echo d >fourth'
    git cherry-pick -x one~ two~ two
    try 0 land
    git clone -q --no-local --single-branch . ../clone
    mv .git/strata ../clone/.git/ && cd ../clone
    same "$(strata diff 1 --name-only | grep -v ^Commits | xargs)" "first second"
    same "$(strata diff 2 --name-only | xargs)" "fourth third"
}

@test "the audit verifies a task whose new file was moved" {
    landed one 'seq 30 60 >one'
    commit 'mv one moved'
    try 0 audit --landing
    hasnt "$output" "Not verified"
}

@test "work that the operator has squashed by hand and built on is done" {
    hand_in one 'sed -i 2s/$/x/ file && git commit -qam First && echo b >second'
    commit 'git merge -q --squash one'
    commit 'sed -i s/^3$/three/ file'
    try 0 land
    state_is 1 'done'
}

@test "work that the operator has squashed by hand does not land again after a move or a revert" {
    hand_in moved 'seq 30 60 >code && touch beside'
    hand_in reverted 'echo a >first'
    hand_in halved 'echo b >second && echo c >third'
    for name in moved reverted halved; do commit "git merge -q --squash $name"; done
    commit 'mv code lib && rm first third'
    try 0 land
    state_is 1 'done'
    state_is 2 ready
    state_is 3 ready
    target_has beside file lib second
}

@test "an undo is not done while its lines stay in another file, but is if they were deleted" {
    landed folded 'seq -f "line %g" 5 >one'
    landed deleted 'seq -f "other %g" 5 >two'
    commit 'sed "s/^/  /" one >>file && rm one two'
    person 0 undo 1 --drop --json
    json '.data.outcome == "conflicts"'
    person 0 undo 2 --drop --json
    json '.data.outcome == "needless"'

    try 0 run -- sed -i /line/d file
    same "$(cat file)" "$(seq 20)"
}

@test "an undo asks for a pull if only the remote has the code" {
    landed one
    git update-ref refs/remotes/origin/main main
    git reset -q --hard HEAD~
    person 3 undo 1 --drop
    has "$output" "is on origin/main, but not on your main"
    git merge -q origin/main
    person 0 undo 1 --drop --land
    target_has file
}

@test "an undo follows a squash and a rename of the target" {
    landed one 'sed -i 2s/$/x/ file'
    landed two 'sed -i s/2x/2y/ file' --after 1
    git reset -q --soft HEAD~2 && git commit -qm both
    git branch -m trunk
    land_on trunk
    person 0 undo 1 --drop --with-dependents --land
    same "$(git show trunk:file)" "$(seq 20)"
}

@test "the revert of a prerequisite is noticed under any message" {
    landed one
    commit 'rm one'
    strata add next --after 1
    try 0 run --try -- true
    has "$output" "task 2 depends on task 1, whose change may be missing"
}

@test "work that was reset off the target is no part of the task's next change" {
    strata add one
    try 0 run -- touch dropped
    git reset -q --hard HEAD~
    try 0 reopen 1 --fresh
    try 0 run -- touch good
    same "$(strata diff 1 --name-only | grep -v ^Commits | xargs)" good
}

@test "the audit knows the rebased commit of an undone task" {
    git branch upstream
    landed one
    landed two
    git switch -q upstream && commit 'touch theirs' && git switch -q main
    git pull -q --rebase . upstream
    person 0 undo 2 --drop --land
    try 0 audit --landing --json
    json '[.data.other_commits[].subject] == ["touch theirs"]'
}
