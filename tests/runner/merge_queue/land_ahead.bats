#!/usr/bin/env bats
# With --check-jobs, further trees check the next results. test_land_ahead.c has the decisions.
# shellcheck disable=SC2016

load ../../support/helpers
load ../../support/lander
load ../../support/clock

# Each check notes the tasks' files that it sees, such as "a+b", and then waits until it may go on.
setup() {
    in_repository
    mkdir "$TOP/began"
    cat >"$TOP/before" <<'END'
seen=$(ls -d ? 2>/dev/null | paste -sd+ -)
echo "${seen:-nothing}" >>"$TOP/seen"
echo "$$ $STRATA_SLOT $PPID" >"$TOP/new.$$"
mv "$TOP/new.$$" "$TOP/began/${seen:-nothing}"
until [ -e "$TOP/go" ] || [ -e "$TOP/go-$seen" ] || [ ! -d "$TOP" ]; do sleep 0.05; done
END
}

teardown() {
    touch "$TOP/go"
    [ -z "${LANDER:-}" ] || kill "$LANDER" 2>/dev/null || true
}

hand_in_files() {
    local name
    for name; do
        hand_in "$name" "echo $name >$name"
    done
}

start_lander() {
    "$STRATA" land >"$TOP/out" 2>&1 3>&- &
    LANDER=$!
}

finish_landing() {
    touch "$TOP/go"
    wait "$LANDER"
}

# Several merges come first, so this has more patience than one `eventually`.
began() {
    local seen
    for seen; do
        for _ in 1 2 3 4 5; do
            ! eventually test -e "$TOP/began/$seen" || break
        done
        [ -e "$TOP/began/$seen" ] || return
    done
}

has_ended() {
    local pid
    read -r pid _ <"$TOP/began/$1"
    ! kill -0 "$pid" 2>/dev/null || [[ $(ps -o stat= -p "$pid") == Z* ]]
}

checks_were() {
    same "$(LC_ALL=C sort "$TOP/seen" | paste -sd' ' -)" "$1"
}

@test "results are checked at once, each on top of those before it, and only once" {
    land_on main --check-jobs 3 --setup 'touch built' --method squash
    echo '[ -e built ] || exit 1' >>"$TOP/before"
    hand_in_files a b c d
    start_lander
    began a a+b a+b+c
    same "$(cut -d' ' -f2 "$TOP"/began/* | sort -u | wc -l | tr -d ' ')" 3

    # The lander now needs a result whose check still runs. That leaves a job for the next one.
    [ ! -e "$TOP/began/a+b+c+d" ]
    touch "$TOP/go-a"
    began a+b+c+d
    state_is 1 "done"
    state_is 2 landing

    finish_landing
    state_is 4 "done"
    checks_were "a a+b a+b+c a+b+c+d"
}

@test "work that is handed in during a check is checked at once, also for a remote" {
    with_hub
    land_on origin/main --check-jobs 2
    hand_in_files a
    start_lander
    began a
    hand_in_files b
    began a+b

    finish_landing
    history_is start,a,b origin/main
    checks_were "a a+b"
}

@test "if work goes back, the checks on top of it are stopped, and their failure blames nobody" {
    land_on main --check-jobs 3
    hand_in a 'touch a bad'
    hand_in_files b c
    start_lander
    began a+b a+b+c
    touch "$TOP/go-a+b"
    began a+c
    eventually has_ended a+b+c
    state_is 2 landing

    touch "$TOP/go-a" "$TOP/go-nothing"
    began b b+c
    eventually has_ended a+c
    finish_landing
    history_is start,b,c
    state_is 1 ready
}

@test "work that has failed ahead does not land, and the lander checks it itself" {
    land_on main --check-jobs 2
    hand_in_files a
    hand_in b 'touch b bad'
    hand_in_files c
    touch "$TOP/go-a+b"
    start_lander
    began a+c

    finish_landing
    history_is start,a,c
    state_is 2 ready
    checks_were "a a+b a+b a+c"
}

@test "tasks that are only checked stand alone" {
    person 0 rules --check "$TOP/check" --check-jobs 2
    hand_in_files a b
    start_lander
    began a b

    finish_landing
    state_is 2 "done"
    checks_were "a b"
}

@test "a killed lander or job leaves no check behind, and the next lander goes on" {
    land_on main --check-jobs 3
    hand_in_files a b c
    start_lander
    began a a+b a+b+c

    # The parent of the check's script is the job, unless a shell stands between them.
    read -r _ _ job <"$TOP/began/a+b+c"
    [[ $(ps -o args= -p "$job") == *--ahead* ]] || job=$(ps -o ppid= -p "$job")
    kill -KILL "$((job))"
    eventually has_ended a+b+c

    kill -KILL "$LANDER"
    eventually has_ended a
    eventually has_ended a+b
    history_is start

    start_lander
    finish_landing
    history_is start,a,b,c
}

# The first check takes 12 seconds on the clocks of the tests' program.
report_after_slow_check() {
    use_fake_clock
    echo '[ "$STRATA_TASK" != 1 ] || echo 12 >"$STRATA_PASSED"' >"$TOP/before"
    hand_in_files a b
    strata land
    try 0 report --json
}

@test "the report says how long the queue has held the work up" {
    land_on main
    report_after_slow_check
    json '.data.queue_delay_ms >= 12000 and .data.queue_delay_ms <= .data.time.check_ms'
    "$STRATA_MORTAL" report | grep '^Queue: .* delayed the work by .* --check-jobs N'
}

@test "under pull requests, the report does not advise more checks at once" {
    with_hub
    land_on origin/main
    START=origin/main report_after_slow_check
    json '.data.queue_delay_ms >= 12000'

    person 0 rules --via true
    STRATA=$STRATA_MORTAL try 0 report --json
    json '.data | has("queue_delay_ms") | not'
}

@test "with a job for each task, the queue holds nothing up" {
    land_on main --check-jobs 2
    report_after_slow_check
    json '.data.time.check_ms >= 12000 and (.data | has("queue_delay_ms") | not)'
}
