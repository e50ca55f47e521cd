#!/usr/bin/env bats
# several.bats - a task lands in all of its repositories, or in none.
# shellcheck disable=SC2016,SC2154

load ../../support/helpers
load ../../support/run
load ../../support/several
load ../scheduler/run_terminal

BOTH='echo 2 >lib/version; echo 2 >api/needs'

setup() {
    in_folder_of_repositories
}

@test "each changed repository gets a commit by its own user, and all commands name those" {
    unset GIT_AUTHOR_EMAIL GIT_COMMITTER_EMAIL
    export EMAIL=ann@home.invalid
    git -C api config user.email ann@work.invalid
    git init -q -b main web
    echo page >web/page
    commit_in web Begin
    land_in_both --land lib:main,api:master,web:main
    add_tasks 1
    agent "$BOTH"
    night 0

    same "$(subjects lib), $(subjects api), $(subjects web)" "task 1|Begin, task 1|Begin, Begin"
    same "$(git -C api log -1 --format='%ae %ce')" "ann@work.invalid ann@work.invalid"
    same "$(cat lib/version api/needs | xargs)" "2 2"
    checkouts_are_clean
    [ ! -e .git ]

    commits="lib $(git -C lib rev-parse --short=7 HEAD), api $(git -C api rev-parse --short=7 HEAD)"
    has "$output$stderr" "$commits"
    has "$(strata show 1)" "$commits"
    has "$(strata report)" "$commits"
    try 0 show 1 --json
    json --arg commit "$(git -C api rev-parse HEAD)" '.data.change.repositories[1] == {name: "api", commit: $commit}'
    same "$(strata diff 1 | grep '^+++' | xargs)" "+++ b/api/needs +++ b/lib/version"

    person 0 undo 1 --drop --land
    same "$(versions)" "1 1"
}

@test "half a change does not land, and the next attempt builds on it" {
    land_in_both
    add_tasks 1
    agent 'if [ $N = 1 ]; then echo 2 >lib/version; else git -C $TOP/shop/lib show main:version >$TOP/seen; echo 2 >api/needs; fi'
    night 0
    same "$(cat "$TOP/seen")" 1
    same "$(subjects lib), $(subjects api)" "task 1|Begin, task 1|Begin"
}

@test "an edit of the user in one repository holds all back" {
    land_in_both
    add_tasks 1
    echo mine >>api/needs
    agent "$BOTH"
    night 1
    same "$(versions)" "1 1"
    has "$(strata pending)" needs

    git -C api checkout -q needs
    try 0 land
    same "$(versions)" "2 2"
}

@test "an agent resolves a conflict with the user's commit, and keeps its part in the other repository" {
    land_in_both --check true
    add_tasks 1
    agent 'if [ $N = 1 ]; then
        echo task >lib/version; echo new >api/new
        echo user >$TOP/shop/lib/version; git -C $TOP/shop/lib commit -qam Mine
    else
        cat >$TOP/prompt; grep -q "<<<<" lib/version && echo both >lib/version
    fi'
    night 0
    has "$(cat "$TOP/prompt")" "> lib/version"
    same "$(subjects lib), $(subjects api)" "task 1|Mine|Begin, task 1|Begin"
    same "$(cat lib/version api/new | xargs)" "both new"
}

@test "what the user resets stays off, also after git gc" {
    land_in_both --check true
    add_tasks 1
    agent 'echo $T >lib/file-$T'
    night 0
    git -C lib reset -q --hard HEAD~
    git -C lib reflog expire --expire=now --all
    git -C lib gc -q --prune=now
    add_tasks 1
    night 0
    same "$(cd lib && echo *)" "file-2 version"
    has "$(strata diff 1)" "+++ b/lib/file-1"
}

# The run dies when lib has moved, and api has not.
land_half() {
    land_in_both
    add_tasks 1
    agent "$BOTH"
    echo mine >>api/needs
    night 1
    git -C api checkout -q needs
    run -137 env STRATA_DIE_AT=land:member "$STRATA_MORTAL" land
    same "$(versions)" "2 1"
}

