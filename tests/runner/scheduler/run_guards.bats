#!/usr/bin/env bats
# run_guards.bats - a night with guarded files and denied commands, and what the report points out.
# shellcheck disable=SC2016,SC2154,SC2030,SC2031

load ../../support/helpers
load ../../support/run

setup() {
    in_landing_repository
}

remarks() {
    strata report --json | jq -r '.data.remarks.tasks | sort_by(.seq, .kind)[] | "\(.seq) \(.text)"'
}

@test "guarded work waits without using an attempt, and the run ends" {
    person 0 rules --guard Makefile --guard-existing 'tests/**'
    add_tasks 2
    strata add later --after 1
    agent 'cat >"$TOP/brief$T"; if [ $T = 1 ]; then touch Makefile; else touch "file$T"; fi'
    night 1
    has "$output$stderr" "it changes guarded files: Makefile"
    has "$output$stderr" "task 1 waits: it touches guarded files: Makefile"
    states_are landing,done,waiting
    has "$(cat "$TOP/brief1")" "    tests/**"
    has "$(cat "$TOP/brief1")" "If a test contradicts the task, ask."

    person 0 accept 1 --guarded
    night 0
    has_run 3
}

@test "a task that waits for a person does not keep its turn" {
    person 0 rules --guard Makefile
    add_tasks 3

    # Task 2 loses the race against task 1. Task 3 comes only when 2 resolves that, and changes the same file.
    agent 'wait_for() { until eval "$1" || [ ! -d "$TOP" ]; do sleep 0.05; done; }
        case $T-$N in
        1-1) wait_for "[ -e $TOP/began ]"; echo one >file ;;
        2-1) touch "$TOP/began"; wait_for "git show main:file | grep -q one"; echo two >file ;;
        2-2) touch "$TOP/resolves" Makefile; echo both >file ;;
        3-1) wait_for "[ -e $TOP/resolves ]"; git merge -q main; echo three >>file ;;
        esac'
    night 1 --jobs 3
    states_are done,landing,done
}

@test "the report points out what is remarkable, without a rule" {
    mkdir tests
    seq 9 >tests/a.sh
    seq 20 30 >tests/b.sh
    echo 'exit 0' >check.sh
    printf '{\n"name": "a",\n"test": "a"\n}\n' >package.json
    git add -A && git commit -qm tests
    person 0 rules --check 'sh ./check.sh || npm test'
    add_tasks 6
    agent 'case $T in
        1) rm tests/a.sh ;;
        2) echo true >check.sh; touch .npmrc ;;
        3) head -c 6000000 /dev/zero >dump ;;
        4) touch nohup.out ;;
        5) mv tests/b.sh tests/c.sh; printf "{\n\"name\": \"b\",\n\"test\": \"a\"\n}\n" >package.json ;;
        6) printf "{\n\"name\": \"b\",\n\"test\": \"true\"\n}\n" >package.json ;;
        esac'
    night 0 --jobs 1
    has "$output$stderr" "Worth a look:"
    same "$(remarks)" "1 deleted tests: tests/a.sh
2 changed what the check runs: .npmrc, check.sh
3 added a very large file: dump
4 added what looks like junk: nohup.out
5 changed dependency files, so install the packages again in your checkout: package.json
6 changed what the check runs: package.json
6 changed dependency files, so install the packages again in your checkout: package.json"
}

@test "the report points out changed and skipped test lines, but not added ones" {
    seq 9 | tee test.js a_test.go >b.test.js
    git add -A && git commit -qm tests
    add_tasks 1
    agent 'rm test.js; seq 7 >c.test.js; echo 10 >>a_test.go; echo "it.only(" >>b.test.js; echo other >file'
    night 0
    same "$(remarks)" "1 changed which tests are skipped: b.test.js
1 changed or removed 2 test lines: test.js"
}

@test "a denial is named, and an attempt that changed nothing is not repeated" {
    person 0 rules --setup 'echo prepared'
    add_tasks 2
    mkdir "$TOP/clients"
    cat >"$TOP/clients/claude" <<'END'
#!/bin/sh
[ -n "$STRATA_TASK" ] || exit 0
cat >"$TOP/brief"
echo "$STRATA_TASK" >>"$EFFECTS"
[ "$STRATA_TASK" = 1 ] || touch work
echo '{"type":"result","is_error":false,"result":"ok","permission_denials":[{"tool_name":"Bash","tool_input":{"command":"npm install zod"}}]}'
END
    chmod +x "$TOP/clients/claude"
    PATH=$TOP/clients:$PATH
    without_sandbox
    try 1 run claude

    local told="was denied \`npm install zod\`; to allow that: strata run claude -- '--allowedTools=Bash(npm install zod:*)'"
    has "$output$stderr" "$told"
    has "$(remarks)" "2 $told"
    has "$(strata pending)" "$told"
    has "$(cat "$TOP/brief")" "    echo prepared"
    states_are asking,done
    has_run 2
}

@test "each part of a denied script gets its option, once" {
    add_tasks 1
    mkdir "$TOP/clients"
    jq -cn '{type: "result", is_error: false, result: "ok",
             permission_denials: [$ARGS.positional[] | {tool_name: "Bash", tool_input: {command: .}}]}' --args \
        'npm install zod 2>&1 | tail -5' 'cd test && node -e "a; f()" | tail -5' 'for a in b; do c; done' >"$TOP/result"
    printf '#!/bin/sh\n[ -z "$STRATA_TASK" ] || { cat >/dev/null; cat "$TOP/result"; }\n' >"$TOP/clients/claude"
    chmod +x "$TOP/clients/claude"
    without_sandbox
    PATH=$TOP/clients:$PATH try 1 run claude

    has "$(strata pending)" "-- $(printf "'--allowedTools=Bash(%s:*)' " 'npm install zod' 'tail -5' 'node -e' COMMAND)(or"
}
