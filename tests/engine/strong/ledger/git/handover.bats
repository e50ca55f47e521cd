#!/usr/bin/env bats
# handover.bats - one clone reviews or continues the work of another.
# shellcheck disable=SC2016,SC2154

load ../../../../support/helpers
load ../../../../support/remote_ledger

setup_file() {
    make_hub
}

setup() {
    begin_clones
    person 0 coordinator move --to-remote origin --yes
    unset STRATA_AGENT
    share_rules --land origin/main --check 'test ! -e bad'
    allow_background
    clone b
    allow_background
    on a
}

teardown() {
    end_clones
}

share_rules() { # share_rules RULE...
    person 0 rules "$@" --save
    git add .strata.yaml
    git commit -qm rules
    git push -q
}

run_on() { # run_on CLONE SCRIPT [OPTION...]
    on "$1"
    run timeout -k 5 200 "$STRATA" run --rules-hash "$(git hash-object .strata.yaml)" "${@:3}" -- sh -c "$2" </dev/null
    echo "$output"
}

approve() {
    script -qec "$STRATA rules --approve" /dev/null <<<y
}

@test "a review gets the submitted commit, and older edits are kept" {
    strata add -q one --review
    run_on a 'echo v1 >feature; echo mine >notes; exit 1' -n 1 --retry-in 1ms
    run_on b 'cat >"$TOP/prompt"; echo v2 >feature' -n 1
    has "$(cat "$TOP/prompt")" "on that machine and not here"

    run_on a 'cat feature notes >"$TOP/seen"; "$STRATA" accept 1'
    same "$status $(cat "$TOP/seen")" "0 v2"
    hasnt "$output" "another \`strata land\`"
    same "$(git show "$(git for-each-ref --format='%(refname)' 'refs/heads/strata/left-*'):notes")" mine
}

@test "no review starts without the commit, and diff fetches it" {
    strata add -q one --review
    run_on a 'echo v1 >feature' -n 1
    git -C "$TOP/hub" config uploadpack.hideRefs refs/strata-landing/
    run_on b 'touch "$TOP/seen"'
    has "$output" "cannot be fetched"
    [ ! -e "$TOP/seen" ]

    git -C "$TOP/hub" config --unset uploadpack.hideRefs
    approve
    has "$(strata show 1)" "to see the work: strata diff 1"
    has "$(strata diff 1)" +v1
    run_on b 'test -e feature && "$STRATA" accept 1'
    same "$status" 0
}

@test "a retry starts from the last hand-in, and then from its own edits" {
    strata add -q one --attempts 5
    run_on a 'echo 1 >feature; touch bad' -n 1
    run_on b 'cat >"$TOP/prompt"; echo 2 >>feature; exit 1' -n 1 --retry-in 1ms
    run_on b 'cat >>"$TOP/prompt"; echo 3 >>feature' -n 1
    run_on a 'cat >>"$TOP/prompt"; rm bad'
    same "$(git show origin/main:feature | xargs)" "1 2 3"
    same "$(git log --oneline origin/main -- bad)$(git branch --list 'strata/*')" ""
    hasnt "$(cat "$TOP/prompt")" "another machine"
}

@test "newer rules on the target branch name git pull" {
    share_rules --check true
    on b
    approve
    run_on b true --try
    has "$output" "git pull"
    try 0 rules
    has "$stderr" "origin/main has a newer .strata.yaml"

    on a
    person 0 rules --check false --save
    try 0 rules
    hasnt "$stderr" newer
}

@test "an unapproved clone previews a new task, and gets true hints" {
    strata add -q one
    run_on a 'touch feature'
    strata add -q two
    strata sync -q
    run_on b true --dry-run
    has "$output" "# Task 2: two"
    run script -qec "$STRATA undo 1 --drop" /dev/null <<<y
    has "$output" "rules --approve"

    mv "$TOP/hub" "$TOP/away"
    run_on b true --try
    has "$output" "no task starts"
}
