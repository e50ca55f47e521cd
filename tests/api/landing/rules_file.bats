#!/usr/bin/env bats
# rules_file.bats - the keys of .strata.yaml, its options and fields, and the stored approval.

load ../../support/helpers
load ../../support/run

setup() {
    in_landing_repository
}

@test "the keys, and the hash" {
    cat >.strata.yaml <<'END'
land: origin/main
from: origin/next
via: github
auto-merge: true
folder: web
setup: npm ci
setup-when: package.json
check: npm test
message: "feat: {{subject}}"
confine-with: wrap
confine-read: [/opt]
confine-write: [~/.cache]
confine-env: [NPM_TOKEN]
guard: [Makefile]
guard-existing: [tests]
END
    try 0 rules --json
    json ".data[0].file | .state == \"new\" and .path and .hash == \"$(git hash-object .strata.yaml)\""
}

@test "the options" {
    person 0 rules --save
    person 0 rules --approve
    try 0 run --dry-run --rules-hash "$(git hash-object .strata.yaml)" -- true
    try 0 run --try --rules-hash "$(git hash-object .strata.yaml)" -- true
}

@test "a stored approval, from_file and missing" {
    dir=$(echo ~/.local/state/strata/landing/*)
    rm "$dir"/*
    printf 'file 11\nland: main\n\ntarget 4\nmain\n' >"$dir/approved"
    echo 'land: main' >.strata.yaml
    try 0 rules --json
    json '.data[0].file.state == "approved"'
    json '.data[0].landing | .target == "main" and .from_file == ["target"] and .missing == ["check"]'
}
