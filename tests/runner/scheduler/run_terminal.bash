# shellcheck shell=bash disable=SC2034
# run_terminal.bash - a person to whom `run` puts a question. As with `person`, all goes to $output.

answering() { # answering ANSWER STATUS ARGUMENT...
    local line
    printf -v line ' %q' "$STRATA" "${@:3}"
    run script -qec "$line" /dev/null <<<"$1"
    same "$status" "$2" || { echo "$output"; return 1; }
}

# The terminal stays open and silent. Once the question is there, the program's clocks jump ahead.
not_answering() { # not_answering STATUS ARGUMENT...
    local line terminal keys status=0
    printf -v line ' %q' "$STRATA_MORTAL" "${@:2}"
    mkfifo "$TOP/keys"
    exec {keys}<>"$TOP/keys"
    STRATA_PASSED=$TOP/passed script -qec "$line" /dev/null <"$TOP/keys" >"$TOP/screen" 3>&- &
    terminal=$!

    eventually grep -qiF '[y/N]' "$TOP/screen"
    echo 61 >"$TOP/passed"
    wait "$terminal" || status=$?
    exec {keys}>&-

    output=$(cat "$TOP/screen")
    same "$status" "$1" || { echo "$output"; return 1; }
}
