#!/usr/bin/env bats
# own_work.bats - landing adds a task's own change and nothing else, and that counts only after a check.
# shellcheck disable=SC2016,SC2154

load ../../support/helpers
load ../../support/lander

setup() {
    in_repository
    land_on main
}

# The person's last commit has a key, which they will want to take off.
commit_key() {
    echo feature >feature && echo secret >key && git add . && git commit -qm feature
}

amend_key_away() {
    git rm -q key && git commit -q --amend --no-edit
}

files_are() { # files_are NAMES [BRANCH]
    same "$(git ls-tree --name-only "${2:-main}" | grep -vx 'file\|.gitignore' | paste -sd,)" "$1"
}

key_never_was_on() {
    same "$(git log --format=%h "$1" -- key)" ""
}

@test "a commit that a person has amended away stays off, with each method" {
    for method in rebase merge squash; do
        land_on main --method $method
        echo $method >feature && echo secret >key && git add . && git commit -qm "feature $method"
        hand_in $method "touch $method"
        amend_key_away
        try 0 land
        key_never_was_on main
    done
    files_are feature,merge,rebase,squash
}

@test "it stays off if the person has also emptied the reflog, or amended before the hand-in" {
    commit_key
    hand_in one 'touch one'
    git worktree add -q -b two "$TOP/two"
    amend_key_away
    hand_in two 'touch two'
    git reflog expire --expire=now --all
    try 0 land
    files_are feature,one,two
    key_never_was_on main
}

@test "it stays off if the agent has rebased or merged since the reset" {
    commit_key
    git worktree add -q -b one "$TOP/one" && git worktree add -q -b two "$TOP/two"
    git reset -q --hard HEAD~ && touch newer && git add . && git commit -qm newer
    hand_in one 'git rebase -q main && touch one'
    hand_in two 'git merge -q --no-edit main && touch two'
    try 0 land
    files_are newer,one,two
    key_never_was_on main
}

@test "it stays off a remote's branch after a forced push" {
    commit_key
    with_hub
    land_on origin/main
    hand_in one 'touch one'
    amend_key_away
    git push -qf "$TOP/hub" main
    try 0 land
    files_are feature,one origin/main
    key_never_was_on origin/main
}

@test "work that needs a commit that was taken off has a conflict" {
    commit_key
    hand_in one 'echo more >>feature'
    git reset -q --hard HEAD~
    try 0 land --json
    json '.data.events[-1].reason == "conflict"'
    has "$(strata show 1)" "git rebase --onto main"
}

@test "landed work that was taken off does not come back with the agent's next task" {
    hand_in one 'touch key'
    touch mine && git add . && git commit -qm mine
    try 0 land
    git reset -q --hard HEAD~
    hand_in one 'touch two'
    try 0 land
    files_are mine,two
}

@test "work that was reverted or reset does not count as landed" {
    hand_in one 'echo one >>file'
    hand_in two 'touch two'
    hand_in three 'touch three'
    git merge -q one && git revert --no-edit HEAD >/dev/null && echo later >>file && git commit -qam later
    git merge -q --no-edit two && git rm -q two && git commit -qm "drop two"
    git merge -q --no-edit three && git reset -q --hard HEAD~
    try 0 land --json
    json '[.data.events[].reason] == ["removed", "removed", "removed"] and .data.done == 0'
}

@test "work that is reverted after a lander's kill does not count as landed" {
    land_on main --method squash
    hand_in one 'touch one'
    killed_at land:moved
    git revert --no-edit HEAD >/dev/null
    try 0 land
    state_is 1 ready
}

# In the tree of that name, an agent takes the reopened task 1, runs the script, commits, and is done.
hand_in_again() { # hand_in_again NAME SCRIPT
    strata reopen 1
    (cd "$TOP/$1" && strata claim 1 && eval "$2" && git add -A && git commit -qm again && strata 'done' 1)
}

goes_back_as_removed() {
    try 0 land --json
    json '.data.events[-1].reason == "removed" and .data.done == 0'
}

@test "a reopened task is not done by its later commits if its first ones were taken off" {
    hand_in one 'touch feature'
    try 0 land
    git reset -q --hard HEAD~
    hand_in_again one 'touch fix'
    goes_back_as_removed

    git worktree add -q -b fresh "$TOP/fresh" && cd "$TOP/fresh"
    strata claim 1 && touch feature fix && git add . && git commit -qm anew && strata 'done' 1
    try 0 land
    files_are feature,fix
}

@test "nor if they were reverted, or if its agent has picked them" {
    hand_in one 'touch feature'
    try 0 land
    git revert --no-edit HEAD >/dev/null
    hand_in_again one 'touch fix'
    goes_back_as_removed

    git reset -q --hard HEAD~2 && touch newer && git add . && git commit -qm newer
    git worktree add -q -b fresh "$TOP/fresh" && cd "$TOP/fresh"
    strata claim 1 && git cherry-pick one~ && touch docs && git add . && git commit -qm docs && strata 'done' 1
    goes_back_as_removed
}

@test "a reopened task may add to its work, or remove it" {
    hand_in one 'touch feature'
    try 0 land
    hand_in_again one 'touch fix'
    try 0 land
    hand_in_again one 'git rm -q fix && touch better'
    try 0 land
    files_are better,feature
}

