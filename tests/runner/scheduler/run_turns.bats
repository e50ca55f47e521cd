#!/usr/bin/env bats
# run_turns.bats - under `run`, a task that has lost a race keeps its turn. And what a run that waits shows.
# shellcheck disable=SC2016,SC2154

load ../../support/helpers
load ../../support/run

setup() {
    in_landing_repository
}

teardown() {
    end_night
}

# It adds its task's number to one list, and resolves a conflict there by keeping both sides.
ADD_LINE='sed -i "/^[<=>]\{7\}/d" file; grep -qx "$T" file || echo "$T" >>file'
# It waits until a condition holds, for a minute at most.
AWAIT='await() { i=0; until eval "$1" || [ $i = 600 ]; do i=$((i + 1)); sleep 0.1; done; }'

# Tasks 1 to 3 begin on the same commit. 1 lands, 2 conflicts, and 3 is handed in while 2 has its second agent.
race_of_three() { # race_of_three SCRIPT_OF_THAT_AGENT
    add_tasks 3
    agent "$AWAIT"'
        case $T.$N in
        1.1) await "[ \$(wc -l <$EFFECTS) = 3 ]" ;;
        2.1) await "git grep -qw 1 main -- file" ;;
        3.1) await "[ \$(grep -cx 2 $EFFECTS) = 2 ]" ;;
        2.2) await "grep -q \"both change\" $TOP/log"; '"$1"' ;;
        esac
        '"$ADD_LINE"
    start_night --jobs 4 "${@:2}"
}

@test "24 tasks on one file all land with 8 jobs, with at most two agents for each, and one attempt" {
    add_tasks 24
    agent "$ADD_LINE"
    night 0 --jobs 8 --attempts 1
    same "$(git show main:file | sort -n | paste -sd,)" "start,$(seq -s, 24)"
    [ "$(sort "$EFFECTS" | uniq -c | sort -n | awk 'END { print $1 }')" -le 2 ]
    [ "$(wc -l <"$EFFECTS")" -gt 24 ]
}

@test "work that differs from landed work only in white space reaches its next agent, as a conflict" {
    add_tasks 2
    agent "$AWAIT"'
        case $T.$N in
        1.1) await "[ \$(wc -l <$EFFECTS) = 2 ]"; echo "    step" >>file ;;
        2.1) await "git grep -q step main -- file"; printf "\tstep\n" >>file ;;
        2.2) sed -i "/^[<=>]\{7\}/d" file ;;
        esac'
    night 0 --jobs 2 --attempts 1
    same "$(git show main:file | LC_ALL=C sort)" $'\tstep\n    step\nstart'
}

@test "work on the same file waits for the turn, other work passes, and status says why" {
    race_of_three 'await "[ -e $TOP/go ]"'
    eventually grep -q "task 3 .*waits until task 2 has resolved its conflict; both change file" "$TOP/log"
    eventually sh -c '"$STRATA" status | grep -q "^landing  .*(3: behind the conflict of 2 for"'

    git worktree add -q -b other "$TOP/other" main
    local id
    id=$(strata add other --for ann)
    (cd "$TOP/other" && touch other && git add other && git commit -qm other && strata 'done' "$id" --agent ann)
    eventually git cat-file -e main:other
    same "$(git show main:file | paste -sd,)" start,1

    touch "$TOP/go"
    night_ends_with 0
    same "$(git log --reverse --format=%s main -- file | grep -o "task [0-9]" | paste -sd,)" "task 1,task 2,task 3"
    same "$(fields retries)" 0,0,0,0
}

@test "a failure to resolve the conflict uses an attempt, and ends the turn" {
    race_of_three 'exit 0' --attempts 1
    night_ends_with 1
    states_are 'done,failed,done'
}

@test "a turn lapses if its task waits for a person" {
    race_of_three '$S release $T --ask "which side?"; exit 0'
    night_ends_with 1
    states_are 'done,asking,done'
}

@test "the turn covers a file that the winner has renamed" {
    seq 40 >file && git commit -qam lines
    add_tasks 2 && strata add "task 3" --after 1
    agent "$AWAIT"'
        case $T.$N in
        1.1) await "grep -qx 2 $EFFECTS"; git mv file list; echo one >>list ;;
        2.1) await "git cat-file -e main:list"; echo two >>file ;;
        2.2) await "grep -q \"both change list\" $TOP/log"; sed -i "/^[<=>]\{7\}/d" list ;;
        3.1) await "[ \$(grep -cx 2 $EFFECTS) = 2 ]"; sed -i 1d list ;;
        esac'
    start_night --jobs 3
    night_ends_with 0
    has "$(cat "$TOP/log")" "waits until task 2 has resolved its conflict; both change list"
}

@test "a lander beside the run blames none of its tasks for a lost race" {
    add_tasks 1
    agent "$ADD_LINE"
    try 0 work --trees --limit 1 -- "$TOP/agent"
    echo other >>file && git commit -qam other
    try 0 land
    states_are ready
    same "$(fields retries)" 0
}

@test "an agent that was stopped has not answered with its client's events" {
    add_tasks 1
    mkdir "$TOP/bin"
    agent 'cat >"$TOP/brief"; echo "{\"type\":\"system\",\"session_id\":\"s\"}"; touch work; [ "$N" = 2 ]'
    cp "$TOP/agent" "$TOP/bin/claude"
    without_sandbox
    PATH=$TOP/bin:$PATH try 0 run claude
    has "$(cat "$TOP/brief")" "This is a later attempt"
    run ! grep session_id "$TOP/brief"
}

@test "outside a run, a conflict uses an attempt as before" {
    add_tasks 1
    git worktree add -q -b own "$TOP/own" main
    (cd "$TOP/own" && echo own >file && git commit -qam own && strata 'done' 1 --agent ann)
    echo other >file && git commit -qam other
    try 0 land
    same "$(fields retries)" 1
}

@test "status says why a run waits, and after six hours one case does" {
    add_tasks 1
    agent '[ "$N" -gt 1 ] || exit 75; touch work'
    start_night --retry-in 20m
    eventually sh -c '"$STRATA" status | grep -q "^run  *no run of agent@desk starts an agent before .*not now"'
    try 0 status --json
    json '.data | .needs_you == 0 and .run_waits[0].name == "agent@desk"'

    local lines
    mapfile -t lines < <(strata fact get strata:usage-limit agent@desk)
    strata fact set strata:usage-limit agent@desk "${lines[0]}"$'\n'"$((lines[1] - 6 * 3600 * 1000))"$'\n'"${lines[2]}"
    try 0 pending --json
    json '.data.cases | length == 1 and (.[0].title | test("agent@desk has waited for over six hours: .*not now"))'

    mapfile -t lines < <(jq -r '.data.cases[0].answers[0].argv[]' <<<"$output")
    strata "${lines[@]}"
    night_ends_with 0
    try 0 status --json
    json '.data | .needs_you == 0 and (has("run_waits") | not)'
}

@test "a task that is held with the word deferred does not keep a run waiting" {
    add_tasks 1
    strata update 1 --state deferred
    agent 'touch work'
    night 1
    has_run 0
}
