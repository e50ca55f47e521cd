#!/usr/bin/env bats
# Work that touches guarded files waits for a person. test_guard_patterns.c has the patterns.
# shellcheck disable=SC2016,SC2154

load ../../support/helpers
load ../../support/lander

setup() {
    in_repository
    mkdir tests build
    seq 20 >Makefile
    echo old >tests/old
    echo real >build/real
    ln -s build/real rules.mk
    git add . && git commit -qm files
    land_on main --guard Makefile --guard GNUmakefile --guard '*.mk' --guard '.github/workflows/*' \
        --guard-existing 'tests/**'
}

# The guarded files of each case, by its task.
cases() {
    strata pending --json | jq -r '[.data.cases[] | select(.kind == "guarded") | [(.subject | tonumber), .evidence.files]] |
        sort | map("\(.[0]): \(.[1])") | join("; ")'
}

land_waits() {
    run --separate-stderr "$STRATA" land
    has "$stderr" "cannot land yet because of guarded files"
    [ "$status" -ne 0 ]
}

hand_in_again() { # hand_in_again TASK NAME SCRIPT
    (cd "$TOP/$2" && export STRATA_AGENT=$2 && strata claim "$1" && eval "$3" && git add -A &&
        git commit -qm again && strata "done" "$1") >/dev/null
}

@test "each way to touch a guarded file waits unchecked, and other work lands" {
    hand_in edit 'echo 21 >>Makefile'
    hand_in add 'echo x >GNUmakefile'
    hand_in remove 'rm tests/old'
    hand_in rename 'mv tests/old tests/new'
    hand_in mode 'chmod +x Makefile'
    hand_in link 'rm Makefile; ln -s file Makefile'
    hand_in folder 'ln -s build .github'
    hand_in destination 'echo x >build/real'
    hand_in module 'mkdir .github; git update-index --add --cacheinfo "160000,$(git rev-parse HEAD),.github"'
    hand_in letters 'git update-index --add --cacheinfo "100644,$(git rev-parse HEAD:file),Tests/OLD"; git checkout-index -f Tests/OLD'
    hand_in honest 'echo new >tests/new; echo 21 >>file'
    land_waits

    same "$(cases)" "1: Makefile; 2: GNUmakefile; 3: tests/old; 4: tests/old; 5: Makefile; 6: Makefile; 7: .github; 8: build/real; 9: .github; 10: Tests/OLD"
    history_is start,files,honest
    same "$(cat "$EFFECTS")" run
    state_is 1 landing
    has "$(strata pending)" "+21"
    has "$(strata landing list)" "it touches guarded files"
}

@test "a change that only a merge brings waits, with each method" {
    hand_in merge 'git switch -qc side; echo a >a; git add a; git commit -qm side; git switch -q merge
        git merge -q --no-ff --no-commit side 2>&1; echo 21 >>Makefile'
    local method
    for method in rebase merge squash; do
        person 0 rules --method $method --guard Makefile --guard $method
        same "$(cases)" ""
        land_waits
        same "$(cases)" "1: Makefile"
    done
    history_is start,files
}

@test "a person's own change of a guarded file holds no task up" {
    hand_in early 'echo a >a'
    echo 21 >>Makefile
    git commit -qam person
    START=main~ hand_in merged 'echo b >b; git add b; git commit -qm b; git merge -q --no-edit main'
    try 0 land
    state_is 1 "done"
    state_is 2 "done"
}

@test "a yes holds for that content, and not for a second commit" {
    hand_in job 'echo 21 >>Makefile; touch bad'
    land_waits
    person 0 accept 1 --guarded
    try 0 land
    state_is 1 ready

    hand_in_again 1 job 'echo 22 >>Makefile; rm bad'
    land_waits
    history_is start,files

    person 0 reject 1 --guarded "only one line"
    hand_in_again 1 job 'seq 21 >Makefile; echo more >more'
    try 0 land
    state_is 1 "done"
}

