#!/usr/bin/env bats
# plan_files.bats - the files of a plan during a run: its design, later edits, and ticks.
# shellcheck disable=SC2016,SC2154

load ../../support/helpers
load ../../support/run

setup() {
    in_landing_repository
}

commit() {
    git add -A
    git commit -qm "$1"
}

split() { # split PLAN ANSWER
    try 0 plan "$1" --yes -- sh -c 'cat >"$TOP/question"; echo "$0"' "$2"
}

@test "a folder is a plan, and both the model and the agents are pointed to its design" {
    mkdir -p changes/cart/specs/limit
    touch changes/cart/{proposal.md,Design.md,notes.txt,specs/limit/spec.md}
    printf '## 1. Model\n- [ ] 1.1 Add the limit\n' >changes/cart/tasks.md
    git add changes/cart/{proposal.md,specs}
    git commit -qm proposal

    split changes/cart/ '{"tasks": [{"id": 1, "title": "Model", "lines": "1-2"}]}'
    has "$(cat "$TOP/question")" $'changes/cart/proposal.md\n    changes/cart/specs/\n    changes/cart/Design.md\n\n'
    has "$stderr" "so commit it first: changes/cart/Design.md"

    commit design
    agent 'cat >"$TOP/prompt"; touch limit'
    night 0
    has "$(cat "$TOP/prompt")" $'> changes/cart/proposal.md\n> changes/cart/specs/\n> changes/cart/Design.md\n'
    has "$(cat "$TOP/prompt")" "do not tick boxes"
}

@test "a run says that a plan was edited after it was split or imported, but not that it was ticked" {
    printf -- '- [ ] Store the cart\n- [ ] Add tax\n' | tee PLAN.md >list.md
    sed -i 's/cart/list/; s/tax/rows/' list.md
    split PLAN.md '{"tasks": [{"id": 1, "title": "Cart", "lines": "1-2"}]}'
    try 0 import list.md
    agent 'touch "task-$T"'

    sed -i 's/\[ \] Store/[x] Store/; s/$/\r/' PLAN.md
    night 0 --try
    hasnt "$output$stderr" PLAN.md

    echo "Use a cookie." | tee -a PLAN.md >>list.md
    night 0 --try
    has "$stderr" "PLAN.md has changed since it was split, and agents get the old text of its 1 unfinished task"
    has "$stderr" "strata import list.md"

    try 0 import list.md
    night 0
    has "$stderr" "strata plan CLIENT PLAN.md"
    hasnt "$stderr" list.md

    night 0
    has "$stderr" "PLAN.md has changed since it was split, and no task has its new lines"
    sed -i '$d; s/tax/VAT/' PLAN.md
    night 0
    hasnt "$stderr" "has changed since"
}

@test "a run says so too if the plan's last task has failed" {
    echo '- [ ] Add tax' >PLAN.md
    try 0 import PLAN.md
    strata claim 1
    strata fail 1
    echo '- [ ] Add VAT' >PLAN.md
    run strata run -- true
    has "$output" "PLAN.md has changed since it was imported, and agents get the old text of its 1 unfinished task"
}

@test "agents that tick neighbouring boxes start once each, and the user's own edit stays" {
    printf -- '- [ ] Add %s\n' 1 2 3 >PLAN.md
    commit plan
    try 0 import PLAN.md
    echo "Mine." >>PLAN.md
    agent 'touch "task-$T"; sed -i "s/\[ \] Add $T/[x] Add $T/" PLAN.md
        until [ "$(wc -l <"$EFFECTS")" -ge 3 ]; do sleep 0.05; done'

    night 0 --jobs 3
    has_run 3
    same "$(git show main:PLAN.md)" "$(printf -- '- [x] Add %s\n' 1 2 3)"
    same "$(git diff --unified=0 | tail -n +6)" "+Mine."
}
