#!/usr/bin/env bats
# long_files.bats - `history` and `done` cost about the same in a long file as in a short one.
#
#   STRATA=$PWD/build/strata STRATA_COUNTED=$PWD/build/tests/growth/strata_counted bats tests/growth/long_files.bats

load ../support/beside_git

need_valgrind() {
    command -v valgrind >/dev/null || skip "needs valgrind"
    [ -z "${STRATA_SANITIZE:-}" ] || skip "valgrind cannot run a sanitized program"
}

instructions() { # instructions ARGUMENT...: the output is in `printed`
    valgrind --tool=cachegrind --cache-sim=no --cachegrind-out-file=counted --log-file=valgrind.log \
        "$STRATA" "$@" >printed
    sed -n 's/^summary: //p' counted
}

at_most_twice() { # at_most_twice FEW MANY
    (($1 > 0 && $2 <= 2 * $1)) || { echo "$1 and $2"; false; }
}

@test "the history of concurrent edits merges no texts" {
    need_valgrind
    seq -f '- old line %g' 30 >a/short.md
    seq -f '- old line %g' 300 >a/long.md
    create
    join
    for line in {1..10}; do
        for file in {a,b}/{short,long}.md; do strata -C "${file%/*}" append "${file#*/}" -- "- $line of $file"; done
    done >/dev/null
    exchange

    few=$(instructions -C a history short.md)
    many=$(instructions -C a history long.md)
    same "$(grep -c '(concurrent)' printed) $(grep -c '^+- .* of [ab]/long.md' printed)" "10 20"
    at_most_twice "$few" "$many"
}

# Prints the rows and reads of `done`, and its instructions.
work_of_done() { # work_of_done TASKS
    mkdir "$1"
    git init -q --bare "$1.git"
    seq -f '- [ ] errand %g' "$1" >"$1/QUEUE.md"
    person 0 -C "$1" share "$TOP/$1.git" --yes --name "queue$1" >&2
    strata -C "$1" claim 1 >/dev/null
    STRATA_COUNTS=$PWD/counts "$STRATA_COUNTED" -C "$1" 'done' 1 >/dev/null
    strata -C "$1" claim 2 >/dev/null
    echo "$(cut -d' ' -f1 counts) $(instructions -C "$1" 'done' 2)"
}

@test "done reads neither the other tasks nor their Markdown" {
    need_valgrind
    read -r few_rows few_instructions < <(work_of_done 100)
    read -r many_rows many_instructions < <(work_of_done 1000)
    same "$(grep -c '\[x\]' 1000/QUEUE.md)" 2
    at_most_twice "$few_rows" "$many_rows"
    at_most_twice "$few_instructions" "$many_instructions"
}

# After each command, writing the queue anew must change nothing.
stays_right() { # stays_right COMMAND...
    local command
    for command in "$@"; do
        eval "strata -C a $command" >/dev/null
        cp a/QUEUE.md patched
        rm -f a/.git/strata/views/queue-shown-*
        strata -C a view render >/dev/null
        diff -u patched a/QUEUE.md
    done
}

CHANGES=('claim 1' 'done 1' 'claim 2' 'release 2' 'update 3 --priority 0' 'claim 3' 'fail 3 --reason broken' 'reopen 1'
    'update 2 --title renamed' 'cancel 4' 'add later' 'update 5 --state on_hold')

@test "a queue whose lines are replaced is as if it were written anew" {
    put a/QUEUE.md '# Work' '' '* [ ] call' '  - a note' '* [ ] rent' '  1. [ ] ask' '' 'Prose.' '' '## Garden' '' '- [ ] mow'
    create
    stays_right "${CHANGES[@]}"
}

@test "and so is one with a section for each state" {
    put a/QUEUE.md '## Ready' '' '- [ ] call' '- [ ] rent' '- [ ] ask' '- [ ] mow' '' '## In progress' '' '## Done'
    create
    stays_right "${CHANGES[@]}"
}

@test "a replaced line shows another machine's change, and an edit of it is no conflict" {
    put a/QUEUE.md '- [ ] call' '- [ ] rent'
    create
    join
    strata -C a claim 2
    strata -C b update 1 --priority 0
    syncs b a
    sed -i '/call/s/priority:0/priority:1/' a/QUEUE.md
    exchange
    has "$(grep call b/QUEUE.md)" priority:1
    nobody_asks
}