@test "a task lands whole although a person has tried one of its commits, and reverted it" {
    hand_in one 'echo 1 >feature && git add . && git commit -qm first && touch docs'
    touch newer && git add . && git commit -qm newer
    git cherry-pick one~ && git revert --no-edit HEAD
    try 0 land
    files_are docs,feature,newer
}

@test "a commit that a person has picked and built on is skipped" {
    hand_in one 'echo 1 >feature && git add . && git commit -qm first && touch docs'
    touch newer && git add . && git commit -qm newer
    git cherry-pick one~ && echo 2 >feature && git commit -qam more
    try 0 land
    state_is 1 'done'
    same "$(git show main:feature)" 2
}

@test "several commits that a person has picked and built on are skipped, an empty one too" {
    hand_in one 'for n in 1 2; do echo $n >feature && git add . && git commit -qm "step $n"; done
        git commit -q --allow-empty -m nothing && touch docs'
    touch newer && git add . && git commit -qm newer
    git cherry-pick --allow-empty main..one~ && echo 3 >feature && git commit -qam more
    try 0 land
    state_is 1 'done'
    same "$(git show main:feature)" 3
    files_are docs,feature,newer
}

# Git compares patches without their white space and line breaks.
@test "work that only resembles a commit of the target is not taken for picked" {
    hand_in inside 'printf "if failed:\n    warn()\n    stop()\n" >code.py'
    hand_in outside 'printf "if failed:\n    warn()\nstop()\n" >code.py'
    try 0 land --json
    json '.data.done == 1 and .data.events[-1].reason == "conflict"'
    state_is 2 ready
}

@test "nor is the line 12, after a 1 was put above a 2" {
    hand_in twelve 'echo 12 >>file'
    echo 2 >>file && git commit -qam 'add 2'
    sed -i '$i 1' file && git commit -qam 'add 1'
    same "$(git cherry main twelve | cut -c1)" -
    try 0 land
    state_is 1 ready
}

@test "nor is work whose pick was reverted before others changed its lines" {
    hand_in one 'echo 1 >feature'
    touch newer && git add . && git commit -qm newer
    git cherry-pick one && git revert --no-edit HEAD
    echo 2 >feature && git add . && git commit -qm other
    try 0 land
    state_is 1 ready
}

@test "nor if no message names that revert" {
    hand_in one 'sed -i "10a fix" file && git commit -qam fix && touch docs'
    git cherry-pick -x one~ && git revert -n HEAD && git commit -qm 'not yet'
    sed -i '10a other' file && git commit -qam other
    try 0 land
    state_is 1 ready
}

@test "a change that a task makes and takes back stays on the target, if another task has landed it" {
    hand_in one 'sed -i "10a fix" file'
    hand_in two 'sed -i "10a fix" file && git commit -qam try && sed -i /fix/d file && touch docs'
    try 0 land
    state_is 2 'done'
    has "$(git show main:file)" fix
    files_are docs
}

@test "it goes if a person has picked it from that very task" {
    hand_in one 'sed -i "10a hack" file && git commit -qam try && sed -i /hack/d file && touch docs'
    git cherry-pick -x one~
    try 0 land
    hasnt "$(git show main:file)" hack
    history_is start,try,one
}

@test "the advice for such work keeps its commit" {
    hand_in spaces 'echo "    step" >recipe'
    hand_in tab 'printf "\tstep\n" >recipe'
    try 0 land
    has "$(strata show 2)" "git rebase main --reapply-cherry-picks"

    cd "$TOP/tab"
    run ! sh -c "$(strata show 2 --json | jq -er .data.update_command)"
    has "$output" "CONFLICT"
}

@test "a merge of the target into commits that were taken off is no work" {
    commit_key
    git worktree add -q -b one "$TOP/one"
    git reset -q --hard HEAD~ && touch newer && git add . && git commit -qm newer
    strata add one && cd "$TOP/one"
    strata claim 1 && git merge -q --no-edit main && strata 'done' 1
    try 0 land --json
    json '.data.events[-1].reason == "empty"'
}

@test "an agent's amend does not bring back the commit that was taken off" {
    commit_key
    git worktree add -q -b one "$TOP/one"
    git reset -q --hard HEAD~
    hand_in one 'touch one && git add . && git commit -q --amend --no-edit'
    goes_back_as_removed
    key_never_was_on main
}

@test "a commit that an agent made on the target counts only if the target passes" {
    strata add one && strata claim 1
    sleep 1
    touch bad && git add . && git commit -qm bad
    try 0 'done' 1
    try 3 land
    state_is 1 landing

    echo 'rm -f bad' >"$TOP/before"
    try 0 land
    state_is 1 'done'
    same "$(strata fact get '#1' checked)" "$(git rev-parse main)"
}

@test "after a failed check, a task is not done by an empty tree, another commit or an empty commit" {
    hand_in one 'touch bad'
    try 0 land
    git worktree add -q -b fresh "$TOP/fresh" && cd "$TOP/fresh"
    strata claim 1
    try 3 'done' 1
    has "$stderr" "no commit to land"
    try 3 'done' 1 --commit main
    has "$stderr" "not the work that was submitted"

    git commit -q --allow-empty -m nothing
    try 0 'done' 1
    try 0 land --json
    json '.data.events[-1].reason == "empty"'
    state_is 1 ready
}
