#!/usr/bin/env bats
# outcome.bats - what became of a command does not depend on what it prints: bytes that are no text end a task
# all the same, and where an answer cannot be written Strata says what was recorded. STRATA: the program.

load ../../../support/helpers

setup() {
    program_alone
    in_workspace
}

state() { # of a task
    strata show "$1" --json | jq -r .data.state
}

result() {
    strata show "$1" --json | jq -r .data.result
}

# --- what a command printed ---

@test "work: a command that succeeded has done its task, whatever it printed" {
    printed=('a.txt\000b.txt\000' 'a\177b\n' 'a\302\205b\n' 'caf\351\n' '\033[32mok\033[0m\n' 'half\342\202')
    for format in "${printed[@]}"; do strata add "print $format" >/dev/null; done
    left=6
    for format in "${printed[@]}"; do
        FORMAT=$format try 0 work --wait 0s --limit 1 -- sh -c 'echo >>ran; printf "$FORMAT"'
        has "$stderr" "not all text"
        left=$((left - 1))
        same "$(strata list --json | jq '.data | length')" $left
    done
    same "$(wc -l <ran)" 6
    for i in 1 2 3 4 5 6; do result $i; done | sort >results
    has "$(cat results)" 'a.txt\x00b.txt\x00'
    has "$(cat results)" 'caf\xe9'
    try 0 work --wait 0s -- false
    has "$stderr" "0 tasks"
}

@test "work: of megabytes the beginning is kept" {
    strata add "print a lot" >/dev/null
    try 0 work --wait 0s --limit 1 -- sh -c 'printf x; yes é | tr -d "\n" | head -c 3000000'
    has "$stderr" "too long"
    same "$(state 1)" "done"
    result 1 >kept
    [ "$(wc -c <kept)" -gt 65000 ]
    same "$(head -c 5 kept)" "xéé"
    has "$(tail -c 40 kept)" "[cut here"
}

@test "done, fail: the output of a command is a result, however long and whatever is in it" {
    for title in one two three four; do strata add $title >/dev/null; done
    head -c 300000 /dev/urandom >noise
    try 0 done 1 --result @noise
    has "$stderr" "not all text"
    has "$stderr" "too long"
    printf 'a\0b' >nul
    try 0 fail 2 --reason @nul
    same "$(strata show 2 --json | jq -r .data.reason)" 'a\x00b'
    # the command behind the pipe is not ended by it that we have enough
    { head -c 3000000 /dev/zero && echo whole >wrote; } | strata done 3 --result - 2>/dev/null
    same "$(cat wrote)" whole
    try 0 done 4 --result "$(printf 'caf\351')" --json
    for i in 1 3 4; do same "$(state $i)" "done"; done
    same "$(state 2)" failed
}

@test "op report, op refuse: the output of a call is its result, or the proof" {
    begin() {
        token=$(strata op begin --key "$1")
        strata op start "$1" --token "$token"
    }
    begin mail
    head -c 300000 /dev/zero >answer
    try 0 op report mail --token "$token" --result @answer
    has "$stderr" "first 131072 bytes"
    same "$(strata op show mail --json | jq -r '.data.state, (.data.result | length)' | xargs)" "committed 131072"
    begin call
    try 0 op refuse call --token "$token" --evidence "$(printf 'HTTP 400\n\033[1mcaf\351')"
    same "$(strata op show call --json | jq -r .data.evidence)" $'HTTP 400\n\\x1b[1mcaf\\xe9'
}

@test "once: what is no text is kept byte by byte, in JSON too" {
    strata once --key k -- sh -c 'printf "caf\351\0\n"; yes 2>&- | head -c 5000' >first
    strata once --key k -- sh -c 'printf "caf\351\0\n"; yes 2>&- | head -c 5000' >second 2>/dev/null
    cmp first second
    strata op show k --json | jq -r .data.result_base64 | base64 -d | tail -n +2 | cmp first
    strata once --key text -- echo café >/dev/null
    same "$(strata op show text --json | jq -c '[.data.result_base64, (.data.result | endswith("café\n"))]')" '[null,true]'
}

