#!/usr/bin/env bats
# rule_moves.bats - no sequence of moves by an agent changes the rule of a task.
# shellcheck disable=SC2154

load ../../support/helpers
load ../../support/plans
load ../../support/landing_rules

setup() {
    program_alone
    in_own_tree
}

rule_of() {
    strata show "$1" --json | jq -r '.data.landing_rule | "\(.target // "")/\(.check // "")"'
}

@test "an exempt task cannot become the group of a task with a rule" {
    person 0 rules --land main --check true
    strata add code
    strata add research
    person 0 rules --task 2 --land none --check none
    strata update 1 --parent 2
    try 4 update 2 --group
    has "$stderr" 'remove a landing rule from 1'
}

@test "a task with a rule cannot become a group of parts without one" {
    person 0 rules --channel code --land main
    strata add parser --channel code
    strata add lexer --channel code
    strata add free --parent 2 --channel free
    try 4 update 2 --group
    has "$stderr" 'bypass the rule of 2'

    strata update 1 --group --title 'The parser'
    try 4 add trivial --parent 1 --channel free
    has "$stderr" 'bypass the rule of 1'
    try 4 update 3 --parent 1

    try 0 add inner --parent 1 --channel code --group
    try 4 add trivial --parent 4 --channel free
    try 0 add tokens --parent 4 --channel code
    person 0 update 3 --parent 1
    try 0 update 3 --channel other
}

@test "a group that was added as one may have parts without its rule" {
    person 0 rules --land main
    person 0 rules --channel docs --land none
    strata add plan --group
    strata update 1 --title 'The plan'
    try 0 add manual --parent 1 --channel docs
}

@test "a task cannot leave its rule while it is done" {
    person 0 rules --channel code --land main
    strata add parser --channel code
    strata 'done' 1 --no-code
    try 4 update 1 --channel free
}

@test "the occurrences of a part have the rule of its group" {
    strata add plan --group
    strata add part --parent 1
    person 0 rules --task 1 --land main --check true
    strata update 2 --every 1h
    occurrence=$(strata update 2 --start-now | cut -d' ' -f1)
    same "$(rule_of "$occurrence")" main/true
}

# --- random moves ---

TASKS=6

# The shell's own generator differs between its versions.
pick() { # pick WORD ...: sets $picked
    seed=$(((seed * 1103515245 + 12345) % 2147483648))
    shift $((seed / 65536 % $#))
    picked=$1
}

random_move() { # sets the array $move
    local task other
    pick 1 2 3 4 5 6 && task=$picked
    pick 1 2 3 4 5 6 && other=$picked
    pick parent parent parent no-parent group group no-group channel recur cancel reopen
    case $picked in
    parent) move=(update "$task" --parent "$other") ;;
    no-parent) move=(update "$task" --parent '') ;;
    group | no-group) move=(update "$task" "--$picked") ;;
    channel) pick default free strict && move=(update "$task" --channel "$picked") ;;
    recur) move=(update "$task" --every 24h) ;;
    cancel | reopen) move=("$picked" "$task") ;;
    esac
}

# Each scope has a check of its own, so the text tells from where a task has its rule.
tasks_with_rules() {
    strata add plain
    strata add exempt
    strata add ruled --group
    strata add part --parent 3 --channel free
    strata add strict --channel strict
    strata add free --channel free
    person 0 rules --land main --check ': workspace'
    person 0 rules --channel free --land none --check none
    person 0 rules --channel strict --check ': strict'
    person 0 rules --task 2 --land none --check none
    person 0 rules --task 3 --land main --check ': group'
}

all_rules() {
    for task in $(seq $TASKS); do
        strata show "$task" --json
    done | jq -r '.data.landing_rule | "\(.target // "")/\(.check // "")"'
}

@test "random moves of an agent keep the rule of each task" {
    local accepted=0
    for first_seed in ${STRATA_SEEDS:-1 2 3}; do
        mkdir "$BATS_TEST_TMPDIR/$first_seed" && cd "$BATS_TEST_TMPDIR/$first_seed"
        git init -q -b main
        strata init >/dev/null
        tasks_with_rules >/dev/null
        seed=$first_seed
        before=$(all_rules)

        for _ in $(seq 60); do
            random_move
            strata "${move[@]}" >/dev/null 2>&1 || continue
            echo "seed $first_seed: ${move[*]}"
            accepted=$((accepted + 1))

            after=$(all_rules)
            same "$(paste <(echo "$before") <(echo "$after") | awk -F'\t' '$1 != "/" && $1 != $2')" ''
            before=$after
        done
    done
    [ $accepted -gt 30 ]
}

@test "a task cannot become its own group, and groups that are parts of each other keep their rule" {
    person 0 rules --land main --check true
    strata add outer
    run ! strata update 1 --parent 1 --group
    has "$output" 'that would create a dependency cycle: 1 -> 1'

    strata add inner --group --parent 1
    strata update 1 --parent 2 --group
    strata add part --parent 2
    same "$(rule_of 3)" main/true
}
