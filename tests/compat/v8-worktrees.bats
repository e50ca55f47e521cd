#!/usr/bin/env bats
# v8-worktrees.bats - the worktrees that 0.7.0 has kept, whose state is in several files, and the report of a fresh check.
# shellcheck disable=SC2016,SC2154

load ../support/helpers
load ../support/run

setup_file() {
    OLD=$("$BATS_TEST_DIRNAME/build-old.sh" "${STRATA_OLD_DIR:-${STRATA%/*}/old}" 0.7.0) || [ $? = 77 ]
    export OLD
}

@test "kept and idle worktrees of 0.7.0 resume, with all that it knew about them" {
    [ -n "$OLD" ] || skip "version 0.7.0 is not in this history"
    STRATA=$OLD in_landing_repository
    echo cache >.git/info/exclude
    STRATA=$OLD person 0 rules --reuse-trees --setup 'mkdir -p deps; touch deps/lib' --attempts 1
    STRATA=$OLD add_tasks 3
    agent 'case $T.$N in
        1.1) touch draft; exit 1 ;;
        1.2) test -e draft ;;
        2.1) echo secret >broken ;;
        2.2) git rm -q broken; touch fix ;;
        3.1) touch cache three ;;
        *) test -e cache && touch four ;;
        esac'
    STRATA=$OLD night 1
    local trees=(~/.local/state/strata/trees/*)
    test -e "${trees[0]}/pool-1.ready"

    night 0 --task "$(strata add four)"
    person 0 reopen 1
    person 0 reopen 2
    night 0
    same "$(git ls-tree -r --name-only main | grep -v '^\.' | xargs)" "draft file fix four three"
    same "$(git log --format=%h main -- broken)" ""
    same "$(find "${trees[0]}" -maxdepth 1 -name 'pool-*')" ""
}

@test "the stored form of a failed fresh check, and its member in the report" {
    in_landing_repository
    person 0 rules --reuse-trees --check 'case $PWD in */target-*) false ;; esac'
    add_tasks 1
    agent 'touch one'
    night 1
    has "$(strata fact get strata:remarks 'fresh_check_failed 1')" "fails its check"
    try 0 report --json
    json '.data.fresh_checks[0] | .failed and .tasks == [1] and has("text")'
}
