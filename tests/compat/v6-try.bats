#!/usr/bin/env bats
# v6-try.bats - `run --try`, its fields and exit statuses, and -jN.

load ../support/helpers
load ../support/run

@test "the fields of a trial" {
    in_landing_repository
    try 0 run -j2 --try --setup true --json -- true
    json '.data | .would_work and (.points | map(.point) == ["client", "target", "setup", "check", "hooks"])'
    json '.data.points | all(.result == "ok" and (.text | type) == "string")'

    person 0 rules --check 'echo why; false'
    try 1 run --try --json -- true
    json '.data.would_work == false'
    json '.data.points[] | select(.point == "check") | .result == "failed" and .target == "main" and
        .output == "why\n" and (.remedy | type) == "string" and (.duration_ms | type) == "number"'
}