@test "a yes does not hold if the target has changed the file since" {
    hand_in job 'echo 21 >>Makefile'
    land_waits
    person 0 accept 1 --guarded
    seq 0 20 >Makefile
    git commit -qam person
    land_waits

    person 0 accept 1 --guarded
    killed_at land:moved
    try 0 land
    history_is start,files,person,job
}

@test "a no sends the task back with its comment, and uses no attempt" {
    hand_in job 'rm tests/old' --attempts 1
    land_waits
    person 0 reject 1 --guarded "keep that test"
    state_is 1 ready
    cases_are 0
    try 0 show 1 --json
    json '.data.reason | contains("tests/old") and contains("keep that test")'
    has "$(strata comment 1)" "keep that test"
}

@test "only a person gives the yes" {
    hand_in job 'echo 21 >>Makefile'
    land_waits
    local content
    content=$(strata pending --json | jq -r '.data.cases[0].evidence.content')
    echo "{\"entity\":\"strata:landing\",\"attribute\":\"allowed 1\",\"value\":\"$content ann\"}" >"$TOP/yes.jsonl"

    run ! strata accept 1 --guarded
    run ! strata accept 1 --guarded --by ann
    run ! strata accept 1
    run ! strata reject 1 --guarded no
    run ! strata fact set strata:landing 'allowed 1' "$content ann"
    run ! strata fact unset strata:landing 'awaits 1'
    run strata import "$TOP/yes.jsonl"
    land_waits
    same "$(cases)" "1: Makefile"
}

@test "work that is on the target already waits too, also if only a part is" {
    git switch -q --detach
    hand_in whole 'echo 21 >>Makefile; git commit -qam first; echo a >a'
    git branch -f main whole
    hand_in pushed 'rm tests/old; git commit -qam first; echo b >b; git add b; git commit -qm second
        git branch -f main; git() { [ "$1" = commit ] || command git "$@"; }'
    land_waits
    same "$(cases)" "1: Makefile; 2: tests/old"
    same "$(cat "$EFFECTS")" ""

    person 0 accept 1 --guarded
    land_waits
    state_is 1 "done"
}

@test "a check ahead runs no guarded work" {
    person 0 rules --check-jobs 3
    cat >"$TOP/before" <<'END'
[ ! -e GNUmakefile ] || touch "$TOP/ran"
[ ! -e c ] || touch "$TOP/third"
until [ -e "$TOP/third" ] || [ ! -d "$TOP" ]; do sleep 0.05; done
END
    hand_in a 'touch a'
    hand_in b 'touch GNUmakefile'
    hand_in c 'touch c'
    land_waits
    history_is start,files,a,c
    [ ! -e "$TOP/ran" ]
}

@test "a guard that is set during the check counts, and one that is lifted frees the task" {
    hand_in job 'echo 21 >>Makefile'
    land_waits
    person 0 rules --guard none
    cases_are 0

    printf '%s\n' 'touch "$TOP/checks"' 'until [ -e "$TOP/go" ] || [ ! -d "$TOP" ]; do sleep 0.05; done' >"$TOP/before"
    "$STRATA" land >/dev/null 2>&1 3>&- &
    local lander=$!
    eventually test -e "$TOP/checks"
    person 0 rules --guard Makefile
    touch "$TOP/go"
    wait "$lander" || true
    same "$(cases)" "1: Makefile"
}

@test "a guarded entry is held behind a conditional, and behind a link" {
    printf 'test:\nifdef CI\n\tsh ci.sh\nelse\n\tsh all.sh\nendif\n' >Makefile
    git commit -qam recipe
    land_on main --guard Makefile::test --guard rules.mk::test
    hand_in recipe 'sed -i "s/sh all.sh/true/" Makefile'
    hand_in link 'echo test: >build/real'
    land_waits
    same "$(cases)" "1: Makefile; 2: build/real"
}