@test "the next landing completes half of one, also on top of the user's commit and after git gc" {
    land_half
    echo mine >api/mine
    commit_in api Mine
    git -C api gc -q --prune=now
    try 0 land
    same "$(subjects lib), $(subjects api)" "task 1|Begin, task 1|Mine|Begin"
    same "$(wc -l <"$EFFECTS")" 1
    has "$(strata show 1)" "api $(git -C api rev-parse --short=7 HEAD)"
    checkouts_are_clean

    person 0 undo 1 --drop --land
    same "$(versions)" "1 1"
    [ -e api/mine ]
}

@test "if the rest conflicts, a pending item names the half that has landed" {
    land_half
    echo 3 >api/needs
    commit_in api Mine
    run ! strata land
    has "$(strata pending)" "has landed only in lib $(git -C lib rev-parse --short=12 HEAD)"
    same "$(versions)" "2 3"

    part=$(strata pending | sed -n 's/.*`git merge \([0-9a-f]*\)`.*/\1/p')
    git -C api merge -q -X theirs --no-edit "$part"
    person 0 landing retry lib:main,api:master
    try 0 land
    same "$(versions)" "2 2"
    has "$(strata list --all)" "done"
}

refuses() { # refuses REASON OPTION...
    run person 0 rules "${@:2}"
    has "$output" "$1"
    [ "$status" != 0 ]
}

@test "what several repositories cannot do is refused with the rule" {
    strata init --new --name desk >/dev/null
    echo more >lib/more
    commit_in lib More
    git clone -q --depth 1 "file://$PWD/lib" shallow
    git init -q -b main empty
    git -C empty commit -q --allow-empty -m Begin
    git clone -q lib large
    echo '*.bin filter=lfs' >large/.gitattributes
    commit_in large Large

    refuses "local branches" --land lib:origin/main,api:master
    refuses "no Git repository" --land lib:main,web:main
    refuses "directly below" --land .:main,lib:main
    refuses "twice" --land lib:main,lib:main
    refuses "its folder and its branch" --land lib:main,api
    refuses "shallow" --land shallow:main
    refuses "no file" --land empty:main
    refuses "Git LFS" --land large:main
    refuses "--method merge" --land lib:main,api:master --method merge
    refuses "a channel or a task" --channel web --land lib:main,api:master
    hasnt "$(strata rules)" land:

    person 0 rules --land 'lib/:main, api:master'
    refuses "--reuse-trees" --reuse-trees
    refuses "a channel or a task" --channel web --land main
}

@test "work in the user's own checkout is not submitted" {
    land_in_both
    add_tasks 1
    strata claim 1 --agent ann >/dev/null
    echo 2 >lib/version
    commit_in lib Mine
    run ! strata -C lib "done" 1 --agent ann
    has "$output" "only from a worktree"
}

@test "the first run proposes the rule, with the check of each repository" {
    printf 'test:\n\ttrue\n' >lib/Makefile
    commit_in lib Tests
    strata init --new --name desk >/dev/null
    add_tasks 1
    agent "$BOTH"
    answering y 0 run -- "$TOP/agent"
    has "$(strata rules)" "land: api:master,lib:main"
    has "$(strata rules)" "(cd lib && make test)"
}

@test "uninit --clean leaves nothing in the repositories or the user's state" {
    land_in_both
    add_tasks 1
    agent "$BOTH"
    night 0
    person 0 uninit --clean
    hasnt "$(git -C lib for-each-ref)" strata
    [ ! -e "$HOME/.local/state/strata/composed" ]
}

@test "lifting the rule fails if the repositories stay in use" {
    land_in_both
    strace -o /dev/null true || skip "this machine cannot trace"
    composed=$(echo "$HOME"/.local/state/strata/composed/*/.git/strata-composed)
    ASAN_OPTIONS=detect_leaks=0 run env -u STRATA_AGENT script -qec \
        "strace -o /dev/null -P '$composed' -e inject=/^unlink:error=EIO '$STRATA' rules --land 0" /dev/null </dev/null
    [ "$status" -ne 0 ]
    has "$output" strata-composed
}
