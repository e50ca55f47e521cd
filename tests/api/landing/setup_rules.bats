#!/usr/bin/env bats
# setup_rules.bats - the rules that prepare a worktree: options, fields and stored forms.
# shellcheck disable=SC2016

load ../../support/helpers
load ../../support/run

setup() {
    in_landing_repository
}

@test "the options, their fields, and where they are stored" {
    mkdir web
    person 0 rules --setup 'npm ci' --setup-when a --setup-when 'b/*' --folder web --message 'feat: {{subject}}'
    try 0 rules --json
    json '.data[0].landing | [.setup, .setup_when, .folder, .message] == ["npm ci", ["a", "b/*"], "web", "feat: {{subject}}"]'

    for part in setup setup_when folder message; do
        same "$(strata fact get strata:landing $part)" yes
    done
    same "$(cat "$HOME"/.local/state/strata/landing/*/2d06800538d394c2.setup_when)" $'a\nb/*'

    person 0 rules --setup 0 --setup-when 0 --folder 0 --message 0
    try 0 rules --json
    json '.data[0].landing | keys == ["check", "check_timeout_ms", "checks", "known", "lands", "method", "target"]'
}

@test "the environment of an agent, a set-up and a check" {
    test='[ "$STRATA_SLOT" -ge 1 ] && [ -d "$STRATA_ROOT/.git" ]'
    person 0 rules --setup "$test" --check "$test"
    add_tasks 1
    agent "$test && touch work"
    night 0
}