# --- an answer that cannot be written -----------------------------------------------------------------

# lost STATUS HOW ARGUMENT...: its standard output has no reader; its errors are in $stderr
lost() {
    local expected=$1 how=$2
    shift 2
    case $how in
    full) run --separate-stderr bash -c '"$@" >/dev/full' - "$STRATA" "$@" ;;
    closed) run --separate-stderr bash -c '"$@" >&-' - "$STRATA" "$@" ;;
    left) # the reader, before anything was printed
        run --separate-stderr bash -c '{ sleep 0.1; "$@"; } | true; exit "${PIPESTATUS[0]}"' - "$STRATA" "$@"
        ;;
    esac
    if [ "$status" -ne "$expected" ]; then
        echo "strata $*, $how: exit $status, not $expected; stderr: $stderr"
        return 1
    fi
}

@test "a message is read when it was written out" {
    strata send ann "stop the deployment" --create >/dev/null
    for how in full closed left; do
        for json in '' --json; do
            lost 7 $how inbox --ack $json
            has "$stderr" "cannot write the answer"
            has "$(strata inbox)" "stop the deployment"
        done
    done
    has "$(strata inbox --ack)" "stop the deployment"
    same "$(strata inbox --json | jq -c .data)" "[]"
}

@test "inbox --ack that is killed: what it did not print is still there, and little is shown again" {
    for i in {100..299}; do strata send ann "$i $(printf '%02000d' 0)" --create --no-flush >/dev/null; done
    mkfifo pipe
    "$STRATA" inbox --ack --limit 0 >pipe 3>&- &
    reader=$!
    exec 8<pipe
    head -c 150000 <&8 >printed
    sleep 0.3 # it goes on until the pipe is full
    kill -KILL $reader
    wait $reader || true
    cat <&8 >>printed
    exec 8<&-
    whole=$(grep -c '0$' printed)
    left=$(strata inbox --limit 0 --json | jq '.data | length')
    [ "$whole" -ge 75 ]
    [ "$whole" -lt 200 ]
    [ $((whole + left)) -ge 200 ]      # nothing was lost
    [ $((whole + left)) -le 220 ]      # one piece is shown again
    same "$(strata inbox --ack --limit 0 | wc -l)" "$left"
    same "$(strata inbox --json | jq -c .data)" "[]"
}

@test "what was recorded is never said not to be, because the answer could not be written" {
    strata add "something to do" >/dev/null
    echo text >notes.md
    strata fact set old port 1 >/dev/null
    n=0
    for how in full closed left; do
        for json in '' --json; do
            n=$((n + 1))
            while read -r -a command; do
                lost 7 $how "${command[@]}" $json
                has "$stderr" "what it has recorded is kept"
            done <<END
add task-$n
send ann text-$n --create
fact set api port-$n 1
fact add api tags tag-$n
fact remove api tags tag-$n
fact unset api port-$n
count builds +1
beat busy-$n
update 1 --priority 1
claim 1
release 1
lock acquire lock-$n
reserve src-$n/**
op begin --key mail-$n
agent register --force
END
        done
    done
    same "$(strata list --json | jq '.data | length')" 7
    same "$(strata count builds)" 6
}

@test "what only tells something ends as other programs do" {
    strata add "something to do" >/dev/null
    lost 6 full list
    has "$stderr" "No space left"
    lost 0 closed show 1 # only the exit status was wanted
    lost 1 closed show 2
    lost 141 left status
    same "$stderr" ""
}

@test "once, work: the output of a command that cannot be passed on" {
    strata add "something to do" >/dev/null
    lost 111 full once --key k -- echo done
    has "$stderr" "cannot write the answer"
    same "$(strata once --key k -- echo done 2>/dev/null)" "done"
    lost 0 left once --key k -- echo done
    lost 111 full work --wait 0s -- echo done
    same "$(result 1)" "done"
    lost 3 full once --key other -- sh -c 'echo x; exit 3'
}
