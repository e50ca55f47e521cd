#!/usr/bin/env bats
# help.bats - the order of the help, and the hints after common mistakes. STRATA: the program.
# shellcheck disable=SC2154

load ../../support/helpers

setup() {
    program_alone
    in_workspace git
}

# Prints the first command of a group in `help --all`.
first_of() { # first_of TITLE
    strata help --all | grep -A1 -x "$1:" | tail -n 1 | awk '{ print $1 }'
}

# The references of the man page come from the tables of commands, and not from the groups.
known_commands() {
    strata help --man strata | sed -n 's/^\.Xr strata-\([a-z-]*\) 1.*/\1/p' | sort
}

# Prints the commands of the man page's groups, one on a line.
grouped_commands() {
    strata help --man strata | sed -n 's/^\.It Cm \([a-z -]*[a-z]\).*/\1/p'
}

@test "plain help has the three jobs, in at most 18 commands" {
    try 0 help
    same "$(grep -c ':$' <<<"$output")" 3
    [ "$(grep -c '^  ' <<<"$output")" -le 18 ]
    for command in share once run; do
        has "$output" "  $command "
    done
}

@test "each command is in exactly one group" {
    known_commands >known
    [ -s known ]
    grouped_commands | tr ' ' - | sort | diff known -
}

@test "help --all has every command, and one line for a family" {
    strata help --all | sed -n '/^Set up:/,/^Options of all/p' | awk '/^  / { print $1 }' | sort >listed
    grouped_commands | cut -d' ' -f1 | sort -u | diff - listed

    for command in ready blocked board; do
        has "$(strata help list | tr '\n' ' ')" "\`strata $command\`"
    done
}

@test "the help of a family lists each member, also if its word is a command" {
    strata help --all >all
    for word in $(grouped_commands | awk 'NF > 1 { print $1 }' | sort -u); do
        grep -q "^  $word \.\.\. " all
        same "$(strata help "$word" | awk -v word="$word" '/^  [a-z]/ && $1 == word { print $1, $2 }')" \
            "$(grouped_commands | grep "^$word ")"
    done
}

@test "help --all begins each group with its usual command, and ends with the steps for programs" {
    same "$(first_of "Let agents work through a plan")" run
    same "$(first_of "Plan tasks")" add
    same "$(first_of "Never do it twice")" once
    same "$(first_of "Share a workspace between machines")" share
    same "$(strata help --all | grep '^[A-Z].*:$' | grep -B1 '^Options of all' | head -n 1)" "Steps for programs:"
}

@test "help run gives the number of attempts in one place" {
    try 0 help run
    has "$output" "default: 3 for run"
    hasnt "$output" "five attempts"
}

@test "run --budget with an amount shows how to set a budget, and starts nothing" {
    strata add one
    try 1 run --budget 20 -- touch ran
    has "$stderr" "strata budget set llm 20 USD"
    same "$output" ""
    [ ! -e ran ]

    try 1 run --budget llm -- touch ran
    has "$stderr" "there is no budget 'llm'"
    has "$stderr" "\`strata budget set\` makes one"

    person 0 budget set llm 20 USD
    try 0 run --budget llm -- touch ran
    [ -e ran ]
}

@test "rules --land warns of a branch that does not exist" {
    git checkout -q -b trunk
    git -c user.name=Ann -c user.email=ann@example.org commit -q --allow-empty -m start
    git branch other
    git remote add origin "$PWD/nowhere"

    person 0 rules --land mian
    has "$output$stderr" "there is no branch mian"

    for target in trunk other origin/night 0; do
        person 0 rules --land "$target"
        hasnt "$output$stderr" "no branch"
    done
}

@test "reply to a task that asks nothing names comment, and reopen if it has failed" {
    strata add one
    try 1 reply 1 "use port 80"
    has "$stderr" "strata comment 1 TEXT"
    hasnt "$stderr" reopen

    strata claim 1
    strata fail 1 --reason "no port"
    try 1 reply 1 "use port 80"
    has "$stderr" "strata reopen 1"

    try 1 reply 6 "use port 80"
    has "$stderr" "strata inbox"
}

@test "the lists of commands mark those that refuse an agent" {
    { strata help --all && strata help landing && strata help access; } >all
    for command in undo "landing retry" "landing add" "landing waive" "access grant" "access revoke"; do
        has "$(grep "^  $command  " all)" "(operators only)"
    done
}

@test "the help says what --up-to begins with, and what uninit takes for work" {
    has "$(strata help run | tr -s ' \n' ' ')" "the highest cost in this run and in the budget's last ten attempts"
    has "$(strata help uninit | tr -s ' \n' ' ')" "Files that Git ignores do not count"
}
