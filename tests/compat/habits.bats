#!/usr/bin/env bats
# habits.bats - sequences of commands that worked with version 0.1.0, and that the recorded files do not cover.

load ../support/helpers

setup() {
    program_alone
    in_workspace git
}

nothing_is_reserved() {
    try 0 reserve list --json
    json '.data == []'
}

@test "a path and its token release a reservation from any directory" {
    mkdir sub
    token=$(strata reserve 'lib/**')
    try 3 -C sub reserve release other --token "$token"
    try 0 -C sub reserve release 'lib/**' --token "$token"
    try 0 reserve release a.c --token "$(strata -C sub reserve a.c)"
    nothing_is_reserved
}

@test "a path that became a directory is renewed, and either token releases it" {
    for which in 0 1; do
        tokens=("$(strata reserve "out$which")" "$(mkdir "out$which" && strata reserve "out$which")")
        try 0 reserve release "out$which" --token "${tokens[which]}"
        nothing_is_reserved
    done
}

@test "a plan that version 0.1.0 imported adds no task again" {
    old=$("$BATS_TEST_DIRNAME/build-old.sh" "$STRATA_OLD_DIR") || { [ $? -eq 77 ] && skip "it is not in this history"; }
    cat >plan.md <<'PLAN'
- [ ] fix my\_name
- [ ] fix my\_name
- [ ] [agent:bob] clean C:\dir\*.o
- [ ] write <!-- id: 1 -->
- [ ] write <!-- id: 2 -->
- [ ] write
- [ ] wrap\_ped
  title

### Task 7: head\_ing
Status: open

| Task | Status |
|---|---|
| cell\_a | todo |

| ID | Task | Status |
|---|---|---|
| **X\_1** | named | todo |
PLAN
    "$old" import plan.md
    try 0 import plan.md --json
    json '.data | .added == 0 and .changed + .same == 10 and .unknown == 0'
    try 0 import plan.md --json
    json '.data.same == 10'
}
