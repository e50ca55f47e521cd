# shellcheck shell=bash
# planner.bash - a plan, and a stand-in for the model that splits it.

PLAN='# Reports

Keep the API stable.

## Write the CSV
- [ ] write the test
- [ ] implement

## Add the button
Put it on the page.

## Release
Tag 2.0.

Done: the old export.'

ANSWER='{"common": "1-3", "left_out": [{"lines": "15", "why": "finished"}], "tasks": [
 {"id": "r", "title": "Release", "lines": "12-13", "needs": ["c", "b"], "person": "a release"},
 {"id": "c", "title": "Write the CSV", "lines": "5-7", "files": ["csv.py", "page.py"]},
 {"id": "b", "title": "Add the button", "lines": "9-10", "files": ["./page.py"]}]}'

# The command `model` keeps its nth question in $TOP/question-N, and prints $TOP/answer-N or $TOP/answer.
with_planner() {
    program_alone
    in_workspace git
    export TOP=$BATS_TEST_TMPDIR
    PATH=$TOP/bin:$PATH
    mkdir "$TOP/bin"
    cat >"$TOP/bin/model" <<'END'
#!/bin/sh
echo "$*" >>"$TOP/starts"
n=$(($(wc -l <"$TOP/starts")))
cat >"$TOP/question-$n"
if [ -f "$TOP/answer-$n" ]; then cat "$TOP/answer-$n"; else cat "$TOP/answer"; fi
END
    chmod +x "$TOP/bin/model"
    echo "$PLAN" >PLAN.md
    answers "$ANSWER"
}

answers() {
    printf '%s\n' "$1" >"$TOP/answer"
}

answers_changed() { # answers_changed JQ_FILTER
    answers "$(jq "$1" <<<"$ANSWER")"
}

started() { # started COUNT
    touch "$TOP/starts"
    same "$(($(wc -l <"$TOP/starts")))" "$1"
}

# One line for each task: its number, state and title.
tasks() {
    strata list --all --json | jq -r '.data[] | "\(.seq) \(.state) \(.title)"' || echo "no list"
}

text_of() {
    strata show "$1" --json | jq -r .data.data
}
