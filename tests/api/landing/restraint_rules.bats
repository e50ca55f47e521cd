#!/usr/bin/env bats
# restraint_rules.bats - the rules that sandbox agents and guard files: options, fields and stored forms.
# shellcheck disable=SC2016,SC2088

load ../../support/helpers
load ../../support/run

setup() {
    in_landing_repository
}

@test "the options, their fields, and where they are stored" {
    person 0 rules --confine --confine-read /opt --confine-read '~/sdk' --confine-write /srv \
        --confine-env NPM_TOKEN --guard Makefile --guard '.github/**' --guard-existing 'tests/**'
    try 0 rules --json
    json '.data[0].landing | [.confine, .confine_read, .confine_write, .confine_env, .guard, .guard_existing] ==
        ["bubblewrap", ["/opt", "~/sdk"], ["/srv"], ["NPM_TOKEN"], ["Makefile", ".github/**"], ["tests/**"]]'
    strata rules | grep -F 'guard: Makefile .github/**, guard existing: tests/**'
    for part in confine confine_read confine_write confine_env guard guard_existing; do
        same "$(strata fact get strata:landing $part)" yes
    done

    person 0 rules --confine-with 'my wrapper'
    same "$(cat "$HOME"/.local/state/strata/landing/*/2d06800538d394c2.confine)" 'my wrapper'

    person 0 rules --confine-with 0 --confine-read 0 --confine-write 0 --confine-env 0 --guard 0 --guard-existing 0
    try 0 rules --json
    json '.data[0].landing | keys == ["check", "check_timeout_ms", "checks", "known", "lands", "method", "target"]'
}

@test "only a person sets them, and no agent moves a task out of them" {
    add_tasks 1
    try 4 rules --confine
    try 4 rules --no-confine
    try 4 rules --guard 0
    person 2 rules --confine --no-confine
    person 2 rules --confine-write relative

    person 0 rules --confine
    person 0 rules --channel free --no-confine
    try 4 update 1 --channel free
}

@test "the home itself is refused, because it stays hidden" {
    for home in '~' '~/' '~/.' "$HOME" "$HOME/"; do
        person 2 rules --confine-read /opt --confine-read "$home"
        has "$output" "is your home, which always stays hidden"
    done
    person 2 rules --confine-write "$HOME"
    try 0 rules --json
    json '.data[0].landing | .confine_read == null and .confine_write == null'
}

@test "a machine that lacks one of them does not know the rule" {
    person 0 rules --guard Makefile
    rm "$HOME"/.local/state/strata/landing/*/*.guard
    try 0 rules --json
    json '.data[0].landing.known == false'
}

@test "a lander notes that it knew them" {
    person 0 rules --guard Makefile
    add_tasks 2
    agent 'touch "work$T"'
    night 0
    same "$(strata fact get '#1' restrained)" yes
    try 0 pending --json
    json '.data.cases == []'
}

# The forged record is what a lander before 0.6.0 writes.
@test "a landing without that note is a case" {
    person 0 rules --confine
    add_tasks 1
    echo '{"task":1,"state":"done","landed":"on main"}' | python3 -B "$BATS_TEST_DIRNAME/../../actions/audit/forge.py"
    has "$(strata pending)" "task 1 was finished without its confinement or its guards"

    person 0 landing waive 1
    try 0 pending --json
    json '.data.cases == []'
}

@test "a pattern that would guard nothing is refused" {
    for pattern in "$PWD/file" '~/file' ../file '!file' '*.{c,h}'; do
        person 2 rules --guard Makefile --guard "$pattern"
        has "$output" "would guard nothing"
    done
    person 2 rules --guard-existing a/../b
    person 0 rules --guard /Makefile --guard '{{name}}/a..b'
}

@test "a rule that leaves a gap says so" {
    person 0 rules --land 0 --guard Makefile
    has "$output" "nothing is guarded yet"

    person 0 rules --channel safe --land main --guard Makefile
    has "$output" "an agent can add a task outside this channel"
    [[ $output != *"nothing is guarded"* ]]

    person 0 rules --land main --guard Makefile --confine
    [[ $output != *"nothing is guarded"* && $output != *"can add a task"* ]]
}
